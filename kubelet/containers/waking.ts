/** Starts deferred programs, and brings them to the state that they would have if they had run all along. */
import type { Clock } from "../../client/component/types.js";
import type { RunningContainer } from "../../containers/contract/index.js";
import type { ContainerProgram } from "../pod/program.js";
import { type ContainerRecord, isAwaitingResume, type PodRecord } from "../pod/records.js";
import type { HandlerTarget } from "./handlers/target.js";
import type { PodWork } from "./pod-work.js";

export interface MissedProbe {
  /** When it would have been sent, in milliseconds. */
  readonly at: number;
  send(target: HandlerTarget): Promise<unknown>;
}

interface WakerOptions {
  readonly clock: Clock;
  readonly work: PodWork;
  takeMissedProbes(container: ContainerRecord, now: number): MissedProbe[];
  targetOf(podRecord: PodRecord, container: ContainerRecord, running: RunningContainer): HandlerTarget;
  onChange(podRecord: PodRecord): void;
}

/** Sets the time that the program and its log see, or returns them to the cluster's time. */
function backdate({ simulation, state }: ContainerProgram, time: number | undefined): void {
  simulation?.backdate(time);
  state.run?.log.backdate(time);
}

export function createWaker({ clock, work, takeMissedProbes, targetOf, onChange }: WakerOptions) {
  const catchUp = async (podRecord: PodRecord, container: ContainerRecord, program: ContainerProgram) => {
    const missed = takeMissedProbes(container, clock.now());
    const running = program.ensureStarted();
    if (!running) return;
    await running.whenIdle();
    // The missed probes of a placeholder were not predicted, but unknown.
    for (const { at, send } of program.idle ? missed : []) {
      backdate(program, at);
      await work.awaitOutcome(running, send(targetOf(podRecord, container, running)));
      await running.whenIdle("brief");
    }
    backdate(program, undefined);
  };

  const wakeOne = (podRecord: PodRecord, container: ContainerRecord, after?: Promise<unknown>): void => {
    const { program } = container;
    if (!program || program.waking || program.isRunning || program.hasExited) return;
    const start = (): Promise<void> => catchUp(podRecord, container, program);
    program.waking = (after ? after.then(start) : start()).finally(() => {
      program.waking = undefined;
      // The container was told to stop while its program was deferred.
      if (container.stop?.signalledAt !== undefined) program.terminate();
      onChange(podRecord);
    });
    work.track(podRecord, program.waking);
  };

  return async (podRecord: PodRecord, container: ContainerRecord): Promise<RunningContainer | undefined> => {
    const { program } = container;
    if (!program || isAwaitingResume(container)) return undefined;
    program.hasClients = true;
    // Once a program can act, it could take the port of a deferred server, so the pod's servers start first.
    const servers = podRecord.containers.filter((other) => other !== container && other.program?.idle?.ports.length);
    const isServer = (program.idle?.ports.length ?? 0) > 0;
    for (const server of servers) wakeOne(podRecord, server);
    const serversAwake = Promise.all(servers.map((server) => server.program?.waking));
    wakeOne(podRecord, container, isServer || servers.length === 0 ? undefined : serversAwake);
    await Promise.all([serversAwake, program.waking]);
    return program.ensureStarted();
  };
}
