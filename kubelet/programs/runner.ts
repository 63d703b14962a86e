/**
 * Runs the programs of the containers on all nodes. A program starts immediately if its activity is "acts", and is
 * deferred until a client needs it if it is "waits". With "none", the command is not simulated and a placeholder runs
 * instead, as in every container in opaque mode. A "stand-in" is a program that the cluster supplies in place of the
 * image's own. Throughout, `c` is the kubelet's state of one container.
 */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { Clock } from "../../client/component/types.js";
import { readContainerMode } from "../annotations.js";
import type { PodEvent } from "../events.js";
import { resolveImage } from "../identity.js";
import { affectsCommand, type SkippedCommand } from "../logs/skipped.js";
import { resolveProbePort } from "../ports.js";
import { FOREVER, predictPlaceholder, SIGKILL_EXIT_CODE, startErrorMessage } from "../prediction.js";
import {
  allContainers,
  type ContainerRuntime,
  isBatchPod,
  type PodRuntime,
  PROBE_FIELDS,
  type Probe,
  type ProbeType,
} from "../runtime-manager/runtime.js";
import { classifyContainer, hasMountBelowReadOnly, runsToCompletion } from "./classify.js";
import { createContainerAccess, createLazyStarter } from "./container-access.js";
import { secretsMountedAt } from "./foreign-volumes.js";
import { runHook } from "./hooks.js";
import { PodWork, waitAtMost } from "./pod-work.js";
import { findPortConflicts } from "./port-conflicts.js";
import { ContainerProgram, type ProgramHost } from "./program.js";
import { type ProbeResult, runProbe } from "./run-probe.js";
import type { RuntimeHelper } from "./runtime-helper.js";
import { createStopper, startDeferred } from "./stopping.js";
import type { ContainerAccess, LaunchConfig, ProgramOptions } from "./types.js";

interface RunnerOptions extends ProgramOptions {
  readonly kubernetesVersion: string;
  readonly clock: Clock;
  readonly helper: Pick<RuntimeHelper, "takeSnapshot" | "podOf" | "launchConfigOf" | "mountPointErrorMessage">;
  pods(): Iterable<PodRuntime>;
  find(uid: string): PodRuntime | undefined;
  /** Called when a program changes something that requires a sync of the pod. */
  onChange(runtime: PodRuntime): void;
  recordEvents(runtime: PodRuntime, events: readonly PodEvent[]): void;
}

export interface Runner extends ContainerAccess {
  /** Starts a container's program, or prepares it to start on demand. Returns an error message if it cannot start. */
  start(pod: Pod, runtime: PodRuntime, c: ContainerRuntime): string | undefined;
  /** Runs the container's postStart hook. */
  runPostStartHook(runtime: PodRuntime, c: ContainerRuntime): void;
  /**
   * Stops containers by running their preStop hooks and then sending SIGTERM. Sidecars are stopped last. The kubelet
   * kills any container that outlasts the grace period. Unless the whole pod is being killed, deferred programs are
   * started first, so that they leave a log.
   */
  stop(runtime: PodRuntime, containers: readonly ContainerRuntime[], graceMs: number): void;
  /** Starts a deferred program, so that it leaves a log. `whenIdle` waits for its first output. */
  startDeferred(runtime: PodRuntime, c: ContainerRuntime): void;
  /** Whether the probe can be run against the container's simulated program. */
  canProbe(runtime: PodRuntime, c: ContainerRuntime, probe: Probe): boolean;
  probe(
    runtime: PodRuntime,
    c: ContainerRuntime,
    probe: Probe,
    done: (answer: ProbeResult) => void,
    type: ProbeType,
  ): void;
  /**
   * Returns a promise that resolves when the programs, hooks and probes started since the previous call are idle or
   * finished. Returns undefined if none were started.
   */
  whenIdle(runtime: PodRuntime): Promise<void> | undefined;
  /** Ends the programs of a deleted pod, and removes its logs. */
  forget(runtime: PodRuntime): void;
  /** Kills all programs. Their containers stay Running in the API, so that the next kubelet resumes them. */
  stopAll(): void;
}

