/** The objects that the actions create. There are few names, so that random actions often meet on one object. */
import type { ResourceRef } from "../../cluster/index.js";
import type { ExpectedWorkload } from "./model.js";

export const NAMESPACES = ["default", "team"];
export const NODES = ["node-0", "node-1", "node-2"];
export const IMAGES = ["nginx:1.27", "nginx:1.28"];
export const SERVICE_TYPES = ["headless", "headless-unready", "cluster-ip"];

/** Where pods mount their claim and their emptyDir. */
export const CLAIM_PATH = "/data";
export const EMPTY_DIR_PATH = "/scratch";

interface WorkloadType {
  readonly kind: "StatefulSet" | "Deployment" | "DaemonSet";
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly podSpec?: object;
  readonly container?: object;
}

export const WORKLOADS: Readonly<Record<string, WorkloadType>> = {
  db: {
    kind: "StatefulSet",
    container: { readinessProbe: { httpGet: { port: 80 }, initialDelaySeconds: 2, periodSeconds: 30 } },
  },
  cache: {
    kind: "StatefulSet",
    spec: {
      podManagementPolicy: "Parallel",
      minReadySeconds: 5,
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Delete" },
    },
  },
  web: { kind: "Deployment" },
  api: {
    kind: "Deployment",
    spec: { minReadySeconds: 5, strategy: { type: "Recreate" } },
    podSpec: { initContainers: [{ name: "init", image: "busybox", command: ["sleep", "2"] }] },
  },
  agent: { kind: "DaemonSet" },
};

export const core = (resource: string): ResourceRef => ({ group: "", version: "v1", resource });
export const workloadResource = (name: string): ResourceRef => ({
  group: "apps",
  version: "v1",
  resource: `${WORKLOADS[name].kind.toLowerCase()}s`,
});

export function workloadManifest({ namespace, name, replicas, image }: ExpectedWorkload) {
  const { kind, spec, podSpec, container } = WORKLOADS[name];
  const labels = { app: name };
  const volumeMounts = [
    { name: "scratch", mountPath: EMPTY_DIR_PATH },
    ...(kind === "StatefulSet" ? [{ name: "data", mountPath: CLAIM_PATH }] : []),
  ];
  const template = {
    metadata: { labels },
    spec: {
      containers: [{ name: "main", image, volumeMounts, ...container }],
      volumes: [{ name: "scratch", emptyDir: {} }],
      ...podSpec,
    },
  };
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const specOfKind = {
    StatefulSet: { replicas, serviceName: name, volumeClaimTemplates: [claim] },
    Deployment: { replicas },
    DaemonSet: {},
  }[kind];
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { namespace, name },
    spec: { selector: { matchLabels: labels }, template, ...specOfKind, ...spec },
  };
}

/** A Service for the workload of the same name. */
export const serviceManifest = (namespace: string, name: string, type: string) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { namespace, name },
  spec: {
    selector: { app: name },
    ports: [{ name: "http", port: 80 }],
    ...(type !== "cluster-ip" && { clusterIP: "None", publishNotReadyAddresses: type === "headless-unready" }),
  },
});
