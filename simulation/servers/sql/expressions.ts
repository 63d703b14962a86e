/**
 * Parses MySQL and PostgreSQL expressions by precedence climbing, and translates them straight to SQLite's SQL, without
 * a syntax tree. Also infers their types, which decide how values are compared and printed.
 */
import {
  asCondition,
  asText,
  columnValue,
  constantValue,
  explicitCast,
  numberValue,
  refuseIf,
  withScale,
} from "./coercion.js";
import { isSameName, type SqlContext, type SqlScope, type SqlValue } from "./context.js";
import { fail, failAt } from "./errors.js";
import { numericOperand, translateCall } from "./functions.js";
import {
  coerceForComparison,
  compare,
  concatenate,
  condition,
  negate,
  translateArithmetic,
  translateBetween,
  translateCase,
  translateInList,
  translateLike,
} from "./operators.js";
import { selectedValues, translateQuery } from "./queries.js";
import { quoteName, quoteText, type SqlTokens } from "./tokens.js";
import { BOOLEAN, DECIMAL, isTemporal, isTextual, readType, TEXT, UNKNOWN } from "./types.js";

/** Reads a column reference, and resolves it from the innermost query outward. */
function readColumnReference(context: SqlContext): SqlValue {
  const { tokens, scope } = context;
  const { offset } = tokens.peek();
  const path = [tokens.readIdentifier()];
  while (tokens.take(".")) path.push(tokens.readIdentifier());
  const [name, table] = path.toReversed();

  const findAlias = ({ aliases }: SqlScope) => aliases.find((alias) => !table && isSameName(context, name, alias.name));
  const aliased = findAlias(scope);
  // In MySQL's HAVING, a name from the select list hides a column, unless the query is grouped by that column.
  const groupedColumn = scope.groupKeys.find((key) => key.sql.toLowerCase().endsWith(quoteName(name.toLowerCase())));
  if (aliased && scope.clause === "having clause") return groupedColumn ?? aliased;

  let isPartial = false;
  for (let level: SqlScope | undefined = scope; level; level = level.outer) {
    isPartial ||= level.sources.some((source) => source.isPartial);
    const matchingColumns = level.sources
      .filter(({ alias }) => table === undefined || alias === table)
      .flatMap((source) =>
        source.columns
          .filter((candidate) => isSameName(context, candidate.name, name))
          .map((candidate) => ({ source, value: columnValue(source, candidate), offset })),
      );
    if (matchingColumns.length > 1) failAt(offset, "ambiguous", name, scope.clause);
    level.unaggregatedColumns.push(...matchingColumns);
    const value = matchingColumns[0]?.value ?? findAlias(level);
    if (value) return value;
  }
  if (isPartial) fail("notSimulated", `the system column ${name}`);
  return failAt(offset, "noColumn", path.join("."), scope.clause);
}

function readCase(context: SqlContext): SqlValue {
  const { tokens } = context;
  let subject = tokens.peekKeyword() === "WHEN" ? undefined : parseExpression(context);
  if (context.isPostgres && subject?.type.kind === "unknown") subject = { sql: subject.sql, type: TEXT };
  const conditions: string[] = [];
  const results: SqlValue[] = [];
  while (tokens.take("WHEN")) {
    let when = parseExpression(context);
    const comparesText = tokens.dialect.product === "MySQL" && subject && isTextual(subject.type);
    if (comparesText && isTemporal(when.type)) when = { sql: asText(when), type: TEXT };
    conditions.push(subject ? compare(context, "=", subject, when).sql : asCondition(context, when));
    tokens.expect("THEN");
    results.push(parseExpression(context));
  }
  results.push(tokens.take("ELSE") ? parseExpression(context) : constantValue(null));
  tokens.expect("END");
  return { ...translateCase(context, conditions, results), name: "case" };
}

