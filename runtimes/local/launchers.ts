/**
 * Pauses and stops the local processes of all launchers of a cluster. There is a launcher for each mapped image, and
 * for each `mockube run`.
 */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { baseNameOf } from "../../api/machinery/image-reference.js";
import { DATABASES } from "../../containers/databases/index.js";
import type { KilledContainer } from "../common/shutdown.js";
import { Hibernation, type HibernationTerms, hasStoppableServer } from "./hibernation.js";
import { LAUNCHER_TIMEOUT_MS, type LauncherLink, waitForLauncher } from "./link.js";
import type { RunContainer, SaveFailure } from "./messages.js";
import { StoppingProcess } from "./stopping-process.js";

interface LauncherTerms {
  /** What the launcher runs, such as `image shop`. */
  readonly subject: string;
  /** The namespace of a workload. The containers of a mapped image name their own. */
  readonly namespace?: string;
  /**
   * Whether a fork or snapshot continues if this launcher fails to pause. The user may have suspended `mockube run`, and a
   * fork simulates its workload anyway.
   */
  readonly isPauseOptional: boolean;
  /** Set if it runs a server, which may have acknowledged writes that are not yet in its volumes. */
  readonly hasServers?: boolean | undefined;
  /** Set if its processes can be reached only through the cluster, so that it knows when they are needed. */
  readonly canHibernate?: boolean;
}

const listWritableVolumes = ({ mounts }: RunContainer): string[] =>
  mounts.flatMap((mount) => (mount.kind === "folder" && !mount.readOnly ? mount.folder : []));
const podNameOf = ({ image, pod }: RunContainer, namespace?: string): string =>
  `${image?.namespace ?? namespace}/${pod}`;
export const isWriter = (container: RunContainer): boolean => listWritableVolumes(container).length > 0;

const REDIS_IMAGES = new Set(DATABASES.filter(({ isInMemory }) => isInMemory).map(({ image }) => image.split("/")[1]));
const maySaveKeys = (container: RunContainer): boolean =>
  isWriter(container) &&
  container.image !== undefined &&
  REDIS_IMAGES.has(container.image.database?.split("/")[1] ?? baseNameOf(container.image.reference));

/** The local processes of a cluster whose kubelets have stopped. */
export interface StoppingProcesses {
  /** Those that get their pod's grace period. */
  listHandedOver(): StoppingProcess[];
  /** Call this once those have exited or been killed. Resolves when no process is left, to the others that were killed. */
  whenExited(): Promise<KilledContainer[]>;
}

export class Launchers {
  /** Whether a local process has had a stored volume. */
  hasUsedVolumes = false;
  private readonly links = new Map<LauncherLink, LauncherTerms>();
  /** The volumes of processes whose launcher has gone. Their watchdogs may still be stopping them. */
  private readonly abandonedVolumes = new Set<string>();
  /** Adds a launcher to the current pause. */
  private joinPause: ((link: LauncherLink) => unknown) | undefined;

  private hibernation: Hibernation | undefined;

  /** `onVolumeUse` is called before a process with a stored volume starts. */
  constructor(private readonly onVolumeUse: () => void) {}

  add(link: LauncherLink, terms: LauncherTerms): void {
    for (const other of this.links.keys()) if (other.isClosed) this.links.delete(other);
    this.links.set(link, terms);
    link.onStartWithVolumes = () => {
      this.hasUsedVolumes = true;
      this.onVolumeUse();
      this.joinPause?.(link);
    };
    link.onAbandoned = (containers) => {
      for (const volume of containers.flatMap(listWritableVolumes)) this.abandonedVolumes.add(volume);
    };
  }

  /** Returns the subjects of the attached launchers that replace a container of a workload. */
  listWorkloads(): string[] {
    return [...this.links].flatMap(([link, { subject, namespace }]) => (namespace && !link.isClosed ? subject : []));
  }

  /**
   * Keeps exits from the kubelets while the cluster stops. The signal that stops it may have reached all processes, and a
   * pod must not complete because of that. `pods` lists the pods that have such an exit, as `namespace/name`.
   */
  holdExits(): { readonly pods: ReadonlySet<string>; release(): void } {
    const links = [...this.links];
    const pods = new Set<string>();
    const reports: (() => void)[] = [];
    for (const [link, { namespace }] of links)
      link.holdExit = (container, report) => {
        pods.add(podNameOf(container, namespace));
        reports.push(report);
      };
    return {
      pods,
      release() {
        for (const [link] of links) link.holdExit = undefined;
        for (const report of reports.splice(0)) report();
      },
    };
  }

  private listPods(isSelected: (container: RunContainer) => boolean): string[] {
    return [...this.links].flatMap(([link, { namespace }]) =>
      link.containers.filter(isSelected).map((container) => podNameOf(container, namespace)),
    );
  }

  /** The pods for which the graceful stop of a saved cluster would wait, as `namespace/name`. */
  listWriters(): string[] {
    return this.listPods(isWriter);
  }

  /** The pods that `saveBeforeStop` would ask. */
  listSavers(): string[] {
    return this.listPods(maySaveKeys);
  }

  /** Has each Redis and Valkey save its keys, however long that takes. Resolves to those that have not. */
  async saveBeforeStop(): Promise<(SaveFailure & { readonly pod: string })[]> {
    const saves = [...this.links].map(async ([link, { namespace }]) => {
      const failures = await link.saveData(maySaveKeys, { isFinal: true });
      return failures.map(({ container, ...failure }) => ({ ...failure, pod: podNameOf(container, namespace) }));
    });
    return (await Promise.all(saves)).flat();
  }

