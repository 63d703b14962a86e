import type { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { OwnerReference } from "../../../api/kinds/object.js";
import { reflectEqual } from "../../../api/kinds/validation/equality.js";
import { admissionForbidden } from "./errors.js";
import type { AdmissionPlugin } from "./types.js";

/** Resolves an owner reference's kind, or returns the RESTMapper's error message. */
function findOwnerKind(kinds: KindCatalogue, { apiVersion, kind }: OwnerReference): Kind | string {
  const [version, group = ""] = apiVersion.split("/").reverse();
  return (
    kinds.findKind(group, version, kind) ??
    `no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`
  );
}

/**
 * Checks permissions for changes to owner references. Changing them requires permission to delete the object. Setting
 * `blockOwnerDeletion` requires permission to update the owner's finalizers. The plugin is off by default. Source:
 * plugin/pkg/admission/gc.
 */
export const ownerReferencesPermissionEnforcement: AdmissionPlugin = {
  name: "OwnerReferencesPermissionEnforcement",
  operations: ["CREATE", "UPDATE"],
  validate(attributes, { user, trusted }, { authorizer, kinds }) {
    const { operation, subresource, namespace, name, object, old } = attributes;
    const { group, resource } = attributes.kind;
    if (trusted || (group === "" && resource === "pods" && subresource === "status")) return;
    const references = object?.metadata?.ownerReferences ?? [];
    const oldReferences = old?.metadata.ownerReferences ?? [];
    if (reflectEqual(references, oldReferences)) return;
    const cannotSetError = (reason: string): Error => admissionForbidden(attributes, `cannot set ${reason}`);

    if (operation === "UPDATE") {
      const { allowed, reason } = authorizer.authorize({
        user,
        verb: "delete",
        group,
        resource,
        subresource,
        namespace,
        name,
      });
      if (!allowed) throw cannotSetError(`an ownerRef on a resource you can't delete: ${reason}, <nil>`);
    }

    const wasBlocking = new Map(oldReferences.map(({ uid, blockOwnerDeletion }) => [uid, blockOwnerDeletion]));
    const newlyBlocking = references.filter(
      ({ uid, blockOwnerDeletion }) => blockOwnerDeletion && !wasBlocking.get(uid),
    );
    if (newlyBlocking.length === 0) return;
    const updateFinalizers = { user, verb: "update", subresource: "finalizers" };
    // A user who may update the finalizers of every resource needs no check per owner, and so can also refer to kinds
    // that are not served yet.
    if (authorizer.authorize({ ...updateFinalizers, group: "*", resource: "*", namespace: "", name: "*" }).allowed)
      return;
    for (const reference of newlyBlocking) {
      const ownerKind = findOwnerKind(kinds, reference);
      if (typeof ownerKind === "string")
        throw cannotSetError(
          `blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${reference.apiVersion} Kind ${reference.kind}: ${ownerKind}`,
        );
      const { allowed, reason } = authorizer.authorize({
        ...updateFinalizers,
        group: ownerKind.group,
        resource: ownerKind.resource,
        namespace: ownerKind.namespaced ? namespace : "",
        name: reference.name,
      });
      if (!allowed)
        throw cannotSetError(
          `blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: ${reason}, <nil>`,
        );
    }
  },
};
