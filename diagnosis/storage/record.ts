/** The one record of a claim's storage, from its pods through the volume and the class to the node or zone. */

import { quantityValue } from "../../api/machinery/quantity.js";
import { NAMESPACES, type PersistentVolume, type PersistentVolumeClaim, type Pod } from "../../client/api.js";
import { hasUserPath, PROVISIONED_BY } from "../../client/disks/disk-identity.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import {
  BIND_COMPLETED_ANNOTATION,
  claimClass,
  hasAnnotation,
  NO_PROVISIONER,
  type StorageClass,
} from "../../controllers/volume/api.js";
import { podHoldsClaim } from "../../controllers/volume/protection/plan.js";
import { fileSystemOf } from "../../kubelet/volume-manager/mount-settings.js";
import type { CheckContext } from "../context.js";
import {
  claimRefOf,
  findBoundClaim,
  findBoundVolume,
  findClaim,
  findClass,
  findVolume,
  listVolumesOfClass,
  listVolumesOnDisk,
  podsUsingClaim,
} from "../objects/volumes.js";
import { type FormerVolume, listFormerVolumes } from "./former.js";
import { isPlaceMissing } from "./place.js";

/**
 * What matters most about a claim. A bound claim is one of the first five.
 * - `deleting`: the claim, its volume or its namespace is being deleted.
 * - `unreachable`: the cluster has no node in the volume's place.
 * - `full`: the volume enforces its size, and has no room left.
 * - `shared`: another volume has the same folder, although each is meant to have its own.
 * - `bound`: none of those.
 * - `former`: an earlier volume of the claim's name could be bound again.
 * - `copied`: the claim has the binding of another claim, as after an export.
 * - `exhausted`: its class provisions nothing, and all volumes of that class are taken.
 * - `unbound`: the claim does not exist, or is not bound for another reason.
 */
export type StorageCondition =
  "deleting" | "unreachable" | "full" | "shared" | "bound" | "former" | "copied" | "exhausted" | "unbound";

export interface VolumeUsage {
  readonly usedBytes: number;
  readonly capacityBytes: number;
  /** Whether writes fail at the capacity. That takes a disk with a file system of its own. */
  readonly isEnforced: boolean;
}

/** A program gives up before the last byte, and may undo the write that has failed. */
const MAX_FREE_BYTES_WHEN_FULL = 64 * 1024;

const enforcesSize = (volume: PersistentVolume): boolean => !hasUserPath(volume) && !!fileSystemOf(volume.spec);

/** Returns undefined for a folder on a node's own disk, and for a block device. */
export function usageOf({ volumeFiles }: CheckContext, volume: PersistentVolume): VolumeUsage | undefined {
  const usedBytes = volume.spec.volumeMode === "Block" ? undefined : volumeFiles.usedBytes(volume);
  if (usedBytes === undefined) return undefined;
  return {
    usedBytes,
    capacityBytes: quantityValue(volume.spec.capacity?.storage ?? "0"),
    isEnforced: enforcesSize(volume),
  };
}

const isFull = ({ usedBytes, capacityBytes }: VolumeUsage): boolean =>
  capacityBytes - usedBytes <= Math.min(capacityBytes / 100, MAX_FREE_BYTES_WHEN_FULL);

/** Whether the end of its claim leaves the volume's files alone. */
export const isRetained = ({ spec }: PersistentVolume): boolean => spec.persistentVolumeReclaimPolicy === "Retain";

const allowsSharing = ({ spec }: PersistentVolume): boolean =>
  spec.accessModes?.some((mode) => mode.endsWith("Many")) === true;

/** Its members are computed when they are read, so the record of a healthy claim is cheap. It is valid for one turn. */
export class ClaimStorage {
  /** Undefined if no claim has the name. */
  readonly claim: PersistentVolumeClaim | undefined;
  /** The volume that is bound to the claim. */
  readonly volume: PersistentVolume | undefined;
  #formerVolumes: readonly FormerVolume[] | undefined;

  constructor(
    private readonly context: CheckContext,
    readonly ref: NamedObject,
  ) {
    this.claim = findClaim(context.informers, ref.namespace, ref.name);
    this.volume = this.claim && findBoundVolume(context.informers, this.claim);
  }

  /** The pods that name the claim, including those that have finished. */
  get pods(): readonly Pod[] {
    return podsUsingClaim(this.context.informers, this.ref.namespace, this.ref.name);
  }

  /** The pods that delay the claim's deletion. */
  get holders(): Pod[] {
    const { claim } = this;
    return this.pods.filter((pod) => claim && podHoldsClaim(pod, claim));
  }

  /** The namespace controller deletes the claim only after the pods are gone. */
  get isInDeletedNamespace(): boolean {
    const namespace = this.context.informers.informer(NAMESPACES).get("", this.ref.namespace ?? "");
    return namespace?.metadata.deletionTimestamp !== undefined;
  }

  get className(): string {
    return this.claim ? claimClass(this.claim) : "";
  }

  get storageClass(): StorageClass | undefined {
    return findClass(this.context.informers, this.className);
  }

  get usage(): VolumeUsage | undefined {
    return this.volume && usageOf(this.context, this.volume);
  }

