/** Filters, updates and sorts MongoDB documents. Only the operators that tutorials use are supported. */
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { MongoError } from "./errors.js";
import { compare, extendedJsonType, isDocument, isSame, type MongoDocument, type MongoValue } from "./values.js";

/**
 * Returns the values at a dotted path such as `address.city`, traversing arrays. An array at the end of the path yields
 * both itself and its items.
 */
function valuesAt(value: MongoValue, [name, ...rest]: readonly string[]): readonly MongoValue[] {
  if (name === undefined) return Array.isArray(value) ? [value, ...value] : [value];
  if (Array.isArray(value)) return value.flatMap((item) => valuesAt(item, [name, ...rest]));
  return isDocument(value) && Object.hasOwn(value, name) ? valuesAt(value[name], rest) : [];
}

/**
 * Creates a query operator such as `$gt`. It compares each of a field's values with the expected value, and matches if
 * `accepts` returns true for any comparison.
 */
const comparisonOperator =
  (accepts: (order: number) => boolean) =>
  (fieldValues: readonly MongoValue[], expected: MongoValue): boolean =>
    fieldValues.some((item) => {
      const order = compare(item, expected);
      return order !== undefined && accepts(order);
    });
/** Whether any of a field's values equals `expected`. A missing field equals null. */
const anyEquals = (fieldValues: readonly MongoValue[], expected: MongoValue): boolean =>
  (expected === null && fieldValues.length === 0) || fieldValues.some((item) => isSame(item, expected));
const isIn = (fieldValues: readonly MongoValue[], expected: MongoValue): boolean =>
  Array.isArray(expected) && expected.some((item: MongoValue) => anyEquals(fieldValues, item));

type MongoQueryOperator = (fieldValues: readonly MongoValue[], expected: MongoValue) => boolean;

const QUERY_OPERATORS: Readonly<Record<string, MongoQueryOperator>> = {
  $eq: anyEquals,
  $ne: (fieldValues, expected) => !anyEquals(fieldValues, expected),
  $gt: comparisonOperator((order) => order > 0),
  $gte: comparisonOperator((order) => order >= 0),
  $lt: comparisonOperator((order) => order < 0),
  $lte: comparisonOperator((order) => order <= 0),
  $in: isIn,
  $nin: (fieldValues, expected) => !isIn(fieldValues, expected),
  $exists: (fieldValues, expected) => (expected ? fieldValues.length > 0 : fieldValues.length === 0),
};

const hasOperators = (document: MongoDocument): boolean => Object.keys(document).some((key) => key.startsWith("$"));

/**
 * Whether a field satisfies its condition in a filter, which is either a literal value or operators, as in `{ $gt: 1
 * }`.
 */
function matchesField(fieldValues: readonly MongoValue[], condition: MongoValue): boolean {
  // Special types, such as dates and object IDs, are literals although their keys start with `$`.
  if (!isDocument(condition) || extendedJsonType(condition) || !hasOperators(condition))
    return anyEquals(fieldValues, condition);
  return Object.entries(condition).every(([operator, value]) => {
    if (!Object.hasOwn(QUERY_OPERATORS, operator))
      throw new MongoError("BadValue", notSimulatedMessage(`the operator ${operator}`));
    return QUERY_OPERATORS[operator](fieldValues, value);
  });
}

/** Whether a document matches a filter. Throws MongoError for an unsupported operator. */
export function matchesFilter(document: MongoDocument, filter: MongoDocument): boolean {
  return Object.entries(filter).every(([name, expected]) => {
    if (name === "$and" || name === "$or") {
      const parts = (Array.isArray(expected) ? expected : []).filter(isDocument);
      return name === "$and"
        ? parts.every((part) => matchesFilter(document, part))
        : parts.some((part) => matchesFilter(document, part));
    }
    if (name.startsWith("$")) throw new MongoError("BadValue", notSimulatedMessage(`the operator ${name}`));
    return matchesField(valuesAt(document, name.split(".")), expected);
  });
}

/**
 * Returns a copy of the document in which `change` has replaced the value at a path. If `change` returns undefined, the
 * field is removed.
 */
function withValue(
  document: MongoDocument,
  [name, ...rest]: readonly string[],
  change: (old: MongoValue) => MongoValue,
): MongoDocument {
  const isNew = !Object.hasOwn(document, name);
  const old = isNew ? undefined : document[name];
  const value = rest.length === 0 ? change(old) : withValue(isDocument(old) ? old : {}, rest, change);

  const entries = Object.entries(document);
  const newEntries: readonly [string, MongoValue][] = isNew
    ? [...entries, [name, value]]
    : entries.map(([key, fieldValue]) => [key, key === name ? value : fieldValue]);
  return Object.fromEntries(newEntries.filter(([, fieldValue]) => fieldValue !== undefined));
}

const UPDATE_OPERATORS: Readonly<Record<string, (old: MongoValue, value: MongoValue) => MongoValue>> = {
  $set: (_, value) => value,
  $unset: () => undefined,
  $inc: (old, value) => Number(old ?? 0) + Number(value),
  $push: (old, value) => [...(Array.isArray(old) ? old : []), value],
};

/**
 * Applies an update such as `{ $set: { a: 1 } }`, or a replacement document. Throws MongoError for an unsupported
 * operator.
 */
export function applyUpdate(document: MongoDocument, change: MongoDocument): MongoDocument {
  if (!hasOperators(change)) return { _id: document._id, ...change };
  let result = document;
  for (const [operator, fields] of Object.entries(change)) {
    if (!Object.hasOwn(UPDATE_OPERATORS, operator))
      throw new MongoError("FailedToParse", notSimulatedMessage(`the operator ${operator}`));
    for (const [path, value] of Object.entries(isDocument(fields) ? fields : {}))
      result = withValue(result, path.split("."), (old) => UPDATE_OPERATORS[operator](old, value));
  }
  return result;
}

/** Sorts by a specification such as `{ name: 1, age: -1 }`. */
export function sortDocuments(documents: readonly MongoDocument[], order: MongoDocument): readonly MongoDocument[] {
  const keys = Object.entries(order).map(([name, direction]) => ({
    path: name.split("."),
    direction: Number(direction),
  }));
  return [...documents].sort((a, b) => {
    for (const { path, direction } of keys) {
      const comparison = compare(valuesAt(a, path)[0], valuesAt(b, path)[0]);
      if (comparison) return comparison * direction;
    }
    return 0;
  });
}
