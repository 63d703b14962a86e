/**
 * Plans the Ready condition and the finalizer of a ServiceCIDR. Source: pkg/controller/servicecidrs,
 * pkg/api/servicecidr.
 */
import { FAMILY_LABEL, isAllocated } from "../../api/kinds/networking/ipaddress/allocation.js";
import { findServiceCIDRsOf, networksOf } from "../../api/kinds/networking/servicecidr/networks.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { IPAddress, ServiceCIDR } from "../../api/kinds/schema/api/networking.v1.js";

export const SERVICE_CIDR_FINALIZER = "networking.k8s.io/service-cidr-finalizer";

/** A condition of type Ready, for server-side apply. */
export interface ReadyCondition {
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}
const READY: ReadyCondition = { status: "True", reason: "", message: "Kubernetes Service CIDR is ready" };
const IN_USE: ReadyCondition = {
  status: "False",
  reason: "Terminating",
  message: "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR",
};

interface ServiceCIDRPlan {
  /** Whether the finalizer is added or removed. */
  readonly finalizer?: "add" | "remove";
  readonly ready?: ReadyCondition;
}

const nameOf = (object: ApiObject): string => object.metadata.name ?? "";

function readyConditionDiffers(object: ServiceCIDR, wanted: ReadyCondition): boolean {
  const conditions = object.status?.conditions ?? [];
  const current = conditions.find((condition) => condition.type === "Ready");
  return (
    current?.status !== wanted.status ||
    (current?.reason ?? "") !== wanted.reason ||
    current?.message !== wanted.message
  );
}

/** Whether an allocated address lies in this ServiceCIDR and in no other. */
function isNeeded(object: ServiceCIDR, serviceCidrs: readonly ServiceCIDR[], addresses: readonly IPAddress[]): boolean {
  const families: string[] = networksOf(object).map(({ addressBits }) => (addressBits === 32 ? "IPv4" : "IPv6"));
  const others = serviceCidrs.filter((other) => nameOf(other) !== nameOf(object));
  const liesIn = (address: IPAddress, ranges: readonly ServiceCIDR[]): boolean =>
    findServiceCIDRsOf(nameOf(address), ranges).length > 0;
  return addresses
    .filter((address) => isAllocated(address) && families.includes(address.metadata.labels?.[FAMILY_LABEL] ?? ""))
    .some((address) => liesIn(address, [object]) && !liesIn(address, others));
}

/**
 * Plans the changes to a ServiceCIDR's finalizer and Ready condition. `listAddresses` is called only if the ServiceCIDR
 * is being deleted.
 */
export function planServiceCIDR(
  object: ServiceCIDR,
  serviceCidrs: readonly ServiceCIDR[],
  listAddresses: () => readonly IPAddress[],
): ServiceCIDRPlan {
  const hasFinalizer = object.metadata.finalizers?.includes(SERVICE_CIDR_FINALIZER);
  const report = (ready: ReadyCondition): ServiceCIDRPlan => (readyConditionDiffers(object, ready) ? { ready } : {});
  if (!object.metadata.deletionTimestamp) return { ...(!hasFinalizer && { finalizer: "add" }), ...report(READY) };
  if (isNeeded(object, serviceCidrs, listAddresses())) return report(IN_USE);
  return hasFinalizer ? { finalizer: "remove" } : {};
}

/**
 * Builds the default ServiceCIDR, which the API server creates. Source: pkg/controlplane/controller/defaultservicecidr.
 */
export const defaultServiceCIDR = (cidrs: readonly string[]): ServiceCIDR => ({
  metadata: { name: "kubernetes" },
  spec: { cidrs: [...cidrs] },
});
export const DEFAULT_READY: ReadyCondition = {
  status: "True",
  reason: "",
  message: "Kubernetes default Service CIDR is ready",
};
