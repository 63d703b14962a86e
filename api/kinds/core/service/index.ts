/** Service. Sources: pkg/registry/core/service, pkg/apis/core. */

import { warningsForIP } from "../../../machinery/ip.js";
import { nameIsDNSLabel } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { Service } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { defaultService } from "./defaults.js";
import { servicePrinter } from "./printer.js";
import { dropTypeDependentFields } from "./strategy.js";
import { validateService, validateServiceStatusUpdate, validateServiceUpdate } from "./validate.js";
import { serviceWarnings } from "./warnings.js";

export { initIPFamilies } from "./families.js";
export { normalizeClusterIPs, patchAllocatedValues } from "./strategy.js";
export { needsHealthCheckNodePort, needsNodePort } from "./types.js";

export const service: Kind<Service> = {
  ...builtInKind("v1", "Service"),
  shortNames: ["svc"],
  categories: ["all"],
  namespaced: true,
  storagePath: "services/specs",
  defaults: defaultService,
  validateName: nameIsDNSLabel,
  prepareForCreate(object) {
    object.status = { loadBalancer: {} };
  },
  prepareForUpdate(object, old) {
    object.status = old.status;
    dropTypeDependentFields(object, old);
  },
  validate: (object) => validateService(object),
  validateUpdate: validateServiceUpdate,
  warnings: serviceWarnings,
  allowCreateOnUpdate: true,
  returnDeletedObject: true,
  selectable: {
    "spec.clusterIP": (service) => service.spec?.clusterIP ?? "",
    "spec.type": (service) => service.spec?.type ?? "",
  },
  status: statusView({
    validateUpdate: validateServiceStatusUpdate,
    warningsOnUpdate: (object) =>
      (object.status?.loadBalancer?.ingress ?? []).flatMap((ingress: { ip?: string }, i: number) =>
        ingress.ip ? warningsForIP(`status.loadBalancer.ingress[${i}]`, ingress.ip) : [],
      ),
  }),
  connect: [{ name: "proxy", kind: "ServiceProxyOptions", verbs: ["create", "delete", "get", "patch", "update"] }],
  printer: servicePrinter,
};
