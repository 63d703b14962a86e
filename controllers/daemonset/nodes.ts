/**
 * Selects the nodes for a DaemonSet, and builds its pods. Source: pkg/controller/daemon/util/daemonset_util.go,
 * NodeShouldRunDaemonPod.
 */

import type { PodSpec, Toleration } from "../../api/kinds/schema/api/core.v1.js";
import { parseInt64 } from "../../api/machinery/int64.js";
import type { DaemonSet, Node, Pod } from "../../client/api.js";
import { fitsNodeAffinity, untoleratedTaint } from "../../client/helpers/nodes.js";
import { podFromTemplate } from "../../client/helpers/pod-template.js";

export const DAEMON_SET = { apiVersion: "apps/v1", kind: "DaemonSet" } as const;
/** The label that holds the template hash on pods and revisions. */
export const REVISION_HASH_LABEL = "controller-revision-hash";
/**
 * A pod label that identified the template before ControllerRevisions existed. Its value is copied from the DaemonSet's
 * TEMPLATE_GENERATION annotation.
 */
const POD_GENERATION = "pod-template-generation";
const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

const toleration = (reason: string, effect: string): Toleration => ({
  key: `node.kubernetes.io/${reason}`,
  operator: "Exists",
  effect,
});
/** Daemon pods tolerate the taints of node conditions. */
const TOLERATIONS: readonly Toleration[] = [
  ...["not-ready", "unreachable"].map((reason) => toleration(reason, "NoExecute")),
  ...["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"].map((reason) =>
    toleration(reason, "NoSchedule"),
  ),
];
const HOST_NETWORK_TOLERATION = toleration("network-unavailable", "NoSchedule");

/**
 * Returns the pod's tolerations plus those that every daemon pod gets. A daemon toleration replaces an existing one
 * that differs only in `tolerationSeconds`. Source: AddOrUpdateDaemonPodTolerations.
 */
export function daemonTolerations(spec: PodSpec): Toleration[] {
  const matches = (a: Toleration, b: Toleration): boolean =>
    a.key === b.key && a.operator === b.operator && (a.value ?? "") === (b.value ?? "") && a.effect === b.effect;
  const required = spec.hostNetwork ? [...TOLERATIONS, HOST_NETWORK_TOLERATION] : TOLERATIONS;
  const result = (spec.tolerations ?? []).map((own) => required.find((wanted) => matches(own, wanted)) ?? own);
  for (const wanted of required) {
    if (!result.includes(wanted)) result.push(wanted);
  }
  return result;
}

/**
 * Decides whether the node should get a pod (`shouldRun`), and whether an existing pod may remain there
 * (`shouldContinueRunning`).
 */
export function nodeEligibility(
  set: DaemonSet,
  node: Node,
): { readonly shouldRun: boolean; readonly shouldContinueRunning: boolean } {
  const spec = set.spec.template.spec ?? { containers: [] };
  const { name = "", labels = {} } = node.metadata;
  const taints = node.spec?.taints;
  const tolerations = taints?.length ? daemonTolerations(spec) : undefined;
  const tolerates = (effect: string): boolean => !untoleratedTaint(tolerations, taints, [effect]);

  const matches = (!spec.nodeName || spec.nodeName === name) && fitsNodeAffinity(spec, { name, labels });
  const shouldContinueRunning = matches && tolerates("NoExecute");
  return { shouldRun: shouldContinueRunning && tolerates("NoSchedule"), shouldContinueRunning };
}

const templateGeneration = (set: DaemonSet): string | undefined =>
  parseInt64(set.metadata.annotations?.[TEMPLATE_GENERATION] ?? "")?.toString();

/** Builds the pod for a node, with an affinity that lets the scheduler bind it only to that node. */
export function buildDaemonPod(set: DaemonSet, node: string, hash: string): Pod {
  const pod = podFromTemplate(set.spec.template, set, DAEMON_SET);
  const generation = templateGeneration(set);
  Object.assign(pod.metadata.labels as object, {
    ...(generation === undefined ? {} : { [POD_GENERATION]: generation }),
    [REVISION_HASH_LABEL]: hash,
  });

  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }];
  const { affinity } = pod.spec;
  pod.spec.tolerations = daemonTolerations(pod.spec);
  pod.spec.affinity = {
    ...affinity,
    nodeAffinity: { ...affinity?.nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  };
  return pod;
}

/** Whether the pod has the DaemonSet's current template. */
export function isUpdated(set: DaemonSet, pod: Pod, hash: string): boolean {
  const { labels } = pod.metadata;
  const generation = templateGeneration(set);
  return (
    labels?.[REVISION_HASH_LABEL] === hash || (generation !== undefined && labels?.[POD_GENERATION] === generation)
  );
}

/** The node that a pod runs on or was created for; undefined when the pod names none. */
export function targetNode(pod: Pod): string | undefined {
  if (pod.spec.nodeName) return pod.spec.nodeName;
  const terms =
    pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const nameRequirement = terms
    .flatMap((term) => term.matchFields ?? [])
    .find((field) => field.key === "metadata.name" && field.operator === "In");
  return nameRequirement?.values?.length === 1 ? nameRequirement.values[0] : undefined;
}
