/** ResourceQuota. Sources: pkg/registry/core/resourcequota, pkg/apis/core. */

import { canonicalQuantity, compareQuantity } from "../../../machinery/quantity.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import { quantityOf, sortedQuantities } from "../../resource-list.js";
import type { ResourceQuota } from "../../schema/api/core.v1.js";
import { clearStatus, statusView } from "../../status.js";
import { roundUpQuantities } from "../pod/resources.js";
import { validateResourceQuota, validateResourceQuotaStatusUpdate, validateResourceQuotaUpdate } from "./validate.js";

const COLUMNS = [
  column("Request", "string", "Request represents a minimum amount of cpu/memory that a container may consume."),
  column(
    "Limit",
    "string",
    "Limits control the maximum amount of cpu/memory that a container may use independent of contention on the node.",
  ),
  AGE_COLUMN,
];

/** Warns if a new quota allows more requests than limits for a resource. Updates get no warnings. */
function warnings(object: ResourceQuota, old?: ResourceQuota): string[] {
  if (old) return [];
  const hard: Record<string, string> = object.spec?.hard ?? {};
  return ["cpu", "memory", "storage", "ephemeral-storage"].flatMap((name) => {
    // In a quota, `cpu` and `memory` are short for `requests.cpu` and `requests.memory`.
    const usesShortName = (name === "cpu" || name === "memory") && hard[`requests.${name}`] === undefined;
    const requestName = usesShortName ? name : `requests.${name}`;
    const request = hard[requestName];
    const limit = hard[`limits.${name}`];
    if (request === undefined || limit === undefined || compareQuantity(request, limit) <= 0) return [];
    return [
      `ResourceQuota ${requestName} (${canonicalQuantity(request)}) should be less than limits.${name} (${canonicalQuantity(limit)})`,
    ];
  });
}

/** Formats each resource as `name: used/hard`, listing requests and limits separately. */
function formatUsage(object: ResourceQuota): [requests: string, limits: string] {
  const used: Record<string, string> = object.status?.used ?? {};
  const requests: string[] = [];
  const limits: string[] = [];
  for (const [name, hard] of sortedQuantities(object.status?.hard)) {
    const cells = name.startsWith("limits.") ? limits : requests;
    cells.push(`${name}: ${quantityOf(used, name) ?? "0"}/${hard}`);
  }
  return [requests.join(", "), limits.join(", ")];
}

export const resourceQuota: Kind<ResourceQuota> = {
  ...builtInKind("v1", "ResourceQuota"),
  shortNames: ["quota"],
  namespaced: true,
  defaults(object) {
    for (const list of [object.spec?.hard, object.status?.hard, object.status?.used]) roundUpQuantities(list);
  },
  prepareForCreate: clearStatus,
  validate: validateResourceQuota,
  validateUpdate: validateResourceQuotaUpdate,
  warnings,
  returnDeletedObject: true,
  status: statusView({ validateUpdate: validateResourceQuotaStatusUpdate }),
  printer: objectPrinter(COLUMNS, (quota) => [...formatUsage(quota)]),
};
