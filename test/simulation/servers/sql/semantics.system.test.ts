import { describe, expect, it } from "vitest";
import { convert, formatValue } from "../../../../simulation/servers/sql/values.js";
import { databases } from "./servers.js";

const IMAGES = { mysql: "mysql:8.4", mariadb: "mariadb:10.11", postgres: "postgres:15" };

/** Small cases of the differences that scripts/sql-compare looks for, with the results of the real servers. */
const RESULTS: readonly [string, Readonly<Record<string, string>>][] = [
  [
    "SELECT 1500000 * (10 / 30), 1 / 3 * 3 = 1, 10 / 3.0, floor(4) / 5",
    {
      mysql: "499999.9995|0|3.3333|0.8000",
      mariadb: "499999.9995|1|3.3333|0.8000",
      postgres: "0|f|3.3333333333333333|0.8",
    },
  ],
  [
    "SELECT 19.99 - 9223372036854775807, 12345678901234567.891 % 2, nullif(3, 1.25)",
    {
      mysql: "-9223372036854775787.01|1.891|3",
      mariadb: "-9223372036854775787.01|1.891|3",
      postgres: "-9223372036854775787.01|1.891|3",
    },
  ],
  ["SELECT 9223372036854775807 + 1 > 0", { mysql: "ERROR", mariadb: "ERROR", postgres: "ERROR" }],
  ["SELECT 1 - 18446744073709551615", { mysql: "ERROR", mariadb: "ERROR" }],
  [
    "SELECT 1e15, 1e-7, round(2.5e0), round(2.5e0, 2), round(2.5, 2), - 'b'",
    { mysql: "1e15|0.0000001|2|2.5|2.5|-0", mariadb: "1e15|0.0000001|2|2.50|2.50|0" },
  ],
  [
    "SELECT 1e15::float, 1e-5::float, 1e3, 2.5::float::int, 2.5::int, 0.1::real + 0",
    { postgres: "1e+15|1e-05|1000|2|3|0.10000000149011612" },
  ],
  [
    "SELECT if(TRUE, 1, 2.50), coalesce(1, 2.50), nullif('a', 'A'), CAST('2.7' AS SIGNED)",
    { mysql: "1|1.00|NULL|2", mariadb: "1.00|1.00|NULL|2" },
  ],
  [
    "SELECT '1' IN ('01', 2), 2 = 2 IN (2), 1 IN (SELECT '1.0'), substr('hello', 1.5, '2')",
    { mysql: "0|0|1|el", mariadb: "0|0|1|el" },
  ],
  [
    "SELECT upper('straße'), lower('ΟΔΟΣ'), 'a_b' < 'aab', 'a-c' < 'ab', 'a' < 'A'",
    { mysql: "STRAßE|οδοσ|1|1|0", mariadb: "STRAßE|οδοσ|0|1|0", postgres: "STRAßE|οδοσ|f|f|t" },
  ],
  [
    "SELECT CAST('ab' AS CHAR), concat('a'::char(3), 'b'), 'a'::char(3) = 'a ', E'a\\_', 'fal'::bool",
    { postgres: "a|a  b|t|a_|f" },
  ],
  ["SELECT lower(1)", { postgres: "ERROR" }],
  ["SELECT 1 || 2", { postgres: "ERROR" }],
  ["SELECT substr('a', 1, -1)", { postgres: "ERROR" }],
  ["SELECT max(TRUE)", { postgres: "ERROR" }],
  [
    "SELECT 1 AS a UNION SELECT '1' UNION SELECT 2.50 ORDER BY a",
    { mysql: "1\n2.50", mariadb: "1\n2.50", postgres: "1\n2.50" },
  ],
  ["SELECT 1 HAVING count(*) > 0", { mysql: "1", mariadb: "1", postgres: "1" }],
  ["SET @a = 1.50, @b = 1e0; SELECT @a, @b / 4", { mysql: "1.50|0.25", mariadb: "1.50|0.25" }],
  [
    "CREATE TABLE t (d DATE); INSERT INTO t VALUES ('2024-01-01'); SELECT d < '2024-01-01 12:00:00' FROM t",
    { mysql: "1", mariadb: "1", postgres: "f" },
  ],
  [
    "CREATE TABLE t (a TIMESTAMP(2)); INSERT INTO t VALUES ('2024-12-31 23:59:59.999'); SELECT * FROM t",
    { mysql: "2025-01-01 00:00:00.00", mariadb: "2024-12-31 23:59:59.99", postgres: "2025-01-01 00:00:00" },
  ],
  ["CREATE TABLE t (a TIMESTAMP); INSERT INTO t VALUES ('1969-01-01')", { mysql: "ERROR", mariadb: "ERROR" }],
  [
    "CREATE TABLE t (a NUMERIC); INSERT INTO t VALUES (100.10); SELECT a - 100, a - 100 = 0.1 FROM t",
    { postgres: "0.10|t" },
  ],
  [
    "CREATE TABLE t (a DECIMAL(4,1)); INSERT INTO t VALUES (10), (-2), (9.5), (-10); SELECT a FROM t ORDER BY a",
    { mysql: "-10.0\n-2.0\n9.5\n10.0", mariadb: "-10.0\n-2.0\n9.5\n10.0", postgres: "-10.0\n-2.0\n9.5\n10.0" },
  ],
  ["CREATE TABLE t (a NUMERIC UNIQUE); INSERT INTO t VALUES (1), (1.0)", { postgres: "ERROR" }],
  [
    "CREATE TABLE t (a FLOAT, b FLOAT(5,2)); INSERT INTO t VALUES (0.1, 3); SELECT a = 0.1, a + 0, b FROM t",
    { mysql: "0|0.10000000149011612|3.00", mariadb: "0|0.10000000149011612|3.00" },
  ],
  [
    "CREATE TABLE t (a INT UNSIGNED); INSERT INTO t VALUES (1); SELECT a - 2 FROM t",
    { mysql: "ERROR", mariadb: "ERROR" },
  ],
  ["CREATE TABLE t (a INT); INSERT INTO t VALUES (1 / 0)", { mysql: "ERROR", mariadb: "ERROR" }],
  [
    "CREATE TABLE t (a ENUM('x','b') NOT NULL); INSERT INTO t VALUES (2), (DEFAULT); SELECT a, a + 0 FROM t",
    { mysql: "b|2\nx|1", mariadb: "b|2\nx|1" },
  ],
  [
    "CREATE TABLE t (a VARCHAR(2)); INSERT INTO t VALUES ('a    '); SELECT length(a) FROM t",
    { mysql: "2", mariadb: "2", postgres: "2" },
  ],
  ["CREATE TABLE t (a TINYTEXT); INSERT INTO t VALUES (repeat('a', 256))", { mysql: "ERROR", mariadb: "ERROR" }],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (60), (70); SELECT sum(a) AS a FROM t HAVING a > 100",
    { mysql: "130", mariadb: "130" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (3); SELECT a % 2 AS a FROM t GROUP BY a",
    { mysql: "1\n1", mariadb: "1\n1", postgres: "1\n1" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT count(*) FROM t, t x RIGHT JOIN t y ON FALSE",
    { mysql: "4", mariadb: "4", postgres: "4" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1); UPDATE t SET t.a = 2; SELECT * FROM t",
    { mysql: "2", mariadb: "2" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2), (3); UPDATE t SET a = (SELECT sum(a) FROM t x WHERE x.a <= t.a); SELECT * FROM t",
    { mysql: "ERROR", mariadb: "1\n3\n6", postgres: "1\n3\n6" },
  ],
  [
    "CREATE TABLE t (a SERIAL PRIMARY KEY); INSERT INTO t VALUES (5), (NULL), (2); SELECT last_insert_id(); INSERT INTO t SELECT NULL FROM t LIMIT 2; INSERT INTO t VALUES (); SELECT * FROM t ORDER BY a",
    { mysql: "6\n2\n5\n6\n9\n10\n12", mariadb: "6\n2\n5\n6\n9\n10\n12" },
  ],
  [
    "CREATE TABLE t (a INT PRIMARY KEY, b INT REFERENCES t (a)); INSERT INTO t VALUES (1, 2); SELECT * FROM t",
    { mysql: "1|2", mariadb: "ERROR" },
  ],
  [
    "CREATE TABLE t (a BIGINT PRIMARY KEY, b INT, FOREIGN KEY (b) REFERENCES t (a))",
    { mysql: "ERROR", mariadb: "ERROR" },
  ],
  ["CREATE TABLE t (a TINYINT DEFAULT 300)", { mysql: "ERROR", mariadb: "ERROR" }],
  ["CREATE TABLE t (a TEXT DEFAULT 'a')", { mysql: "ERROR", mariadb: "" }],
  ["CREATE TABLE t (a TEXT UNIQUE)", { mysql: "ERROR", mariadb: "" }],
  ["CREATE TABLE t (a JSON UNIQUE)", { mysql: "ERROR", mariadb: "", postgres: "ERROR" }],
  ["CREATE TABLE t (a INT AUTO_INCREMENT PRIMARY KEY, CHECK (a > 0))", { mysql: "ERROR", mariadb: "ERROR" }],
  [
    "CREATE TABLE t (a UUID); INSERT INTO t VALUES ('a0000000000040008000000000000001'), ('1000000000004000800000000000000f'); SELECT min(a) FROM t",
    { mariadb: "a0000000-0000-4000-8000-000000000001" },
  ],
  [
    "SELECT concat_ws('-', '', NULL, 'a'), (SELECT 1 WHERE FALSE) IS NULL",
    { mysql: "-a|1", mariadb: "-a|1", postgres: "-a|t" },
  ],
  ["CREATE TABLE t (a INT); SELECT (SELECT 1 FROM t) IS NULL", { mysql: "1", mariadb: "1", postgres: "t" }],
  [
    "CREATE TABLE t (a INT PRIMARY KEY, b INT, FOREIGN KEY (b) REFERENCES t (a)); INSERT INTO t VALUES (1, NULL), (2, 1); DELETE FROM t WHERE a > 0",
    { mysql: "ERROR", mariadb: "ERROR", postgres: "" },
  ],
  [
    "CREATE TABLE t (a INT PRIMARY KEY, b INT, FOREIGN KEY (b) REFERENCES t (a)); INSERT INTO t VALUES (1, NULL), (2, 1); TRUNCATE t",
    { mysql: "", mariadb: "", postgres: "" },
  ],
  [
    "CREATE TABLE t (a INT, e ENUM('x','b')); INSERT INTO t VALUES (1, 'b'), (1, 'b'), (2, 'x'); SELECT avg(a) + 0e0, avg(DISTINCT a / 7), avg(e) FROM t",
    { mysql: "1.3333333333333333|0.21430000|1.6666666666666667", mariadb: "1.3333333333333333|0.21430000|1.6667" },
  ],
  [
    "SELECT date('tea'), CAST('2023-02-29' AS DATE), - -9223372036854775808",
    { mysql: "NULL|NULL|9223372036854775808", mariadb: "NULL|NULL|9223372036854775808" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1); UPDATE t SET a = 2, a = 3; SELECT a AS b FROM t HAVING EXISTS (SELECT 1 FROM t x WHERE b = 3)",
    { mysql: "3", mariadb: "3" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT count(*) FROM t HAVING 1 = 1",
    { mysql: "2", mariadb: "2", postgres: "2" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (1), (1); SELECT sum(a / 3) FROM t; SELECT sum(a / 3), avg(a / 3) FROM t GROUP BY a",
    { mysql: "1.0000\n0.9999|0.33330000", mariadb: "1.0000\n0.9999|0.33330000" },
  ],
  [
    "CREATE TABLE t (a FLOAT(9,2)); INSERT INTO t VALUES (1234740.12); SELECT a, month('1999-12-31 23:59:59.9') FROM t",
    { mysql: "1234740.12|12", mariadb: "1234740.12|12" },
  ],
  ["SELECT 1 - year('2021-01-01')", { mysql: "ERROR", mariadb: "-2020" }],
  ["CREATE TABLE t (a SMALLINT); UPDATE t SET a = 99999", { mysql: "", mariadb: "", postgres: "ERROR" }],
  ["SELECT 1 / 0 WHERE FALSE", { postgres: "ERROR" }],
  [
    "CREATE TABLE t (a NVARCHAR(1)); INSERT INTO t VALUES ('_'), ('@'); SELECT min(a) FROM t",
    { mysql: "@", mariadb: "@" },
  ],
  ["CREATE TABLE t (a ENUM('x','y') DEFAULT '2')", { mysql: "ERROR", mariadb: "ERROR" }],
  ["SELECT 1 ORDER BY + 4", { postgres: "1" }],
  ["SELECT coalesce(abs(NULL), 1.50)", { mysql: "1.50", mariadb: "1.50" }],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT b FROM t GROUP BY a",
    { mysql: "1", postgres: "ERROR" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT b, count(*) FROM t WHERE b = 1 AND a > 0",
    { mysql: "1|1", postgres: "ERROR" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT b, count(*) FROM t WHERE b = 1 OR a > 0",
    { mysql: "ERROR" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT y.b FROM t x JOIN t y ON y.a = x.b GROUP BY x.a",
    { mysql: "1" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT y.b FROM t x LEFT JOIN t y ON y.a = x.b GROUP BY x.b",
    { mysql: "1" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT y.b FROM t x RIGHT JOIN t y ON y.a = x.b GROUP BY x.b",
    { mysql: "ERROR" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT DISTINCT b FROM t ORDER BY a",
    { mysql: "ERROR", mariadb: "1", postgres: "ERROR" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b INT); INSERT INTO t VALUES (1, 1); SELECT DISTINCT b FROM t ORDER BY t.b + 1",
    { mysql: "1", postgres: "ERROR" },
  ],
  [
    "CREATE TABLE t (a NUMERIC(4,2) DEFAULT 0.2); DESCRIBE t",
    { mysql: "a|decimal(4,2)|YES||0.20", mariadb: "a|decimal(4,2)|YES||0.20" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); SELECT sum(b) FROM t WHERE a > 0 UNION ALL SELECT sum(b) FROM t",
    {
      mysql: "0.6000000000000001\n0.6000000000000001",
      mariadb: "0.6000000000000001\n0.6000000000000001",
      postgres: "0.6\n0.6",
    },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); SELECT 'k', sum(1 / 3) FROM t GROUP BY 1",
    { mysql: "k|1.0000", mariadb: "k|1.0000" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); SELECT DISTINCT if(TRUE, 2.5, 1.25) FROM t",
    { mysql: "2.5", mariadb: "2.50" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); SELECT if(x.a, 2.5, 1.25) FROM t x, t y ORDER BY x.a, y.a LIMIT 1",
    { mysql: "2.50" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); SELECT max(CAST(b AS FLOAT)) FROM t GROUP BY b > 0",
    { mysql: "0.30000001192092896", mariadb: "0.30000001192092896" },
  ],
  [
    "CREATE TABLE t (a INT NOT NULL UNIQUE, b FLOAT8); INSERT INTO t VALUES (3, 0.3), (2, 0.2), (1, 0.1); UPDATE t SET b = 0; UPDATE t SET b = -b; SELECT b FROM t LIMIT 1",
    { mysql: "-0", mariadb: "0" },
  ],
  ["SELECT nullif(date('2024-01-01'), '2024-01-02') = '2024-1-1'", { mysql: "0", mariadb: "1" }],
  ["SELECT CAST(CAST('12:00:59.5' AS TIME(1)) AS SIGNED)", { mysql: "120100", mariadb: "120059" }],
  [
    "SELECT coalesce(date('2024-01-01'), CAST(NULL AS TIME(2)))",
    { mysql: "2024-01-01 00:00:00.00", mariadb: "2024-01-01 00:00:00.00" },
  ],
  [
    "CREATE TABLE t (a BIGINT UNSIGNED); INSERT INTO t VALUES (1); SELECT round(ifnull(a, 2), 1) FROM t",
    { mariadb: "1.0" },
  ],
  ["SELECT CAST(17256.25 AS FLOAT), CAST(17256.75 AS FLOAT)", { mysql: "17256.2|17256.8", mariadb: "17256.2|17256.8" }],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT if(sum(a), 1.5, 1.25) FROM t GROUP BY a ORDER BY a",
    { mysql: "1.5\n1.5" },
  ],
  [
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT if(sum(a), 1.5, 1.25) FROM t GROUP BY a ORDER BY 1",
    { mysql: "1.5\n1.5" },
  ],
  ["SET @v = 18446744073709551615; SELECT @v / @v", { mysql: "1.0000", mariadb: "1.0000" }],
  [
    "CREATE TABLE t (a INT, KEY (a)); INSERT INTO t VALUES (1), (2); SELECT if(sum(a), 1.5, 1.25) FROM t GROUP BY a ORDER BY 1",
    { mysql: "1.5\n1.5" },
  ],
  ["SET @v = 0 / 3; SELECT @v", { mysql: "0", mariadb: "0" }],
  ["SELECT 'a'::char(2)::bytea", { postgres: "\\x6120" }],
  ["CREATE TABLE t (a INT); SELECT count(*) FROM t ORDER BY a", { mysql: "0", mariadb: "0", postgres: "ERROR" }],
  [
    "CREATE TABLE t (a FLOAT(9,2)); INSERT INTO t VALUES (19.99), (0.1); SELECT avg(DISTINCT a + 0.001), avg(DISTINCT a) FROM t",
    { mysql: "10.0460000|10.045000", mariadb: "10.0460000|10.045000" },
  ],
];

const REFUSED = [
  ["mariadb", "SELECT 'a' NOT LIKE '_' NOT IN (1)"],
  ["mariadb", "SELECT 'b' NOT BETWEEN 'c' AND 5"],
  ["mariadb", "SELECT 1.50 - 1.50 UNION SELECT 'b'"],
  ["mysql", "SELECT nullif('09:30:15', CAST('12:00:00' AS TIME))"],
  ["mysql", "SELECT '9:30' BETWEEN '09:30:15' AND CAST('12:00:00' AS TIME)"],
  ["mysql", "SELECT date('2024-01-01') < if(TRUE, '2024-01-01 03:00:00+09:00', '2024-01-01')"],
  ["mysql", "CREATE TABLE t (a FLOAT); SELECT ifnull(a, floor(3)) FROM t"],
  ["postgres", "SELECT 'NaN'::float"],
  ["postgres", "SELECT date('infinity')"],
  ["postgres", "SELECT '9'::jsonb < '10'::jsonb"],
  ["postgres", "SELECT substring('abc', '2')"],
  ["mysql", "SELECT CAST('100:00:00' AS TIME)"],
  ["mysql", "SELECT CAST(1000 AS DECIMAL(2))"],
  ["mysql", "CREATE TABLE t (a INT); INSERT INTO t VALUES ('1x' + 1)"],
  ["mariadb", "SELECT round(ceil(2.5), 2)"],
  ["mariadb", "SELECT DISTINCT 1 LIMIT 1, 2"],
  ["mariadb", "SELECT 'a' UNION SELECT 1 / 3"],
  ["mariadb", "SELECT round(1e30, 1)"],
  ["mysql", "CREATE TABLE t (a FLOAT(5,2)); INSERT INTO t VALUES (0.1); SELECT * FROM t WHERE a = 1e-1"],
  ["mysql", "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), ((SELECT max(a) FROM t x))"],
  ["mariadb", "CREATE TABLE t (a INT, KEY (a)); INSERT INTO t VALUES (1); SELECT avg(a / 3) FROM t GROUP BY a"],
  ["mariadb", "SELECT date('tea') < '2024-01-01'"],
  ["mysql", "SELECT date(nullif('2024-01-01', ''))"],
  ["mysql", "SELECT date('2024-01-01') < '2024-01-01 03:00:00+09:00'"],
  ["mysql", "SELECT '09:30:15' BETWEEN CAST('09:30:15' AS TIME(2)) AND '10:00:00'"],
  ["mariadb", "SELECT floor(100) UNION SELECT 0.5"],
  ["mariadb", "SELECT concat(1e-5) UNION SELECT 'a'"],
  ["mariadb", "SELECT max(date('2023-02-29'))"],
  ["mysql", "SELECT CAST('12:00' AS TIME) > '9:30'"],
  ["mysql", "SELECT '2024/01/01' IN (date('2024-01-01'), 0)"],
  ["mysql", "CREATE TABLE t (a INT UNSIGNED); INSERT INTO t VALUES (5); SELECT ceil(1.5) - a FROM t"],
  ["mysql", "CREATE TABLE t (a ENUM('x')); SELECT (SELECT a FROM t) + 0"],
  [
    "mariadb",
    "CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT count(DISTINCT a) FROM t GROUP BY a / 1000000",
  ],
  ["mysql", "CREATE TABLE t (a BIGINT, d DATE); INSERT INTO t VALUES (1, '2024-01-01'); UPDATE t SET a = d"],
  ["mysql", "CREATE TABLE t (a ENUM('y','x'), KEY (a)); INSERT INTO t VALUES ('x'), ('y'); SELECT min(a) FROM t"],
  ["mariadb", "SELECT 1e-5 UNION SELECT 'a'"],
  ["mysql", "SELECT sum(DISTINCT if(TRUE, date('2024-01-01'), 0.2))"],
  ["mariadb", "CREATE TABLE t (a FLOAT(9,2)); INSERT INTO t VALUES (19.99); SELECT 19.99 IN (SELECT a FROM t)"],
];

describe.each(Object.entries(IMAGES))("SQL semantics of %s", (product, image) => {
  /** Starts a server, and returns a function that runs statements in an empty database. */
  async function connect(): Promise<(text: string) => Promise<string>> {
    const { sql } = await databases().server(image, { env: { MYSQL_DATABASE: "d" } });
    const use = product === "postgres" ? "" : "USE d;";
    return async (text) => {
      await sql(`${use} DROP TABLE IF EXISTS t`);
      return sql(use + text);
    };
  }

  it("gives the results of the real server", async () => {
    const run = await connect();
    for (const [text, results] of RESULTS) {
      if (!(product in results)) continue;
      const output = await run(text);
      expect.soft(output, text).not.toContain("mockube");
      expect.soft(output.startsWith("ERROR") ? "ERROR" : output.replaceAll("\t", "|"), text).toBe(results[product]);
    }
  });

  it("refuses operands whose result would differ", async () => {
    const run = await connect();
    for (const [, text] of REFUSED.filter(([name]) => name === product))
      expect.soft(await run(text), text).toContain("not simulated by mockube");
  });
});

describe("SQL details", () => {
  it("reports MySQL's errors for ambiguous groups, and names a missing function", async () => {
    const { sql } = await databases().server(IMAGES.mysql, { env: { MYSQL_DATABASE: "d" } });
    await sql("CREATE TABLE d.t (a INT, b INT)");
    expect(await sql("SELECT a, count(*) FROM d.t")).toContain("ERROR 1140");
    expect(await sql("SELECT a FROM d.t GROUP BY b")).toContain("ERROR 1055");
    expect(await sql("SELECT DISTINCT a FROM d.t ORDER BY b")).toContain("ERROR 3065");
    expect(await sql("SELECT greatest(1, 2)")).toContain("greatest() is not simulated");
    expect(await sql("SELECT round(1, -1)")).toContain("round() with these arguments is not simulated");
  });

  it("names MySQL's checks and duplicate keys, and accepts the largest LIMIT", async () => {
    const { sql } = await databases().server(IMAGES.mysql, { env: { MYSQL_DATABASE: "d" } });
    await sql("CREATE TABLE d.t (a INT, b INT, UNIQUE k (b, a), CONSTRAINT small CHECK (a < 9), CHECK (a < b))");
    await sql("INSERT INTO d.t VALUES (1, 2), (3, 45)");
    expect.soft(await sql("INSERT INTO d.t VALUES (1, 2)")).toContain("Duplicate entry '2-1'");
    expect.soft(await sql("INSERT INTO d.t VALUES (2, 1)")).toContain("'t_chk_1'");
    expect.soft(await sql("CREATE INDEX k ON d.t (a)")).toMatch(/ERROR 1061 .*Duplicate key name 'k'/);
    expect.soft(await sql("SELECT b FROM d.t ORDER BY a LIMIT 1, 18446744073709551615")).toBe("45");
  });

  it("names PostgreSQL's checks, and keeps carriage returns in psql's strings", async () => {
    const { sql, sh } = await databases().server(IMAGES.postgres);
    await sql("CREATE TABLE u (a INT, b INT, CHECK (a < b), CHECK (a + b < 9))");
    expect(await sql("INSERT INTO u VALUES (2, 1)")).toContain('"u_check"');
    expect(await sql("INSERT INTO u VALUES (2, 8)")).toContain('"u_check1"');
    expect(await sh(String.raw`printf "SELECT\r\nlength('a\r\nb');\r\n" | psql -U postgres -tA`)).toBe("4");
  });

  it("keeps 15 digits in the decimal columns of earlier releases", () => {
    const type = { kind: "decimal", name: "decimal", size: 20, scale: 4 } as const;
    expect(formatValue(convert("1234567890123.4567", type, "MySQL"), type, "MySQL")).toBe("1234567890123.4600");
  });
});
