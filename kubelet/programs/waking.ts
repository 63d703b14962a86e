/** Starts deferred programs, and brings them to the state that they would have if they had run all along. */
import type { Clock } from "../../client/component/types.js";
import type { RunningContainer } from "../../simulation/container.js";
import { takeUnsentProbes } from "../prober/worker.js";
import { type ContainerRuntime, isAwaitingResume, type PodRuntime, type Probe } from "../runtime-manager/records.js";
import type { PodWork } from "./pod-work.js";
import type { ContainerProgram } from "./program.js";

interface WakerOptions {
  readonly clock: Clock;
  readonly work: PodWork;
  /** Sends a probe to a program that has started. */
  sendProbe(
    runtime: PodRuntime,
    container: ContainerRuntime,
    running: RunningContainer,
    probe: Probe,
  ): Promise<unknown>;
  onChange(runtime: PodRuntime): void;
}

/** Creates the function that wakes a container. It resolves to undefined if the program has ended or cannot start. */
export function createWaker({ clock, work, sendProbe, onChange }: WakerOptions) {
  const catchUp = async (runtime: PodRuntime, container: ContainerRuntime, program: ContainerProgram) => {
    const unsent = takeUnsentProbes(container, clock.now());
    const running = program.ensureStarted();
    if (!running) return;
    await running.whenIdle();
    // The unsent probes of a placeholder were not predicted, but unknown.
    for (const { probe, at } of program.idle ? unsent : []) {
      program.backdate(at);
      await work.awaitOutcome(running, sendProbe(runtime, container, running, probe));
      await running.whenIdle("brief");
    }
    program.backdate(undefined);
  };

  const wakeOne = (runtime: PodRuntime, container: ContainerRuntime, after?: Promise<unknown>): void => {
    const { program } = container;
    if (!program || program.isWaking || program.isRunning || program.hasExited) return;
    const start = (): Promise<void> => catchUp(runtime, container, program);
    program.waking = (after ? after.then(start) : start()).finally(() => {
      program.waking = undefined;
      // The container was told to stop while its program was deferred.
      if (container.stop?.signalledAt !== undefined) program.terminate();
      onChange(runtime);
    });
    work.track(runtime, program.waking);
  };

  return async (runtime: PodRuntime, container: ContainerRuntime): Promise<RunningContainer | undefined> => {
    const { program } = container;
    if (!program || isAwaitingResume(container)) return undefined;
    program.hasClients = true;
    // Once a program can act, it could take the port of a deferred server, so the pod's servers start first.
    const servers = runtime.containers.filter((other) => other !== container && other.program?.idle?.ports.length);
    const isServer = (program.idle?.ports.length ?? 0) > 0;
    for (const server of servers) wakeOne(runtime, server);
    const serversAwake = Promise.all(servers.map((server) => server.program?.waking));
    wakeOne(runtime, container, isServer || servers.length === 0 ? undefined : serversAwake);
    await Promise.all([serversAwake, program.waking]);
    return program.ensureStarted();
  };
}
