import { isConditionTrue } from "../../../api/kinds/apiextensions/definition/conditions.js";
import { CRDS } from "../../../api/kinds/resources.js";
import { forbidden } from "../../errors.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { groupResourceOf } from "../contracts/responses.js";
import { lookupObject } from "./lookup.js";

/**
 * Rejects new custom objects while their CRD is terminating. Upstream does this in a wrapper around the admission
 * chain. Source: apiextensions-apiserver customresource_handler.go forbidCreateAdmission.
 */
export const definitionTerminating: AdmissionPlugin = {
  name: "ForbidCreate",
  operations: ["CREATE"],
  admit({ kind, name }, _ctx, services) {
    if (kind.schema.builtIn) return;
    const definition = lookupObject(services, CRDS, `${kind.resource}.${kind.group}`);
    if (definition && isConditionTrue(definition, "Terminating"))
      throw forbidden(
        groupResourceOf(kind),
        name,
        "create not allowed while custom resource definition is terminating",
      );
  },
};
