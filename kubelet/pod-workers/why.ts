/** Explains for `mockube why` why a pod is not Ready or not yet deleted, based on the kubelet's state. */
import { type Node, type Pod, splitKey } from "../../client/api.js";
import type { MissingVolume } from "../../client/disks/used-volumes.js";
import { clusterCommandLine, command, mkdirCommand, removeFilesCommand } from "../../client/explanations/commands.js";
import { type DecisionStatement, podRef } from "../../client/explanations/journal.js";
import {
  advise,
  deleting,
  incidental,
  type Phrase,
  say,
  verbatim,
  withError,
} from "../../client/explanations/phrase.js";
import { isPodReady, podCondition } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { isOffline, isPoweredOff, isStopped, isUnreachable } from "../node/status.js";
import type { Behaviour } from "../placeholder/behaviour.js";
import {
  type ContainerExit,
  type ContainerRecord,
  isAwaitingResume,
  type PodRecord,
  type RealPull,
} from "../pod/records.js";
import { NEVER } from "../pod/step.js";
import { readyWithoutProbeAt } from "../prober/predict.js";
import { formatPods } from "../restore/real/condition.js";
import { isHeldBack } from "../restore/real/steps.js";
import { withStartFailure } from "../status-manager/reported.js";
import type { VolumeFailure } from "../volume-manager/volumes.js";

interface PodDiagnostics {
  readonly pod: Pod;
  /** Undefined until the kubelet has seen the pod. */
  readonly podRecord: PodRecord | undefined;
  /** The pod's node; undefined when it is deleted. */
  readonly node: Node | undefined;
  /** Claims of the pod that are not bound. */
  readonly unbound: readonly string[];
  /** Volumes of the pod that are not attached to its node. */
  readonly unattached?: readonly string[];
  /** Volumes that cannot be mounted, with the reasons. */
  readonly faults?: readonly VolumeFailure[];
  /** Image pull secrets that do not exist. */
  readonly missingPullSecrets?: readonly string[];
  /** When the pod's current stage ends, in milliseconds; undefined if only a change in the API can end it. */
  readonly stageEndsAt?: number;
  readonly behaviour: Behaviour;
}

const podStatement = (
  pod: Pod,
  state: Phrase,
  details: Omit<DecisionStatement, "about" | "state">,
): DecisionStatement => ({
  about: podRef(pod),
  state,
  ...details,
});
const describeRestartPolicy = ({ spec }: Pod): string => `restartPolicy ${spec.restartPolicy ?? "Always"}`;
const exitPhrase = (what: Phrase, { exitCode, reason }: ContainerExit): Phrase =>
  say`${what} exited with code ${exitCode}${reason ? ` (${reason})` : ""}`;

/** Names a container in a sentence: just "container" if the pod has only one. */
function containerPhrase(container: ContainerRecord, podRecord: PodRecord): Phrase {
  if (container.role === "init") return say`init container ${container.spec.name}`;
  if (podRecord.containers.length === 1) return say`container`;
  return container.role === "sidecar" ? say`sidecar ${container.spec.name}` : say`container ${container.spec.name}`;
}

type ContainerExplanation = Pick<
  DecisionStatement,
  "because" | "rule" | "unblocks" | "next" | "needsTime" | "cause" | "facts" | "isFailure"
>;

function describeSigners({ spec }: Pod, volume: string): Phrase[] {
  const sources = spec.volumes?.find(({ name }) => name === volume)?.projected?.sources ?? [];
  const signers = new Set(sources.flatMap(({ podCertificate }) => podCertificate?.signerName ?? []));
  return [...signers].map((signer) => say`a controller for the signer ${signer} has to issue its certificate`);
}

const nextTry = (at: number): DecisionStatement["next"] => ({ what: say`next try`, at });

/** The cause has already said this much. */
const PULL_ERROR_PREFIX = /^rpc error: code = \w+ desc = failed to pull and unpack image "[^"]*": /;

/**
 * `because` states the container's waiting reason. `missingPullSecrets` lists the image pull secrets that do not exist.
 */