function readCast(context: SqlContext, value: SqlValue): SqlValue {
  const type = readType(context.tokens, true);
  const spelling = context.tokens.peek(-1).text.toLowerCase();
  // PostgreSQL uses the type name as the heading of an unnamed value. That is normally the last token read. For a type
  // such as `varchar(5)`, the last token is `)`, so use the parsed name.
  const name = value.name ?? spelling.replace(/^int(?:eger)?$/, "int4").replace(")", type.name);
  // In MariaDB's arithmetic, the result of a cast to CHAR counts as having no decimals.
  const hasZeroScale = type.name === "char" && context.tokens.dialect.product === "MariaDB";
  return { sql: explicitCast(context, value, type), type: hasZeroScale ? { ...type, scale: 0 } : type, name };
}

/**
 * Reads a subquery that must have one column. Returns its SQL, and a value by which the enclosing query can refer to
 * that column.
 */
function readSubquery(context: SqlContext): [string, SqlValue] {
  const query = translateQuery(context);
  if (query.columns.length > 1) fail("other", "subquery must return only one column");
  return [query.sql, selectedValues(context, query)[0]];
}

function readVariable(context: SqlContext, prefix: string): SqlValue {
  context.tokens.take("GLOBAL .", "SESSION .");
  const name = prefix + context.tokens.readIdentifier().toLowerCase();
  const value = context.lookUpConstant(name) ?? null;
  if (value === null && prefix === "@@") fail("notSimulated", `the variable ${name}`);
  const kind = value !== null && context.lookUpConstant(`kind of ${name}`);
  if (kind === "float") return numberValue(Number(value).toExponential(), false);
  if (kind === "integer") return numberValue(String(value), false);
  if (kind !== "decimal") return constantValue(value);
  // A decimal variable has the maximum scale in calculations.
  return {
    sql: quoteText(String(value)),
    type: { ...withScale(context, DECIMAL, 38), hasHiddenDigits: false, isUnpadded: true },
  };
}

const startsQuery = (tokens: SqlTokens): boolean => ["SELECT", "WITH"].includes(tokens.peekKeyword());
/** Reserved words, which cannot start an expression or be an alias. */
export const RESERVED =
  /^(?:ALL|AND|AS|CROSS|DISTINCT|DIV|EXCEPT|FETCH|FOR|FROM|FULL|GROUP|HAVING|INNER|INTERSECT|INTO|JOIN|LEFT|LIMIT|MOD|NATURAL|OFFSET|ON|OR|ORDER|RETURNING|RIGHT|SELECT|SET|TABLE|UNION|USING|WHERE|WINDOW)$/;
/** Words that start expressions which are not translated. */
const UNSUPPORTED = /^(?:ARRAY|BINARY|DEFAULT|INTERVAL|0[XB]\w+|_\w+\d|CURRENT_TIME|LOCALTIME)$/;

function readStringLiteral({ tokens, isPostgres }: SqlContext): SqlValue {
  const { text, offset } = tokens.peek();
  const literal = { text: tokens.readString(), at: offset };
  // PostgreSQL gives a national character string, N'…', the type bpchar.
  if (isPostgres && /^n/i.test(text)) return { sql: quoteText(literal.text), type: { ...TEXT, name: "bpchar" } };
  return { sql: quoteText(literal.text), type: UNKNOWN, literal, isRequired: true };
}

function readScalarSubquery(context: SqlContext): SqlValue {
  const [sql, { type, name }] = readSubquery(context);
  // `only_row` fails if there are several rows, and `max` extracts the single value.
  const onlyValue = `(SELECT iif(only_row(count(*)), max(column1), NULL) FROM (${sql}))`;
  return { sql: onlyValue, type: type.values ? { ...type, isUncertain: true } : type, name };
}

/** Reads the rest of `CAST(value AS type)`, after the opening parenthesis. */
function readCastCall(context: SqlContext): SqlValue {
  const { tokens } = context;
  const value = parseExpression(context);
  tokens.expect("AS");
  const result = readCast(context, value);
  tokens.expect(")");
  return result;
}

