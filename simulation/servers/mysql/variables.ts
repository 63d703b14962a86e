/** MySQL's SET statement. A variable takes effect, is ignored with a warning, or is refused. */

import { readText } from "../../lib/io/streams.js";
import { replaceFile } from "../../lib/io/write.js";
import { isGranted } from "../sql/accounts.js";
import type { SqlReply } from "../sql/channel.js";
import { asText } from "../sql/coercion.js";
import type { SqlContext } from "../sql/context.js";
import { fail } from "../sql/errors.js";
import { parseExpression } from "../sql/expressions.js";
import type { SqlSession, SqlSessionHost } from "../sql/session.js";
import type { SqlDialect } from "../sql/tokens.js";
import { isTemporal, LARGE_UNSIGNED, type SqlScalar } from "../sql/types.js";
import { isAtLeast } from "../versions.js";
import { isBoolean } from "./variable-types.js";

const GLOBAL_VARIABLES = /^(?:read_only|super_read_only|server_id)$/;
/**
 * The session settings that are implemented or that affect no result. These patterns, like `TOLERATED_SETTINGS`, match
 * `name=value`.
 */
const EFFECTIVE_SETTINGS = [
  /^(?:autocommit|foreign_key_checks|unique_checks|sql_log_bin|sql_notes|note_verbosity|innodb_lock_wait_timeout)=/,
  /^time_zone=(?:\+00:00|UTC|SYSTEM)$/i,
  /^character_set_\w+=(?:utf8|null$|default$)/i,
  /^collation_connection=utf8\w+_ci$/i,
];
/** Settings that are ignored with a warning instead of refused, because dumps and clients set them routinely. */
const TOLERATED_SETTINGS =
  /^(?:character_set_\w+|collation_connection|\w+_timeout)=|^sql_mode=.*(?:NO_AUTO_VALUE_ON_ZERO|STRICT_|TRADITIONAL)/i;
/** The SQL modes that are accepted without a warning, in addition to the server's default modes. */
const EFFECTIVE_MODES = ["NO_AUTO_VALUE_ON_ZERO", "STRICT_ALL_TABLES", "STRICT_TRANS_TABLES", "TRADITIONAL", ""];

export function defaultSqlMode({ product, version }: SqlDialect): string {
  const autoCreateUser = product === "MySQL" && isAtLeast(version, "8") ? "" : "NO_AUTO_CREATE_USER,";
  const isStricter = product === "MySQL" && isAtLeast(version, "5.7");
  const strictness = isStricter
    ? "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE"
    : "STRICT_TRANS_TABLES";
  return `${strictness},ERROR_FOR_DIVISION_BY_ZERO,${autoCreateUser}NO_ENGINE_SUBSTITUTION`;
}

/**
 * Parses a value in SET. ON and TRUE become 1, OFF and FALSE become 0, and digits become a number. Other text is
 * unchanged.
 */
function parseSetting(text: string): SqlScalar {
  if (/^(?:on|true)$/i.test(text)) return 1;
  if (/^(?:off|false)$/i.test(text)) return 0;
  return /^\d{1,15}$/.test(text) ? Number(text) : text;
}

/** Reads the variables saved by SET PERSIST. */
export const readPersistedVariables = ({ process, folder }: SqlSessionHost): Record<string, SqlScalar> =>
  process.files.kind(`${folder}/mysqld-auto.cnf`) ? JSON.parse(readText(process, `${folder}/mysqld-auto.cnf`)) : {};

function evaluate(session: SqlSession, sql: string): SqlScalar {
  const { store } = session.server;
  const statements = [`SELECT ${sql}`];
  const event = {
    statements,
    now: session.process.now(),
    seed: session.process.random.uuid(),
    checksForeignKeys: true,
  };
  // The first column of the first row of the first result.
  const [[[value]]] = (store.isLockedBy(session) ? store.writer : store.reader).run(event).results;
  session.process.allocate(String(value).length);
  return value;
}

