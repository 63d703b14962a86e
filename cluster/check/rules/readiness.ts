/**
 * Reports unready workloads, failed Jobs and unbound claims. A finding draws on two sources. A "chain" lists what the
 * controllers are waiting for, as in `mockube why`: for example a StatefulSet, its pod, and that pod's claim. A "pod
 * cause" is a problem found in the pod's own spec and status (see pod-causes.ts).
 */

import { isKind } from "../../../api/kinds/conventions.js";
import type { Pod } from "../../../client/api.js";
import { type Phrase, say, verbatim } from "../../../client/component/phrase.js";
import { isPodReady, isTerminating } from "../../../client/helpers/pod-util.js";
import { buildDecisionChains } from "../../../controllers/why/explain.js";
import { type DecisionChain, flattenChain, formatSentence } from "../../../controllers/why/sentence.js";
import { createReadyCheck, type WaitVerdict } from "../../calls/conditions.js";
import type { CheckContext, CheckRule } from "../context.js";
import type { RawFinding } from "../finding.js";
import { type CheckSubject, childrenOf, podSpecField, podsOf, WORKLOADS } from "../workloads.js";
import { findPodCause } from "./pod-causes.js";

const findWaitChains = ({ journal }: CheckContext, { ref }: CheckSubject): DecisionChain[] =>
  buildDecisionChains(ref, (object) => journal.decisionsAbout(object));

/**
 * Returns the workload whose status decides whether `subject` is ready. For a CronJob, that is its latest Job, if it
 * has one. For other kinds, it is `subject` itself.
 */
function workloadToCheck({ informers }: CheckContext, subject: CheckSubject): CheckSubject | undefined {
  if (subject.ref.kind !== "CronJob") return subject;
  const createdAt = ({ object }: CheckSubject): number => Date.parse(object.metadata.creationTimestamp ?? "");
  return childrenOf(informers, subject)
    .sort((a, b) => createdAt(a) - createdAt(b))
    .at(-1);
}

/**
 * Returns the chains that explain why a claim is unbound. A claim that only waits for its first consumer is not
 * blocked. If a pod uses it, that pod is reported instead.
 */
const claimBlockers = (context: CheckContext, claim: CheckSubject): DecisionChain[] =>
  claim.object.status?.phase === "Bound"
    ? []
    : findWaitChains(context, claim).filter(({ rule }) => rule !== "WaitForFirstConsumer");

/**
 * Returns `true` if there is nothing to wait for. Otherwise returns the reason, with `isUnreachable` set if the failure
 * is permanent.
 */
export function readinessOf(context: CheckContext, subject: CheckSubject): WaitVerdict {
  if (subject.ref.kind === "PersistentVolumeClaim")
    return claimBlockers(context, subject).length === 0 ? true : { because: "it is not bound" };

  const workload = workloadToCheck(context, subject);
  const resource = workload && WORKLOADS.get(workload.ref.kind);
  const kind = resource && context.kinds.findKind(resource.group, resource.version, workload.ref.kind);
  if (!kind) return true;
  const { spec, status } = workload.object;
  if (status?.phase === "Succeeded" || spec?.suspend) return true;
  if (status?.phase === "Failed") return { because: "it has failed", isUnreachable: true };
  return createReadyCheck(kind, context.informers)(workload.object);
}

/** Suggests a fix, using the deepest link of the chain that says what would unblock it. */
function fixFromChain(chain: DecisionChain | undefined): Phrase {
  const unblocks = chain && flattenChain(chain).findLast((link) => link.unblocks)?.unblocks;
  return unblocks ? say`it continues when ${unblocks}` : say`look at its Events, or wait longer`;
}

/** If the chain of reasons includes a claim, returns the workload's field that declares that claim. */
function claimField({ ref, object }: CheckSubject, chain: DecisionChain | undefined): string | undefined {
  const claimName =
    chain && flattenChain(chain).find(({ about }) => about.kind === "PersistentVolumeClaim")?.about.name;
  if (!claimName) return undefined;
  const templates = isKind(object, "StatefulSet", ref.kind) ? (object.spec.volumeClaimTemplates ?? []) : [];
  const template = templates.find(({ metadata }) => claimName.startsWith(`${metadata.name}-${ref.name}-`));
  return template ? `spec.volumeClaimTemplates[${template.metadata.name}]` : podSpecField(ref, "volumes");
}

