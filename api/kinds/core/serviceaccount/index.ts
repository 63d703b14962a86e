/** ServiceAccount. Sources: pkg/registry/core/serviceaccount, pkg/apis/core/validation ValidateServiceAccount. */

import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { tokenRequest } from "../../authentication/tokenrequest/index.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, objectPrinter } from "../../printing.js";
import type { ServiceAccount } from "../../schema/api/core.v1.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

const ENFORCE_MOUNTABLE = "kubernetes.io/enforce-mountable-secrets";

/** Keeps only the name of each secret reference. */
function cleanSecretReferences(object: ServiceAccount): void {
  if (Array.isArray(object.secrets)) object.secrets = object.secrets.map((ref) => (ref.name ? { name: ref.name } : {}));
}

const hasEnforceAnnotation = (object: ServiceAccount | undefined): boolean =>
  object?.metadata.annotations?.[ENFORCE_MOUNTABLE] !== undefined;

export const serviceAccount: Kind<ServiceAccount> = {
  ...builtInKind("v1", "ServiceAccount"),
  shortNames: ["sa"],
  namespaced: true,
  prepareForCreate: cleanSecretReferences,
  prepareForUpdate: cleanSecretReferences,
  validateUpdate: (object, old) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
  ],
  warnings: (object, old) =>
    hasEnforceAnnotation(object) && !hasEnforceAnnotation(old)
      ? [
          `metadata.annotations[${ENFORCE_MOUNTABLE}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`,
        ]
      : [],
  returnDeletedObject: true,
  connect: [
    {
      name: "token",
      kind: "TokenRequest",
      group: "authentication.k8s.io",
      version: "v1",
      verbs: ["create"],
      defaults: tokenRequest.defaults,
    },
  ],
  printer: objectPrinter([AGE_COLUMN], () => []),
};
