/** Scores nodes by the storage that a pod's claims leave free. Pure. Source: plugins/volumebinding Score. */

import type { PersistentVolumeClaim } from "../../client/api.js";
import { sumBy } from "../runtime/collections.js";
import { quantityToNumber } from "../volume/amount.js";
import { claimClass } from "../volume/api.js";
import { findCapacity, reportsCapacity } from "./capacity.js";
import type { VolumeListers } from "./listers.js";
import type { NodeInfo } from "./node-info.js";
import type { VolumeChoice } from "./volumes.js";

const requestedBytes = (claim: PersistentVolumeClaim): number =>
  quantityToNumber(claim.spec.resources?.requests?.storage);

const percentFree = (requested: number, capacity: number): number =>
  requested >= capacity ? 0 : 100 - Math.floor((requested * 100) / capacity);

/** Scores each storage class by the existing volumes that its claims would bind to. */
function scoreBindings({ bindings }: VolumeChoice): number[] {
  const byClass = Map.groupBy(bindings, ({ claim }) => claimClass(claim));
  return [...byClass.values()].map((group) =>
    percentFree(
      sumBy(group, ({ claim }) => requestedBytes(claim)),
      sumBy(group, ({ volume }) => quantityToNumber(volume.spec.capacity?.storage)),
    ),
  );
}

/** Scores each storage class whose driver reports capacity, by the storage that its last claim would come from. */
function scoreProvisions({ provisions }: VolumeChoice, node: NodeInfo, listers: VolumeListers): number[] {
  const scores: number[] = [];
  for (const [name, claims] of Map.groupBy(provisions, claimClass)) {
    const storageClass = listers.storageClass(name);
    if (!storageClass || !reportsCapacity(storageClass, listers)) continue;
    const storage = findCapacity(claims[claims.length - 1], storageClass, node.labels, listers);
    scores.push(percentFree(sumBy(claims, requestedBytes), quantityToNumber(storage?.capacity)));
  }
  return scores;
}

/** Returns the percentage of storage that stays free, averaged over the storage classes. */
export function scoreStorage(choice: VolumeChoice, node: NodeInfo, listers: VolumeListers): number {
  const scores = choice.bindings.length > 0 ? scoreBindings(choice) : scoreProvisions(choice, node, listers);
  return scores.length > 0 ? Math.round(sumBy(scores, (score) => score) / scores.length) : 0;
}
