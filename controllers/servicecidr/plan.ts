/**
 * Plans the Ready condition and the finalizer of a ServiceCIDR. Source: pkg/controller/servicecidrs,
 * pkg/api/servicecidr.
 */
import { FAMILY_LABEL, isAllocated } from "../../api/kinds/networking/ipaddress/allocation.js";
import { cidrsOverlap, findServiceCIDRsOf, networksOf } from "../../api/kinds/networking/servicecidr/networks.js";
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

/** Whether each network of this ServiceCIDR lies inside another ServiceCIDR. */
function isCoveredByOthers(object: ServiceCIDR, serviceCidrs: readonly ServiceCIDR[]): boolean {
  return networksOf(object).every((network) => {
    // A ServiceCIDR is listed once for each of its networks that contains `network`. The list can include `object`
    // itself.
    const containing = serviceCidrs.flatMap((other) => {
      const supernets = networksOf(other).filter(
        (cidr) => cidr.prefixLength <= network.prefixLength && cidrsOverlap(cidr, network),
      );
      return supernets.map(() => nameOf(other));
    });
    return containing.length > 1 || containing.some((name) => name !== nameOf(object));
  });
}

/** A ServiceCIDR can be deleted unless it is the only one that contains some allocated address. */
function canDelete(
  object: ServiceCIDR,
  serviceCidrs: readonly ServiceCIDR[],
  addresses: readonly IPAddress[],
): boolean {
  if (isCoveredByOthers(object, serviceCidrs)) return true;
  const families = new Set<string>(networksOf(object).map((network) => (network.addressBits === 32 ? "IPv4" : "IPv6")));
  const isOnlyCoveredHere = (address: IPAddress): boolean => {
    const containing = findServiceCIDRsOf(nameOf(address), serviceCidrs);
    return containing.length === 1 && containing[0] === nameOf(object);
  };
  return !addresses.some(
    (address) =>
      isAllocated(address) && families.has(address.metadata.labels?.[FAMILY_LABEL] ?? "") && isOnlyCoveredHere(address),
  );
}

function readyConditionDiffers(object: ServiceCIDR, wanted: ReadyCondition): boolean {
  const conditions = object.status?.conditions ?? [];
  const current = conditions.find((condition) => condition.type === "Ready");
  return (
    current?.status !== wanted.status ||
    (current?.reason ?? "") !== wanted.reason ||
    current?.message !== wanted.message
  );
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
  const hasFinalizer = object.metadata.finalizers?.includes(SERVICE_CIDR_FINALIZER) ?? false;
  if (object.metadata.deletionTimestamp) {
    if (canDelete(object, serviceCidrs, listAddresses())) return hasFinalizer ? { finalizer: "remove" } : {};
    return readyConditionDiffers(object, IN_USE) ? { ready: IN_USE } : {};
  }
  return {
    ...(hasFinalizer ? {} : { finalizer: "add" as const }),
    ...(readyConditionDiffers(object, READY) ? { ready: READY } : {}),
  };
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
