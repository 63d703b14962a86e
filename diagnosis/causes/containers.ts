/** Explains a container that has ended or fails a probe, from what the kubelet recorded. */

import type { ContainerStateTerminated, Probe } from "../../api/kinds/schema/api/core.v1.js";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { shorten } from "../../api/machinery/shorten.js";
import type { Pod } from "../../client/api.js";
import { advise, type Fix, type Phrase, say, verbatim, withError } from "../../client/explanations/phrase.js";
import { ANNOTATION_PREFIX } from "../../kubelet/placeholder/annotations.js";
import type { ContainerEvidence, ProbeFailure } from "../../kubelet/pod/evidence.js";
import { findDatabaseImage } from "../containers/database-images.js";
import { currentRunOf, type InspectedContainer } from "../containers/inspected.js";
import { maskSecrets } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { variablesOf } from "../evidence/injected.js";
import { quoteOutput } from "../evidence/log-excerpt.js";
import { describeProcessSockets } from "../evidence/process-sockets.js";
import { describeRealSetup, isRealContainer } from "../evidence/real-containers.js";
import { describeClosedPort, isClosed } from "../evidence/sockets.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { type FailedContainer, formatList } from "../findings/finding.js";
import { changePodSpec, hasReadySiblings } from "../fixes/spec-change.js";
import { describeStraySpace } from "../refusals/logins.js";
import { adviseOnPassword, findRefusedPassword } from "./passwords.js";
import { adviseOnProbePort } from "./probe-ports.js";
import { withStartError } from "./start-errors.js";
import { describeAllowedTime, describeRunTime } from "./timing.js";
import { adviseOnUnprovenExit } from "./unproven.js";

type ContainerAdvice = Advice & Required<Pick<Advice, "cause" | "isFailure">>;

/** The exit codes of a program that the kubelet stops: a clean exit, SIGKILL and SIGTERM. */
const STOPPED_EXIT_CODES = [0, 137, 143];
const MAX_COMMAND_LENGTH = 120;
/** A longer handler is left out of the first line. */
const MAX_SHORT_HANDLER_LENGTH = 45;

export const evidenceOf = (context: CheckContext, { pod, container }: InspectedContainer): ContainerEvidence =>
  context.evidence(pod.metadata.uid ?? "", container.name) ?? { endCause: undefined, probeFailures: [] };

export const logOf = (
  { pod, container }: InspectedContainer,
  options: Partial<FailedContainer> = {},
): FailedContainer => ({
  pod: pod.metadata.name ?? "",
  container: container.name,
  ...options,
});

/** Describes a probe or hook as `kubectl describe` does. */
function describeHandler({ exec, httpGet, tcpSocket, grpc }: Probe, mask: (text: string) => string): string {
  if (httpGet)
    return `http-get ${httpGet.scheme?.toLowerCase()}://${httpGet.host ?? ""}:${httpGet.port}${httpGet.path}`;
  if (tcpSocket) return `tcp-socket ${tcpSocket.host ?? ""}:${tcpSocket.port}`;
  if (grpc) return `grpc :${grpc.port}`;
  const command = mask((exec?.command ?? []).join(" "))
    .trim()
    .replace(/\s+/g, (space) => (space.includes("\n") ? "\\n" : " "));
  return `exec ${shorten(command, MAX_COMMAND_LENGTH)}`;
}

function removeAnnotation(context: CheckContext, { pod }: InspectedContainer, name: string): Fix {
  const keys = Object.keys(pod.metadata.annotations ?? {}).filter((key) =>
    `${key}.`.startsWith(`${ANNOTATION_PREFIX}${name}.`),
  );
  const remove = advise`remove the annotation that simulates this: ${formatList(keys.length > 0 ? keys : [ANNOTATION_PREFIX + name])}`;
  return changePodSpec(context, pod, remove);
}

const PROBE_ANNOTATIONS = { startupProbe: "startup", readinessProbe: "ready", livenessProbe: "live" } as const;

