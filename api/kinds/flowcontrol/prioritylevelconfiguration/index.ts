/**
 * PriorityLevelConfiguration. Sources: pkg/registry/flowcontrol/prioritylevelconfiguration,
 * pkg/apis/flowcontrol/v1/defaults.go.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { emptyStruct } from "../../object.js";
import type { PriorityLevelConfiguration } from "../../schema/api/flowcontrol.v1.js";
import { clearStatus } from "../../status.js";
import { flowStatus } from "../status.js";
import { priorityLevelPrinter } from "./printer.js";
import { validatePriorityLevel, validatePriorityLevelUpdate } from "./validate.js";

export const priorityLevelConfiguration: Kind<PriorityLevelConfiguration> = {
  ...builtInKind("flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration"),
  namespaced: false,
  defaults(object) {
    object.spec ??= emptyStruct();
    const { limited, exempt } = object.spec;
    if (exempt) {
      exempt.nominalConcurrencyShares ??= 0;
      exempt.lendablePercent ??= 0;
    }
    if (!limited) return;
    limited.nominalConcurrencyShares ??= 30;
    limited.lendablePercent ??= 0;
    const queuing = limited.limitResponse?.queuing;
    if (!queuing) return;
    queuing.handSize ||= 8;
    queuing.queues ||= 64;
    queuing.queueLengthLimit ||= 50;
  },
  prepareForCreate: clearStatus,
  validate: validatePriorityLevel,
  validateUpdate: validatePriorityLevelUpdate,
  generation: "spec",
  status: flowStatus,
  printer: priorityLevelPrinter,
};
