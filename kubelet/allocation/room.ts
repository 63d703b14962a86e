/**
 * Free resources of a node. The sums of requests and host ports are kept up to date, so that accepting a pod never
 * scans the others.
 */

import { podRequirements } from "../../api/kinds/core/pod/requirements.js";
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { quantityMilliValue, quantityValue } from "../../api/machinery/quantity.js";
import type { Pod } from "../../client/api.js";

/** Amounts by resource name: cpu in millicores, all else in units. */
type ResourceTotals = Readonly<Record<string, number>>;

interface HostPortMapping {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
  readonly containerPort: number;
}

/** What one pod needs of its node. */
export interface Need {
  readonly requests: ResourceTotals;
  readonly ports: readonly HostPortMapping[];
}

/** Shared by the many pods that request nothing. */
const NOTHING: Need = { requests: {}, ports: [] };

const amountsOf = (list: Readonly<Record<string, unknown>> | undefined): ResourceTotals =>
  Object.fromEntries(
    Object.entries(list ?? {}).map(([name, q]) => [
      name,
      name === "cpu" ? quantityMilliValue(String(q)) : quantityValue(String(q)),
    ]),
  );

/** All addresses of a node. */
export const ANY = "0.0.0.0";

/** Source: pkg/scheduler/util GetHostPorts. */
export function hostPorts({ spec }: Pod): HostPortMapping[] {
  const containers: Container[] = [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(isSidecar)];
  return containers.flatMap((c) =>
    (c.ports ?? []).flatMap((p) =>
      p.hostPort
        ? [{ ip: p.hostIP || ANY, protocol: p.protocol || "TCP", port: p.hostPort, containerPort: p.containerPort }]
        : [],
    ),
  );
}

export function needOf(pod: Pod): Need {
  const { containers, initContainers, overhead, resources }: PodSpec = pod.spec;
  // Most pods have one container, and need no sum.
  const isOne = containers.length === 1 && !initContainers?.length && !overhead && !resources;
  const requests = isOne ? containers[0].resources?.requests : podRequirements(pod, "requests");
  const ports = hostPorts(pod);
  return !requests && ports.length === 0 ? NOTHING : { requests: amountsOf(requests), ports };
}

/** Source: pkg/scheduler/framework HostPortInfo.CheckConflict. */
const clash = (a: HostPortMapping, b: HostPortMapping): boolean =>
  a.port === b.port && a.protocol === b.protocol && (a.ip === b.ip || a.ip === ANY || b.ip === ANY);

export class NodeCapacity {
  private readonly needs = new Map<string, Need>();
  private readonly withPorts = new Map<string, readonly HostPortMapping[]>();
  private readonly used = new Map<string, number>();
  private has?: { readonly list: object; readonly amounts: ResourceTotals };

  /** What the node has, from the resource list in its status. */
  capacity(list: Readonly<Record<string, string>>): ResourceTotals {
    if (this.has?.list !== list) this.has = { list, amounts: amountsOf(list) };
    return this.has.amounts;
  }

  /** Adds a pod, or replaces what it needed before. */
  take(uid: string, need: Need): void {
    this.free(uid);
    this.needs.set(uid, need);
    if (need.ports.length > 0) this.withPorts.set(uid, need.ports);
    for (const [name, amount] of Object.entries(need.requests)) this.used.set(name, this.usedOf(name) + amount);
  }

  /** Removes a pod. Returns whether it was counted. */
  free(uid: string): boolean {
    const need = this.needs.get(uid);
    if (!need) return false;
    this.needs.delete(uid);
    this.withPorts.delete(uid);
    for (const [name, amount] of Object.entries(need.requests)) this.used.set(name, this.usedOf(name) - amount);
    return true;
  }

  /** The number of other pods. */
  podsBeside(uid: string): number {
    return this.needs.size - (this.needs.has(uid) ? 1 : 0);
  }

  /** What the other pods request. */
  usedBeside(uid: string, name: string): number {
    return this.usedOf(name) - (this.needs.get(uid)?.requests[name] ?? 0);
  }

  /** Whether no other pod uses any of the ports. */
  hasFree(uid: string, ports: readonly HostPortMapping[]): boolean {
    if (ports.length === 0) return true;
    return ![...this.withPorts].some(([of, taken]) => of !== uid && taken.some((a) => ports.some((b) => clash(a, b))));
  }

  private usedOf(name: string): number {
    return this.used.get(name) ?? 0;
  }
}
