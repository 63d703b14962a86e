/** Runs init scripts as the entry points of MySQL and MariaDB do. Source: runs of those entry points. */

import type { Process } from "../../kernel/program.js";
import { forEachInitScript, listInitScripts, runInShell } from "../sql/entrypoint.js";
import { InitShell } from "../sql/init-shell.js";
import type { SqlServer } from "../sql/server.js";
import type { SqlDialect } from "../sql/tokens.js";
import { readImageEnv } from "./image-variables.js";
import { socketPathOf } from "./runtime-files.js";
import { type MysqlSettings, parsePort } from "./settings.js";

/** The entry points export these, also if they are empty or come from a file. */
const EXPORTED_SETTINGS = ["ROOT_HOST", "DATABASE", "USER", "PASSWORD", "ROOT_PASSWORD"];

/** The commands for the kinds of file that are run. Those without one are not simulated. */
const COMMANDS = new Map([
  ["sh", '"$f"'],
  ["sql", 'docker_process_sql <"$f"'],
  ["sql.gz", 'gunzip -c "$f" | docker_process_sql'],
]);

/** What the entry points define for the scripts that they source. */
const FUNCTIONS = `set -eo pipefail
shopt -s nullglob
mysql=(docker_process_sql)
mysql_log() { local level=$1; shift; echo "$(date '+%F %T')+00:00 [$level] [Entrypoint]: $*"; }
mysql_note() { mysql_log Note "$@"; }
mysql_warn() { mysql_log Warn "$@" >&2; }
mysql_error() { mysql_log ERROR "$@" >&2; exit 1; }
docker_process_sql() {
  local mockube_password=\${!mockube_password_variable}
  if [ "\${1-}" = --dont-use-mysql-root-password ]; then mockube_password=; shift; fi
  MYSQL_PWD=$mockube_password "$mockube_client" -uroot -hlocalhost --socket="$SOCKET" \${MYSQL_DATABASE:+"--database=$MYSQL_DATABASE"} "$@"
}`;
const UNSIMULATED_FUNCTIONS = [
  "docker_exec_client",
  "docker_process_init_files",
  "docker_sql_escape_string_literal",
  "docker_temp_server_start",
  "docker_temp_server_stop",
  "mysql_get_config",
];

/** The message is in two words, because the shell prints its functions after each script, and that is no refusal. */
const defineRefusal = (name: string): string =>
  `${name}() { echo '${name} is not' 'simulated by mockube' >&2; return 1; }`;

const DEFINITIONS = [FUNCTIONS, ...UNSIMULATED_FUNCTIONS.map(defineRefusal)].join("\n");

function shellVariablesOf({ product }: SqlDialect, settings: MysqlSettings): Record<string, string> {
  return {
    mockube_client: product.toLowerCase(),
    mockube_password_variable: `${product.toUpperCase()}_ROOT_PASSWORD`,
    DATADIR: `${settings.get("datadir")}/`.replace(/\/+$/, "/"),
    SOCKET: socketPathOf(settings),
    ...(product === "MariaDB" && { PORT: String(parsePort(settings.get("port"))) }),
  };
}

/** MariaDB's scripts find each setting under both of its names. */
function readScriptEnv(process: Process, dialect: SqlDialect, rootPassword: string): Map<string, string> {
  const env = new Map(process.env);
  for (const name of EXPORTED_SETTINGS) {
    const given = readImageEnv(process, dialect, name) ?? (name === "ROOT_HOST" ? "%" : "");
    for (const prefix of new Set(["MYSQL", dialect.product.toUpperCase()])) {
      env.set(`${prefix}_${name}`, name === "ROOT_PASSWORD" ? rootPassword : given);
      env.delete(`${prefix}_${name}_FILE`);
    }
  }
  return env;
}

interface MysqlScriptContext {
  readonly settings: MysqlSettings;
  readonly rootPassword: string;
  log(text: string): Promise<void>;
}

/** Returns the entry point's exit code, or EXITED_EARLY. */
export function runInitScripts(
  server: SqlServer,
  { settings, rootPassword, log }: MysqlScriptContext,
): Promise<number> {
  const { process, dialect } = server;
  const env = readScriptEnv(process, dialect, rootPassword);
  const shell = new InitShell(process, env, DEFINITIONS, shellVariablesOf(dialect, settings));
  // The image sets that hash after the scripts. Here, root has it from the start, so they could not log in.
  const hasRootHash = Boolean(readImageEnv(process, dialect, "ROOT_PASSWORD_HASH"));
  return forEachInitScript(server, listInitScripts(process), async (state, path, extension) => {
    if (!extension || (extension === "sql.bz2" && dialect.product === "MariaDB")) {
      await log(`/usr/local/bin/docker-entrypoint.sh: ignoring ${path}`);
      return 0;
    }
    const isSourced = extension === "sh" && !process.files.may(path, "execute");
    await log(`/usr/local/bin/docker-entrypoint.sh: ${isSourced ? "sourcing" : "running"} ${path}`);
    const command = isSourced ? '. "$f"' : COMMANDS.get(extension);
    return runInShell(process, state, shell, path, hasRootHash ? undefined : command);
  });
}
