/** DaemonSet. Sources: pkg/registry/apps/daemonset, api/discovery/apis__apps__v1.json. */

import { builtInKind } from "../../builtin.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import { podTemplateWarnings } from "../../core/pod/warnings.js";
import type { Kind } from "../../kind.js";
import type { DaemonSet } from "../../schema/api/apps.v1.js";
import { statusView } from "../../status.js";
import { defaultDaemonSet } from "./defaults.js";
import { daemonSetPrinter } from "./printer.js";
import {
  conversionError,
  prepareForCreate,
  prepareForUpdate,
  prepareStatusForUpdate,
  TEMPLATE_GENERATION,
  templateChanged,
} from "./strategy.js";
import { validateDaemonSet, validateDaemonSetStatusUpdate, validateDaemonSetUpdate } from "./validate.js";

export const daemonSet: Kind<DaemonSet> = {
  ...builtInKind("apps/v1", "DaemonSet"),
  shortNames: ["ds"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultDaemonSet,
  conversionFault: conversionError,
  hiddenAnnotations: [TEMPLATE_GENERATION],
  prepareForCreate,
  prepareForUpdate,
  validate: validateDaemonSet,
  validateUpdate: validateDaemonSetUpdate,
  warnings: (object, old) =>
    old && !templateChanged(object, old) ? [] : podTemplateWarnings(object.spec?.template, "spec.template"),
  generation: createSpecChangedHook("DaemonSetSpec"),
  status: statusView({
    prepareForUpdate: prepareStatusForUpdate,
    validateUpdate: validateDaemonSetStatusUpdate,
  }),
  printer: daemonSetPrinter,
};
