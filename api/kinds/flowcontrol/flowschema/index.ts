/** FlowSchema. Sources: pkg/registry/flowcontrol/flowschema, pkg/apis/flowcontrol/v1/defaults.go. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { emptyStruct } from "../../object.js";
import type { FlowSchema } from "../../schema/api/flowcontrol.v1.js";
import { clearStatus } from "../../status.js";
import { flowStatus } from "../status.js";
import { flowSchemaPrinter } from "./printer.js";
import { validateFlowSchema, validateFlowSchemaUpdate } from "./validate.js";

export const flowSchema: Kind<FlowSchema> = {
  ...builtInKind("flowcontrol.apiserver.k8s.io/v1", "FlowSchema"),
  namespaced: false,
  defaults(object) {
    object.spec ??= emptyStruct();
    object.spec.matchingPrecedence ||= 1000;
  },
  prepareForCreate: clearStatus,
  validate: validateFlowSchema,
  validateUpdate: validateFlowSchemaUpdate,
  generation: "spec",
  status: flowStatus,
  printer: flowSchemaPrinter,
};
