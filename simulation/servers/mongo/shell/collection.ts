/** A collection in mongosh. Its methods pass their options on to the server, which refuses those that it lacks. */
import { hasOperators } from "../queries.js";
import { isDocument, type MongoDocument, type MongoValue } from "../values.js";
import { batchOf, MongoshCursor } from "./cursor.js";
import { asDocument, ShellObject, type ShellServer } from "./object.js";
import { type MongoshFunction, notSimulated, ScriptError, type ScriptValue, specialTypeOf } from "./values.js";

/** Matches names that look like methods of a real collection: those in camel case, and the listed single words. */
const COLLECTION_METHOD_NAME = /^[a-z]+[A-Z]|^(?:aggregate|distinct|explain|remove|save|update|validate|watch)$/;

const invalidArgument = (message: string): ScriptError => new ScriptError("MongoInvalidArgumentError", message);

/** Reads the first argument of a write, which has no default. */
function requireDocument(method: string, value: ScriptValue): MongoDocument {
  if (value === undefined)
    throw new ScriptError(
      "MongoshInvalidInputError",
      `[COMMON-10001] Missing required argument at position 0 (Collection.${method})`,
      { code: "COMMON-10001" },
    );
  if (value === null) throw notSimulated(`${method}(null)`);
  return asDocument(value);
}

/** The driver also accepts the fields of a write concern among the other options. */
function readWriteOptions(options: ScriptValue): MongoDocument {
  const { w, j, wtimeout, ...rest } = asDocument(options);
  const fields = Object.entries({ w, j, wtimeout }).filter(([, value]) => value !== undefined);
  return fields.length === 0 ? rest : { writeConcern: Object.fromEntries(fields), ...rest };
}

/** An option never replaces what the other arguments have set. */
const withOptions = (command: MongoDocument, options: MongoDocument): MongoDocument => ({
  ...command,
  ...options,
  ...command,
});

export class MongoshCollection extends ShellObject {
  protected readonly title: string;

  constructor(
    private readonly server: ShellServer,
    private readonly db: string,
    private readonly name: string,
  ) {
    super();
    this.title = `${db}.${name}`;
  }

  displayValue = (): string => this.title;
  override text = this.displayValue;

  protected override fallbackProperty(name: string): ScriptValue {
    // `db.a.b` can mean the collection "a.b". An unknown name is reported as unsupported only if it looks like a
    // method.
    return COLLECTION_METHOD_NAME.test(name)
      ? super.fallbackProperty(name)
      : new MongoshCollection(this.server, this.db, `${this.name}.${name}`);
  }

  private async write(
    command: MongoDocument,
    options: ScriptValue,
    errorName = "MongoServerError",
  ): Promise<MongoDocument> {
    const reply = await this.server
      .runCommand(this.db, withOptions(command, readWriteOptions(options)))
      .catch((error: unknown) => {
        const isBulkError =
          error instanceof ScriptError && errorName === "MongoBulkWriteError" && "code" in error.properties;
        throw isBulkError ? new ScriptError(errorName, error.message, error.properties) : error;
      });
    const [error] = Array.isArray(reply.writeErrors) ? reply.writeErrors : [];
    if (isDocument(error)) throw new ScriptError(errorName, String(error.errmsg), error);
    return reply;
  }

  /** Inserts documents and returns their IDs. */
  private async insert(
    given: readonly MongoDocument[],
    options: ScriptValue,
    errorName?: string,
  ): Promise<MongoValue[]> {
    const documents = given.map((document) => ({ ...document, _id: document._id ?? this.server.newObjectId() }));
    await this.write({ insert: this.name, documents }, options, errorName);
    return documents.map(({ _id }) => _id);
  }