  /**
   * Call this as the kubelets stop. With `isGraceful`, they hand over the processes with a writable volume. Any other has
   * two seconds from the end of its container.
   */
  beginStop({ isGraceful }: { readonly isGraceful: boolean }): StoppingProcesses {
    this.hibernation?.abandon();
    const links = [...this.links];
    const handedOver = new Map<RunContainer, StoppingProcess>();
    for (const [link, { namespace }] of isGraceful ? links : [])
      link.takeOver = (container, process) => {
        if (isWriter(container))
          handedOver.set(container, new StoppingProcess(podNameOf(container, namespace), link, process));
        return handedOver.has(container);
      };

    const exits = links.flatMap(([link, { namespace }]) =>
      link.listExits().map((exit) => ({ ...exit, podName: podNameOf(exit.container, namespace) })),
    );
    const findKill = async ({ container, exited, podName }: (typeof exits)[number]): Promise<KilledContainer[]> => {
      const stopping = handedOver.get(container);
      if (stopping?.isOutOfReach) return [];
      const isKilled = (await waitForLauncher(exited)) && (await exited) === SIGKILL_EXIT_CODE;
      if (!isKilled || stopping?.hasExpectedKill) return [];
      if (isGraceful && !isWriter(container)) return [{ podName, hasData: false, cause: "noVolume" }];
      return [{ podName, hasData: isWriter(container), cause: stopping ? "outside" : "cutShort" }];
    };
    return {
      listHandedOver: () => [...handedOver.values()],
      async whenExited() {
        for (const [link] of links) link.takeOver = undefined;
        return (await Promise.all(exits.map(findKill))).flat();
      },
    };
  }

  /** Call this after `whenExited`, before the volumes are replaced. It rejects if a process could still write to them. */
  async ensureNoWriters(): Promise<void> {
    for (const [link, { subject }] of this.links)
      if (link.containers.some(isWriter))
        throw new Error(`the processes of ${subject} did not end within ${LAUNCHER_TIMEOUT_MS / 1000} seconds`);
    if (this.abandonedVolumes.size === 0) return;
    const { waitForAbandonedProcesses } = await import("./watchdog.js");
    await waitForAbandonedProcesses([...this.abandonedVolumes]);
    this.abandonedVolumes.clear();
  }

  private get hibernatingLinks(): LauncherLink[] {
    return [...this.links].flatMap(([link, { canHibernate }]) => (canHibernate ? link : []));
  }

  /** Whether `hibernate` would stop a server. */
  get needsHibernation(): boolean {
    const processes = this.hibernatingLinks.flatMap((link) => [...link.linkedProcesses]);
    return !this.hibernation && processes.some(hasStoppableServer);
  }

  /** The caller must hold the lock of `terms`. */
  async hibernate(terms: HibernationTerms): Promise<void> {
    const onEnd = (): void => {
      this.hibernation = undefined;
      terms.onEnd();
    };
    this.hibernation = new Hibernation(this.hibernatingLinks, { ...terms, onEnd });
    await this.hibernation.begin();
  }

  /** Ends a hibernation, if there is one. */
  readonly wake = (): void => this.hibernation?.wake();

  private async saveData(notify: (notice: string) => void): Promise<void> {
    const links = [...this.links].flatMap(([link, { hasServers }]) =>
      hasServers && link.processCount > 0 ? link : [],
    );
    const failures = await Promise.all(links.map((link) => link.saveData(maySaveKeys, { isFinal: false })));
    for (const { container, reason } of failures.flat())
      notify(
        `pod ${container.pod} could not save its data (${reason}), so a copy lacks the writes since its last save, and any role or setting that has changed`,
      );
  }

  /**
   * Suspends the processes with a volume in `folder`, and keeps others from starting there. Returns the function that
   * continues them. Pauses must not overlap.
   */
  async pause(folder: string, isWholeCluster: boolean, notify: (notice: string) => void): Promise<() => void> {
    // Like a real storage driver, a VolumeSnapshot takes the files as they are.
    if (isWholeCluster) await this.saveData(notify);
    const pauses = new Map<LauncherLink, ReturnType<LauncherLink["pause"]>>();
    const join = (link: LauncherLink) => {
      return pauses.getOrInsertComputed(link, () => link.pause(folder));
    };
    const resume = (): void => {
      this.joinPause = undefined;
      for (const pause of pauses.values()) pause.resume();
    };
    this.joinPause = join;

    const waiting = [...this.links].map(async ([link, { subject, isPauseOptional }]) => {
      if (link.isClosed || !link.usesFolder(folder)) return;
      const { paused } = join(link);
      const hasReplied = await waitForLauncher(paused);
      const timeout = `did not pause within ${LAUNCHER_TIMEOUT_MS / 1000} seconds`;
      if (!hasReplied && !(isPauseOptional && isWholeCluster))
        throw new Error(`the processes of ${subject} ${timeout}`);
      const problem = hasReplied ? await paused : timeout;
      if (problem)
        notify(`the processes of ${subject} ${problem}, so a copy of their volumes may not show one instant`);
    });
    await Promise.all(waiting).catch((error: unknown) => {
      resume();
      throw error;
    });
    return resume;
  }
}
