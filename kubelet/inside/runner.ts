/**
 * Runs the programs of the containers on all nodes. Programs that only wait start when a client looks into their
 * container.
 */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { Clock } from "../../client/component/types.js";
import { FOR_EVER, KILLED, notStartable, placeholderCourse } from "../course.js";
import type { PodEvent } from "../events.js";
import { heldImage } from "../identity.js";
import { isOfCommand, type Skip } from "../logs/skipped.js";
import { portOf } from "../ports.js";
import {
  allOf,
  type ContainerRuntime,
  isWork,
  type PodRuntime,
  PROBES,
  type Probe,
  type ProbeType,
} from "../runtime-manager/runtime.js";
import { containerModeOf } from "../told.js";
import { ask, type ProbeResult } from "./asking.js";
import { classifyContainer, hasMountBelowReadOnly, runsToCompletion } from "./classify.js";
import { runHook } from "./hooks.js";
import { atMost, PodWork } from "./pod-work.js";
import { ContainerProgram, type Keeper } from "./program.js";
import { rivalsOf } from "./rivals.js";
import { createStopper, startAsleep } from "./stopping.js";
import type { RuntimeHelper } from "./surroundings.js";
import type { ContainerAccess, InsideOptions, Recipe } from "./types.js";
import { createInside, createWaker } from "./waking.js";

interface RunnerOptions extends InsideOptions {
  readonly clock: Clock;
  readonly world: Pick<RuntimeHelper, "keep" | "podOf" | "recipeOf" | "notMounted">;
  pods(): Iterable<PodRuntime>;
  find(uid: string): PodRuntime | undefined;
  /** Programs of the pod have changed something that the kubelet must look at. */
  moved(runtime: PodRuntime): void;
  tell(runtime: PodRuntime, events: readonly PodEvent[]): void;
}

export interface Runner extends ContainerAccess {
  /** Starts the program of a container. Returns the error where that fails. */
  start(pod: Pod, runtime: PodRuntime, c: ContainerRuntime): string | undefined;
  /** Runs the container's postStart hook. */
  afterStart(runtime: PodRuntime, c: ContainerRuntime): void;
  /**
   * Stops containers: preStop hooks first, then SIGTERM, sidecars last. The kubelet kills what still runs after the
   * grace period. If the pod remains, programs that wait for a client start first, so that they leave a log.
   */
  stop(runtime: PodRuntime, containers: readonly ContainerRuntime[], graceMs: number): void;
  /** Starts a program that waits for a client, so that it leaves a log. `rest` waits for its first output. */
  startIdle(runtime: PodRuntime, c: ContainerRuntime): void;
  /** Whether the container's program answers the probe. */
  answers(runtime: PodRuntime, c: ContainerRuntime, probe: Probe): boolean;
  ask(
    runtime: PodRuntime,
    c: ContainerRuntime,
    probe: Probe,
    done: (answer: ProbeResult) => void,
    type: ProbeType,
  ): void;
  /** Resolves when all work since the last call is idle or done. Undefined: there was none. */
  rest(runtime: PodRuntime): Promise<void> | undefined;
  /** The pod is deleted. */
  forget(runtime: PodRuntime): void;
  /** Ends all programs. Their containers keep running for the next kubelet. */
  stopAll(): void;
}

/**
 * How long (real time) a first probe waits until the program is idle. A probe that comes too early would fail, and run
 * again only after its period.
 */
const FIRST_PATIENCE_MS = 5_000;

/** Whether no client waits for the container's end, as it restarts or never ends. */
const isRoutine = (pod: Pod, c: ContainerRuntime): boolean =>
  c.role !== "init" &&
  ((c.spec.restartPolicy ?? pod.spec?.restartPolicy ?? "Always") === "Always" ||
    c.course?.run?.seconds === Number.POSITIVE_INFINITY);

/** Shared by all placeholders, of which there can be thousands. */
const SKIPPED: Readonly<Record<"image" | "opaque" | "command", Skip>> = {
  image: { source: "image" },
  opaque: { source: "opaque" },
  command: { source: "command" },
};