/**
 * The maximum real time that a container's first probe waits for the program to finish starting. A probe sent too early
 * would fail, and would not be repeated until its next period.
 */
const FIRST_PROBE_WAIT_MS = 5_000;

/** Whether the container restarts or runs forever, so that no client waits for it to exit. */
const isRoutine = (pod: Pod, c: ContainerRuntime): boolean =>
  c.role !== "init" &&
  ((c.spec.restartPolicy ?? pod.spec?.restartPolicy ?? "Always") === "Always" ||
    c.prediction?.run?.seconds === Number.POSITIVE_INFINITY);

/**
 * The records of why a container's command was not simulated. They are shared objects, because there can be thousands
 * of such containers.
 */
const SKIPPED: Readonly<Record<"image" | "opaque" | "command", SkippedCommand>> = {
  image: { source: "image" },
  opaque: { source: "opaque" },
  command: { source: "command" },
};

function placeholderSkip({ spec }: ContainerRuntime, opaque: boolean): SkippedCommand {
  if (opaque) return SKIPPED.opaque;
  return spec.command ? SKIPPED.command : SKIPPED.image;
}

function createProgramHost(options: RunnerOptions, onChange: RunnerOptions["onChange"]): ProgramHost {
  const { containers, logs, clock, helper, find } = options;
  return {
    containers,
    logs,
    launchConfigOf: helper.launchConfigOf,
    recordSkip(runtime, c, skip) {
      if (affectsCommand(skip)) c.hasSkipped = true;
      logs.skipped.add(runtime.uid, c.spec.name, skip);
      options.onSkip?.(helper.podOf(runtime), c.spec.name, skip);
    },
    hasUnknownSecret(runtime, c, mountPath) {
      const pod = helper.podOf(runtime);
      return secretsMountedAt(pod, c, mountPath).some((name) =>
        options.isSecretUnknown?.(pod.metadata.namespace ?? "", name),
      );
    },
    onAbandoned(runtime, c) {
      // An idle process has replaced the program, so the predicted ports and signal handling no longer apply.
      const { ignoresSigterm: _, ports: __, ...prediction } = c.prediction ?? {};
      c.prediction = { ...prediction, stopCode: 0 };
      onChange(runtime);
    },
    onExit(runtime, c, exitCode, reason) {
      if (find(runtime.uid) !== runtime || c.state.kind !== "running" || c.prediction?.outlivesProgram) return;
      // The lifecycle stages read exits from the prediction, so overwrite it with the actual result.
      const { ignoresSigterm: _, ...prediction } = c.prediction ?? { stopCode: exitCode };
      c.prediction = {
        ...prediction,
        run: { exitCode, reason, seconds: Math.max(0, clock.now() - Date.parse(c.state.startedAt)) / 1000 },
        stopCode: exitCode,
      };
      onChange(runtime);
    },
  };
}

const isOpaque = ({ containers, containerMode }: RunnerOptions, pod: Pod, { spec, role }: ContainerRuntime): boolean =>
  // Ephemeral containers are never opaque, because `kubectl debug` must work just as `kubectl exec` does.
  role !== "ephemeral" &&
  (readContainerMode(pod, spec) ?? containerMode) === "opaque" &&
  !containers.hasUserProgram(resolveImage(spec.image ?? "").canonicalName);

function canProbe(
  { containers }: RunnerOptions,
  runtime: PodRuntime,
  { program, spec }: ContainerRuntime,
  probe: Probe,
): boolean {
  // Do not probe a container that is stopping for a restart. Containers of a deleted pod still get readiness probes.
  if (!program?.runsCommand || !program.isRunning || (program.stopping && !runtime.isStopRequested)) return false;
  if (probe.exec) return true;
  const hasPort = probe.grpc !== undefined || resolveProbePort(spec, probe) !== undefined;
  // A failed connection proves nothing if a skipped program might have listened on the port.
  const areAllListenersKnown =
    program.standIn !== undefined ||
    runtime.containers.every((c) => c.state.kind !== "running" || c.program?.hasSkippedProgram === false);
  return hasPort && areAllListenersKnown && runtime.ip !== undefined && containers.isListening(runtime.ip);
}

