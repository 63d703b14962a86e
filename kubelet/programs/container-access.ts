/**
 * Gives API clients and other containers access to a container. Many programs start lazily, so each access first
 * "wakes" (starts) the program.
 */
import type { RunningContainer } from "../../containers/container.js";
import { allContainers, type ContainerRuntime, type PodRuntime } from "../runtime-manager/runtime.js";
import { waitAtMost } from "./pod-work.js";
import type { ContainerProgram } from "./program.js";
import type { ContainerAccess } from "./types.js";

/**
 * Creates a function that starts a container's program on first use. After the start, it calls `onChange` for the pod,
 * because the pod's probes can now reach the program.
 */
export function createLazyStarter(onChange: (runtime: PodRuntime) => void) {
  /** Programs that are starting, so that concurrent clients wait for the same start. */
  const starting = new Map<ContainerProgram, Promise<void>>();
  return async (runtime: PodRuntime, { program }: ContainerRuntime): Promise<RunningContainer | undefined> => {
    const wasRunning = program?.isRunning;
    const container = program?.ensureStarted();
    if (!program || !container) return undefined;
    const finishStart = async (): Promise<void> => {
      await waitAtMost(container.whenIdle());
      starting.delete(program);
      onChange(runtime);
    };
    if (!wasRunning) starting.set(program, finishStart());
    await starting.get(program);
    return container;
  };
}

interface ContainerAccessDeps {
  pods(): Iterable<PodRuntime>;
  find(uid: string): PodRuntime | undefined;
  /** Starts a container's program, unless it is already running. */
  readonly wake: ReturnType<typeof createLazyStarter>;
  /** Whether the pod has `shareProcessNamespace`. */
  sharesProcessNamespace(runtime: PodRuntime): boolean;
}

export function createContainerAccess({
  pods,
  find,
  wake,
  sharesProcessNamespace,
}: ContainerAccessDeps): Omit<ContainerAccess, "skippedCommands"> {
  const wakeAll = (runtime: PodRuntime) =>
    runtime.containers.map((container) => container.state.kind === "running" && wake(runtime, container));
  return {
    async container(uid, name) {
      const runtime = find(uid);
      const container =
        runtime &&
        allContainers(runtime).find((candidate) => candidate.spec.name === name && candidate.state.kind === "running");
      if (!container) return undefined;
      // With a shared process namespace, the container can see the other containers' processes, so start those too.
      if (sharesProcessNamespace(runtime)) await Promise.allSettled(wakeAll(runtime));
      return wake(runtime, container);
    },
    hasSynced: (uid) => find(uid) !== undefined,
    writtenBytes(uid, name) {
      const runtime = find(uid);
      const container = runtime && allContainers(runtime).find(({ spec }) => spec.name === name);
      return container?.program?.rootFsUsedBytes ?? 0;
    },
    podAt(address) {
      for (const runtime of pods()) if (runtime.ip === address) return runtime;
      return undefined;
    },
    async wakeAddress(address) {
      const matching = [...pods()].filter((runtime) => runtime.ip === address && runtime.sandbox?.running);
      await Promise.all(matching.flatMap(wakeAll));
      return matching.length > 0;
    },
  };
}