function explainFailedPull(
  pod: Pod,
  pull: NonNullable<ContainerRecord["pullBackoff"]>,
  reason: string,
  because: Phrase,
  pullSecrets: readonly string[],
): ContainerExplanation {
  const next = nextTry(pull.retryAt);
  const imageName = pull.needed.image;
  const unblocks = say`the node has the image ${imageName}`;
  const failure = say`${incidental(pod.metadata.name)} cannot pull the image ${imageName}`;
  const cause = reason === "ErrImageNeverPull" ? {} : withError(failure, pull.message.replace(PULL_ERROR_PREFIX, ""));
  if (pull.isReal) {
    const facts = reason === "ErrImageNeverPull" ? [say`Podman's store does not have the image ${imageName}`] : [];
    return { because, rule: "realImages", facts, ...cause, unblocks, next };
  }
  if (pullSecrets.length === 0) return { because, ...cause, unblocks, next };

  const isSingular = pullSecrets.length === 1;
  const names = isSingular ? say`secret ${pullSecrets[0]}` : say`secrets ${pullSecrets.join(", ")}`;
  return {
    because: say`${because}, and ${names} for pulling it ${isSingular ? "does" : "do"} not exist`,
    rule: "imagePullSecrets",
    ...cause,
    unblocks,
    next,
  };
}

const explainDownload = (name: Phrase, pull: RealPull): ContainerExplanation => ({
  because: say`${name} waits for Podman to pull the image ${pull.current ?? pull.name}`,
  facts: pull.retriedError ? [say`Podman is trying again after this error: ${pull.retriedError}`] : [],
});

const describeStageEnd = (due: number | undefined): Pick<DecisionStatement, "next"> =>
  due === undefined || due === NEVER ? {} : { next: { what: say`done`, at: due } };

function explainWaiting(
  container: ContainerRecord,
  state: Extract<ContainerRecord["state"], { kind: "waiting" }>,
  name: Phrase,
  { pod, stageEndsAt, missingPullSecrets = [] }: PodDiagnostics,
): ContainerExplanation {
  const reason = state.reason ?? "ContainerCreating";
  const because = say`${name} is in ${reason}`;
  if (container.pull?.isDownloading && !container.pullBackoff) return explainDownload(name, container.pull);
  if (container.pullBackoff) return explainFailedPull(pod, container.pullBackoff, reason, because, missingPullSecrets);
  if (container.configRetryAt !== undefined && state.message)
    return {
      because: say`${because}: ${state.message}`,
      isFailure: true,
      next: nextTry(container.configRetryAt),
    };
  if (container.retryAt !== undefined) {
    const lastExit = container.lastExit ? say` (${exitPhrase(say`it`, container.lastExit)})` : "";
    const unblocks = say`the container stays up${lastExit}`;
    return { because, rule: describeRestartPolicy(pod), unblocks, next: nextTry(container.retryAt) };
  }
  return { because, ...describeStageEnd(stageEndsAt) };
}

/** Explains a container that runs according to its status, but has no process yet. */
function explainResume(
  container: ContainerRecord,
  podRecord: PodRecord,
  name: Phrase,
  { pod }: PodDiagnostics,
): ContainerExplanation | undefined {
  const { program, pull, pullBackoff, startFailure, restore } = container;
  const awaitedInit = program?.realContainer?.awaitedInit;
  if (awaitedInit)
    return {
      because: say`${name} waits for init container ${awaitedInit}, which runs again to set up the pod's new network`,
      unblocks: say`it succeeds`,
      needsTime: true,
    };
  if (!isAwaitingResume(container)) return undefined;
  if (pullBackoff)
    return explainFailedPull(
      pod,
      pullBackoff,
      startFailure?.reason ?? "",
      say`${name} cannot resume without its image`,
      [],
    );
  if (pull?.isDownloading) return explainDownload(name, pull);
  if (restore?.attempts?.failure)
    return { because: say`${name} will be resumed again, after it ${restore.attempts.failure}`, needsTime: true };
  return isHeldBack(podRecord, container) ? { because: say`${name} resumes after the sidecars before it` } : undefined;
}

const explainAwaitedPods = (pod: Pod, awaited: readonly string[]): DecisionStatement =>
  notReady(pod, {
    because: say`it waits for ${formatPods(awaited)} to be ready again`,
    rule: say`a resumed pod starts after the pods that were ready when its init containers ended`,
    waitsFor: awaited.map((key) => ({ kind: "Pod", ...splitKey(key) })),
    unblocks: say`each is ready, or has had a minute to become so`,
    needsTime: true,
  });

