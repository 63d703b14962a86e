/** The environment variables of the MySQL and MariaDB images. Source: their pages on Docker Hub. */

import type { Process } from "../../kernel/program.js";
import { readEnvSetting } from "../sql/entrypoint.js";
import type { SqlStartup } from "../sql/startup-rules.js";
import type { SqlDialect } from "../sql/tokens.js";

const MARIADB_ONLY = /_HASH$|^(?:REPLICATION|MASTER)_|^USER_HOST$/;

/** Lists the variables for a setting, which has MariaDB's name without its prefix. The first takes precedence. */
export function variablesFor({ product }: SqlDialect, name: string): string[] {
  const own = product === "MariaDB" ? [`MARIADB_${name}`] : [];
  return MARIADB_ONLY.test(name) ? own : [...own, `MYSQL_${name.replace("EMPTY_ROOT", "EMPTY")}`];
}

/** Reads a setting of the image: `USER` stands for `MYSQL_USER` or `MARIADB_USER`. */
export const readImageEnv = (process: Process, dialect: SqlDialect, name: string): string | undefined =>
  readEnvSetting(process, ...variablesFor(dialect, name));

/** Each of these settings says what root's password is. */
export const ROOT_PASSWORD_SETTINGS = ["ROOT_PASSWORD", "ALLOW_EMPTY_ROOT_PASSWORD", "RANDOM_ROOT_PASSWORD"];

/** Returns the reason why MariaDB's entry point refuses to set up a database with these variables. */
export function findVariableConflict({ process, dialect }: SqlStartup): string | undefined {
  const has = (name: string): boolean => Boolean(readImageEnv(process, dialect, name));
  if (has("ROOT_PASSWORD_HASH") && ROOT_PASSWORD_SETTINGS.some(has))
    return "Cannot specify MARIADB_ROOT_PASSWORD_HASH and another MARIADB_ROOT_PASSWORD* option.";
  if (has("PASSWORD_HASH") && has("PASSWORD"))
    return "Cannot specify MARIADB_PASSWORD_HASH and MARIADB_PASSWORD option.";
  if (has("MASTER_HOST") && !(has("REPLICATION_USER") && has("REPLICATION_PASSWORD")))
    return "A replica needs MARIADB_REPLICATION_USER and MARIADB_REPLICATION_PASSWORD";
  if (has("REPLICATION_USER") && !has("REPLICATION_PASSWORD") && !has("REPLICATION_PASSWORD_HASH"))
    return "MARIADB_REPLICATION_PASSWORD or MARIADB_REPLICATION_PASSWORD_HASH not found to create replication user for master";
  return undefined;
}
