/**
 * Column types. SQLite accepts any value in any column, so values are checked on the way in and formatted on the way
 * out.
 */
import { fail } from "./errors.js";
import { quoteText, type SqlTokens } from "./tokens.js";

export type SqlScalar = string | number | bigint | null;

export interface SqlType {
  /** The kind `unknown` is for NULL and string literals, which take the type of their context. */
  readonly kind: "integer" | "decimal" | "float" | "boolean" | "text" | "date" | "timestamp" | "time" | "unknown";
  /** The type name as the server spells it, without a size. */
  readonly name: string;
  /** The length, the precision, or the digits of a second's fraction. */
  readonly size?: number;
  readonly scale?: number;
  readonly bits?: number;
  /** The values of an ENUM. */
  readonly values?: readonly string[];
}

export const BIGINT: SqlType = { kind: "integer", name: "bigint", bits: 64 };
export const DECIMAL: SqlType = { kind: "decimal", name: "numeric" };
export const FLOAT: SqlType = { kind: "float", name: "double precision" };
export const BOOLEAN: SqlType = { kind: "boolean", name: "boolean" };
export const TEXT: SqlType = { kind: "text", name: "text" };
export const DATE: SqlType = { kind: "date", name: "date" };
export const TIMESTAMP: SqlType = { kind: "timestamp", name: "timestamp with time zone" };
export const UNKNOWN: SqlType = { kind: "unknown", name: "unknown" };

/**
 * Each entry lists a type's spellings, kind, MySQL name, PostgreSQL name and bit width. An empty MySQL name means the
 * name as spelled.
 */
const TYPES: readonly (readonly [string, SqlType["kind"], string, string, number?])[] = [
  ["TINYINT", "integer", "", "smallint", 8],
  ["SMALLINT,INT2,SMALLSERIAL", "integer", "smallint", "smallint", 16],
  ["MEDIUMINT", "integer", "", "integer", 24],
  ["INT,INTEGER,INT4,SERIAL", "integer", "int", "integer", 32],
  ["BIGINT,INT8,BIGSERIAL,SIGNED", "integer", "bigint", "bigint", 64],
  ["DECIMAL,NUMERIC", "decimal", "decimal", "numeric"],
  ["DOUBLE PRECISION,DOUBLE,FLOAT,FLOAT8,REAL", "float", "", "double precision"],
  ["BOOLEAN,BOOL", "boolean", "", "boolean"],
  ["CHARACTER VARYING,VARCHAR,NVARCHAR", "text", "varchar", "character varying"],
  ["CHARACTER,CHAR,NCHAR", "text", "char", "character"],
  ["TEXT,TINYTEXT,MEDIUMTEXT,LONGTEXT,ENUM,JSON,JSONB,UUID,BYTEA", "text", "", ""],
  ["DATE", "date", "", ""],
  ["TIMESTAMP WITH TIME ZONE,TIMESTAMPTZ", "timestamp", "", TIMESTAMP.name],
  ["TIMESTAMP WITHOUT TIME ZONE,TIMESTAMP,DATETIME", "timestamp", "", "timestamp without time zone"],
  ["TIME", "time", "", "time without time zone"],
];

export function readType(tokens: SqlTokens): SqlType {
  const { isPostgres } = tokens.dialect;
  const word = tokens.expect(...TYPES.flatMap(([words]) => words.split(",")));
  const [, kind, mysql, postgres, bits] = TYPES.find(([words]) => words.split(",").includes(word))!;
  const name = (isPostgres ? postgres : mysql) || word.toLowerCase();
  if (word === "ENUM") return { kind, name, values: tokens.parenthesized(() => tokens.list(() => tokens.string())) };
  const [size, scale] = tokens.key() === "(" ? tokens.parenthesized(() => tokens.list(() => tokens.integer())) : [];
  if (kind === "decimal") return size || !isPostgres ? { kind, name, size: size ?? 10, scale: scale ?? 0 } : DECIMAL;
  if (isPostgres) return { kind, name, size, bits };
  if (kind === "boolean") return { kind: "integer", name: "tinyint", size: 1, bits: 8 };
  return { kind, name: tokens.take("UNSIGNED") ? `${name} unsigned` : name, size, bits };
}

