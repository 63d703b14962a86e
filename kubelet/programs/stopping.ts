/** Stops the programs of containers. Source: kuberuntime_container.go killContainer. */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Clock } from "../../client/component/types.js";
import { succeedsWithin } from "../command.js";
import { hookFailedEvent, type PodEvent } from "../events.js";
import { SIGKILL_EXIT_CODE } from "../prediction.js";
import type { ContainerRuntime, PodRuntime } from "../runtime-manager/runtime.js";
import type { PodWork } from "./pod-work.js";

interface StopperOptions {
  readonly clock: Clock;
  /** Tracks the asynchronous work that is in progress for each pod. */
  readonly work: Pick<PodWork, "track">;
  /** Runs a container's hook. Resolves to false if it fails. */
  runHook(
    runtime: PodRuntime,
    container: ContainerRuntime,
    handler: LifecycleHandler,
    type: "preStop",
  ): Promise<boolean>;
  /** Called when the state of one of the pod's containers has changed. */
  onChange(runtime: PodRuntime): void;
  recordEvents(runtime: PodRuntime, events: readonly PodEvent[]): void;
}

/**
 * Whether the container's preStop hook must be executed. If the program is deferred (not started until something needs
 * it), a hook whose success is predictable is skipped.
 */
function needsPreStopRun({ program, spec }: ContainerRuntime): boolean {
  const handler = spec.lifecycle?.preStop;
  if (!program?.runsCommand || !handler) return false;
  return (
    program.isRunning ||
    handler.httpGet !== undefined ||
    (handler.exec !== undefined && !succeedsWithin(handler.exec.command ?? []))
  );
}

/** Whether the container has a program to signal or a hook to run, and is not being stopped yet. */
function needsStopping(container: ContainerRuntime): boolean {
  const { program } = container;
  if (!program?.runsCommand || program.stopping) return false;
  return program.isRunning || needsPreStopRun(container);
}

/** Starts a deferred program. Resolves when it has written its first output and handles signals. */
export function startDeferred({ program }: ContainerRuntime): Promise<void> | undefined {
  try {
    return program?.isDeferred ? program.ensureStarted()?.whenIdle() : undefined;
  } catch {
    // Ignore a failure to start. The container is being stopped anyway, and just leaves no log.
    return undefined;
  }
}

const isSidecar = (container: ContainerRuntime): boolean => container.role === "sidecar";

/**
 * Creates a deadline for the grace period, which starts at the first call to `wait`. Each `wait` resolves when its work
 * finishes or the deadline passes. `end` cancels the timer.
 */
function createGraceDeadline(clock: StopperOptions["clock"], graceMs: number) {
  let expire = (): void => {};
  const expired = new Promise<void>((resolve) => {
    expire = resolve;
  });
  let timer: unknown;
  return {
    async wait(work: Promise<unknown>): Promise<void> {
      timer ??= clock.setTimeout(expire, graceMs);
      await Promise.race([work, expired]);
    },
    end: (): void => clock.clearTimeout(timer),
  };
}

/**
 * Creates the function that stops containers: preStop hooks first, then SIGTERM. Sidecars get SIGTERM after the other
 * containers have exited, or when the grace period ends.
 */
export function createStopper({ clock, work, runHook, onChange, recordEvents }: StopperOptions) {
  /** Runs a container's preStop hook, and records an Event if it fails. */
  const runPreStop = async (runtime: PodRuntime, container: ContainerRuntime): Promise<void> => {
    const handler = container.spec.lifecycle?.preStop;
    if (!handler) return;
    const hasSucceeded = await runHook(runtime, container, handler, "preStop");
    if (!hasSucceeded) recordEvents(runtime, [hookFailedEvent(container, "PreStop")]);
  };

  /** Sends SIGTERM, and waits for the program to exit unless it ignores the signal. */
  const terminate = async (runtime: PodRuntime, container: ContainerRuntime): Promise<void> => {
    const { program } = container;
    if (!program?.stopping || container.state.kind !== "running") return;
    const { isRunning, ignoresSigterm, stopping } = program;
    if (isRunning)
      container.prediction = {
        ...container.prediction,
        stopCode: SIGKILL_EXIT_CODE,
        ...(ignoresSigterm ? { ignoresSigterm } : {}),
      };
    program.stopping = {
      ...stopping,
      isBusy: isRunning && !ignoresSigterm,
      sigtermAfterMs: clock.now() - stopping.requestedAt,
    };
    onChange(runtime);
    await program.terminate();
    program.stopping = { ...program.stopping, isBusy: false };
  };

  return (runtime: PodRuntime, containers: readonly ContainerRuntime[], graceMs: number): void => {
    // Start deferred programs before a restart, so that `kubectl logs --previous` has output.
    const startups = runtime.isStopRequested ? [] : containers.flatMap((container) => startDeferred(container) ?? []);
    if (startups.length > 0) work.track(runtime, ...startups);

    const toStop = containers.filter(needsStopping);
    if (toStop.length === 0) return;

    // The preStop hooks of all containers run in parallel.
    const requestedAt = clock.now();
    const grace = createGraceDeadline(clock, graceMs);
    const hooks = new Map<ContainerRuntime, Promise<void>>();
    for (const container of toStop) {
      if (container.program) container.program.stopping = { requestedAt, graceMs, isBusy: true };
      if (graceMs > 0 && needsPreStopRun(container)) hooks.set(container, grace.wait(runPreStop(runtime, container)));
    }

    const terminateAfterHook = async (container: ContainerRuntime): Promise<void> => {
      await hooks.get(container);
      await terminate(runtime, container);
    };
    const stopInOrder = async (): Promise<void> => {
      if (startups.length > 0) await grace.wait(Promise.all(startups));
      const regularContainers = toStop.filter((container) => !isSidecar(container));
      const sidecars = toStop.filter(isSidecar);
      const regularContainersStopped = Promise.all(regularContainers.map(terminateAfterHook));
      if (sidecars.length > 0) await grace.wait(regularContainersStopped);
      for (const container of sidecars) await grace.wait(terminateAfterHook(container));
      await regularContainersStopped;
      grace.end();
    };

    void stopInOrder();
    work.track(runtime, ...toStop.map((container) => container.program?.whenIdle()));
  };
}
