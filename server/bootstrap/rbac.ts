import { type Kind, storageKey } from "../../api/kinds/kind.js";
import type { ManagedFieldsEntry } from "../../api/kinds/object.js";
import { aggregatedRules } from "../../api/kinds/rbac/aggregate.js";
import { RBAC_GROUP, type RbacObject } from "../../api/kinds/rbac/common.js";
import { bootstrapPolicy } from "../../api/kinds/rbac/policy/parse.js";
import { reconcilePolicy } from "../../api/kinds/rbac/policy/reconcile.js";
import { decodeEntry } from "../objects/entries.js";
import { formatTimestamp } from "../objects/timestamp.js";
import type { Services } from "../pipeline/contracts/types.js";
import { create } from "../pipeline/verbs/create.js";
import { remove } from "../pipeline/verbs/delete.js";
import { put } from "../pipeline/verbs/update.js";
import { seedObject } from "../pipeline/write/seed.js";
import { bootstrapRequestContext } from "./context.js";

const API_VERSION = `${RBAC_GROUP}/v1`;

const CONTEXT = bootstrapRequestContext("kube-apiserver");

/**
 * Creates or reconciles the default roles and bindings. A new cluster gets them in one commit, which halves startup
 * time. With `aggregate`, aggregated roles are filled in here instead of by the controller. `extraRoles` are
 * ClusterRoles that other components create at the same time. Source: pkg/registry/rbac/rest EnsureRBACPolicy.
 */
export async function ensureRbacPolicy(
  services: Services,
  aggregate: boolean,
  extraRoles: readonly RbacObject[] = [],
): Promise<void> {
  const policy = bootstrapPolicy(services.kinds.release);
  const roles = [...policy.filter((object) => object.kind === "ClusterRole"), ...extraRoles].sort((a, b) =>
    (a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1,
  );
  if (aggregate) {
    // Aggregated roles can be nested, so resolve the innermost first.
    for (const role of innermostFirst(roles)) role.rules = aggregatedRules(role, roles);
  }

  const writes: Promise<unknown>[] = [];
  for (const object of policy) {
    const kind = services.kinds.findKind(RBAC_GROUP, "v1", object.kind as string) as Kind;
    const key = storageKey(kind, object.metadata.namespace ?? "", object.metadata.name as string);
    const entry = services.store.get(key);
    if (!entry) writes.push(writeNew(services, key, object, aggregate));
    else writes.push(reconcile(services, kind, decodeEntry(entry, kind), object));
  }
  await Promise.all(writes);
}

/** Sorts aggregated roles in dependency order: view, edit, admin. */
function innermostFirst(roles: readonly RbacObject[]): RbacObject[] {
  const sorted: RbacObject[] = [];
  const visit = (role: RbacObject): void => {
    if (!role.aggregationRule || sorted.includes(role)) return;
    const selectors = role.aggregationRule.clusterRoleSelectors as { matchLabels: Record<string, string> }[];
    const selectedRoles = selectors
      .flatMap(({ matchLabels }) => Object.entries(matchLabels))
      .flatMap(([label, value]) => roles.filter(({ metadata }) => metadata.labels?.[label] === value));
    for (const selectedRole of selectedRoles) visit(selectedRole);
    sorted.push(role);
  };
  for (const role of roles) visit(role);
  return sorted;
}

/** Returns the fields of a binding or role as they are stored, apart from its metadata. */
function storedFields({ subjects, roleRef, rules, aggregationRule }: RbacObject): Omit<RbacObject, "metadata"> {
  if (roleRef) return { ...(subjects ? { subjects } : {}), roleRef };
  // A role with an aggregation rule has no rules until they have been aggregated.
  return { rules: rules?.length ? rules : null, ...(aggregationRule ? { aggregationRule } : {}) };
}

function writeNew(services: Services, key: string, object: RbacObject, aggregate: boolean): Promise<unknown> {
  const time = formatTimestamp(services.now());
  const { name, namespace, labels, annotations } = object.metadata;
  const stored: RbacObject = {
    metadata: {
      name,
      ...(namespace ? { namespace } : {}),
      uid: services.uid(),
      creationTimestamp: time,
      labels,
      annotations,
      managedFields: bootstrapManagedFields(object, time, aggregate),
    },
    ...storedFields(object),
  };
  return seedObject(services, key, stored);
}

/**
 * Builds the managed fields, as if the server had posted the object and the aggregation controller had applied the
 * rules.
 */
function bootstrapManagedFields(object: RbacObject, time: string, aggregate: boolean): ManagedFieldsEntry[] {
  const fieldSetOfKeys = (map: Readonly<Record<string, string>> = {}) => ({
    ".": {},
    ...Object.fromEntries(Object.keys(map).map((name) => [`f:${name}`, {}])),
  });
  const ownedFields: Record<string, object> = {};
  if (object.aggregationRule) ownedFields["f:aggregationRule"] = { ".": {}, "f:clusterRoleSelectors": {} };
  ownedFields["f:metadata"] = {
    "f:annotations": fieldSetOfKeys(object.metadata.annotations),
    "f:labels": fieldSetOfKeys(object.metadata.labels),
  };
  if (object.roleRef) ownedFields["f:roleRef"] = {};
  if (!object.roleRef && !object.aggregationRule) ownedFields["f:rules"] = {};
  if (object.subjects) ownedFields["f:subjects"] = {};

  const entry = (manager: string, operation: "Apply" | "Update", fieldsV1: object): ManagedFieldsEntry =>
    ({ manager, operation, apiVersion: API_VERSION, time, fieldsType: "FieldsV1", fieldsV1 }) as ManagedFieldsEntry;
  const server = entry("kube-apiserver", "Update", ownedFields);
  return object.aggregationRule && aggregate
    ? [entry("clusterrole-aggregation-controller", "Apply", { "f:rules": {} }), server]
    : [server];
}

async function reconcile(services: Services, kind: Kind, existing: RbacObject, expected: RbacObject): Promise<void> {
  // Expect no rules in an aggregated role, because the aggregation controller owns them.
  const result = reconcilePolicy(existing, expected.aggregationRule ? { ...expected, rules: [] } : expected);
  if (result.action === "none") return;
  const target = {
    kind,
    namespace: expected.metadata.namespace ?? "",
    name: expected.metadata.name as string,
    subresource: "",
  };
  if (result.action === "update") {
    await put(services, CONTEXT, target, result.object);
    return;
  }

  // The object cannot be updated to the expected state, so recreate it.
  await remove(services, CONTEXT, target, { preconditions: { uid: existing.metadata.uid } });
  await create(services, CONTEXT, { ...target, name: "" }, expected);
}