/** The fields of a pod spec that the scheduler's filter plugins read. */
const SCHEDULING_FIELDS: Readonly<Partial<Record<string, string>>> = {
  InterPodAffinity: "affinity",
  NodeAffinity: "affinity.nodeAffinity",
  NodePorts: "containers[*].ports[*].hostPort",
  NodeResourcesFit: "containers[*].resources.requests",
  PodTopologySpread: "topologySpreadConstraints",
  TaintToleration: "tolerations",
  VolumeBinding: "volumes",
};

/**
 * Returns the pod spec field that prevents scheduling. In the scheduler's reasons, `rule` lists the filter plugins that
 * failed.
 */
function schedulingField(chain: DecisionChain | undefined, pod: Pod | undefined): string | undefined {
  const plugins = (chain ? flattenChain(chain) : []).flatMap(({ rule }) =>
    typeof rule === "string" ? rule.split(", ") : [],
  );
  if (plugins.includes("NodeAffinity") && !pod?.spec.affinity?.nodeAffinity) return "nodeSelector";
  return plugins.map((plugin) => SCHEDULING_FIELDS[plugin]).find(Boolean);
}

const isUnready = (pod: Pod): boolean => !isPodReady(pod) && !isTerminating(pod) && pod.status?.phase !== "Succeeded";

/** Finds the unready pod that the chain leads to, or else the workload's first unready pod. */
function findBlockingPod(
  context: CheckContext,
  workload: CheckSubject,
  chain: DecisionChain | undefined,
): Pod | undefined {
  const unreadyPods = podsOf(context.informers, workload).filter(isUnready);
  const blockingPodName = chain && flattenChain(chain).findLast(({ about }) => about.kind === "Pod")?.about.name;
  return unreadyPods.find(({ metadata }) => metadata.name === blockingPodName) ?? unreadyPods.at(0);
}

/**
 * Converts a field of the pod spec to a field of the workload. If `podField` is unknown or only says "volumes", the
 * field that declares a blocked claim is preferred, because it is more precise.
 */
function workloadField(
  subject: CheckSubject,
  chain: DecisionChain | undefined,
  podField: string | undefined,
): RawFinding["field"] {
  const mayBeClaimProblem = !podField || podField === "volumes";
  const blockedClaimField = mayBeClaimProblem ? claimField(subject, chain) : undefined;
  return blockedClaimField ?? podSpecField(subject.ref, podField);
}

export const checkReadiness: CheckRule = (context, subject, translate) => {
  const verdict = readinessOf(context, subject);
  const workload = workloadToCheck(context, subject);
  if (verdict === true || !workload) return [];

  const { ref } = subject;
  // Use the longest chain, because it gets closest to the root cause.
  const chain = findWaitChains(context, workload)
    .sort((a, b) => flattenChain(b).length - flattenChain(a).length)
    .at(0);
  const pod = findBlockingPod(context, workload, chain);
  const podCause = pod && findPodCause(context, pod);
  const podField = podCause?.field ?? schedulingField(chain, pod);

  // A Deployment's verdict is "unreachable" once it exceeds its progress deadline. Unlike a failed Job or pod, it keeps
  // trying and may still become ready.
  const hasFailedPermanently = verdict.isUnreachable && ref.kind !== "Deployment";
  // The pod cause takes precedence over these defaults.
  const defaultCode = hasFailedPermanently ? "Failed" : "NotReady";
  const defaultMessage = (): Phrase =>
    verbatim(chain ? formatSentence(chain, context.now(), translate) : verdict.because);

  // `mockube why` prints an object's chains as its "reasons", and omits findings that only repeat them. Two messages
  // add information: that of a pod cause, and that of a CronJob's failed Job, which describes another object.
  const isCronJobWithFailedJob = ref.kind === "CronJob" && verdict.isUnreachable;
  const repeatsReasons = !podCause?.message && !isCronJobWithFailedJob;
  return [
    {
      severity: "error",
      code: podCause?.code ?? defaultCode,
      object: ref,
      field: workloadField(subject, chain, podField),
      message: podCause?.message ?? defaultMessage(),
      fix: podCause?.fix ?? fixFromChain(chain),
      repeatsReasons,
      failedContainer: podCause?.failedContainer,
    },
  ];
};

export const checkClaim: CheckRule = (context, subject, translate) => {
  const chain = claimBlockers(context, subject).at(-1);
  if (!chain) return [];
  return [
    {
      severity: "error",
      code: "UnboundClaim",
      object: subject.ref,
      field: typeof chain.rule === "string" && chain.rule.startsWith("spec.") ? chain.rule : "spec.storageClassName",
      message: verbatim(formatSentence(chain, context.now(), translate)),
      fix: fixFromChain(chain),
      // `mockube why` already prints this chain.
      repeatsReasons: true,
    },
  ];
};
