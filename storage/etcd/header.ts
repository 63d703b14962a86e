import { create } from "@bufbuild/protobuf";
import { type ResponseHeader, ResponseHeaderSchema } from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import { type KeyValue as KeyValueMessage, KeyValueSchema } from "../../api/grpc/generated/etcd/api/mvccpb/kv_pb.js";
import type { KeyValue } from "../store.js";
import type { ValueCodec } from "./types.js";

/** The cluster's only member, with the name of a default single-node etcd. */
export const MEMBER = {
  clusterId: 0xcdf818194e3a8c32n,
  memberId: 0x8e9e05c52164694dn,
  name: "default",
  term: 2n,
} as const;
/** The etcd version that mockube imitates. */
export const ETCD_VERSION = "3.6.8";

export const responseHeader = (revision: number): ResponseHeader =>
  create(ResponseHeaderSchema, {
    clusterId: MEMBER.clusterId,
    memberId: MEMBER.memberId,
    revision: BigInt(revision),
    raftTerm: MEMBER.term,
  });

/** The version of a key. The store does not count changes, so it is 1 for a new key and 2 for a changed one. */
export const keyVersion = ({ created, revision }: KeyValue): bigint => (created === revision ? 1n : 2n);

/** Converts a stored entry to etcd's message. Without a codec, the value is left empty, as for a keys-only request. */
export const toKeyValueMessage = (entry: KeyValue, codec?: ValueCodec): KeyValueMessage =>
  create(KeyValueSchema, {
    key: Buffer.from(entry.key),
    createRevision: BigInt(entry.created),
    modRevision: BigInt(entry.revision),
    version: keyVersion(entry),
    value: codec?.toEtcdValue(entry) ?? new Uint8Array(),
  });
