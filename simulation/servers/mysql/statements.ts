/** The statements that only MySQL has: USE, SHOW, SET, LOCK and those of replication. */
import { isGranted, type SqlDatabase, type SqlUser } from "../sql/accounts.js";
import { type SqlReply, tableReply } from "../sql/channel.js";
import type { SqlCatalog, SqlContext } from "../sql/context.js";
import { fail } from "../sql/errors.js";
import type { SqlSession } from "../sql/session.js";
import { findTable, readTableName, type SqlTable, SYSTEM_DATABASE } from "../sql/tables.js";
import type { SqlTokens } from "../sql/tokens.js";
import { formatType, isLike } from "../sql/types.js";
import { isAtLeast } from "../versions.js";
import { gtidSetField } from "./gtids.js";
import type { MysqlReplica } from "./replication.js";
import { isBoolean } from "./variable-types.js";
import { executeSet } from "./variables.js";

const mayUseDatabase = ({ grants }: SqlUser, database: string): boolean =>
  database === "information_schema" ||
  Object.keys(grants).some((scope) => scope === "*.*" || scope.startsWith(`${database}.`));

export function checkDatabase(catalog: SqlCatalog, user: SqlUser, database: string): string {
  if (!mayUseDatabase(user, database)) fail("databaseDenied", user.name, user.host, database);
  return catalog.get(`database:${database}`) ? database : fail("noDatabase", database);
}

/** Returns the `Key` field that DESCRIBE shows for a column. */
function keyField({ indexes }: SqlTable, columnName: string): string {
  if (indexes.some(({ kind, columns }) => kind === "PRIMARY KEY" && columns.includes(columnName))) return "PRI";
  const index = indexes.find(({ columns }) => columns[0] === columnName);
  if (!index) return "";
  return index.kind === "UNIQUE" && index.columns.length === 1 ? "UNI" : "MUL";
}

function describeTable(context: SqlContext): SqlReply {
  const table = findTable(context, readTableName(context), "SELECT");
  const { product, version } = context.tokens.dialect;
  const isMysql8OrLater = product === "MySQL" && isAtLeast(version, "8");
  // The default display widths of integer types, as in `int(11)`. MySQL 8 does not show them.
  const widths: Record<string, number> = isMysql8OrLater
    ? {}
    : { tinyint: 4, smallint: 6, int: 11, "int unsigned": 10, bigint: 20, "bigint unsigned": 20 };
  const rows = table.columns.map(({ name, type, isRequired, isAutoIncrement, onUpdate, default: columnDefault }) => {
    const defaultText = columnDefault?.text.replace(/^true$/i, "1").replace(/^false$/i, "0") ?? null;
    const shownType = formatType({ ...type, size: type.size ?? widths[type.name] });
    const extras: string[] = [];
    if (isMysql8OrLater && defaultText === "CURRENT_TIMESTAMP") extras.push("DEFAULT_GENERATED");
    if (isAutoIncrement) extras.push("auto_increment");
    else if (onUpdate) extras.push("on update CURRENT_TIMESTAMP");
    return [name, shownType, isRequired ? "NO" : "YES", keyField(table, name), defaultText, extras.join(" ")];
  });
  return tableReply(["Field", "Type", "Null", "Key", "Default", "Extra"], rows);
}

/** Reads an optional LIKE, and lists the names that match it. */
function listNames(
  { tokens, lookUpConstant }: SqlContext,
  heading: string,
  entries: readonly { name: string }[],
): SqlReply {
  const pattern = tokens.take("LIKE") && tokens.readString();
  const isLowerCase = lookUpConstant("@@lower_case_table_names") === 1;
  const names = entries.map(({ name }) => (isLowerCase ? name.toLowerCase() : name));
  const rows = names.flatMap((name) => (isLike(name, pattern ?? "%") ? [[name]] : []));
  return tableReply([pattern ? `${heading} (${pattern})` : heading], rows);
}

function executeShow({ user, database: currentDatabase, server }: SqlSession, context: SqlContext): SqlReply {
  const { tokens, catalog, lookUpConstant } = context;
  if (tokens.take("DATABASES", "SCHEMAS")) {
    const visible = catalog.list<SqlDatabase>("database:").filter(({ name }) => mayUseDatabase(user, name));
    return listNames(context, "Database", visible);
  }
  if (tokens.take("TABLES")) {
    const database = tokens.take("FROM", "IN") ? tokens.readIdentifier() : (currentDatabase ?? fail("noneSelected"));
    checkDatabase(catalog, user, database);
    if (SYSTEM_DATABASE.test(database)) fail("notSimulated", `the content of the database ${database}`);
    return listNames(context, `Tables_in_${database}`, catalog.list<SqlTable>(`table:${database}.`));
  }
  const isGlobal = tokens.expect("VARIABLES", "GLOBAL VARIABLES") !== "VARIABLES";
  const pattern = tokens.take("LIKE") ? tokens.readString() : "%";
  const names = [...server.variables.keys(), ...server.computedVariables.keys()].filter((name) =>
    isLike(name, `@@${pattern}`),
  );
  const rows = names.sort().map((name) => {
    const isSwitch = isBoolean(name.slice("@@".length), tokens.dialect);
    const value = isGlobal ? server.lookUp(name) : lookUpConstant(name);
    const state = value ? "ON" : "OFF";
    return [name.slice("@@".length), isSwitch ? state : String(value)];
  });
  return rows.length > 0
    ? tableReply(["Variable_name", "Value"], rows)
    : fail("notSimulated", `the variable ${pattern}`);
}

