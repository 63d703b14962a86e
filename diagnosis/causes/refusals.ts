/** Adds a container's refusals to the advice about it. ../network and ../refusals explain each kind. */

import { CSI_DRIVERS } from "../../api/kinds/resources.js";
import type { Pod } from "../../client/api.js";
import { advise, type Fix, type Phrase, recreating, say } from "../../client/explanations/phrase.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { isSameTarget } from "../../kubelet/containers/drivers/refusals.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { supportsFsGroup } from "../../kubelet/volume-manager/mount-settings.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { isRealContainer } from "../evidence/real-containers.js";
import type { Advice } from "../findings/advice.js";
import { causeIdOf, nameOf } from "../findings/cause-id.js";
import { ifSo } from "../findings/fix-steps.js";
import { setPodField } from "../fixes/pod-patch.js";
import { adviseOnStuckRevision, changePodSpec } from "../fixes/spec-change.js";
import { claimNamesOf, findNamedVolume } from "../objects/volumes.js";
import { helmHooksOf, podsOf, topWorkloadOf } from "../objects/workloads.js";
import { describeAttempts } from "../records/attempts.js";
import type { ExplainedRefusal } from "../refusals/explained.js";
import { volumeAt } from "../refusals/files.js";
import { explainRefusal, isUnreachable, refusalsSince } from "../refusals/index.js";
import { adviseOnProbeCommand } from "./probe-ports.js";

const MAX_OTHER_REFUSALS = 2;
const MAX_PEERS = 3;

/** Finds the refusal that the run's program has failed on, or is waiting for. */
function findCause(context: CheckContext, target: InspectedContainer, { run }: Advice): RefusalEntry | undefined {
  const { pod, container, status } = target;
  const { uid = "" } = pod.metadata;
  const evidence = context.evidence(uid, container.name);
  if (!run || !evidence) return undefined;
  if (!run.source.endsWith("Probe")) return evidence.findCause(run);

  // A probe cannot pass while the command waits to start its server. One that has opened a port is past that, unless
  // it waits for something that cannot come before the pod is Ready.
  const isServing = run.containerID === status.containerID && context.findListeners(uid, 0)?.length;
  const awaited = evidence.findCause({ ...run, source: "command" });
  const isBlocked = awaited && (!isServing || explainRefusal(context, target, awaited).isBlocking);
  return isBlocked ? awaited : evidence.findCause(run);
}

/** A local program cannot say what it has failed on, but no retry gets its driver into a simulated database. */
function findRefusedDriver(context: CheckContext, target: InspectedContainer, { run, isFailure }: Advice) {
  const { status } = target;
  if (!run || !isFailure) return undefined;
  const exit = [status.state?.terminated, status.lastState?.terminated].find(
    (ended) => ended && ended.containerID === run.containerID,
  );
  return refusalsSince(context, target, (exit ?? status.state?.running)?.startedAt).findLast(
    ({ kind }) => kind === "driver",
  );
}

/** Lists the latest refusals besides the cause, since the start of the last run that has ended. */
function findOthers(
  context: CheckContext,
  { pod, container, status }: InspectedContainer,
  { run }: Advice,
  cause: RefusalEntry | undefined,
): RefusalEntry[] {
  const latestExit = status.state?.terminated ?? status.lastState?.terminated;
  const since = parseTime(latestExit?.startedAt) ?? 0;
  const isListed = (refusal: RefusalEntry): boolean => {
    if (refusal.at < since || isUnreachable(refusal)) return false;
    if (refusal.kind === "file" && refusal.isOptional) return false;
    if (cause) return refusal.source === "command" && !isSameTarget(refusal, cause);
    return refusal.source === "command" || refusal.source === run?.source;
  };
  const { uid = "" } = pod.metadata;
  // The successes of the next run clear the record, and its failures are not those of the run that has ended.
  const isSuperseded = status.state?.running && run && run.containerID !== status.containerID;
  const record = isSuperseded ? context.evidence(uid, container.name)?.refusalsAtExit : undefined;
  return (record ?? context.refusals(uid, container.name)).filter(isListed).slice(-MAX_OTHER_REFUSALS);
}

const describeOther = ({ cause }: ExplainedRefusal): Phrase => say`also seen: ${cause}`;
const describeOtherInPod = ({ cause }: ExplainedRefusal): Phrase => say`also seen in its pod: ${cause}`;

/** One fix ends the wait of all pods in a circle. */
const identifyCircle = ({ isAboutPeers, isBlocking, fix }: ExplainedRefusal): string | undefined =>
  isAboutPeers && isBlocking && fix ? causeIdOf([fix]) : undefined;

function fixFor(context: CheckContext, { pod }: InspectedContainer, refusal: ExplainedRefusal): Fix | undefined {
  if (refusal.isUncertain) return undefined;
  if (pod.status?.phase !== "Failed") return refusal.isOver ? undefined : refusal.fix;
  // A pod that has failed for good does not try again by itself.
  if (refusal.field) return refusal.fix;
  if (!refusal.isOver) return refusal.fix && changePodSpec(context, pod, refusal.fix);
  const { ref, object } = topWorkloadOf(context.informers, pod);
  // Helm creates a hook again for each run, and other workloads replace their pods.
  if (helmHooksOf(object).length > 0 || (ref.kind !== "Job" && ref.kind !== "Pod")) return undefined;
  return recreating(ref, advise`to run it once more, delete ${ref.kind.toLowerCase()} ${ref.name} and recreate it`);
}

