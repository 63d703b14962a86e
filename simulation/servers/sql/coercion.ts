/**
 * Translates conversions between types, and decides in which type values are combined or compared. The functions here
 * return SQL for SQLite, which calls mockube's own functions at run time: `convert` fails with the server's error if a
 * value does not fit its type, `convert_or_refuse` refuses such a value, and `refuse` always refuses. To refuse means
 * to fail with a "not simulated" error. A family is a group of related types, such as all numbers (see `familyOf`).
 */

import { isAtLeast } from "../versions.js";
import type { SqlContext, SqlSource, SqlValue } from "./context.js";
import { formatDecimal, parseDecimal } from "./decimal.js";
import { fail, SqlError } from "./errors.js";
import { leadingNumber } from "./runtime.js";
import type { SqlColumn } from "./tables.js";
import { quoteName, quoteText } from "./tokens.js";
import {
  BIGINT,
  BOOLEAN,
  DECIMAL,
  FLOAT,
  familyOf,
  INTEGER,
  isNumeric,
  isTemporal,
  isTextual,
  isUnsigned,
  LARGE_UNSIGNED,
  type SqlScalar,
  type SqlType,
  serializeType,
  TEXT,
  TIMESTAMP,
  UNKNOWN,
  UUID,
} from "./types.js";
import { convert, convertOrRefuse } from "./values.js";

/** Types earlier in this list are converted to later ones. */
const COERCION_ORDER = ["unknown", "text", "boolean", "integer", "decimal", "float", "time", "date", "timestamp"];
/**
 * PostgreSQL's CHAR type without a length. Its values keep their trailing spaces, whereas CHAR(n) values are stored
 * without them.
 */
const BPCHAR: SqlType = { kind: "text", name: "bpchar" };

