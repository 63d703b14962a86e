/**
 * Authorization of ResourceClaims: admin access needs a namespace label, and parts of the status need their own
 * permissions. Sources: pkg/registry/resource/utils.go, pkg/registry/resource/resourceclaim/strategy.go.
 */
import { internalEqual } from "../../../api/kinds/core/pod/internal.js";
import { NAMESPACES } from "../../../api/kinds/resources.js";
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  DeviceRequest,
  DeviceRequestAllocationResult,
  ResourceClaim,
  ResourceClaimStatus,
  ResourceClaimTemplate,
} from "../../../api/kinds/schema/api/resource.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { type FieldError, forbidden, internal } from "../../../api/machinery/field.js";
import { nameIsDNSSubdomain } from "../../../api/machinery/names.js";
import type { ResourceAttributes } from "../../auth/authorizer.js";
import { forbiddenStatusError } from "../../auth/forbidden.js";
import { splitServiceAccountUsername } from "../../auth/impersonation.js";
import { lookupObject } from "../admission/lookup.js";
import type { DecisionServices, RequestContext, RequestTarget, UserInfo } from "../types.js";
import type { ResourceHook } from "./types.js";

const ADMIN_LABEL = "resource.kubernetes.io/admin-access";
const NODE_NAME = "authentication.kubernetes.io/node-name";

/**
 * Rejects admin access unless the namespace has the admin-access label. `path` is the field that requests admin access,
 * or undefined if none does.
 */
function validateAdminAccess(
  path: string | undefined,
  { namespace }: RequestTarget,
  services: DecisionServices,
): FieldError[] {
  if (path === undefined) return [];
  const found = lookupObject(services, NAMESPACES, namespace);
  if (!found)
    return [internal(path, `could not retrieve namespace to verify admin access: namespaces "${namespace}" not found`)];
  if (found.metadata.labels?.[ADMIN_LABEL] === "true") return [];
  return [
    forbidden(path, `admin access to devices requires the \`${ADMIN_LABEL}: true\` label on the containing namespace`),
  ];
}

/**
 * Returns the field path of the first device request that asks for admin access. To match upstream, the path ends in
 * `adminAccess` instead of `exactly.adminAccess`, and starts with `spec` even for a template's `spec.spec`.
 */
function adminRequestPath(requests: readonly DeviceRequest[] | null | undefined): string | undefined {
  const index = (requests ?? []).findIndex((request) => request.exactly?.adminAccess === true);
  return index < 0 ? undefined : `spec.devices.requests[${index}].adminAccess`;
}

/** Returns the field path of the first allocated device that has admin access. */
function adminResultPath(status: ResourceClaimStatus | undefined): string | undefined {
  const index = (status?.allocation?.devices?.results ?? []).findIndex(
    (result: DeviceRequestAllocationResult) => result.adminAccess === true,
  );
  return index < 0 ? undefined : `status.allocation.devices.results[${index}].adminAccess`;
}

/** Returns the denial message, or undefined if the request is authorized. */
function denialReason(attributes: ResourceAttributes, services: DecisionServices): string | undefined {
  const { allowed, reason } = services.authorizer.authorize(attributes);
  return allowed ? undefined : forbiddenStatusError(attributes, reason).status.message;
}

/** Changing allocation or reservedFor needs a cluster-wide permission on `resourceclaims/binding`. */
function authorizeBinding(
  status: ResourceClaimStatus,
  old: ResourceClaimStatus,
  baseAttributes: ResourceAttributes,
  services: DecisionServices,
): FieldError[] {
  const hasSameAllocation = internalEqual("*AllocationResult", status.allocation, old.allocation);
  if (hasSameAllocation && semanticEqual(status.reservedFor, old.reservedFor)) return [];

  const denial = denialReason({ ...baseAttributes, subresource: "binding", namespace: "", name: "" }, services);
  if (denial === undefined) return [];
  const text = `changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="${baseAttributes.verb}" permission: ${denial}`;
  return [forbidden("status.allocation", text)];
}

const deviceKey = ({ driver, pool, device, shareID = "" }: AllocatedDeviceStatus): string =>
  JSON.stringify([driver, pool, device, shareID]);