/** Simulated containers skip this delay, so users do not expect it. */
function describeInitialDelay(
  { realRun, probes, spec }: ContainerRecord,
  field: "startupProbe" | "readinessProbe",
): Pick<ContainerExplanation, "facts"> {
  const worker = field === "startupProbe" ? probes?.startup : probes?.readiness;
  const seconds = spec[field]?.initialDelaySeconds;
  if (!realRun || !seconds || !worker || worker.hasRun || worker.isInFlight) return {};
  return { facts: [say`the probe has not run yet: a real container waits for initialDelaySeconds (${seconds})`] };
}

/** Explains why a container is not ready. Returns undefined if it is ready. */
function explainContainer(
  actual: ContainerRecord,
  podRecord: PodRecord,
  diagnostics: PodDiagnostics,
): ContainerExplanation | undefined {
  const { pod, stageEndsAt } = diagnostics;
  const container = withStartFailure(pod, actual);
  const name = containerPhrase(container, podRecord);
  if (container.state.kind === "waiting") return explainWaiting(container, container.state, name, diagnostics);

  const stageEnd = describeStageEnd(stageEndsAt);
  if (container.state.kind === "terminated") {
    if (container.role === "init" && container.ready) return undefined;
    const next = container.retryAt === undefined ? stageEnd : { next: nextTry(container.retryAt) };
    return { because: exitPhrase(name, container.state), rule: describeRestartPolicy(pod), ...next };
  }
  const resuming = explainResume(container, podRecord, name, diagnostics);
  if (resuming) return resuming;
  if (container.program?.realContainer?.isImageRemoved)
    return {
      because: say`${name} has lost its files, because its image ${container.spec.image ?? ""} was removed from Podman's store`,
      rule: "realImages",
      unblocks: say`the container is replaced`,
    };
  if (container.postStart)
    return { because: say`${name} is running its postStart hook`, rule: "postStart", unblocks: say`the hook returns` };
  if (container.role === "init")
    return {
      because: say`${name} is still running`,
      rule: say`init containers finish before other containers start`,
      unblocks: say`it succeeds`,
      ...stageEnd,
    };

  const explainProbe = (probeName: Phrase, field: "startupProbe" | "readinessProbe"): ContainerExplanation => ({
    ...describeInitialDelay(container, field),
    because: say`${name} has not passed its ${probeName} probe`,
    rule: field,
    unblocks: say`the probe passes`,
    ...(container.spec[field] && { needsTime: true }),
  });
  if (!container.started && !container.spec.startupProbe) return { because: say`${name} is starting`, needsTime: true };
  if (!container.started) return explainProbe(say`startup`, "startupProbe");
  if (container.ready) return undefined;
  if (container.restore?.awaitsPort)
    return {
      because: say`${name} listened before the fork or restore, but has not opened a port since`,
      unblocks: say`it opens a port`,
      needsTime: true,
    };
  const readyAt = container.spec.readinessProbe ? NEVER : readyWithoutProbeAt(diagnostics, container);
  return { ...explainProbe(say`readiness`, "readinessProbe"), ...describeStageEnd(readyAt) };
}

function whyTerminating({ pod, podRecord, node }: PodDiagnostics): DecisionStatement[] {
  const killAt = parseTime(pod.metadata.deletionTimestamp);
  if (podRecord?.terminated || pod.metadata.deletionGracePeriodSeconds === 0) return [];
  const graceSeconds = Number(pod.metadata.deletionGracePeriodSeconds ?? 0);
  if (node && isOffline(node)) return [explainUnreachableNode(pod, node, say`is still being deleted`)];
  return [
    podStatement(pod, say`is still being deleted`, {
      because: say`its containers have been told to stop`,
      rule: `terminationGracePeriodSeconds ${graceSeconds}`,
      unblocks: say`they have stopped`,
      ...(killAt === undefined ? {} : { next: { what: say`killed`, at: killAt } }),
    }),
  ];
}

function explainUnreachableNode(pod: Pod, node: Node, state: Phrase): DecisionStatement {
  const name = node.metadata.name ?? "";
  const unblocks = say`the node is started again (${clusterCommandLine("mockube", "node", "start", name)})`;
  return podStatement(pod, state, {
    because: say`its node ${name} is not responding`,
    waitsFor: [{ kind: "Node", name }],
    unblocks: isStopped(node) ? unblocks : say`the fault is removed`,
  });
}

