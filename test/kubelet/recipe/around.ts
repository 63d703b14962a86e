/** A pod's surroundings that tests can change. */

import { posix } from "node:path";
import type { Container } from "../../../api/kinds/schema/api/core.v1.js";
import type { Node, Pod } from "../../../client/api.js";
import { hasUserPath } from "../../../client/disks/disk-identity.js";
import type { Mount, VolumeFile } from "../../../containers/contract/index.js";
import { buildLaunchConfig } from "../../../kubelet/launch-config/index.js";
import type { LaunchConfig, PodEnvironment } from "../../../kubelet/launch-config/pod-environment.js";
import { takeStartSnapshot } from "../../../kubelet/launch-config/start.js";
import type { StoredService } from "../../../kubelet/network/endpoints.js";
import type { ContainerRecord } from "../../../kubelet/pod/records.js";
import type { ConfigObject } from "../../../kubelet/pod/start-inputs.js";

const POD: Pod = {
  metadata: {
    name: "web-0",
    namespace: "shop",
    uid: "uid-0",
    labels: { app: "web", tier: "a\nb" },
    annotations: { note: "é" },
  },
  spec: { nodeName: "node-1", serviceAccountName: "robot", containers: [] },
  status: {
    hostIP: "172.18.0.2",
    hostIPs: [{ ip: "172.18.0.2" }],
    podIP: "10.244.0.7",
    podIPs: [{ ip: "10.244.0.7" }],
  },
};

export interface Around extends PodEnvironment {
  /** By kind and name: `Secret/keys`. */
  readonly objects: Map<string, ConfigObject>;
  now: Pod;
  services(): readonly StoredService[];
  list: readonly StoredService[];
}

const NODE: Node = {
  metadata: { name: "node-1" },
  spec: {},
  status: { allocatable: { cpu: "3920m", memory: "7Gi", "ephemeral-storage": "90Gi" } },
};

const wholeDisk = (folder: string) => ({ disk: folder, folder });

export function podEnv(pod: Pod, more: Partial<PodEnvironment> = {}): Around {
  const objects = new Map<string, ConfigObject>();
  return {
    objects,
    now: pod,
    list: [],
    pod() {
      return this.now;
    },
    services() {
      return this.list;
    },
    configObject: (kind, name) => objects.get(`${kind}/${name}`),
    mountedConfigObject: (kind, name) => objects.get(`${kind}/${name}`),
    node: () => NODE,
    volumeOf: () => undefined,
    csiDriver: () => undefined,
    deviceClaim: () => undefined,
    dns: { address: "10.96.0.10", domain: "cluster.local" },
    folders: {
      path: (of, name) => `/state/${of}s/${name}`,
      hostPath: posix.join,
      ofVolume: (volume) => (hasUserPath(volume) ? undefined : wholeDisk(`/state/volumes/${volume.metadata.name}`)),
      ofInlineVolume: (source) => source.nfs && wholeDisk("/state/volumes/export"),
      read: () => undefined,
      contains: () => true,
      exists: () => true,
    },
    ...more,
  };
}

/** The web pod with one container, and overrides for its spec and metadata. */
export const podWith = (container: object, spec: object = {}, metadata: object = {}): Pod => ({
  ...POD,
  metadata: { ...POD.metadata, ...metadata },
  spec: { ...POD.spec, ...spec, containers: [{ name: "c", image: "nginx", ...container }] },
});

/** Starts a pod's container, by default the first. Returns a function that builds its recipe lazily. */
export function start(
  pod: Pod,
  environment: PodEnvironment = podEnv(pod),
  more: Partial<ContainerRecord> = {},
): () => LaunchConfig {
  const c = { spec: pod.spec.containers[0], ...more } as ContainerRecord;
  const container = c.spec as Container;
  const kept = takeStartSnapshot(pod, container, environment);
  return () => buildLaunchConfig(c, container, kept, environment);
}

/** The only container's mount at a path. */
export function mountAt(launchConfig: LaunchConfig, path: string): Mount {
  const mount = launchConfig.mounts.find((m) => m.path === path);
  if (!mount) throw new Error(`nothing is mounted at ${path}`);
  return mount;
}

export function filesAt(launchConfig: LaunchConfig, path: string): readonly VolumeFile[] {
  const { source } = mountAt(launchConfig, path);
  if (source.kind !== "files") throw new Error(`${path} is a ${source.kind}`);
  return source.files();
}

export function textAt(launchConfig: LaunchConfig, path: string): string {
  const { source } = mountAt(launchConfig, path);
  if (source.kind !== "file") throw new Error(`${path} is a ${source.kind}`);
  return source.content();
}

export const base64 = (text: string): string => Buffer.from(text).toString("base64");
