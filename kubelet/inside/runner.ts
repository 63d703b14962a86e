/**
 * Runs the programs of the containers on all nodes. Programs that only wait start when a client looks into their
 * container.
 */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { Clock } from "../../client/component/types.js";
import { FOR_EVER, KILLED, notStartable } from "../course.js";
import type { PodEvent } from "../events.js";
import { portOf } from "../ports.js";
import { allOf, type ContainerRuntime, type PodRuntime, PROBES, type Probe } from "../runtime-manager/runtime.js";
import { ask, type ProbeResult } from "./asking.js";
import { classifyContainer, foreignFolders, runsToCompletion } from "./classify.js";
import { runHook } from "./hooks.js";
import { atMost, PodWork } from "./pod-work.js";
import { ContainerProgram, type Keeper } from "./program.js";
import { rivalsOf } from "./rivals.js";
import { createStopper } from "./stopping.js";
import type { RuntimeHelper } from "./surroundings.js";
import type { ContainerAccess, InsideOptions, Recipe } from "./types.js";
import { createInside, createWaker } from "./waking.js";

interface RunnerOptions extends InsideOptions {
  readonly clock: Clock;
  readonly world: Pick<RuntimeHelper, "keep" | "recipeOf" | "notMounted">;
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
  /** Whether the container's program answers the probe. */
  answers(runtime: PodRuntime, c: ContainerRuntime, probe: Probe): boolean;
  ask(runtime: PodRuntime, c: ContainerRuntime, probe: Probe, done: (answer: ProbeResult) => void): void;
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

  const keeper: Keeper = {
    containers,
    logs,
    recipeOf: world.recipeOf,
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

  const hook = (runtime: PodRuntime, c: ContainerRuntime, handler: LifecycleHandler): Promise<boolean> => {
    const tell = (event: PodEvent): void => options.tell(runtime, [event]);
    // a server that has just started does not listen yet
    const begun = handler.httpGet && c.program?.isAwake ? atMost(c.program.rest()) : undefined;
    const run = (): Promise<boolean> =>
      runHook({ containers, clock, c, ip: runtime.ip ?? "", isOnHost: isOnHost.has(runtime), tell }, handler);
    const done = begun ? begun.then(run) : run();
    work.begin(runtime, handler.httpGet ? done : c.program?.rest());
    return done;
  };

  const isSimulated = (pod: Pod, runtime: PodRuntime, c: ContainerRuntime): boolean =>
    classifyContainer(containers, c, pod.spec, () => world.recipeOf(runtime, c, c.spec, world.keep(pod, c))) === "none";

  const stop = createStopper({ clock, work, hook, moved, tell: options.tell });
  const wake = createWaker(moved);

  return {
    ...createInside({ pods: options.pods, find, wake, isShared: (runtime) => isShared.has(runtime) }),
    skipped(uid, name) {
      const runtime = find(uid);
      const c = runtime && allOf(runtime).find(({ spec }) => spec.name === name);
      return c?.program?.isOurs === false ? [{ source: "image" }] : logs.skipped.list(uid, name);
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
      const foreign = foreignFolders(pod.spec ?? {}, runtime, c.spec, (init) => isSimulated(pod, runtime, init));
      const nature = standIn ? "acts" : classifyContainer(containers, c, pod.spec ?? {}, recipe, foreign);
      if (c.state.kind !== "running") return undefined;
      if (c.restarts > 0) logs.skipped.clear(runtime.uid, c.spec.name);
      // a container that keeps running needs no record, and there can be thousands
      if (nature === "none" && (c.role === "init" || runsToCompletion(c, policy)))
        logs.skipped.add(runtime.uid, c.spec.name, { source: "image" });
      if (nature === "none") options.onSkip?.(pod, c.spec.name, { source: "image" });
      const since = Date.parse(c.state.startedAt);
      // The status has whole seconds. A program that starts at once has the present time, also where its container has
      // run since before a restart.
      const startedAt = nature === "acts" || clock.now() - since < 1000 ? clock.now() : since;
      c.program = new ContainerProgram(keeper, runtime, c, {
        kept,
        startedAt,
        isRoutine: isRoutine(pod, c),
        isOurs: nature !== "none",
        standIn,
        foreign,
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
      if (nature === "waits" || (nature === "none" && !runsToCompletion(c, policy))) return undefined;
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
      void hook(runtime, c, handler).then((isWell) => {
        if (c.program !== program) return;
        if (isWell) delete c.postStart;
        else c.postStart = "failed";
        moved(runtime);
      });
    },
    stop,
    answers(runtime, { program, spec }, probe) {
      // a container that stops for a restart is not probed; one whose pod is deleted still has its readiness probe
      if (!program?.isOurs || !program.isAwake || (program.stopping && !runtime.killed)) return false;
      if (probe.exec) return true;
      const hasPort = probe.grpc !== undefined || portOf(spec, probe) !== undefined;
      // a program that mockube lacks might listen on the port
      const isKnown =
        program.standIn !== undefined ||
        runtime.containers.every((c) => c.state.kind !== "running" || c.program?.isOurs);
      return hasPort && isKnown && runtime.ip !== undefined && containers.listens(runtime.ip);
    },
    ask(runtime, c, probe, done) {
      const { program, spec } = c;
      const container = program?.wake();
      if (!container) return;
      const isFirst =
        !c.probes || Object.values(c.probes).every(({ successes, failures }) => successes + failures === 0);
      const begun = isFirst ? atMost(container.rest(), FIRST_PATIENCE_MS) : Promise.resolve();
      const answered = begun
        .then(() => ask({ container, containers, spec, ip: runtime.ip ?? "", clock }, probe))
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
