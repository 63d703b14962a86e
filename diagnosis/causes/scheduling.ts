/** Finds the cause and the fix for a pod that is not scheduled. */
import { NODES, type Node, PERSISTENT_VOLUME_CLAIMS, type Pod } from "../../client/api.js";
import { command } from "../../client/component/commands.js";
import type { ControllerDecision } from "../../client/component/journal.js";
import { inEnglish, type Phrase, say } from "../../client/component/phrase.js";
import type { Informers } from "../../client/index.js";
import { amountOf, fromResourceList, podRequests } from "../../controllers/scheduler/resources.js";
import { formatList } from "../finding.js";
import type { Advice } from "./advice.js";
import { acceptsPods, restoreNode } from "./nodes.js";
import { adviseOnStuckRevision, changePodSpec } from "./spec-change.js";
import { adviseOnPinnedVolumes } from "./volumes.js";

const REQUESTS_FIELD = "containers[*].resources.requests";

interface FilterAdvice {
  readonly field?: string;
  /** How to change the pod's spec, so that it passes the filter. */
  readonly change: Phrase;
  /** Whether one more node like the existing ones is likely to pass it too. */
  readonly needsNode?: true;
}

/**
 * The filters, in the scheduler's order. A node is rejected by the first one that fails, so the last filter in a reason
 * is that of the node that came closest.
 */
const FILTERS: Readonly<Record<string, FilterAdvice>> = {
  schedulerName: { field: "schedulerName", change: say`remove schedulerName, unless you run that scheduler` },
  TaintToleration: { field: "tolerations", change: say`add a toleration for the taints of a node` },
  NodeAffinity: { field: "affinity.nodeAffinity", change: say`require only labels that a node has` },
  NodePorts: { field: "containers[*].ports[*].hostPort", change: say`remove or change the hostPort`, needsNode: true },
  NodeResourcesFit: { field: REQUESTS_FIELD, change: say`lower the resource requests`, needsNode: true },
  VolumeRestrictions: { field: "volumes", change: say`give each pod its own volume` },
  NodeVolumeLimits: { field: "volumes", change: say`use fewer volumes`, needsNode: true },
  PodTopologySpread: {
    field: "topologySpreadConstraints",
    change: say`correct the topologyKey, or set whenUnsatisfiable to ScheduleAnyway`,
  },
  InterPodAffinity: { field: "affinity", change: say`make the pod affinity or anti-affinity preferred, not required` },
  DynamicResources: {
    field: "resourceClaims",
    change: say`use resource claims that exist, and whose devices are free`,
  },
  NodeDeclaredFeatures: { change: say`remove the fields that need a feature which no node declares` },
};

function formatAmount(resource: string, amount: number): string {
  if (resource === "cpu") return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
  const exponent = [4, 3, 2, 1].find((power) => amount > 0 && amount % 1024 ** power === 0);
  return exponent ? `${amount / 1024 ** exponent}${" KMGT"[exponent]}i` : String(amount);
}

/** Finds a request that no node could satisfy even if it were empty. */
function adviseOnOversizedRequest(informers: Informers, pod: Pod, nodes: readonly Node[]): Advice | undefined {
  const requests = podRequests(pod);
  const allocatable = nodes.map(({ status }) => fromResourceList(status?.allocatable));
  const largest = (name: string): number => allocatable.reduce((max, node) => Math.max(max, amountOf(node, name)), 0);
  const resources = ["cpu", "memory", "ephemeral-storage", ...requests.scalars.keys()].filter(
    (name) => amountOf(requests, name) > largest(name),
  );
  if (resources.length === 0) return undefined;

  const list = (amount: (name: string) => number): string =>
    resources.map((name) => `${name}=${formatAmount(name, amount(name))}`).join(",");
  const { cause, fix } = changePodSpec(informers, pod, FILTERS.NodeResourcesFit.change);
  if (cause) return { cause, fix, field: REQUESTS_FIELD };
  // Twice the request leaves room for what the node reserves, and for DaemonSets.
  const capacity = list((name) => 2 * amountOf(requests, name));
  const requested = list((name) => amountOf(requests, name));
  return {
    field: REQUESTS_FIELD,
    cause: say`${pod.metadata.name} requests ${requested}, but no node has more than ${list(largest)}`,
    fix: say`${fix}. Or ${say`add a larger node: ${command("mockube", "node", "add", "--capacity", capacity)}`}`,
  };
}

function adviseOnMissingClaims(informers: Informers, pod: Pod): Advice | undefined {
  const claims = informers.informer(PERSISTENT_VOLUME_CLAIMS);
  const missing = (pod.spec.volumes ?? [])
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
    .filter((name) => !claims.get(pod.metadata.namespace ?? "", name));
  if (missing.length === 0) return undefined;
  return {
    field: "volumes",
    fix: say`create ${"PersistentVolumeClaim"} ${formatList(missing)}, or correct the name`,
    ...adviseOnStuckRevision(informers, pod),
  };
}

const ADD_NODE = say`add a node: ${command("mockube", "node", "add")}`;

function adviseOnFilter(informers: Informers, pod: Pod, filter: string, downNode: Node | undefined): Advice {
  const isNodeSelector = filter === "NodeAffinity" && !pod.spec.affinity?.nodeAffinity;
  const field = isNodeSelector ? "nodeSelector" : FILTERS[filter].field;
  const { cause, fix } = changePodSpec(informers, pod, FILTERS[filter].change);
  if (cause) return { cause, fix, field };

  const alternatives = downNode ? [restoreNode(downNode)] : [];
  if (FILTERS[filter].needsNode) alternatives.push(ADD_NODE);
  if (isNodeSelector) {
    const labels = Object.entries(pod.spec.nodeSelector ?? {}).map(([key, value]) => `${key}=${value}`);
    alternatives.push(say`label a node: ${command("kubectl", "label", "--overwrite", "node", "NODE", ...labels)}`);
  }
  return { field, fix: alternatives.reduce((all, alternative) => say`${all}. Or ${alternative}`, fix) };
}

/** In the scheduler's reasons, `rule` lists the filters that failed. */
export function adviseOnScheduling(informers: Informers, pod: Pod, reason: ControllerDecision): Advice | undefined {
  if (reason.rule === "schedulingGates") return { field: "schedulingGates" };
  const nodes = informers.informer(NODES).list();
  if (nodes.length === 0) return { fix: ADD_NODE };
  if (typeof reason.rule !== "string") return undefined;

  const failed = reason.rule.split(", ");
  const specific =
    adviseOnMissingClaims(informers, pod) ??
    (failed.includes("NodeResourcesFit") ? adviseOnOversizedRequest(informers, pod, nodes) : undefined) ??
    adviseOnPinnedVolumes(informers, pod, nodes);
  if (specific) return specific;

  const filter = Object.keys(FILTERS).findLast((name) => failed.includes(name));
  const downNode = nodes.find((node) => !acceptsPods(node));
  // A node that is down has taints, which the pod should not tolerate.
  const isOnlyTainted = failed.every((name) => name === "NodeUnschedulable" || name === "TaintToleration");
  if (downNode && isOnlyTainted) return { fix: restoreNode(downNode) };
  if (!filter) return failed.includes("VolumeBinding") ? { field: "volumes" } : undefined;
  // Other nodes do not help a pod whose volume they cannot use.
  const isPinned = inEnglish(reason.because).includes("PersistentVolume's node affinity");
  if (isPinned) return { field: FILTERS[filter].field, ...changePodSpec(informers, pod, FILTERS[filter].change) };
  return adviseOnFilter(informers, pod, filter, downNode);
}
