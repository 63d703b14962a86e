import { once } from "node:events";
import { Cluster, Maintenance } from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import { type GrpcHandler, type GrpcService, implementService } from "../../api/grpc/service.js";
import { asEtcdError } from "./errors.js";
import { ETCD_VERSION, MEMBER, responseHeader } from "./header.js";
import { unaryHandler } from "./kv.js";
import { STORAGE_VERSION, snapshotChecksum, writeSnapshot } from "./snapshot.js";
import type { EtcdOptions } from "./types.js";

/** Source: etcdserver/api/v3rpc/maintenance.go snapshotSendBufferSize. */
const SNAPSHOT_CHUNK_BYTES = 32 * 1024;
/** etcd's default backend quota. Source: server/storage/quota.go DefaultQuotaBytes. */
const QUOTA_BYTES = 2n * 1024n ** 3n;

export function createMaintenanceService({ store, codec, dbSizeBytes }: EtcdOptions): GrpcService {
  const header = () => responseHeader(store.revision);
  const snapshot: GrpcHandler<typeof Maintenance.method.snapshot> = async (call) => {
    try {
      const file = writeSnapshot(store, codec);
      const snapshotHeader = header();
      const send = async (blob: Buffer, remaining: number): Promise<void> => {
        const piece = { header: snapshotHeader, blob, remainingBytes: BigInt(remaining), version: STORAGE_VERSION };
        const hasRoom = call.write(piece);
        if (!hasRoom && !call.cancelled) await Promise.race([once(call, "drain"), once(call, "cancelled")]);
      };

      for (let offset = 0; offset < file.length && !call.cancelled; offset += SNAPSHOT_CHUNK_BYTES) {
        const end = Math.min(offset + SNAPSHOT_CHUNK_BYTES, file.length);
        await send(file.subarray(offset, end), file.length - end);
      }
      await send(snapshotChecksum(file), 0);
      call.end();
    } catch (error) {
      if (!call.cancelled) call.emit("error", asEtcdError(error));
    }
  };

  return implementService(Maintenance, {
    // Never report alarms. etcd raises them for an exhausted quota or a corrupt member.
    alarm: unaryHandler(() => ({ header: header() })),
    defragment: unaryHandler(() => ({ header: header() })),
    status: unaryHandler(() => {
      const bytes = BigInt(dbSizeBytes());
      const index = BigInt(store.revision);
      return {
        header: header(),
        version: ETCD_VERSION,
        dbSize: bytes,
        dbSizeInUse: bytes,
        leader: MEMBER.memberId,
        raftIndex: index,
        raftAppliedIndex: index,
        raftTerm: MEMBER.term,
        storageVersion: STORAGE_VERSION,
        dbSizeQuota: QUOTA_BYTES,
      };
    }),
    snapshot,
  });
}

export const createClusterService = ({ store, url }: EtcdOptions): GrpcService =>
  implementService(Cluster, {
    memberList: unaryHandler(() => {
      const member = {
        ID: MEMBER.memberId,
        name: MEMBER.name,
        peerURLs: ["http://localhost:2380"],
        clientURLs: [url()],
      };
      return { header: responseHeader(store.revision), members: [member] };
    }),
  });