export const isNull = ({ sql, type }: SqlValue): boolean => type.name === "null" || sql === "NULL";
/** Whether translated SQL refers to a column. The translator always writes column references as "table"."column". */
export const readsColumns = (sql: string): boolean => sql.includes('"."');
/** Whether the value is a single column reference and nothing else. */
export const isColumn = ({ sql }: SqlValue): boolean => /^"[^"]*"\."[^"]*"$/.test(sql);
export const isConstant = (value: SqlValue): boolean => value.isConstant ?? !readsColumns(value.sql);
/**
 * Returns SQL that reports `feature` as not simulated if `condition` holds for a row, and otherwise evaluates `sql`.
 */
export const refuseIf = (condition: string, feature: string, sql: string): string =>
  `iif(${condition}, refuse(${quoteText(feature)}), ${sql})`;
export const isIntegral = ({ kind }: SqlType): boolean => kind === "integer" || kind === "boolean";
/** Whether this is one of PostgreSQL's CHAR types, which are padded with spaces. */
const isBlankPadded = ({ name }: SqlType): boolean => name === "character" || name === BPCHAR.name;
const isBinary = (type: SqlType): boolean => type.isBinary || type.name === "json";
/** Returns a copy of the type whose decimals are shown with trailing zeros up to its scale. */
export const withDecimalPadding = (type: SqlType): SqlType => ({ ...type, isUnpadded: undefined });
/** Wraps `sql` in a run-time conversion to `type`. */
export const withConversion = (sql: string, type: SqlType): string => `convert(${sql}, ${serializeType(type)})`;

/** Returns the type of a string that is built from these values. It is binary or national if any of the values is. */
export const textTypeOf = (values: readonly SqlValue[]): SqlType => ({
  ...TEXT,
  isBinary: values.some(({ type }) => isBinary(type)),
  isNational: values.some(({ type }) => type.isNational),
});

/** Returns SQL that formats a value as the text that a client would receive. */
export const asText = ({ sql, type }: SqlValue): string =>
  isTextual(type) && type.name !== "character" ? sql : `format_as(${sql}, ${serializeType(type)})`;

/**
 * Returns SQL that formats a value for a MySQL text column. Unlike `asText`, it keeps all digits of a calculated
 * number.
 */
export function asStoredText({ tokens }: SqlContext, { sql, type }: SqlValue, columnType: SqlType): string {
  if (type.kind !== "float") return type.kind === "decimal" ? sql : asText({ sql, type });
  const dropsScale = type.name === FLOAT.name || tokens.dialect.product === "MySQL";
  const text = asText({ sql, type: dropsScale ? { ...type, scale: undefined } : type });
  // If the text is too long for the column, MySQL would shorten the float. That is not simulated, so such a value is
  // refused.
  return `convert_or_refuse(${text}, ${serializeType(columnType)})`;
}

/** Returns SQL that rounds a number to its displayed scale. MySQL calculates with more digits than it shows. */
export const withoutHiddenDigits = ({ sql, type }: SqlValue): string =>
  type.hasHiddenDigits ? `round_${type.kind}(${sql}, ${type.scale})` : sql;

/** Returns SQL for the 1-based position of an ENUM value among the members of its type. */
export const enumPosition = ({ sql, type: { values = [] } }: SqlValue): string =>
  `(CASE ${sql} ${values.map((member, i) => `WHEN ${quoteText(member)} THEN ${i + 1}`).join(" ")} END)`;

/** Converts a literal immediately, so that an error can report its position. */
function castLiteral({ tokens }: SqlContext, { text, at }: NonNullable<SqlValue["literal"]>, type: SqlType): string {
  try {
    const value = convert(text, type, tokens.dialect.product);
    return type.kind === "float" ? withConversion(quoteText(text), type) : constantValue(value).sql;
  } catch (error) {
    throw error instanceof SqlError ? Object.assign(error, { at }) : error;
  }
}

/** Converts between booleans, integers, floats and decimals. SQLite holds decimals as text. */
function castNumber({ isPostgres }: SqlContext, { sql, type: from }: SqlValue, type: SqlType): string {
  const conversion = isPostgres ? "convert" : "convert_or_refuse";
  if (type.kind === "float")
    return from.kind === "float" && type.bits !== 32 ? sql : `${conversion}(${sql}, ${serializeType(type)})`;
  if (from.kind === type.kind) return sql;
  if (type.kind === "boolean") return `(CAST(${sql} AS REAL) <> 0)`;
  if (isIntegral(from)) return type.kind === "integer" ? sql : `CAST(${sql} AS TEXT)`;
  if (type.kind === "integer") return `${conversion}(round_${from.kind}(${sql}, 0), ${serializeType(BIGINT)})`;
  // The remaining case is float to decimal, where PostgreSQL keeps only the float's reliable digits.
  const significantDigits = from.bits === 32 ? 6 : 15;
  return withConversion(isPostgres ? `round_significant(${sql}, ${significantDigits})` : sql, DECIMAL);
}

/**
 * Converts a non-numeric value to a number as MySQL does: an ENUM to its position, a date to its digits (2024-01-31
 * becomes 20240131), and a text to the number that it starts with.
 */
function asMysqlNumber(context: SqlContext, value: SqlValue, { kind }: SqlType): SqlValue {
  const { sql, type } = value;
  if (type.isUncertain) fail("notSimulated", "using a text that was computed from an ENUM or a date as a number");
  if (type.values) return { sql: enumPosition(value), type: BIGINT };
  if (isTemporal(type)) {
    // For an integer, first reduce the time to whole seconds.
    const moment = kind === "integer" ? withConversion(sql, { ...type, size: 0 }) : sql;
    return {
      sql: withConversion(`replace(replace(replace(${moment}, '-', ''), ':', ''), ' ', '')`, DECIMAL),
      type: DECIMAL,
    };
  }
  if (type.name === "uuid") fail("notSimulated", "using a UUID as a number");
  if (isMysqlJson(context, type)) return { sql: `convert_or_refuse(${sql}, ${serializeType(DECIMAL)})`, type: DECIMAL };
  // The result is not needed. This call throws now if the literal is invalid, because MySQL may evaluate a constant
  // even if no row needs it.
  if (value.literal) leadingNumber(value.literal.text, kind, Number(context.scope.isStrict));
  const number = `leading_number(${sql}, '${kind}', ${Number(context.scope.isStrict)})`;
  return { sql: withConversion(number, DECIMAL), type: DECIMAL };
}

/** Whether this is MySQL's native JSON type. In MariaDB, JSON is just text. */
const isMysqlJson = ({ tokens }: SqlContext, { name }: SqlType): boolean =>
  name === "json" && tokens.dialect.product === "MySQL";

function castToText({ isPostgres }: SqlContext, value: SqlValue, type: SqlType): string {
  const { sql, type: from } = value;
  if (isPostgres && from.kind === "boolean") return `(CASE ${sql} WHEN 1 THEN 'true' WHEN 0 THEN 'false' END)`;
  if (type.name === BPCHAR.name) return asText(value);
  // CHAR(n) values are held without their padding, so they need no trimming.
  if (from.name === "character") return sql;
  return isBlankPadded(from) || isBlankPadded(type) ? `rtrim(${asText(value)})` : asText(value);
}

function castToNumberOrBoolean(context: SqlContext, value: SqlValue, type: SqlType): string {
  const { sql, type: from } = value;
  if (value.floatSql && type.kind === "float") return value.floatSql;
  // For a CASE, MySQL converts each branch directly to the target type.
  if (value.mapBranches && !(from.isUncertain && type.kind === "integer"))
    return value.mapBranches((branch) => cast(context, branch, type));
  if (isNumeric(from) || from.kind === "boolean") return castNumber(context, value, type);
  if (context.isPostgres) return withConversion(sql, type);
  return castNumber(context, asMysqlNumber(context, value, type), type);
}

/** Returns SQL that converts a value to a type, without applying the type's length or scale. */
export function cast(context: SqlContext, value: SqlValue, target: SqlType): string {
  const { isPostgres } = context;
  const { literal, sql, type: from } = value;
  // The size of a temporal type is its number of fractional digits, and 6 is the maximum.
  const type = { ...target, size: isTemporal(target) ? 6 : undefined, scale: undefined };
  if (isNull(value) || type.kind === "unknown") return sql;
  if (familyOf(type) === "text") return castToText(context, value, type);
  if (isPostgres && literal) return castLiteral(context, literal, type);
  if (isNumeric(type) || type.kind === "boolean") return castToNumberOrBoolean(context, value, type);

  // In a comparison, MariaDB treats an invalid cast as the zero date instead of NULL. That is not simulated, so refuse
  // an invalid date here.
  if (context.tokens.dialect.product === "MariaDB" && sql.startsWith("date_or_null("))
    return cast(context, { ...value, sql: sql.replace("date_or_null", "convert_or_refuse") }, target);
  if (from.kind === type.kind && familyOf(from) === familyOf(type)) return sql;
  if (from.name === "character") return withConversion(asText(value), type);
  if (from.name === "uuid") fail("notSimulated", `using a UUID as a ${type.kind}`);
  if (literal) return constantValue(convertOrRefuse(literal.text, type, context.tokens.dialect.product)).sql;
  return `${isPostgres ? "convert" : "convert_or_refuse"}(${sql}, ${serializeType(type)})`;
}

function canCastInPostgres(from: SqlType, to: SqlType): boolean {
  const [fromFamily, toFamily] = [familyOf(from), familyOf(to)];
  const families = [fromFamily, toFamily];
  if (from.kind === "unknown" || families.includes("text") || fromFamily === toFamily) return true;
  if (families.includes("boolean") && [from.name, to.name].includes("integer")) return true;
  if (from.name === "jsonb") return isNumeric(to) || to.kind === "boolean" || to.name === "json";
  return (from.name === "json" && to.name === "jsonb") || (from.kind === "timestamp" && to.kind === "time");
}

/**
 * If the text result of nullif() is cast to a date or time, MySQL 8.4 first reads it as an integer. That quirk is not
 * simulated.
 */
function refuseNullifQuirk({ tokens }: SqlContext, value: SqlValue, type: SqlType): void {
  const isTextFromNullif = value.name === "nullif" && isTextual(value.type) && !value.type.isUncertain;
  if (isTextFromNullif && tokens.dialect.product === "MySQL" && isTemporal(type))
    fail("notSimulated", "casting a text from nullif() to a date or time");
}

/** Translates CAST, which also applies the type's length or scale. */
export function explicitCast(context: SqlContext, value: SqlValue, type: SqlType): string {
  const { isPostgres } = context;
  if (isPostgres && !canCastInPostgres(value.type, type))
    fail("other", `cannot cast type ${value.type.name} to ${type.name}`);
  refuseNullifQuirk(context, value, type);

  // Outside statements that write, MySQL casts an invalid date text to NULL instead of failing.
  const invalidBecomesNull =
    !isPostgres && !context.scope.isStrict && familyOf(type) === "date" && isTextual(value.type);
  if (invalidBecomesNull && value.type.name !== "uuid" && value.type.name !== "json")
    return `date_or_null(${value.sql}, ${serializeType(type.kind === "date" ? { ...type, size: 6 } : type)})`;

  let sql = cast(context, value, isPostgres || type.kind !== "text" ? type : TEXT);
  const truncatesText = type.kind === "text" && type.size !== undefined && (isPostgres || !context.scope.isStrict);
  if (truncatesText) sql = `substr(${sql}, 1, ${type.size})`;
  if (isPostgres) return withConversion(sql, type);
  // Unlike a CHAR column, a cast to CHAR keeps trailing spaces.
  return `convert_or_refuse(${sql}, ${serializeType(type.name === "char" ? { ...type, name: "varchar" } : type)})`;
}

/** PostgreSQL converts implicitly only within a family of types, and to text. */
function checkAssignableInPostgres(from: SqlType, { name, type }: SqlColumn): void {
  // Conversions from text, and between booleans, numbers and JSON, need an explicit cast.
  const isSameCategory =
    (isTemporal(from) && isTemporal(type)) || (isNumeric(from) && isNumeric(type)) || from.kind === type.kind;
  const isImplicit = isSameCategory && familyOf(from) !== "text" && canCastInPostgres(from, type);
  if (!isImplicit && from.kind !== "unknown" && familyOf(type) !== "text")
    fail("other", `column "${name}" is of type ${type.name} but expression is of type ${from.name}`);
}

/** Returns SQL that implicitly converts a value for assignment to a column. */
export function castForAssignment(context: SqlContext, value: SqlValue, column: SqlColumn): string {
  if (!context.isPostgres) return castForMysqlAssignment(context, value, column.type);
  checkAssignableInPostgres(value.type, column);
  return cast(context, value, column.type);
}

function castForMysqlAssignment(context: SqlContext, value: SqlValue, type: SqlType): string {
  const { sql, type: from } = value;
  if (isNumeric(type) && isNumeric(from) && value.mapBranches)
    return castForMysqlAssignment(context, { sql: cast(context, value, from), type: from }, type);
  // MySQL may append a time when it copies a DATE column to a numeric one. `column1`, `column2` and so on are the
  // columns of the query in INSERT … SELECT.
  const isColumnCopy = isColumn(value) || /^column\d+$/.test(sql);
  if (isColumnCopy && isNumeric(type) && from.kind === "date" && context.tokens.dialect.product === "MySQL")
    return refuseIf(`${sql} IS NOT NULL`, "copying a DATE column to a numeric column", "NULL");
  if (isNumeric(type) && (isTemporal(from) || from.values || isMysqlJson(context, from)))
    return cast(context, value, DECIMAL);
  if (type.kind === "integer" && from.kind === "float") return `round_float(${sql}, 0)`;

  if ([from.name, type.name].includes("uuid") && ![from, type].every(isTextual))
    fail("other", `Cannot cast '${from.name}' as '${type.name}' in assignment`);
  if (type.kind !== "text" || isTextual(from)) return sql;

  if (isMysqlJson(context, type)) return `iif(${sql} IS NULL, NULL, refuse('writing ${from.name} to a JSON column'))`;
  // A number selects an ENUM value by its position. The plus sign keeps it from matching a value by name.
  if (type.values) return `('+' || CAST(${sql} AS INT))`;
  return asStoredText(context, value, type);
}

/** Returns SQL that checks and converts a value while it is written to a column. */
export const withColumnCheck = (sql: string, { name, type }: SqlColumn): string =>
  `store(${sql}, ${serializeType(type)}, ${quoteText(name)})`;

export function asCondition(context: SqlContext, value: SqlValue): string {
  if (context.isPostgres && value.type.kind !== "boolean" && value.type.kind !== "unknown")
    fail("other", `argument of a condition must be type boolean, not type ${value.type.name}`);
  return cast(context, value, BOOLEAN);
}

/**
 * Returns the type whose kind comes last in COERCION_ORDER. Among types of the same kind, it prefers the one with more
 * bits, and a timestamp with a time zone to one without.
 */
function widestType(types: readonly SqlType[]): SqlType {
  const rank = ({ kind }: SqlType): number => COERCION_ORDER.indexOf(kind);
  const width = ({ name, bits = 64 }: SqlType): number => bits + Number(name === TIMESTAMP.name);
  return types.toSorted((a, b) => rank(b) - rank(a) || width(b) - width(a))[0];
}

/** The number of digits that MySQL shows after the decimal point, or NaN if it varies. */
export function scaleOf({ tokens }: SqlContext, type: SqlType): number {
  const isMariadbEnum = type.values && tokens.dialect.product === "MariaDB";
  return isIntegral(type) || type.name === "null" || isMariadbEnum ? 0 : (type.scale ?? Number.NaN);
}

/** Sets the scale of a MySQL type, capped at the server's maximum. Digits beyond the cap are calculated but hidden. */
export function withScale(
  { isPostgres, tokens }: SqlContext,
  type: SqlType,
  scale: number,
  hasHiddenDigits = false,
): SqlType {
  if (isPostgres || Number.isNaN(scale)) return type;
  const maxScale = tokens.dialect.product === "MariaDB" ? 38 : 30;
  return { ...type, scale: Math.min(scale, maxScale), hasHiddenDigits: hasHiddenDigits || scale > maxScale };
}

function commonMysqlIntegerType(context: SqlContext, types: readonly SqlType[], widest: SqlType): SqlType {
  if (types.every(isUnsigned)) return widest;
  const needsDecimal =
    context.tokens.dialect.product === "MariaDB" && types.some(({ name }) => name === "bigint unsigned");
  return needsDecimal ? { ...DECIMAL, scale: 0 } : { ...BIGINT, bits: widest.bits };
}

/** Implements `commonType` for MySQL and MariaDB. None of the values is NULL. */
function commonMysqlType(context: SqlContext, values: readonly SqlValue[]): SqlType {
  const types = values.map(({ type }) => type);
  const widest = widestType(types);
  if (types.some(({ name }) => name === "uuid"))
    return types.every(isTextual) ? UUID : fail("other", "Illegal parameter data types for an operation on uuid");
  if (types.every(({ name }) => name === "json")) return widest;
  if (types.every(isTemporal)) {
    const kind = types.every((type) => type.kind === widest.kind) ? widest.kind : "timestamp";
    return { kind, name: "datetime", size: Math.max(...types.map(({ size = 0 }) => size)) };
  }
  if (types.some((type) => isTextual(type) || isTemporal(type))) return textTypeOf(values);
  if (isIntegral(widest)) return commonMysqlIntegerType(context, types, widest);

  const scale = Math.max(...types.map((type) => scaleOf(context, type)));
  if (widest.kind === "decimal") {
    const hasHiddenDigits = types.some((type) => type.hasHiddenDigits);
    return withScale(context, DECIMAL, scale, hasHiddenDigits);
  }

  // Whether this result is a FLOAT depends on the display width of the rounded number, which is not tracked.
  const hasRoundedInteger = values.some(({ name, type }) => isIntegral(type) && /^(?:floor|ceil)/.test(name ?? ""));
  if (widest.bits === 32 && hasRoundedInteger) fail("notSimulated", "combining a FLOAT with floor() or ceil()");
  const fitsFloat32 = ({ kind, bits }: SqlType): boolean =>
    kind === "float" ? bits === 32 : kind === "integer" && bits !== 32;
  return withScale(context, types.every(fitsFloat32) ? { ...FLOAT, bits: 32 } : FLOAT, scale);
}

/**
 * Returns the one type to which several values are converted, such as the branches of a CASE or UNION. If `operator` is
 * given, the values are its operands, and PostgreSQL's rules for operators apply.
 */
export function commonType(context: SqlContext, values: readonly SqlValue[], operator?: string): SqlType {
  const typedValues = values.filter((value) => (context.isPostgres ? value.type.kind !== "unknown" : !isNull(value)));
  if (typedValues.length === 0) return context.isPostgres ? TEXT : { ...UNKNOWN, name: "null" };
  if (!context.isPostgres) return commonMysqlType(context, typedValues);

  const types = typedValues.map(({ type }) => type);
  const mismatchedType = types.find((type) => familyOf(type) !== familyOf(types[0]));
  if (mismatchedType && operator)
    fail("other", `operator does not exist: ${types[0].name} ${operator} ${mismatchedType.name}`);
  if (mismatchedType) fail("other", `types ${types[0].name} and ${mismatchedType.name} cannot be matched`);

  const widest = widestType(types);
  if (operator && widest.kind === "float" && types.some(({ name }) => name !== "real")) return FLOAT;
  if (operator && types.some(isBlankPadded))
    return types.some(({ name }) => name === "text") ? TEXT : { ...TEXT, name: "character" };
  return isBlankPadded(widest) ? BPCHAR : { ...widest, size: undefined, scale: undefined };
}

/** Implements `comparisonType` for MySQL and MariaDB if an operand is a date or time. None of the values is NULL. */
function temporalComparisonType(context: SqlContext, typedValues: readonly SqlValue[]): SqlType {
  const types = typedValues.map(({ type }) => type);
  // Looks for a time zone offset, as in '10:00+02:00', in any literal of a text operand.
  const hasOffset = typedValues.some(({ sql, type }) => isTextual(type) && /\d:[\d. ]+[+-]\d/.test(sql));
  if (hasOffset && types.some(({ kind }) => kind === "date"))
    fail("notSimulated", "comparing a DATE with a time zone offset");

  // MySQL compares times by value only if there are exactly two operands, and each is a literal or has a temporal
  // type. Otherwise it compares them as text, so that '.5' differs from '.50'.
  const isSimpleComparison =
    typedValues.length === 2 && typedValues.every(({ type, literal }) => literal || isTemporal(type));
  const mixesPrecisions =
    new Set(types.map(({ size }) => size)).size > 1 && types.some((type) => type.kind === "time" && type.size);
  if (context.tokens.dialect.product === "MySQL" && mixesPrecisions && !isSimpleComparison)
    fail("notSimulated", "this comparison of times with different precisions");

  const isDateOnly = ({ type, literal }: SqlValue): boolean =>
    type.kind === "date" || /^[\d-]+$/.test(literal?.text ?? "");
  if (types.some(({ kind }) => kind === "time") || typedValues.every(isDateOnly)) return widestType(types);
  return { kind: "timestamp", name: "datetime" };
}

/**
 * The type to which values are converted before they are compared. Source: "Type Conversion in Expression Evaluation"
 * in MySQL's manual.
 */
export function comparisonType(context: SqlContext, values: readonly SqlValue[], operator: string): SqlType {
  if (context.isPostgres) return commonType(context, values, operator);
  const typedValues = values.filter((value) => !isNull(value));
  const types = typedValues.map(({ type }) => type);
  if (types.some((type) => isMysqlJson(context, type)) && types.some(({ name }) => name !== "json"))
    fail("notSimulated", "comparing JSON with another type");
  if (types.some(isTemporal)) return temporalComparisonType(context, typedValues);
  if (types.every(isTextual) || types.some(({ name }) => name === "uuid")) return commonType(context, values);
  // A literal of up to 18 digits always fits in a BIGINT.
  if (typedValues.every(({ type, literal }) => isIntegral(type) || /^\d{1,18}$/.test(literal?.text ?? "")))
    return BIGINT;
  const readsTextAsFloat = context.tokens.dialect.product === "MySQL" && types.some(isTextual);
  return readsTextAsFloat || types.some(({ kind }) => kind === "float") ? FLOAT : DECIMAL;
}

/**
 * Returns the COLLATE clause for equality tests on a type, or for sorting if `isForSorting` is set. The lower-case
 * collations are defined in collations.ts.
 */
export function collationClause(context: SqlContext, type: SqlType, isForSorting = false): string {
  const { product, isPostgres } = context.tokens.dialect;
  if (isPostgres && type.name === "json") fail("other", "could not identify an equality operator for type json");
  if (isForSorting && (type.name === "jsonb" || isMysqlJson(context, type)))
    fail("notSimulated", "the order of JSON values");
  if (isForSorting && type.name === "uuid" && product === "MariaDB") return " COLLATE mariadb_uuid";
  if (type.isExact) return " COLLATE decimal";
  if (!["text", "unknown"].includes(familyOf(type)) || (type.isBinary && !isPostgres)) return " COLLATE BINARY";
  if (isForSorting) return textSortCollation(context, type);
  if (isPostgres) return type.name === BPCHAR.name ? " COLLATE RTRIM" : " COLLATE BINARY";
  return " COLLATE NOCASE";
}

function textSortCollation(context: SqlContext, type: SqlType): string {
  const { product, version, isPostgres } = context.tokens.dialect;
  if (isPostgres) return " COLLATE en_us";
  if (type.isNational && product === "MySQL") return " COLLATE general_ci";
  return isAtLeast(version, product === "MySQL" ? "8" : "11.5") ? " COLLATE unicode_ci" : " COLLATE general_ci";
}

export function numberValue(text: string, isPostgres: boolean): SqlValue {
  if (!isPostgres && /e/i.test(text)) return { sql: withConversion(quoteText(text), FLOAT), type: FLOAT };
  const decimal = parseDecimal(text);
  const fits = (bits: number): boolean => BigInt.asIntN(bits, decimal.digits) === decimal.digits;
  if (/^-?\d+$/.test(text) && fits(64)) return { sql: text, type: fits(32) ? INTEGER : BIGINT, isRequired: true };
  const isLargeUnsigned = !isPostgres && /^\d+$/.test(text) && decimal.digits < 2n ** 64n;
  const type = isLargeUnsigned ? LARGE_UNSIGNED : { ...DECIMAL, scale: decimal.scale };
  return { sql: quoteText(formatDecimal(decimal)), type };
}

export function constantValue(value: SqlScalar): SqlValue {
  if (value === null) return { sql: "NULL", type: { ...UNKNOWN, name: "null" } };
  if (typeof value === "string") return { sql: quoteText(value), type: TEXT };
  return { ...numberValue(String(value), false), isRequired: false };
}

export function columnValue(source: SqlSource, column: SqlSource["columns"][number]): SqlValue {
  const { name, type, isRequired, isConstant, mayBeIndexed } = column;
  const sqlName = source.isDerived ? `column${source.columns.indexOf(column) + 1}` : name;
  const value = {
    sql: `${source.sql ?? quoteName(source.alias)}.${quoteName(sqlName)}`,
    type,
    name,
    isRequired,
    isConstant,
    mayBeIndexed,
  };
  if (type.kind !== "decimal" || type.isExact) return value;
  return { ...value, sql: asText(value), type: { ...type, isExact: true } };
}