/**
 * Maps the old replication statements to their new names. MySQL 8.0 added the new names, and 8.4 removed the old ones.
 */
const RENAMED = {
  "CHANGE MASTER TO": "CHANGE REPLICATION SOURCE TO",
  "START SLAVE": "START REPLICA",
  "STOP SLAVE": "STOP REPLICA",
  "RESET SLAVE": "RESET REPLICA",
  "RESET MASTER": "RESET BINARY LOGS AND GTIDS",
  "SHOW SLAVE STATUS": "SHOW REPLICA STATUS",
  "SHOW MASTER STATUS": "SHOW BINARY LOG STATUS",
};

async function resetBinlog(session: SqlSession, tokens: SqlTokens): Promise<SqlReply> {
  const { store, binlog, dialect } = session.server;
  tokens.expectEnd();
  session.commit();
  await session.lock();
  store.begin();
  // MySQL clears gtid_executed, whereas MariaDB keeps gtid_slave_pos.
  binlog.reset(dialect.product === "MariaDB" ? binlog.originPrefix : "");
  store.commit();
  return {};
}

async function executeReplicationStatement(
  session: SqlSession,
  tokens: SqlTokens,
  replica: MysqlReplica,
  statement: string,
): Promise<SqlReply> {
  const { binlog, variables, dialect } = session.server;
  const isMysql = dialect.product === "MySQL";
  const isOldName = statement in RENAMED;
  if (isMysql && (isOldName ? isAtLeast(dialect.version, "8.4") : !isAtLeast(dialect.version, "8"))) {
    // This version lacks the statement, so report a syntax error at its second word.
    tokens.position = 1;
    tokens.throwUnexpected(true);
  }

  const isShow = statement.startsWith("SHOW");
  const isAllowed = isGranted(session.user, "SUPER") || (isShow && isGranted(session.user, "REPLICATION CLIENT"));
  if (!isAllowed) fail("needsPrivilege", "SUPER");

  if (/^RESET (?:MASTER|BINARY)/.test(statement)) return resetBinlog(session, tokens);
  if (!isShow) return replica.runControlStatement(session, statement, tokens).then(() => ({}));
  if (/SLAVE|REPLICA/.test(statement)) return replica.status(isMysql && !isOldName);
  // The statement is SHOW MASTER STATUS or SHOW BINARY LOG STATUS.
  const fields = {
    File: variables.get("binlog file"),
    Position: binlog.endPosition(),
    Binlog_Do_DB: "",
    Binlog_Ignore_DB: "",
    ...gtidSetField(session.server),
  };
  return tableReply(Object.keys(fields), variables.get("@@log_bin") === 1 ? [Object.values(fields).map(String)] : []);
}

/** Runs LOCK TABLES, FLUSH TABLES WITH READ LOCK or UNLOCK TABLES, whose keywords have already been read. */
async function executeLockStatement(session: SqlSession, tokens: SqlTokens): Promise<void> {
  session.commit();
  // Skip the list of tables, and note only whether any of them is locked for writing.
  let hasWriteLock = false;
  for (; tokens.peekKeyword() !== ""; tokens.next()) hasWriteLock ||= tokens.peekKeyword() === "WRITE";

  const isLocking = !/^UNLOCK/i.test(tokens.text);
  if (isLocking) await session.lock();
  session.keepsLock = isLocking;
  const lockScope = /^FLUSH/i.test(tokens.text) ? "global" : "tables";
  session.readLock = isLocking && !hasWriteLock ? lockScope : undefined;
}

/** Runs a MySQL-specific statement. Returns undefined for any other statement. */
export async function executeMysql(
  session: SqlSession,
  tokens: SqlTokens,
  replica: MysqlReplica,
): Promise<SqlReply | undefined> {
  const context = session.contextOf(tokens);
  const mariadbStatements = tokens.dialect.product === "MariaDB" ? ["START ALL SLAVES", "STOP ALL SLAVES"] : [];
  const statement = tokens.take(...Object.entries(RENAMED).flat(), ...mariadbStatements);
  let reply: SqlReply = {};
  if (statement) reply = await executeReplicationStatement(session, tokens, replica, statement);
  else if (tokens.take("DESCRIBE", "DESC", "SHOW COLUMNS FROM")) reply = describeTable(context);
  else if (tokens.take("SHOW")) reply = executeShow(session, context);
  else if (tokens.take("SET")) reply = await executeSet(session, context);
  else if (tokens.take("USE")) {
    session.database = checkDatabase(context.catalog, session.user, tokens.readIdentifier());
    reply = { tag: "USE" };
  } else if (tokens.take("LOCK TABLES", "FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES")) {
    await executeLockStatement(session, tokens);
  } else if (!tokens.take("FLUSH PRIVILEGES") && tokens.peekKeyword() !== "") return undefined;
  tokens.expectEnd();
  return reply;
}
