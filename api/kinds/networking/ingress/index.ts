/** Ingress of networking.k8s.io/v1. Sources: pkg/registry/networking/ingress, pkg/apis/networking. */

import { warningsForIP } from "../../../machinery/ip.js";
import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import type { Ingress } from "../../schema/api/networking.v1.js";
import { statusView } from "../../status.js";
import { ingressPrinter } from "./printer.js";
import {
  CLASS_ANNOTATION,
  loadBalancerIngress,
  validateIngress,
  validateIngressStatusUpdate,
  validateIngressUpdate,
} from "./validate.js";

export const ingress: Kind<Ingress> = {
  ...builtInKind("networking.k8s.io/v1", "Ingress"),
  shortNames: ["ing"],
  namespaced: true,
  defaults(object) {
    // The decoder keeps an empty `rules` list, because the error for an Ingress with neither rules nor a default
    // backend prints it. With a default backend that error cannot occur, so drop the list.
    if (object.spec?.defaultBackend && object.spec.rules?.length === 0) delete object.spec.rules;
  },
  validate: validateIngress,
  validateUpdate: validateIngressUpdate,
  warnings(object, old) {
    if (old) return [];
    const hasClassAnnotation = object.metadata.annotations?.[CLASS_ANNOTATION] !== undefined;
    const hasClassName = typeof object.spec?.ingressClassName === "string";
    if (!hasClassAnnotation || hasClassName) return [];
    return [`annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`];
  },
  generation: createSpecChangedHook("IngressSpec"),
  status: statusView({
    validateUpdate: validateIngressStatusUpdate,
    warningsOnUpdate: (object) =>
      loadBalancerIngress(object).flatMap(({ ip }, i) =>
        ip ? warningsForIP(`status.loadBalancer.ingress[${i}]`, ip) : [],
      ),
  }),
  printer: ingressPrinter,
};