function readCallOrColumn(context: SqlContext): SqlValue {
  const { tokens } = context;
  const isWord = tokens.peek().kind === "word";
  tokens.take("PG_CATALOG .");
  // A typed literal is one such as DATE '2024-01-01'.
  const isTypedLiteral = isWord && tokens.peek(1).kind === "string";
  if (UNSUPPORTED.test(tokens.peekKeyword()) || isTypedLiteral) tokens.throwUnexpected();
  const isCall =
    isWord && (tokens.peekKeyword(1) === "(" || /^CURRENT_(?:DATE|TIMESTAMP|USER)$/.test(tokens.peekKeyword()));
  if (isCall) return translateCall(context);
  return RESERVED.test(tokens.peekKeyword()) ? tokens.throwUnexpected() : readColumnReference(context);
}

/** Reads a literal, variable, column, call, parenthesized expression or prefix operation. */
function readOperand(context: SqlContext): SqlValue {
  const { tokens } = context;
  const { kind, text } = tokens.peek();
  if (kind === "string") return readStringLiteral(context);
  // `::` binds more tightly than a minus sign, so the sign in `-1::text` is not part of the number.
  const isNegativeNumber = text === "-" && tokens.peek(1).kind === "number" && tokens.peekKeyword(2) !== "::";
  if (kind === "number" || isNegativeNumber)
    return numberValue((tokens.take("-") ?? "") + tokens.next().text, context.isPostgres);
  if (tokens.peekKeyword() === "(")
    return tokens.parenthesized(() => (startsQuery(tokens) ? readScalarSubquery(context) : parseExpression(context)));

  const word = tokens.take("NULL", "TRUE", "FALSE", "NOT", "-", "+", "CASE", "EXISTS", "CAST (", "@@", "@");
  switch (word) {
    case "NULL":
      return constantValue(null);
    case "TRUE":
    case "FALSE":
      return { sql: word, type: BOOLEAN };
    case "NOT":
      return condition(`NOT ${asCondition(context, parseExpression(context, precedenceOf("AND")))}`);
    case "-":
      return negate(context, parseExpression(context, precedenceOf("*")));
    case "+": {
      const value = parseExpression(context, precedenceOf("*"));
      return context.isPostgres ? numericOperand(context, "+", value) : value;
    }
    case "CASE":
      return readCase(context);
    case "EXISTS": {
      const query = tokens.parenthesized(() => translateQuery(context));
      return { sql: `(EXISTS (${query.sql}))`, type: BOOLEAN, name: "exists" };
    }
    case "CAST (":
      return readCastCall(context);
    case "@@":
    case "@":
      return readVariable(context, word);
    default:
      return readCallOrColumn(context);
  }
}

function readIn(context: SqlContext, left: SqlValue): string {
  const { tokens } = context;
  if (!startsQuery(tokens)) {
    const items = tokens.readList(() => parseExpression(context));
    return translateInList(context, left, items);
  }

  const [sql, selected] = readSubquery(context);
  const [subject, item] = coerceForComparison(context, "=", [left, selected]);
  const exactMatchSql = `${subject} IN (SELECT ${item} FROM (${sql}))`;
  const scale = [left, selected].find(({ type }) => type.kind === "float" && type.scale !== undefined)?.type.scale;
  if (scale === undefined) return exactMatchSql;
  // MySQL may compare FLOAT(M,D) values with a tolerance in IN, as it does in `=`. Refuse if that would change the
  // result.
  const roundedMatchSql = `round_float(${subject}, ${scale}) IN (SELECT round_float(${item}, ${scale}) FROM (${sql}))`;
  return refuseIf(
    `(${exactMatchSql}) IS NOT (${roundedMatchSql})`,
    "comparing FLOAT(M,D) with a nearly equal value",
    exactMatchSql,
  );
}

