/** StatefulSet. Sources: pkg/registry/apps/statefulset, api/discovery/apis__apps__v1.json. */

import { nameIsDNSLabel } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import type { StatefulSet } from "../../schema/api/apps.v1.js";
import { keepStatus, statusView } from "../../status.js";
import { workloadScale } from "../scale.js";
import { defaultStatefulSet } from "./defaults.js";
import { statefulSetPrinter } from "./printer.js";
import { prepareForCreate, warnings } from "./strategy.js";
import { validateStatefulSet, validateStatefulSetStatusUpdate, validateStatefulSetUpdate } from "./validate.js";

export const statefulSet: Kind<StatefulSet> = {
  ...builtInKind("apps/v1", "StatefulSet"),
  shortNames: ["sts"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultStatefulSet,
  validateName: nameIsDNSLabel,
  prepareForCreate,
  prepareForUpdate: keepStatus,
  validate: validateStatefulSet,
  validateUpdate: validateStatefulSetUpdate,
  warnings,
  generation: createSpecChangedHook("StatefulSetSpec"),
  status: statusView({ validateUpdate: validateStatefulSetStatusUpdate }),
  scale: workloadScale,
  printer: statefulSetPrinter,
};