  private insertMany = async (list: ScriptValue, options: ScriptValue): Promise<MongoDocument> => {
    if (list === undefined) requireDocument("insertMany", list);
    if (!Array.isArray(list)) throw invalidArgument('Argument "docs" must be an array of documents');
    if (list.length === 0) throw invalidArgument("Invalid BulkOperation, Batch cannot be empty");
    const documents = list.map((document) => requireDocument("insertMany", document ?? null));
    const ids = await this.insert(documents, options, "MongoBulkWriteError");
    return { acknowledged: true, insertedIds: Object.fromEntries(ids.entries()) };
  };

  private createUpdateMethod(method: "updateOne" | "updateMany" | "replaceOne"): MongoshFunction {
    return async (filter, change, options) => {
      const q = requireDocument(method, filter);
      if (Array.isArray(change)) throw notSimulated("a pipeline update");
      if (change === null) throw invalidArgument("Document must be a valid JavaScript object");
      const u = asDocument(change);
      if (method !== "replaceOne") {
        if (!hasOperators(u)) throw invalidArgument("Update document requires atomic operators");
      } else if (hasOperators(u)) throw invalidArgument("Replacement document must not contain atomic operators");
      else if (!change) throw notSimulated("replaceOne() without a document");

      const { upsert, multi = method === "updateMany", ...rest } = asDocument(options);
      if (multi !== (method === "updateMany")) throw notSimulated(`the option 'multi' of ${method}()`);
      const updates = [{ q, u, multi, upsert: upsert ?? false }];
      const { n, nModified, upserted } = await this.write({ update: this.name, updates }, rest);
      const ids: MongoValue[] = Array.isArray(upserted) ? upserted.map(({ _id }) => _id) : [];
      return {
        acknowledged: true,
        insertedId: ids[0] ?? null,
        matchedCount: Number(n) - ids.length,
        modifiedCount: nModified,
        upsertedCount: ids.length,
      };
    };
  }

  private createDeleteMethod(method: "deleteOne" | "deleteMany"): MongoshFunction {
    return async (filter, options) => {
      const deletes = [{ q: requireDocument(method, filter), limit: method === "deleteOne" ? 1 : 0 }];
      const { n } = await this.write({ delete: this.name, deletes }, options);
      return { acknowledged: true, deletedCount: n };
    };
  }

  private buildQuery(filter: ScriptValue, projection: ScriptValue, options: ScriptValue): MongoDocument {
    const query = { find: this.name, filter: asDocument(specialTypeOf(filter) === "$oid" ? { _id: filter } : filter) };
    return withOptions(projection ? { ...query, projection: asDocument(projection) } : query, asDocument(options));
  }

  private count = async (filter: ScriptValue, options: ScriptValue): Promise<MongoValue> => {
    if (filter === null && !this.server.isLegacy) throw notSimulated("counting with null as the filter");
    const command = withOptions({ count: this.name, query: asDocument(filter) }, asDocument(options));
    return (await this.server.runCommand(this.db, command)).n;
  };

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    count: this.count,
    countDocuments: this.count,
    estimatedDocumentCount: (options) => this.count({}, withOptions({ skip: 0, limit: 0 }, asDocument(options))),
    deleteMany: this.createDeleteMethod("deleteMany"),
    deleteOne: this.createDeleteMethod("deleteOne"),
    drop: async (options) => (await this.write({ drop: this.name }, options)).ok === 1,
    find: (filter, projection, options) =>
      new MongoshCursor(this.server, this.db, this.buildQuery(filter, projection, options)),
    findOne: async (filter, projection, options) => {
      const command = { ...this.buildQuery(filter, projection, options), limit: 1 };
      return batchOf(await this.server.runCommand(this.db, command))[0] ?? null;
    },
    insert: (given, options) =>
      this.insertMany(Array.isArray(given) ? given : [requireDocument("insert", given)], options),
    insertMany: this.insertMany,
    insertOne: async (document, options) => {
      const [insertedId] = await this.insert([requireDocument("insertOne", document)], options);
      return { acknowledged: true, insertedId };
    },
    replaceOne: this.createUpdateMethod("replaceOne"),
    updateMany: this.createUpdateMethod("updateMany"),
    updateOne: this.createUpdateMethod("updateOne"),
  };
}
