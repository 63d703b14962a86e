/** Deployment. Sources: pkg/registry/apps/deployment, api/discovery/apis__apps__v1.json. */

import { builtInKind } from "../../builtin.js";
import { internalEqual, STRING_MAP } from "../../core/pod/internal.js";
import { podTemplateWarnings } from "../../core/pod/warnings.js";
import { workloadStrategy, workloadWarnings } from "../../core/podtemplate/workload.js";
import type { Kind } from "../../kind.js";
import type { Deployment } from "../../schema/api/apps.v1.js";
import { statusView } from "../../status.js";
import { validateInt64 } from "../../validation/numbers.js";
import { workloadScale } from "../scale.js";
import { defaultDeployment } from "./defaults.js";
import { deploymentPrinter } from "./printer.js";
import {
  ROLLBACK_TO,
  validateDeployment,
  validateDeploymentStatusUpdate,
  validateDeploymentUpdate,
} from "./validate.js";

export const deployment: Kind<Deployment> = {
  ...builtInKind("apps/v1", "Deployment"),
  shortNames: ["deploy"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultDeployment,
  conversionFault(object) {
    const text = object.metadata.annotations?.[ROLLBACK_TO];
    if (!text) return undefined;
    const error = validateInt64(text);
    return error && `failed to parse annotation[${ROLLBACK_TO}]=${text} as int64: ${error}`;
  },
  hiddenAnnotations: [ROLLBACK_TO],
  ...workloadStrategy({}),
  validate: validateDeployment,
  validateUpdate: validateDeploymentUpdate,
  warnings: (object, old) =>
    workloadWarnings(object, old, () => podTemplateWarnings(object.spec?.template, "spec.template")),
  // Annotation changes increment the generation, because the controller copies annotations to ReplicaSets.
  generation: (object, old) =>
    !internalEqual("DeploymentSpec", object.spec, old.spec) ||
    !internalEqual(STRING_MAP, object.metadata.annotations, old.metadata.annotations),
  status: statusView({
    resetFields: [["spec"], ["metadata", "labels"]],
    prepareForUpdate(object, old) {
      if (old.metadata.labels) object.metadata.labels = old.metadata.labels;
      else delete object.metadata.labels;
    },
    validateUpdate: validateDeploymentStatusUpdate,
  }),
  scale: workloadScale,
  printer: deploymentPrinter,
};
