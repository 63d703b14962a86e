/**
 * Reads and writes snapshots in the format of etcdctl and etcdutl. Source: etcd server/storage/mvcc (revision.go),
 * server/storage/schema.
 */
import { createHash } from "node:crypto";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { KeyValueSchema } from "../../api/grpc/generated/etcd/api/mvccpb/kv_pb.js";
import type { Store } from "../store.js";
import { readBolt } from "./bolt/read.js";
import { type BucketEntries, writeBolt } from "./bolt/write.js";
import { MEMBER, toKeyValueMessage } from "./header.js";
import type { ValueCodec } from "./types.js";

/** The version of etcd that uses this data format. */
export const STORAGE_VERSION = "3.6.0";
const CHECKSUM_BYTES = 32;
const SECTOR_BYTES = 512;
/** The length of an encoded revision. The revision of a deletion ("tombstone") has an extra marker byte. */
const REVISION_BYTES = 17;

/** The other buckets of etcd. They are empty in a snapshot of a cluster without users, leases and alarms. */
const EMPTY_BUCKETS = ["alarm", "auth", "authRoles", "authUsers", "cluster", "lease", "members", "members_removed"];

const encodeUint64 = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
};
/** Encodes a revision as `<main>_<sub>`, where both parts are eight-byte integers. */
const revisionKey = (revision: number): Buffer =>
  Buffer.concat([encodeUint64(revision), Buffer.from("_"), encodeUint64(0)]);

/** Writes the current state, without history. */
export function writeSnapshot(store: Store, codec: ValueCodec): Buffer {
  const entries = [...store.list("").entries].sort((a, b) => a.revision - b.revision);
  const keys = entries.map(
    (entry) => [revisionKey(entry.revision), toBinary(KeyValueSchema, toKeyValueMessage(entry, codec))] as const,
  );
  const compacted = revisionKey(store.revision);
  const meta: BucketEntries = [
    ["consistent_index", encodeUint64(store.revision)],
    ["finishedCompactRev", compacted],
    ["scheduledCompactRev", compacted],
    ["storageVersion", Buffer.from(STORAGE_VERSION)],
    ["term", encodeUint64(Number(MEMBER.term))],
  ].map(([name, value]) => [Buffer.from(name), value as Buffer]);
  return writeBolt({ key: keys, meta, ...Object.fromEntries(EMPTY_BUCKETS.map((name) => [name, []])) });
}

export const snapshotChecksum = (file: Uint8Array): Buffer => createHash("sha256").update(file).digest();

interface SnapshotKeyValue {
  readonly key: string;
  readonly value: Buffer;
}

/** Returns the latest value of each key in a snapshot, in write order. Throws if the file is invalid or corrupt. */
export function readSnapshot(file: Buffer): readonly SnapshotKeyValue[] {
  // The database's size is a multiple of 512 bytes, so 32 extra bytes at the end are a checksum. A file that was copied
  // from etcd's data folder has no checksum.
  const hasChecksum = file.length % SECTOR_BYTES === CHECKSUM_BYTES;
  const data = hasChecksum ? file.subarray(0, -CHECKSUM_BYTES) : file;
  if (hasChecksum && !snapshotChecksum(data).equals(file.subarray(-CHECKSUM_BYTES)))
    throw new Error("the snapshot is damaged: its checksum does not match");

  const latestByKey = new Map<string, SnapshotKeyValue>();
  for (const { key: revision, value } of readBolt(data, "key")) {
    const { key: bytes, value: content } = fromBinary(KeyValueSchema, value);
    const key = Buffer.from(bytes).toString();
    latestByKey.delete(key);
    const isTombstone = revision.length !== REVISION_BYTES;
    // An entry with an empty key only advances the revision.
    if (!isTombstone && key !== "") latestByKey.set(key, { key, value: Buffer.from(content) });
  }
  return [...latestByKey.values()];
}