/** The parts of the runner with which programs are started. */
interface ProgramStarterDependencies {
  readonly host: ProgramHost;
  /** Tracks the work for which `Runner.whenIdle` waits. */
  readonly work: PodWork;
  /** Starts a deferred program. */
  readonly wake: ReturnType<typeof createLazyStarter>;
  readonly onChange: RunnerOptions["onChange"];
  /** Pods with `hostNetwork`. */
  readonly usesHostNetwork: WeakSet<PodRuntime>;
}

type StartActivity = ReturnType<typeof classifyContainer>;

/** The steps of one start of a container's program. */
class ProgramStarter {
  private readonly snapshot: ReturnType<RuntimeHelper["takeSnapshot"]>;

  constructor(
    private readonly options: RunnerOptions,
    private readonly dependencies: ProgramStarterDependencies,
    private readonly pod: Pod,
    private readonly runtime: PodRuntime,
    private readonly c: ContainerRuntime,
  ) {
    this.snapshot = options.helper.takeSnapshot(pod, c);
  }

  /** Creates the program, and starts it unless it can be deferred. Returns an error message if it cannot start. */
  start(): string | undefined {
    const { options, pod, runtime, c, snapshot } = this;
    const standIn = options.standInFor?.(pod, c.spec);
    const opaque = !standIn && isOpaque(options, pod, c);
    const isBatchMain = c.role === "main" && isBatchPod(pod);
    if (opaque) c.prediction = predictPlaceholder(c.prediction, isBatchMain);
    if (c.prediction?.fault !== undefined) return c.prediction.fault;
    const activity = standIn ? "acts" : this.classify(opaque);
    if (c.state.kind !== "running") return undefined;

    if (c.restartCount > 0) options.logs.skipped.clear(runtime.uid, c.spec.name);
    const placeholder = activity === "none" ? placeholderSkip(c, opaque) : undefined;
    if (placeholder) this.reportPlaceholder(placeholder);

    c.program = new ContainerProgram(this.dependencies.host, runtime, c, {
      snapshot,
      startedAt: this.startTime(activity, Date.parse(c.state.startedAt)),
      isBackgroundWork: isRoutine(pod, c),
      placeholder,
      // An idle process that replaces the command need not exit by itself, because the kubelet terminates it.
      isExpectedToExit: !placeholder && (c.role === "init" || isBatchMain),
      standIn,
    });
    if (activity !== "none") this.wakePortConflicts(activity);
    return this.canDefer(activity) ? undefined : this.startNow(c.program, activity);
  }

  private launchConfig(): LaunchConfig {
    const { options, runtime, c, snapshot } = this;
    return options.helper.launchConfigOf(runtime, c, c.spec, snapshot);
  }

  private classify(opaque: boolean): StartActivity {
    if (opaque) return "none";
    return classifyContainer(this.options.containers, this.c, this.pod.spec ?? {}, () => this.launchConfig());
  }

  private willComplete(): boolean {
    return runsToCompletion(this.c, this.pod.spec?.restartPolicy ?? "Always");
  }

  private reportPlaceholder(placeholder: SkippedCommand): void {
    const { options, pod, runtime, c } = this;
    // Write the record of an unsimulated command to disk only if the container will exit. Long-running containers
    // keep the record in memory, because there can be thousands of them.
    if (c.role === "init" || this.willComplete()) this.dependencies.host.recordSkip(runtime, c, placeholder);
    else options.onSkip?.(pod, c.spec.name, placeholder);
  }

