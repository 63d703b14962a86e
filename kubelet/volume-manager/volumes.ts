/**
 * Finds the volumes that a pod needs, and those that its node cannot begin to mount. These functions have no side
 * effects. Source: pkg/kubelet/volumemanager/populator desired_state_of_world_populator.go.
 */

import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../client/api.js";
import { identifyDisk } from "../../client/disks/disk-identity.js";
import type { MissingVolume } from "../../client/disks/used-volumes.js";
import type { PodEvent } from "../pod/events.js";

interface VolumeUses {
  readonly mounts: ReadonlySet<string>;
  readonly devices: ReadonlySet<string>;
}

/** The names of the volumes that containers mount, and of those that they use as devices. */
function collectVolumeUses({ spec }: Pod): VolumeUses {
  const mounts = new Set<string>();
  const devices = new Set<string>();
  for (const list of [spec?.initContainers, spec?.containers, spec?.ephemeralContainers]) {
    for (const container of list ?? []) {
      for (const { name } of container.volumeMounts ?? []) mounts.add(name);
      for (const { name } of container.volumeDevices ?? []) devices.add(name);
    }
  }
  return { mounts, devices };
}

/**
 * Caches `findFallibleVolumes`, which is called repeatedly for each pod. Specs are immutable, so they are safe keys.
 */
const fallibleBySpec = new WeakMap<object, readonly core.Volume[]>();
const NO_VOLUMES: readonly core.Volume[] = [];

/** The ConfigMap that every namespace gets just after its creation. Pods do not wait for it. */
export const ROOT_CA_CONFIG_MAP = "kube-root-ca.crt";
/** Whether a volume or projection reads a Secret, a ConfigMap other than the root CA, or a container's resources. */
const hasReferences = ({ configMap, secret, downwardAPI }: core.VolumeProjection | core.Volume): boolean =>
  (configMap !== undefined && configMap.name !== ROOT_CA_CONFIG_MAP) ||
  secret !== undefined ||
  !!downwardAPI?.items?.some((file) => file.resourceFieldRef);

const isFallibleProjection = (source: core.VolumeProjection): boolean =>
  hasReferences(source) || Boolean(source.clusterTrustBundle || source.podCertificate);

/** Whether mounting the volume can fail, because it depends on another object, a host path, a driver or a disk. */
function isFallible(volume: core.Volume): boolean {
  if (hasReferences(volume) || volume.projected?.sources?.some(isFallibleProjection)) return true;
  if (volume.persistentVolumeClaim ?? volume.ephemeral ?? volume.hostPath ?? volume.csi) return true;
  // Nearly every pod has a projected token, so that is ruled out first.
  return !volume.projected && identifyDisk(asNamelessVolume(volume)) !== undefined;
}

/**
 * Returns the volumes that at least one container uses. The kubelet ignores unused volumes, even if they are invalid.
 */
export function usedVolumes(pod: Pod): core.Volume[] {
  const { mounts, devices } = collectVolumeUses(pod);
  return (pod.spec?.volumes ?? []).filter(({ name }) => mounts.has(name) || devices.has(name));
}

/** Represents a disk or export in a pod's spec. An inline CSI volume and a hostPath have no folder in `volumes/`. */
export const asNamelessVolume = ({ csi: _csi, hostPath: _hostPath, ...spec }: core.Volume): PersistentVolume => ({
  metadata: {},
  spec,
});

/** The volumes in use whose mount can fail. Most pods have none. */
export function findFallibleVolumes(pod: Pod): readonly core.Volume[] {
  const { spec } = pod;
  if (!spec?.volumes?.some(isFallible)) return NO_VOLUMES;
  return fallibleBySpec.getOrInsertComputed(spec, () => usedVolumes(pod).filter(isFallible));
}

/** Whether the volume's files come from API objects or an image. Containers cannot change them. */
export const isGenerated = (volume: core.Volume): boolean =>
  !!(volume.configMap ?? volume.secret ?? volume.downwardAPI ?? volume.projected ?? volume.image);

/** Whether the volume is created and deleted with its pod, so that no other pod can see it. */
export const isStoredWithPod = (volume: core.Volume): boolean =>
  isGenerated(volume) || !!(volume.emptyDir ?? volume.csi ?? volume.gitRepo);

/** Returns the name of a volume's claim. An ephemeral volume's claim is named `<pod>-<volume>`. */
export const claimOf = (
  pod: Pick<Pod, "metadata">,
  { name, persistentVolumeClaim, ephemeral }: core.Volume,
): string | undefined => {
  if (persistentVolumeClaim) return persistentVolumeClaim.claimName;
  return ephemeral ? `${pod.metadata.name}-${name}` : undefined;
};

