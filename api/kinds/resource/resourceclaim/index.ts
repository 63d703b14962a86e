/** ResourceClaim. Sources: pkg/registry/resource/resourceclaim, pkg/apis/resource/validation. */

import { invalid } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { ResourceClaim } from "../../schema/api/resource.v1.js";
import { clearStatus, resetMetadataForStatus, SPEC_AND_METADATA, statusView } from "../../status.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { defaultClaimSpec, defaultTolerations, validateClaimSpec } from "../claim-spec.js";
import { dropDeallocatedDevices, validateClaimStatusUpdate } from "./status.js";

const SPEC_TYPE = "ResourceClaimSpec";

/** Returns the state as `kubectl get` shows it: "allocated,reserved" and so on. */
function formatState(object: ResourceClaim): string {
  const deleted = Boolean(object.metadata.deletionTimestamp);
  const words = deleted ? ["deleted"] : [];
  if (object.status?.allocation) {
    words.push("allocated");
    if (object.status.reservedFor?.length) words.push("reserved");
  } else if (!deleted) {
    words.push("pending");
  }
  return words.join(",");
}

export const resourceClaim: Kind<ResourceClaim> = {
  ...builtInKind("resource.k8s.io/v1", "ResourceClaim"),
  namespaced: true,
  defaults(object) {
    defaultClaimSpec(object.spec);
    for (const result of object.status?.allocation?.devices?.results ?? []) defaultTolerations(result.tolerations);
  },
  prepareForCreate: clearStatus,
  validate: (object) => validateClaimSpec(object.spec, "spec"),
  // The spec is immutable, so an update only checks that it is unchanged.
  validateUpdate: (object, old) => [
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...(internalEqual(SPEC_TYPE, object.spec, old.spec)
      ? []
      : [invalid("spec", showInternal(SPEC_TYPE, object.spec ?? {}), FIELD_IS_IMMUTABLE)]),
  ],
  returnDeletedObject: true,
  status: statusView({
    resetFields: SPEC_AND_METADATA,
    prepareForUpdate(object, old) {
      resetMetadataForStatus(object, old);
      dropDeallocatedDevices(object, old);
    },
    validateUpdate: validateClaimStatusUpdate,
  }),
  printer: objectPrinter(
    [column("State", "string", "A summary of the current state (allocated, pending, reserved, etc.)."), AGE_COLUMN],
    (claim) => [formatState(claim)],
  ),
};
