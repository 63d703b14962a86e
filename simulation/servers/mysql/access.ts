/** Decides who may log in to MySQL and MariaDB, and lists the settings whose effect on that is not simulated. */
import { hashPassword, isGranted, MISSING_PLUGIN, type SqlUser } from "../sql/accounts.js";
import type { SqlLogin } from "../sql/channel.js";
import { fail } from "../sql/errors.js";
import { isInNetwork } from "../sql/networks.js";
import type { SqlServer } from "../sql/server.js";
import { isLike } from "../sql/types.js";
import type { SettingTable } from "../sql/unsimulated-settings.js";
import { checkDatabase } from "./statements.js";

/** These match the server's variables, in which a boolean is 1 or 0, and the image's environment variables. */
export const UNSIMULATED_SETTINGS: SettingTable = {
  // A policy can require a second factor, or a plugin that has no password.
  logins: /^(?:skip_grant_tables=1|authentication_policy=(?!(?:\*|(?:\*:)?\w+_password)[\s,]*$).)/,
  "logins over TCP": /^require_secure_transport=1/,
  "logins of root over TCP": /^MYSQL_ONETIME_PASSWORD=./,
  "logins of the user mysql": /^MARIADB_MYSQL_LOCALHOST_USER=./,
  // An init_connect that only chooses a character set or a collation cannot refuse a client.
  "logins without the privilege SUPER":
    /^(?:offline_mode=1|mandatory_roles=.|init_connect=(?!(?:SET (?:NAMES|collation_connection|character_set_)[\w\s='"]*(?:;\s*|$))*$))/i,
  "statements that need data": /^(?:init_file=.|wsrep_on=1|group_replication_start_on_boot=1|MARIADB_MASTER_HOST=.)/,
  "statements that write": /^(?:(?:transaction|tx|innodb)_read_only=1|innodb_force_recovery=[1-9])/,
  "UPDATE and DELETE": /^sql_safe_updates=1/,
  "statements about accounts":
    /^(?:(?:early_)?plugin_load(?:_add)?=.*password|password_(?:history|reuse_interval|require_current)=[1-9])/,
  "tables without a primary key": /^(?:sql_require|sql_generate_invisible|innodb_force)_primary_key=1/,
  "names that it does not find as they are spelt": /^lower_case_table_names=1/,
  "SHOW DATABASES without the privilege SUPER": /^skip_show_database=1/,
  replicas: /^binlog_(?:do|ignore)_db=./,
  "to replicate":
    /^(?:replicate_(?:wild_)?(?:do|ignore|rewrite)_(?:db|table)=.|(?:slave|replica)_(?:skip_errors=(?!off$).|exec_mode=IDEMPOTENT))/i,
};

/** An administrator gets one connection beyond max_connections, which MariaDB raises to at least 10. */
function checkConnectionLimits({ sessions, variables, dialect }: SqlServer, user: SqlUser): void {
  const isMariadb = dialect.product === "MariaDB";
  const isAdministrator = isGranted(user, "SUPER");
  const limit = Math.max(Number(variables.get("@@max_connections")), isMariadb ? 10 : 1);
  if (sessions.size >= limit + Number(isAdministrator)) fail("tooManyConnections");
  const userLimit = isMariadb && isAdministrator ? 0 : Number(variables.get("@@max_user_connections"));
  if (!(userLimit > 0)) return;
  const own = [...sessions].filter((session) => session.user.name === user.name && session.user.host === user.host);
  if (own.length >= userLimit) fail("userConnections", user.name);
}

export function authenticate(
  server: SqlServer,
  { user: name, password = "", database }: SqlLogin,
  host: string,
): SqlUser {
  const catalog = server.store.catalog();
  const accounts = catalog
    .list<SqlUser>(`user:${name}@`)
    .filter((account) => account.name === name && (isInNetwork(host, account.host) ?? isLike(host, account.host)));
  const user = accounts.find((account) => account.host !== "%") ?? accounts[0];
  if (user?.plugin && user.plugin === server.variables.get(MISSING_PLUGIN)) fail("noPlugin", user.plugin);
  // A role is a locked account in MySQL, and no account in MariaDB.
  if (user?.password !== hashPassword(password) || (user.cannotLogin && server.dialect.product === "MariaDB"))
    fail("login", name, host, password ? "YES" : "NO");
  if (user.cannotLogin) fail("accountLocked", name, host);
  checkConnectionLimits(server, user);
  if (database) checkDatabase(catalog, user, database);
  return user;
}
