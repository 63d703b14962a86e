/**
 * The priorities of the server's own groups and versions in discovery. Source:
 * pkg/controlplane/apiserver/aggregator.go, cmd/kube-apiserver/app/aggregator.go.
 */
import type { Release } from "../releases/types.js";

/** The priority of a group among groups, and of a version within its group; higher comes first. */
export interface Priority {
  readonly group: number;
  readonly version: number;
}

const GROUPS: Readonly<Record<string, number>> = {
  "": 18000,
  apps: 17800,
  "events.k8s.io": 17750,
  "authentication.k8s.io": 17700,
  "authorization.k8s.io": 17600,
  autoscaling: 17500,
  batch: 17400,
  "certificates.k8s.io": 17300,
  "networking.k8s.io": 17200,
  policy: 17100,
  "rbac.authorization.k8s.io": 17000,
  "storage.k8s.io": 16800,
  "apiextensions.k8s.io": 16700,
  "admissionregistration.k8s.io": 16700,
  "scheduling.k8s.io": 16600,
  "coordination.k8s.io": 16500,
  "node.k8s.io": 16300,
  "discovery.k8s.io": 16200,
  "resource.k8s.io": 16200,
  "flowcontrol.apiserver.k8s.io": 16100,
  "storagemigration.k8s.io": 15800,
  // This priority comes from metrics-server's manifests.
  "metrics.k8s.io": 100,
};

const DEFAULT_VERSION_PRIORITY = 15;

/** Overrides of the default version priority. Most groups have a single version and need none. */
const VERSIONS: Readonly<Record<string, number>> = {
  "/v1": 1,
  "autoscaling/v2": 30,
  "resource.k8s.io/v1": 21,
  "flowcontrol.apiserver.k8s.io/v1": 21,
  "metrics.k8s.io/v1beta1": 100,
};

/** Custom kinds come last, and their versions are sorted by name. Source: crdregistration_controller.go. */
export const CUSTOM_PRIORITY: Priority = { group: 1000, version: 100 };

/**
 * Returns a built-in group version's priority. Returns undefined for custom groups and for apiregistration.k8s.io,
 * which always sorts first.
 */
export function builtInPriority(group: string, version: string, release?: Release): Priority | undefined {
  if (group === "storagemigration.k8s.io" && release?.features.StorageVersionMigrator === false) return undefined;
  if (!Object.hasOwn(GROUPS, group)) return undefined;
  return { group: GROUPS[group], version: VERSIONS[`${group}/${version}`] ?? DEFAULT_VERSION_PRIORITY };
}
