/** Filters and sorts documents. A filter is checked as a whole, even if no document reaches some of its conditions. */
import { MongoError, refuse } from "./errors.js";
import { compare, isComparable, isPlainDocument, isSame, type MongoDocument, type MongoValue } from "./values.js";

export const isArrayIndex = (name: string): boolean => /^\d+$/.test(name);

/** MongoDB's limit for the nesting of a document. */
const MAX_PATH_LENGTH = 100;

export function splitPath(path: string): readonly string[] {
  const names = path.split(".");
  if (names.length > MAX_PATH_LENGTH || names.some((name) => name === "" || name.startsWith("$")))
    refuse(`the field path '${path}'`);
  return names;
}

/** Returns the values at a path such as `address.city`, traversing arrays of documents. A missing field is undefined. */
function valuesAt(value: MongoValue, path: readonly string[]): readonly MongoValue[] {
  const [name, ...rest] = path;
  if (name === undefined) return [value];
  if (Array.isArray(value)) {
    if (isArrayIndex(name)) refuse("an array index in a field path");
    return value.filter(isPlainDocument).flatMap((item) => valuesAt(item, path));
  }
  return isPlainDocument(value) && Object.hasOwn(value, name) ? valuesAt(value[name], rest) : [undefined];
}

type FieldTest = (fieldValues: readonly MongoValue[]) => boolean;
type MongoQueryOperator = (operand: MongoValue, name: string) => FieldTest;

const comparisonOperator =
  (accepts: (order: number) => boolean): MongoQueryOperator =>
  (operand) =>
  (fieldValues) =>
    fieldValues.some((item) => isComparable(item, operand) && accepts(compare(item, operand)));

const negated =
  (operator: MongoQueryOperator): MongoQueryOperator =>
  (operand, name) => {
    const test = operator(operand, name);
    return (fieldValues) => !test(fieldValues);
  };

/** The first key decides whether a document holds operators or is a literal. */
export const hasOperators = (value: MongoValue): boolean =>
  isPlainDocument(value) && Object.keys(value)[0]?.startsWith("$") === true;

const equals = comparisonOperator((order) => order === 0);

const isIn: MongoQueryOperator = (operand, name) => {
  if (!Array.isArray(operand)) throw new MongoError("BadValue", `${name} needs an array`);
  if (operand.some(hasOperators)) throw new MongoError("BadValue", "cannot nest $ under $in");
  return (fieldValues) => fieldValues.some((value) => operand.some((item) => isSame(value, item)));
};

const QUERY_OPERATORS: Readonly<Record<string, MongoQueryOperator>> = {
  $eq: equals,
  $ne: negated(equals),
  $gt: comparisonOperator((order) => order > 0),
  $gte: comparisonOperator((order) => order >= 0),
  $lt: comparisonOperator((order) => order < 0),
  $lte: comparisonOperator((order) => order <= 0),
  $in: isIn,
  $nin: negated(isIn),
  $exists(operand) {
    const mustExist = ![false, null, 0].some((falsy) => isSame(operand, falsy));
    return (fieldValues) => fieldValues.some((value) => value !== undefined) === mustExist;
  },
};

/** Returns a field's operators with their operands. A literal value stands for `$eq`. */
export const readCondition = (condition: MongoValue): [operator: string, operand: MongoValue][] =>
  Object.entries(isPlainDocument(condition) && hasOperators(condition) ? condition : { $eq: condition });

type DocumentTest = (document: MongoDocument) => boolean;

function compileCondition(field: string, condition: MongoValue): DocumentTest {
  const path = splitPath(field);
  const tests = readCondition(condition).map(([operator, operand]) => {
    if (!operator.startsWith("$")) throw new MongoError("BadValue", `unknown operator: ${operator}`);
    if (!Object.hasOwn(QUERY_OPERATORS, operator)) refuse(`the operator ${operator}`);
    return QUERY_OPERATORS[operator](operand, operator);
  });
  return (document) => {
    // An array matches as a whole, and by each of its items.
    const values = valuesAt(document, path).flatMap((value) => (Array.isArray(value) ? [value, ...value] : [value]));
    return tests.every((test) => test(values));
  };
}

function compileLogicalOperator(name: string, filters: MongoValue): DocumentTest {
  if (name !== "$and" && name !== "$or") refuse(`the operator ${name}`);
  if (!Array.isArray(filters)) throw new MongoError("BadValue", `${name} argument must be an array`);
  if (filters.length === 0) throw new MongoError("BadValue", `${name} argument must be a non-empty array`);
  const tests = filters.map(compileFilter);
  return (document) => tests[name === "$and" ? "every" : "some"]((test) => test(document));
}

/** Throws MongoError. */
export function compileFilter(filter: MongoValue): DocumentTest {
  if (!isPlainDocument(filter)) refuse("a filter that is not a document");
  const tests = Object.entries(filter).map(([name, value]) =>
    name.startsWith("$") ? compileLogicalOperator(name, value) : compileCondition(name, value),
  );
  return (document) => tests.every((test) => test(document));
}

function readSortKey(document: MongoDocument, path: readonly string[]): MongoValue {
  const values = valuesAt(document, path);
  if (values.length > 1 || Array.isArray(values[0])) refuse("sorting by an array");
  return values[0];
}

/** Takes a specification such as `{ name: 1, age: -1 }`. It and its result throw MongoError. */
export function compileSort(order: MongoDocument): (documents: readonly MongoDocument[]) => readonly MongoDocument[] {
  if (isSame(order, { $natural: 1 })) return (documents) => documents;
  if (isSame(order, { $natural: -1 })) return (documents) => documents.toReversed();
  const keys = Object.entries(order).map(([name, direction]) => {
    if (direction !== 1 && direction !== -1) refuse(`the sort direction ${JSON.stringify(direction)}`);
    return { path: splitPath(name), direction };
  });
  return (documents) =>
    documents.toSorted((a, b) => {
      for (const { path, direction } of keys) {
        const comparison = compare(readSortKey(a, path), readSortKey(b, path));
        if (comparison) return comparison * direction;
      }
      return 0;
    });
}
