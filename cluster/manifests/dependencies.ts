/** Finds the objects that must exist before another can be written, or before a policy can judge anything. */
import { isKind } from "../../api/kinds/conventions.js";
import { groupOf } from "../../api/kinds/kind.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { ParamKind, ParamRef } from "../../api/kinds/schema/api/admissionregistration.v1.js";
import { isBuiltIn } from "./groups.js";
import { isBuiltInKind, isCrd } from "./order.js";

export const isAdmissionPolicy = (object: ApiObject): boolean => isBuiltInKind(object, /AdmissionPolicy/);
export const isPolicy = (object: ApiObject): boolean => isBuiltInKind(object, /^ResourceQuota$|AdmissionPolicy/);
export const isWebhook = (object: ApiObject): boolean => isBuiltInKind(object, /^APIService$|WebhookConfiguration$/);
export const isNamespaceOrCrd = (object: ApiObject): boolean => isBuiltInKind(object, /^Namespace$/) || isCrd(object);

/** The key by which `requirementsOf` refers to this object. */
export function requirementKey(object: ApiObject): string {
  if (isCrd(object)) return `kind ${object.spec?.group}/${object.spec?.names?.kind}`;
  const { kind, metadata } = object;
  return `${kind} ${kind === "ServiceAccount" ? `${metadata.namespace}/` : ""}${metadata.name}`;
}

/** Lists the keys of the objects without which the API server refuses this one. */
export function requirementsOf(object: ApiObject, defaultNamespace: string): string[] {
  const namespace = object.metadata.namespace || defaultNamespace;
  const keys = [`Namespace ${namespace}`, `kind ${groupOf(object.apiVersion)}/${object.kind}`];
  if (!isKind(object, "Pod")) return keys;
  return [
    ...keys,
    `ServiceAccount ${namespace}/${object.spec?.serviceAccountName}`,
    `PriorityClass ${object.spec?.priorityClassName}`,
    `RuntimeClass ${object.spec?.runtimeClassName}`,
  ];
}

type PolicyOrBinding = ApiObject & { spec?: { paramKind?: ParamKind; policyName?: string; paramRef?: ParamRef } };

/** Returns a function that finds the first binding among `objects` that has a given object as its parameter. */
export function createBindingFinder(objects: readonly ApiObject[]): (param: ApiObject) => ApiObject | undefined {
  const policies: PolicyOrBinding[] = objects.filter(isAdmissionPolicy);
  const paramKinds = new Map(policies.map(({ kind, metadata, spec }) => [`${kind}Binding/${metadata.name}`, spec]));
  return ({ apiVersion, kind, metadata }) =>
    policies.find(({ kind: bindingKind, spec }) => {
      if (!spec?.paramRef) return false;
      const { name, selector } = spec.paramRef;
      const of = paramKinds.get(`${bindingKind}/${spec.policyName}`)?.paramKind;
      // If the policy is not in the batch, its kind is unknown. Built-in kinds precede workloads anyway.
      const hasKind = of ? of.kind === kind && groupOf(of.apiVersion) === groupOf(apiVersion) : !isBuiltIn(apiVersion);
      return hasKind && (name ? name === metadata.name : matchesLabelSelector(selector, metadata.labels));
    });
}
