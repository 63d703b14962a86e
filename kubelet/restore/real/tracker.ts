/**
 * Follows the pods of a cluster with real images on their way back, after a fork, a restore or a restart. It works in real
 * time, as their processes do, so its limits also hold on a manual clock.
 */
import { keyOf, type Pod } from "../../../client/api.js";
import type { Informer } from "../../../client/client.js";
import { isAddon } from "../../../client/helpers/addons.js";
import { isPodActive, isPodReady } from "../../../client/helpers/pod-util.js";
import type { Folders } from "../../folders/index.js";
import type { PodEvent } from "../../pod/events.js";
import { type ContainerRecord, isRunning, type PodRecord } from "../../pod/records.js";
import { formatPods, wasPodReady } from "./condition.js";
import type { EndedRun } from "./failures.js";
import {
  type AwaitedState,
  estimatePrerequisites,
  initEndedAt,
  listAwaited,
  type OrderedPod,
  type ReturningPod,
  withoutDependents,
  workloadOf,
} from "./order.js";
import { readPrerequisites, writePrerequisites } from "./prerequisites-file.js";

/** How long others wait for a pod, from the end of its own wait. docs/real-images.md states it. */
const RETURN_LIMIT_MS = 60_000;
const POLL_MS = 50;
/** A shorter wait gets no Event. */
const QUIET_WAIT_MS = 1000;

interface RealRestoreOptions {
  readonly pods: Pick<Informer<Pod>, "get" | "list">;
  readonly folders: Folders;
  hasRealContainer(pod: Pod): boolean;
  isNodeOnline(name: string): boolean;
  find(uid: string): PodRecord | undefined;
  onChange(podRecord: PodRecord): void;
  recordEvents(podRecord: PodRecord, events: readonly PodEvent[]): void;
}

interface ExpectedPod {
  readonly pod: Pod;
  readonly workload: string;
  /** When it stopped waiting for other pods. */
  startedAt: number;
  isPulling?: boolean;
}

const isOverdue = ({ startedAt }: ExpectedPod, now: number): boolean => now - startedAt >= RETURN_LIMIT_MS;

const servers = ({ containers }: PodRecord): ContainerRecord[] => containers.filter(({ role }) => role !== "init");

/** A container that has stayed ready in the status counts only once its new process has confirmed that. */
const isConfirmedReady = ({ ready, restore, postStart, program, spec, probes }: ContainerRecord): boolean =>
  ready &&
  !restore?.isWaiting &&
  !postStart &&
  !program?.isLaunching &&
  (!spec.readinessProbe || !!probes?.readiness?.hasPassed);

function isListening({ realRun, program }: ContainerRecord): boolean {
  if (realRun) return !!program?.realContainer?.listSockets()?.length;
  return !!program?.firstListen || !!program?.idle?.ports.length;
}

/** A deferred program answers at once, so no other pod can start too early for it. */
const needsTime = (podRecord: PodRecord): boolean => servers(podRecord).some(({ program }) => !program?.isDeferrable);

/** Returns whether the pod lacks an image. Once it has that, it gets the whole limit again. */
function updatePulling(expected: ExpectedPod, podRecord: PodRecord | undefined, now: number): boolean {
  const isPulling = podRecord?.containers.some(({ restore }) => restore?.attempts?.needsPull) === true;
  if (expected.isPulling && !isPulling) expected.startedAt = now;
  expected.isPulling = isPulling;
  return isPulling;
}

