/**
 * Translates comparisons, arithmetic and the operators on text for SQLite. A scale is a number of decimals, and hidden
 * digits are the decimals of a quotient that MySQL keeps but does not print. Where a real server's result is uncertain,
 * `refuseIf` makes the statement fail at run time.
 */
import {
  asText,
  cast,
  collationClause,
  commonType,
  comparisonType,
  isColumn,
  isIntegral,
  readsColumns,
  refuseIf,
  scaleOf,
  textTypeOf,
  withConversion,
  withoutHiddenDigits,
  withScale,
} from "./coercion.js";
import type { SqlContext, SqlValue } from "./context.js";
import { fail } from "./errors.js";
import type { SqlArithmetic } from "./runtime.js";
import { quoteText } from "./tokens.js";
import {
  BIGINT,
  BOOLEAN,
  DECIMAL,
  FLOAT,
  familyOf,
  isNumeric,
  isTemporal,
  isUnsigned,
  LARGE_UNSIGNED,
  type SqlType,
  serializeType,
  TEXT,
} from "./types.js";

export const condition = (sql: string): SqlValue => ({ sql: `(${sql})`, type: BOOLEAN });
export const isPlainText = ({ type }: SqlValue): boolean => type.kind === "unknown" || familyOf(type) === "text";

const failNoOperator = (left: SqlValue, operator: string, right: SqlValue): never =>
  fail("other", `operator does not exist: ${left.type.name} ${operator} ${right.type.name}`);

/**
 * Converts the operands of a comparison to one type, and returns their SQL. Any COLLATE clause is appended to the first
 * operand.
 */
export function coerceForComparison(
  context: SqlContext,
  operator: string,
  values: readonly SqlValue[],
  type = comparisonType(context, values, operator),
): string[] {
  const [first, ...others] = values.map((value) => cast(context, value, type));
  return [first + collationClause(context, type, /^[<>]=?$/.test(operator)), ...others];
}

/**
 * MySQL does not always compare a time with a text as times. Returns the operands of its alternative comparison. For a
 * column and a literal, the literal is converted to the column's type. Otherwise both become text.
 */
function otherTimeOperands(values: readonly SqlValue[]): string[] {
  const column = values.find(isColumn);
  if (!column || !values.some(({ literal }) => literal)) return values.map(asText);
  return values.map(({ sql, literal }) => (literal ? withConversion(sql, column.type) : sql));
}

