import { NAMESPACES } from "../../../api/kinds/resources.js";
import { forbidden, notFound } from "../../errors.js";
import { groupResourceOf } from "../objects.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject } from "./lookup.js";
import type { AdmissionPlugin } from "./types.js";

const IMMORTAL = new Set(["default", "kube-system", "kube-public"]);

/**
 * Protects the system namespaces from deletion. Rejects writes in a missing namespace, and creations in a terminating
 * one. Source: apiserver pkg/admission/plugin/namespace/lifecycle.
 */
export const namespaceLifecycle: AdmissionPlugin = {
  name: "NamespaceLifecycle",
  admit(attributes, _ctx, services) {
    if (
      attributes.operation === "DELETE" &&
      attributes.kind.group === "" &&
      attributes.kind.resource === "namespaces" &&
      IMMORTAL.has(attributes.name)
    )
      throw forbidden(groupResourceOf(attributes.kind), attributes.name, "this namespace may not be deleted");
    // a missing namespace name is reported by validation
    if (!attributes.namespace || !attributes.kind.namespaced || attributes.operation === "DELETE") return;
    if (attributes.operation === "UPDATE" && services.kinds.release.features.UpdatesInMissingNamespace) return;
    if (attributes.kind.group === "authorization.k8s.io" && attributes.kind.kind === "LocalSubjectAccessReview") return;
    const namespace = lookupObject(services, NAMESPACES, attributes.namespace);
    if (!namespace) throw notFound({ group: "", resource: "namespaces" }, attributes.namespace);
    if (attributes.operation !== "CREATE" || namespace.status?.phase !== "Terminating") return;
    const message = `unable to create new content in namespace ${attributes.namespace} because it is being terminated`;
    const cause = {
      reason: "NamespaceTerminating",
      message: `namespace ${attributes.namespace} is being terminated`,
      field: "metadata.namespace",
    };
    throw admissionForbidden(attributes, message, [cause]);
  },
};
