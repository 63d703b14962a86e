/** Compares EndpointSlices and their endpoints, and describes the writes that change them. */
import type { ApiObject, ObjectMeta } from "../../api/kinds/object.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { dumpSlicePort, type SlicePort, sortByHash } from "../runtime/endpoints/hash.js";
import { HEADLESS_SERVICE_LABEL, isHeadless, LAST_CHANGE_TRIGGER_TIME } from "../runtime/endpoints/pods.js";

export type AddressType = "IPv4" | "IPv6";

/** The writes for the slices of one service. */
export interface SliceChanges {
  readonly create: EndpointSlice[];
  readonly update: EndpointSlice[];
  readonly delete: EndpointSlice[];
}

export const joinChanges = (parts: readonly Partial<SliceChanges>[]): SliceChanges => ({
  create: parts.flatMap((part) => part.create ?? []),
  update: parts.flatMap((part) => part.update ?? []),
  delete: parts.flatMap((part) => part.delete ?? []),
});

export const SERVICE_NAME_LABEL = "kubernetes.io/service-name";
export const MANAGED_BY = "endpointslice.kubernetes.io/managed-by";
const RESERVED_LABELS = new Set([SERVICE_NAME_LABEL, MANAGED_BY, HEADLESS_SERVICE_LABEL]);

/** The key of the Service that a slice belongs to. */
export const serviceKeyOf = ({ metadata: { namespace, labels } }: ApiObject): string =>
  `${namespace}/${labels?.[SERVICE_NAME_LABEL] ?? ""}`;

/** Copies a list, or returns null if it is empty. */
export const nullIfEmpty = <T>(list: readonly T[]): T[] | null => (list.length > 0 ? [...list] : null);
export const endpointsOf = (slice: EndpointSlice): readonly Endpoint[] => slice.endpoints ?? [];

/**
 * Sorts ports by their hashes, which is the order that upstream uses to group slices by port list. Source:
 * NewPortMapKey.
 */
export const sortPorts = (ports: readonly SlicePort[]): SlicePort[] => sortByHash(ports, dumpSlicePort);
/** A map key for a list of ports, independent of their order. */
export const portsKey = (ports: readonly SlicePort[] | null | undefined): string =>
  sortPorts(ports ?? [])
    .map(dumpSlicePort)
    .join();

/** A key that identifies an endpoint. Source: endpointset.go hashEndpoint. */
export const endpointKey = (endpoint: Endpoint): string =>
  JSON.stringify([
    [...(endpoint.addresses ?? [])].sort(),
    endpoint.hostname ?? "",
    endpoint.targetRef?.namespace ?? "",
    endpoint.targetRef?.name ?? "",
  ]);

/** All fields of a reference except its resourceVersion. */
const TARGET_FIELDS = ["kind", "namespace", "name", "uid", "apiVersion", "fieldPath"] as const;

function sameTarget(a: Endpoint["targetRef"], b: Endpoint["targetRef"]): boolean {
  if (!a || !b) return a === b;
  return TARGET_FIELDS.every((field) => (a[field] ?? "") === (b[field] ?? ""));
}

/** Compares the fields that `endpointKey` does not cover, except hints. Source: EndpointsEqualBeyondHash. */
export const sameEndpoint = (a: Endpoint, b: Endpoint): boolean =>
  a.nodeName === b.nodeName &&
  a.zone === b.zone &&
  a.conditions?.ready === b.conditions?.ready &&
  a.conditions?.serving === b.conditions?.serving &&
  a.conditions?.terminating === b.conditions?.terminating &&
  sameTarget(a.targetRef, b.targetRef);

