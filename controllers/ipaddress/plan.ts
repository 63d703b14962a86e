/**
 * Finds inconsistencies between Services and the IPAddresses of their cluster IPs. Source:
 * pkg/registry/core/service/ipallocator/controller/repairip.go.
 */
import {
  addressName,
  familyOf,
  hasAllocatorLabels,
  isAllocated,
} from "../../api/kinds/networking/ipaddress/allocation.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { IPAddress, ParentReference } from "../../api/kinds/schema/api/networking.v1.js";
import { parseIPSloppy } from "../../api/machinery/ip.js";

/** How long an IPAddress may exist without its Service: the maximum request timeout. */
const GRACE_MS = 60_000;

/** The reason and text of a warning Event. */
interface AddressProblem {
  readonly reason: string;
  readonly note: string;
}

interface AddressFix {
  readonly address: string;
  /** How to repair the IPAddress. If omitted, the problem is reported but not repaired. */
  readonly repair?: "create" | "recreate";
  readonly problem?: AddressProblem;
}

export interface AddressListers {
  address(name: string): IPAddress | undefined;
  service(namespace: string, name: string): Service | undefined;
  /** Whether the address is in the range of a ServiceCIDR. */
  inRange(address: string): boolean;
}

const hasClusterIP = (service: Service | undefined, address: string): boolean =>
  (service?.spec?.clusterIPs ?? []).includes(address);

/**
 * Checks that a cluster IP is in range and has an IPAddress that refers to its Service. Returns undefined if nothing is
 * wrong.
 */
function planClusterIP(service: Service, address: string, listers: AddressListers): AddressFix | undefined {
  const { namespace = "", name = "" } = service.metadata;
  const description = `[${familyOf(address)}]: ${address}`;
  if (!listers.inRange(address))
    return {
      address,
      problem: {
        reason: "ClusterIPOutOfRange",
        note: `Cluster IP ${description} is not within any configured Service CIDR; please recreate service`,
      },
    };

  const ipAddress = listers.address(address);
  if (!ipAddress)
    return {
      address,
      repair: "create",
      problem: { reason: "ClusterIPNotAllocated", note: `Cluster IP ${description} is not allocated; repairing` },
    };

  const parent: Partial<ParentReference> = ipAddress.spec?.parentRef ?? {};
  const wrongReferenceFix: AddressFix = {
    address,
    repair: "recreate",
    problem: {
      reason: "ClusterIPNotAllocated",
      note: `the ClusterIP ${description} for Service ${namespace}/${name} has a wrong reference; repairing`,
    },
  };
  if (parent.group || parent.resource !== "services") return wrongReferenceFix;
  const hasExpectedLabels = hasAllocatorLabels(ipAddress, address);
  const refersToService = (parent.namespace ?? "") === namespace && parent.name === name;
  if (refersToService) return hasExpectedLabels ? undefined : { address, repair: "recreate" };

  // The IPAddress refers to a different Service.
  const referencedService = listers.service(parent.namespace ?? "", parent.name ?? "");
  if (!referencedService) return wrongReferenceFix;
  const duplicateNote = `Cluster IP [${familyOf(address)}]:${address} was assigned to multiple services; please recreate service`;
  return {
    address,
    ...(hasExpectedLabels ? {} : { repair: "recreate" as const }),
    ...(hasClusterIP(referencedService, address)
      ? { problem: { reason: "ClusterIPAlreadyAllocated", note: duplicateNote } }
      : {}),
  };
}

/** Returns the repairs that the IPAddresses of a Service's cluster IPs need. */
export function planService(service: Service, listers: AddressListers): AddressFix[] {
  const addresses: readonly string[] = service.spec?.clusterIPs ?? [];
  if (service.spec?.type === "ExternalName" || addresses[0] === "None") return [];
  return addresses.flatMap((clusterIP) => {
    if (!parseIPSloppy(clusterIP)) return [];
    return planClusterIP(service, addressName(clusterIP), listers) ?? [];
  });
}

/**
 * What to do with an IPAddress: delete it and record an Event (`removalReason`), check it again later (`againMs`), or
 * nothing (undefined).
 */
type AddressPlan = { readonly removalReason: AddressProblem } | { readonly againMs: number } | undefined;

export function planAddress(ipAddress: IPAddress, listers: Pick<AddressListers, "service">, now: number): AddressPlan {
  if (!isAllocated(ipAddress)) return undefined;
  const address = ipAddress.metadata.name ?? "";
  const { group = "", resource = "", namespace = "", name = "" } = ipAddress.spec?.parentRef ?? {};
  const remove = (reason: string, note: string): AddressPlan => ({ removalReason: { reason, note } });
  if (group !== "" || resource !== "services") {
    const description = `&ParentReference{Group:${group},Resource:${resource},Namespace:${namespace},Name:${name},}`;
    return remove(
      "IPAddressNotAllocated",
      `IPAddress ${address} appears to have been modified, not referencing a Service ${description}: cleaning up`,
    );
  }

  const service = listers.service(namespace, name);
  const age = now - Date.parse(ipAddress.metadata.creationTimestamp ?? "");
  if (!service) {
    if (age <= GRACE_MS) return { againMs: GRACE_MS - age + 1 };
    return remove(
      "IPAddressNotAllocated",
      `IPAddress: ${address} for Service ${namespace}/${name} appears to have leaked: cleaning up`,
    );
  }
  if (hasClusterIP(service, address)) return undefined;
  if (service.spec?.type === "ExternalName" && age < GRACE_MS) return { againMs: GRACE_MS - age };
  return remove(
    "IPAddressWrongReference",
    `IPAddress: ${address} for Service ${namespace}/${name} has a wrong reference; cleaning up`,
  );
}
