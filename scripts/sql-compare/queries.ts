/** Generates queries whose rows do not depend on the server's query plan. */
import { type ExpressionGenerator, type GeneratedColumn, qualify } from "./expressions.js";
import { ACCENTED_TEXTS } from "./grammar.js";

export interface GeneratedStatement {
  readonly sql: string;
  /** Whether the order of the rows is defined. */
  readonly isOrdered?: boolean;
  /** Updates the generator's schema after the statement has succeeded. */
  readonly onSuccess?: () => void;
}

const JOINS = ["JOIN", "INNER JOIN", "LEFT JOIN", "LEFT OUTER JOIN", "RIGHT JOIN", "RIGHT OUTER JOIN"];

export function whereClause(generator: ExpressionGenerator, columns: readonly GeneratedColumn[], percent = 50): string {
  const { random } = generator;
  return random.maybe(percent, ` WHERE ${generator.expression("boolean", columns, random.integer(1, 2))}`);
}

function randomValue(
  generator: ExpressionGenerator,
  columns: readonly GeneratedColumn[],
  maxDepth: number,
): GeneratedColumn {
  const family = generator.family(columns);
  return { name: generator.expression(family, columns, generator.random.integer(0, maxDepth)), family };
}

function relation(generator: ExpressionGenerator, alias: string): [string, GeneratedColumn[]] {
  const { name, columns } = generator.random.pick(generator.tables);
  if (generator.random.chance(85)) return [`${name} ${alias}`, qualify(alias, columns)];
  const value = randomValue(generator, columns, 1);
  const query = `SELECT id, ${value.name} AS v FROM ${name}${whereClause(generator, columns, 20)}`;
  return [`(${query}) AS ${alias}`, qualify(alias, [columns[0], { name: "v", family: value.family }])];
}

function fromClause(generator: ExpressionGenerator): [string, GeneratedColumn[]] {
  const { random } = generator;
  let [sql, columns] = relation(generator, "x");
  for (const alias of ["y", "z"]) {
    if (random.chance(75)) break;
    const [joined, added] = relation(generator, alias);
    const equality = `${random.pick(columns).name} = ${random.pick(added).name}`;
    columns = [...columns, ...added];
    const condition = random.pick([equality, `x.id = ${alias}.id`, generator.expression("boolean", columns, 1)]);
    if (random.chance(20)) sql += `${random.pick([",", " CROSS JOIN"])} ${joined}`;
    else sql += ` ${random.pick(JOINS)} ${joined} ON ${condition}`;
  }
  return [`FROM ${sql}${whereClause(generator, columns, 40)}`, columns];
}

/** Sometimes sorts a query by keys that leave no ties, and limits it. */
function maybeOrdered(generator: ExpressionGenerator, sql: string, keys: readonly string[]): GeneratedStatement {
  const { random } = generator;
  if (random.chance(50)) return { sql };
  const order = keys.map((key) => `${key} ${generator.choose("ASC ; DESC ; pg:NULLS FIRST ; pg:DESC NULLS LAST")}`);
  const limit = generator.choose("LIMIT 2 ; LIMIT 0 ; LIMIT 3 OFFSET 1 ; my:LIMIT 1, 2 ; pg:OFFSET 2");
  return { sql: `${sql} ORDER BY ${order.join(", ")}${random.maybe(30, ` ${limit}`)}`, isOrdered: true };
}

function plainQuery(generator: ExpressionGenerator): GeneratedStatement {
  const { random } = generator;
  const [from, columns] = fromClause(generator);
  const value = randomValue(generator, columns, 3).name;
  if (random.chance(15)) return maybeOrdered(generator, `SELECT DISTINCT ${value} AS r ${from}`, ["r"]);
  const ids = columns.map(({ name }) => name).filter((name) => name.endsWith(".id"));
  const key = random.pick(["1", "r", randomValue(generator, columns, 1).name]);
  // psql prints NULL like an empty string
  const extra = random.pick(["x.id", "x.*", `(${value}) IS NULL`]);
  return maybeOrdered(generator, `SELECT ${value} AS r, ${extra} ${from}`, [key, ...ids]);
}

function groupedQuery(generator: ExpressionGenerator): GeneratedStatement {
  const { random } = generator;
  const [from, columns] = fromClause(generator);
  const aggregate = generator.aggregate(generator.family(columns), columns);
  const result = random.chance(70) ? aggregate.name : generator.expression(aggregate.family, [aggregate], 1);
  // The alias may also be the name of a column.
  const alias = random.pick(["r", "c1"]);
  const filtered = !generator.isPostgres && random.chance(50) ? { ...aggregate, name: alias } : aggregate;
  const having = random.maybe(30, ` HAVING ${generator.expression("boolean", [filtered], 1)}`);
  if (random.chance(35)) return { sql: `SELECT ${result} AS ${alias} ${from}${having}` };
  const key = random.chance(60) ? random.pick(columns).name : randomValue(generator, columns, 1).name;
  const sql = `SELECT ${key} AS k, ${result} AS ${alias} ${from} GROUP BY ${random.pick(["1", "k", key])}${having}`;
  return maybeOrdered(generator, sql, random.pick([["k"], ["2", "1"]]));
}

function unionQuery(generator: ExpressionGenerator): GeneratedStatement {
  const { random } = generator;
  const family = generator.family(random.pick(generator.tables).columns);
  const branches = random.list(2, 3, (index) => {
    const [from, columns] = random.chance(75) ? fromClause(generator) : ["", []];
    const operator = index === 0 ? "" : random.pick(["UNION ", "UNION ALL "]);
    return `${operator}SELECT ${generator.expression(family, columns, random.integer(0, 1))} AS r ${from}`;
  });
  return maybeOrdered(generator, branches.join(" "), [random.pick(["1", "r"])]);
}

function constantQuery(generator: ExpressionGenerator): GeneratedStatement {
  const { random } = generator;
  if (random.chance(97)) return { sql: `SELECT ${generator.expression(generator.family(), [], random.integer(1, 2))}` };
  const text = random.pick(ACCENTED_TEXTS);
  return { sql: `SELECT ${random.pick(["upper", "lower", "length", "char_length"])}(${text}), substr(${text}, 2, 2)` };
}

export const generateQuery = (generator: ExpressionGenerator): GeneratedStatement =>
  generator.random.pick([plainQuery, plainQuery, plainQuery, groupedQuery, groupedQuery, unionQuery, constantQuery])(
    generator,
  );
