import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { DatabaseFacts } from "../../containers/databases/database.js";
import { UserError } from "../../host/user-error.js";
import { findProgram, listPrograms } from "../common/tools.js";

/** Returns the command with its program resolved to a path. */
export function resolveProgram([name = "", ...args]: readonly string[], cwd: string): readonly string[] {
  if (process.platform === "win32") return [name, ...args];
  const file = path.resolve(cwd, name);
  const program = name.includes("/")
    ? findProgram(path.basename(file), path.dirname(file))
    : findProgram(name, process.env.PATH ?? "");
  // The exit codes 126 and 127 are those that a shell uses.
  if (!program && name.includes("/") && existsSync(file)) throw new UserError(`${name}: permission denied`, 126);
  if (!program) throw new UserError(`${name}: command not found`, 127);
  return [program, ...args];
}

const DEBIAN_POSTGRES = "/usr/lib/postgresql";

/** Debian keeps servers off the PATH of ordinary users. The newest PostgreSQL comes first. */
function listDebianFolders(): string[] {
  const majors = (unlessThrows(() => readdirSync(DEBIAN_POSTGRES)) ?? []).sort((a, b) => Number(b) - Number(a));
  return [...majors.map((major) => path.join(DEBIAN_POSTGRES, major, "bin")), "/usr/sbin", "/usr/bin"];
}

export function describePackages({ installation }: DatabaseFacts): string {
  const { debian, conda } = installation.packages;
  return [debian && `${debian} from Debian`, conda && `${conda} from conda-forge`].filter(Boolean).join(", or ");
}

export const missingServerError = (server: DatabaseFacts): UserError =>
  new UserError(
    `this machine has no ${server.programs[0]} of ${server.product}, on the PATH or in Debian's folders. Install ${describePackages(server)}`,
  );

/** Lists the programs that have the server's name, which may belong to a fork of it. Throws if there are none. */
export function listServerPrograms(server: DatabaseFacts): string[] {
  if (process.platform !== "linux")
    throw new UserError(`a mapping without a command needs Linux, where ${server.product} can have the pod's network`);
  const programs = listPrograms(server.programs[0], [...(process.env.PATH ?? "").split(":"), ...listDebianFolders()]);
  if (programs.length === 0) throw missingServerError(server);
  return programs;
}
