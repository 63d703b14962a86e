import type { AdmissionPlugin } from "../contracts/admission.js";

/** The protection finalizers, keyed by `group/resource`. */
const FINALIZER: Readonly<Record<string, string>> = {
  "/persistentvolumes": "kubernetes.io/pv-protection",
  "/persistentvolumeclaims": "kubernetes.io/pvc-protection",
  "storage.k8s.io/volumeattributesclasses": "kubernetes.io/vac-protection",
};

/**
 * Adds a protection finalizer to new volumes, claims and VolumeAttributesClasses. Source:
 * plugin/pkg/admission/storage/storageobjectinuseprotection.
 */
export const storageObjectInUseProtection: AdmissionPlugin = {
  name: "StorageObjectInUseProtection",
  operations: ["CREATE"],
  admit({ kind, subresource, object }) {
    if (!object || subresource !== "") return;
    const finalizer = FINALIZER[`${kind.group}/${kind.resource}`];
    if (!finalizer) return;
    const finalizers = object.metadata.finalizers ?? [];
    if (!finalizers.includes(finalizer)) object.metadata.finalizers = [...finalizers, finalizer];
  },
};