function setGlobal({ server, process, user }: SqlSession, name: string, value: SqlScalar, isPersistent: boolean): void {
  if (!GLOBAL_VARIABLES.test(name)) fail("notSimulated", `setting ${name}`);
  if (!isGranted(user, "SUPER")) fail("needsPrivilege", "SUPER");
  if (isPersistent)
    replaceFile(
      process,
      `${server.folder}/mysqld-auto.cnf`,
      JSON.stringify({ ...readPersistedVariables(server), [name]: value }),
    );
  server.variables.set(`@@${name}`, value);
  if (name === "super_read_only" && value === 1) server.variables.set("@@read_only", 1);
  if (name === "read_only" && value === 0) server.variables.set("@@super_read_only", 0);
}

/** Sets a session variable. Returns the settings that are accepted but have no effect. */
function setSession(session: SqlSession, name: string, value: SqlScalar): string[] {
  const setting = `${name}=${value}`;
  const isEffective = EFFECTIVE_SETTINGS.some((pattern) => pattern.test(setting));
  if (!isEffective && !TOLERATED_SETTINGS.test(setting)) fail("notSimulated", `setting ${name}`);
  if (name === "sql_log_bin" && session.transactionState) fail("setInTransaction", name);
  if (setting === "autocommit=1" && session.setting("autocommit") === 0) session.commit();
  session.variables.set(`@@${name}`, value);
  if (name !== "sql_mode") return isEffective ? [] : [setting];
  const known = [...EFFECTIVE_MODES, ...defaultSqlMode(session.server.dialect).split(",")];
  const modes = String(value).toUpperCase().split(",");
  return modes.filter((mode) => !known.includes(mode)).map((mode) => `sql_mode=${mode}`);
}

/** Reads an expression and assigns it to `@name`. The value's type is stored under the key `kind of @name`. */
function assignUserVariable(session: SqlSession, context: SqlContext, name: string): void {
  const value = parseExpression(context);
  session.variables.set(`@${name}`, evaluate(session, isTemporal(value.type) ? asText(value) : value.sql));
  const isInteger = value.type === LARGE_UNSIGNED || (value.type.kind === "decimal" && value.type.isUncertain);
  session.variables.set(`kind of @${name}`, isInteger ? "integer" : value.type.kind);
}

/** Runs one assignment, and returns the settings that are ignored. */
function executeAssignment(session: SqlSession, context: SqlContext, scope: string): string[] {
  const { tokens } = context;
  if (tokens.take("NAMES")) {
    const ignored = setSession(session, "character_set_client", tokens.readString());
    if (tokens.take("COLLATE")) ignored.push(...setSession(session, "collation_connection", tokens.readString()));
    return ignored;
  }

  const prefix = tokens.take("@@ GLOBAL .", "@@ PERSIST .", "@@ SESSION .", "@@", "@") ?? scope;
  const name = tokens.readIdentifier().toLowerCase();
  tokens.expect("=", ":=");
  if (prefix === "@") {
    assignUserVariable(session, context, name);
    return [];
  }

  // ON, OFF and the names of character sets and collations need no quotes.
  const isBareWord =
    /^(?:ON|OFF)$/.test(tokens.peekKeyword()) || (/^(?:char|coll)/.test(name) && tokens.peek().kind === "word");
  const value = parseSetting(
    isBareWord ? tokens.readIdentifier() : String(evaluate(session, parseExpression(context).sql)),
  );
  if (isBoolean(name, tokens.dialect) && value !== 0 && value !== 1) fail("badSetting", name, String(value));
  if (!/GLOBAL|PERSIST/.test(prefix)) return setSession(session, name, value);
  setGlobal(session, name, value, prefix.includes("PERSIST"));
  return [];
}

export async function executeSet(session: SqlSession, context: SqlContext): Promise<SqlReply> {
  const { tokens } = context;
  let scope = "SESSION";
  const assignments = tokens.readList(() => {
    // A scope keyword also applies to the assignments after it.
    scope = tokens.take("GLOBAL", "PERSIST", "SESSION") ?? scope;
    return executeAssignment(session, context, scope);
  });
  const ignored = assignments.flat();
  return ignored.length > 0 ? { notice: await session.warnIgnored(ignored.join(", ")) } : {};
}
