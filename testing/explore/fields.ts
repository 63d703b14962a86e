/** Reduces objects to the fields that two correct runs of an operator have in common. Everything here is pure. */
import { isObject } from "../../api/kinds/go-fmt.js";
import type { InterceptedWrite } from "../../cluster/index.js";

export type WrittenObject = NonNullable<InterceptedWrite["after"]>;
export type WrittenKind = Pick<InterceptedWrite, "kind" | "isCustom">;
/** Values as JSON, by paths such as `spec.containers[db].image`. */
type FlatFields = Map<string, string>;
/** Whether the user ignores a field of a kind. The path `""` stands for the whole kind. */
export type IsIgnored = (kind: string, path: string) => boolean;

export const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| ?[+-]\d\d:?\d\d( [A-Z]+)?)?/g;
/** A Unix time, or a time as it is written in a name, such as `20300101-120000`. */
export const COMPACT_TIME = /(?<![a-z\d])(1\d{9}(\d{3}){0,3}|20\d\d-?[01]\d-?[0-3]\d([-t]?\d\d){2,3}z?)(?![a-z\d])/gi;
const UID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;

export const withPlaceholders = (text: string): string => text.replace(TIME, "<time>").replace(UID, "<uid>");
export const isTimeValue = (json = ""): boolean => json.length < 50 && json.replace(TIME, "") === '""';

export function compileIgnored(patterns: readonly string[]): IsIgnored {
  const rules = patterns.map((pattern) => {
    const [, kind, field] = /^(?:([A-Z]\w*)(?::|$))?(.*)$/s.exec(pattern) ?? [];
    return { kind, field };
  });
  const isWithin = (path: string, field: string): boolean =>
    field === "" || path === field || path.startsWith(`${field}.`) || path.startsWith(`${field}[`);
  return (kind, path) => rules.some((rule) => (rule.kind ?? kind) === kind && isWithin(path, rule.field));
}

/** Keys a list by its items' types or names if they are unique, so that their order does not matter. */
function listKeys(items: readonly unknown[], path: string): unknown[] {
  if (path === "metadata.finalizers") return [...items];
  for (const field of ["name", "type"]) {
    const keys = items.map((item) => (isObject(item) ? item[field] : undefined));
    if (keys.every((key) => typeof key === "string") && new Set(keys).size === keys.length) return keys;
  }
  return [...items.keys()];
}

const BOOKKEEPING =
  /^(apiVersion|kind|metadata\.(name|namespace|uid|managedFields|generation|creationTimestamp|deletion\w+))$|^(?!.*template\.metadata\.).*resourceVersion$/i;

export function flattenFields(value: unknown, path = "", fields: FlatFields = new Map()): FlatFields {
  if (value === undefined || value === null || BOOKKEEPING.test(path)) return fields;
  if (Array.isArray(value)) {
    for (const [i, key] of listKeys(value, path).entries()) flattenFields(value[i], `${path}[${key}]`, fields);
  } else if (isObject(value)) {
    // In a list, an empty item can have a meaning, such as a NetworkPolicy rule that allows everything.
    if (path.endsWith("]") && Object.keys(value).length === 0) fields.set(path, "{}");
    for (const [key, item] of Object.entries(value)) flattenFields(item, path ? `${path}.${key}` : key, fields);
  } else fields.set(path, typeof value === "string" ? JSON.stringify(value) : String(value));
  return fields;
}

export const differingPaths = (a: FlatFields, b: FlatFields): string[] =>
  [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path)).sort();

const controllerKind = ({ metadata }: WrittenObject): string =>
  metadata.ownerReferences?.find(({ controller }) => controller)?.kind ?? "";

/** A StatefulSet's pods have a `generateName` too, although their names are fixed. */
export const hasGeneratedName = ({ metadata }: WrittenObject): boolean =>
  Boolean(metadata.generateName) && !metadata.labels?.["statefulset.kubernetes.io/pod-name"];

const DERIVED_KINDS = new Set([
  "ControllerRevision",
  "Endpoints",
  "EndpointSlice",
  "IPAddress",
  "Node",
  "PersistentVolume",
  "VolumeAttachment",
]);

/** Whether Kubernetes maintains such objects by itself, with names or contents that depend on chance. */
export const isDerived = ({ kind, isCustom }: WrittenKind): boolean => !isCustom && DERIVED_KINDS.has(kind);