/** Why a node is not Ready. */
export function explainNode(node: Node): DecisionStatement[] {
  const name = node.metadata.name ?? "";
  if (!isOffline(node)) return [];
  const facts = isUnreachable(node)
    ? []
    : [
        say`the API shows that only after the node monitor's grace period (nodeMonitorGracePeriodMs or --node-monitor-grace-period, 50 s by default)`,
      ];
  if (!isStopped(node)) {
    const because = say`a partition separates its kubelet from the API server`;
    return [{ about: { kind: "Node", name }, state: say`is not Ready`, because, facts, isFailure: true }];
  }
  return [
    {
      ...(isPoweredOff(node) && { facts }),
      about: { kind: "Node", name },
      state: say`is not Ready`,
      because: isPoweredOff(node) ? say`the node is powered off` : say`its kubelet is stopped`,
      rule: say`a node annotation`,
      isFailure: true,
      fix: advise`start node ${name}: ${command("mockube", "node", "start", name)}`,
    },
  ];
}

/** The readiness gates of the pod that are not true. */
const unmetReadinessGates = (pod: Pod): string[] =>
  (pod.spec.readinessGates ?? [])
    .map((gate) => gate.conditionType)
    .filter((type) => podCondition(pod, type)?.status !== "True");

/** Explains why a running pod does not have the resources of its spec yet. */
function explainPendingResize(pod: Pod): DecisionStatement[] {
  const pending = podCondition(pod, "PodResizePending");
  if (!pending) return [];
  const because = verbatim(pending.message ?? "");
  return [podStatement(pod, say`is not resized`, { because, rule: pending.reason, isFailure: true })];
}

const notReady = (pod: Pod, details: Omit<DecisionStatement, "about" | "state">): DecisionStatement =>
  podStatement(pod, say`is not Ready`, details);

function explainFailedPod({ pod, podRecord }: PodDiagnostics): DecisionStatement {
  const failed = podRecord?.containers.find(
    (container) => container.state.kind === "terminated" && container.state.exitCode !== 0,
  );
  let because: Phrase;
  if (failed?.state.kind === "terminated") because = exitPhrase(say`its container ${failed.spec.name}`, failed.state);
  else if (pod.status?.reason) because = verbatim(pod.status.reason);
  else because = say`it has Failed`;
  const unblocks = pod.metadata.ownerReferences?.length
    ? say`its controller creates another`
    : deleting([podRef(pod)], say`it is deleted and created again`);
  return podStatement(pod, say`has terminated`, { because, rule: describeRestartPolicy(pod), unblocks });
}

function explainMissingNode(pod: Pod): DecisionStatement {
  const name = pod.spec?.nodeName ?? "";
  return notReady(pod, {
    because: say`its node ${name} does not exist`,
    rule: say`a pod stays on its node`,
    isFailure: true,
  });
}

/** Explains why the pod's volumes are not mounted. Returns an empty list if nothing blocks them. */
const acceptCommand = ({ folder, mark }: MissingVolume): string =>
  mark ? removeFilesCommand([mark]) : mkdirCommand(folder);

function explainVolumes(diagnostics: PodDiagnostics, podRecord: PodRecord, node: Node): DecisionStatement[] {
  const { pod, unbound, unattached = [], faults = [] } = diagnostics;
  if (unbound.length > 0) {
    const waitsFor = unbound.map((name) => ({
      kind: "PersistentVolumeClaim",
      namespace: pod.metadata.namespace,
      name,
    }));
    const because = say`its claims are not bound: ${unbound.join(", ")}`;
    return [notReady(pod, { because, rule: say`volumes are mounted first`, waitsFor, unblocks: say`they are bound` })];
  }
  if (unattached.length > 0) {
    const waitsFor = unattached.map((name) => ({ kind: "PersistentVolume", name }));
    const because = say`its volumes are not attached to ${node.metadata.name}: ${unattached.join(", ")}`;
    return [
      notReady(pod, { because, rule: say`volumes are attached first`, waitsFor, unblocks: say`they are attached` }),
    ];
  }
  return faults.map(({ volume, message, rule, missingFolder }) =>
    notReady(pod, {
      since: podRecord.stageStartedAt,
      because: say`its volume ${volume} cannot be mounted: ${message}`,
      volume,
      rule,
      isFailure: true,
      facts: describeSigners(pod, volume),
      fix: missingFolder
        ? advise`mount the disk or put the files back. To continue without the data, run ${acceptCommand(missingFolder)}`
        : undefined,
      ...(podRecord.mountBackoff ? { next: nextTry(podRecord.mountBackoff.retryAt) } : {}),
    }),
  );
}

