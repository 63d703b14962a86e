import type { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject, OwnerReference } from "../../../api/kinds/object.js";
import { reflectEqual, semanticEqual } from "../../../api/kinds/validation/equality.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import { actionOn, type DecisionServices, type RequestContext } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";

/** Resolves an owner reference's kind, or returns the RESTMapper's error message. */
function findOwnerKind(kinds: KindCatalogue, { apiVersion, kind }: OwnerReference): Kind | string {
  const [version, group = ""] = apiVersion.split("/").reverse();
  return (
    kinds.findReferencedKind(group, version, kind) ??
    `no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`
  );
}

const cannotSetError = (attributes: AdmissionAttributes, reason: string): Error =>
  admissionForbidden(attributes, `cannot set ${reason}`);

function assertCanDelete(
  attributes: AdmissionAttributes,
  { user }: RequestContext,
  { authorizer }: DecisionServices,
): void {
  const { subresource } = attributes;
  const { allowed, reason } = authorizer.authorize({ ...actionOn(user, "delete", attributes), subresource });
  if (!allowed) throw cannotSetError(attributes, `an ownerRef on a resource you can't delete: ${reason}, <nil>`);
}

function assertCanUpdateFinalizers(
  owners: readonly OwnerReference[],
  attributes: AdmissionAttributes,
  { user }: RequestContext,
  { authorizer, kinds }: DecisionServices,
): void {
  const updateFinalizers = { user, verb: "update", subresource: "finalizers" };
  // A user who may update the finalizers of every resource needs no check per owner, and so can also refer to kinds
  // that are not served yet.
  if (authorizer.authorize({ ...updateFinalizers, group: "*", resource: "*", namespace: "", name: "*" }).allowed)
    return;

  for (const reference of owners) {
    const ownerKind = findOwnerKind(kinds, reference);
    if (typeof ownerKind === "string")
      throw cannotSetError(
        attributes,
        `blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${reference.apiVersion} Kind ${reference.kind}: ${ownerKind}`,
      );
    const { allowed, reason } = authorizer.authorize({
      ...updateFinalizers,
      group: ownerKind.group,
      resource: ownerKind.resource,
      namespace: ownerKind.namespaced ? attributes.namespace : "",
      name: reference.name,
    });
    if (!allowed)
      throw cannotSetError(
        attributes,
        `blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: ${reason}, <nil>`,
      );
  }
}

/**
 * Checks permissions for changes to owner references. Changing them requires permission to delete the object. Setting
 * `blockOwnerDeletion` requires permission to update the owner's finalizers. The plugin is off by default. Source:
 * plugin/pkg/admission/gc.
 */
export const ownerReferencesPermissionEnforcement: AdmissionPlugin = {
  name: "OwnerReferencesPermissionEnforcement",
  operations: ["CREATE", "UPDATE"],
  validate(attributes, ctx, services) {
    const { kind, operation, subresource, object, oldObject } = attributes;
    const isPodStatus = kind.group === "" && kind.resource === "pods" && subresource === "status";
    if (ctx.trusted || isPodStatus) return;

    const references = object?.metadata?.ownerReferences ?? [];
    const oldReferences = oldObject?.metadata.ownerReferences ?? [];
    if (reflectEqual(references, oldReferences)) return;
    if (operation === "UPDATE") assertCanDelete(attributes, ctx, services);

    const wasBlocking = new Map(oldReferences.map(({ uid, blockOwnerDeletion }) => [uid, blockOwnerDeletion]));
    const newlyBlocking = references.filter(
      ({ uid, blockOwnerDeletion }) => blockOwnerDeletion && !wasBlocking.get(uid),
    );
    if (newlyBlocking.length > 0) assertCanUpdateFinalizers(newlyBlocking, attributes, ctx, services);
  },
};

/**
 * Whether an update changes only finalizers and owner references, which the garbage collector may always do. Source:
 * IsOnlyMutatingGCFields.
 */
export function isOnlyMutatingGCFields(object: ApiObject, old: ApiObject): boolean {
  const { ownerReferences, finalizers, managedFields } = old.metadata;
  return semanticEqual(
    { ...object, metadata: { ...object.metadata, selfLink: undefined, ownerReferences, finalizers, managedFields } },
    old,
  );
}
