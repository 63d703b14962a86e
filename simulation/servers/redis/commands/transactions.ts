import type { CommandGroup } from "../command.js";
import { OK, RedisError, type RedisReply } from "../protocol.js";

export const TRANSACTIONS: CommandGroup = {
  reads: {
    DISCARD: ({ session }) => {
      if (!session.queuedCommands) throw new RedisError("ERR DISCARD without MULTI");
      session.queuedCommands = undefined;
      session.hasQueueError = false;
      return OK;
    },
    EXEC: ({ server, session }) => {
      const { queuedCommands, hasQueueError } = session;
      if (!queuedCommands) throw new RedisError("ERR EXEC without MULTI");
      session.queuedCommands = undefined;
      session.hasQueueError = false;
      if (hasQueueError) throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
      session.isInTransaction = true;
      try {
        // No reply is a promise here, because blocking commands return immediately in a transaction.
        return server.propagateTogether(session, () =>
          queuedCommands.map((words) => (server.handleCommand(session, words) ?? null) as RedisReply),
        );
      } finally {
        session.isInTransaction = false;
        server.blockedClients.retryAll();
        if (session.savesAfterTransaction) server.persistence.backgroundSave();
        session.savesAfterTransaction = false;
      }
    },
    MULTI: ({ session }) => {
      if (session.queuedCommands) throw new RedisError("ERR MULTI calls can not be nested");
      session.queuedCommands = [];
      return OK;
    },
  },
};