/** The claims that the pod needs on its node. */
export const claimsOf = (pod: Pod): string[] =>
  findFallibleVolumes(pod).flatMap((volume) => claimOf(pod, volume) ?? []);

export interface VolumeLookup {
  claim(name: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
}

export interface VolumeFailure {
  /** The volume's name in the pod. */
  readonly volume: string;
  readonly message: string;
  /** For the diagnosis: the field of the volume that the node cannot satisfy. `path` is a folder that does not exist. */
  readonly rule?: "mountOptions" | "path" | undefined;
  /** The volume's folder on the host, if it has been used and is missing, or has lost its files. */
  readonly missingFolder?: MissingVolume | undefined;
}

const PVC_PROTECTION_FINALIZER = "kubernetes.io/pvc-protection";

/** The first reason why the pod cannot use the claim of this volume. */
function findClaimProblem(
  pod: Pod,
  { name, ephemeral }: core.Volume,
  claimName: string,
  uses: VolumeUses,
  lookup: VolumeLookup,
): string | undefined {
  const { namespace, uid: podUid, name: podName } = pod.metadata;
  const prefix = `error processing PVC ${namespace}/${claimName}:`;
  const claim = lookup.claim(claimName);
  if (!claim) return `${prefix} failed to fetch PVC from API server: persistentvolumeclaims "${claimName}" not found`;

  const { uid, deletionTimestamp, finalizers, ownerReferences } = claim.metadata;
  const pvName = claim.spec?.volumeName;
  const isOwned = ownerReferences?.some((owner) => owner.controller && owner.uid === podUid);
  if (deletionTimestamp && !finalizers?.includes(PVC_PROTECTION_FINALIZER)) return `${prefix} PVC is being deleted`;
  if (claim.status?.phase !== "Bound") return `${prefix} PVC is not bound`;
  if (!pvName) return `${prefix} PVC has empty pvc.Spec.VolumeName`;
  if (ephemeral && !isOwned)
    return `PVC ${namespace}/${claimName} was not created for pod ${namespace}/${podName} (pod is not owner)`;

  const pv = lookup.volume(pvName);
  if (!pv) return `${prefix} failed to fetch PV ${pvName} from API server: persistentvolumes "${pvName}" not found`;
  const claimRef = pv.spec?.claimRef;
  if (!claimRef)
    return `${prefix} found PV object ${pvName} but it has a nil pv.Spec.ClaimRef indicating it is not yet bound to the claim`;
  if (claimRef.uid !== uid)
    return `${prefix} found PV object ${pvName} but its pv.Spec.ClaimRef.UID ${claimRef.uid} does not point to claim.UID ${uid}`;

  const mode = pv.spec?.volumeMode ?? "Filesystem";
  if (uses.mounts.has(name) && mode !== "Filesystem")
    return `volume ${name} has volumeMode ${mode}, but is specified in volumeMounts`;
  if (uses.devices.has(name) && mode !== "Block")
    return `volume ${name} has volumeMode ${mode}, but is specified in volumeDevices`;
  return undefined;
}

/** Finds the volumes that the node cannot begin to mount, in the order of the pod's spec. */
export function findUnmountableVolumes(pod: Pod, lookup: VolumeLookup): VolumeFailure[] {
  if (claimsOf(pod).length === 0) return [];
  const uses = collectVolumeUses(pod);
  return findFallibleVolumes(pod).flatMap((volume) => {
    const claimName = claimOf(pod, volume);
    const message = claimName === undefined ? undefined : findClaimProblem(pod, volume, claimName, uses, lookup);
    return message === undefined ? [] : [{ volume: volume.name, message }];
  });
}

const formatNames = (names: Iterable<string>): string => `[${[...new Set(names)].sort().join(" ")}]`;

/**
 * Builds the FailedMount Event for volumes that cannot be processed. The message also lists the `unmounted` and
 * `unattached` volumes. Sources: volume_manager.go WaitForAttachAndMount, kubelet.go SyncPod.
 */
export function createFailedMountEvent(
  failures: readonly VolumeFailure[],
  unmounted: readonly string[],
  unattached: readonly string[],
): PodEvent {
  const failed = failures.map((failure) => failure.volume);
  const message = [...new Set(failures.map((failure) => failure.message))].sort().join("; ");
  const lists = `unmounted volumes=${formatNames([...failed, ...unmounted, ...unattached])}, unattached volumes=${formatNames(unattached)}, failed to process volumes=${formatNames(failed)}`;
  return { type: "Warning", reason: "FailedMount", message: `Unable to attach or mount volumes: ${lists}: ${message}` };
}
