/**
 * Allocates the cluster IPs and node ports of Services. A Service and the IPAddress of its cluster IP are written in
 * one commit, so a crash cannot separate them, and two Services never get the same address.
 */
import {
  initIPFamilies,
  needsHealthCheckNodePort,
  needsNodePort,
  normalizeClusterIPs,
  patchAllocatedValues,
} from "../../../api/kinds/core/service/index.js";
import type { PartialServiceSpec } from "../../../api/kinds/core/service/types.js";
import { apiVersionOf, type Kind, storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import { addressName, buildIPAddress } from "../../../api/kinds/networking/ipaddress/allocation.js";
import type { ManagedFieldsEntry } from "../../../api/kinds/object.js";
import { SERVICE_CIDRS, SERVICES } from "../../../api/kinds/resources.js";
import type { Service } from "../../../api/kinds/schema/api/core.v1.js";
import type { IPAddress, ServiceCIDR } from "../../../api/kinds/schema/api/networking.v1.js";
import { invalid as invalidField, quote } from "../../../api/machinery/field.js";
import { bareInternalError, internalError, invalid } from "../../errors.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { lookupObjects } from "../admission/lookup.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { DecisionServices, RequestContext } from "../contracts/types.js";
import { remove } from "../verbs/delete.js";
import { commitInTransaction } from "../write/commit.js";
import { trackUpdate } from "../write/managed-fields.js";
import { NodePortPool, type PortRange, planNodePortClaims } from "./node-ports.js";
import {
  type AddressRange,
  ALLOCATOR_NOT_READY_MESSAGE,
  ALREADY_ALLOCATED_MESSAGE,
  addressRanges,
  ipv4ToNumber,
  MISMATCHED_NETWORK_MESSAGE,
  notInRange,
  pickFreeAddress,
  rangeContains,
} from "./service-ips.js";

/** The ranges from which Services get cluster IPs and node ports. */
export interface ServiceRanges {
  /** IPv4 CIDR of the ServiceCIDR that a cluster begins with. */
  readonly clusterIPs: string;
  readonly nodePorts: PortRange;
}
export const DEFAULT_SERVICE_RANGES: ServiceRanges = { clusterIPs: "10.96.0.0/16", nodePorts: [30000, 32767] };
/** The ServiceCIDR that a cluster begins with. */
const DEFAULT_SERVICE_CIDR = "kubernetes";

const SERVICE_KIND = { group: "", kind: "Service" };

const findIpAddressKind = ({ kinds }: DecisionServices): Kind | undefined =>
  kinds.find("networking.k8s.io", "v1", "ipaddresses");

/**
 * Allocates cluster IPs, node ports and IP families (single-stack IPv4). An address is in use if it has an IPAddress
 * object, and a port if a Service lists it. Source: pkg/registry/core/service/storage (alloc.go, storage.go).
 */
export function servicesHook(ranges: ServiceRanges = DEFAULT_SERVICE_RANGES): ResourceHook<Service> {
  const writeAddress = createIpAddressWriter();
  return {
    restoreHiddenFields: withTrafficPolicy,
    beginCreate(object, ctx, services) {
      normalizeClusterIPs(object);
      const allocation = new ServiceAllocation(ranges, services, object, ctx);
      allocation.initFamilies(undefined);
      allocation.allocateClusterIP();
      if (hasNodePorts(allocation.spec)) allocation.createNodePorts();
      if (needsHealthCheckNodePort(allocation.spec)) allocation.allocateHealthCheckPort();
      hideTrafficPolicy(object);
    },
    beginUpdate(object, old, subresource, ctx, services) {
      if (subresource) return;
      patchAllocatedValues(object, old);
      normalizeClusterIPs(object, old);
      const allocation = new ServiceAllocation(ranges, services, object, ctx);
      allocation.initFamilies(old);
      if (old.spec?.type === "ExternalName" && object.spec?.type !== "ExternalName") allocation.allocateClusterIP();
      const oldSpec = old.spec ?? {};
      if (hasNodePorts(allocation.spec)) allocation.updateNodePorts(oldSpec);
      // Source: updateHealthCheckNodePort.
      if (needsHealthCheckNodePort(allocation.spec) && !needsHealthCheckNodePort(oldSpec))
        allocation.allocateHealthCheckPort();
      hideTrafficPolicy(object);
    },
    writeRelated(old, service, services) {
      const kind = findIpAddressKind(services);
      if (!kind) return;
      const oldAddresses = getClusterIPs(old);
      const newAddresses = getClusterIPs(service);
      for (const address of newAddresses)
        if (!oldAddresses.includes(address)) writeAddress(kind, address, service as Service, services);
      for (const address of oldAddresses)
        if (!newAddresses.includes(address)) releaseIpAddress(kind, address, services);
    },
    // Older Kubernetes versions delete the Endpoints together with the Service (storage.afterDelete). Otherwise, the
    // Service could be recreated before the endpoints controller notices the deletion.
    async afterDelete({ metadata: { namespace = "", name = "" } }, ctx, services) {
      const kind = services.kinds.find("", "v1", "endpoints");
      if (!kind || services.kinds.release.features.ServiceDeletionKeepsEndpoints) return;
      await remove(services, ctx, { kind, namespace, name, subresource: "" }, {}).catch(() => {});
    },
  };
}

/**
 * Hides internalTrafficPolicy on ExternalName Services, where it has no effect. Invalid values are kept for validation
 * to report. Source: storage.defaultOnReadInternalTrafficPolicy.
 */
function hideTrafficPolicy({ spec }: Service): void {
  if (spec?.type === "ExternalName" && ["Cluster", "Local"].includes(spec.internalTrafficPolicy ?? ""))
    spec.internalTrafficPolicy = undefined;
}

/**
 * Restores the hidden internalTrafficPolicy of an ExternalName Service before an update. Upstream stores the field but
 * omits it from reads. A client's next PUT therefore lacks the field, which removes both the field and its entry in
 * managedFields. Source: storage.defaultOnReadInternalTrafficPolicy.
 */
function withTrafficPolicy(current: Service): Service {
  const { spec, metadata } = current;
  if (spec?.type !== "ExternalName" || !metadata.managedFields?.some(({ fieldsV1 }) => ownsTrafficPolicy(fieldsV1)))
    return current;
  return { ...current, spec: { ...spec, internalTrafficPolicy: "Cluster" } };
}

const ownsTrafficPolicy = (fields: ManagedFieldsEntry["fieldsV1"]): boolean =>
  Object.hasOwn(fields?.["f:spec"] ?? {}, "f:internalTrafficPolicy");

/** Returns the addresses a Service holds; none for headless and external ones. */
function getClusterIPs(service: Service | undefined): readonly string[] {
  const spec: PartialServiceSpec = service?.spec ?? {};
  if (spec.type === "ExternalName" || spec.clusterIPs?.[0] === "None") return [];
  return (spec.clusterIPs ?? []).filter((address) => address !== "");
}

/** The identity under which the API server itself writes IPAddress objects. */
const LOOPBACK = {
  user: { name: "system:apiserver", groups: ["system:masters"] },
  userAgent: "kube-apiserver",
  fieldManager: "kube-apiserver",
};

type IpAddressWriter = (kind: Kind, address: string, service: Service, services: DecisionServices) => void;

/** Computes the API server's managedFields entry for a new IPAddress, without its time. */
function computeManagerEntry(
  kind: Kind,
  { metadata, spec }: IPAddress,
  services: DecisionServices,
): Omit<ManagedFieldsEntry, "time"> {
  const ctx: RequestContext = { ...LOOPBACK, dryRun: false, fieldValidation: "Ignore", warn: () => {} };
  const tracked = trackUpdate(services, ctx, { kind, subresource: "" }, undefined, {
    metadata: { ...metadata },
    spec,
  });
  const { time: _, ...entry } = tracked.metadata.managedFields?.[0] ?? {};
  return entry;
}

/** Returns a function that creates IPAddress objects. Their managedFields are computed once and reused. */
function createIpAddressWriter(): IpAddressWriter {
  let cachedManagerEntry: Omit<ManagedFieldsEntry, "time"> | undefined;
  return (kind, address, service, services) => {
    const { metadata, spec } = buildIPAddress(address, service);
    commitInTransaction(services, kind, storageKey(kind, "", metadata.name ?? ""), (current) => {
      if (current) return { action: "none", object: current };

      const time = formatTimestamp(services.now());
      cachedManagerEntry ??= computeManagerEntry(kind, { metadata, spec }, services);
      const { name, labels } = metadata;
      const { manager, operation, apiVersion, ...rest } = cachedManagerEntry;
      const managedFields = [{ manager, operation, apiVersion, time, ...rest }];
      // The fields are in Go's order, so the object is already canonical.
      const object: IPAddress = {
        kind: kind.kind,
        apiVersion: apiVersionOf(kind),
        metadata: { name, uid: services.uid(), creationTimestamp: time, labels, managedFields },
        spec,
      };
      return { action: "put", object };
    });
  };
}

/** Deletes an IPAddress. If it has finalizers, sets its deletionTimestamp instead. */
function releaseIpAddress(kind: Kind, address: string, services: DecisionServices): void {
  commitInTransaction(services, kind, storageKey(kind, "", addressName(address)), (current) => {
    if (!current) return { action: "none", object: { metadata: {} } };
    if (!current.metadata.finalizers?.length) return { action: "delete", object: current };
    const deletionTimestamp = current.metadata.deletionTimestamp ?? formatTimestamp(services.now());
    return {
      action: "put",
      object: { ...current, metadata: { ...current.metadata, deletionTimestamp, deletionGracePeriodSeconds: 0 } },
    };
  });
}

const nodePortsOf = (spec: PartialServiceSpec): number[] =>
  (spec.ports ?? []).flatMap((port) => (port.nodePort ? [port.nodePort] : []));
const nodePortsInUse = (services: DecisionServices): number[] =>
  lookupObjects(services, SERVICES).flatMap(({ spec }) =>
    nodePortsOf(spec ?? {}).concat(spec?.healthCheckNodePort || []),
  );
const hasNodePorts = (spec: PartialServiceSpec): boolean => spec.type === "NodePort" || spec.type === "LoadBalancer";

/** Allocates addresses and ports for one write of a Service, and sets them in its spec. */
class ServiceAllocation {
  readonly spec: PartialServiceSpec;
  private readonly name: string;
  private pool: NodePortPool | undefined;

  constructor(
    private readonly ranges: ServiceRanges,
    private readonly services: DecisionServices,
    private readonly object: Service,
    private readonly ctx: RequestContext,
  ) {
    object.spec ??= {};
    this.spec = object.spec;
    this.name = object.metadata.name ?? "";
  }

  private invalidError(field: string, value: unknown, reason: string): Error {
    return invalid(SERVICE_KIND, this.name, [invalidField(field, value, reason)]);
  }

  /** Returns a function that tests whether an IP address, in canonical form, is already allocated. */
  private createAllocatedCheck(): (address: string) => boolean {
    const kind = findIpAddressKind(this.services);
    if (!kind) return () => false;
    const prefix = storagePrefix(kind);
    return (address) => this.services.store.get(prefix + address) !== undefined;
  }

  initFamilies(old: Service | undefined): void {
    const errors = initIPFamilies(this.object, old, ["IPv4"]);
    if (errors.length) throw invalid(SERVICE_KIND, this.name, errors);
  }

  allocateClusterIP(): void {
    const { spec } = this;
    if (spec.type === "ExternalName" || spec.clusterIPs?.[0] === "None" || spec.clusterIP === "None") return;
    const isDefault = (object: ServiceCIDR): boolean => object.metadata.name === DEFAULT_SERVICE_CIDR;
    const cidrs = lookupObjects(this.services, SERVICE_CIDRS);
    // The default ServiceCIDR comes first.
    const ranges = addressRanges([...cidrs.filter(isDefault), ...cidrs.filter((object) => !isDefault(object))]);
    const requested = spec.clusterIPs?.[0];
    if (requested) this.allocateRequestedIP(requested, ranges);
    else this.allocateAnyIP(ranges);
  }

  private allocateRequestedIP(requested: string, ranges: readonly AddressRange[]): void {
    const { spec } = this;
    const reason = this.ctx.dryRun ? validateDryRunAddress(requested, ranges) : this.allocationError(requested, ranges);
    if (reason !== undefined)
      throw this.invalidError("spec.clusterIPs", spec.clusterIPs, `failed to allocate IP ${requested}: ${reason}`);
    spec.clusterIP = requested;
  }

  private allocateAnyIP(ranges: readonly AddressRange[]): void {
    const { spec } = this;
    const address = this.ctx.dryRun
      ? this.dryRunAddress(ranges)
      : pickFreeAddress(ranges, this.createAllocatedCheck(), () => this.services.random());
    if (address === undefined)
      throw internalError(`failed to allocate a serviceIP for Service ${quote(this.name)}: range is full`);
    const reason = this.ctx.dryRun ? undefined : this.validateAddressObject(address);
    if (reason !== undefined)
      throw this.invalidError("spec.clusterIPs", spec.clusterIPs ?? [""], `failed to allocate IP: ${reason}`);
    spec.clusterIP = address;
    spec.clusterIPs = [address];
  }

  /**
   * Returns an error message if the IPAddress object for `address` would be invalid. That can happen because the object
   * contains the Service's name, which has not been validated yet.
   */
  private validateAddressObject(address: string): string | undefined {
    const object = buildIPAddress(address, this.object);
    const errors = findIpAddressKind(this.services)?.validate?.(object, this.services.kinds.release) ?? [];
    if (errors.length === 0) return undefined;
    return invalid({ group: "networking.k8s.io", kind: "IPAddress" }, object.metadata.name ?? "", errors).message;
  }

  /** Returns the reason why a requested cluster IP cannot be allocated, or undefined if it can. */
  private allocationError(requested: string, ranges: readonly AddressRange[]): string | undefined {
    const numericAddress = ipv4ToNumber(requested);
    if (numericAddress === undefined || !ranges.some((range) => range.ready && rangeContains(range, numericAddress)))
      return MISMATCHED_NETWORK_MESSAGE;
    const objectError = this.validateAddressObject(requested);
    if (objectError !== undefined) return objectError;
    const isAllocated = this.createAllocatedCheck();
    return isAllocated(addressName(requested)) ? ALREADY_ALLOCATED_MESSAGE : undefined;
  }

  /**
   * Returns the cluster IP to report for a dry run, which allocates nothing: the network address of the first range.
   */
  private dryRunAddress(ranges: readonly AddressRange[]): string {
    const range = ranges[0];
    if (!range?.ready)
      throw this.invalidError(
        "spec.clusterIPs",
        this.spec.clusterIPs ?? [""],
        `failed to allocate IP: ${ALLOCATOR_NOT_READY_MESSAGE}`,
      );
    return range.cidr.slice(0, range.cidr.indexOf("/"));
  }

  /**
   * Allocates a new Service's node ports. Ports that differ only in protocol share a node port. Source: initNodePorts.
   */
  createNodePorts(): void {
    for (const { index, wanted, receivers } of planNodePortClaims(this.spec.ports ?? [], needsNodePort(this.spec))) {
      const nodePort = this.claimForEntry(index, wanted);
      for (const entry of receivers) entry.nodePort = nodePort;
    }
  }

  /**
   * Allocates the node ports that an update adds. Ports that the update releases stay allocated until the commit.
   * Source: updateNodePorts.
   */
  updateNodePorts(old: PartialServiceSpec): void {
    const owned = new Set(nodePortsOf(old));
    const listeners = new Set<string>();
    for (const [index, entry] of (this.spec.ports ?? []).entries()) {
      const wanted = entry.nodePort ?? 0;
      if (!wanted && !needsNodePort(this.spec)) continue;
      entry.nodePort = owned.has(wanted) ? wanted : this.claimForEntry(index, wanted);
      if (wanted) owned.add(wanted);

      const listener = `{${entry.protocol ?? ""} ${entry.nodePort}}`;
      if (listeners.has(listener)) throw bareInternalError(`duplicate nodePort: ${listener}`);
      listeners.add(listener);
    }
  }

  allocateHealthCheckPort(): void {
    const wanted = this.spec.healthCheckNodePort ?? 0;
    this.spec.healthCheckNodePort = this.claimPort(wanted, (reason) =>
      internalError(`failed to allocate ${wanted ? "requested" : "a"} HealthCheck NodePort ${wanted}: ${reason}`),
    );
  }

  private claimForEntry(index: number, wanted: number): number {
    return this.claimPort(wanted, (reason) =>
      wanted
        ? this.invalidError(`spec.ports[${index}].nodePort`, wanted, reason)
        : internalError(`failed to allocate a nodePort: ${reason}`),
    );
  }

  /** Claims a node port, or any free one for 0. The other Services are listed only at the first claim. */
  private claimPort(wanted: number, toError: (reason: string) => Error): number {
    const { ranges, services, ctx } = this;
    this.pool ??= new NodePortPool(ranges.nodePorts, nodePortsInUse(services), () => services.random(), ctx.dryRun);
    const refusal = wanted ? this.pool.claim(wanted) : undefined;
    if (refusal) throw toError(refusal);
    const port = wanted || this.pool.claimAny();
    if (port === undefined) throw toError("range is full");
    return port;
  }
}

/** Checks a requested address for a dry run, which tests only the range and not whether the address is in use. */
function validateDryRunAddress(requested: string, ranges: readonly AddressRange[]): string | undefined {
  const numericAddress = ipv4ToNumber(requested);
  const containingRange =
    numericAddress === undefined ? undefined : ranges.find((range) => rangeContains(range, numericAddress));
  const range = containingRange ?? ranges[0];
  if (!range?.ready) return ALLOCATOR_NOT_READY_MESSAGE;
  return containingRange ? undefined : notInRange(addressName(requested), range);
}
