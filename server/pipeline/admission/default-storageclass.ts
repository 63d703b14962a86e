import { PERSISTENT_VOLUME_CLAIMS, STORAGE_CLASSES } from "../../../api/kinds/resources.js";
import { defaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { lookupObjects } from "./lookup.js";
import { isWriteOf } from "./request.js";

/**
 * Assigns the default StorageClass to a claim that names no class. Source:
 * plugin/pkg/admission/storage/storageclass/setdefault.
 */
export const defaultStorageClass: AdmissionPlugin = {
  name: "DefaultStorageClass",
  operations: ["CREATE"],
  admit(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PERSISTENT_VOLUME_CLAIMS)) return;
    const { object } = attributes;
    if (object.spec.storageClassName !== undefined && object.spec.storageClassName !== null) return;
    if (object.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] !== undefined) return;
    const found = defaultClass(lookupObjects(services, STORAGE_CLASSES));
    if (found) object.spec.storageClassName = found.metadata.name;
  },
};
