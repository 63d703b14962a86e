/**
 * Sets up a pod's volumes on its node, and finds those that cannot be set up, for example because of node affinity,
 * hostPath type or CSI driver. Sources: pkg/volume/util/operationexecutor, pkg/volume/{hostpath,csi}.
 */

import { posix } from "node:path";
import type { CSIVolumeSource, SecretReference, Volume } from "../../api/kinds/schema/api/core.v1.js";
import type { CSIDriver, PersistentVolume, Pod } from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { describeMissingVolume, type MissingVolume } from "../../client/disks/used-volumes.js";
import { translateToCsi } from "../../client/helpers/attachable-volumes.js";
import { nodeSelectorMatches } from "../../client/helpers/nodes.js";
import { withDriverZones } from "../../client/helpers/topology-labels.js";
import { mountFailedEvent, type PodEvent } from "../pod/events.js";
import type { NodeDisk } from "./disk.js";
import { mountOptionsOf } from "./mount-settings.js";
import { asNamelessVolume, claimOf, findFallibleVolumes, type VolumeFailure, type VolumeLookup } from "./volumes.js";

export interface SetUpFailure extends Pick<VolumeFailure, "rule" | "missingFolder"> {
  /** The volume's name in the pod. */
  readonly volume: string;
  readonly event: PodEvent;
}

interface SetUpContext extends VolumeLookup {
  /** The labels of the node. */
  readonly labels: Readonly<Record<string, string>>;
  readonly disk: NodeDisk;
  driver(name: string): CSIDriver | undefined;
  isSecretMissing(namespace: string, name: string): boolean;
  /** Whether another pod on the node has mounted the claim. */
  isMountedElsewhere(claim: string): boolean;
  /** Whether the volume's path refers to a dynamically provisioned disk. */
  isProvisionedPath(volume: PersistentVolume): boolean;
  findMissingFolder(volume: PersistentVolume): MissingVolume | undefined;
}

/** The PersistentVolume behind a volume of the pod, if there is one. */
function findPersistentVolume(pod: Pod, podVolume: Volume, lookup: VolumeLookup): PersistentVolume | undefined {
  const claim = lookup.claim(claimOf(pod, podVolume) ?? "");
  return lookup.volume(claim?.spec?.volumeName ?? "");
}

/**
 * Returns an error message if the driver of an inline CSI volume is not registered, or does not support ephemeral
 * volumes. A driver with a CSIDriver object counts as installed on every node. Source: csi_mounter.go SetUpAt,
 * supportsVolumeLifecycleMode.
 */
function validateInlineVolume(
  { driver: name }: CSIVolumeSource,
  findDriver: SetUpContext["driver"],
): string | undefined {
  const driver = findDriver(name);
  if (!driver)
    return `kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name ${name} not found in the list of registered CSI drivers`;
  const modes = driver.spec.volumeLifecycleModes ?? ["Persistent"];
  if (modes.includes("Ephemeral")) return undefined;
  const supportedModes = modes.map((mode) => JSON.stringify(mode)).join(" ");
  return `kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "Ephemeral" not supported by driver ${name} (only supports [${supportedModes}])`;
}

type DiskContext = Pick<SetUpContext, "disk" | "isProvisionedPath">;

/** Whether the volume names a path on the node, although its files are in the folder of a provisioned disk. */
const isProvisioned = (volume: PersistentVolume, context: DiskContext): boolean =>
  !hasUserPath(volume) || context.isProvisionedPath(volume);

/**
 * Returns the hostPath that a volume needs on the node's own disk. For a provisioned disk, that is only the parent
 * directory: a directory at the volume's own path would remain after the disk is erased.
 */
function hostPathOf(
  volume: Volume,
  persistentVolume: PersistentVolume | undefined,
  context: DiskContext,
): Volume["hostPath"] {
  if (!persistentVolume?.spec.hostPath) return volume.hostPath;
  const { hostPath } = persistentVolume.spec;
  return isProvisioned(persistentVolume, context) ? { path: posix.dirname(hostPath.path) } : hostPath;
}

/**
 * Whether the kubelet limits the volume to one pod, because its access mode is ReadWriteOncePod. The limit cannot be
 * enforced for hostPath and NFS volumes, whose mounts are tracked per pod. Source: GenerateMountVolumeFunc.
 */
export const isForOnePod = ({ spec }: PersistentVolume): boolean =>
  spec.accessModes?.join() === "ReadWriteOncePod" && !spec.hostPath && !spec.nfs;

/**
 * Returns the directory that the user must create for a local volume. Block volumes are exempt, because simulated nodes
 * have no block devices.
 */
const userFolderOf = (volume: PersistentVolume): string | undefined =>
  hasUserPath(volume) && volume.spec.volumeMode !== "Block" ? volume.spec.local?.path : undefined;

/**
 * Returns an error message if a CSI volume refers to a Secret that does not exist. Source: pkg/volume/csi
 * getCredentialsFromSecret.
 */
function validateSecret(field: string, ref: SecretReference | undefined, context: SetUpContext): string | undefined {
  const { namespace = "", name = "" } = ref ?? {};
  if (!ref || !context.isSecretMissing(namespace, name)) return undefined;
  return `fetching ${field} ${namespace}/${name} failed: kubernetes.io/csi: failed to find the secret ${name} in the namespace ${namespace} with error: secrets "${name}" not found`;
}

/**
 * Returns the name and error of the first mount step that fails, or undefined if all steps succeed. Source:
 * GenerateMountVolumeFunc, GenerateMapVolumeFunc.
 */