/** Lists where the pod listens, if that is certain. Once the probe has killed its server, only the record knows. */
function findOpenPorts(context: CheckContext, pod: Pod, { closed }: ProbeFailure, hasKilled: boolean) {
  return hasKilled ? closed?.open : context.findListeners(pod.metadata.uid ?? "", closed?.port ?? 0);
}

/** Completes `fails` with the probe's output. For a refused connection, the ports that the pod listens on say more. */
function withProbeError(context: CheckContext, pod: Pod, fails: Phrase, failure: ProbeFailure, hasKilled: boolean) {
  const output = quoteOutput(context, pod, failure.output);
  const { closed } = failure;
  const open = findOpenPorts(context, pod, failure, hasKilled);
  if (closed && open && isClosed(closed.port, open))
    return { cause: say`${fails}: ${describeClosedPort(say`the pod`, closed.port, open)}`, facts: [verbatim(output)] };
  return output ? withError(fails, output) : { cause: say`${fails}, which prints nothing`, facts: [] };
}

/**
 * Names no field, because the probe may be right to fail. `hasKilled` is whether the failure has reached the threshold
 * at which the kubelet kills the container.
 */
export function adviseOnProbe(
  context: CheckContext,
  target: InspectedContainer,
  failure: ProbeFailure,
  hasKilled = false,
): ContainerAdvice {
  const { pod, container } = target;
  const mask = (text: string): string => maskSecrets(context.informers, pod, text);
  const handler = quoteOutput(context, pod, describeHandler(container[failure.probe] ?? {}, mask));
  const isShort = handler.length <= MAX_SHORT_HANDLER_LENGTH;
  const probe = isShort ? `${failure.probe} (${handler})` : failure.probe;
  const handlerFacts = isShort ? [] : [verbatim(`${failure.probe}: ${handler}`)];
  const subject = say`container ${container.name} of ${nameOf(pod)}`;
  const fails = hasKilled
    ? say`${subject} was killed, because it failed its ${probe}`
    : say`${subject} fails its ${probe}`;
  const isTimed = hasKilled || isRealContainer(context, target);
  const timing = isTimed ? [describeAllowedTime(container[failure.probe] ?? {})] : [];
  const password = findRefusedPassword(evidenceOf(context, target), failure);
  if (password) {
    const { facts, ...advice } = adviseOnPassword(context, target, password);
    return { ...advice, isFailure: true, isMismatch: true, facts: [...facts, fails, ...handlerFacts, ...timing] };
  }
  const { cause, facts } = withProbeError(context, pod, fails, failure, hasKilled);
  const sockets = failure.closed && !hasKilled ? describeProcessSockets(context, pod) : [];
  const isOnlyThisPod = failure.probe === "readinessProbe" && hasReadySiblings(context.informers, pod);
  return {
    isFailure: true,
    run: currentRunOf(target, failure.probe),
    failedContainer: logOf(target, { isOfServer: !hasKilled, wasKilled: hasKilled }),
    cause,
    facts: [
      ...handlerFacts,
      ...facts,
      ...sockets,
      ...timing,
      ...(isOnlyThisPod ? [say`other pods from the same template are ready`] : []),
    ],
    fix: failure.isAnnotated
      ? removeAnnotation(context, target, PROBE_ANNOTATIONS[failure.probe])
      : adviseOnProbePort(context, target, failure, findOpenPorts(context, pod, failure, hasKilled) ?? []),
  };
}

