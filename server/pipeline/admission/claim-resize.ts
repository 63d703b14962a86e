import { storageClassOf } from "../../../api/kinds/core/storage.js";
import { PERSISTENT_VOLUME_CLAIMS, STORAGE_CLASSES } from "../../../api/kinds/resources.js";
import { compareQuantity } from "../../../api/machinery/quantity.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject } from "./lookup.js";
import { isWriteOf } from "./request.js";

/**
 * Lets a claim grow only if it is bound and its StorageClass allows expansion. Source:
 * plugin/pkg/admission/storage/persistentvolume/resize.
 */
export const claimResize: AdmissionPlugin = {
  name: "PersistentVolumeClaimResize",
  operations: ["UPDATE"],
  validate(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PERSISTENT_VOLUME_CLAIMS) || !attributes.oldObject) return;
    const { object, oldObject } = attributes;
    const newSize = object.spec?.resources?.requests?.storage;
    const oldSize = oldObject.spec?.resources?.requests?.storage;
    if (newSize === undefined || oldSize === undefined || compareQuantity(newSize, oldSize) <= 0) return;
    if (oldObject.status?.phase !== "Bound")
      throw admissionForbidden(attributes, "Only bound persistent volume claims can be expanded");
    const className = storageClassOf(object);
    const storageClass = className ? lookupObject(services, STORAGE_CLASSES, className) : undefined;
    if (!storageClass?.allowVolumeExpansion)
      throw admissionForbidden(
        attributes,
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
      );
  },
};
