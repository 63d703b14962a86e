/** IngressClass of networking.k8s.io/v1. Sources: pkg/registry/networking/ingressclass, pkg/apis/networking. */

import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, printer } from "../../printing.js";
import type { IngressClass, IngressClassParametersReference } from "../../schema/api/networking.v1.js";
import { validateIngressClass, validateIngressClassUpdate } from "./validate.js";

const DEFAULT_ANNOTATION = "ingressclass.kubernetes.io/is-default-class";

/** Whether this is the default class for Ingresses that specify none. */
export const isDefaultIngressClass = (object: IngressClass): boolean =>
  object.metadata.annotations?.[DEFAULT_ANNOTATION] === "true";

function parametersText(parameters: IngressClassParametersReference | undefined): string {
  if (!parameters) return "<none>";
  const group = parameters.apiGroup ?? undefined;
  return `${parameters.kind ?? ""}${group === undefined ? "" : `.${group}`}/${parameters.name ?? ""}`;
}

export const ingressClass: Kind<IngressClass> = {
  ...builtInKind("networking.k8s.io/v1", "IngressClass"),
  namespaced: false,
  defaults(object) {
    if (object.spec?.parameters) object.spec.parameters.scope ??= "Cluster";
  },
  validate: validateIngressClass,
  validateUpdate: validateIngressClassUpdate,
  generation: createSpecChangedHook("IngressClassSpec"),
  printer: printer(
    [
      NAME_COLUMN,
      column("Controller", "string", "Controller that is responsible for handling this class"),
      column("Parameters", "string", "A reference to a resource with additional parameters"),
      AGE_COLUMN,
    ],
    (ingressClass, ctx) => [
      `${ingressClass.metadata.name ?? ""}${isDefaultIngressClass(ingressClass) ? " (default)" : ""}`,
      ingressClass.spec?.controller ?? "",
      parametersText(ingressClass.spec?.parameters ?? undefined),
      age(ingressClass, ctx),
    ],
  ),
};
