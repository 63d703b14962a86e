/**
 * Authorization of ResourceClaims: admin access needs a namespace label, and parts of the status need their own
 * permissions. Sources: pkg/registry/resource/utils.go, pkg/registry/resource/resourceclaim/strategy.go.
 */
import { internalEqual } from "../../../api/kinds/core/pod/internal.js";
import { NAMESPACES } from "../../../api/kinds/resources.js";
import type {
  AllocatedDeviceStatus,
  DeviceRequest,
  ResourceClaim,
  ResourceClaimStatus,
  ResourceClaimTemplate,
} from "../../../api/kinds/schema/api/resource.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { type FieldError, forbidden, internal } from "../../../api/machinery/field.js";
import { nameIsDNSSubdomain } from "../../../api/machinery/names.js";
import type { ResourceAttributes } from "../../auth/authorizer.js";
import { forbiddenStatusError } from "../../auth/forbidden.js";
import { associatedNode } from "../../auth/impersonation.js";
import type { UserInfo } from "../../auth/user.js";
import { lookupObject } from "../admission/lookup.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { DecisionServices, RequestContext, RequestTarget } from "../contracts/types.js";

const ADMIN_LABEL = "resource.kubernetes.io/admin-access";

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

/** Returns the denial message, or undefined if the request is authorized. */
function denialReason(attributes: ResourceAttributes, services: DecisionServices): string | undefined {
  const { allowed, reason } = services.authorizer.authorize(attributes);
  return allowed ? undefined : forbiddenStatusError(attributes, reason).status.message;
}

function adminResultPath({ allocation }: ResourceClaimStatus): string | undefined {
  const index = (allocation?.devices?.results ?? []).findIndex(({ adminAccess }) => adminAccess === true);
  return index < 0 ? undefined : `status.allocation.devices.results[${index}].adminAccess`;
}

/** A permission that a change of `field` needs. Any one of the verbs suffices. */
interface ClaimPermissionNeed {
  readonly field: string;
  readonly explanation: string;
  readonly verbs: readonly string[];
  readonly scope: Pick<ResourceAttributes, "subresource" | "namespace" | "name">;
}

function bindingNeeds(status: ResourceClaimStatus, old: ResourceClaimStatus, verb: string): ClaimPermissionNeed[] {
  const keepsAllocation = internalEqual("*AllocationResult", status.allocation, old.allocation);
  if (keepsAllocation && semanticEqual(status.reservedFor, old.reservedFor)) return [];
  return [
    {
      field: "status.allocation",
      explanation: `changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="${verb}" permission`,
      verbs: [verb],
      scope: { subresource: "binding", namespace: "", name: "" },
    },
  ];
}

function driverNeeds(
  status: ResourceClaimStatus,
  old: ResourceClaimStatus,
  verbs: readonly string[],
  namespace: string,
): ClaimPermissionNeed[] {
  if (!status.allocation) return [];
  return changedDrivers(status.devices ?? [], old.devices ?? []).map((name) => ({
    field: "status.devices",
    explanation: `changing status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(" ")}]" permission`,
    verbs,
    scope: { subresource: "driver", namespace, name },
  }));
}

/** Returns the sorted drivers of the devices that do not have exactly one entry, equal to their old one. */
function changedDrivers(devices: readonly AllocatedDeviceStatus[], old: readonly AllocatedDeviceStatus[]): string[] {
  const histories = new Map<string, { before?: AllocatedDeviceStatus; after: AllocatedDeviceStatus[] }>();
  for (const before of old) histories.set(deviceKey(before), { before, after: [] });
  for (const device of devices) {
    const key = deviceKey(device);
    const history = histories.get(key) ?? { after: [] };
    history.after.push(device);
    histories.set(key, history);
  }
  const changed = [...histories.values()].filter(
    ({ before, after }) => !before || after.length !== 1 || !semanticEqual(before, after[0]),
  );
  return [...new Set(changed.map(({ before, after }) => (before ?? after[0]).driver ?? ""))].sort();
}

const deviceKey = ({ driver, pool, device, shareID }: AllocatedDeviceStatus): string =>
  JSON.stringify([driver, pool, device, shareID].map((part) => part ?? ""));

const soleItem = <T>(list: readonly T[] | null | undefined): T | undefined =>
  list?.length === 1 ? list[0] : undefined;

/** A service account on the only node of an allocation may also use the narrower `associated-node` verb. */
function driverVerbs({ allocation }: ResourceClaimStatus, user: UserInfo, verb: string): string[] {
  const node = associatedNode(user) ?? "";
  const term = soleItem(allocation?.nodeSelector?.nodeSelectorTerms);
  const { key, operator, values } = soleItem(term?.matchFields) ?? {};
  const selectsNode = key === "metadata.name" && operator === "In" && soleItem(values) === node;
  const isLocal = selectsNode && !term?.matchExpressions?.length && nameIsDNSSubdomain(node, false).length === 0;
  return isLocal ? [`associated-node:${verb}`, `arbitrary-node:${verb}`] : [`arbitrary-node:${verb}`];
}

function validateStatusUpdate(
  object: ResourceClaim,
  old: ResourceClaim,
  target: RequestTarget,
  ctx: RequestContext,
  services: DecisionServices,
): FieldError[] {
  const status = object.status ?? {};
  const oldStatus = old.status ?? {};
  const errors = adminResultPath(oldStatus) ? [] : validateAdminAccess(adminResultPath(status), target, services);
  if (ctx.trusted) return errors;

  const { user, verb = "update" } = ctx;
  const { group, resource } = target.kind;
  const needs = [
    ...bindingNeeds(status, oldStatus, verb),
    ...driverNeeds(status, oldStatus, driverVerbs(status, user, verb), target.namespace),
  ];
  for (const { field, explanation, verbs, scope } of needs) {
    const denials = verbs.map((verb) => denialReason({ user, verb, group, resource, ...scope }, services));
    if (!denials.includes(undefined)) errors.push(forbidden(field, `${explanation}: ${denials[0]}`));
  }
  return errors;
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
