/** Runs the statements of `insert`, `update` or `delete`. Nothing is stored if one of them is not simulated. */
import { MongoError, MongoRefusal, refuse } from "./errors.js";
import { compileFilter } from "./queries.js";
import type { MongoServer } from "./server.js";
import { keyOf, type MongoChange } from "./store.js";
import {
  describeBson,
  isPlainDocument,
  long,
  type MongoDocument,
  type MongoValue,
  numericValue,
  objectId,
} from "./values.js";

/** A number and a long with the same value are the same `_id`, but have different keys. */
function equivalentKeys(_id: MongoValue): string[] {
  const number = numericValue(_id);
  return number === undefined ? [keyOf({ _id })] : [String(number), keyOf({ _id: long(number) })];
}

export class MongoWriteBatch {
  /** The new documents by key. A deleted document is undefined. */
  private readonly staged = new Map<string, MongoDocument | undefined>();
  private readonly stored: ReadonlyMap<string, MongoDocument>;

  constructor(
    private readonly server: MongoServer,
    private readonly collection: string,
  ) {
    this.stored = server.store.documentsIn(collection);
  }

  find(filter: MongoValue): MongoDocument[] {
    const current = this.staged.size === 0 ? this.stored : new Map([...this.stored, ...this.staged]);
    return [...current.values()].filter((document) => document !== undefined).filter(compileFilter(filter));
  }

  /** Returns the document's `_id`. */
  insert({ _id = objectId(this.server.process), ...fields }: MongoDocument): MongoValue {
    if (Array.isArray(_id)) throw new MongoError("InvalidIdField", "The '_id' value cannot be of type array");
    if (isPlainDocument(_id) && Object.keys(_id).some((name) => name.startsWith("$"))) refuse("an operator in an _id");
    if (equivalentKeys(_id).some((key) => this.stored.has(key) || this.staged.has(key)))
      throw new MongoError(
        "DuplicateKey",
        `E11000 duplicate key error collection: ${this.collection} index: _id_ dup key: { _id: ${describeBson(_id)} }`,
        { keyPattern: { _id: 1 }, keyValue: { _id } },
      );
    this.replace({ _id, ...fields });
    return _id;
  }

  /** Any change with a key creates its collection, including the deletion of a nonexistent document. */
  createCollection(): void {
    if (this.stored.size === 0) this.staged.set("", undefined);
  }

  replace(document: MongoDocument): void {
    this.staged.set(keyOf(document), document);
  }

  delete(document: MongoDocument): void {
    this.staged.set(keyOf(document), undefined);
  }

  /** As in MongoDB, the changes before an error are kept, and an unordered batch continues after it. */
  run(
    statements: MongoValue,
    { ordered = true }: MongoDocument,
    apply: (statement: MongoDocument, index: number) => void,
  ): { writeErrors?: MongoDocument[] } {
    if (!Array.isArray(statements) || statements.length === 0 || !statements.every(isPlainDocument))
      refuse("a write without a list of documents");
    const writeErrors: MongoDocument[] = [];
    for (const [index, statement] of statements.entries()) {
      try {
        apply(statement, index);
      } catch (error) {
        if (!(error instanceof MongoError) || error instanceof MongoRefusal) throw error;
        writeErrors.push({ index, code: error.code, errmsg: error.message, ...error.details });
        if (ordered) break;
      }
    }
    const { collection } = this;
    this.server.write(
      [...this.staged].map(([key, document]): Omit<MongoChange, "id"> => ({ collection, key, document })),
    );
    return writeErrors.length > 0 ? { writeErrors } : {};
  }
}
