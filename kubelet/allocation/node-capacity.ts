/**
 * Tracks the free resources of a node. Keeps running totals, so that admitting a pod does not have to sum the requests
 * of all other pods.
 */

import { podRequirements } from "../../api/kinds/core/pod/requirements.js";
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { quantityMilliValue, quantityValue } from "../../api/machinery/quantity.js";
import type { Pod } from "../../client/api.js";

/** Amounts by resource name. CPU is in millicores, and other resources are in their base units, such as bytes. */
type ResourceTotals = Readonly<Record<string, number>>;

interface HostPortMapping {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
  readonly containerPort: number;
}

/** The resources and host ports that a pod needs on its node. */
export interface PodDemand {
  readonly requests: ResourceTotals;
  readonly ports: readonly HostPortMapping[];
}

/** Shared by the many pods that request nothing. */
const NO_DEMAND: PodDemand = { requests: {}, ports: [] };

const parseTotals = (list: Readonly<Record<string, unknown>> | undefined): ResourceTotals =>
  Object.fromEntries(
    Object.entries(list ?? {}).map(([name, quantity]) => [
      name,
      name === "cpu" ? quantityMilliValue(String(quantity)) : quantityValue(String(quantity)),
    ]),
  );

/** The wildcard host IP, which binds a port on all addresses of a node. */
export const ANY_ADDRESS = "0.0.0.0";

/** Source: pkg/scheduler/util GetHostPorts. */
export function hostPorts({ spec }: Pod): HostPortMapping[] {
  const containers: Container[] = [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(isSidecar)];
  const mappings: HostPortMapping[] = [];
  for (const container of containers) {
    for (const { hostIP, protocol, hostPort, containerPort } of container.ports ?? []) {
      if (!hostPort) continue;
      mappings.push({ ip: hostIP || ANY_ADDRESS, protocol: protocol || "TCP", port: hostPort, containerPort });
    }
  }
  return mappings;
}

export function computePodDemand(pod: Pod): PodDemand {
  const { containers, initContainers, overhead, resources }: PodSpec = pod.spec;
  // Most pods have one container, and need no sum.
  const isSingleContainer = containers.length === 1 && !initContainers?.length && !overhead && !resources;
  const requests = isSingleContainer ? containers[0].resources?.requests : podRequirements(pod, "requests");
  const ports = hostPorts(pod);
  return !requests && ports.length === 0 ? NO_DEMAND : { requests: parseTotals(requests), ports };
}

/** Source: pkg/scheduler/framework HostPortInfo.CheckConflict. */
const conflicts = (a: HostPortMapping, b: HostPortMapping): boolean =>
  a.port === b.port && a.protocol === b.protocol && (a.ip === b.ip || a.ip === ANY_ADDRESS || b.ip === ANY_ADDRESS);

export class NodeCapacity {
  private readonly demandByPod = new Map<string, PodDemand>();
  private readonly portsByPod = new Map<string, readonly HostPortMapping[]>();
  private readonly requestedByResource = new Map<string, number>();
  private cachedCapacity?: { readonly list: object; readonly amounts: ResourceTotals };

  /** Parses a resource list from a node's status into numeric totals. */
  parseCapacity(list: Readonly<Record<string, string>>): ResourceTotals {
    if (this.cachedCapacity?.list !== list) this.cachedCapacity = { list, amounts: parseTotals(list) };
    return this.cachedCapacity.amounts;
  }

  /** Reserves resources for a pod, replacing its previous reservation. */
  reserve(uid: string, demand: PodDemand): void {
    this.release(uid);
    this.demandByPod.set(uid, demand);
    if (demand.ports.length > 0) this.portsByPod.set(uid, demand.ports);
    for (const [name, amount] of Object.entries(demand.requests))
      this.requestedByResource.set(name, this.totalRequested(name) + amount);
  }

  /** Removes a pod's reservation. Returns false if it had none. */
  release(uid: string): boolean {
    const demand = this.demandByPod.get(uid);
    if (!demand) return false;
    this.demandByPod.delete(uid);
    this.portsByPod.delete(uid);
    for (const [name, amount] of Object.entries(demand.requests))
      this.requestedByResource.set(name, this.totalRequested(name) - amount);
    return true;
  }

  /** Counts the pods on the node, excluding the given pod. */
  countOtherPods(uid: string): number {
    return this.demandByPod.size - (this.demandByPod.has(uid) ? 1 : 0);
  }

  /** Returns the amount of a resource requested by the node's other pods. */
  usedByOtherPods(uid: string, name: string): number {
    return this.totalRequested(name) - (this.demandByPod.get(uid)?.requests[name] ?? 0);
  }

  /** Whether no other pod uses any of the ports. */
  arePortsFree(uid: string, ports: readonly HostPortMapping[]): boolean {
    if (ports.length === 0) return true;
    for (const [owner, takenPorts] of this.portsByPod) {
      if (owner === uid) continue;
      if (takenPorts.some((taken) => ports.some((wanted) => conflicts(taken, wanted)))) return false;
    }
    return true;
  }

  private totalRequested(name: string): number {
    return this.requestedByResource.get(name) ?? 0;
  }
}
