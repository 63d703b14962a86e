/** Serves etcd's API for a store, for users who want to see the stored data, and for backups. */
import type { Socket } from "node:net";
import { createGrpcInjector, type GrpcTls } from "../../api/grpc/server.js";
import { createKvService } from "./kv.js";
import { createClusterService, createMaintenanceService } from "./maintenance.js";
import type { EtcdOptions } from "./types.js";
import { createWatchHandler } from "./watch.js";

export { invalidValueError } from "./errors.js";
export { readSnapshot } from "./snapshot.js";
export type { ValueCodec } from "./types.js";

/** Creates the etcd server. Clients must authenticate with a certificate. */
export const createEtcd = (
  options: EtcdOptions & { readonly tls: GrpcTls },
): { accept(socket: Socket): void; stop(): void } =>
  createGrpcInjector({
    services: [
      createKvService(options),
      createWatchHandler(options),
      createClusterService(options),
      createMaintenanceService(options),
    ],
    isServing: () => true,
    tls: options.tls,
  });