function explainMissingSandbox(pod: Pod, podRecord: PodRecord, retryAt: number): DecisionStatement {
  return notReady(pod, {
    since: podRecord.stageStartedAt,
    because: podRecord.sandboxFault
      ? say`its sandbox cannot be created: ${podRecord.sandboxFault}`
      : say`its node has no free pod IP`,
    isFailure: true,
    next: nextTry(retryAt),
  });
}

/** Explains the init container or sidecar that blocks the others, or else every container that is not ready. */
function explainContainers(diagnostics: PodDiagnostics, podRecord: PodRecord): DecisionStatement[] {
  const initContainers = podRecord.containers.filter((container) => container.role !== "main");
  const isInitialized = podRecord.containers.some(({ role, id }) => role === "main" && id);
  const blockingInit = initContainers.find((container) => {
    // After a reboot, a container that had succeeded must start again.
    if (container.isFromEarlierBoot && container.startFailure) return true;
    return container.role === "sidecar" ? !container.started && !isInitialized : !container.ready;
  });
  const containersToExplain = blockingInit
    ? [blockingInit]
    : podRecord.containers.filter((container) => container.role !== "init");
  const causes = containersToExplain.flatMap((container) => {
    const details = explainContainer(container, podRecord, diagnostics);
    return details ? [{ ...details, container: container.spec.name }] : [];
  });
  // `isAboutPart` marks a cause that describes a container rather than the whole pod.
  return causes.map((details) =>
    notReady(diagnostics.pod, { isAboutPart: true, since: podRecord.stageStartedAt, ...details }),
  );
}

/** Explains a pod whose containers are all ready, from the conditions in its status. */
function explainConditions(pod: Pod): DecisionStatement[] {
  const gates = unmetReadinessGates(pod);
  if (gates.length > 0) {
    const because = say`its readiness gate ${gates.join(", ")} is not True`;
    return [notReady(pod, { because, rule: "readinessGates", isFailure: true })];
  }
  if (isPodReady(pod)) return explainPendingResize(pod);
  return [
    notReady(pod, {
      because: say`a client has set this in its status`,
      unblocks: say`its kubelet updates the status, or a client does`,
    }),
  ];
}

/** Explains why a scheduled pod is not Ready, or not deleted yet. */
export function explainPod(diagnostics: PodDiagnostics): DecisionStatement[] {
  const { pod, podRecord, node } = diagnostics;
  if (pod.metadata.deletionTimestamp) return whyTerminating(diagnostics);
  if (pod.status?.phase === "Succeeded") return [];
  if (pod.status?.phase === "Failed") return [explainFailedPod(diagnostics)];
  if (!node) return [explainMissingNode(pod)];
  if (isOffline(node)) return [explainUnreachableNode(pod, node, say`is not Ready`)];
  if (!podRecord) return [];
  if (podRecord.termination && !podRecord.terminated)
    return [
      notReady(pod, {
        because: say`its containers have been told to stop`,
        rule: podRecord.failure?.reason,
        needsTime: true,
      }),
    ];

  const volumeCauses = podRecord.areVolumesMounted ? [] : explainVolumes(diagnostics, podRecord, node);
  if (volumeCauses.length > 0) return volumeCauses;
  if (!podRecord.sandbox && podRecord.sandboxRetryAt !== undefined)
    return [explainMissingSandbox(pod, podRecord, podRecord.sandboxRetryAt)];
  if (podRecord.awaitedPods?.length) return [explainAwaitedPods(pod, podRecord.awaitedPods)];
  const containerCauses = explainContainers(diagnostics, podRecord);
  return containerCauses.length > 0 ? containerCauses : explainConditions(pod);
}
