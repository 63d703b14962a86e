/** Allocates devices for claims on one node. Pure, except for generating share IDs. */
import type { AllocationResult } from "../../../api/kinds/schema/api/resource.v1.js";
import type { SelectableNode } from "../../../client/helpers/nodes.js";
import type { ResourceClaim } from "../../../client/helpers/resource-claims.js";
import { gatherPools, type SliceLister } from "./pools.js";
import { buildAllocation } from "./result.js";
import { DeviceSearch, type DeviceSearchInput, type SearchBudget } from "./search.js";

/** The cluster state that the device allocator reads. */
export interface DeviceAllocatorInput extends DeviceSearchInput {
  readonly slices: SliceLister;
  /** Generates the ID for a share of a device. */
  newId(): string;
}

/**
 * Returns an allocation for each claim, or the reason why the node does not fit. Throws AllocationError for errors that
 * abort scheduling.
 */
export function allocateDevices(
  claims: readonly ResourceClaim[],
  node: SelectableNode,
  input: DeviceAllocatorInput,
  budget: SearchBudget,
): readonly AllocationResult[] | string {
  const pools = gatherPools(node, input.slices);
  const search = new DeviceSearch(node.name, pools, claims, input, budget);
  const hasSolution = search.run();
  if (hasSolution) return search.claims.map((claim) => buildAllocation(claim, node.name, input.newId));
  return pools.some(({ state }) => state === "invalid")
    ? "invalid resource pools were encountered"
    : "cannot allocate all claims";
}
