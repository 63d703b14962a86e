/**
 * A user who creates an admission policy or a binding must be allowed to read its parameters. Sources: authz.go of
 * pkg/registry/admissionregistration/{validating,mutating}admissionpolicy{,binding}.
 */

import type { PolicyBindingObject, PolicyObject } from "../../../api/kinds/admissionregistration/types.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { typedResource } from "../../../api/kinds/resources.js";
import type { ParamKind, ParamRef } from "../../../api/kinds/schema/api/admissionregistration.v1.js";
import { type FieldError, forbidden } from "../../../api/machinery/field.js";
import { isPrivileged, type ResourceAttributes } from "../../auth/authorizer.js";
import type { UserInfo } from "../../auth/user.js";
import { lookupObject } from "../admission/lookup.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { DecisionServices, RequestContext, RequestTarget } from "../contracts/types.js";

/** Returns an error message if the user lacks a required permission. */
type PolicyPermissionCheck<T> = (
  object: T,
  old: T | undefined,
  ctx: RequestContext,
  services: DecisionServices,
) => string | undefined;

/** Creates a validation hook for a permission check. A denial is reported only if the object is otherwise valid. */
const createPermissionHook = <T extends ApiObject>(path: string, check: PolicyPermissionCheck<T>): ResourceHook<T> => ({
  validate(
    object: T,
    old: T | undefined,
    { kind, subresource }: RequestTarget,
    ctx: RequestContext,
    services: DecisionServices,
  ): FieldError[] {
    if (subresource !== "" || ctx.trusted || isPrivileged(ctx.user)) return [];
    const denial = check(object, old, ctx, services);
    if (denial === undefined) return [];
    const { release } = services.kinds;
    const errors = old ? kind.validateUpdate?.(object, old, release) : kind.validate?.(object, release);
    return errors?.length ? [] : [forbidden(path, denial)];
  },
});

/** Returns the resource of a paramKind, or "*" if the kind is unknown. */
function resolveParamResource(
  { apiVersion = "", kind = "" }: ParamKind,
  { kinds }: DecisionServices,
): Pick<ResourceAttributes, "group" | "resource"> & { readonly known: boolean } {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const found = kinds.findKind(group, version, kind);
  return { group, resource: found?.resource ?? "*", known: found !== undefined };
}

/** Formats a user as Go prints a pointer to user.DefaultInfo: `&{name uid [groups] map[key:[values]]}`. */
function formatUser({ name, uid = "", groups, extra = {} }: UserInfo): string {
  const entries = Object.keys(extra)
    .sort()
    .map((key) => `${key}:[${extra[key]?.join(" ")}]`);
  return `&{${name} ${uid} [${groups.join(" ")}] map[${entries.join(" ")}]}`;
}

const checkPolicy: PolicyPermissionCheck<PolicyObject> = (object, old, { user }, services) => {
  const kind: ParamKind | undefined = object.spec?.paramKind;
  if (!kind) return undefined;
  const oldKind: ParamKind | undefined = old?.spec?.paramKind;
  const isUnchanged = oldKind?.kind === kind.kind && oldKind?.apiVersion === kind.apiVersion;
  if (isUnchanged) return undefined;

  const { group, resource } = resolveParamResource(kind, services);
  // The user needs the permission for every namespace and every name.
  const attributes = { user, verb: "get", group, resource, subresource: "", namespace: "*", name: "*" };
  if (services.authorizer.authorize(attributes).allowed) return undefined;
  return `user ${formatUser(user)} must have "get" permission on all objects of the referenced paramKind (kind=${kind.kind}, apiVersion=${kind.apiVersion})`;
};

/**
 * Creates the permission check for a binding's paramRef. It also runs for updates that leave paramRef unchanged,
 * because upstream compares paramRef's pointers instead of their values.
 */
const createBindingCheck =
  (
    policyResource: string,
    formatDenial: (user: string, verb: string) => string,
  ): PolicyPermissionCheck<PolicyBindingObject> =>
  (object, _old, { user }, services) => {
    const ref: ParamRef | undefined = object.spec?.paramRef;
    if (!ref) return undefined;
    const policyName: string = object.spec?.policyName ?? "";
    const policy = lookupObject(
      services,
      typedResource<PolicyObject>("admissionregistration.k8s.io", policyResource),
      policyName,
    );
    const kind: ParamKind | undefined = policy?.spec?.paramKind;

    // Without a paramKind to resolve, the user needs the permission on all resources.
    const { group, resource, known } = kind
      ? resolveParamResource(kind, services)
      : { group: "*", resource: "*", known: true };
    const verb = ref.name ? "get" : "list";
    const attributes = {
      user,
      verb,
      group,
      resource,
      subresource: "",
      namespace: ref.namespace ?? "",
      name: ref.name ?? "",
    };
    if (services.authorizer.authorize(attributes).allowed) return undefined;

    const userLabel = formatUser(user);
    const messageSuffix = `to determine minimum required permissions and user ${userLabel} does not have "${verb}" permission for all groups, versions and resources`;
    if (!policy) return `unable to get policy ${policyName} ${messageSuffix}`;
    if (!known) return `unable to resolve paramKind &{${kind?.apiVersion} ${kind?.kind}} ${messageSuffix}`;
    return formatDenial(userLabel, verb);
  };

const POLICY_HOOK = createPermissionHook("spec.paramKind", checkPolicy);
const createBindingHook = (
  policyResource: string,
  formatDenial: (user: string, verb: string) => string,
): ResourceHook => createPermissionHook("spec.paramRef", createBindingCheck(policyResource, formatDenial));
const DENIAL_SUFFIX = "permission on the object referenced by paramRef";

export const admissionPolicyHooks: readonly (readonly [string, ResourceHook])[] = [
  ["admissionregistration.k8s.io/validatingadmissionpolicies", POLICY_HOOK],
  ["admissionregistration.k8s.io/mutatingadmissionpolicies", POLICY_HOOK],
  [
    "admissionregistration.k8s.io/validatingadmissionpolicybindings",
    createBindingHook(
      "validatingadmissionpolicies",
      (user, verb) => `user ${user} does not have "${verb}" ${DENIAL_SUFFIX}`,
    ),
  ],
  [
    "admissionregistration.k8s.io/mutatingadmissionpolicybindings",
    // Upstream swaps the user and the verb in this message, and mockube reproduces that.
    createBindingHook(
      "mutatingadmissionpolicies",
      (user, verb) => `user ${verb} does not have "${user}" ${DENIAL_SUFFIX}`,
    ),
  ],
];