/** Explains a kill by a probe or hook. Returns undefined unless one has ended the run, or is ending it. */
export function adviseOnKill(
  context: CheckContext,
  target: InspectedContainer,
  containerID?: string,
): ContainerAdvice | undefined {
  const { pod, container, status } = target;
  const { endCause } = evidenceOf(context, target);
  if (!endCause || endCause.containerID !== containerID) return undefined;
  const failedContainer = logOf(target, { wasKilled: true, isPrevious: containerID !== status.containerID });
  if (endCause.by === "probe") {
    const advice = adviseOnProbe(context, target, endCause.failure, true);
    // The log of a server that only listens elsewhere says nothing but that it was stopped.
    const log = advice.fix && endCause.failure.closed ? { wasKilled: false, isOfServer: true } : {};
    return {
      ...advice,
      run: advice.run && { ...advice.run, containerID },
      failedContainer: { ...failedContainer, ...log },
    };
  }
  if (endCause.by !== "postStart") return undefined;
  const killed = say`container ${container.name} of ${nameOf(pod)} was killed, because its postStart hook failed`;
  return {
    ...withError(killed, quoteOutput(context, pod, endCause.error)),
    isFailure: true,
    run: { source: "postStart", containerID },
    failedContainer,
  };
}

export function adviseOnMemory(
  { container, field }: Pick<InspectedContainer, "container" | "field">,
  exited: Phrase,
): ContainerAdvice {
  const limit = container.resources?.limits?.memory;
  if (limit === undefined) return { isFailure: true, cause: exited };
  return {
    isFailure: true,
    field: `${field}.resources.limits.memory`,
    resources: ["memory"],
    cause: say`${exited}, at its memory limit of ${String(limit)}`,
  };
}

const OWN_MEMORY_LIMITS = {
  pool: say`all simulated programs share one memory limit: raise the library option programMemory, whose default follows --max-old-space-size in NODE_OPTIONS`,
  value: say`a simulated program cannot hold a line or value of more than 64 MiB, or a huge list of words; no option raises that`,
};

const FAULT_CAUSES: ReadonlyMap<string | undefined, Phrase> = new Map([
  ["kill", say`an injected fault killed it`],
  ["powerOff", say`its node was powered off`],
  ["detach", say`its disk was detached`],
]);

function mayHaveBeenKilled({ container }: InspectedContainer, exitCode: number): boolean {
  const killers = [container.livenessProbe, container.startupProbe, container.lifecycle?.postStart];
  return STOPPED_EXIT_CODES.includes(exitCode) && killers.some(Boolean);
}

/** While a container waits for its restart, the run that has ended is still the current one. */
const isPreviousRun = ({ status: { state } }: InspectedContainer, containerID: string | undefined): boolean =>
  state?.terminated ? state.terminated.containerID !== containerID : state?.running !== undefined;

/** Explains an exit that the program has chosen itself. */
function adviseOnOwnExit(
  context: CheckContext,
  target: InspectedContainer,
  { exitCode, containerID, reason, message = "" }: ContainerStateTerminated,
  exited: Phrase,
): Advice {
  const { pod, container } = target;
  const isPrevious = isPreviousRun(target, containerID);
  const advice: Advice = { run: { source: "command", containerID }, failedContainer: logOf(target, { isPrevious }) };

  if (reason === "StartError" && message)
    return { ...advice, ...withStartError(exited, maskSecrets(context.informers, pod, message)) };
  const repeatsLog = container.terminationMessagePolicy === "FallbackToLogsOnError";
  const quote = repeatsLog ? "" : quoteOutput(context, pod, message);
  if (quote) return { ...advice, ...withError(exited, quote) };
  if (exitCode === 0)
    return { ...advice, facts: [say`its command has finished, and restartPolicy Always starts it again`] };
  return { ...advice, failedContainer: logOf(target, { isPrevious, isOnlyEvidence: true }) };
}

