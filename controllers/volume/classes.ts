/** The default StorageClasses of each environment, matching `kubectl get sc -o yaml` on the real platform. */

import { DEFAULT_CLASS_ANNOTATION } from "../../api/kinds/storage/storageclass/default-class.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import type { ClusterEnvironment } from "../runtime/environment.js";
import type { StorageClass } from "./api.js";

export type { ClusterEnvironment } from "../runtime/environment.js";

interface ClassPreset {
  readonly name: string;
  readonly provisioner: string;
  readonly isDefault?: boolean;
  readonly parameters?: Record<string, string>;
  readonly binding: "WaitForFirstConsumer" | "Immediate";
  /** The value of `allowVolumeExpansion`. */
  readonly expands?: boolean;
  readonly labels?: Record<string, string>;
  readonly annotations?: Record<string, string>;
  readonly mountOptions?: string[];
  readonly allowedTopologies?: StorageClass["allowedTopologies"];
  /**
   * Set if the platform creates the class with `kubectl apply`, so that it has a last-applied annotation. Of
   * `reclaimPolicy` and `volumeBindingMode`, the annotation includes only those listed here.
   */
  readonly applied?: readonly ("reclaimPolicy" | "volumeBindingMode")[];
}

/**
 * Serializes a manifest for the last-applied annotation as client-side apply does, with sorted keys and a trailing
 * newline.
 */
function lastApplied(storageClass: Partial<StorageClass>): string {
  const metadata = { annotations: {}, ...storageClass.metadata };
  return `${JSON.stringify(withSortedKeys({ ...storageClass, metadata }))}\n`;
}

function buildStorageClass(preset: ClassPreset): StorageClass {
  const annotations: Record<string, string> = {
    ...preset.annotations,
    ...(preset.isDefault ? { [DEFAULT_CLASS_ANNOTATION]: "true" } : {}),
  };
  const storageClass: StorageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: {
      name: preset.name,
      ...(preset.labels && { labels: preset.labels }),
      ...(Object.keys(annotations).length ? { annotations } : {}),
    },
    provisioner: preset.provisioner,
    ...(preset.parameters && { parameters: preset.parameters }),
    ...(preset.mountOptions && { mountOptions: preset.mountOptions }),
    ...(preset.allowedTopologies && { allowedTopologies: preset.allowedTopologies }),
    ...(preset.expands === undefined ? {} : { allowVolumeExpansion: preset.expands }),
    reclaimPolicy: "Delete",
    volumeBindingMode: preset.binding,
  };
  if (!preset.applied) return storageClass;

  const manifest: Partial<StorageClass> = { ...storageClass };
  for (const field of ["reclaimPolicy", "volumeBindingMode"] as const) {
    if (!preset.applied.includes(field)) delete manifest[field];
  }
  storageClass.metadata.annotations = {
    ...annotations,
    "kubectl.kubernetes.io/last-applied-configuration": lastApplied(manifest),
  };
  return storageClass;
}

const AKS_ADDON_LABELS = { "addonmanager.kubernetes.io/mode": "EnsureExists", "kubernetes.io/cluster-service": "true" };
const GKE_ADDON_LABELS = { "addonmanager.kubernetes.io/mode": "EnsureExists" };

const gkeDisk = (name: string, type: string, overrides: Partial<ClassPreset> = {}): ClassPreset => ({
  name,
  provisioner: "pd.csi.storage.gke.io",
  parameters: { type },
  binding: "WaitForFirstConsumer",
  expands: true,
  annotations: { "components.gke.io/component-name": "pdcsi", "components.gke.io/layer": "addon" },
  ...overrides,
});

const azureDisk = (name: string, skuname: string, { isDefault = false } = {}): ClassPreset => ({
  name,
  provisioner: "disk.csi.azure.com",
  isDefault,
  parameters: { skuname },
  binding: "WaitForFirstConsumer",
  expands: true,
  labels: AKS_ADDON_LABELS,
});