export function compare(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlValue {
  const type = comparisonType(context, [left, right], operator);
  const comparesShownDigits = context.tokens.dialect.product === "MariaDB" && type.kind === "decimal";
  const values = [left, right].map((value) =>
    comparesShownDigits ? { ...value, sql: withoutHiddenDigits(value) } : value,
  );
  const [a, b] = coerceForComparison(context, operator, values, type);
  const sql = `${a} ${operator} ${b}`;
  if (context.tokens.dialect.product === "MySQL" && type.kind === "time" && values.some(isPlainText)) {
    const otherResult = otherTimeOperands(values).join(` ${operator} `);
    return condition(refuseIf(`(${sql}) <> (${otherResult})`, "comparing a time with a text in another format", sql));
  }

  const fixedFloat = values.find((value) => value.type.kind === "float" && value.type.scale !== undefined);
  if (!fixedFloat) return condition(sql);
  // MySQL compares numbers of fixed scales, such as FLOAT(M,D), with a tolerance of half the last digit.
  const scale = Math.max(scaleOf(context, left.type), scaleOf(context, right.type));
  // The scale is NaN if an operand has no fixed scale.
  if (scale >= 0) return condition(`round_float(${a} - ${b}, ${scale}) ${operator} 0`);
  const nearlyEqualSql = `${a} <> ${b} AND round_float(${a} - ${b}, ${fixedFloat.type.scale}) = 0`;
  return condition(refuseIf(nearlyEqualSql, "comparing FLOAT(M,D) with a nearly equal value", sql));
}

/** Translates `left IN (items)`. */
export function translateInList(context: SqlContext, left: SqlValue, items: readonly SqlValue[]): string {
  const types = items.map((item) => serializeType(comparisonType(context, [left, item], "=")));
  const hasMysqlDates = context.tokens.dialect.product === "MySQL" && items.some(({ type }) => isTemporal(type));
  if (hasMysqlDates && items.some(({ type }) => isNumeric(type))) fail("notSimulated", "a list of dates and numbers");
  // Whether the whole list is compared in one type. PostgreSQL does that if all items are constants, and MySQL if the
  // list contains a date. Otherwise, each item has its own comparison type.
  const hasOneType = context.isPostgres
    ? !items.some(({ sql }) => readsColumns(sql))
    : new Set(types).size === 1 || hasMysqlDates;
  if (items.length === 1 || (!hasOneType && items.length < 500))
    return items.map((item) => compare(context, "=", left, item).sql).join(" OR ");
  const listType = context.isPostgres ? commonType(context, [left, ...items]) : undefined;
  const [subject, ...list] = coerceForComparison(context, "=", [left, ...items], listType);
  return `${subject} IN (${list})`;
}

/** Translates `value BETWEEN low AND high`. */
export function translateBetween(context: SqlContext, value: SqlValue, low: SqlValue, high: SqlValue): string {
  if (context.isPostgres)
    return `${compare(context, ">=", value, low).sql} AND ${compare(context, "<=", value, high).sql}`;
  // The servers may compare a text with each bound in a different type.
  const hasNumberOrTime = [low, high].some(({ type }) => isNumeric(type) || type.kind === "time");
  if (isPlainText(value) && [low, high].some(isPlainText) && hasNumberOrTime)
    fail("notSimulated", "a text BETWEEN bounds of different types");
  const [subject, from, to] = coerceForComparison(context, ">=", [value, low, high]);
  return `${subject} BETWEEN ${from} AND ${to}`;
}

export function translateLike(context: SqlContext, operator: string, text: SqlValue, pattern: SqlValue): string {
  if ([text, pattern].some(({ type }) => type.name === "bytea")) fail("notSimulated", "LIKE on bytea");
  if (context.isPostgres && ![text, pattern].every(isPlainText)) failNoOperator(text, "~~", pattern);
  const ignoresCase = context.isPostgres ? operator === "ILIKE" : !textTypeOf([text, pattern]).isBinary;
  const operands = [asText(text), cast(context, pattern, TEXT)];
  return `is_like(${operands.map((sql) => (ignoresCase ? `lower(${sql})` : sql))})`;
}

export function concatenate(context: SqlContext, left: SqlValue, right: SqlValue): SqlValue {
  const families = [left, right].map(({ type }) => familyOf(type));
  const unsupportedFamily = families.find((family) => family === "jsonb" || family === "bytea");
  if (unsupportedFamily && !families.includes("text")) fail("notSimulated", `concatenating ${unsupportedFamily}`);
  if (![left, right].some(isPlainText)) failNoOperator(left, "||", right);
  return { sql: `(${cast(context, left, TEXT)} || ${cast(context, right, TEXT)})`, type: TEXT };
}

/** Translates CASE and `if`. The last result is that of ELSE. */
export function translateCase(
  context: SqlContext,
  conditions: readonly string[],
  results: readonly SqlValue[],
): SqlValue {
  const otherwise = results[conditions.length];
  // Among equally suitable types, PostgreSQL prefers that of ELSE.
  const type = commonType(context, [otherwise, ...results]);
  const mapBranches = (translate: (branch: SqlValue) => string): string => {
    const branches = conditions.map((when, i) => `WHEN ${when} THEN ${translate(results[i])}`);
    return `(CASE ${branches.join(" ")} ELSE ${translate(otherwise)} END)`;
  };
  const sql = mapBranches((result) => cast(context, result, type));
  if (context.tokens.dialect.product !== "MySQL") return { sql, type };
  if (type.kind === "decimal") return { sql: mapBranches(asText), type: { ...type, isUnpadded: true }, mapBranches };
  const isUncertain = type.kind === "text" && results.some((result) => result.type.values || isTemporal(result.type));
  return { sql, type: { ...type, isUncertain }, mapBranches };
}

/** The decimals that a division adds to the scale: MySQL's default `div_precision_increment`. */
const DIVISION_EXTRA_SCALE = 4;

function arithmeticType(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlType {
  const types = [left.type, right.type];
  if (types.some(isTemporal)) fail("notSimulated", "arithmetic with dates and times");
  if (left.type.name === "jsonb") fail("notSimulated", `the operator ${operator} on jsonb`);
  if (!context.isPostgres) return mysqlArithmeticType(context, operator, left, right);

  const type = commonType(context, [left, right], operator);
  const isFloatModulo = type.kind === "float" && operator === "%";
  return isNumeric(type) && !isFloatModulo ? type : failNoOperator(left, operator, right);
}

function mysqlArithmeticType(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlType {
  const types = [left.type, right.type];
  if (types.every((type) => isIntegral(type) || type.name === LARGE_UNSIGNED.name) && operator !== "/") {
    const hasNoSign = operator === "%" ? isUnsigned(left.type) : types.some(isUnsigned);
    return hasNoSign ? { ...BIGINT, name: "bigint unsigned" } : BIGINT;
  }

  const [leftScale, rightScale] = [left, right].map((value) => scaleOf(context, value.type));
  const widerScale = Math.max(leftScale, rightScale);
  if (!types.every((type) => isIntegral(type) || type.kind === "decimal"))
    return withScale(context, FLOAT, operator === "/" ? widerScale + DIVISION_EXTRA_SCALE : widerScale);
  if (operator === "/") return withScale(context, DECIMAL, leftScale + DIVISION_EXTRA_SCALE, true);

  const hasHiddenDigits = types.some((type) => type.hasHiddenDigits);
  const isUncertain = types.every((type) => isIntegral(type) || type.isUncertain);
  return withScale(
    context,
    { ...DECIMAL, isUncertain },
    operator === "*" ? leftScale + rightScale : widerScale,
    hasHiddenDigits,
  );
}

/**
 * Whether the server may treat a decimal result as unsigned, and so reject a negative value. The result of floor() or
 * ceil() counts as a possible integer operand.
 */
function mayBeUnsigned({ tokens }: SqlContext, types: readonly SqlType[]): boolean {
  if (tokens.dialect.product === "MySQL" && types.every(isUnsigned)) return true;
  return types.some((type) => isIntegral(type) && isUnsigned(type)) && types.some((type) => type.isUncertain);
}

export function translateArithmetic(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlValue {
  const type = arithmeticType(context, operator, left, right);
  const [a, b] = [left, right].map((value) => (value.type === LARGE_UNSIGNED ? value.sql : cast(context, value, type)));
  const operation: SqlArithmetic = { operator, type, rejectsZero: context.isPostgres || context.scope.isStrict };
  const sql = `calculate(${a}, ${b}, ${quoteText(JSON.stringify(operation))})`;
  if (type.kind === "decimal" && "+-*".includes(operator) && mayBeUnsigned(context, [left.type, right.type]))
    return { sql: `non_negative(${sql})`, type };

  // A quote or a parenthesis means that an operand is a text or a computed value.
  const hasPlainOperands = !/['(]/.test(a + b);
  if (type.kind !== "integer" || !hasPlainOperands) return { sql, type };
  // For plain columns and constants, try SQLite's own operator, which is much faster. Use its result if that is in a
  // range where it cannot have overflowed.
  const native = `${a} ${operator} ${b}`;
  const safeMaximum = 2 ** Math.min((type.bits ?? 64) - 1, 52) - 1;
  return { sql: `iif(${native} BETWEEN 0 AND ${safeMaximum}, ${native}, ${sql})`, type };
}

export function negate(context: SqlContext, value: SqlValue): SqlValue {
  const exceedsBigint = value.type === LARGE_UNSIGNED || value.sql === String(-(2n ** 63n));
  if (exceedsBigint) return negate(context, { sql: asText(value), type: { ...DECIMAL, scale: 0 } });
  const signed = isIntegral(value.type) && !context.isPostgres ? { ...value, type: BIGINT } : value;
  // Negate by multiplying by -1. In PostgreSQL, -1 gets the operand's type, so that the result keeps that type.
  const factorType = context.isPostgres ? value.type : BIGINT;
  return translateArithmetic(context, "*", signed, { sql: "(-1)", type: factorType });
}