/** Returns the drivers with added, removed or changed device statuses. */
function modifiedDrivers(status: ResourceClaimStatus, old: ResourceClaimStatus): string[] {
  const before = new Map((old.devices ?? []).map((device) => [deviceKey(device), device]));
  const drivers = new Set<string>();
  for (const device of status.devices ?? []) {
    const key = deviceKey(device);
    if (!semanticEqual(before.get(key), device)) drivers.add(device.driver ?? "");
    before.delete(key);
  }
  // The devices that remain in `before` were removed.
  for (const device of before.values()) drivers.add(device.driver ?? "");
  return [...drivers].sort();
}

/** Returns the node's name if the allocation selects exactly one node by name, and "" otherwise. */
function allocatedNode(allocation: AllocationResult | undefined): string {
  const terms = allocation?.nodeSelector?.nodeSelectorTerms ?? [];
  if (terms.length !== 1) return "";
  const [term] = terms;
  if (term?.matchExpressions?.length || term?.matchFields?.length !== 1) return "";
  const [field] = term.matchFields;
  if (field?.key !== "metadata.name" || field.operator !== "In") return "";
  return field.values?.length === 1 ? field.values[0] : "";
}

/** Whether the user is a service account whose token is bound to this node. */
function runsOn(user: UserInfo, node: string): boolean {
  if (node === "" || splitServiceAccountUsername(user.name) === undefined) return false;
  const boundNodes = user.extra?.[NODE_NAME] ?? [];
  if (boundNodes.length !== 1 || boundNodes[0] !== node) return false;
  const nameErrors = nameIsDNSSubdomain(node, /* prefix */ false);
  return nameErrors.length === 0;
}

/**
 * Checks the permission to change each driver's device statuses. The verb `arbitrary-node` always suffices.
 * `associated-node` suffices if the caller runs on the device's node.
 */
function authorizeDeviceStatus(
  status: ResourceClaimStatus,
  old: ResourceClaimStatus,
  baseAttributes: ResourceAttributes,
  services: DecisionServices,
): FieldError[] {
  if (!status.allocation) return [];
  const arbitraryNodeVerb = `arbitrary-node:${baseAttributes.verb}`;
  const verbs = runsOn(baseAttributes.user, allocatedNode(status.allocation))
    ? [`associated-node:${baseAttributes.verb}`, arbitraryNodeVerb]
    : [arbitraryNodeVerb];
  return modifiedDrivers(status, old).flatMap((name) => {
    const denials = verbs.map((verb) =>
      denialReason({ ...baseAttributes, verb, subresource: "driver", name }, services),
    );
    const isAnyVerbAllowed = denials.includes(undefined);
    if (isAnyVerbAllowed) return [];
    return [
      forbidden(
        "status.devices",
        `changing status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(" ")}]" permission: ${denials[0]}`,
      ),
    ];
  });
}

function validateStatusUpdate(
  object: ResourceClaim,
  old: ResourceClaim,
  target: RequestTarget,
  ctx: RequestContext,
  services: DecisionServices,
): FieldError[] {
  const status: ResourceClaimStatus = object.status ?? {};
  const before: ResourceClaimStatus = old.status ?? {};
  // An allocation is immutable. If it already had admin access, that was checked when the allocation was set.
  const errors = adminResultPath(before) ? [] : validateAdminAccess(adminResultPath(status), target, services);
  if (ctx.trusted) return errors;

  const { kind, namespace, name, subresource } = target;
  const baseAttributes = {
    user: ctx.user,
    verb: ctx.verb ?? "update",
    group: kind.group,
    resource: kind.resource,
    subresource,
    namespace,
    name,
  };
  return [
    ...errors,
    ...authorizeBinding(status, before, baseAttributes, services),
    ...authorizeDeviceStatus(status, before, baseAttributes, services),
  ];
}

export const resourceClaims: ResourceHook<ResourceClaim> = {
  validate(object, old, target, ctx, services) {
    if (!old) return validateAdminAccess(adminRequestPath(object.spec?.devices?.requests), target, services);
    return target.subresource === "status" ? validateStatusUpdate(object, old, target, ctx, services) : [];
  },
};

export const resourceClaimTemplates: ResourceHook<ResourceClaimTemplate> = {
  validate: (object, old, target, _, services) =>
    old ? [] : validateAdminAccess(adminRequestPath(object.spec?.spec?.devices?.requests), target, services),
};
