/** Allocates devices for claims on one node. Pure, except for generating share IDs. */
import type { AllocationResult } from "../../../api/kinds/schema/api/resource.v1.js";
import type { Node } from "../../../client/api.js";
import type { SelectableNode } from "../../../client/helpers/nodes.js";
import type { ResourceClaim } from "../../../client/helpers/resource-claims.js";
import { skipsNodeOperations } from "../features.js";
import { DeviceLedger, type DeviceSearchInput } from "./ledger.js";
import { gatherPools, type SliceLister } from "./pools.js";
import { UnusablePoolError } from "./requests.js";
import { buildAllocation } from "./result.js";
import { DeviceSearch, type SearchBudget, startClaimSearch } from "./search.js";

export type AllocationNode = SelectableNode & { readonly node?: Node };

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
  node: AllocationNode,
  input: DeviceAllocatorInput,
  budget: SearchBudget,
): readonly AllocationResult[] | string {
  const pools = gatherPools(node, input.slices);
  const searches = claims.map((claim) => startClaimSearch(claim, input.classes));
  const ledger = new DeviceLedger(input, skipsNodeOperations(node.node));
  try {
    if (new DeviceSearch(node.name, pools, ledger, budget).solve(searches))
      return searches.map((search) => buildAllocation(search, node.name, () => input.newId()));
  } catch (error) {
    if (error instanceof UnusablePoolError && input.features.UnusablePoolRejectsNode) return error.message;
    throw error;
  }
  return pools.some(({ state }) => state === "invalid")
    ? "invalid resource pools were encountered"
    : "cannot allocate all claims";
}