  private startTime(activity: StartActivity, reportedStart: number): number {
    const { clock } = this.options;
    // The start time in the status has only whole seconds, so prefer the exact current time. The reported time is
    // used only for a program that need not run now, and whose container started at least a second ago.
    return activity === "acts" || clock.now() - reportedStart < 1000 ? clock.now() : reportedStart;
  }

  /** Starts the deferred programs of containers that use one of this container's ports. */
  private wakePortConflicts(activity: StartActivity): void {
    const { runtime, c } = this;
    const { containers, pods } = this.options;
    const { work, wake, usesHostNetwork } = this.dependencies;
    const conflicts = findPortConflicts(runtime, c, {
      containers,
      usesHostNetwork: usesHostNetwork.has(runtime),
      pods,
    });
    if (conflicts.length === 0) return;

    const wakeUps = conflicts.map(([other, conflicting]) => wake(other, conflicting));
    // Let the conflicting containers finish starting before waking this one, so that they get the port.
    work.track(
      runtime,
      Promise.allSettled(wakeUps).then(() => (activity === "waits" ? wake(runtime, c).catch(() => {}) : undefined)),
    );
  }

  private canDefer(activity: StartActivity): boolean {
    const isIdle = activity === "waits" || (activity === "none" && !this.willComplete());
    return isIdle && !hasMountBelowReadOnly(this.pod.spec, this.c.spec);
  }

  private startNow(program: ContainerProgram, activity: StartActivity): string | undefined {
    const { runtime, c } = this;
    const { work, onChange } = this.dependencies;
    try {
      program.start();
    } catch (error) {
      delete c.program;
      return this.describeStartError(error);
    }

    // The running program now decides when the container exits, so replace the predicted exit.
    if (activity === "acts") c.prediction = { ...c.prediction, run: FOREVER, stopCode: SIGKILL_EXIT_CODE };
    // If stdin is open, delay the status update briefly in case the program exits at once. Otherwise, a client would
    // see a running container and try to attach to it.
    work.track(runtime, c.spec.stdin ? program.whenExited() : program.whenIdle());
    // On a busy machine the program may not be listening yet at the first sync, so sync again once it is idle.
    const hasProbes = Object.values(PROBE_FIELDS).some((type) => c.spec[type]);
    if (hasProbes) void program.whenIdle().then(() => onChange(runtime));
    return undefined;
  }

  private describeStartError(error: unknown): string | undefined {
    const { code, place, message } = error as { code?: string; place?: string; message: string };
    // `place` is the path of a mount point that could not be created.
    if (place !== undefined) return this.options.helper.mountPointErrorMessage(this.pod, this.c, place, message);
    const { command, args } = this.launchConfig();
    return startErrorMessage(command?.[0] ?? args?.[0] ?? "", code);
  }
}

