import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject, OwnerReference } from "../../../api/kinds/object.js";
import type { CustomResourceDefinition } from "../../../api/kinds/schema/api/apiextensions.v1.js";
import { isBuiltIn } from "./groups.js";

/**
 * Kinds that others need, in about the order in which Helm installs them (pkg/release/util/kind_sorter.go). Quotas,
 * policies and webhooks come last, after custom objects, so that they do not check the objects before them.
 */
const FIRST = [
  "CustomResourceDefinition",
  "Namespace",
  "PriorityClass",
  "RuntimeClass",
  "NetworkPolicy",
  "LimitRange",
  "PodDisruptionBudget",
  "ClusterRole",
  "ClusterRoleBinding",
  "Role",
  "RoleBinding",
  "ServiceAccount",
  "Secret",
  "ConfigMap",
  "CSIDriver",
  "StorageClass",
  "Node",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "ServiceCIDR",
  "Service",
];
const LAST = [
  "ResourceQuota",
  "IngressClass",
  "Ingress",
  "APIService",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionPolicyBinding",
  "MutatingAdmissionPolicy",
  "MutatingAdmissionPolicyBinding",
  "MutatingWebhookConfiguration",
  "ValidatingWebhookConfiguration",
];
const WORKLOADS = [
  "DaemonSet",
  "Pod",
  "ReplicationController",
  "ReplicaSet",
  "Deployment",
  "HorizontalPodAutoscaler",
  "StatefulSet",
  "Job",
  "CronJob",
];

const RANKS = new Map([...FIRST, ...WORKLOADS, "", ...LAST].map((kind, rank) => [kind, rank]));
const OTHERS = RANKS.get("") as number;

const installRank = ({ apiVersion, kind = "" }: ApiObject): number =>
  isBuiltIn(apiVersion) ? (RANKS.get(kind) ?? OTHERS) : OTHERS;

export const isCrd = (object: ApiObject): object is CustomResourceDefinition =>
  object.kind === "CustomResourceDefinition" && groupOf(object.apiVersion) === "apiextensions.k8s.io";

/**
 * Sorts objects into an order in which they can be created: definitions, namespaces, kinds that others refer to, then
 * the rest, and owners before their dependents. Otherwise the order stays.
 */
export function sortByInstallOrder<T extends { readonly object: ApiObject }>(found: readonly T[]): T[] {
  const sorted = found.toSorted((a, b) => installRank(a.object) - installRank(b.object));
  const places = new Map(sorted.map((item) => [objectIdentity(item.object, item.object.metadata.namespace), item]));
  const placed = new Set<T>();
  const place = (item: T): void => {
    const waiting = [item];
    const met = new Set<T>();
    // owners can have owners themselves
    for (let next = waiting.at(-1); next; next = waiting.at(-1)) {
      const owners: readonly OwnerReference[] =
        placed.has(next) || met.has(next) ? [] : (next.object.metadata.ownerReferences ?? []);
      met.add(next);
      const missing = owners
        .map((owner) => findOwner(places, owner, next.object))
        .filter((owner) => owner !== undefined && !placed.has(owner) && !met.has(owner));
      if (missing.length > 0) waiting.push(...(missing as T[]));
      else placed.add(waiting.pop() as T);
    }
  };
  for (const item of sorted) place(item);
  return [...placed];
}

function findOwner<T>(places: ReadonlyMap<string, T>, owner: OwnerReference, { metadata }: ApiObject): T | undefined {
  const as = { ...owner, metadata: { name: owner.name } };
  return places.get(objectIdentity(as, metadata.namespace)) ?? places.get(objectIdentity(as, undefined));
}

/** Identifies an object without its uid, by group, kind, namespace and name. */
export const objectIdentity = ({ apiVersion, kind, metadata }: ApiObject, namespace = ""): string =>
  `${groupOf(apiVersion)}/${kind}/${namespace}/${metadata.name}`;
