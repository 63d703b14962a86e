/** Decides who may log in to PostgreSQL, and lists the settings whose effect on that is not simulated. */
import { REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { hashPassword, isGranted, type SqlUser, userKey } from "../sql/accounts.js";
import type { SqlLogin } from "../sql/channel.js";
import { fail, SqlError } from "../sql/errors.js";
import type { SqlServer } from "../sql/server.js";
import type { SettingTable } from "../sql/unsimulated-settings.js";
import { isAtLeast } from "../versions.js";
import { findRule, type HbaConnection, type HbaRule, PASSWORD_METHODS } from "./hba.js";

/** The libraries of the image that can be preloaded, and leave logins and statements as they are. */
const HARMLESS_LIBRARY = String.raw`"?(?:\$libdir/)?(?:auth_delay|auto_explain|passwordcheck|pg_prewarm|pg_stat_statements|pg_trgm|pgcrypto|pgoutput|plpgsql|test_decoding)(?:\.so)?"?`;

/** These match the server's settings, in which a boolean is `on` or `off`. */
export const UNSIMULATED_SETTINGS: SettingTable = {
  // The real server does not start without a library, but a mounted one may be there.
  logins: new RegExp(
    String.raw`^(?:db_user_namespace=on|data_directory=|(?:shared|session)_preload_libraries=(?:.*,)?\s*(?!${HARMLESS_LIBRARY}\s*(?:,|$))[^\s,])`,
  ),
  "statements that need data": /^(?:recovery\.signal=|search_path=(?!(?:"?\$user"?\s*,\s*)?"?public\b))/,
  "statements that write": /^(?:default_transaction_read_only=on|synchronous_standby_names=.)/,
  "statements about accounts": /^\w+_preload_libraries=.*passwordcheck/,
};

const NO_PASSWORD = "fe_sendauth: no password supplied";
const NO_TLS = "server does not support SSL, but SSL was required";

export const isPasswordMissing = (message: string): boolean => message.includes(NO_PASSWORD);
/** Recognizes the login errors that libpq raises itself, instead of the server. */
export const isClientError = (message: string): boolean => isPasswordMissing(message) || message === NO_TLS;

/** The rules of pg_hba.conf. They are undefined if the file may exist only on a real node. */
export type HbaRules = readonly HbaRule[] | undefined;

const refuseAsUnsimulated = (what: string): never => fail("needsRealServer", what, REAL_SERVER_ADVICE);

/** Lists whether each of libpq's attempts uses TLS. The simulated connection is the same either way. */
function listAttempts({ variables }: SqlServer, { sslMode = "prefer" }: SqlLogin, host: string): boolean[] {
  if (host === "localhost" || sslMode === "disable") return [false];
  const isOptional = sslMode === "allow" || sslMode === "prefer";
  if (variables.get("@@ssl") !== "on") return isOptional ? [false] : fail("other", NO_TLS);
  if (sslMode.startsWith("verify")) refuseAsUnsimulated(`sslmode=${sslMode}`);
  return isOptional ? [sslMode === "prefer", sslMode === "allow"] : [true];
}

function describeConnection({ dialect }: SqlServer, { address, user, database, usesTls }: HbaConnection): string {
  const [plain, encrypted] = isAtLeast(dialect.version, "14")
    ? ["no encryption", "SSL encryption"]
    : ["SSL off", "SSL on"];
  return `host "${address ?? "[local]"}", user "${user}", database "${database}", ${usesTls ? encrypted : plain}`;
}

function applyRules(
  server: SqlServer,
  rules: HbaRules,
  connection: HbaConnection,
  user?: SqlUser,
  password = "",
): void {
  const rule = findRule(rules ?? refuseAsUnsimulated("a pg_hba.conf that a skipped step may have written"), connection);
  if (!rule) fail("other", `no pg_hba.conf entry for ${describeConnection(server, connection)}`);
  // The real entry point runs the init scripts as the account postgres.
  const isInitScript = server.initialization !== undefined && connection.user === "postgres";
  const method = isInitScript && /^(?:peer|ident)$/.test(rule.method) ? "trust" : rule.method;
  if (!rule.isCertain || rule.hasOptions || !["trust", "reject", ...PASSWORD_METHODS].includes(method))
    refuseAsUnsimulated(`line ${rule.line} of pg_hba.conf`);
  if (method === "reject")
    fail("other", `pg_hba.conf rejects connection for ${describeConnection(server, connection)}`);
  if (method === "trust") return;
  if (!password) fail("other", NO_PASSWORD);
  // SCRAM cannot verify a password that is stored as an MD5 hash.
  const isUnusable = method === "scram-sha-256" && user?.plugin === "md5";
  if (user?.password !== hashPassword(password) || isUnusable) fail("login", connection.user);
}

/** Throws the error of the first attempt, unless a later one succeeds. */
function checkAttempts(server: SqlServer, rules: HbaRules, login: SqlLogin, host: string, user?: SqlUser): void {
  const { user: name, database = "", password } = login;
  const address = host === "localhost" ? undefined : host;
  let firstError: SqlError | undefined;
  for (const usesTls of listAttempts(server, login, host)) {
    try {
      applyRules(server, rules, { address, usesTls, user: name, database }, user, password);
      return;
    } catch (error) {
      if (!(error instanceof SqlError) || error.isNotSimulated) throw error;
      firstError ??= error;
    }
  }
  throw firstError;
}

function checkConnectionLimit({ sessions, variables, dialect }: SqlServer, user: SqlUser): void {
  const free = Number(variables.get("@@max_connections")) - sessions.size;
  if (free <= 0) fail("tooManyConnections");
  const isReserved = free <= Number(variables.get("@@superuser_reserved_connections") ?? 3);
  if (!isReserved || isGranted(user, "ALL")) return;
  const owners = isAtLeast(dialect.version, "16")
    ? "roles with the SUPERUSER attribute"
    : "non-replication superuser connections";
  fail("other", `remaining connection slots are reserved for ${owners}`);
}

export function authenticate(server: SqlServer, rules: HbaRules, login: SqlLogin, host: string): SqlUser {
  const { user: name, password, database } = login;
  const catalog = server.store.catalog();
  const user = catalog.get<SqlUser>(userKey({ name, host: "%" }));
  const hasPassword = password !== undefined && user?.password === hashPassword(password);
  if (!(hasPassword && server.isExempt(name))) checkAttempts(server, rules, login, host, user);
  if (!user) fail("noUser", name);
  if (user.cannotLogin) fail("other", `role "${name}" is not permitted to log in`);
  checkConnectionLimit(server, user);
  return catalog.get(`database:${database}`) ? user : fail("noDatabase", `${database}`);
}
