/**
 * PostgreSQL's replication is not simulated. A server that was meant to have another one's data still starts, so that its
 * workload rolls out, but it refuses whatever depends on that data.
 */
import { posix } from "node:path";
import { tryCall } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedStub } from "../../kernel/stubs.js";
import { notSimulatedMessage, REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { makeFolders } from "../../lib/io/write.js";
import { fail, SqlError } from "../sql/errors.js";
import type { SqlFlavor } from "../sql/server.js";
import { findOptionValue } from "./option.js";

/** Stands for the files of a skipped pg_basebackup. It is not hidden, so that it follows them through `cp` and `rm`. */
const SKIPPED_BACKUP = "pg_basebackup.skipped";
const STANDBY_FILES = ["standby.signal", "recovery.conf"];

/** Returns the file which shows that the data directory was meant to follow or copy another server. */
export const findReplicaFile = ({ files }: Process, folder: string): string | undefined =>
  [...STANDBY_FILES, SKIPPED_BACKUP].find((name) => files.kind(`${folder}/${name}`));

export const isStandbyFile = (name = ""): boolean => STANDBY_FILES.includes(name);

/** A script continues after a skipped program, so this one leaves evidence for the server that starts on its folder. */
export const pgBasebackup =
  (hasSignalFiles: boolean): Program =>
  (process) => {
    const { files, args, trace } = process;
    const folder = findOptionValue(args, "D", "pgdata") ?? "-";
    if (trace?.supervisor.isActive && folder !== "-" && !files.kind(`${folder}/PG_VERSION`))
      tryCall(() => {
        makeFolders(files, posix.resolve(files.folder, folder));
        files.write(`${folder}/${SKIPPED_BACKUP}`, `${notSimulatedMessage("pg_basebackup")}, and was skipped\n`);
        if (args.some((arg) => /^(?:-[PvwW]*R|--write-recovery-conf)/.test(arg)))
          files.write(`${folder}/${hasSignalFiles ? "standby.signal" : "recovery.conf"}`, "");
      });
    return unsimulatedStub(process);
  };

export const describeReplica = (file: string): string =>
  `mockube skipped replication, which is not simulated. The data directory has ${file}, so this server refuses to read or change data: ${REAL_SERVER_ADVICE}\n`;

/** Wraps the behaviour of a primary. Health checks such as `SELECT pg_is_in_recovery()` still work. */
export function asReplica(primary: SqlFlavor, file: string): SqlFlavor {
  const refuse = (): never =>
    fail("needsRealServer", `this server is a replica (it has ${file}), and replication`, REAL_SERVER_ADVICE);
  return {
    ...primary,
    authenticate(...login) {
      try {
        return primary.authenticate(...login);
      } catch (error) {
        // The real server would have its primary's users and databases.
        if (error instanceof SqlError && error.kind !== "other") refuse();
        throw error;
      }
    },
    execute(session, tokens) {
      const needsData = !/^(?:SELECT|SET|SHOW)$/.test(tokens.peekKeyword()) || /\bFROM\b/i.test(tokens.text);
      return needsData ? refuse() : primary.execute(session, tokens);
    },
  };
}
