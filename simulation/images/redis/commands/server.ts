import { SystemError } from "../../../errors.js";
import { type CommandGroup, type RedisCall, toPairs } from "../command.js";
import { info } from "../info.js";
import { mapReply, OK, RedisError, type RedisReply, StatusReply, verbatimReply } from "../protocol.js";
import { unknownError, unsimulatedError } from "../unsimulated.js";

function getConfig({ server }: RedisCall, patterns: readonly string[]): RedisReply {
  const isOneLiteralName = patterns.length === 1 && /^[\w-]+$/.test(patterns[0]);
  if (isOneLiteralName && !server.config.has(patterns[0])) throw unknownError(`the setting ${patterns[0]}`);
  return mapReply(Object.fromEntries(patterns.flatMap((pattern) => server.config.matching(pattern))));
}

function setConfig({ server }: RedisCall, args: string[]): RedisReply {
  const { config: settings, persistence } = server;
  for (const [name] of toPairs(args, "config|set")) {
    if (!settings.has(name)) throw unknownError(`the setting ${name}`);
  }
  for (const [name, value] of toPairs(args, "config|set")) settings.set(name, value);

  // Apply the persistence settings. AOF is the append-only file.
  if (settings.get("appendonly") === "yes" && !persistence.aof.isOpen) {
    try {
      persistence.startAof();
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      settings.set("appendonly", "no");
      throw new RedisError(
        "ERR CONFIG SET failed (possibly related to argument 'appendonly') - Unable to turn on AOF. Check server logs.",
      );
    }
  }
  if (settings.get("appendonly") !== "yes") persistence.close();
  persistence.scheduleSave();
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

export const SERVER: CommandGroup = {
  reads: {
    BGREWRITEAOF: ({ server }) => {
      if (server.persistence.aof.isOpen) server.persistence.startAof();
      return new StatusReply("Background append only file rewriting started");
    },
    "BGSAVE ...": (call) => {
      assertNotSaving(call);
      call.server.persistence.backgroundSave();
      return new StatusReply("Background saving started");
    },
    "COMMAND ...": ({ server }, word = "") =>
      word.toUpperCase() === "COUNT" ? server.knownCommandCount : unsimulatedError(`COMMAND ${word}`.trim()),
    "CONFIG subcommand ...": config,
    "INFO ...": ({ server }, ...sections) => {
      const text = info(server, sections);
      return text ? verbatimReply(text) : unknownError(`INFO ${sections.join(" ")}`);
    },
    LASTSAVE: ({ server }) => server.persistence.lastSaveSeconds,
    SAVE: (call) => {
      assertNotSaving(call);
      if (!call.server.persistence.save()) throw new RedisError("ERR");
      return OK;
    },
    "SHUTDOWN ...": ({ server, session }, ...args) => {
      const [word = ""] = args;
      if (/^abort$/i.test(word)) throw new RedisError("ERR No shutdown in progress.");
      if (/^nosave$/i.test(word)) server.config.set("save", "");
      else if (/^save$/i.test(word) && server.config.get("save") === "") server.config.set("save", "3600 1");
      session.isQuitting = true;
      server.shutDown();
      return undefined;
    },
    TIME: ({ server }) => {
      const now = server.process.now();
      return [String(Math.floor(now / 1000)), String((now % 1000) * 1000)];
    },
  },
};
