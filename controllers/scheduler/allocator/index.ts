/** Allocates devices for claims on one node. Pure, except for generating share IDs. */
import type { AllocationResult } from "../../../api/kinds/schema/api/resource.v1.js";
import type { SelectableNode } from "../../../client/helpers/nodes.js";
import type { ResourceClaim } from "../../../client/helpers/resource-claims.js";
import { gatherPools, type SliceLister } from "./pools.js";
import { allocationOf } from "./result.js";
import { DeviceSearch, type DeviceSearchInput, type SearchBudget } from "./search.js";

/** The cluster state that the device allocator reads. */
export interface DeviceAllocatorInput extends DeviceSearchInput {
  readonly slices: SliceLister;
  newId(): string;
}

/**
 * Returns an allocation for each claim, or the reason why the node does not fit. Throws AllocationError for errors that
 * abort scheduling.
 */
export function allocateDevices(
  claims: readonly ResourceClaim[],
  node: SelectableNode,
  facts: DeviceAllocatorInput,
  budget: SearchBudget,
): readonly AllocationResult[] | string {
  const pools = gatherPools(node, facts.slices);
  const search = new DeviceSearch(node.name, pools, claims, facts, budget);
  if (search.run()) return search.claims.map((claim) => allocationOf(claim, node.name, facts.newId));
  return pools.some(({ state }) => state === "invalid")
    ? "invalid resource pools were encountered"
    : "cannot allocate all claims";
}