function adviseOnEndCause(
  context: CheckContext,
  target: InspectedContainer,
  exit: ContainerStateTerminated,
): ContainerAdvice {
  const { pod, container } = target;
  const { exitCode, reason, containerID } = exit;
  const exited = say`container ${container.name} of ${nameOf(pod)} exited with code ${exitCode} (${reason})`;

  const { endCause } = evidenceOf(context, target);
  const endedBy = endCause?.containerID === containerID ? endCause?.by : undefined;
  const failure = { isFailure: true, cause: exited };
  const fault = FAULT_CAUSES.get(endedBy);
  if (fault) return { ...failure, facts: [fault] };
  const limit = endedBy === "program" && exitCode === SIGKILL_EXIT_CODE ? endCause?.run?.memoryLimit : undefined;
  if (limit === "pool" || limit === "value")
    return {
      isFailure: true,
      cause: say`${exited}, at one of mockube's own limits`,
      facts: [OWN_MEMORY_LIMITS[limit]],
    };
  if (reason === "OOMKilled") {
    if (endedBy) return adviseOnMemory(target, exited);
    return {
      ...failure,
      facts: [say`there is no record of whether it reached its own memory limit or one of mockube's`],
    };
  }
  if (endedBy === "kubelet" || (!endedBy && mayHaveBeenKilled(target, exitCode)))
    return { ...failure, facts: [say`the cause of this exit is unknown`] };
  if (endedBy === "annotation") return { ...failure, fix: removeAnnotation(context, target, "exit") };
  return { ...failure, ...adviseOnOwnExit(context, target, exit, exited) };
}

/** Finds stray white space in the passwords that a run has read. A database's entry point reads all of its own. */
function describeStrayPasswords(context: CheckContext, target: InspectedContainer): Phrase[] {
  if (isRealContainer(context, target)) return [];
  const read = evidenceOf(context, target).endCause?.run?.variables;
  const isDatabase = findDatabaseImage(target.container.image ?? "") !== undefined;
  const passwords = [...variablesOf(context, target).keys()].filter((name) => /PASS|PWD/i.test(name));
  return describeStraySpace(context, target, isDatabase ? passwords : passwords.filter((name) => read?.has(name)));
}

/** Explains an exit, with its code, the duration of the run and its log. */
export function adviseOnExit(
  context: CheckContext,
  target: InspectedContainer,
  exit: ContainerStateTerminated,
): ContainerAdvice {
  const unproven = adviseOnUnprovenExit(target, exit);
  if (unproven) {
    const failedContainer = logOf(target, { isPrevious: isPreviousRun(target, exit.containerID) });
    return { ...unproven, isFailure: true, failedContainer };
  }
  const killed = adviseOnKill(context, target, exit.containerID);
  const advice = killed ?? adviseOnEndCause(context, target, exit);
  // The program had no part in an exit that an annotation simulates.
  if (evidenceOf(context, target).endCause?.by === "annotation") return advice;
  const setup =
    advice.run?.source === "command"
      ? [...describeStrayPasswords(context, target), ...describeRealSetup(context, target)]
      : [];
  return {
    failedContainer: logOf(target, { wasKilled: true, isPrevious: isPreviousRun(target, exit.containerID) }),
    ...advice,
    facts: [...(advice.facts ?? []), ...describeRunTime(exit, killed !== undefined), ...setup],
  };
}

export const wasEndedByFault = (context: CheckContext, target: InspectedContainer): boolean =>
  FAULT_CAUSES.has(evidenceOf(context, target).endCause?.by);

/** A restart after a change to the spec or an injected fault is no failure of the workload. */
export const wasEndedOnRequest = (context: CheckContext, target: InspectedContainer): boolean =>
  evidenceOf(context, target).endCause?.by === "kubelet" || wasEndedByFault(context, target);

/** Whether a container that has to complete has failed, and is running again. */
export function isRetrying(context: CheckContext, target: InspectedContainer): boolean {
  const { pod, status, field } = target;
  if (pod.spec.restartPolicy !== "OnFailure" || !field.startsWith("containers") || !status.state?.running) return false;
  return Boolean(status.lastState?.terminated?.exitCode) && !wasEndedOnRequest(context, target);
}

/** Finds the failure of the probe that keeps a running container from being ready. */
export function findBlockingProbe(context: CheckContext, target: InspectedContainer): ProbeFailure | undefined {
  const blocking = target.status.started ? "readinessProbe" : "startupProbe";
  return evidenceOf(context, target).probeFailures.find(({ probe }) => probe === blocking);
}