/** The kubelet gives the files of a volume to the pod's fsGroup, lets that group write, and adds the program to it. */
function addFsGroup(context: CheckContext, target: InspectedContainer, entry: RefusalEntry): Fix | undefined {
  const { informers } = context;
  const { metadata, spec } = target.pod;
  if ((entry.kind !== "file" && entry.kind !== "save") || entry.code !== "EACCES" || !entry.permissions?.user)
    return undefined;
  const volume = volumeAt(target, entry.permissions.path);
  const bound = findNamedVolume(informers, metadata.namespace, claimNamesOf(target.pod).get(volume?.name ?? ""));
  const findDriver = (name: string) => informers.informer(CSI_DRIVERS).get("", name);
  if (!volume || !bound || spec.securityContext?.fsGroup !== undefined || !supportsFsGroup(volume, bound, findDriver))
    return undefined;
  return setPodField(context, target.pod, "securityContext.fsGroup", entry.permissions.user);
}

/** A member of a cluster may become ready only once a peer has reached it by its name, which it gets only when it is ready. */
export function describeLookupsByPeers(context: CheckContext, pod: Pod): Phrase[] {
  const { hostname, subdomain } = pod.spec;
  const peers = subdomain ? podsOf(context.informers, topWorkloadOf(context.informers, pod)).filter(isPodReady) : [];
  for (const peer of peers.slice(0, MAX_PEERS).flatMap(containersOf)) {
    const lookup = refusalsSince(context, peer).findLast(
      (entry) => !entry.kind && entry.host?.startsWith(`${hostname}.${subdomain}`),
    );
    if (lookup) return [say`also seen in ${nameOf(peer.pod)}: ${explainRefusal(context, peer, lookup).cause}`];
  }
  return [];
}

/** The program has not said what it has failed on, so this states only the order of events, and fixes with a condition. */
function withOthers(
  context: CheckContext,
  target: InspectedContainer,
  { facts = [], fix, isFailure }: Advice,
  symptom: Phrase,
  others: readonly ExplainedRefusal[],
): Advice {
  const isReal = isRealContainer(context, target);
  // Unlike a name that does not exist, a query that a policy drops is never what a program expects.
  const dropped = isFailure && !isReal ? others.find((other) => other.isDnsBlocked) : undefined;
  const describe = isReal ? describeOtherInPod : describeOther;
  const listed = others.flatMap((other) => (other === dropped ? other.facts : [describe(other), ...other.facts]));
  const circle = others.find((other) => other.isAboutPeers && other.isBlocking);
  const condition = dropped ? say`if the program needs DNS` : say`if the program needs that name`;
  const remedy = dropped ? fixFor(context, target, dropped) : circle?.fix;
  return {
    cause: dropped ? say`${symptom}, after ${dropped.cause}` : symptom,
    facts: [...facts, ...listed],
    circleId: circle && causeIdOf([symptom, ...facts, identifyCircle(circle)]),
    fix: fix ?? (remedy && ifSo(condition, remedy)),
  };
}

/** Makes the refusal that a container's program has failed on the cause, and lists the others without a verdict. */
export function withRefusals<T extends Advice>(context: CheckContext, target: InspectedContainer, advice: T): T {
  const { pod, container } = target;
  const cause = findCause(context, target, advice) ?? findRefusedDriver(context, target, advice);
  const others = findOthers(context, target, advice, cause).map((other) => explainRefusal(context, target, other));
  if ((!cause && others.length === 0) || adviseOnStuckRevision(context.informers, pod)) return advice;

  const { facts = [], run, failedContainer } = advice;
  const symptom = advice.cause ?? say`container ${container.name} of ${nameOf(pod)} is still running`;
  if (!cause) return { ...advice, ...withOthers(context, target, advice, symptom, others) };

  const explained = explainRefusal(context, target, cause);
  const recovery = explained.isOver ? [say`the cause has gone since`] : [];
  return {
    ...advice,
    cause: explained.cause,
    facts: [...explained.facts, ...recovery, symptom, ...facts, ...others.map(describeOther)],
    field: explained.field,
    danglingId: explained.danglingId ?? advice.danglingId,
    circleId: identifyCircle(explained),
    ownerField: explained.ownerField,
    attempts: cause.count > 1 ? describeAttempts(context, cause) : undefined,
    isFailure: true,
    isRefusal: true,
    needsTime: recovery.length > 0 && pod.status?.phase !== "Failed",
    causedBy: explained.causedBy,
    // The log is no longer the only evidence.
    failedContainer: failedContainer && { ...failedContainer, isOnlyEvidence: false },
    // A probe that fails while the command waits may have a cause of its own too.
    fix:
      cause.source === run?.source || explained.isBlocking || explained.isFixNeeded
        ? (fixFor(context, target, explained) ??
          adviseOnProbeCommand(context, target, cause) ??
          addFsGroup(context, target, cause))
        : undefined,
  };
}
