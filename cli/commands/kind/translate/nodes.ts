/** Translates a node of a kind configuration to a node pool and port mappings. */
import type { Taint } from "../../../../api/kinds/schema/api/core.v1.js";
import { parseNameList } from "../../../../cluster/options/flags/value-types.js";
import type { NodePortMapping } from "../../../../cluster/options/kind-settings.js";
import { MAX_NODE_NAME_LENGTH } from "../../../../cluster/options/node-pools.js";
import { UserError } from "../../../../host/user-error.js";
import type { NodePool } from "../../../../kubelet/index.js";
import { type KindNode, labelsOfKindNode } from "../config.js";
import type { KubeadmSettings } from "./kubeadm.js";
import type { TranslationReport } from "./report.js";

const CONTROL_PLANE_ROLE = "node-role.kubernetes.io/control-plane";
const NO_LOAD_BALANCERS_LABEL = "node.kubernetes.io/exclude-from-external-load-balancers";
const KUBELET_FLAG = "nodeRegistration.kubeletExtraArgs.";

export interface PatchedNode extends KindNode {
  /** The start of its fields' paths, such as `nodes[1].`. */
  readonly prefix: string;
  /** Such as `worker2`. */
  readonly poolName: string;
  /** Its InitConfiguration or JoinConfiguration. */
  readonly registration: KubeadmSettings;
}

interface NodeContext {
  readonly clusterName: string;
  readonly isSingleNode: boolean;
  /** From the KubeletConfiguration, which all nodes share. */
  readonly maxPods: string | undefined;
  readonly report: TranslationReport;
}

export const isControlPlane = ({ role }: KindNode): boolean => role !== "worker";

function splitAt(separator: string, text: string): [string, string] {
  const [first, ...rest] = text.split(separator);
  return [first.trim(), rest.join(separator).trim()];
}

/** kind passes `labels` in the kubelet's flag, so a patch of that flag replaces them. */
function takeLabels(node: PatchedNode, report: TranslationReport): Record<string, string> {
  const labels = labelsOfKindNode(node);
  const flag = node.registration.takeText(`${KUBELET_FLAG}node-labels`);
  if (flag === undefined) return labels;
  if (Object.keys(labels).length > 0) report.skip(`${node.prefix}labels (node-labels replaces them, as on kind)`);
  return Object.fromEntries(parseNameList(flag).map((label) => splitAt("=", label)));
}

function parseTaint(text: string): Taint {
  const [pair, effect] = splitAt(":", text);
  const [key, value] = splitAt("=", pair);
  return { key, ...(value && { value }), effect };
}

/** The taints are validated later, with the node pool. */
function takeTaints(node: PatchedNode): Taint[] {
  const listed = node.registration.takeList("nodeRegistration.taints")?.map((taint): Taint => Object(taint));
  const flag = node.registration.takeText(`${KUBELET_FLAG}register-with-taints`);
  const registered = flag === undefined ? undefined : parseNameList(flag).map(parseTaint);
  // kubeadm passes a worker's list in that flag, but adds a control plane node's list afterwards.
  if (!isControlPlane(node)) return registered ?? listed ?? [];
  const taints = [...(registered ?? []), ...(listed ?? [{ key: CONTROL_PLANE_ROLE, effect: "NoSchedule" }])];
  return [...new Map(taints.map((taint) => [`${taint.key}:${taint.effect}`, taint])).values()];
}

export function translateNode(node: PatchedNode, context: NodeContext): NodePool & { readonly nodeName: string } {
  const { clusterName, isSingleNode, report } = context;
  const nodeName = node.registration.takeText("nodeRegistration.name") || `${clusterName}-${node.poolName}`;
  if (nodeName.length > MAX_NODE_NAME_LENGTH)
    throw new UserError(
      `the node name ${nodeName} exceeds ${MAX_NODE_NAME_LENGTH} characters: shorten the cluster's name`,
    );

  const labels = takeLabels(node, report);
  if (isControlPlane(node)) labels[CONTROL_PLANE_ROLE] = "";
  // The only node of a cluster must accept workloads.
  if (isControlPlane(node) && !isSingleNode) labels[NO_LOAD_BALANCERS_LABEL] = "";
  const taints = takeTaints(node).filter(({ key }) => !isSingleNode || key !== CONTROL_PLANE_ROLE);
  const pods = node.registration.takeText(`${KUBELET_FLAG}max-pods`) ?? context.maxPods;
  return {
    name: node.poolName,
    nodeName,
    labels,
    ...(taints.length > 0 && { taints }),
    ...(pods && pods !== "0" && { capacity: { pods } }),
  };
}

export function translatePortMappings(
  node: PatchedNode,
  nodeName: string,
  report: TranslationReport,
): NodePortMapping[] {
  return (node.extraPortMappings ?? []).flatMap((mapping, i) => {
    const protocol = mapping.protocol?.toUpperCase() || "TCP";
    if (protocol !== "TCP" && protocol !== "UDP") {
      report.refuse(`${node.prefix}extraPortMappings[${i}].protocol ${protocol}`, "mockube maps only TCP and UDP");
      return [];
    }
    return {
      node: nodeName,
      protocol,
      containerPort: mapping.containerPort,
      hostPort: Math.max(mapping.hostPort ?? 0, 0),
      // kind's default is every interface, but mockube opens nothing to the network unasked.
      listenAddress: mapping.listenAddress || "127.0.0.1",
    };
  });
}