/** Serializes a type for the SQLite functions that convert and format values. */
export const typeText = (type: SqlType): string => quoteText(JSON.stringify(type));

export const isNumeric = ({ kind }: SqlType): boolean => kind === "integer" || kind === "decimal" || kind === "float";

export function formatType({ name, size, scale, values }: SqlType): string {
  const sizes = values?.map((value) => `'${value}'`) ?? [size, scale].filter((modifier) => modifier !== undefined);
  return sizes.length > 0 ? name.replace(/(?= unsigned| with|$)/, `(${sizes})`) : name;
}

/** Rounds half away from zero, by decimal digits: 1.005 becomes 1.01. */
export const round = (value: number, scale: number): number =>
  (Math.sign(value) * Math.round(Number((Math.abs(value) * 10 ** scale).toPrecision(15)))) / 10 ** scale;

const NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const MOMENT =
  /^(\d{4})[-/.](\d\d?)[-/.](\d\d?)(?:[ T](\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?)? ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?$/;

/** Normalizes a date or time to sortable text. Returns undefined if it is invalid. */
function parseMoment(text: string, type: SqlType, digits: number): string | undefined {
  const parts = MOMENT.exec(type.kind === "time" ? text.replace(/^(?=\d+:)/, "2000-01-01 ") : text);
  if (!parts)
    return /^[\w ,/:.+-]*\d[\w ,/:.+-]*$|^(?:now|today)$/.test(text)
      ? fail("notSimulated", `the date format of '${text}'`)
      : undefined;
  const [, year, month, day, hour = "0", minute = "00", second = "00", fraction = "", zone, zoneMinutes = "00"] = parts;
  const local = `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}T${hour.padStart(2, "0")}:${minute}:${second}`;
  if (!new Date(`${local}Z`).toJSON()?.startsWith(local)) return undefined;
  const offset = zone && type.kind === "timestamp" && !type.name.includes("without") ? `${zone}:${zoneMinutes}` : "Z";
  const [date, time] = new Date(local + offset).toISOString().split(/[T.]/);
  const exact = time + fraction.slice(0, digits + 1).replace(/\.?0*$/, "");
  return type.kind === "date" ? date : type.kind === "time" ? exact : `${date} ${exact}`;
}

/** Normalizes a `bytea` to PostgreSQL's hex format, which sorts like the bytes themselves. */
function parseBytes(text: string): string {
  if (/^\\x[\da-fA-F]*$/.test(text) && text.length % 2 === 0) return text.toLowerCase();
  if (text.includes("\\")) fail("notSimulated", "this escape sequence in a bytea");
  return `\\x${Buffer.from(text).toString("hex")}`;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Converts a value for a column or a cast, or fails as a server in strict mode does. */
export function convert(value: SqlScalar, type: SqlType, isPostgres: boolean, column = "", row = 1): SqlScalar {
  if (value === null) return null;
  const { kind, name, size, scale, bits = 64, values } = type;
  const text = kind === "text" ? String(value) : String(value).trim();
  const refuse = (error: "badValue" | "badDate" | "outOfRange" | "tooLong" | "truncated", as = name): never =>
    fail(error, as, text, column, row);
  if (isNumeric(type) && !NUMBER.test(text)) refuse("badValue", isPostgres || kind === "float" ? name : kind);
  if (kind === "integer") {
    const isWhole = /^[+-]?\d{1,30}$/.test(text);
    if (!isWhole && isPostgres && typeof value === "string") refuse("badValue");
    const integer = isWhole ? BigInt(text) : Math.abs(Number(text)) < 1e15 && BigInt(round(Number(text), 0));
    const wrap = name.endsWith("unsigned") ? BigInt.asUintN : BigInt.asIntN;
    return integer !== false && wrap(bits, integer) === integer && integer < 2n ** 63n ? integer : refuse("outOfRange");
  }
  if (kind === "float") return Number.isFinite(Number(text)) ? Number(text) : refuse("outOfRange");
  if (kind === "decimal") {
    const number = scale === undefined ? Number(text) : round(Number(text), scale);
    if (Math.abs(number) >= 10 ** ((size ?? 308) - (scale ?? 0)))
      isPostgres ? fail("other", "numeric field overflow") : refuse("outOfRange");
    return Math.abs(number) < 1e15 ? number : fail("limit", "decimal numbers to 15 digits");
  }
  if (kind === "boolean")
    return /^(?:t|true|y|yes|on|1)$/i.test(text) ? 1 : /^(?:f|false|n|no|off|0)$/i.test(text) ? 0 : refuse("badValue");
  if (kind !== "text" && kind !== "unknown") {
    const error = isPostgres && !MOMENT.test(text) ? "badValue" : "badDate";
    return (
      parseMoment(text, type, size ?? (isPostgres ? 6 : 0)) ?? refuse(error, name.replace(" without time zone", ""))
    );
  }
  if (values) return values.find((member) => member.toLowerCase() === text.toLowerCase()) ?? refuse("truncated");
  if (name === "bytea") return parseBytes(text);
  if (name === "uuid")
    return /^[\da-f]{8}(?:-[\da-f]{4}){4}[\da-f]{8}$/i.test(text) ? text.toLowerCase() : refuse("badValue");
  if (name.startsWith("json") && !isJson(text)) refuse("badValue", "json");
  const kept = /^char(?:acter)?$/.test(name) ? text.trimEnd() : text;
  return size !== undefined && kept.length > size && [...kept].length > size
    ? refuse("tooLong", formatType(type))
    : kept;
}

/** Formats a value as the server sends it to clients. */
export function formatValue(
  value: SqlScalar,
  { kind, name, size, scale }: SqlType,
  isPostgres: boolean,
): string | null {
  if (value === null) return null;
  // SQLite continues with a floating-point number after an overflow
  if (kind === "integer" && typeof value === "number" && !Number.isSafeInteger(value))
    fail("outOfRange", "bigint", "", "", 1);
  if (kind === "boolean" && isPostgres) return value ? "t" : "f";
  if (kind === "decimal") {
    const [whole, fraction = ""] = Number(value)
      .toLocaleString("en", { useGrouping: false, maximumSignificantDigits: 15 })
      .split(".");
    // do not pad with zeros where precision was lost
    const isExact = (whole + fraction).replace(/^[-0]+/, "").length < 15 || (scale ?? 0) < 15;
    const digits = isExact ? fraction.padEnd(scale ?? 0, "0") : fraction;
    return digits ? `${whole}.${digits}` : whole;
  }
  if (name === "character") return String(value).padEnd(Math.min(size ?? 0, 1000));
  return isPostgres && name === TIMESTAMP.name ? `${value}+00` : String(value);
}

/** Whether a string matches a pattern of LIKE. */
export function isLike(text: string, pattern: string): boolean {
  if (text.length * pattern.length > 1e7) fail("limit", "the length of a LIKE pattern for so long a text");
  const parts = [""];
  for (const [, wild, char] of pattern.matchAll(/([%_])|\\?([\s\S])/gu))
    if (wild === "%") parts.push("");
    else parts[parts.length - 1] += wild ? "." : `\\u{${char.codePointAt(0)?.toString(16)}}`;
  let at = 0;
  // matching each part as early as possible needs no backtracking
  return parts.every((part, i) => {
    const search = new RegExp(i === parts.length - 1 ? `${part}$` : part, i === 0 ? "ysu" : "gsu");
    search.lastIndex = at;
    const isFound = search.test(text);
    at = search.lastIndex;
    return isFound;
  });
}
