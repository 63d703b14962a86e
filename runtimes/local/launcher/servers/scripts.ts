/** Builds the script that stands for a server's entry point and for its program. Pure. */
import { shellQuote } from "../../../../client/explanations/commands.js";
import { SEED_FILE } from "../../../../containers/databases/database.js";
import COMMON from "../../../../containers/databases/entry-points/common.sh" with { type: "text" };
import { describePackages } from "../../resolve-program.js";
import type { InstalledServer } from "./find.js";

/** The paths are those that the container sees. */
export interface ScriptFacts {
  readonly program: string;
  readonly node: string;
  readonly unshare: string;
  /** A folder for the script's own files. */
  readonly folder: string;
  readonly mountPaths: readonly string[];
  /** The names of the container's variables. */
  readonly variables: readonly string[];
  /** What to log before the server starts. */
  readonly note: string;
  /** Whether the container continues in a fork or a restore of a cluster that has no state folder. */
  readonly isTemporaryCopy: boolean;
}

/** The name by which the script is called chooses what it does. */
function buildDispatch({ toolNames = [] }: InstalledServer): string {
  const tools = toolNames.map((name) => `  ${name}) mockube::run_tool ${name} "$@" ;;`);
  return [`case "\${0##*/}" in`, ...tools, '  *) mockube::main "$@" ;;', "esac\n"].join("\n");
}

export function buildServerScript(server: InstalledServer, bash: string, facts: ScriptFacts): string {
  const { product, programs, release } = server;
  const hasFileForm = (name: string): boolean => server.fileVariables?.test(name) === true;
  const settings = {
    server: facts.program,
    server_names: programs.join(" "),
    product,
    packages: describePackages(server),
    series: server.seriesOf(release),
    unshare: facts.unshare,
    server_uid: String(server.user.uid),
    own_folder: facts.folder,
    note: facts.note,
    is_temporary_copy: facts.isTemporaryCopy ? "yes" : "",
    seed_file: SEED_FILE,
    file_variables: facts.variables
      .flatMap((name) => /^(.*)_FILE$/.exec(name)?.[1] ?? [])
      .filter(hasFileForm)
      .join(" "),
    node: facts.node,
    ...server.messages,
  };
  const assignments = Object.entries(settings).map(([name, value]) => `mockube_${name}=${shellQuote(value)}`);
  const mountPaths = `mockube_mount_paths=(${facts.mountPaths.map(shellQuote).join(" ")})`;
  return [`#!${bash}`, ...assignments, mountPaths, COMMON, server.entryPoint, buildDispatch(server)].join("\n");
}