function createKeeper(options: RunnerOptions, moved: RunnerOptions["moved"]): Keeper {
  const { containers, logs, clock, world, find } = options;
  return {
    containers,
    logs,
    recipeOf: world.recipeOf,
    record(runtime, c, skip) {
      if (isOfCommand(skip)) c.hasSkipped = true;
      logs.skipped.add(runtime.uid, c.spec.name, skip);
      options.onSkip?.(world.podOf(runtime), c.spec.name, skip);
    },
    abandoned(runtime, c) {
      const { isDeaf: _, ports: __, ...course } = c.course ?? {};
      c.course = { ...course, stopCode: 0 };
      moved(runtime);
    },
    ended(runtime, c, exitCode, reason) {
      if (find(runtime.uid) !== runtime || c.state.kind !== "running" || c.course?.outlives) return;
      const { isDeaf: _, ...course } = c.course ?? { stopCode: exitCode };
      c.course = {
        ...course,
        run: { exitCode, reason, seconds: Math.max(0, clock.now() - Date.parse(c.state.startedAt)) / 1000 },
        stopCode: exitCode,
      };
      moved(runtime);
    },
  };
}

export function createRunner(options: RunnerOptions): Runner {
  const { containers, logs, clock, world, find } = options;
  const work = new PodWork();
  const moved = (runtime: PodRuntime): void => {
    if (!work.isWatched(runtime)) options.moved(runtime);
  };
  /** Pods with `shareProcessNamespace`. */
  const isShared = new WeakSet<PodRuntime>();
  /** Pods with `hostNetwork`. */
  const isOnHost = new WeakSet<PodRuntime>();
  let hasStarted = false;

  const keeper = createKeeper(options, moved);

  const hook = (
    runtime: PodRuntime,
    c: ContainerRuntime,
    handler: LifecycleHandler,
    type: "postStart" | "preStop",
  ): Promise<boolean> => {
    const skipped = c.program?.onSkipped(type) ?? (() => {});
    const tell = (event: PodEvent): void => options.tell(runtime, [event]);
    // a server that has just started does not listen yet
    const begun = handler.httpGet && c.program?.isAwake ? atMost(c.program.rest()) : undefined;
    const run = (): Promise<boolean> =>
      runHook({ containers, clock, c, ip: runtime.ip ?? "", isOnHost: isOnHost.has(runtime), tell, skipped }, handler);
    const done = begun ? begun.then(run) : run();
    work.begin(runtime, handler.httpGet ? done : c.program?.rest());
    return done;
  };

  const isOpaque = (pod: Pod, { spec, role }: ContainerRuntime): boolean =>
    // `kubectl debug` is a user's tool, as `kubectl exec` is
    role !== "ephemeral" &&
    (containerModeOf(pod, spec) ?? options.containerMode) === "opaque" &&
    !containers.isOwn(heldImage(spec.image ?? "").full);

  const stop = createStopper({ clock, work, hook, moved, tell: options.tell });
  const wake = createWaker(moved);

  return {
    ...createInside({ pods: options.pods, find, wake, isShared: (runtime) => isShared.has(runtime) }),
    skipped(uid, name) {
      const runtime = find(uid);
      const c = runtime && allOf(runtime).find(({ spec }) => spec.name === name);
      return c?.program?.placeholder ? [c.program.placeholder] : logs.skipped.list(uid, name);
    },
    start(pod, runtime, c) {
      hasStarted = true;
      if (pod.spec?.shareProcessNamespace) isShared.add(runtime);
      if (pod.spec?.hostNetwork) isOnHost.add(runtime);
      // an ephemeral container must find the processes of the container that it targets
      const seen =
        c.role === "ephemeral" && runtime.containers.find(({ spec }) => spec.name === c.spec.targetContainerName);
      if (seen) void wake(runtime, seen).catch(() => {});
      const policy = pod.spec?.restartPolicy ?? "Always";
      const kept = world.keep(pod, c);
      const recipe = (): Recipe => world.recipeOf(runtime, c, c.spec, kept);
      const standIn = options.standInFor?.(pod, c.spec);
      const opaque = !standIn && isOpaque(pod, c);
      const isAwaited = c.role === "main" && isWork(pod);
      if (opaque) c.course = placeholderCourse(c.course, isAwaited);
      if (c.course?.fault !== undefined) return c.course.fault;
      const nature = standIn ? "acts" : opaque ? "none" : classifyContainer(containers, c, pod.spec ?? {}, recipe);
      if (c.state.kind !== "running") return undefined;
      if (c.restarts > 0) logs.skipped.clear(runtime.uid, c.spec.name);
      const placeholder =
        nature === "none" ? SKIPPED[opaque ? "opaque" : c.spec.command ? "command" : "image"] : undefined;
      // a container that keeps running needs no record on disk, and there can be thousands
      if (placeholder && (c.role === "init" || runsToCompletion(c, policy))) keeper.record(runtime, c, placeholder);
      else if (placeholder) options.onSkip?.(pod, c.spec.name, placeholder);
      const since = Date.parse(c.state.startedAt);
      // The status has whole seconds. A program that starts at once has the present time, also where its container has
      // run since before a restart.
      const startedAt = nature === "acts" || clock.now() - since < 1000 ? clock.now() : since;
      c.program = new ContainerProgram(keeper, runtime, c, {
        kept,
        startedAt,
        isRoutine: isRoutine(pod, c),
        placeholder,
        // the kubelet ends a container that is a placeholder from its start
        mustEnd: !placeholder && (c.role === "init" || isAwaited),
        standIn,
      });
      const rivals =
        nature === "none"
          ? []
          : rivalsOf(runtime, c, { containers, isOnHost: isOnHost.has(runtime), pods: options.pods });
      const woken = rivals.map(([other, rival]) => wake(other, rival));
      // the first one gets the port
      if (woken.length > 0)
        work.begin(
          runtime,
          Promise.allSettled(woken).then(() => (nature === "waits" ? wake(runtime, c).catch(() => {}) : undefined)),
        );
      const isIdle = nature === "waits" || (nature === "none" && !runsToCompletion(c, policy));
      if (isIdle && !hasMountBelowReadOnly(pod.spec, c.spec)) return undefined;
      try {
        c.program.start();
      } catch (error) {
        delete c.program;
        const { code, place, message } = error as { code?: string; place?: string; message: string };
        if (place !== undefined) return world.notMounted(pod, c, place, message);
        const { command, args } = recipe();
        return notStartable(command?.[0] ?? args?.[0] ?? "", code);
      }
      if (nature === "acts") c.course = { ...c.course, run: FOR_EVER, stopCode: KILLED };
      // a client attaches when it sees the container running, so that a program that ends at once must be reported as
      // ended
      work.begin(runtime, c.spec.stdin ? c.program.over() : c.program.rest());
      // on a busy machine the program may not listen yet when the kubelet looks at the pod, so the kubelet looks again
      if (Object.values(PROBES).some((type) => c.spec[type])) void c.program.rest().then(() => moved(runtime));
      return undefined;
    },
    afterStart(runtime, c) {
      const { program, spec } = c;
      const handler = spec.lifecycle?.postStart;
      if (!program?.isOurs || !handler) return;
      c.postStart = "open";
      void hook(runtime, c, handler, "postStart").then(async (isWell) => {
        // the command may be about to reach a program that mockube lacks, and that the hook needs
        if (!isWell && program.isOurs) await atMost(program.rest());
        if (c.program !== program) return;
        if (isWell || !program.isOurs) delete c.postStart;
        else c.postStart = "failed";
        moved(runtime);
      });
    },
    stop,
    startIdle: (runtime, c) => work.begin(runtime, startAsleep(c)),
    answers(runtime, { program, spec }, probe) {
      // a container that stops for a restart is not probed; one whose pod is deleted still has its readiness probe
      if (!program?.isOurs || !program.isAwake || (program.stopping && !runtime.killed)) return false;
      if (probe.exec) return true;
      const hasPort = probe.grpc !== undefined || portOf(spec, probe) !== undefined;
      // a program that mockube lacks might listen on the port
      const isKnown =
        program.standIn !== undefined ||
        runtime.containers.every((c) => c.state.kind !== "running" || c.program?.hasSkippedProgram === false);
      return hasPort && isKnown && runtime.ip !== undefined && containers.listens(runtime.ip);
    },
    ask(runtime, c, probe, done, type) {
      const { program, spec } = c;
      const container = program?.wake();
      if (!program || !container) return;
      const skipped = program.onSkipped(PROBES[type]);
      const isFirst =
        !c.probes || Object.values(c.probes).every(({ successes, failures }) => successes + failures === 0);
      const begun = isFirst ? atMost(container.rest(), FIRST_PATIENCE_MS) : Promise.resolve();
      const answered = begun
        .then(() => ask({ container, containers, spec, ip: runtime.ip ?? "", clock, skipped }, probe))
        .then((answer) => {
          done(answer);
          moved(runtime);
        });
      work.begin(runtime, probe.exec ? program?.rest() : answered);
    },
    rest: (runtime) => work.rest(runtime),
    forget(runtime) {
      work.forget(runtime);
      for (const c of allOf(runtime)) c.program?.end(0);
      logs.forget(runtime.uid);
    },
    stopAll() {
      for (const runtime of options.pods()) for (const c of allOf(runtime)) c.program?.end(0);
      // the first use of `containers` loads all programs
      if (hasStarted) containers.forgetProcesses();
    },
  };
}
