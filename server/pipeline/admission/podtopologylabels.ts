import { REGION_LABEL, ZONE_LABEL } from "../../../api/kinds/core/node/labels.js";
import { NODES, PODS, typedResource } from "../../../api/kinds/resources.js";
import type { Binding } from "../../../api/kinds/schema/api/core.v1.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { lookupObject } from "./lookup.js";
import { isWriteOf } from "./request.js";

const TOPOLOGY_LABELS = [ZONE_LABEL, REGION_LABEL];

/** Returns the node's zone and region labels, which are copied to its pods. */
function topologyLabels(services: DecisionServices, node: string): Record<string, string> {
  const labels = lookupObject(services, NODES, node)?.metadata.labels ?? {};
  return Object.fromEntries(
    TOPOLOGY_LABELS.filter((key) => labels[key] !== undefined).map((key) => [key, labels[key]]),
  );
}

/**
 * Copies a node's zone and region labels to its pods. A pod that is created with a nodeName gets them at once. Other
 * pods get them through their Binding. Source: plugin/pkg/admission/podtopologylabels.
 */
export const podTopologyLabels: AdmissionPlugin = {
  name: "PodTopologyLabels",
  operations: ["CREATE"],
  admit(attributes, _ctx, services) {
    const { object } = attributes;
    const node = assignedNode(attributes);
    if (!object || !node) return;
    const labels = topologyLabels(services, node);
    if (Object.keys(labels).length) object.metadata.labels = { ...object.metadata.labels, ...labels };
  },
};

/** A Binding is written to the `binding` subresource of `pods`. */
const POD_BINDINGS = typedResource<Binding>("", "pods");

function assignedNode(attributes: AdmissionAttributes): string | undefined {
  if (isWriteOf(attributes, PODS)) return attributes.object.spec?.nodeName;
  return isWriteOf(attributes, POD_BINDINGS, "binding") && attributes.object.target?.kind === "Node"
    ? attributes.object.target.name
    : undefined;
}
