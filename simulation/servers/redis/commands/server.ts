import { tryCall } from "../../../errors.js";
import { type CommandGroup, parseCommandOptions, type RedisCall, toPairs } from "../command.js";
import { info } from "../info.js";
import { mapReply, OK, RedisError, type RedisReply, StatusReply, syntaxError, verbatimReply } from "../protocol.js";
import { planSettings, settingError } from "../settings.js";
import { shutDown } from "../shutdown.js";
import { unknownError, unsimulatedError } from "../unsimulated.js";

function getConfig({ server }: RedisCall, patterns: readonly string[]): RedisReply {
  const isOneLiteralName = patterns.length === 1 && /^[\w-]+$/.test(patterns[0]);
  if (isOneLiteralName && !server.config.has(patterns[0])) throw unknownError(`the setting ${patterns[0]}`);
  // The reply repeats the client's spelling of the name.
  if (isOneLiteralName && server.isVersionAtLeast(7))
    return mapReply({ [patterns[0]]: server.config.get(patterns[0]) });
  return mapReply(Object.fromEntries(patterns.flatMap((pattern) => server.config.matching(pattern))));
}

function setConfig({ server, session }: RedisCall, args: string[]): RedisReply {
  const { config: settings, persistence } = server;
  if (args.length % 2 !== 0) throw syntaxError();
  const access = server.isVersionAtLeast(7) ? settings.get("enable-protected-configs") : "yes";
  const mayChangePaths = access === "yes" || (access === "local" && ["127.0.0.1", "::1"].includes(session.host));
  for (const [name, value] of planSettings(settings, toPairs(args, "config|set"), mayChangePaths))
    settings.set(name, value);

  // Apply the persistence settings. AOF is the append-only file.
  if (settings.get("appendonly") === "yes" && !persistence.aof.isOpen) {
    const start = () => persistence.startAof();
    tryCall(start, () => {
      settings.set("appendonly", "no");
      throw settingError("appendonly", "Unable to turn on AOF. Check server logs.");
    });
  }
  if (settings.get("appendonly") !== "yes") persistence.close();
  persistence.scheduleSave();
  for (const client of server.sessions) client.closeWhenIdle();
  return OK;
}

function config(call: RedisCall, word: string, ...args: string[]): RedisReply {
  const { server } = call;
  switch (word.toUpperCase()) {
    case "GET":
      return getConfig(call, args);
    case "SET":
      return setConfig(call, args);
    case "REWRITE":
      // The server has a config file only if its first argument exists and is not an option.
      if (!/^[^-]/.test(server.process.args[1] ?? ""))
        throw new RedisError("ERR The server is running without a config file");
      throw unsimulatedError("CONFIG REWRITE");
    case "RESETSTAT":
      server.totalCommandsReceived = 0;
      return OK;
    default:
      throw unknownError(`CONFIG ${word}`);
  }
}

const assertNotSaving = ({ server }: RedisCall): void => {
  if (server.persistence.isSaving) throw new RedisError("ERR Background save already in progress");
};

const isScheduled = ({ server, session }: RedisCall): boolean => session.isInTransaction && server.isVersionAtLeast(7);

const backgroundReply = (call: RedisCall, work: string): RedisReply =>
  new StatusReply(`Background ${work} ${isScheduled(call) ? "scheduled" : "started"}`);

export const SERVER: CommandGroup = {
  reads: {
    BGREWRITEAOF: (call) => {
      const { persistence } = call.server;
      const wasOpen = persistence.aof.isOpen;
      persistence.startAof();
      if (!wasOpen) persistence.close();
      return backgroundReply(call, "append only file rewriting");
    },
    "BGSAVE ...": (call, ...args) => {
      if (args.length > 1 || !/^schedule$/i.test(args[0] ?? "schedule")) throw syntaxError();
      assertNotSaving(call);
      if (isScheduled(call)) call.session.savesAfterTransaction = true;
      else call.server.persistence.backgroundSave();
      return backgroundReply(call, "saving");
    },
    "COMMAND ...": ({ server }, word = "") =>
      word.toUpperCase() === "COUNT" ? server.knownCommandCount : unsimulatedError(`COMMAND ${word}`.trim()),
    "CONFIG subcommand ...": config,
    "INFO ...": ({ server }, ...sections) => {
      // A real server removes them in the background, and only this report could show the difference.
      server.removeExpiredKeys();
      const text = info(server, sections);
      return text ? verbatimReply(text) : unknownError(`INFO ${sections.join(" ")}`);
    },
    LASTSAVE: ({ server }) => server.persistence.lastSaveSeconds,
    SAVE: (call) => {
      assertNotSaving(call);
      const error = call.server.persistence.save();
      if (error) throw new RedisError("ERR");
      return OK;
    },
    "SHUTDOWN ...": ({ server, session }, ...args) => {
      const options = parseCommandOptions(args, { ABORT: 0, SAVE: 0, NOSAVE: 0, NOW: 0, FORCE: 0 });
      if (options.has("ABORT") ? options.size > 1 : options.has("SAVE") && options.has("NOSAVE")) throw syntaxError();
      if (options.has("ABORT")) throw new RedisError("ERR No shutdown in progress.");
      const savesSnapshot = options.has("NOSAVE") ? false : options.has("SAVE") || undefined;
      if (!shutDown(server, { savesSnapshot, isForced: options.has("FORCE") }))
        throw new RedisError("ERR Errors trying to SHUTDOWN. Check logs.");
      session.isQuitting = true;
      return undefined;
    },
    TIME: ({ server }) => {
      const now = server.process.now();
      return [String(Math.floor(now / 1000)), String((now % 1000) * 1000)];
    },
  },
};
