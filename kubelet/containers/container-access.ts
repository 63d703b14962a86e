/** Lets code outside the kubelet's sync loop, such as exec, logs and the diagnosis, reach running containers. */

import type {
  ApiAttempt,
  ContainerLoss,
  ExternalProgram,
  NetworkAddress,
  RunningContainer,
} from "../../containers/contract/index.js";
import type { ContainerEvidence } from "../pod/evidence.js";
import type { FirstStart } from "../pod/first-start.js";
import type { RealRun } from "../pod/real-runtime.js";
import {
  allContainers,
  type ContainerRecord,
  evidenceOf,
  hasSkippedProgram,
  isRunning,
  type PodRecord,
  rootFsUsedBytes,
  serversOf,
} from "../pod/records.js";
import type { CauseFinder, RefusalEntry } from "../pod/refusals.js";
import type { SkippedCommand } from "../pod/skips.js";
import type { ConfigLookup } from "../pod/start-inputs.js";
import type { Runner } from "./runner.js";
import { nameUnfinishedWork } from "./unfinished-work.js";

export interface PodLoss {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly container: string;
  readonly loss: ContainerLoss;
}

/** Whether the real container may listen on a port on which its simulated programs do not. */
function mayListenOn(container: ContainerRecord, port: number): boolean {
  const { program, prediction, restore } = container;
  if (!program?.isSimulated || hasSkippedProgram(program) || program.waking || restore?.isWaiting) return true;
  // A deferred server has not yet reported the ports of its image that it does not serve.
  if (program.isDeferred && prediction?.ports?.includes(port)) return true;
  return prediction?.outlivesProgram === true || serversOf(container)?.mayListenOn(port) === true;
}

/** Lists a pod's TCP sockets without waking it. Undefined if the real pod may listen on `port` too. */
export function findListeners(
  runner: Runner | undefined,
  uid: string,
  port: number,
): readonly NetworkAddress[] | undefined {
  const { ip, containers = [] } = runner?.options.find(uid) ?? {};
  const running = containers.filter(isRunning);
  if (!ip || running.some((container) => mayListenOn(container, port))) return undefined;
  const listeners = runner?.options.containers.findListeners(ip);
  const deferredPorts = running.flatMap(({ program }) => (program?.isDeferred && program.idle?.ports) || []);
  return listeners && [...listeners, ...deferredPorts.map((deferred) => ({ address: ip, port: deferred }))];
}

