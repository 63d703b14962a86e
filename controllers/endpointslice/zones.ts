import type { Node } from "../../api/kinds/schema/api/core.v1.js";
import type { Informer } from "../../client/client.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { type ZoneShares, zoneOf, zoneShares } from "./topology.js";

/**
 * Tracks each zone's share of the CPUs. Calls `onChange` when a node is added or removed, or changes its zone or
 * readiness.
 */
export function watchZones(nodes: Informer<Node>, onChange: () => void) {
  // The shares are wrapped in an object, so that an undefined result is cached too.
  let cached: { readonly shares: ZoneShares | undefined } | undefined;
  const shares = (): ZoneShares | undefined => {
    cached ??= { shares: zoneShares(nodes.list()) };
    return cached.shares;
  };
  const invalidate = (): void => {
    cached = undefined;
    onChange();
  };
  const update = (node: Node, old: Node): void => {
    if (isNodeReady(node) !== isNodeReady(old) || zoneOf(node) !== zoneOf(old)) invalidate();
  };
  return { shares, stop: nodes.handle({ add: invalidate, update, delete: invalidate }) };
}
