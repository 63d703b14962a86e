/** Serves etcd's API for a store, for users who want to see the stored data, and for backups. */
import type { Socket } from "node:net";
import { type GrpcTls, takeGrpc } from "../grpc/server.js";
import { keysAndValues } from "./kv.js";
import { maintain, members } from "./maintenance.js";
import type { EtcdOptions } from "./types.js";
import { watchKeys } from "./watch.js";

export { notAnObject } from "./errors.js";
export { readSnapshot } from "./snapshot.js";
export type { ValueCodec as Contents } from "./types.js";

/** Handles the connections of clients, which must show a certificate. */
export const createEtcd = (options: EtcdOptions & { readonly tls: GrpcTls }): { enter(socket: Socket): void; stop(): void } =>
  takeGrpc({
    services: [keysAndValues(options), watchKeys(options), members(options), maintain(options)],
    serving: () => true,
    tls: options.tls,
  });
