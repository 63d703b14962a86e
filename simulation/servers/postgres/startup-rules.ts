/** Mistakes that stop the real image. Sources: docker-entrypoint.sh of docker-library/postgres, and the server's messages. */

import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { POSTGRES } from "../../../containers/databases/postgres.js";
import { SystemError, tryCall } from "../../errors.js";
import { readUsers } from "../../files/users.js";
import { NO_SPACE, needsOneSource, needsRoom, type SqlStartup, type StartupRule } from "../sql/startup-rules.js";
import { readSeed } from "../sql/store.js";
import { isAtLeast } from "../versions.js";
import { findSettingError } from "./setting-rules.js";
import { findConfigError } from "./settings.js";

function isOwnedByAnotherUser({ process: { files, trace }, folder }: SqlStartup): boolean {
  // A skipped program in an init container might have changed the owner.
  if (trace?.supervisor.options.knowledge.isInForeignVolume(folder)) return false;
  return files.user.uid !== 0 && files.kind(folder) !== undefined && files.stat(folder).uid !== files.user.uid;
}

/** Source: checkDataDir in PostgreSQL's miscinit.c. Since version 11, the group may read the directory. */
function checkDataFolderMode(startup: SqlStartup): string | undefined {
  const { process, dialect, folder } = startup;
  const supervisor = process.trace?.supervisor;
  // A skipped program might have changed the mode.
  if (supervisor?.hasGap("program") || supervisor?.options.knowledge.isInForeignVolume(folder)) return undefined;
  if (isOwnedByAnotherUser(startup) || !readSeed(process, folder)?.checksMode) return undefined;
  const [forbidden, problem, allowed] = isAtLeast(dialect.version, "11")
    ? [0o027, "invalid permissions", "u=rwx (0700) or u=rwx,g=rx (0750)"]
    : [0o077, "group or world access", "u=rwx (0700)"];
  const stat = process.files.stat(folder);
  if ((stat.mode & forbidden) === 0) return undefined;
  process.trace?.onAccessDenied(folder, { ...stat, user: process.files.user.uid, path: folder });
  return `FATAL:  data directory "${folder}" has ${problem}\nDETAIL:  Permissions should be ${allowed}.`;
}

/** initdb sets the mode of an existing data directory, which only its owner may do. */
function checkInitdbOwner(startup: SqlStartup): string | undefined {
  if (!isOwnedByAnotherUser(startup)) return undefined;
  const { process, folder } = startup;
  // The call fails, and the file system records why.
  tryCall(() => process.files.setMode(folder, 0o700));
  return `initdb: error: could not change permissions of directory "${folder}": Operation not permitted`;
}

/** Lower IDs may be system accounts that the simulated image omits. */
const FIRST_CUSTOM_UID = 500;

/** initdb needs an account, so the entry point writes one to a temporary file for a user who has none. */
function checkTemporaryAccount({ process: { files, env } }: SqlStartup): string | undefined {
  const { uid } = files.user;
  if (uid < FIRST_CUSTOM_UID || env.has("NSS_WRAPPER_PASSWD") || readUsers(files).some(({ id }) => id === uid))
    return undefined;
  const path = `${env.get("TMPDIR") || "/tmp"}/tmp.XXXXXXXXXX`;
  const touch = (): undefined => {
    files.write(path, "");
    files.remove(path);
  };
  const error = resultOrError(SystemError, touch);
  return error?.code === "EROFS" ? `mktemp: failed to create file via template '${path}': ${error.message}` : undefined;
}

export const POSTGRES_STARTUP_RULES: readonly StartupRule[] = [
  needsOneSource(POSTGRES.fileVariables, "error: both"),
  {
    stages: ["server"],
    check: ({ process: { files } }) =>
      (files.newFileOwner ?? files.user).uid === 0 && '"root" execution of the PostgreSQL server is not permitted.',
  },
  { stages: ["setup"], check: checkInitdbOwner },
  {
    stages: ["server"],
    check: (startup) =>
      isOwnedByAnotherUser(startup) && `FATAL:  data directory "${startup.folder}" has wrong ownership`,
  },
  { stages: ["setup"], check: checkTemporaryAccount },
  { stages: ["server"], check: checkDataFolderMode },
  { stages: ["server"], check: ({ process, args, folder }) => findConfigError(process, args, folder) },
  { stages: ["server"], isSettingRule: true, check: findSettingError },
  needsRoom(["setup"], "PG_VERSION", (path) => `initdb: error: could not write file "${path}": ${NO_SPACE}`),
  needsRoom(["server"], "postmaster.pid", () => `FATAL:  could not write lock file "postmaster.pid": ${NO_SPACE}`),
];
