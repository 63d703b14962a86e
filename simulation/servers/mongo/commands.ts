/**
 * MongoDB's CRUD commands. Their short field names are MongoDB's own: `q` is a filter, `u` an update, and `n` the
 * number of documents inserted, matched or deleted.
 */
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { isAtLeast } from "../versions.js";
import { mayListDatabase } from "./access.js";
import type { MongoCall, MongoHandler } from "./call.js";
import { acceptedVersions, dataRecordChange, findVersionError, readDataRecord, seriesOf } from "./compatibility.js";
import { MongoError, refuse } from "./errors.js";
import { checkFields, isAnything, isBoolean, isCount, isOneOf } from "./fields.js";
import { compileFilter, compileSort, hasOperators } from "./queries.js";
import type { MongoChange } from "./store.js";
import { buildUpsertBase, compileUpdate } from "./updates.js";
import { USER_COMMANDS } from "./users.js";
import { isDocument, long, type MongoDocument, type MongoValue, numericValue } from "./values.js";
import { MongoWriteBatch } from "./write-batch.js";

const VALID_NAMESPACE = /^[^.]+\.[^.$\0][^$\0]*$/;
const MAX_NAMESPACE_BYTES = 255;
/** The collections that a real server fills by itself. */
const INTERNAL_NAMESPACE =
  /^(?:local\.(?:oplog\.|replset\.|system\.|startup_log$)|config\.system\.|admin\.system\.(?:version|keys|users)$)/;

function collectionNamespace({ db, target }: MongoCall): string {
  if (typeof target !== "string") refuse("a collection name that is not a string");
  const namespace = `${db}.${target}`;
  const isValid = VALID_NAMESPACE.test(namespace) && Buffer.byteLength(namespace) <= MAX_NAMESPACE_BYTES;
  if (!isValid || INTERNAL_NAMESPACE.test(namespace)) refuse(`the collection '${namespace}'`);
  return namespace;
}

/** Source: "Implicit Default Write Concern" in MongoDB's manual. */
function defaultWriteConcern({
  version,
  view: { members, majority, lostMembers },
}: MongoCall["server"]): "majority" | 1 {
  // A member that has just been added does not count until it has joined.
  if (!members.some(({ host }) => lostMembers.has(host))) return 1;
  const voters = members.filter(({ arbiterOnly, votes }) => !arbiterOnly && votes > 0);
  const reliesOnArbiters = members.some(({ arbiterOnly }) => arbiterOnly) && voters.length <= majority;
  return Number.parseInt(version, 10) < 5 || reliesOnArbiters ? 1 : "majority";
}

/** Checks what all write commands share. Throws MongoError. */
export function checkWrite({ server, target, command: { writeConcern = {} } }: MongoCall): void {
  if (typeof target === "string" && target.startsWith("system.")) refuse("writing to a system collection");
  if (!isDocument(writeConcern)) return;
  checkFields("a write concern", writeConcern, {
    w: (value) => value === "majority" || (isCount(value) && value !== 0),
    j: isOneOf(true, false, 1, 0),
    wtimeout: isCount,
  });
  const { view, replicaSetName } = server;
  const { w = defaultWriteConcern(server) } = writeConcern;
  if (replicaSetName === undefined) {
    if (Number(w) > 1) throw new MongoError("BadValue", "cannot use 'w' > 1 when a host is not replicated");
    return;
  }
  // A write is sent to the connected members at once, but never waits for the other members.
  const counted = view.members.filter(({ arbiterOnly, votes }) => !arbiterOnly && (w !== "majority" || votes > 0));
  const reachable = counted.filter(({ host }) => host === view.host || view.connectedMembers.has(host));
  const needed = w === "majority" ? Math.min(view.majority, counted.length) : Number(w);
  if (reachable.length < needed) refuse(`waiting for ${needed} members while only ${reachable.length} can be reached`);
}

function find(call: MongoCall, filter: MongoValue): readonly MongoDocument[] {
  const { sort, skip = 0, limit = 0 } = call.command;
  const stored = call.server.store.documentsIn(collectionNamespace(call));
  // The real shell checks the sort order before the server sees the filter.
  const applySort = isDocument(sort) ? compileSort(sort) : undefined;
  const found = [...stored.values()].filter(compileFilter(filter ?? {}));
  const sorted = applySort?.(found) ?? found;
  return sorted.slice(Number(skip), limit === 0 ? undefined : Number(skip) + Number(limit));
}

function insert(call: MongoCall): MongoDocument {
  const batch = new MongoWriteBatch(call.server, collectionNamespace(call));
  let n = 0;
  const errors = batch.run(call.command.documents, call.command, (document) => {
    batch.insert(document);
    n++;
  });
  return { n, ...errors, ok: 1 };
}