function findFailedStep(
  volume: PersistentVolume,
  claim: string,
  context: SetUpContext,
): ({ readonly step: string; readonly error: string } & Pick<VolumeFailure, "rule">) | undefined {
  const { nodeAffinity, volumeMode, csi } = volume.spec;
  const isBlock = volumeMode === "Block";
  if (
    nodeAffinity?.required &&
    !nodeSelectorMatches(nodeAffinity.required, { name: "", labels: withDriverZones(context.labels) })
  )
    return {
      step: `${isBlock ? "MapVolume" : "MountVolume"}.NodeAffinity check`,
      error: "no matching NodeSelectorTerms",
    };

  const folder = userFolderOf(volume);
  const pathError = folder && context.disk.checkLocal(folder);
  if (pathError && !context.isProvisionedPath(volume))
    return {
      step: "MountVolume.NewMounter initialization",
      error: pathError,
      rule: context.disk.lacks(folder) ? "path" : undefined,
    };

  // A provisioned volume is exempt: mockube copies the class's options to it, even if the real provisioner would not.
  if (volume.spec.hostPath && hasUserPath(volume) && mountOptionsOf(volume).length > 0)
    return {
      step: "MountVolume.MountOptionSupport check",
      error: "mount options are not supported for this volume type",
      rule: "mountOptions",
    };

  if (isForOnePod(volume) && context.isMountedElsewhere(claim))
    return {
      step: isBlock ? "MapVolume.SetUpDevice" : "MountVolume.SetUp",
      error: "volume uses the ReadWriteOncePod access mode and is already in use by another pod",
    };

  if (isBlock) return undefined;
  const stageError = validateSecret("NodeStageSecretRef", csi?.nodeStageSecretRef, context);
  if (stageError) return { step: "MountVolume.MountDevice", error: stageError };
  const publishError = validateSecret("NodePublishSecretRef", csi?.nodePublishSecretRef, context);
  return publishError ? { step: "MountVolume.SetUp", error: publishError } : undefined;
}

type FolderLookup = VolumeLookup & Pick<SetUpContext, "findMissingFolder">;

function missingFolderOf(pod: Pod, volume: Volume, lookup: FolderLookup): MissingVolume | undefined {
  return lookup.findMissingFolder(findPersistentVolume(pod, volume, lookup) ?? asNamelessVolume(volume));
}

export const hasMissingFolder = (pod: Pod, lookup: FolderLookup): boolean =>
  findFallibleVolumes(pod).some((volume) => missingFolderOf(pod, volume, lookup));

/** Finds the volumes that cannot be set up, in the order of the pod's spec. */
export function findSetUpFailures(pod: Pod, context: SetUpContext): SetUpFailure[] {
  return findFallibleVolumes(pod).flatMap((volume): SetUpFailure[] => {
    const persistentVolume = findPersistentVolume(pod, volume, context);
    const name = persistentVolume?.metadata.name ?? volume.name;
    const missingFolder = missingFolderOf(pod, volume, context);
    if (missingFolder)
      return [
        { volume: volume.name, missingFolder, event: mountFailedEvent(name, describeMissingVolume(missingFolder)) },
      ];

    const failedStep = persistentVolume && findFailedStep(persistentVolume, claimOf(pod, volume) ?? "", context);
    if (failedStep) {
      const { step, error, rule } = failedStep;
      const message = `${step} failed for volume "${name}" : ${error}`;
      return [{ volume: volume.name, rule, event: { type: "Warning", reason: "FailedMount", message } }];
    }

    const hostPath = hostPathOf(volume, persistentVolume, context);
    const setUpError = hostPath
      ? context.disk.setUp(hostPath)
      : volume.csi && validateInlineVolume(volume.csi, context.driver);
    const rule = hostPath?.type === "Directory" && context.disk.lacks(hostPath.path) ? "path" : undefined;
    return setUpError === undefined ? [] : [{ volume: volume.name, rule, event: mountFailedEvent(name, setUpError) }];
  });
}

const KUBELET_DIRECTORY = "/var/lib/kubelet";

function createBlockVolumeEvents(pod: Pod, persistentVolume: PersistentVolume): PodEvent[] {
  const name = persistentVolume.metadata.name;
  const paths = [
    `globalMapPath "${KUBELET_DIRECTORY}/plugins/kubernetes.io/csi/volumeDevices/${name}/dev"`,
    `volumeMapPath "${KUBELET_DIRECTORY}/pods/${pod.metadata.uid}/volumeDevices/kubernetes.io~csi"`,
  ];
  return paths.map(
    (location): PodEvent => ({
      type: "Normal",
      reason: "SuccessfulMountVolume",
      message: `MapVolume.MapPodDevice succeeded for volume "${name}" ${location}`,
    }),
  );
}

/**
 * Creates the missing directories of the pod's hostPath and local volumes. Returns the SuccessfulMountVolume Events to
 * record for its block volumes. Source: operation_generator.go GenerateMapVolumeFunc.
 */
export function setUp(pod: Pod, context: VolumeLookup & DiskContext): PodEvent[] {
  return findFallibleVolumes(pod).flatMap((volume) => {
    const persistentVolume = findPersistentVolume(pod, volume, context);
    const hostPath = hostPathOf(volume, persistentVolume, context);
    if (hostPath) context.disk.ensureExists(hostPath);

    // Earlier mockube releases mounted a local volume even if its directory did not exist. Create the directory, so
    // that replacement pods can mount the volume too.
    const folder = persistentVolume && userFolderOf(persistentVolume);
    if (folder) context.disk.ensureExists({ path: folder });

    if (persistentVolume?.spec.volumeMode !== "Block" || !translateToCsi(persistentVolume)) return [];
    return createBlockVolumeEvents(pod, persistentVolume);
  });
}
