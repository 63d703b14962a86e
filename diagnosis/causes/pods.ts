/** Finds the cause and the fix for a scheduled pod that is not ready. */

import { posix } from "node:path";
import type { Pod } from "../../client/api.js";
import { command } from "../../client/explanations/commands.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { advise, incidental, type Phrase, say, withError } from "../../client/explanations/phrase.js";
import { LAUNCHER_PREFIX } from "../../containers/contract/index.js";
import { explainHold } from "../../kubelet/pod/hold.js";
import { startErrorMessage } from "../../kubelet/pod/runtime-errors.js";
import { findTokenOverflows, isMemoryLimitTooLow } from "../../kubelet/volume-manager/memory.js";
import { containersOf, currentRunOf, type InspectedContainer } from "../containers/inspected.js";
import { maskSecrets } from "../containers/secret-masking.js";
import { findInnermostMount } from "../containers/server-directory.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { changePodSpec, withStuckRevision } from "../fixes/spec-change.js";
import { subjectOf } from "../objects/workloads.js";
import { describeMount, describeVolumes, volumeAt } from "../refusals/files.js";
import { adviseOnExit, adviseOnKill, adviseOnMemory, adviseOnProbe, findBlockingProbe, logOf } from "./containers.js";
import { findMismatches } from "./near-misses.js";
import { adviseOnReference } from "./references.js";
import { describeLookupsByPeers, withRefusals } from "./refusals.js";
import { withStartError } from "./start-errors.js";

/** Finds the first required object or key that does not exist, below a field of the pod spec. */
const adviseOnMissingConfig = (context: CheckContext, pod: Pod, parent: string): Advice | undefined =>
  adviseOnReference(context, subjectOf("Pod", pod), (field) => field.startsWith(parent));

/** Names the volume that holds a file, if the pod's spec sets the modes of that volume's files. */
function findVolumeWithModes(target: InspectedContainer, file: string): string | undefined {
  const volume = volumeAt(target, posix.resolve("/", target.container.workingDir ?? "", file));
  return volume?.configMap || volume?.secret || volume?.projected ? volume.name : undefined;
}

/** A volume replaces what the image has in its folder, so the mount may be why a program is missing. */
function describeCoveringMount(context: CheckContext, target: InspectedContainer, program: string): Phrase[] {
  if (!posix.isAbsolute(program) || !findInnermostMount(target.container, program)) return [];
  return [...describeMount(context, target, program), say`that volume hides whatever the image has in that folder`];
}

function adviseOnStartError(context: CheckContext, target: InspectedContainer, message: string): Advice {
  const { informers } = context;
  const { pod, container, field } = target;
  const error = maskSecrets(informers, pod, message);
  const failure = {
    isFailure: true,
    ...withStartError(say`container ${container.name} of ${nameOf(pod)} cannot start`, error),
  };
  // The cause is on the user's machine, so no field of the pod is to blame.
  if (message.startsWith(LAUNCHER_PREFIX)) return failure;
  if (container.workingDir && !posix.isAbsolute(container.workingDir))
    return { ...failure, field: `${field}.workingDir` };
  if (isMemoryLimitTooLow(pod, container))
    return { ...failure, ...adviseOnMemory({ container, field }, failure.cause) };
  // Only the status outlives a restart of the kubelet, so it is compared with what each error would have written there.
  const [program = ""] = container.command ?? container.args ?? [];
  const code = ["ENOENT", "EACCES", "ENOEXEC", "ENOTDIR"].find((code) => message === startErrorMessage(program, code));
  const volume = code === "EACCES" && findVolumeWithModes(target, program);
  // A volume may have been meant to provide the file.
  const isMismatch = program.includes("/") && describeVolumes(target).length > 0;
  const facts = [
    ...(failure.facts ?? []),
    ...(code === "ENOENT" ? describeCoveringMount(context, target, program) : []),
  ];
  if (!volume)
    return { ...failure, facts, field: code && `${field}.${container.command ? "command" : "args"}`, isMismatch };
  const setMode = advise`make the script executable: set defaultMode: 0755 (493 in JSON) in volume ${volume}, or the mode of its item`;
  return { ...failure, field: `volumes[${volume}]`, fix: changePodSpec(context, pod, setMode) };
}

function adviseOnImage(context: CheckContext, { pod, container, status, field }: InspectedContainer): Advice {
  const { name, image = "" } = container;
  const failure = { isFailure: true, field: `${field}.image` };
  if (status.state?.waiting?.reason === "ErrImageNeverPull")
    return { ...failure, fix: advise`load the image: ${command("mockube", "image", "load", image)}` };
  const setImage = ["set image", `${name}=IMAGE`] as const;
  return { ...failure, fix: changePodSpec(context, pod, advise`correct the image's name or tag`, setImage) };
}

/** A registry gives the same answer for a private image as for one that does not exist, so there is no fix or field. */
function adviseOnPullSecret(context: CheckContext, target: InspectedContainer): Advice {
  if (target.status.state?.waiting?.reason === "ErrImageNeverPull") return adviseOnImage(context, target);
  const { cause, facts = [], danglingId } = adviseOnMissingConfig(context, target.pod, "imagePullSecrets") ?? {};
  return { isFailure: true, ...(cause && { facts: [cause, ...facts], danglingId }) };
}