  /** The earlier volumes of the claim's name, the most useful first. */
  get formerVolumes(): readonly FormerVolume[] {
    this.#formerVolumes ??= listFormerVolumes(this.context, this.ref, this.claim);
    return this.#formerVolumes;
  }

  /** The former volume that matters. A claim that names a volume accepts no other. */
  get former(): FormerVolume | undefined {
    const named = !this.volume && this.claim?.spec.volumeName;
    return this.formerVolumes.find(({ volume }) => !named || volume.metadata.name === named);
  }

  /** If the class provisions nothing and has no available volume, the volumes that other claims have or had. */
  get takenVolumes(): readonly PersistentVolume[] {
    const provisioner = this.storageClass?.provisioner ?? NO_PROVISIONER;
    if (provisioner !== NO_PROVISIONER || this.claim?.spec.volumeName) return [];
    const volumes = listVolumesOfClass(this.context.informers, this.className);
    return volumes.every(({ spec }) => spec.claimRef?.uid) ? volumes : [];
  }

  /** The other claims whose volumes have the same folder as this claim's volume. */
  get sharers(): ClaimStorage[] {
    const { volume, context } = this;
    if (!volume) return [];
    // A provisioner gives each volume a folder of its own, even if their paths are equal.
    const isApart = (other: PersistentVolume): boolean =>
      other === volume || [volume, other].every((each) => hasAnnotation(each, PROVISIONED_BY));
    return listVolumesOnDisk(context.informers, volume)
      .flatMap((other) => (isApart(other) ? [] : (findBoundClaim(context.informers, other) ?? [])))
      .map(({ metadata }) => storageOf(context, metadata.namespace, metadata.name))
      .filter((other) => this.#reachesFolderOf(other));
  }

  /** Those of the `sharers` that cannot be meant to share the folder. */
  get accidentalSharers(): ClaimStorage[] {
    const { volume } = this;
    const attributesOf = (other?: PersistentVolume): string => JSON.stringify(other?.spec.csi?.volumeAttributes ?? {});
    // The NFS driver takes the folder from the attributes, and other drivers from the handle.
    const isIdentifiedByHandle = volume?.spec.csi && volume.spec.csi.driver !== "nfs.csi.k8s.io";
    return this.sharers.filter(
      (other) =>
        (isIdentifiedByHandle && attributesOf(other.volume) !== attributesOf(volume)) ||
        (volume && other.volume && !allowsSharing(volume) && !allowsSharing(other.volume) && this.#isUsedBeside(other)),
    );
  }

  get condition(): StorageCondition {
    const { claim, volume } = this;
    if (!volume) return this.#unboundCondition();
    if (claim?.metadata.deletionTimestamp || volume.metadata.deletionTimestamp || this.isInDeletedNamespace)
      return "deleting";
    if (isPlaceMissing(this.context.informers, volume)) return "unreachable";
    const usage = enforcesSize(volume) ? this.usage : undefined;
    if (usage && isFull(usage)) return "full";
    return this.accidentalSharers.length > 0 ? "shared" : "bound";
  }

  #unboundCondition(): StorageCondition {
    const { claim, former } = this;
    const isInTheWay = former?.state === "retained" && (claim?.spec.volumeName || this.takenVolumes.length > 0);
    if (former?.hasFiles || former?.state === "doomed" || isInTheWay) return "former";
    if (!claim) return "unbound";
    const named = findVolume(this.context.informers, claim.spec.volumeName);
    const isAnothers = named && findBoundClaim(this.context.informers, named);
    if (hasAnnotation(claim, BIND_COMPLETED_ANNOTATION) && (!claim.spec.volumeName || isAnothers)) return "copied";
    return this.takenVolumes.length > 0 && this.className !== "" ? "exhausted" : "unbound";
  }

  get #activeNodes(): string[] {
    return this.pods.filter(isPodActive).flatMap(({ spec }) => spec.nodeName ?? []);
  }

  /** A path without a node affinity is a different folder on each node. */
  #reachesFolderOf(other: ClaimStorage): boolean {
    const { hostPath, local, nodeAffinity } = this.volume?.spec ?? {};
    if (!(hostPath ?? local) || nodeAffinity) return true;
    return this.#activeNodes.some((node) => other.#activeNodes.includes(node));
  }

  #isUsedBeside(other: ClaimStorage): boolean {
    return this.#activeNodes.length > 0 && other.#activeNodes.length > 0;
  }
}

export const storageOf = (context: CheckContext, namespace = "", claimName = ""): ClaimStorage =>
  new ClaimStorage(context, claimRefOf(namespace, claimName));

/** Returns the record of a claim, or of the claim that is bound to a volume. */
export function storageAbout(context: CheckContext, { kind, namespace, name }: NamedObject): ClaimStorage | undefined {
  if (kind === "PersistentVolumeClaim") return storageOf(context, namespace, name);
  const volume = kind === "PersistentVolume" ? findVolume(context.informers, name) : undefined;
  const claim = volume && findBoundClaim(context.informers, volume);
  return claim && storageOf(context, claim.metadata.namespace, claim.metadata.name);
}
