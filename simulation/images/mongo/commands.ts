/**
 * MongoDB's CRUD commands. Their short field names are MongoDB's own: `q` is a filter, `u` an update, and `n` the
 * number of documents inserted, matched or deleted.
 */
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { applyUpdate, matchesFilter, sortDocuments } from "./documents.js";
import { MongoError } from "./errors.js";
import type { MongoServer } from "./server.js";
import { keyOf, type MongoChange } from "./store.js";
import { isDocument, type MongoDocument, type MongoValue, objectId } from "./values.js";

export interface MongoCall {
  readonly server: MongoServer;
  readonly db: string;
  /** The command's first value, such as the collection in `insert: "users"`. */
  readonly target: MongoValue;
  readonly command: MongoDocument;
}
export type MongoHandler = (call: MongoCall) => MongoDocument | Promise<MongoDocument>;

const asDocuments = (value: MongoValue): readonly MongoDocument[] =>
  Array.isArray(value) ? value.filter(isDocument) : [];
const asDocument = (value: MongoValue): MongoDocument => (isDocument(value) ? value : {});
const collectionNamespace = ({ db, target }: MongoCall): string => `${db}.${String(target)}`;

const find = (call: MongoCall, filter: MongoValue): readonly MongoDocument[] =>
  [...call.server.store.documentsIn(collectionNamespace(call)).values()].filter((document) =>
    matchesFilter(document, asDocument(filter)),
  );

function insert(call: MongoCall): MongoDocument {
  const { server, command } = call;
  const collection = collectionNamespace(call);
  const existing = server.store.documentsIn(collection);
  const added = new Map<string, MongoDocument>();
  const errors: MongoDocument[] = [];
  for (const [index, given] of asDocuments(command.documents).entries()) {
    const document = given._id === undefined ? { _id: objectId(server.process), ...given } : given;
    const key = keyOf(document);
    if (existing.has(key) || added.has(key)) {
      const errmsg = `E11000 duplicate key error collection: ${collection} index: _id_ dup key: { _id: ${key} }`;
      errors.push({ index, code: 11_000, errmsg });
      break;
    }
    added.set(key, document);
  }
  server.write([...added].map(([key, document]) => ({ collection, key, document })));
  return { n: added.size, ...(errors.length > 0 ? { writeErrors: errors } : {}), ok: 1 };
}

/** Builds the document that an upsert inserts, by applying the update to the filter's plain equality conditions. */
function buildUpsertedDocument(server: MongoServer, filter: MongoDocument, change: MongoDocument): MongoDocument {
  const equalities = Object.entries(filter).filter(([name, value]) => !name.startsWith("$") && !isDocument(value));
  const { _id = objectId(server.process), ...rest } = applyUpdate(Object.fromEntries(equalities), change);
  return { _id, ...rest };
}

function update(call: MongoCall): MongoDocument {
  const { server, command } = call;
  const collection = collectionNamespace(call);
  let n = 0;
  let nModified = 0;
  const upserted: MongoDocument[] = [];
  for (const [index, { q, u, multi, upsert }] of asDocuments(command.updates).entries()) {
    const found = find(call, q).slice(0, multi ? undefined : 1);
    const changes = found.flatMap((old) => {
      const document = applyUpdate(old, asDocument(u));
      const isUnchanged = JSON.stringify(document) === JSON.stringify(old);
      return isUnchanged ? [] : [{ collection, key: keyOf(old), document }];
    });
    n += found.length;
    nModified += changes.length;

    if (found.length === 0 && upsert) {
      const document = buildUpsertedDocument(server, asDocument(q), asDocument(u));
      changes.push({ collection, key: keyOf(document), document });
      upserted.push({ index, _id: document._id });
      n++;
    }
    server.write(changes);
  }
  return { n, nModified, ...(upserted.length > 0 ? { upserted } : {}), ok: 1 };
}

function remove(call: MongoCall): MongoDocument {
  let n = 0;
  for (const { q, limit } of asDocuments(call.command.deletes)) {
    // A limit of 0 deletes all matching documents.
    const found = find(call, q).slice(0, Number(limit) || undefined);
    call.server.write(found.map((document) => ({ collection: collectionNamespace(call), key: keyOf(document) })));
    n += found.length;
  }
  return { n, ok: 1 };
}

const listCollectionNames = ({ server, db }: MongoCall): readonly string[] =>
  [...server.store.collections.keys()]
    .filter((name) => name.startsWith(`${db}.`))
    .map((name) => name.slice(db.length + 1));

/** A change without a key drops the whole collection. */
const dropChange = (collection: string): Omit<MongoChange, "id"> => ({ collection });

export const READ_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  count: (call) => ({ n: find(call, call.command.query).length, ok: 1 }),
  dbStats: (call) => ({
    db: call.db,
    collections: listCollectionNames(call).length,
    note: notSimulatedMessage("the rest"),
    ok: 1,
  }),
  find(call) {
    const { filter, sort, skip = 0, limit = 0, projection } = call.command;
    if (Object.keys(asDocument(projection)).length > 0)
      throw new MongoError("BadValue", notSimulatedMessage("a projection"));
    const found = sortDocuments(find(call, filter), asDocument(sort));
    const start = Number(skip);
    const end = Number(limit) ? start + Number(limit) : undefined;
    // The first batch holds all results. Cursor ID 0 tells the client that no more follow.
    return { cursor: { firstBatch: found.slice(start, end), id: 0, ns: collectionNamespace(call) }, ok: 1 };
  },
  listCollections: (call) => ({
    cursor: { firstBatch: listCollectionNames(call).map((name) => ({ name, type: "collection" })), id: 0 },
    ok: 1,
  }),
  listDatabases({ server }) {
    const names = new Set([
      "admin",
      "config",
      "local",
      ...[...server.store.collections.keys()].map((name) => name.split(".")[0]),
    ]);
    return { databases: [...names].sort().map((name) => ({ name, empty: false })), ok: 1 };
  },
};

export const WRITE_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  create(call) {
    if (call.server.store.collections.has(collectionNamespace(call)))
      throw new MongoError("BadValue", `Collection ${collectionNamespace(call)} already exists.`);
    // Create an empty collection by writing the deletion of a nonexistent document. Any change with a key creates its
    // collection.
    call.server.write([{ collection: collectionNamespace(call), key: "" }]);
    return { ok: 1 };
  },
  delete: remove,
  drop(call) {
    if (call.server.store.collections.has(collectionNamespace(call)))
      call.server.write([dropChange(collectionNamespace(call))]);
    return { ns: collectionNamespace(call), ok: 1 };
  },
  dropDatabase(call) {
    call.server.write(listCollectionNames(call).map((name) => dropChange(`${call.db}.${name}`)));
    return { dropped: call.db, ok: 1 };
  },
  insert,
  update,
};
