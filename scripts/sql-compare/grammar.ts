/**
 * The types, literals and expressions to generate, by family of types. Alternatives are separated by ` ; `, and a `my:`
 * or `pg:` prefix limits one to a dialect. In a form, `{text}` is an expression of that family, every `{T}` has the
 * same random family, `{self}` has the family of the result, and `{type}` is a type of that family.
 */
export interface FamilyGrammar {
  readonly types: string;
  /** MySQL's CAST accepts only these types. */
  readonly mysqlCasts: string;
  readonly literals: string;
  /** Boundary values, unusual spellings and invalid values. */
  readonly edges: string;
  readonly forms: string;
}

const ARITHMETIC = `{self} + {number} ; {number} - {self} ; {self} * {number} ; {self} / {number} ; {self} % {number} ;
  - {self} ; + {self} ; abs({self}) ; floor({self}) ; ceil({self}) ; ceiling({self}) ; round({self}) ;
  round({self}, 1) ; round({self}, 5) ; CAST({number} AS {type})`;

export const FAMILIES = {
  integer: {
    types: `INT ; INTEGER ; SMALLINT ; BIGINT ; INT2 ; INT4 ; INT8 ; my:TINYINT ; my:MEDIUMINT ; my:INT(11) ;
      my:INT UNSIGNED ; my:TINYINT UNSIGNED ; my:BIGINT UNSIGNED`,
    mysqlCasts: "SIGNED",
    literals: "0 ; 1 ; 2 ; 3 ; 4 ; 5 ; 7 ; 10 ; 30 ; 100",
    edges: `-1 ; -7 ; 127 ; -128 ; 255 ; 32767 ; -32768 ; 1500000 ; 2147483647 ; -2147483648 ; 4294967295 ; 007 ; '3' ;
      9007199254740993 ; 9223372036854775807 ; -9223372036854775808 ; 18446744073709551615 ; 20240101`,
    forms: `${ARITHMETIC} ; {self} + {self} ; {self} - {self} ; {self} * {self} ; {self} / {self} ; {self} % {self} ;
      length({text}) ; char_length({text}) ; my:year({date}) ; my:month({timestamp})`,
  },
  decimal: {
    types: "DECIMAL(8,2) ; NUMERIC(12,4) ; NUMERIC ; DECIMAL(5) ; DECIMAL(30,10) ; my:DECIMAL(8,2) UNSIGNED",
    mysqlCasts: "DECIMAL ; DECIMAL(8,2) ; DECIMAL(30,10)",
    literals: "0.1 ; 0.2 ; 0.30 ; 1.0 ; 1.5 ; 2.5 ; 19.99 ; 100.10 ; 3",
    edges: `0.0 ; -0.5 ; -2.5 ; 1.005 ; -0.004 ; .5 ; 5. ; 999999.995 ; 0.0000001 ; 123456789012.345 ; '1.50' ;
      12345678901234567.891`,
    forms: ARITHMETIC,
  },
  float: {
    types:
      "DOUBLE PRECISION ; FLOAT ; REAL ; FLOAT8 ; FLOAT(10) ; FLOAT(40) ; my:DOUBLE ; my:FLOAT(9,2) ; my:DOUBLE(12,3)",
    mysqlCasts: "DOUBLE ; FLOAT",
    literals: "1e0 ; 1e-1 ; 2.5e0 ; 1.5e2 ; 0.1 ; 19.99 ; 3",
    edges: "0e0 ; -5e-1 ; 1e15 ; 1e-5 ; 1.5e-20 ; 1e30 ; 1e308 ; 16777217 ; 1234567.891 ; '1e2' ; 'NaN'",
    forms: ARITHMETIC,
  },
  boolean: {
    types: "BOOLEAN ; BOOL",
    mysqlCasts: "SIGNED",
    literals: "TRUE ; FALSE",
    edges: "'t' ; 'no' ; '1' ; 'fal' ; 2",
    forms: `{T} = {T} ; {T} <> {T} ; {T} != {T} ; {T} < {T} ; {T} <= {T} ; {T} > {T} ; {T} >= {T} ;
      {number} = {number} ; {number} < {number} ; {date} < {timestamp} ; {date} = {timestamp} ;
      {self} AND {self} ; {self} OR {self} ; my:{self} || {self} ; NOT {self} ; {T} IS NULL ; {T} IS NOT NULL ;
      {self} IS TRUE ; {self} IS NOT TRUE ; {self} IS FALSE ; {self} IS NOT FALSE ;
      {T} IN ({T}, {T}) ; {T} NOT IN ({T}, {T}, {T}) ; {T} BETWEEN {T} AND {T} ; {T} NOT BETWEEN {T} AND {T} ;
      {text} LIKE {text} ; {text} LIKE '%a%' ; {text} NOT LIKE '_' ; {text} LIKE 'a\\_%' ; pg:{text} ILIKE 'T%' ;
      {T} IN ({query}) ; {T} NOT IN ({query}) ; EXISTS ({query}) ; my:rand() < 1 ; pg:random() < 1 ;
      now() = CURRENT_TIMESTAMP ; date(now()) = CURRENT_DATE ; my:curdate() <= now() ; my:length(uuid()) = 36 ;
      pg:gen_random_uuid() <> {uuid}`,
  },
  text: {
    types: `TEXT ; VARCHAR(20) ; VARCHAR(5) ; CHARACTER VARYING(40) ; CHAR(5) ; CHARACTER(8) ; CHAR ; NCHAR(6) ;
      pg:VARCHAR ; my:NVARCHAR(20) ; my:TINYTEXT ; my:MEDIUMTEXT ; my:LONGTEXT`,
    mysqlCasts: "CHAR ; CHAR(3)",
    literals: "'a' ; 'A' ; 'b' ; 'tea' ; 'Tea' ; 'rice' ; 'Z' ; '1' ; '10'",
    edges: `'' ; ' a' ; 'a ' ; 'a b' ; 'a_b' ; 'a-b' ; 'ab' ; 'a@b.c' ; '%' ; 'it''s' ; '2.5' ; '12abc' ; ' 7' ; '茶' ;
      N'tea' ; 'a\\\\b' ; 'tea      ' ; repeat('ab', 150) ; my:"b" ; pg:E'a\\_' ; pg:$$b$$`,
    forms: `lower({self}) ; upper({self}) ; trim({self}) ; repeat({self}, {count}) ; substr({self}, {integer}) ;
      substring({self}, {count}) ; substr({self}, {count}, {count}) ; substring({self}, {integer}, {integer}) ;
      concat({self}, {T}) ; concat({T}) ; concat_ws({self}, {T}, {self}) ; pg:{self} || {T} ; pg:{T} || {T} ;
      CAST({T} AS {type})`,
  },
  date: {
    types: "DATE",
    mysqlCasts: "DATE",
    literals: "'2024-01-01' ; '2024-02-29' ; '1999-12-31'",
    edges: `'2024-1-2' ; '2024/01/01' ; '2024.03.04' ; '2023-02-29' ; '9999-12-31' ; '1000-01-01' ; '0000-00-00' ;
      '20240101' ; '2024-01-01 12:00:00' ; 'infinity'`,
    forms: "date({timestamp}) ; date({self}) ; CAST({timestamp} AS DATE)",
  },
  timestamp: {
    types: `TIMESTAMP ; TIMESTAMP(2) ; my:DATETIME ; my:DATETIME(3) ; pg:TIMESTAMPTZ ; pg:TIMESTAMP WITH TIME ZONE ;
      pg:TIMESTAMP WITHOUT TIME ZONE`,
    mysqlCasts: "DATETIME ; DATETIME(3)",
    literals: "'2024-01-01 00:00:00' ; '2024-01-01 12:00:00' ; '1999-12-31 23:59:59'",
    edges: `'2024-01-01' ; '2024-01-01T10:30' ; '2024-01-01 12:00:00.5' ; '1999-12-31 23:59:59.9996' ;
      '2024-01-01 03:00:00+09:00' ; '2024-01-01T12:00:00Z' ; '1969-07-20 20:17:00' ; '2040-01-01 00:00:00' ;
      '2024-01-01 24:00:00'`,
    forms: "CAST({date} AS {type})",
  },
  time: {
    types: "TIME ; TIME(2)",
    mysqlCasts: "TIME ; TIME(2)",
    literals: "'00:00:00' ; '12:00:00' ; '09:30:15'",
    edges: "'9:30' ; '23:59:59.999' ; '12:00:00.25' ; '24:00:00' ; '100:00:00' ; '-01:00:00' ; '12:61:00'",
    forms: "CAST({timestamp} AS {type})",
  },
  enum: {
    types: "my:ENUM('tea','b','A') ; my:ENUM('A','b','tea','10')",
    mysqlCasts: "CHAR",
    literals: "'tea' ; 'b' ; 'a'",
    edges: "1 ; '2' ; 0 ; '' ; 'b '",
    forms: "",
  },
  uuid: {
    types: "UUID",
    mysqlCasts: "CHAR",
    literals: "'a0000000-0000-4000-8000-000000000001' ; '10000000-0000-4000-8000-00000000000f'",
    edges: "'A0000000-0000-4000-8000-000000000001' ; 'a0000000000040008000000000000001'",
    forms: "",
  },
  // These are spelled as the servers print them: docs/databases.md says that JSON is not normalized.
  json: {
    types: "JSON ; pg:JSONB",
    mysqlCasts: "CHAR",
    literals: `'{"a": 1}' ; '{"A": 1}' ; '[1, 2]' ; '"tea"' ; '10' ; '9'`,
    edges: "'null' ; 'true' ; '{'",
    forms: "",
  },
  bytea: {
    types: "pg:BYTEA",
    mysqlCasts: "",
    literals: "'\\x00ff' ; '\\x61' ; 'tea'",
    edges: "'' ; '\\xAB' ; '\\x1' ; '\\001'",
    forms: "",
  },
} satisfies Record<string, FamilyGrammar>;

export type TypeFamily = keyof typeof FAMILIES;

export const FORMS_OF_ALL_FAMILIES = `coalesce({self}, {self}) ; coalesce({self}) ; nullif({self}, {self}) ;
  my:ifnull({self}, {self}) ; my:if({boolean}, {self}, {self}) ; CASE WHEN {boolean} THEN {self} ELSE {self} END ;
  CASE {T} WHEN {T} THEN {self} WHEN {T} THEN {self} END ; CAST({self} AS {type}) ; pg:{self}::{type} ; {scalar}`;

/** Lengths and positions, which are small so that `repeat` stays within the servers' limits. */
export const COUNTS = "0 ; 1 ; 2 ; 3 ; -1 ; -9 ; 1.5 ; '2' ; NULL";

/** Accented letters are never compared or sorted, because docs/databases.md lists that as a difference. */
export const ACCENTED_TEXTS = ["'Café'", "'straße'", "'ΟΔΟΣ'", "'İı'", "'a😀b'"];
