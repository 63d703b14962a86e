import { SystemError } from "../../../errors.js";
import { type CommandGroup, pairsOf, type RedisCall } from "../command.js";
import { info } from "../info.js";
import { OK, RedisError, type RedisReply, StatusReply } from "../protocol.js";

function config({ server }: RedisCall, word: string, ...words: string[]): RedisReply {
  const { config: settings, disk } = server;
  switch (word.toUpperCase()) {
    case "GET":
      return words.flatMap((pattern) => settings.matching(pattern));
    case "SET":
      for (const [name] of pairsOf(words, "config|set"))
        if (!settings.has(name))
          throw new RedisError(`ERR Unknown option or number of arguments for CONFIG SET - '${name}'`);
      for (const [name, value] of pairsOf(words, "config|set")) settings.set(name, value);
      if (settings.get("appendonly") === "yes" && !disk.aof.isOpen)
        try {
          disk.beginCommands();
        } catch (error) {
          if (!(error instanceof SystemError)) throw error;
          settings.set("appendonly", "no");
          throw new RedisError(
            "ERR CONFIG SET failed (possibly related to argument 'appendonly') - Unable to turn on AOF. Check server logs.",
          );
        }
      if (settings.get("appendonly") !== "yes") disk.close();
      disk.plan();
      return OK;
    case "REWRITE":
      throw new RedisError("ERR The server is running without a config file");
    case "RESETSTAT":
      return OK;
    default:
      throw new RedisError(`ERR unknown subcommand '${word}'. Try CONFIG HELP.`);
  }
}

const saving = ({ server }: RedisCall): void => {
  if (server.disk.isSaving) throw new RedisError("ERR Background save already in progress");
};

export const SERVER: CommandGroup = {
  reads: {
    BGREWRITEAOF: ({ server }) => {
      if (server.disk.aof.isOpen) server.disk.beginCommands();
      return new StatusReply("Background append only file rewriting started");
    },
    "BGSAVE ...": (call) => {
      saving(call);
      call.server.disk.saveLater();
      return new StatusReply("Background saving started");
    },
    "COMMAND ...": ({ server }, word = "") => (word.toUpperCase() === "COUNT" ? server.known : []),
    "CONFIG subcommand ...": config,
    "INFO ...": ({ server }, ...sections) => info(server, sections),
    LASTSAVE: ({ server }) => server.disk.savedAt,
    SAVE: (call) => {
      saving(call);
      if (!call.server.disk.save()) throw new RedisError("ERR");
      return OK;
    },
    "SHUTDOWN ...": ({ server, session }, ...words) => {
      const [word = ""] = words;
      if (/^nosave$/i.test(word)) server.config.set("save", "");
      else if (/^save$/i.test(word) && server.config.get("save") === "") server.config.set("save", "3600 1");
      session.isLeaving = true;
      server.shutDown();
      return undefined;
    },
    TIME: ({ server }) => {
      const now = server.process.now();
      return [String(Math.floor(now / 1000)), String((now % 1000) * 1000)];
    },
  },
};
