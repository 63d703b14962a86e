/** Checks updates, and computes the documents that they produce. */
import { MongoError, refuse } from "./errors.js";
import { hasOperators, isArrayIndex, readCondition, splitPath } from "./queries.js";
import {
  bsonType,
  compare,
  describeBson,
  isPlainDocument,
  isSame,
  long,
  type MongoDocument,
  type MongoValue,
  numericValue,
} from "./values.js";

/** Returns a field's new value, or undefined to remove the field. `name` and `document` are for error messages. */
type MongoFieldChange = (old: MongoValue, name: string, document: MongoDocument) => MongoValue;

interface FieldUpdate {
  readonly path: readonly string[];
  readonly change: MongoFieldChange;
}

type DocumentUpdate = (document: MongoDocument) => MongoDocument;

const describeId = ({ _id }: MongoDocument): string => (_id === undefined ? "{no id}" : `{_id: ${describeBson(_id)}}`);

/** The sum has the wider of the two types, and an int that overflows becomes a long. */
function addNumbers(a: number | bigint, b: number | bigint): MongoValue {
  const sum = Number(a) + Number(b);
  if (!Number.isFinite(sum)) refuse("an overflow in $inc");
  const hasDouble = [a, b].some((term) => typeof term === "number" && bsonType(term) === "double");
  const hasLong = [a, b].some((term) => typeof term === "bigint");
  if (hasDouble || (!hasLong && bsonType(sum) === "int")) return sum;
  const exactSum = BigInt(a) + BigInt(b);
  return BigInt.asIntN(64, exactSum) === exactSum ? long(exactSum) : refuse("an overflow in $inc");
}

const UPDATE_OPERATORS: Readonly<Record<string, (operand: MongoValue, field: string) => MongoFieldChange>> = {
  $set: (operand) => () => operand,
  $unset: () => () => undefined,
  $inc(operand, field) {
    const amount = numericValue(operand);
    if (amount === undefined)
      throw new MongoError(
        "TypeMismatch",
        `Cannot increment with non-numeric argument: {${field}: ${describeBson(operand)}}`,
      );
    return (old, name, document) => {
      const number = old === undefined ? 0 : numericValue(old);
      if (number !== undefined) return addNumbers(number, amount);
      throw new MongoError(
        "TypeMismatch",
        `Cannot apply $inc to a value of non-numeric type. ${describeId(document)} has the field '${name}' of non-numeric type ${bsonType(old)}`,
      );
    };
  },
  $push(operand, field) {
    if (isPlainDocument(operand) && "$each" in operand) refuse("the modifier $each");
    return (old, _name, document) => {
      if (old === undefined) return [operand];
      if (Array.isArray(old)) return [...old, operand];
      throw new MongoError(
        "BadValue",
        `The field '${field}' must be an array but is of type ${bsonType(old)} in document ${describeId(document)}`,
      );
    };
  },
};

function applyFieldUpdate(document: MongoDocument, { path, change }: FieldUpdate): MongoDocument {
  function updateIn(parent: MongoDocument, [name, ...rest]: readonly string[]): MongoDocument {
    const old = Object.hasOwn(parent, name) ? parent[name] : undefined;
    if (rest.length === 0) {
      const value = change(old, name, document);
      if (value !== undefined) return { ...parent, [name]: value };
      return Object.fromEntries(Object.entries(parent).filter(([key]) => key !== name));
    }
    if (isPlainDocument(old)) return { ...parent, [name]: updateIn(old, rest) };
    if (Array.isArray(old) && isArrayIndex(rest[0])) refuse("an array index in a field path");
    const created = updateIn({}, rest);
    // `$unset` does not create the parents of a missing field.
    if (Object.keys(created).length === 0) return parent;
    if (old === undefined) return { ...parent, [name]: created };
    throw new MongoError(
      "PathNotViable",
      `Cannot create field '${rest[0]}' in element {${name}: ${describeBson(old)}}`,
    );
  }
  return updateIn(document, path);
}

/** MongoDB adds new fields in the lexicographic order of their paths. */
const sortByPath = (updates: readonly FieldUpdate[]): FieldUpdate[] =>
  updates.toSorted((a, b) => compare(a.path, b.path));

/** Finds the first path that equals, contains or is inside an earlier path. */
function findConflict(updates: readonly FieldUpdate[]): { field: string; at: string } | undefined {
  const fields = new Set<string>();
  const parents = new Set<string>();
  for (const { path } of updates) {
    const field = path.join(".");
    const prefixes = path.map((_, index) => path.slice(0, index + 1).join("."));
    const at = parents.has(field) ? field : prefixes.find((prefix) => fields.has(prefix));
    if (at !== undefined) return { field, at };
    fields.add(field);
    for (const prefix of prefixes) parents.add(prefix);
  }
  return undefined;
}

