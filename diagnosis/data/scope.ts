/** Relates the history of one namespace to the claims, volumes and pods that exist now. */

import type { PersistentVolume, Pod } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import type { CheckContext } from "../context.js";
import { findBoundVolume, findNamedVolume, findVolume, listClaims } from "../objects/volumes.js";
import type { CheckSubject } from "../objects/workloads.js";
import { storageIdOf } from "../records/volumes/identity.js";
import { listPodsUsing, type VolumeRecord } from "../records/volumes/records.js";
import { fateOf, type VolumeFate } from "../storage/fate.js";
import { listControllers } from "./successors.js";

export interface DataScope {
  readonly context: CheckContext;
  readonly informers: Informers;
  readonly namespace: string;
  readonly volumes: ReadonlyMap<string, VolumeRecord>;
  readonly controllers: readonly CheckSubject[];
  /** The key in `volumes` of each bound claim. */
  readonly storageIds: ReadonlyMap<string, string>;
  /** The reverse of `storageIds`. Static volumes may share their storage. */
  claimsOn(id: string): readonly string[];
}

export function createScope(context: CheckContext, namespace: string, volumes: DataScope["volumes"]): DataScope {
  const { informers } = context;
  const storageIds = new Map<string, string>();
  for (const claim of listClaims(informers, namespace)) {
    const volume = findBoundVolume(informers, claim);
    if (volume) storageIds.set(claim.metadata.name ?? "", storageIdOf(volume, volumes));
  }
  const claims = Map.groupBy([...storageIds.keys()], (claim) => storageIds.get(claim));
  const controllers = listControllers(informers, namespace);
  return { context, informers, namespace, volumes, controllers, storageIds, claimsOn: (id) => claims.get(id) ?? [] };
}

/** Lists the pods that use a volume now, under whichever claim it is bound to. */
export const listVolumeUsers = ({ informers, namespace, claimsOn }: DataScope, id: string): Pod[] =>
  claimsOn(id).flatMap((claim) => listPodsUsing(informers, namespace, claim));

export interface StorageState {
  readonly files: VolumeFate;
  /** The PersistentVolume, unless it was deleted. */
  readonly object?: PersistentVolume | undefined;
  /** The claim that is bound to it. */
  readonly claim?: string | undefined;
}

export function readStorageState(scope: DataScope, id: string, record: VolumeRecord): StorageState {
  const { informers, namespace } = scope;
  if (record.isErased) return { files: "erased" };
  const claim = scope.claimsOn(id).at(0);
  const object = claim ? findNamedVolume(informers, namespace, claim) : findVolume(informers, record.name);
  if (!object || storageIdOf(object, scope.volumes) !== id)
    // Only a record from mockube 1.9 lacks the end of its volume.
    return { files: record.isErased === undefined && record.deletion?.erasesVolume ? "erased" : "present" };
  return { files: fateOf(scope.context, object), object, claim };
}
