/**
 * Finds the pools of devices that a node can use, without side effects. Source:
 * k8s.io/dynamic-resource-allocation/structured/internal/incubating/pools_incubating.go.
 */
import type { NodeSelector } from "../../../api/kinds/schema/api/core.v1.js";
import type * as v1 from "../../../api/kinds/schema/api/resource.v1.js";
import { nodeSelectorMatches, type SelectableNode } from "../../../client/helpers/nodes.js";
import type { ResourceSlice } from "../../../client/helpers/resource-claims.js";
import { byName } from "../../runtime/label-index.js";
import { deviceId } from "./allocated.js";

/** Looks up ResourceSlices by node or pool. */
export interface SliceLister {
  /** Returns the node's slices, plus all slices that are not tied to one node. */
  forNode(node: string): readonly ResourceSlice[];
  forPool(driver: string, pool: string): readonly ResourceSlice[];
}

export interface DevicePool {
  readonly driver: string;
  readonly name: string;
  /** Whether the pool can be used. It is `incomplete` until the driver has published all its slices. */
  readonly state: "usable" | "incomplete" | "invalid";
  /** The devices that the node may use, in the order in which they are tried. */
  readonly devices: readonly DeviceCandidate[];
  /**
   * All slices of the pool. This includes slices for other nodes, because their devices may consume the same counters.
   */
  readonly slices: readonly ResourceSlice[];
}

export interface DeviceCandidate {
  readonly id: string;
  readonly device: v1.Device;
  readonly slice: ResourceSlice;
  readonly pool: DevicePool;
}

type NodeChoice = { readonly nodeName?: string; readonly allNodes?: boolean; readonly nodeSelector?: NodeSelector };

function selectsNode({ nodeName, allNodes, nodeSelector }: NodeChoice, node: SelectableNode): boolean {
  if (nodeName) return nodeName === node.name;
  return allNodes === true || (nodeSelector !== undefined && nodeSelectorMatches(nodeSelector, node));
}

const hasSharedCounters = ({ spec }: ResourceSlice): boolean => (spec.sharedCounters?.length ?? 0) > 0;

function isRelevant(slice: ResourceSlice, node: SelectableNode): boolean {
  if (hasSharedCounters(slice)) return true;
  return slice.spec.perDeviceNodeSelection
    ? (slice.spec.devices ?? []).some((device) => selectsNode(device, node))
    : selectsNode(slice.spec, node);
}

/**
 * Whether two devices or two counter sets have the same name, or a device uses a counter that the pool does not have.
 */
function isInvalid(nodeSlices: readonly ResourceSlice[], poolSlices: readonly ResourceSlice[]): boolean {
  const names = new Set<string>();
  for (const { name } of nodeSlices.flatMap(({ spec }) => spec.devices ?? [])) {
    if (names.has(name)) return true;
    names.add(name);
  }

  const sets = new Map<string, v1.CounterSet>();
  for (const set of poolSlices.flatMap(({ spec }) => spec.sharedCounters ?? [])) {
    if (sets.has(set.name)) return true;
    sets.set(set.name, set);
  }

  const isUnknown = ({ counterSet, counters = {} }: v1.DeviceCounterConsumption): boolean =>
    Object.keys(counters).some((name) => sets.get(counterSet)?.counters?.[name] === undefined);
  return poolSlices.some(({ spec }) => spec.devices?.some((device) => device.consumesCounters?.some(isUnknown)));
}

function poolStateOf(nodeSlices: readonly ResourceSlice[], poolSlices: readonly ResourceSlice[]): DevicePool["state"] {
  if (poolSlices.length !== nodeSlices[0].spec.pool.resourceSliceCount) return "incomplete";
  return isInvalid(nodeSlices, poolSlices) ? "invalid" : "usable";
}

/**
 * Builds a pool from those of its slices that are relevant to the node. Returns undefined if a newer generation of the
 * pool has replaced these slices.
 */
function buildPool(
  nodeSlices: readonly ResourceSlice[],
  node: SelectableNode,
  lister: SliceLister,
): DevicePool | undefined {
  const { driver, pool } = nodeSlices[0].spec;
  let poolSlices = nodeSlices;
  if (nodeSlices.length !== pool.resourceSliceCount) {
    const published = lister.forPool(driver, pool.name);
    if (published.some(({ spec }) => spec.pool.generation > pool.generation)) return undefined;
    poolSlices = published.filter(({ spec }) => spec.pool.generation === pool.generation);
  }

  const state = poolStateOf(nodeSlices, poolSlices);
  const devices: DeviceCandidate[] = [];
  const devicePool: DevicePool = { driver, name: pool.name, state, devices, slices: poolSlices };
  if (state !== "usable") return devicePool;

  // The devices are added last, because each one refers to its pool.
  for (const slice of [...nodeSlices].sort(byName)) {
    for (const device of slice.spec.devices ?? []) {
      if (slice.spec.perDeviceNodeSelection && !selectsNode(device, node)) continue;
      devices.push({ id: deviceId(driver, pool.name, device.name), device, slice, pool: devicePool });
    }
  }
  return devicePool;
}

const hasBindingConditions = (pool: DevicePool): boolean =>
  pool.devices.some(({ device }) => device.bindingConditions !== undefined);

function comparePools(a: DevicePool, b: DevicePool): number {
  if (hasBindingConditions(a) !== hasBindingConditions(b)) return hasBindingConditions(a) ? 1 : -1;
  if (a.driver === b.driver) return a.name < b.name ? -1 : 1;
  return a.driver < b.driver ? -1 : 1;
}

/** Collects the pools available to a node, sorted by driver and name. Pools with binding conditions come last. */
export function gatherPools(node: SelectableNode, lister: SliceLister): readonly DevicePool[] {
  const slicesByPool = new Map<string, ResourceSlice[]>();
  for (const slice of lister.forNode(node.name)) {
    if (!isRelevant(slice, node)) continue;
    const { driver, pool } = slice.spec;
    const key = `${driver}/${pool.name}`;
    const existing = slicesByPool.get(key);
    // Keep only the slices of each pool's newest generation.
    if (!existing || pool.generation > existing[0].spec.pool.generation) slicesByPool.set(key, [slice]);
    else if (pool.generation === existing[0].spec.pool.generation) existing.push(slice);
  }
  const pools = [...slicesByPool.values()].flatMap((slices) => buildPool(slices, node, lister) ?? []);
  return pools.sort(comparePools);
}
