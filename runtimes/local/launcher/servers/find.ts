/** Finds the release of a database server that is installed on this machine. */

import { realpathSync, statSync } from "node:fs";
import path from "node:path";
import type { DatabaseFacts } from "../../../../containers/databases/database.js";
import { DATABASES } from "../../../../containers/databases/index.js";
import { UserError } from "../../../../host/user-error.js";
import { runCommand } from "../../../common/commands.js";
import { findProgram } from "../../../common/tools.js";
import type { RunImage } from "../../messages.js";
import { listServerPrograms, missingServerError } from "../../resolve-program.js";

export interface InstalledServer extends DatabaseFacts {
  /** Its folder has the server's tools. */
  readonly program: string;
  readonly release: string;
  /** The database's part of the entry point. */
  readonly entryPoint: string;
}

/** Whether a release is one that the tag may stand for. A tag such as `latest` names no version. */
export function matchesTag(version: string, tag = ""): boolean {
  const [wanted] = /^\d+(?:\.\d+)*/.exec(tag) ?? [];
  return wanted === undefined || `${version}.`.startsWith(`${wanted}.`);
}

/** Every start of a container asks, and MongoDB needs a tenth of a second to answer. An upgrade changes the key. */
const versionOutputs = new Map<string, Promise<string>>();

function readVersionOutput({ installation }: DatabaseFacts, program: string): Promise<string> {
  const { ino, mtimeMs } = statSync(program);
  const key = `${program} ${ino} ${mtimeMs}`;
  const argv = [program, ...(installation.versionArgs ?? ["--version"])];
  const env = { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
  return versionOutputs
    .getOrInsertComputed(key, () => runCommand(argv, { env }))
    .catch((error: Error) => {
      versionOutputs.delete(key);
      throw new UserError(`${program} --version has failed: ${error.message}`);
    });
}

/** Follows a link from the PATH, unless the name of the link selects the program, as with Debian's redis-server. */
function followLink(program: string): string {
  const name = path.basename(program);
  return findProgram(name, path.dirname(realpathSync(program))) ?? program;
}

/** Prefers the series that the tag names, and otherwise follows the order of the PATH. */
export async function findServer(server: DatabaseFacts, tag = ""): Promise<InstalledServer> {
  const programs = listServerPrograms(server).map(followLink);
  const outputs = await Promise.allSettled(programs.map((program) => readVersionOutput(server, program)));
  const installed = outputs.flatMap((output, i) => {
    const release = output.status === "fulfilled" && server.installation.version.exec(output.value)?.[1];
    return release ? { ...server, program: programs[i], release } : [];
  });
  const chosen = installed.find(({ release }) => matchesTag(release, server.seriesOf(tag))) ?? installed.at(0);
  if (chosen) return { ...chosen, entryPoint: (await server.loadEntryPoint()).default };
  throw outputs.find((output) => output.status === "rejected")?.reason ?? missingServerError(server);
}

/** The tag of the official image that a container's image is, or is built on. */
export const officialTagOf = ({ reference, derivedFrom }: RunImage): string => (derivedFrom ?? reference).tag ?? "";

/** Resolves to undefined unless the image's mapping runs a server. */
export async function findMappedServer(image: RunImage | undefined): Promise<InstalledServer | undefined> {
  const database = DATABASES.find((each) => each.image === image?.database);
  return image && database && findServer(database, officialTagOf(image));
}
