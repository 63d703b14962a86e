import { REGION, ZONE } from "../../../api/kinds/core/node/labels.js";
import type { DecisionServices } from "../types.js";
import { lookupObject, NODES } from "./lookup.js";
import type { AdmissionPlugin } from "./types.js";

const COPIED = [ZONE, REGION];

/** The labels of a node that its pods carry. */
function topologyLabels(services: DecisionServices, node: string): Record<string, string> {
  const labels = lookupObject(services, NODES, node)?.metadata.labels ?? {};
  return Object.fromEntries(
    COPIED.filter((key) => labels[key] !== undefined).map((key) => [key, labels[key] as string]),
  );
}

/**
 * A pod made with a node gets the node's zone and region; one that is bound later gets them with its binding.
 * Source: plugin/pkg/admission/podtopologylabels.
 */
export const podTopologyLabels: AdmissionPlugin = {
  name: "PodTopologyLabels",
  operations: ["CREATE"],
  admit({ kind, subresource, object }, _ctx, services) {
    if (!object || kind.group !== "" || kind.resource !== "pods") return;
    const bound: string | undefined =
      subresource === "binding" && object.target?.kind === "Node" ? object.target.name : undefined;
    const node = subresource === "" ? object.spec?.nodeName : bound;
    if (!node) return;
    const labels = topologyLabels(services, node);
    if (Object.keys(labels).length) object.metadata.labels = { ...object.metadata.labels, ...labels };
  },
};
