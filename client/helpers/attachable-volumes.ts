/**
 * Pure helpers that name attachable volumes, shared by the attach/detach controller and the kubelet. Sources:
 * k8s.io/csi-translation-lib, pkg/volume/util (GetUniqueVolumeName, GetVolumesInUse), pkg/volume/csi csi_plugin.go.
 */
import { BETA_ZONE_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { CSIDriver, Node, PersistentVolume } from "../api.js";

/** The Node annotation that makes the controller, rather than the kubelet, attach volumes. */
export const CONTROLLER_MANAGED_ATTACH_ANNOTATION = "volumes.kubernetes.io/controller-managed-attach-detach";

/** In-tree plugins that CSI drivers have replaced. */
const MIGRATED: Readonly<Record<string, string>> = {
  "kubernetes.io/aws-ebs": "ebs.csi.aws.com",
  "kubernetes.io/gce-pd": "pd.csi.storage.gke.io",
  "kubernetes.io/azure-disk": "disk.csi.azure.com",
  "kubernetes.io/azure-file": "file.csi.azure.com",
  "kubernetes.io/cinder": "cinder.csi.openstack.org",
  "kubernetes.io/vsphere-volume": "csi.vsphere.vmware.com",
  "kubernetes.io/portworx-volume": "pxd.portworx.com",
};
/** Returns the CSI driver that replaces an in-tree plugin, or undefined for other names. */
export const migratedDriver = (plugin: string): string | undefined => MIGRATED[plugin];

export interface AttachableVolume {
  readonly driver: string;
  /** The driver's name for the volume. */
  readonly handle: string;
  /** The name under which the volume is listed in a Node's status. */
  readonly uniqueName: string;
}

const toAttachableVolume = (driver: string | undefined, handle: string): AttachableVolume | undefined =>
  driver === undefined ? undefined : { driver, handle, uniqueName: `kubernetes.io/csi/${driver}^${handle}` };

const translateInTree = (plugin: string, handle: string): AttachableVolume | undefined =>
  toAttachableVolume(migratedDriver(plugin), handle);

/** Builds the CSI handle of a GCE disk, which includes the volume's zone or region. */
function gceHandle(volume: PersistentVolume, disk: string): string {
  const labels = volume.metadata.labels ?? {};
  // A regional disk has several zones, joined by `__`. Its region is a zone's name without the last segment.
  const zones = (labels[ZONE_LABEL] ?? labels[BETA_ZONE_LABEL] ?? "").split("__");
  if (zones.length === 1) return `projects/UNSPECIFIED/zones/${zones[0] || "UNSPECIFIED"}/disks/${disk}`;
  return `projects/UNSPECIFIED/regions/${zones[0].replace(/-[^-]*$/, "")}/disks/${disk}`;
}

/** Returns a volume's CSI driver and handle, translating in-tree volumes. Returns undefined if it has no CSI driver. */
export function translateToCsi(volume: PersistentVolume): AttachableVolume | undefined {
  const { csi, awsElasticBlockStore, gcePersistentDisk, azureDisk, azureFile, cinder, vsphereVolume, portworxVolume } =
    volume.spec;
  if (csi) return toAttachableVolume(csi.driver, csi.volumeHandle);
  if (awsElasticBlockStore) {
    // An EBS volume may be named with its zone, `aws://zone/id`.
    const id = awsElasticBlockStore.volumeID.replace(/^aws:\/\/.*\//, "");
    return translateInTree("kubernetes.io/aws-ebs", id);
  }
  if (gcePersistentDisk) return translateInTree("kubernetes.io/gce-pd", gceHandle(volume, gcePersistentDisk.pdName));
  if (azureDisk) return translateInTree("kubernetes.io/azure-disk", azureDisk.diskURI);
  if (azureFile) return translateInTree("kubernetes.io/azure-file", `#${azureFile.secretName}#${azureFile.shareName}#`);
  if (cinder) return translateInTree("kubernetes.io/cinder", cinder.volumeID);
  if (vsphereVolume) return translateInTree("kubernetes.io/vsphere-volume", vsphereVolume.volumePath);
  if (portworxVolume) return translateInTree("kubernetes.io/portworx-volume", portworxVolume.volumeID);
  return undefined;
}

/**
 * Returns the CSI volume if it requires attachment, which is the default for drivers without a CSIDriver object.
 * Source: csi_plugin.go skipAttach.
 */
export function getAttachableVolume(
  volume: PersistentVolume,
  driver: (name: string) => CSIDriver | undefined,
): AttachableVolume | undefined {
  const csiVolume = translateToCsi(volume);
  if (!csiVolume) return undefined;
  const isAttachRequired = driver(csiVolume.driver)?.spec.attachRequired ?? true;
  return isAttachRequired ? csiVolume : undefined;
}

/**
 * Whether the controller attaches volumes to the node. Only the presence of the annotation counts. Source:
 * attach_detach_controller.go nodeUpdate.
 */
export const isControllerAttached = (node: Pick<Node, "metadata"> | undefined): boolean =>
  node?.metadata.annotations?.[CONTROLLER_MANAGED_ATTACH_ANNOTATION] !== undefined;
