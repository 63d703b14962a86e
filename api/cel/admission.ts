/**
 * Environments of admission policies and match conditions. Source: apiserver pkg/admission/plugin/cel/compile.go
 * BuildRequestType, BuildNamespaceType.
 */

import { CelEnvironment } from "./index.js";
import type { TypeProvider } from "./symbols.js";
import { type CelType, DYN, STRING, structType } from "./types.js";

const REQUEST_TYPES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "kubernetes.GroupVersionKind": { group: "string", version: "string", kind: "string" },
  "kubernetes.GroupVersionResource": { group: "string", version: "string", resource: "string" },
  "kubernetes.UserInfo": {
    username: "string",
    uid: "string",
    groups: "list(string)",
    extra: "map(string, list(string))",
  },
  "kubernetes.AdmissionRequest": {
    kind: "kubernetes.GroupVersionKind",
    resource: "kubernetes.GroupVersionResource",
    subResource: "string",
    requestKind: "kubernetes.GroupVersionKind",
    requestResource: "kubernetes.GroupVersionResource",
    requestSubResource: "string",
    name: "string",
    namespace: "string",
    operation: "string",
    userInfo: "kubernetes.UserInfo",
    dryRun: "bool",
    options: "dyn",
  },
  "kubernetes.NamespaceSpec": { finalizers: "list(string)" },
  "kubernetes.NamespaceCondition": {
    status: "string",
    type: "string",
    lastTransitionTime: "timestamp",
    message: "string",
    reason: "string",
  },
  "kubernetes.NamespaceStatus": { conditions: "list(kubernetes.NamespaceCondition)", phase: "string" },
  "kubernetes.NamespaceMetadata": {
    name: "string",
    generateName: "string",
    namespace: "string",
    labels: "map(string, string)",
    annotations: "map(string, string)",
    UID: "string",
    creationTimestamp: "timestamp",
    deletionGracePeriodSeconds: "int",
    deletionTimestamp: "timestamp",
    generation: "int",
    resourceVersion: "string",
    finalizers: "list(string)",
  },
  "kubernetes.Namespace": {
    metadata: "kubernetes.NamespaceMetadata",
    spec: "kubernetes.NamespaceSpec",
    status: "kubernetes.NamespaceStatus",
  },
};

const PATCH_FIELDS: Readonly<Record<string, CelType>> = { op: STRING, path: STRING, from: STRING, value: DYN };

/** Upstream's type for an unknown field of a patch: an empty type that no value fits. */
const NO_TYPE = structType("");

/**
 * Resolves the types that mutation patches use. `Object` and its nested types, such as `Object.spec`, accept any field.
 * `JSONPatch` has the four fields of a patch operation. Source: pkg/cel/mutation.
 */
function patchType(name: string): { field: (field: string) => CelType | undefined } | undefined {
  if (name === "JSONPatch")
    return { field: (field) => (Object.hasOwn(PATCH_FIELDS, field) ? PATCH_FIELDS[field] : NO_TYPE) };
  return name === "Object" || name.startsWith("Object.") ? { field: () => DYN } : undefined;
}

/** Selects the variables that expressions may use, besides `object`, `oldObject`, `request` and `namespaceObject`. */
export interface AdmissionVariables {
  readonly hasParams?: boolean;
  readonly hasAuthorizer?: boolean;
  /** Whether the types and functions for building patches are available. */
  readonly hasPatches?: boolean;
  /**
   * The types of the policy's variables that have been declared so far, by name. Expressions refer to them as
   * `variables.NAME`.
   */
  readonly variables?: ReadonlyMap<string, CelType>;
  /**
   * The type names of `object` and `params`, if known. Upstream omits `authorizer.requestResource` when they are set.
   */
  readonly typeNames?: { readonly object: string; readonly params: string; readonly provider: TypeProvider };
}

export function admissionEnvironment(available: AdmissionVariables): CelEnvironment {
  const { variables, typeNames } = available;
  const declarations: Record<string, string> = {
    object: typeNames?.object ?? "dyn",
    oldObject: typeNames?.object ?? "dyn",
    namespaceObject: "kubernetes.Namespace",
    request: "kubernetes.AdmissionRequest",
  };
  if (available.hasParams) declarations.params = typeNames?.params ?? "dyn";
  if (available.hasAuthorizer) {
    declarations.authorizer = "kubernetes.authorization.Authorizer";
    if (!typeNames) declarations["authorizer.requestResource"] = "kubernetes.authorization.ResourceCheck";
  }
  if (variables) declarations.variables = "kubernetes.variables";

  return new CelEnvironment({
    variables: declarations,
    types: REQUEST_TYPES,
    dynamicTypes: (name) => {
      if (name === "kubernetes.variables" && variables) return { field: (f) => variables.get(f) };
      return available.hasPatches ? patchType(name) : typeNames?.provider(name);
    },
    hasPatches: available.hasPatches ?? false,
  });
}