export class RealRestore {
  /** The pods that were ready, and have not come back. By UID, as are the others. */
  private readonly expected = new Map<string, ExpectedPod>();
  private readonly orders = new Map<string, OrderedPod>();
  /** The pods whose prerequisites were estimated. */
  private readonly unrecorded = new Set<string>();
  /** The pods that wait for others, with the message of their last Event about that. */
  private readonly waiting = new Map<string, string | undefined>();
  /** The latest time at which each pod that needs time was not back yet. */
  private readonly absentAt = new Map<string, number>();
  private readonly retries = new Set<NodeJS.Timeout>();
  private readonly startedAt = performance.now();
  private lastReturnAt = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: RealRestoreOptions) {
    const { pods, folders, hasRealContainer } = options;
    const active = pods.list().filter(isPodActive);
    const formerlyReady = active.filter(wasPodReady);
    for (const pod of formerlyReady)
      this.expected.set(pod.metadata.uid ?? "", { pod, workload: workloadOf(pod), startedAt: this.startedAt });

    const initialized = active.filter((pod) => initEndedAt(pod) > 0 && hasRealContainer(pod));
    for (const pod of initialized.sort((a, b) => initEndedAt(a) - initEndedAt(b))) {
      const { uid = "" } = pod.metadata;
      const recorded = readPrerequisites(folders, uid);
      if (!recorded) this.unrecorded.add(uid);
      this.setOrder(pod, recorded ?? estimatePrerequisites(pod, formerlyReady));
      this.waiting.set(uid, undefined);
    }
    if (this.expected.size + this.waiting.size > 0) this.timer = setInterval(() => this.poll(), POLL_MS).unref();
  }

  private setOrder(pod: Pod, candidates: OrderedPod["prerequisites"]): OrderedPod["prerequisites"] {
    const workload = workloadOf(pod);
    const prerequisites = withoutDependents({ workload, prerequisites: candidates }, [...this.orders.values()]);
    this.orders.set(pod.metadata.uid ?? "", { workload, prerequisites });
    return prerequisites;
  }

  /** Call it for each record that was recovered from a status. */
  adopt(podRecord: PodRecord): void {
    const { uid } = podRecord;
    if (this.expected.has(uid)) podRecord.isReturning = true;
    // If only its init containers were real, its simulated programs are resuming already.
    if (this.waiting.has(uid) && !podRecord.sync) podRecord.awaitedPods = [];
  }

  /** Only the pod's first initialization counts. At a later one, pods that need it may be ready too. */
  recordInitSuccess(pod: Pod, { containers }: PodRecord): void {
    const hasRun = containers.some(({ role, id, lastExit }) => role === "main" && (id ?? lastExit));
    if (!hasRun && this.options.hasRealContainer(pod)) this.recordPrerequisites(pod);
  }

  /** Adds the workloads that are ready now. */
  private recordPrerequisites(pod: Pod): void {
    const { pods, folders, find } = this.options;
    const { uid = "" } = pod.metadata;
    const ready = new Map<string, AwaitedState>(this.unrecorded.delete(uid) ? [] : this.orders.get(uid)?.prerequisites);
    for (const other of pods.list()) {
      const podRecord = find(other.metadata.uid ?? "");
      if (!podRecord || !servers(podRecord).every((container) => container.ready)) continue;
      const isUnprobedServer = servers(podRecord).some((c) => !c.spec.readinessProbe && isListening(c));
      ready.set(workloadOf(other), isUnprobedServer ? "listening" : "ready");
    }
    writePrerequisites(folders, uid, this.setOrder(pod, ready));
  }

  /** Says what else was missing during a run of one of the pod's containers. */
  describeSurroundings(
    podRecord: PodRecord,
    runStartedAt: number,
  ): Pick<EndedRun, "isOtherReturning" | "undisturbedMs"> {
    const others = [...this.absentAt].filter(([uid]) => uid !== podRecord.uid);
    // The containers of one pod may need each other too.
    const siblings = podRecord.containers.filter(isRunning);
    const siblingTimes =
      siblings.length > 1 ? siblings.map(({ restore }) => restore?.attempts?.firstStartedAt ?? this.startedAt) : [];
    const times = [...others.map(([, at]) => at), ...siblingTimes];
    return {
      isOtherReturning: others.some(([uid]) => this.isReturning(uid)),
      undisturbedMs: runStartedAt - times.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY),
    };
  }

  private isReturning(uid: string): boolean {
    const expected = this.expected.get(uid);
    return expected !== undefined && !isOverdue(expected, performance.now());
  }

  /** Calls `retry` after a delay, and then syncs the pod. */
  retryLater(podRecord: PodRecord, delayMs: number, retry: () => void): void {
    const timer = setTimeout(() => {
      this.retries.delete(timer);
      retry();
      if (this.options.find(podRecord.uid) === podRecord) this.options.onChange(podRecord);
    }, delayMs);
    this.retries.add(timer.unref());
  }

  private currentOf({ metadata: { namespace = "", name = "", uid } }: Pod): Pod | undefined {
    const pod = this.options.pods.get(namespace, name);
    return pod?.metadata.uid === uid ? pod : undefined;
  }

  private isBack(pod: Pod, podRecord: PodRecord, workload: string): boolean {
    // Services follow the status in the API.
    if (!isPodReady(pod) || !servers(podRecord).every(isConfirmedReady)) return false;
    const mustListen = [...this.waiting.keys()].some(
      (uid) => this.orders.get(uid)?.prerequisites.get(workload) === "listening",
    );
    return !mustListen || servers(podRecord).some(isListening);
  }

  /** Returns undefined if nothing waits for the pod any more. */
  private follow(uid: string, expected: ExpectedPod, now: number): ReturningPod["progress"] | undefined {
    const pod = this.currentOf(expected.pod);
    const podRecord = this.options.find(uid);
    const isGone = !pod || !isPodActive(pod) || !this.options.isNodeOnline(pod.spec.nodeName ?? "");
    const isPulling = updatePulling(expected, podRecord, now);
    const isSlow = !isGone && !isAddon(pod) && (podRecord ? needsTime(podRecord) : this.options.hasRealContainer(pod));
    if (isSlow && (isPulling || !isOverdue(expected, now))) this.absentAt.set(uid, now);
    if (isGone || (podRecord && this.isBack(pod, podRecord, expected.workload))) {
      this.expected.delete(uid);
      this.lastReturnAt = now;
      if (podRecord) podRecord.isReturning = undefined;
      return undefined;
    }

    if (this.waiting.has(uid)) {
      expected.startedAt = now;
      return "waiting";
    }
    if (isOverdue(expected, now)) return undefined;
    if (isPulling) return "waiting";
    const isStuck = podRecord?.containers.some(
      ({ restore }) => (restore?.attempts?.failedRunStartedAt ?? 0) > this.lastReturnAt,
    );
    return isStuck ? "stuck" : "starting";
  }

  private poll(): void {
    const now = performance.now();
    const returning = [...this.expected].flatMap(([uid, expected]): ReturningPod[] => {
      const progress = this.follow(uid, expected, now);
      return progress ? [{ name: keyOf(expected.pod), workload: expected.workload, progress }] : [];
    });
    for (const uid of this.waiting.keys()) this.updateWait(uid, returning);
    if (this.expected.size + this.waiting.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private updateWait(uid: string, returning: readonly ReturningPod[]): void {
    const awaited = listAwaited(this.orders.get(uid)?.prerequisites ?? new Map(), returning);
    if (awaited.length === 0) this.waiting.delete(uid);
    const podRecord = this.options.find(uid);
    if (!podRecord?.awaitedPods) return;
    if (awaited.length > 0) this.announceWait(podRecord, awaited);
    if (awaited.length > 0 && awaited.join() === podRecord.awaitedPods.join()) return;

    podRecord.awaitedPods = awaited.length > 0 ? awaited : undefined;
    podRecord.needsStatusWrite = true;
    if (awaited.length === 0) {
      // An estimate may name a pod that needs this one, and would then cost the whole limit at every resume.
      const pod = this.unrecorded.has(uid) && this.options.pods.get(podRecord.namespace, podRecord.name);
      if (pod && pod.metadata.uid === uid) this.recordPrerequisites(pod);
    }
    this.options.onChange(podRecord);
  }

  private announceWait(podRecord: PodRecord, awaited: readonly string[]): void {
    const message = `Waiting for ${formatPods(awaited)} to be ready again`;
    if (performance.now() - this.startedAt < QUIET_WAIT_MS || this.waiting.get(podRecord.uid) === message) return;
    this.waiting.set(podRecord.uid, message);
    this.options.recordEvents(podRecord, [{ type: "Normal", reason: "WaitingForPods", message }]);
  }

  forget(uid: string): void {
    for (const pods of [this.orders, this.unrecorded, this.absentAt]) pods.delete(uid);
  }

  stop(): void {
    clearInterval(this.timer);
    this.timer = undefined;
    for (const timer of this.retries) clearTimeout(timer);
  }
}