/** `getRunner` returns undefined while the kubelet is stopped, and no container is found then. */
export function createContainerAccess(getRunner: () => Runner | undefined) {
  const pods = (): PodRecord[] => [...(getRunner()?.options.pods() ?? [])];
  const find = (uid: string): PodRecord | undefined => getRunner()?.options.find(uid);
  const findContainer = (uid: string, name: string): ContainerRecord | undefined =>
    find(uid)?.containers.find(({ spec }) => spec.name === name);
  const findAnyContainer = (uid: string, name: string): ContainerRecord | undefined =>
    findContainer(uid, name) ?? find(uid)?.ephemeralContainers.find(({ spec }) => spec.name === name);
  const podsAt = (address: string): PodRecord[] =>
    pods().filter(({ ip, sandbox }) => ip === address && sandbox?.running);
  // A connection does not start a program that waits for its turn after mockube has restarted.
  const wakeAll = (podRecord: PodRecord) =>
    podRecord.containers
      .filter(
        (container) => isRunning(container) && !(container.restore?.isWaiting && container.program?.mustStartInOrder),
      )
      .map((container) => getRunner()?.wake(podRecord, container));

  return {
    /** Starts a deferred program. Resolves to undefined if the container is not running, or has no program. */
    async container(uid: string, name: string): Promise<RunningContainer | undefined> {
      const [runner, podRecord, container] = [getRunner(), find(uid), findAnyContainer(uid, name)];
      if (!runner || !podRecord || !container || !isRunning(container)) return undefined;
      // With a shared process namespace, the container can see the other containers' processes, so start those too.
      if (runner.options.helper.podOf(podRecord).spec.shareProcessNamespace)
        await Promise.allSettled(wakeAll(podRecord));
      return runner.wake(podRecord, container);
    },
    /** Starts any deferred programs behind the IP address of a pod or node. Resolves to false if no pod has that address. */
    async wakeAddress(address: string): Promise<boolean> {
      const matching = podsAt(address);
      for (const podRecord of matching) podRecord.wasDialed = true;
      await Promise.all(matching.flatMap(wakeAll));
      return matching.length > 0;
    },
    /** Whether the kubelet has synced the pod at least once. */
    hasSynced: (uid: string): boolean => find(uid) !== undefined,
    /** Whether the pod was synced, and its programs have started again after a restart of mockube. */
    hasResumed(uid: string): boolean {
      const podRecord = find(uid);
      if (!podRecord || getRunner()?.work.has(podRecord)) return false;
      return !podRecord.containers.some(({ restore }) => restore?.isWaiting);
    },
    /** The containers of any kind whose volumes a copy or a stop could leave partly initialised. */
    listFirstStarts: (): FirstStart[] =>
      pods()
        .flatMap(allContainers)
        .flatMap(({ program }) => program?.findFirstStart() ?? []),
    /** Names the running Jobs and init containers, which run again after a copy or a stop. */
    listUnfinishedWork(isCopy: boolean): string[] {
      const { helper, clock } = getRunner()?.options ?? {};
      return helper && clock
        ? pods().flatMap((podRecord) => nameUnfinishedWork(helper.podOf(podRecord), podRecord, clock, isCopy))
        : [];
    },
    /**
     * Resolves at a point at which the processes of simulated containers can be copied: between two turns of the event
     * loop, and after a command with effects has had a moment to end. Returns nothing if no such process runs.
     */
    whenProcessesRest(): Promise<void> | undefined {
      const runner = getRunner();
      if (!runner?.host.hasStartedPrograms) return undefined;
      const working = pods()
        .flatMap(allContainers)
        .flatMap(({ program }) => (program?.simulation?.isBusy ? program : []))
        .filter(({ simulation }) => simulation?.listLosses().some(({ kind }) => kind === "command"));
      const { activity } = runner.options;
      // A skipping clock must not move meanwhile.
      activity.begin();
      return Promise.all(working.map((program) => program.whenIdle("brief")))
        .then(() => new Promise<void>((resolve) => setImmediate(resolve)))
        .finally(() => activity.end());
    },
    /** What a fork or a snapshot cannot keep of simulated containers. */
    listLosses(): PodLoss[] {
      const losses: PodLoss[] = [];
      for (const { namespace, name, containers, ephemeralContainers } of pods())
        for (const { program, spec } of containers.concat(ephemeralContainers))
          for (const loss of (program?.state.name === "running" && program.simulation?.listLosses()) || [])
            losses.push({ pod: `${namespace}/${name}`, container: spec.name, loss });
      return losses;
    },
    /** What has replaced the program of a container in its latest run, if anything. */
    externalProgramOf: (uid: string, name: string): ExternalProgram | undefined =>
      findContainer(uid, name)?.externalProgram,
    /** Undefined unless the latest run of a container had its real image. */
    realRunOf: (uid: string, name: string): RealRun | undefined => findContainer(uid, name)?.realRun,
    /** Lists the commands in a container that were skipped because they are not simulated. */
    skippedCommands(uid: string, name: string): readonly SkippedCommand[] {
      const placeholder = findAnyContainer(uid, name)?.program?.placeholder;
      return placeholder ? [placeholder] : (getRunner()?.options.logs.skipped.list(uid, name) ?? []);
    },
    /** Finds ConfigMaps and Secrets as a container read them at its start. Undefined unless it runs and uses any. */
    configAtStart(uid: string, name: string): ConfigLookup | undefined {
      const objects = findContainer(uid, name)?.program?.inputs.snapshot.objects;
      return objects && ((kind, objectName) => objects.get(`${kind}/${objectName}`));
    },
    /** What the kubelet saw of a container's probes and its last exit. */
    evidence(uid: string, name: string): (ContainerEvidence & CauseFinder) | undefined {
      const [refusals, container] = [getRunner()?.host.refusals, findContainer(uid, name)];
      return container && { ...evidenceOf(container), findCause: (run) => refusals?.findCause(container, run) };
    },
    /** Lists what a container was recently refused, oldest first. */
    refusals: (uid: string, name: string): readonly RefusalEntry[] => findContainer(uid, name)?.refusals ?? [],
    /** Takes a decision of the API server's authorizer. `uid` is that of the pod to which the token is bound. */
    onAuthorization(uid: string | undefined, request: ApiAttempt, isAllowed: boolean, auditId: string): void {
      getRunner()?.host.refusals.recordDecision(uid ? find(uid) : undefined, request, isAllowed, auditId);
    },
    findListeners: (uid: string, port: number) => findListeners(getRunner(), uid, port),
    /** Whether the real pod at an address listens on the port only if its simulated programs do. */
    isPortKnown(address: string, port: number): boolean {
      // Pods on the host network share an address.
      const matching = podsAt(address);
      return matching.length > 0 && matching.every(({ uid }) => findListeners(getRunner(), uid, port));
    },
    /** How many bytes a container has written outside of its volumes. */
    writtenBytes(uid: string, name: string): number {
      const container = findAnyContainer(uid, name);
      return container ? rootFsUsedBytes(container) : 0;
    },
    /** The running pod that has the address. */
    podAt(address: string): Pick<PodRecord, "namespace" | "name"> | undefined {
      for (const podRecord of getRunner()?.options.pods() ?? []) if (podRecord.ip === address) return podRecord;
      return undefined;
    },
  };
}

export type ContainerAccess = ReturnType<typeof createContainerAccess>;
