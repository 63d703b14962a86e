import { couldRestartAll } from "../../api/kinds/core/pod/status.js";
import type { Node, Pod } from "../../client/api.js";

/**
 * Features that the pod needs from its node's kubelet. Source: component-helpers/nodedeclaredfeatures,
 * InferForScheduling.
 */
export const neededFeatures = ({ spec }: Pod): readonly string[] =>
  couldRestartAll(spec) ? ["RestartAllContainersOnContainerExits"] : [];

export const declaredFeatures = (node: Node | undefined): readonly string[] => node?.status?.declaredFeatures ?? [];

/** Whether the node's kubelet can use devices whose slice has `skipNodeOperations`. */
export const skipsNodeOperations = (node: Node | undefined): boolean =>
  declaredFeatures(node).includes("DRAOptionalNodeOperations");
