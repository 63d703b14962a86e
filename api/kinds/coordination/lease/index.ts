/** Lease of coordination.k8s.io/v1. Sources: pkg/registry/coordination/lease, pkg/apis/coordination/validation. */
import { type FieldError, invalid } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { Lease } from "../../schema/api/coordination.v1.js";
import { validateNonnegative, validateObjectMetaUpdate } from "../../validation/metadata.js";

function validate(object: Lease): FieldError[] {
  const { leaseDurationSeconds: duration, leaseTransitions: transitions } = object.spec ?? {};
  const errors: FieldError[] = [];
  if (typeof duration === "number" && duration <= 0)
    errors.push(invalid("spec.leaseDurationSeconds", duration, "must be greater than 0"));
  if (typeof transitions === "number") errors.push(...validateNonnegative(transitions, "spec.leaseTransitions"));
  return errors;
}

const HOLDER_TEXT =
  "holderIdentity contains the identity of the holder of a current lease. If Coordinated Leader Election is used, the holder identity must be equal to the elected LeaseCandidate.metadata.name field.";

export const lease: Kind<Lease> = {
  ...builtInKind("coordination.k8s.io/v1", "Lease"),
  namespaced: true,
  metadataRules: "plain",
  validate,
  validateUpdate: (object, old) => [...validateObjectMetaUpdate(object.metadata, old.metadata), ...validate(object)],
  allowUnconditionalUpdate: false,
  allowCreateOnUpdate: true,
  printer: objectPrinter([column("Holder", "string", HOLDER_TEXT), AGE_COLUMN], (lease) => [
    lease.spec?.holderIdentity ?? "",
  ]),
};
