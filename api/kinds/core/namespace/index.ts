/** Namespace. Sources: pkg/registry/core/namespace, pkg/apis/core/validation ValidateNamespace and its updates. */
import { type FieldError, invalid, printAsJson } from "../../../machinery/field.js";
import { nameIsDNSLabel } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { Namespace } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { validateQualifiedName } from "../../validation/core.js";
import {
  validateKubeFinalizerName,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";

const NAME_LABEL = "kubernetes.io/metadata.name";

/** Sets the `kubernetes.io/metadata.name` label to the namespace's name, overwriting any value from the client. */
function setNameLabel(object: Namespace): void {
  if (!object.metadata.name) return;
  object.metadata.labels ??= {};
  object.metadata.labels[NAME_LABEL] = object.metadata.name;
}

function defaults(object: Namespace): void {
  setNameLabel(object);
  object.status ??= {};
  if (!object.status.phase) object.status.phase = "Active";
}

const finalizerErrors = (name: string, path: string): FieldError[] => [
  ...validateQualifiedName(name, path),
  ...validateKubeFinalizerName(name, path),
];

const validate = (object: Namespace): FieldError[] =>
  (object.spec?.finalizers ?? []).flatMap((name: string) => finalizerErrors(name, "spec.finalizers"));

function validateStatusUpdate(object: Namespace, old: Namespace): FieldError[] {
  const errors = validateKubeObjectMetaUpdate(object.metadata, old.metadata);
  const phase = object.status?.phase ?? "";
  const deleting = object.metadata.deletionTimestamp !== undefined;
  if (!deleting && phase !== "Active")
    errors.push(invalid("status.Phase", printAsJson(phase), "may only be 'Active' if `deletionTimestamp` is empty"));
  if (deleting && phase !== "Terminating")
    errors.push(
      invalid("status.Phase", printAsJson(phase), "may only be 'Terminating' if `deletionTimestamp` is not empty"),
    );
  return errors;
}

/** Validates a write to the `finalize` subresource, which is the only way to change `spec.finalizers`. */
const validateFinalizeUpdate = (object: Namespace, old: Namespace): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...(object.spec?.finalizers ?? []).flatMap((name: string, i: number) =>
    finalizerErrors(name, `spec.finalizers[${i}]`),
  ),
];

export const namespace: Kind<Namespace> = {
  ...builtInKind("v1", "Namespace"),
  shortNames: ["ns"],
  namespaced: false,
  // There is no deletecollection for namespaces: each must be emptied first.
  verbs: ["create", "delete", "get", "list", "patch", "update", "watch"],
  defaults,
  validateName: nameIsDNSLabel,
  prepareForCreate(object) {
    object.status = { phase: "Active" };
    const finalizers: string[] = object.spec?.finalizers ?? [];
    if (!finalizers.includes("kubernetes")) object.spec = { ...object.spec, finalizers: [...finalizers, "kubernetes"] };
    setNameLabel(object);
  },
  prepareForUpdate(object, old) {
    object.spec = old.spec;
    object.status = old.status;
    setNameLabel(object);
  },
  validate,
  validateUpdate: (object, old) => [
    ...validateKubeObjectMeta(object.metadata, false, nameIsDNSLabel),
    ...validate(object),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ],
  returnDeletedObject: true,
  selectable: { "status.phase": (namespace) => namespace.status?.phase ?? "" },
  status: statusView({
    prepareForUpdate: setNameLabel,
    validateUpdate: validateStatusUpdate,
  }),
  views: [
    {
      name: "finalize",
      tableless: true,
      resetFields: [["status"]],
      verbs: ["update"],
      prepareForUpdate(object, old) {
        object.status = old.status;
        setNameLabel(object);
      },
      validateUpdate: validateFinalizeUpdate,
    },
  ],
  printer: objectPrinter([column("Status", "string", "The status of the namespace"), AGE_COLUMN], (namespace) => [
    namespace.status?.phase ?? "",
  ]),
};
