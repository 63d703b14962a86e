/** Stops the programs of containers. Source: kuberuntime_container.go killContainer. */

import type { LifecycleHandler } from "../../api/kinds/schema/api/core.v1.js";
import type { Clock } from "../../client/component/types.js";
import { succeedsWithin } from "../command.js";
import { hookFailedEvent, type PodEvent } from "../events.js";
import { KILLED } from "../prediction.js";
import type { ContainerRuntime, PodRuntime } from "../runtime-manager/runtime.js";
import type { PodWork } from "./pod-work.js";

interface StopperOptions {
  readonly clock: Clock;
  readonly work: Pick<PodWork, "begin">;
  /** Runs a container's hook. Resolves to false if it fails. */
  hook(runtime: PodRuntime, c: ContainerRuntime, handler: LifecycleHandler, type: "preStop"): Promise<boolean>;
  onChange(runtime: PodRuntime): void;
  recordEvents(runtime: PodRuntime, events: readonly PodEvent[]): void;
}

/** Whether the container has a preStop hook that must really run. */
function hasHook({ program, spec }: ContainerRuntime): boolean {
  const handler = spec.lifecycle?.preStop;
  if (!program?.runsCommand || !handler) return false;
  return (
    program.isRunning ||
    handler.httpGet !== undefined ||
    (handler.exec !== undefined && !succeedsWithin(handler.exec.command ?? []))
  );
}

/** Starts a deferred program. Resolves when it has written its first output and handles signals. */
export function startDeferred({ program }: ContainerRuntime): Promise<void> | undefined {
  try {
    return program?.isDeferred ? program.ensureStarted()?.whenIdle() : undefined;
  } catch {
    // the container ends without a log
    return undefined;
  }
}

const isSidecar = (c: ContainerRuntime): boolean => c.role === "sidecar";

/** Creates a shared deadline: `wait` resolves when its work is done or the grace period ends. */
function withinGrace(clock: StopperOptions["clock"], graceMs: number) {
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
export function createStopper({ clock, work, hook, onChange, recordEvents }: StopperOptions) {
  /** Runs a container's preStop hook. A hook that only waits needs no program. */
  const runPreStop = async (runtime: PodRuntime, c: ContainerRuntime): Promise<void> => {
    const handler = c.spec.lifecycle?.preStop;
    if (handler && !(await hook(runtime, c, handler, "preStop")))
      recordEvents(runtime, [hookFailedEvent(c, "PreStop")]);
  };

  const terminate = async (runtime: PodRuntime, c: ContainerRuntime): Promise<void> => {
    const { program } = c;
    if (!program?.stopping || c.state.kind !== "running") return;
    const { isRunning: isAwake, ignoresSigterm, stopping } = program;
    if (isAwake) c.prediction = { ...c.prediction, stopCode: KILLED, ...(ignoresSigterm ? { ignoresSigterm } : {}) };
    program.stopping = { ...stopping, isBusy: isAwake && !ignoresSigterm, termMs: clock.now() - stopping.since };
    onChange(runtime);
    await program.terminate();
    program.stopping = { ...program.stopping, isBusy: false };
  };

  return (runtime: PodRuntime, containers: readonly ContainerRuntime[], graceMs: number): void => {
    // Start deferred programs before a restart, so that `kubectl logs --previous` has output.
    const starts = runtime.killed ? [] : containers.flatMap((c) => startDeferred(c) ?? []);
    if (starts.length > 0) work.begin(runtime, ...starts);
    const toStop = containers.filter(
      (c) => c.program?.runsCommand && !c.program.stopping && (c.program.isRunning || hasHook(c)),
    );
    if (toStop.length === 0) return;
    const since = clock.now();
    const grace = withinGrace(clock, graceMs);
    const hooks = new Map<ContainerRuntime, Promise<void>>();
    for (const c of toStop) {
      if (c.program) c.program.stopping = { since, graceMs, isBusy: true };
      if (graceMs > 0 && hasHook(c)) hooks.set(c, grace.wait(runPreStop(runtime, c)));
    }
    const terminateAfterHook = async (c: ContainerRuntime): Promise<void> => {
      await hooks.get(c);
      await terminate(runtime, c);
    };
    const stopInOrder = async (): Promise<void> => {
      if (starts.length > 0) await grace.wait(Promise.all(starts));
      const [regularContainers, sidecars] = [toStop.filter((c) => !isSidecar(c)), toStop.filter(isSidecar)];
      const ended = Promise.all(regularContainers.map(terminateAfterHook));
      if (sidecars.length > 0) await grace.wait(ended);
      for (const c of sidecars) await grace.wait(terminateAfterHook(c));
      await ended;
      grace.end();
    };
    void stopInOrder();
    work.begin(runtime, ...toStop.map((c) => c.program?.whenIdle()));
  };
}