/** Whether this is a revision or a pod of a workload, whose name depends on chance. Its owner is compared instead. */
export const isInterchangeable = ({ kind }: WrittenKind, object: WrittenObject): boolean =>
  ["Pod", "ReplicaSet", "Job"].includes(kind) &&
  ["Deployment", "ReplicaSet", "DaemonSet", "Job", "CronJob"].includes(controllerKind(object));

export const isPodReady = ({ status }: WrittenObject): boolean =>
  status?.phase === "Succeeded" || flattenFields(status?.conditions).get("[Ready].status") === '"True"';

function reduceBuiltIn(kind: string, object: WrittenObject): object {
  const { spec = {}, status = {} } = object;
  switch (kind) {
    case "Pod":
      return { ...object, status: { ready: isPodReady(object) } };
    case "PersistentVolumeClaim":
      return { ...object, status: { phase: status.phase, capacity: status.capacity } };
    case "StatefulSet":
    case "Deployment":
    case "DaemonSet": {
      const wanted = spec.replicas ?? status.desiredNumberScheduled;
      const ready = (status.readyReplicas ?? status.numberReady ?? 0) === wanted;
      const updated = (status.updatedReplicas ?? status.updatedNumberScheduled ?? 0) === wanted;
      return { ...object, status: { ready, updated } };
    }
    case "CronJob":
    case "Service":
    case "Node":
      return { ...object, status: undefined };
    default:
      return object;
  }
}

const CONDITION_DETAIL = /conditions\[[^\]]*\]\.(?!status$|observedGeneration$)/;
const REVISION =
  /^metadata\.(labels\.controller-revision-hash|annotations\.(deployment\.kubernetes\.io\/revision|deprecated\.daemonset\.template\.generation))$/;
/** The fields that Kubernetes fills in, by chance or with its own bookkeeping, unless the operator sets them. */
const ASSIGNED: Readonly<Record<string, RegExp | undefined>> = {
  Service: /^spec\.(clusterIP|healthCheckNodePort|ports\[.*\]\.nodePort)/,
  Pod: /^spec\.nodeName$|^metadata\.labels\.topology\.kubernetes\.io\//,
  PersistentVolumeClaim: /^spec\.volumeName$|^metadata\.annotations\.(pv|volume)\.(\w+\.)?kubernetes\.io\//,
};
const TOKEN_VOLUME = /kube-api-access-\w{5}\b/g;

/** Returns the fields that a write sets or removes, without the addresses and ports that the API server allocates for it. */
export function findWrittenPaths({ kind, isCustom, before, after }: InterceptedWrite): string[] {
  if (!after || isCustom) return [];
  // The API server sets the status of a new object.
  const paths = differingPaths(flattenFields(before), flattenFields(before ? after : { ...after, status: undefined }));
  if (kind !== "Service") return paths;
  const managed = JSON.stringify(after.metadata.managedFields ?? []);
  return paths.filter((path) => !ASSIGNED.Service?.test(path) || managed.includes(`"f:${path.split(".").at(-1)}"`));
}

/** `written` has the fields that the operator has written, which are compared even where Kubernetes maintains the rest. */
export function comparableFields(
  { kind, isCustom }: WrittenKind,
  original: WrittenObject | undefined,
  written: ReadonlySet<string>,
): FlatFields {
  if (!original) return new Map();
  const object: WrittenObject =
    kind === "Pod" ? JSON.parse(JSON.stringify(original).replace(TOKEN_VOLUME, "kube-api-access")) : original;
  const fields = flattenFields(isCustom ? object : reduceBuiltIn(kind, object));
  for (const [path, value] of flattenFields(object.status, "status")) if (written.has(path)) fields.set(path, value);
  for (const [path, value] of fields) {
    const isNoise =
      (path.startsWith("status.") && CONDITION_DETAIL.test(path)) ||
      REVISION.test(path) ||
      (!isCustom && ASSIGNED[kind]?.test(path) && value !== '"None"' && !written.has(path)) ||
      (path.startsWith("metadata.annotations.") && isTimeValue(value));
    if (isNoise) fields.delete(path);
    else if (path.endsWith(".observedGeneration"))
      fields.set(path, value === String(object.metadata.generation) ? "current" : "outdated");
  }
  return fields;
}
