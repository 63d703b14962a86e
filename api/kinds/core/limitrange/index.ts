/** LimitRange. Sources: pkg/registry/core/limitrange, pkg/apis/core. */

import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { WritableResourceList } from "../../resource-list.js";
import type { LimitRange, LimitRangeItem } from "../../schema/api/core.v1.js";
import { validateKubeObjectMeta } from "../../validation/metadata.js";
import { roundUpQuantities } from "../pod/resources.js";
import { validateLimitRange } from "./validate.js";

/** Defaults a container limit. `default` falls back to `max`, and `defaultRequest` to `default` and then `min`. */
function defaultItem(item: LimitRangeItem): void {
  for (const list of [item.max, item.min, item.default, item.defaultRequest, item.maxLimitRequestRatio])
    roundUpQuantities(list);
  if (item.type !== "Container") return;
  const defaults: WritableResourceList = item.default ?? {};
  const limits: WritableResourceList = { ...item.max, ...defaults };
  const requests: WritableResourceList = {
    ...item.min,
    ...limits,
    ...item.defaultRequest,
  };
  if (Object.keys(limits).length > 0) item.default = limits;
  if (Object.keys(requests).length > 0) item.defaultRequest = requests;
}

export const limitRange: Kind<LimitRange> = {
  ...builtInKind("v1", "LimitRange"),
  shortNames: ["limits"],
  namespaced: true,
  defaults(object) {
    for (const item of object.spec?.limits ?? []) defaultItem(item);
  },
  namelessGetsUid: true,
  validate: validateLimitRange,
  validateUpdate: (object) => [
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validateLimitRange(object),
  ],
  allowCreateOnUpdate: true,
  printer: DEFAULT_PRINTER,
};
