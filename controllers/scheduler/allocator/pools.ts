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

const hasBindingConditions = (pool: DevicePool): boolean =>
  pool.devices.some(({ device }) => device.bindingConditions !== undefined);

function comparePools(a: DevicePool, b: DevicePool): number {
  if (hasBindingConditions(a) !== hasBindingConditions(b)) return hasBindingConditions(a) ? 1 : -1;
  if (a.driver === b.driver) return a.name < b.name ? -1 : 1;
  return a.driver < b.driver ? -1 : 1;
}

function isVisible({ spec }: ResourceSlice, node: SelectableNode): boolean {
  if (spec.sharedCounters?.length) return true;
  return spec.perDeviceNodeSelection
    ? (spec.devices ?? []).some((device) => selectsNode(device, node))
    : selectsNode(spec, node);
}

const generationOf = ({ spec }: ResourceSlice): number => spec.pool.generation ?? 0;

/** Builds a pool from the slices that the node sees. Returns undefined if a newer generation has left the node. */
function toPool(visible: readonly ResourceSlice[], node: SelectableNode, lister: SliceLister): DevicePool | undefined {
  const generation = Math.max(...visible.map(generationOf));
  const isCurrent = (slice: ResourceSlice): boolean => generationOf(slice) === generation;
  const current = visible.filter(isCurrent);
  const { driver } = current[0].spec;
  const { name, resourceSliceCount } = current[0].spec.pool;
  const published = current.length === resourceSliceCount ? current : lister.forPool(driver, name);
  if (published.some((slice) => generationOf(slice) > generation)) return undefined;

  const slices = published.filter(isCurrent);
  const devices: DeviceCandidate[] = [];
  const pool: DevicePool = { driver, name, state: "usable", devices, slices };
  if (slices.length !== resourceSliceCount) return { ...pool, state: "incomplete" };
  if (isInvalid(current, slices)) return { ...pool, state: "invalid" };
  for (const slice of current.sort(byName)) {
    for (const device of slice.spec.devices ?? []) {
      if (!slice.spec.perDeviceNodeSelection || selectsNode(device, node))
        devices.push({ id: deviceId(driver, name, device.name), device, slice, pool });
    }
  }
  return pool;
}

/** Collects the pools available to a node, sorted by driver and name. Pools with binding conditions come last. */
export function gatherPools(node: SelectableNode, lister: SliceLister): readonly DevicePool[] {
  const visibleByPool = new Map<string, ResourceSlice[]>();
  for (const slice of lister.forNode(node.name)) {
    if (!isVisible(slice, node)) continue;
    const key = `${slice.spec.driver}/${slice.spec.pool.name}`;
    const siblings = visibleByPool.get(key);
    if (siblings) siblings.push(slice);
    else visibleByPool.set(key, [slice]);
  }
  return [...visibleByPool.values()].flatMap((slices) => toPool(slices, node, lister) ?? []).sort(comparePools);
}