function update(call: MongoCall): MongoDocument {
  const batch = new MongoWriteBatch(call.server, collectionNamespace(call));
  let n = 0;
  let nModified = 0;
  const upserted: MongoDocument[] = [];
  const errors = batch.run(call.command.updates, call.command, (statement, index) => {
    checkFields("update", statement, { q: isAnything, u: isAnything, multi: isBoolean, upsert: isBoolean });
    const { q, u, multi, upsert } = statement;
    // The collection remains even if the upsert is invalid or fails.
    if (upsert) batch.createCollection();
    const applyUpdate = compileUpdate(u);
    const found = batch.find(q).slice(0, multi ? undefined : 1);
    if (multi && !hasOperators(u))
      throw new MongoError("FailedToParse", "multi update is not supported for replacement-style update");
    let modified = 0;
    for (const old of found) {
      const document = applyUpdate(old);
      if (JSON.stringify(document) === JSON.stringify(old)) continue;
      batch.replace(document);
      modified++;
    }
    // A statement that fails counts for nothing, even if it has changed some documents.
    n += found.length;
    nModified += modified;
    if (found.length > 0 || !upsert) return;
    const document = applyUpdate(buildUpsertBase(q));
    if (Array.isArray(document._id)) refuse("an upsert with an array as its _id");
    upserted.push({ index, _id: batch.insert(document) });
    n++;
  });
  return { n, ...errors, ...(upserted.length > 0 ? { upserted } : {}), nModified, ok: 1 };
}

function remove(call: MongoCall): MongoDocument {
  const batch = new MongoWriteBatch(call.server, collectionNamespace(call));
  let n = 0;
  const errors = batch.run(call.command.deletes, call.command, (statement) => {
    // The limit is required, and 0 deletes all matching documents.
    checkFields("delete", { limit: null, ...statement }, { q: isAnything, limit: isOneOf(0, 1) });
    const found = batch.find(statement.q).slice(0, Number(numericValue(statement.limit)) || undefined);
    for (const document of found) batch.delete(document);
    n += found.length;
  });
  return { n, ...errors, ok: 1 };
}

const listCollectionNames = ({ server, db }: MongoCall): readonly string[] =>
  [...server.store.collections.keys()]
    .filter((name) => name.startsWith(`${db}.`))
    .map((name) => name.slice(db.length + 1));

/** A change without a key drops the whole collection. */
const dropChange = (collection: string): Omit<MongoChange, "id"> => ({ collection });

const setFeatureCompatibilityVersion: MongoHandler = ({ server, target, command }) => {
  const { knownVersion, store } = server;
  if (knownVersion === undefined) refuse("the version of an image without a tag");
  if (typeof target !== "string") refuse("a version that is not a string");
  const error = findVersionError(knownVersion, target);
  if (error) throw new MongoError("Location4926900", error);
  const needsConfirmation = isAtLeast(knownVersion, "7.0");
  if (!needsConfirmation && "confirm" in command) refuse("the option 'confirm' before MongoDB 7.0");
  if (needsConfirmation && command.confirm !== true)
    throw new MongoError(
      "Location7369100",
      "Please re-run this command with 'confirm: true' to acknowledge this and continue.",
    );
  const record = readDataRecord(store);
  const isToMinorRelease = target !== seriesOf(knownVersion) && target !== acceptedVersions(knownVersion)[0];
  if (isToMinorRelease && target !== record?.version) refuse(`a change to the version ${target}`);
  server.write([dataRecordChange({ ...record, version: target })]);
  return { ok: 1 };
};

export const READ_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  count: (call) => ({ n: find(call, call.command.query).length, ok: 1 }),
  dbStats: (call) => ({
    db: call.db,
    collections: listCollectionNames(call).length,
    note: notSimulatedMessage("the rest"),
    ok: 1,
  }),
  // The first batch holds all results. Cursor ID 0 tells the client that no more follow.
  find: (call) => ({
    cursor: { firstBatch: find(call, call.command.filter), id: long(0), ns: collectionNamespace(call) },
    ok: 1,
  }),
  listCollections: (call) => ({
    cursor: { firstBatch: listCollectionNames(call).map((name) => ({ name, type: "collection" })), id: long(0) },
    ok: 1,
  }),
  listDatabases(call) {
    const names = new Set([
      "admin",
      "config",
      "local",
      ...[...call.server.store.collections.keys()].map((name) => name.split(".")[0]),
    ]);
    return {
      databases: [...names]
        .filter((name) => mayListDatabase(call, name))
        .sort()
        .map((name) => ({ name, empty: false })),
      ok: 1,
    };
  },
};

export const WRITE_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  create(call) {
    if (call.server.store.collections.has(collectionNamespace(call))) {
      if (isAtLeast(call.server.version, "7.0")) return { ok: 1 };
      throw new MongoError("NamespaceExists", `Collection ${collectionNamespace(call)} already exists.`);
    }
    // Create an empty collection by writing the deletion of a nonexistent document. Any change with a key creates its
    // collection.
    call.server.write([{ collection: collectionNamespace(call), key: "" }]);
    return { ok: 1 };
  },
  delete: remove,
  drop(call) {
    const ns = collectionNamespace(call);
    if (!call.server.store.collections.has(ns)) return { ok: 1 };
    call.server.write([dropChange(ns)]);
    return { nIndexesWas: 1, ns, ok: 1 };
  },
  dropDatabase(call) {
    if (call.db === "admin") refuse("dropping the database 'admin'");
    call.server.write(listCollectionNames(call).map((name) => dropChange(`${call.db}.${name}`)));
    return { ok: 1 };
  },
  insert,
  setFeatureCompatibilityVersion,
  update,
  ...USER_COMMANDS,
};
