/**
 * Finds the root causes in chains of reasons, each with its fix. A component states a fix itself if it knows enough.
 * The other files in this folder find those that depend on several objects, such as a pod, its volume and a node.
 */

import { JOBS, PERSISTENT_VOLUME_CLAIMS, PODS, type Pod, SERVICES } from "../../client/api.js";
import { type ControllerDecision, MAX_STATEMENTS, type NamedObject } from "../../client/component/journal.js";
import { inEnglish } from "../../client/component/phrase.js";
import { buildDecisionChains } from "../chains.js";
import type { CheckContext } from "../context.js";
import { explainService } from "../network/endpoints.js";
import { explainBlockedConnections } from "../network/policies.js";
import { type DecisionChain, formatReason, type PhraseTranslator } from "../sentence.js";
import { podsOf, subjectOf } from "../workloads.js";
import { type Advice, containersOf } from "./advice.js";
import { adviseOnClaim } from "./claims.js";
import { withNetworkFailure } from "./network.js";
import { adviseOnLostPod } from "./nodes.js";
import { adviseOnFailedPod, adviseOnPod } from "./pods.js";
import { adviseOnScheduling } from "./scheduling.js";
import { adviseOnMount, adviseOnMultiAttach } from "./volumes.js";

export interface RootCause extends Advice {
  /** The reason that the cause belongs to. */
  readonly reason: DecisionChain;
  /** The reasons that lead from the explained object to `reason`, which is the last of them. */
  readonly path: readonly DecisionChain[];
}

/** Adds the reasons of the network, which the diagnosis words itself, to those in the journal. */
function decisionsAbout(context: CheckContext, object: NamedObject): ControllerDecision[] {
  const { kind, namespace = "", name } = object;
  const pod = kind === "Pod" && context.informers.informer(PODS).get(namespace, name);
  const service = kind === "Service" && context.informers.informer(SERVICES).get(namespace, name);
  const statements =
    (pod && explainBlockedConnections(context, pod)) || (service && explainService(context, service)) || [];
  const source = { by: pod ? "network" : "endpoint-slice-controller", reconciledObject: object };
  const own = statements.slice(0, MAX_STATEMENTS).map((statement) => ({ ...statement, ...source }));
  return [...context.journal.decisionsAbout(object), ...own];
}

export const findChains = (context: CheckContext, object: NamedObject): DecisionChain[] =>
  buildDecisionChains(object, (other) => decisionsAbout(context, other));

/** A Job's pod is Ready while its program waits for a connection, so the kubelet gives no reason. */
const adviseOnRunningJobPod = (context: CheckContext, pod: Pod): Advice[] =>
  containersOf(pod)
    .filter(({ status, field }) => status.state?.running && field.startsWith("containers"))
    .map((target) => withNetworkFailure<Advice>(context, target, { field: target.field }));

/** A Job does not wait for its failed pods, so its chain ends before them. */
function adviseOnJob(context: CheckContext, { about, rule }: DecisionChain): Advice | undefined {
  const job = context.informers.informer(JOBS).get(about.namespace ?? "", about.name);
  if (!job) return undefined;
  const pods = podsOf(context.informers, subjectOf("Job", job));
  const waiting = pods.flatMap((pod) => adviseOnRunningJobPod(context, pod)).find(({ fix }) => fix);
  if (waiting || typeof rule !== "string" || rule === "spec.suspend" || rule === "DeadlineExceeded") return waiting;
  const latest = pods
    .filter(({ metadata, status }) => status?.phase === "Failed" && !metadata.deletionTimestamp)
    .sort((a, b) => Date.parse(b.metadata.creationTimestamp ?? "") - Date.parse(a.metadata.creationTimestamp ?? ""))
    .at(0);
  return latest ? adviseOnFailedPod(context, latest) : context.deletedPods.get(job.metadata.uid ?? "");
}

function advise(context: CheckContext, reason: DecisionChain): Advice | undefined {
  const { informers } = context;
  const { kind, namespace = "", name } = reason.about;
  if (kind === "Job") return adviseOnJob(context, reason);
  if (kind === "PersistentVolumeClaim") {
    const claim = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, name);
    return claim && adviseOnClaim(context, claim, reason);
  }
  const pod = kind === "Pod" ? informers.informer(PODS).get(namespace, name) : undefined;
  if (!pod || pod.metadata.deletionTimestamp) return undefined;
  if (reason.by === "default-scheduler") return adviseOnScheduling(context, pod, reason);
  if (reason.by !== "kubelet") return undefined;
  return (
    adviseOnMultiAttach(informers, pod, reason) ??
    adviseOnMount(informers, pod, reason) ??
    adviseOnPod(context, pod, reason)
  );
}

/** Returns the deepest reasons that have a fix. If none has one, returns the ends of the chain. */
function causesOf(context: CheckContext, reason: DecisionChain, above: readonly DecisionChain[]): RootCause[] {
  const path = [...above, reason];
  const deeper = reason.below.flatMap((child) => causesOf(context, child, path));
  const fixable = deeper.filter(({ fix }) => fix);
  if (fixable.length > 0) return fixable;
  const advice: Advice | undefined = adviseOnLostPod(context, reason, above.at(-1)) ?? advise(context, reason);
  const own = { ...advice, cause: advice?.cause ?? reason.cause, fix: advice?.fix ?? reason.fix, reason, path };
  return own.fix || deeper.length === 0 ? [own] : deeper;
}

/** Replicas usually fail in the same way, so the key leaves out a pod's name. */
function causeKey({ reason: { about, because }, cause }: RootCause): string {
  const text = inEnglish(cause ?? because);
  return about.kind === "Pod" ? text.replace(about.name, "") : `${about.kind}/${about.name}: ${text}`;
}

/** Returns each distinct root cause, starting with the deepest. */
export function findRootCauses(context: CheckContext, chains: readonly DecisionChain[]): RootCause[] {
  const causes = chains
    .flatMap((chain) => causesOf(context, chain, []))
    .sort((a, b) => b.path.length - a.path.length || Number(!a.fix) - Number(!b.fix));
  const distinct = new Map<string, RootCause>();
  for (const cause of causes) {
    const key = causeKey(cause);
    if (!distinct.has(key)) distinct.set(key, cause);
  }
  return [...distinct.values()];
}

export const formatCause = ({ cause, reason }: RootCause, now: number, translate: PhraseTranslator): string =>
  cause ? translate(cause) : formatReason(reason, now, translate);

/** Formats the chain from the explained object to the cause, without repeating the cause. */
export const formatEffects = ({ cause, path }: RootCause, now: number, translate: PhraseTranslator): string[] =>
  (cause ? path : path.slice(0, -1)).map((reason) => formatReason(reason, now, translate));