const azureFile = (name: string, skuName: string): ClassPreset => ({
  name,
  provisioner: "file.csi.azure.com",
  parameters: { skuName },
  binding: "Immediate",
  expands: true,
  labels: AKS_ADDON_LABELS,
  mountOptions: ["mfsymlinks", "actimeo=30", "nosharesock"],
});

/**
 * Since version 1.30, EKS no longer marks gp2 as the default class. It still names the in-tree provisioner, which CSI
 * migration maps to ebs.csi.aws.com.
 */
const EKS_GP2: ClassPreset = {
  name: "gp2",
  provisioner: "kubernetes.io/aws-ebs",
  parameters: { fsType: "ext4", type: "gp2" },
  binding: "WaitForFirstConsumer",
  applied: ["volumeBindingMode"],
};

/** This provisioner accepts every access mode, and ties a volume to no node. */
export const HOST_PATH_PROVISIONER = "k8s.io/minikube-hostpath";

const MINIKUBE_STANDARD: ClassPreset = {
  name: "standard",
  provisioner: HOST_PATH_PROVISIONER,
  isDefault: true,
  binding: "Immediate",
  labels: { "addonmanager.kubernetes.io/mode": "EnsureExists" },
  applied: [],
};

const PRESETS: Readonly<Record<ClusterEnvironment, readonly ClassPreset[]>> = {
  eks: [EKS_GP2],
  // GKE's default is standard-rwo. The legacy class `standard` uses Immediate binding.
  gke: [
    gkeDisk("premium-rwo", "pd-ssd", {
      labels: { ...GKE_ADDON_LABELS, "k8s-app": "gcp-compute-persistent-disk-csi-driver" },
    }),
    {
      name: "standard",
      provisioner: "kubernetes.io/gce-pd",
      parameters: { type: "pd-standard" },
      binding: "Immediate",
      expands: true,
      annotations: { "components.gke.io/layer": "addon", "storageclass.kubernetes.io/is-default-class": "false" },
      labels: GKE_ADDON_LABELS,
    },
    gkeDisk("standard-rwo", "pd-balanced", { isDefault: true }),
  ],
  // On AKS, `default`, `managed` and `managed-csi` all provide StandardSSD disks. File classes bind immediately,
  // because a share belongs to no zone.
  aks: [
    azureFile("azurefile", "Standard_LRS"),
    azureFile("azurefile-csi", "Standard_LRS"),
    azureFile("azurefile-csi-premium", "Premium_LRS"),
    azureFile("azurefile-premium", "Premium_LRS"),
    azureDisk("default", "StandardSSD_LRS", { isDefault: true }),
    azureDisk("managed", "StandardSSD_LRS"),
    azureDisk("managed-csi", "StandardSSD_LRS"),
    azureDisk("managed-csi-premium", "Premium_LRS"),
    azureDisk("managed-premium", "Premium_LRS"),
  ],
  kind: [
    {
      name: "standard",
      provisioner: "rancher.io/local-path",
      isDefault: true,
      binding: "WaitForFirstConsumer",
      applied: ["reclaimPolicy", "volumeBindingMode"],
    },
  ],
  minikube: [MINIKUBE_STANDARD],
  k3s: [
    {
      name: "local-path",
      provisioner: "rancher.io/local-path",
      isDefault: true,
      binding: "WaitForFirstConsumer",
      annotations: { defaultVolumeType: "local" },
    },
  ],
  local: [EKS_GP2, MINIKUBE_STANDARD],
  none: [],
};

/** Whether one of the imitated platforms ships a class with this name. */
export const isPlatformClass = (name: string): boolean =>
  Object.values(PRESETS).some((presets) => presets.some((preset) => preset.name === name));

/** A cluster that names no environment has the class of EKS before 1.30, so that an ordinary claim binds. */
const DEFAULT_PRESETS: readonly ClassPreset[] = [{ ...EKS_GP2, isDefault: true }];

/** Returns fresh copies of the StorageClasses that an environment ships, or those of a cluster that names none. */
export const storageClassesFor = (environment: ClusterEnvironment | undefined): StorageClass[] =>
  (environment ? PRESETS[environment] : DEFAULT_PRESETS).map((preset) => structuredClone(buildStorageClass(preset)));