export function createRunner(options: RunnerOptions): Runner {
  const { containers, logs, clock, find, kubernetesVersion } = options;
  const work = new PodWork();
  const onChange = (runtime: PodRuntime): void => {
    if (!work.isAwaited(runtime)) options.onChange(runtime);
  };
  /** Pods with `shareProcessNamespace`. */
  const sharedPidPods = new WeakSet<PodRuntime>();
  /** Pods with `hostNetwork`. */
  const usesHostNetwork = new WeakSet<PodRuntime>();
  let hasStartedAnyContainer = false;

  const host = createProgramHost(options, onChange);

  /** Runs a lifecycle hook, and resolves to whether it succeeded. */
  const hook = (
    runtime: PodRuntime,
    c: ContainerRuntime,
    handler: LifecycleHandler,
    type: "postStart" | "preStop",
  ): Promise<boolean> => {
    const onSkipped = c.program?.createSkipRecorder(type) ?? (() => {});
    const recordEvent = (event: PodEvent): void => options.recordEvents(runtime, [event]);
    // Give a server that has just started time to listen before sending the request.
    const ready = handler.httpGet && c.program?.isRunning ? waitAtMost(c.program.whenIdle()) : undefined;
    const run = (): Promise<boolean> =>
      runHook(
        {
          kubernetesVersion,
          containers,
          clock,
          container: c,
          ip: runtime.ip ?? "",
          usesHostNetwork: usesHostNetwork.has(runtime),
          recordEvent,
          onSkipped,
        },
        handler,
      );
    const done = ready ? ready.then(run) : run();
    work.track(runtime, handler.httpGet ? done : c.program?.whenIdle());
    return done;
  };

  const stop = createStopper({ clock, work, runHook: hook, onChange, recordEvents: options.recordEvents });
  const wake = createLazyStarter(onChange);

  return {
    ...createContainerAccess({
      pods: options.pods,
      find,
      wake,
      sharesProcessNamespace: (runtime) => sharedPidPods.has(runtime),
    }),
    skippedCommands(uid, name) {
      const runtime = find(uid);
      const c = runtime && allContainers(runtime).find(({ spec }) => spec.name === name);
      return c?.program?.placeholder ? [c.program.placeholder] : logs.skipped.list(uid, name);
    },
    start(pod, runtime, c) {
      hasStartedAnyContainer = true;
      if (pod.spec?.shareProcessNamespace) sharedPidPods.add(runtime);
      if (pod.spec?.hostNetwork) usesHostNetwork.add(runtime);
      // Start the target of an ephemeral container if it was deferred, so that the ephemeral container can see its
      // processes.
      const target =
        c.role === "ephemeral" && runtime.containers.find(({ spec }) => spec.name === c.spec.targetContainerName);
      if (target) void wake(runtime, target).catch(() => {});
      return new ProgramStarter(options, { host, work, wake, onChange, usesHostNetwork }, pod, runtime, c).start();
    },
    runPostStartHook(runtime, c) {
      const { program, spec } = c;
      const handler = spec.lifecycle?.postStart;
      if (!program?.runsCommand || !handler) return;
      c.postStart = "open";
      void hook(runtime, c, handler, "postStart").then(async (succeeded) => {
        // Before reporting a failure, let the main command run until it is idle. It may still reach an unsimulated
        // program that the hook depends on, and then the failure is ignored.
        if (!succeeded && program.runsCommand) await waitAtMost(program.whenIdle());
        if (c.program !== program) return;
        if (succeeded || !program.runsCommand) delete c.postStart;
        else c.postStart = "failed";
        onChange(runtime);
      });
    },
    stop,
    startDeferred: (runtime, c) => work.track(runtime, startDeferred(c)),
    canProbe: (runtime, c, probe) => canProbe(options, runtime, c, probe),
    probe(runtime, c, probe, done, type) {
      const { program, spec } = c;
      const container = program?.ensureStarted();
      if (!program || !container) return;
      const onSkipped = program.createSkipRecorder(PROBE_FIELDS[type]);
      const isFirstProbe =
        !c.probes || Object.values(c.probes).every(({ successes, failures }) => successes + failures === 0);
      const ready = isFirstProbe ? waitAtMost(container.whenIdle(), FIRST_PROBE_WAIT_MS) : Promise.resolve();
      const answered = ready
        .then(() =>
          runProbe({ container, containers, spec, ip: runtime.ip ?? "", clock, onSkipped, kubernetesVersion }, probe),
        )
        .then((answer) => {
          done(answer);
          onChange(runtime);
        });
      work.track(runtime, probe.exec ? program?.whenIdle() : answered);
    },
    whenIdle: (runtime) => work.whenIdle(runtime),
    forget(runtime) {
      work.forget(runtime);
      for (const c of allContainers(runtime)) c.program?.end(0);
      logs.forget(runtime.uid);
    },
    stopAll() {
      // Avoid accessing `containers` if nothing has started, because the first access loads all programs.
      if (hasStartedAnyContainer) containers.checkpoint();
      for (const runtime of options.pods()) {
        for (const c of allContainers(runtime)) c.program?.end(0);
      }
      if (hasStartedAnyContainer) containers.forgetProcesses();
    },
  };
}
