/**
 * ComponentStatus of core/v1: computed for each request. Sources: pkg/registry/core/componentstatus,
 * pkg/printers/internalversion printComponentStatus.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { column, objectPrinter } from "../../printing.js";
import type { ComponentStatus } from "../../schema/api/core.v1.js";

export const componentStatus: Kind<ComponentStatus> = {
  ...builtInKind("v1", "ComponentStatus"),
  shortNames: ["cs"],
  namespaced: false,
  verbs: ["get", "list"],
  computed: true,
  deprecated: "v1 ComponentStatus is deprecated in v1.19+",
  printer: objectPrinter(
    [
      column("Status", "string", "Status of the component conditions"),
      column("Message", "string", "Message of the component conditions"),
      column("Error", "string", "Error of the component conditions"),
    ],
    (component) => {
      const condition = component.conditions?.find(({ type }) => type === "Healthy");
      if (!condition) return ["Unknown", "", ""];
      return [condition.status === "True" ? "Healthy" : "Unhealthy", condition.message ?? "", condition.error ?? ""];
    },
  ),
};
