import { NAMESPACES } from "../../../api/kinds/resources.js";
import { forbidden, notFound } from "../../errors.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { groupResourceOf } from "../contracts/responses.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject } from "./lookup.js";

const UNDELETABLE_NAMESPACES = new Set(["default", "kube-system", "kube-public"]);

/**
 * Protects the system namespaces from deletion. Rejects writes in a missing namespace, and creations in a terminating
 * one. Source: apiserver pkg/admission/plugin/namespace/lifecycle.
 */
export const namespaceLifecycle: AdmissionPlugin = {
  name: "NamespaceLifecycle",
  admit(attributes, _ctx, services) {
    const { kind, name, operation } = attributes;
    if (operation === "DELETE") {
      const isNamespace = kind.group === "" && kind.resource === "namespaces";
      if (isNamespace && UNDELETABLE_NAMESPACES.has(name))
        throw forbidden(groupResourceOf(kind), name, "this namespace may not be deleted");
      return;
    }

    // If a namespaced object names no namespace, validation reports the error.
    if (!attributes.namespace || !kind.namespaced) return;
    if (operation === "UPDATE" && services.kinds.release.features.UpdatesInMissingNamespace) return;
    if (kind.group === "authorization.k8s.io" && kind.kind === "LocalSubjectAccessReview") return;

    const namespace = lookupObject(services, NAMESPACES, attributes.namespace);
    if (!namespace) throw notFound({ group: "", resource: "namespaces" }, attributes.namespace);
    if (operation !== "CREATE" || namespace.status?.phase !== "Terminating") return;
    const message = `unable to create new content in namespace ${attributes.namespace} because it is being terminated`;
    const cause = {
      reason: "NamespaceTerminating",
      message: `namespace ${attributes.namespace} is being terminated`,
      field: "metadata.namespace",
    };
    throw admissionForbidden(attributes, message, [cause]);
  },
};
