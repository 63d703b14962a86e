/** Says what keeps pods on a cordoned node. kubectl names the pods that it refuses to evict, but not what it waits for. */
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { Node } from "../../api/kinds/schema/api/core.v1.js";
import { POD_DISRUPTION_BUDGETS, PODS, type Pod, type PodDisruptionBudget } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { indexByNode, isPodReady, isPodTerminal } from "../../client/helpers/pod-util.js";
import { explainBudget } from "../../controllers/disruption/explanations.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList, namesOf } from "../findings/finding.js";
import { objectPhrase } from "../findings/sentence.js";
import type { CheckSubject } from "../objects/workloads.js";
import type { Question } from "./types.js";

const MAX_SHOWN = 5;

export const isCordoned = ({ ref, object }: CheckSubject): boolean =>
  ref.kind === "Node" && (object as Node).spec?.unschedulable === true;

/** The rule of the eviction API for a pod that is not ready. */
function waivesUnready({ spec, status }: PodDisruptionBudget): boolean {
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return spec?.unhealthyPodEvictionPolicy === "AlwaysAllow" || (desiredHealthy > 0 && currentHealthy >= desiredHealthy);
}

function explainRefusedEviction({ context }: Question, pod: Pod): Phrase | undefined {
  // A drain leaves the pods of DaemonSets, and no budget protects a pod that does not run.
  if (controllerOf(pod)?.kind === "DaemonSet" || isPodTerminal(pod) || pod.status?.phase === "Pending")
    return undefined;
  const budgets = context.informers
    .informer(POD_DISRUPTION_BUDGETS)
    .list(pod.metadata.namespace)
    .filter(({ spec }) => matchesLabelSelector(spec?.selector, pod.metadata.labels));
  if (budgets.length > 1)
    return say`the budgets ${formatList(namesOf(budgets))} all select it, and an eviction allows only one`;
  const [refusal] = budgets.filter((budget) => isPodReady(pod) || !waivesUnready(budget)).flatMap(explainBudget);
  return refusal && say`${objectPhrase(refusal.about)} ${refusal.state}: ${refusal.because}`;
}

function describeHeldPod(question: Question, pod: Pod): Phrase | undefined {
  const name = nameFrom("default", pod.metadata);
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  if (deletionTimestamp && finalizers.length > 0)
    return say`a drain waits for ${name}, which has the finalizer ${formatList(finalizers)}`;
  if (deletionTimestamp) return say`a drain waits for ${name}, which is terminating`;
  const refusal = explainRefusedEviction(question, pod);
  return refusal && say`a drain cannot evict ${name}: ${refusal}`;
}

export function describeDrain(question: Question): Phrase[] {
  const { context, kind, stored } = question;
  if (!kind.schema.builtIn || !stored || !isCordoned(stored)) return [];
  const pods = indexByNode(context.informers.informer(PODS))(question.ref.name);
  const held = pods.flatMap((pod) => describeHeldPod(question, pod) ?? []);
  const others = held.length - MAX_SHOWN;
  return [...held.slice(0, MAX_SHOWN), ...(others > 0 ? [say`${others} more pods hold up a drain`] : [])];
}