function readPredicate(context: SqlContext, operator: string, left: SqlValue): string {
  const { tokens, isPostgres } = context;
  if (operator === "NOT")
    return `NOT (${readPredicate(context, tokens.expect("IN", "LIKE", "ILIKE", "BETWEEN"), left)})`;
  if (operator === "IS") {
    const test = tokens.expect("NULL", "NOT NULL", "TRUE", "NOT TRUE", "FALSE", "NOT FALSE");
    return `${test.endsWith("NULL") ? left.sql : asCondition(context, left)} IS ${test}`;
  }
  if (operator === "IN") return tokens.parenthesized(() => readIn(context, left));
  if (operator !== "BETWEEN") {
    // The operator is LIKE or ILIKE.
    const pattern = parseExpression(context, precedenceOf(operator));
    // MariaDB may read the next predicate as part of the pattern.
    if (!isPostgres && PREDICATES.includes(tokens.peekKeyword()))
      fail("notSimulated", "a predicate directly after LIKE");
    return translateLike(context, operator, left, pattern);
  }
  const low = parseExpression(context, precedenceOf(isPostgres ? "AND" : "="));
  tokens.expect("AND");
  return translateBetween(context, left, low, parseExpression(context, precedenceOf(isPostgres ? "BETWEEN" : "=")));
}

const COMPARISONS = ["=", "<>", "!=", "<", "<=", ">", ">="];
const PREDICATES = ["IN", "NOT", "LIKE", "ILIKE", "BETWEEN"];
/** The infix operators, from the lowest precedence to the highest. */
const PRECEDENCE_LEVELS = [
  ["OR"],
  ["AND"],
  ["IS"],
  COMPARISONS,
  PREDICATES,
  ["||"],
  ["+", "-"],
  ["*", "/", "%"],
  ["::"],
];
/**
 * The maximum length of a translated expression. Some translations repeat an operand, so nested expressions could
 * otherwise grow exponentially.
 */
const MAX_TRANSLATION_LENGTH = 4 * 1024 * 1024;

/** Returns 0 for a token that is not an infix operator. */
export const precedenceOf = (operator: string): number =>
  PRECEDENCE_LEVELS.findIndex((level) => level.includes(operator)) + 1;

/** Reads what follows an infix operator. */
function readOperation(context: SqlContext, left: SqlValue, operator: string): SqlValue {
  if (operator === "::") return readCast(context, left);
  if (operator === "IS" || PREDICATES.includes(operator)) return condition(readPredicate(context, operator, left));
  const right = parseExpression(context, precedenceOf(operator));
  if (operator === "AND" || operator === "OR") {
    const equalities = operator === "AND" ? [left, right].flatMap((side) => side.equalities ?? []) : [];
    return { ...condition(`${asCondition(context, left)} ${operator} ${asCondition(context, right)}`), equalities };
  }
  if (operator === "||") return concatenate(context, left, right);
  if (!COMPARISONS.includes(operator)) return translateArithmetic(context, operator, left, right);
  if (context.isPostgres && COMPARISONS.includes(context.tokens.peekKeyword())) context.tokens.throwUnexpected(true);
  return { ...compare(context, operator, left, right), equalities: operator === "=" ? [[left.sql, right.sql]] : [] };
}

/** Parses an expression whose operators have a higher precedence than `minPrecedence`. */
export function parseExpression(context: SqlContext, minPrecedence = 0): SqlValue {
  const { tokens, isPostgres } = context;
  let left = readOperand(context);
  for (;;) {
    if (left.sql.length > MAX_TRANSLATION_LENGTH) fail("limit", "the size of an expression");
    // In MySQL, `||` means OR rather than concatenation.
    const operator = tokens.peekKeyword() === "||" && !isPostgres ? "OR" : tokens.peekKeyword();
    if (precedenceOf(operator) <= minPrecedence) return left;
    tokens.next();
    left = readOperation(context, left, operator);
  }
}