export const sameMap = (a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean =>
  Object.keys(a).length === Object.keys(b).length && Object.keys(a).every((k) => a[k] === b[k]);

const withoutReservedLabels = (labels: Readonly<Record<string, string>> | undefined): Record<string, string> =>
  Object.fromEntries(Object.entries(labels ?? {}).filter(([k]) => !RESERVED_LABELS.has(k)));

/**
 * Builds the labels for a Service's slices, and reports whether the labels of `slice` are outdated. Source:
 * setEndpointSliceLabels.
 */
export function sliceLabels(
  slice: EndpointSlice | undefined,
  service: Service,
  manager: string,
): { labels: Record<string, string>; isOutdated: boolean } {
  const serviceLabels = withoutReservedLabels(service.metadata.labels);
  const labels = {
    ...serviceLabels,
    ...(isHeadless(service) ? { [HEADLESS_SERVICE_LABEL]: "" } : {}),
    [SERVICE_NAME_LABEL]: service.metadata.name ?? "",
    [MANAGED_BY]: manager,
  };
  return {
    labels,
    isOutdated: slice === undefined || !sameMap(withoutReservedLabels(slice.metadata.labels), serviceLabels),
  };
}

/** Builds a new slice for a Service, with no endpoints yet. */
export function newSlice(
  service: Service,
  ports: readonly SlicePort[],
  addressType: AddressType,
  manager: string,
): EndpointSlice {
  const { name = "", namespace, uid = "" } = service.metadata;
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      generateName: `${name}-`,
      namespace,
      labels: sliceLabels(undefined, service, manager).labels,
      ownerReferences: [{ apiVersion: "v1", kind: "Service", name, uid, controller: true, blockOwnerDeletion: true }],
    },
    addressType,
    endpoints: null,
    ports: nullIfEmpty(ports),
  };
}

export const isOwnedBy = (slice: EndpointSlice, service: Service): boolean =>
  (slice.metadata.ownerReferences ?? []).some(
    (owner) => owner.uid === service.metadata.uid && owner.kind === "Service" && owner.apiVersion === "v1",
  );

/** Sets or removes the trigger time annotation. Source: addTriggerTimeAnnotation. */
export function withTriggerTime(slice: EndpointSlice, time: string | undefined): EndpointSlice {
  const { annotations: oldAnnotations, ...metadata } = slice.metadata;
  const { [LAST_CHANGE_TRIGGER_TIME]: _, ...otherAnnotations } = oldAnnotations ?? {};
  const annotations = time ? { ...otherAnnotations, [LAST_CHANGE_TRIGGER_TIME]: time } : otherAnnotations;
  return { ...slice, metadata: Object.keys(annotations).length > 0 ? { ...metadata, annotations } : metadata };
}

/**
 * Returns the slice's name and resourceVersion. An update with this metadata fails if the slice has changed in the
 * meantime.
 */
export const updatePrecondition = ({
  metadata: { name, resourceVersion },
}: EndpointSlice): Pick<ObjectMeta, "name" | "resourceVersion"> => ({
  name,
  ...(resourceVersion ? { resourceVersion } : {}),
});

/**
 * Saves writes by overwriting a slice that would be deleted with one that would be created. Both must have the same
 * address type, and `canReuse` must accept the old slice. Source: Reconciler.finalize.
 */
export function reuseDeletedSlices(changes: SliceChanges, canReuse: (slice: EndpointSlice) => boolean): SliceChanges {
  const create = [...changes.create];
  const update = [...changes.update];
  const notReused: EndpointSlice[] = [];
  for (const old of changes.delete) {
    const replacement = create.at(-1);
    if (replacement && replacement.addressType === old.addressType && canReuse(old)) {
      create.pop();
      update.push({ ...replacement, metadata: { ...replacement.metadata, ...updatePrecondition(old) } });
    } else {
      notReused.push(old);
    }
  }
  return { create, update, delete: notReused };
}

/**
 * Whether a change to a slice requires a sync. A slice's generation increases when its content or labels change, but
 * not when its owner references do. Source: k8s.io/endpointslice/util EndpointSliceTracker.ShouldSync.
 */
export const sliceNeedsSync = ({ metadata }: EndpointSlice, { metadata: old }: EndpointSlice): boolean =>
  metadata.generation !== old.generation || metadata.uid !== old.uid;
