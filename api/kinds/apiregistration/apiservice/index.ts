/** APIService. Sources: kube-aggregator pkg/registry/apiservice, pkg/apis/apiregistration. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { APIService, APIServiceCondition } from "../../schema/api/apiregistration.v1.js";
import { builtInSchema } from "../../schema/schema.js";
import { FIXED_METADATA, statusView } from "../../status.js";
import { formatTime } from "../../time.js";
import {
  apiServiceName,
  validateAPIService,
  validateAPIServiceStatusUpdate,
  validateAPIServiceUpdate,
} from "./validate.js";

/** Creates the Available condition for a local APIService, which the API server serves itself. */
export const localCondition = (now: number): APIServiceCondition => ({
  type: "Available",
  status: "True",
  lastTransitionTime: formatTime(now),
  reason: "Local",
  message: "Local APIServices are always available",
});

/** Returns the Available condition as `kubectl get` shows it. */
function availability(object: APIService): string {
  const condition = object.status?.conditions?.find((condition: APIServiceCondition) => condition.type === "Available");
  if (!condition) return "Unknown";
  return condition.status !== "True" && condition.reason
    ? `${condition.status} (${condition.reason})`
    : (condition.status ?? "");
}

export const apiService: Kind<APIService> = {
  ...builtInKind("apiregistration.k8s.io/v1", "APIService"),
  categories: ["api-extensions"],
  namespaced: false,
  schema: builtInSchema("io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService"),
  metadataRules: "plain",
  storagePath: "apiregistration.k8s.io/apiservices",
  defaults(object) {
    if (object.spec?.service) object.spec.service.port ??= 443;
  },
  validateName: apiServiceName,
  prepareForCreate(object, { now }) {
    object.status = object.spec?.service ? {} : { conditions: [localCondition(now)] };
  },
  validate: validateAPIService,
  validateUpdate: validateAPIServiceUpdate,
  allowUnconditionalUpdate: false,
  status: statusView({ ...FIXED_METADATA, validateUpdate: validateAPIServiceStatusUpdate }),
  printer: objectPrinter(
    [
      column("Service", "string", "The reference to the service that hosts this API endpoint."),
      column("Available", "string", "Whether this service is available."),
      AGE_COLUMN,
    ],
    (apiService) => {
      const { service } = apiService.spec ?? {};
      return [service ? `${service.namespace ?? ""}/${service.name ?? ""}` : "Local", availability(apiService)];
    },
  ),
};
