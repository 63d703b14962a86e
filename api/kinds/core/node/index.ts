/** Node. Sources: pkg/registry/core/node, pkg/apis/core. */

import { warningsForCIDR } from "../../../machinery/ip.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { Node } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { roundUpQuantities } from "../pod/resources.js";
import { nodePrinter } from "./printer.js";
import { validateNode, validateNodeChange, validateNodeUpdate } from "./validate.js";

/**
 * Defaults a missing or empty `allocatable` to `capacity`. Upstream has the same result for an empty map: its storage
 * drops the map, and the default is applied when the Node is read back.
 */
function defaultAllocatable({ status }: Node): void {
  if (status?.capacity && Object.keys(status.allocatable ?? {}).length === 0)
    status.allocatable = { ...status.capacity };
}

/** Keeps `podCIDR` and `podCIDRs` consistent. Source: pkg/apis/core/v1 conversion of NodeSpec. */
function syncPodCIDRs(object: Node): void {
  const spec = object.spec;
  if (!spec) return;
  if (spec.podCIDR && spec.podCIDRs?.[0] !== spec.podCIDR) spec.podCIDRs = [spec.podCIDR];
  else if (!spec.podCIDR && spec.podCIDRs?.length) spec.podCIDR = spec.podCIDRs[0];
}

function warnings(object: Node): string[] {
  const spec = object.spec ?? {};
  const result: string[] = [];
  if (spec.configSource) result.push("spec.configSource: the feature is removed");
  if (spec.externalID) result.push("spec.externalID: this field is deprecated, and is unused by Kubernetes");
  return [
    ...result,
    ...(spec.podCIDRs ?? []).flatMap((cidr: string, i: number) => warningsForCIDR(`spec.podCIDRs[${i}]`, cidr)),
  ];
}

export const node: Kind<Node> = {
  ...builtInKind("v1", "Node"),
  shortNames: ["no"],
  namespaced: false,
  // Upstream still stores Nodes under their original name.
  storagePath: "minions",
  defaults(object) {
    syncPodCIDRs(object);
    for (const list of [object.status?.capacity, object.status?.allocatable]) roundUpQuantities(list);
    if (!object.status?.allocatable) defaultAllocatable(object);
  },
  // Unlike most kinds, a new Node keeps its status, because a kubelet includes it when it registers.
  prepareForCreate(object) {
    if (object.spec) delete object.spec.configSource;
    if (object.status) delete object.status.config;
  },
  readBack: defaultAllocatable,
  prepareForUpdate(object, old) {
    object.status = old.status;
    if (object.spec && !old.spec?.configSource) delete object.spec.configSource;
  },
  validate: validateNode,
  validateUpdate: validateNodeUpdate,
  warnings,
  selectable: { "spec.unschedulable": (node) => String(node.spec?.unschedulable ?? false) },
  status: statusView({
    prepareForUpdate(object, old) {
      if (object.status && !old.status?.config) delete object.status.config;
      defaultAllocatable(object);
    },
    validateUpdate: validateNodeChange,
  }),
  connect: [{ name: "proxy", kind: "NodeProxyOptions", verbs: ["create", "delete", "get", "patch", "update"] }],
  printer: nodePrinter,
};
