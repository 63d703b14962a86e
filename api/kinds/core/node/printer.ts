/** The table columns of Nodes. Source: pkg/printers/internalversion printNode. */

import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { Node, NodeSystemInfo } from "../../schema/api/core.v1.js";

const ADDRESSES_DESCRIPTION =
  "List of addresses reachable to the node. Queried from cloud provider, if available. More info: https://kubernetes.io/docs/reference/node/node-status/#addresses Note: This field is declared as mergeable, but the merge key is not sufficiently unique, which can cause data corruption when it is merged. Callers should instead use a full-replacement patch. See https://pr.k8s.io/79391 for an example. Consumers should assume that addresses can change during the lifetime of a Node. However, there are some exceptions where this may not be possible, such as Pods that inherit a Node's address in its own status or consumers of the downward API (status.hostIP).";

const COLUMNS = [
  column("Status", "string", "The status of the node"),
  column("Roles", "string", "The roles of the node"),
  AGE_COLUMN,
  column("Version", "string", "Kubelet Version reported by the node."),
  column("Internal-IP", "string", ADDRESSES_DESCRIPTION, true),
  column("External-IP", "string", ADDRESSES_DESCRIPTION, true),
  column(
    "OS-Image",
    "string",
    "OS Image reported by the node from /etc/os-release (e.g. Debian GNU/Linux 7 (wheezy)).",
    true,
  ),
  column(
    "Kernel-Version",
    "string",
    "Kernel Version reported by the node from 'uname -r' (e.g. 3.16.0-0.bpo.4-amd64).",
    true,
  ),
  column(
    "Container-Runtime",
    "string",
    "ContainerRuntime Version reported by the node through runtime remote API (e.g. containerd://1.4.2).",
    true,
  ),
];

const ROLE_PREFIX = "node-role.kubernetes.io/";

function formatRoles(object: Node): string {
  const labels = object.metadata.labels ?? {};
  const fromKeys = Object.keys(labels)
    .filter((key) => key.startsWith(ROLE_PREFIX))
    .map((key) => key.slice(ROLE_PREFIX.length));
  const roles = new Set([...fromKeys, labels["kubernetes.io/role"]].filter(Boolean));
  return [...roles].sort().join(",") || "<none>";
}

function formatReadiness(object: Node): string {
  // If a type of condition occurs twice, the last one counts.
  const ready = (object.status?.conditions ?? []).findLast((c: { type?: string }) => c.type === "Ready");
  if (!ready) return "Unknown";
  return ready.status === "True" ? "Ready" : "NotReady";
}

function formatStatus(object: Node): string {
  const readiness = formatReadiness(object);
  return object.spec?.unschedulable ? `${readiness},SchedulingDisabled` : readiness;
}

const address = (object: Node, type: string): string =>
  (object.status?.addresses ?? []).find((address) => address.type === type)?.address ?? "<none>";

export const nodePrinter = objectPrinter<Node>(COLUMNS, (node) => {
  const info: Partial<NodeSystemInfo> = node.status?.nodeInfo ?? {};
  return [
    formatStatus(node),
    formatRoles(node),
    info.kubeletVersion ?? "",
    address(node, "InternalIP"),
    address(node, "ExternalIP"),
    info.osImage || "<unknown>",
    (info.kernelVersion || "<unknown>") + (info.architecture ? ` (${info.architecture})` : ""),
    info.containerRuntimeVersion || "<unknown>",
  ];
});