function readFieldUpdates(operator: string, fields: MongoValue): FieldUpdate[] {
  if (!operator.startsWith("$"))
    throw new MongoError(
      "FailedToParse",
      `Unknown modifier: ${operator}. Expected a valid update modifier or pipeline-style update specified as an array`,
    );
  if (!Object.hasOwn(UPDATE_OPERATORS, operator)) refuse(`the operator ${operator}`);
  if (!isPlainDocument(fields))
    throw new MongoError(
      "FailedToParse",
      `Modifiers operate on fields but we found type ${bsonType(fields)} instead. For example: {$mod: {<field>: ...}} not {${operator}: ${describeBson(fields)}}`,
    );
  return Object.entries(fields).map(([field, operand]) => ({
    path: splitPath(field),
    change: UPDATE_OPERATORS[operator](operand, field),
  }));
}

const changesId = (old: MongoDocument, updated: MongoDocument): boolean =>
  old._id !== undefined && JSON.stringify(old._id) !== JSON.stringify(updated._id);

function compileReplacement(replacement: MongoDocument): DocumentUpdate {
  if (Object.keys(replacement).some((name) => name.startsWith("$"))) refuse("an operator in a replacement document");
  return (old) => {
    const updated = { _id: old._id, ...replacement };
    if (!changesId(old, updated)) return updated;
    if (isSame(old._id, updated._id) || Array.isArray(updated._id)) refuse("changing the type of an _id");
    throw new MongoError(
      "ImmutableField",
      `After applying the update, the (immutable) field '_id' was found to have been altered to _id: ${describeBson(updated._id)}`,
    );
  };
}

/** Takes operators such as `{ $set: { a: 1 } }`, or a replacement document. It and its result throw MongoError. */
export function compileUpdate(update: MongoValue): DocumentUpdate {
  if (!isPlainDocument(update))
    refuse(Array.isArray(update) ? "a pipeline update" : "an update that is not a document");
  if (!hasOperators(update)) return compileReplacement(update);
  const updates = Object.entries(update).flatMap(([operator, fields]) => readFieldUpdates(operator, fields));
  const conflict = findConflict(updates);
  if (conflict)
    throw new MongoError(
      "ConflictingUpdateOperators",
      `Updating the path '${conflict.field}' would create a conflict at '${conflict.at}'`,
    );
  const sorted = sortByPath(updates);
  return (old) =>
    sorted.reduce((document, fieldUpdate) => {
      const updated = applyFieldUpdate(document, fieldUpdate);
      if (!changesId(old, updated)) return updated;
      throw new MongoError(
        "ImmutableField",
        `Performing an update on the path '${fieldUpdate.path.join(".")}' would modify the immutable field '_id'`,
      );
    }, old);
}

/** Returns the value if a list has only one distinct value. MongoDB simplifies such an `$in` or `$or`. */
const onlyDistinctValue = (list: MongoValue): MongoValue[] =>
  Array.isArray(list) && list.every((item) => isSame(item, list[0])) ? list.slice(0, 1) : [];

function findEqualities(filter: MongoValue): FieldUpdate[] {
  return Object.entries(filter ?? {}).flatMap(([field, condition]: [string, MongoValue]) => {
    if (field === "$and") return [condition].flat().flatMap(findEqualities);
    if (field === "$or") {
      // What else the query optimizer can reduce to an equality depends on the version.
      const isSimple = (branch: MongoValue): boolean =>
        Object.keys(branch ?? {}).length === 1 && findEqualities(branch).length === 1;
      if (![condition].flat().every(isSimple)) refuse("an upsert with this $or");
      return onlyDistinctValue(condition).flatMap(findEqualities);
    }
    const values = readCondition(condition).flatMap(([operator, operand]) => {
      if (operator === "$in") return onlyDistinctValue(operand);
      return operator === "$eq" ? [operand] : [];
    });
    return values.map((value) => ({ path: splitPath(field), change: () => value }));
  });
}

/** Returns the document to which an upsert applies its update: the equality conditions of a valid filter. */
export function buildUpsertBase(filter: MongoValue): MongoDocument {
  if (JSON.stringify(filter).includes('"$in":[]')) refuse("an upsert with an empty $in");
  const equalities = findEqualities(filter);
  const conflict = findConflict(equalities);
  if (conflict) refuse(`an upsert that matches '${conflict.at}' twice`);
  return sortByPath(equalities).reduce(applyFieldUpdate, {});
}