/** A container that has restarted and not failed a probe since is explained by its last exit. */
function adviseOnRunningContainer(context: CheckContext, target: InspectedContainer): Advice {
  const { pod, container, status, field } = target;
  const killed = adviseOnKill(context, target, status.containerID);
  if (killed) return killed;
  const hold = context.externalProgramOf(pod.metadata.uid ?? "", container.name)?.hold;
  if (hold)
    return {
      isFailure: true,
      cause: say`container ${container.name} of ${nameOf(pod)} is not started, because ${explainHold(hold)}`,
      // A cluster is kept for its failure. In any other, the log is that of an earlier run, which has no bearing.
      failedContainer: hold.cause === "keptWithoutMapping" ? logOf(target) : undefined,
    };
  const probe = status.started ? "readinessProbe" : "startupProbe";
  const failure = findBlockingProbe(context, target);
  if (failure) return adviseOnProbe(context, target, failure);
  const lastExit = status.lastState?.terminated;
  if (lastExit && (lastExit.exitCode !== 0 || pod.spec.restartPolicy === "Always"))
    return adviseOnExit(context, target, lastExit);

  if (container[probe]) return { run: currentRunOf(target, probe) };
  const run = currentRunOf(target);
  if (!field.startsWith("initContainers")) return { run };
  return { isFailure: true, run, failedContainer: logOf(target, { isOnlyEvidence: true }) };
}

/** Adds the container's failed connections and, unless another workload is to blame, a mismatch in its spec. */
function withClues(context: CheckContext, target: InspectedContainer, symptom: Advice): Advice {
  const advice = withRefusals(context, target, symptom);
  if (advice.causedBy || !advice.isFailure || !advice.run) return advice;
  const ofPeers = advice.run.source === "readinessProbe" ? describeLookupsByPeers(context, target.pod) : [];
  return { ...advice, facts: [...(advice.facts ?? []), ...findMismatches(context, target, advice), ...ofPeers] };
}

/** A pod finishes only when all of its containers have. */
function adviseOnCompleted({ pod, container, field }: InspectedContainer): Advice {
  const running = pod.status?.containerStatuses?.find(({ state }) => state?.running)?.name;
  if (!running || !field.startsWith("containers")) return {};
  return {
    isFailure: true,
    field: `containers[${running}]`,
    cause: say`container ${container.name} of ${nameOf(pod)} has completed, but ${running} is still running`,
    facts: [
      say`a pod waits for all of its containers, except for sidecars, which are initContainers with restartPolicy: Always`,
    ],
  };
}

function adviseOnContainer(
  context: CheckContext,
  target: InspectedContainer,
  rule?: ControllerDecision["rule"],
): Advice {
  const { pod, status, field } = target;
  const { running, terminated, waiting: { reason = "" } = {} } = status.state ?? {};
  // Podman also fails for lack of a network or a login, and does not see what `mockube image load` has loaded.
  if (rule === "realImages") return { isFailure: true };
  if (reason.includes("Image"))
    return rule === "imagePullSecrets" ? adviseOnPullSecret(context, target) : adviseOnImage(context, target);
  if (reason.startsWith("CreateContainer"))
    return { isFailure: true, field, ...adviseOnMissingConfig(context, pod, field) };
  if (rule === "postStart") return { isFailure: true };
  if (running) return withClues(context, target, adviseOnRunningContainer(context, target));

  const exit = terminated ?? status.lastState?.terminated;
  if (!exit) return adviseOnKill(context, target, status.containerID) ?? {};
  if (exit.exitCode === 0 && pod.spec.restartPolicy !== "Always" && !adviseOnKill(context, target, exit.containerID))
    return adviseOnCompleted(target);
  if (exit.reason === "StartError" && exit.message) return adviseOnStartError(context, target, exit.message);
  return withClues(context, target, adviseOnExit(context, target, exit));
}

/** Explains the first container whose latest exit was a failure, if there is one. */
export function adviseOnFailedContainer(context: CheckContext, pod: Pod): Advice | undefined {
  const target = containersOf(pod).find(
    ({ status }) => (status.state?.terminated ?? status.lastState?.terminated)?.exitCode,
  );
  return target && adviseOnContainer(context, target);
}

/** Explains the last exit of a Job's container that the kubelet has started again. */
export function adviseOnRetry(context: CheckContext, target: InspectedContainer): Advice | undefined {
  const { lastState, restartCount } = target.status;
  if (!lastState?.terminated) return undefined;
  const advice = withClues(context, target, adviseOnExit(context, target, lastState.terminated));
  const retry = say`it is running again (restarts: ${incidental(restartCount)})`;
  return { ...advice, facts: [...(advice.facts ?? []), retry], needsTime: true };
}

export function adviseOnFailedPod(context: CheckContext, pod: Pod): Advice {
  const { reason, message } = pod.status ?? {};
  const advice = reason ? undefined : adviseOnFailedContainer(context, pod);
  if (advice) return advice;
  // The kubelet has ended or rejected the pod, so its containers are not to blame.
  return { isFailure: true, ...(message && withError(say`${nameOf(pod)} has failed`, message)) };
}

/** Advises on one of the kubelet's reasons. */
export function adviseOnPod(context: CheckContext, pod: Pod, reason: ControllerDecision): Advice | undefined {
  const advice = adviseOnKubeletReason(context, pod, reason);
  return advice && withStuckRevision(context.informers, pod, { cause: reason.cause, ...advice });
}

function adviseOnKubeletReason(context: CheckContext, pod: Pod, reason: ControllerDecision): Advice | undefined {
  if (pod.status?.phase === "Failed") return adviseOnFailedPod(context, pod);
  if (reason.volume === undefined) {
    const target = containersOf(pod).find(({ container }) => container.name === reason.container);
    return target && adviseOnContainer(context, target, reason.rule);
  }
  const starved = findTokenOverflows(pod).some(({ volume }) => volume === reason.volume) && containersOf(pod)[0];
  if (starved) return adviseOnMemory(starved, say`${nameOf(pod)} cannot start: ${reason.because}`);
  const field = `volumes[${reason.volume}]`;
  return { isFailure: true, field, ...adviseOnMissingConfig(context, pod, field) };
}
