/**
 * Looks up the parameters of policies. Source: apiserver pkg/admission/plugin/policy/generic/policy_dispatcher.go
 * CollectParams.
 */
import type { Kind } from "../../../../api/kinds/kind.js";
import { labelSelectorAsSelector } from "../../../../api/kinds/labels.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { ParamKind, ParamRef } from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import type { DecisionServices } from "../../contracts/types.js";
import { lookupObject, lookupObjects } from "../lookup.js";

/** A misconfigured policy or binding. Its failurePolicy decides whether the request fails. */
export class PolicyConfigError extends Error {}

export function resolveParamKind({ apiVersion = "", kind = "" }: ParamKind, { kinds }: DecisionServices): Kind {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const found = kinds.findReferencedKind(group, version, kind);
  if (!found)
    throw new PolicyConfigError(`failed to find resource referenced by paramKind: '${group}/${version}, Kind=${kind}'`);
  return found;
}

/**
 * Returns the parameter objects to evaluate a policy with. `[undefined]` means one evaluation without parameters.
 * `namespace` is the request's.
 */
export function collectParams(
  kind: Kind | undefined,
  ref: ParamRef | undefined,
  namespace: string,
  services: DecisionServices,
): readonly (ApiObject | undefined)[] {
  if (!kind || !ref) return [undefined];
  if (!kind.namespaced && ref.namespace)
    throw new PolicyConfigError("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
  const paramNamespace = kind.namespaced ? ref.namespace || namespace : "";
  if (kind.namespaced && paramNamespace === "")
    throw new PolicyConfigError(
      "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources",
    );
  const found = findParams(kind, ref, paramNamespace, services);
  if (found.length === 0 && ref.parameterNotFoundAction === "Deny")
    throw new PolicyConfigError("no params found for policy binding with `Deny` parameterNotFoundAction");
  return found;
}

function findParams(
  kind: Kind,
  { name, selector }: ParamRef,
  namespace: string,
  services: DecisionServices,
): readonly ApiObject[] {
  if (name) {
    const param = lookupObject(services, kind, name, namespace);
    return param ? [param] : [];
  }
  const labelSelector = labelSelectorAsSelector(selector);
  return lookupObjects(services, kind, namespace).filter(({ metadata }) => labelSelector.matches(metadata.labels));
}
