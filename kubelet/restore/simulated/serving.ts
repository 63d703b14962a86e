/** Records what a cluster's pods serve at the moment of a copy. The record is plain JSON, so a snapshot can store it. */
import type { ContainerProgram } from "../../pod/program.js";
import type { ContainerRecord, PodRecord } from "../../pod/records.js";
import { skippedMs } from "./skipped-time.js";

export interface ServingContainer {
  readonly name: string;
  readonly wasReady: boolean;
  /** How many ports it had open. They are counted and not listed, because a new run may choose other numbers. */
  readonly ports: number;
  /** Whether it accepted connections, and did not only receive datagrams. */
  readonly wasListening: boolean;
  /** Whether it ran outside the simulation. A fork may simulate it instead. */
  readonly wasExternal: boolean;
  /** How long it took to serve, on the cluster's clock. */
  readonly startMs: number;
  /** How long a user's module took to open its first port, in real time. */
  readonly realStartMs?: number | undefined;
}

export interface ServingPod {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  /** Empty if nothing of the pod is awaited, as in a Job. It then only keeps its place in the order. */
  readonly containers: readonly ServingContainer[];
  /** When its last container started, and when it listened, as positions in the kubelet's order of such events. */
  readonly startOrder: number;
  readonly listenOrder?: number | undefined;
}

/** The pods in which something runs again in a copy. */
export type ServingRecord = readonly ServingPod[];

/** Reads only fields, because every fork asks this about each of thousands of idle pods. */
function selectPodsThatRunAgain(podRecords: Iterable<PodRecord>): PodRecord[] {
  const selected: PodRecord[] = [];
  for (const podRecord of podRecords) {
    let runsAgain = false;
    for (const { program, spec } of podRecord.containers) {
      if (!program || program.placeholder || program.state.name === "exited") continue;
      const isProbed = program.hasClients && (spec.readinessProbe ?? spec.startupProbe) !== undefined;
      runsAgain ||= !program.isDeferrable || isProbed || spec.lifecycle?.postStart !== undefined;
      runsAgain ||= program.hasClients && program.simulation?.servers.isLinkedToPrimary?.() !== undefined;
    }
    if (runsAgain && !podRecord.termination && !podRecord.held) selected.push(podRecord);
  }
  return selected;
}

function describeContainer(container: ContainerRecord, program: ContainerProgram): ServingContainer {
  const { spec, ready, probes, runningSince } = container;
  const awaitsPort = container.restore?.awaitsPort === true;
  // A client that has attached to a shell may have started the server, and then no copy has it.
  const openPorts = spec.stdin || program.isDeferrable ? 0 : program.countPorts();
  // If it has not come back from an earlier copy, the next one must not show it as ready either.
  const ports = Math.max(openPorts, awaitsPort ? 1 : 0);
  const passedAt = (probes?.startup ?? probes?.readiness)?.passingSince;
  return {
    name: spec.name,
    wasReady: ready,
    ports,
    wasListening: ports > 0 && (program.firstListen !== undefined || awaitsPort || program.hasRealProcess),
    wasExternal: !program.isSimulated,
    startMs: skippedMs(program) + Math.max(0, (program.firstListen?.at ?? passedAt ?? 0) - runningSince),
    realStartMs: program.moduleStart?.tookMs,
  };
}

function describeServingPod({ uid, namespace, name, containers }: PodRecord): ServingPod {
  const serving: ServingContainer[] = [];
  let startOrder = 0;
  let firstListenOrder = Number.POSITIVE_INFINITY;
  for (const container of containers) {
    const { program, role } = container;
    if (!program || program.hasExited) continue;
    startOrder = Math.max(startOrder, program.startOrder);
    if (program.isInBatchPod || role === "init") continue;
    const described = describeContainer(container, program);
    if (described.wasReady || described.ports > 0) serving.push(described);
    if (described.ports > 0) firstListenOrder = Math.min(firstListenOrder, program.firstListen?.order ?? 0);
  }
  // A program that was only lucky to find its database in the origin must not race with it in each copy.
  const servers = containers.filter(({ externalProgram }) => externalProgram?.mapping?.isServer);
  if (Number.isFinite(firstListenOrder) && servers.length > 0) {
    // Nor must a replica race with its primary. MySQL would wait a minute for its next attempt.
    const order = servers.some(({ program }) => program?.process?.isClient?.()) ? 0 : -1;
    return { uid, namespace, name, containers: serving, startOrder: order, listenOrder: order };
  }
  // No pod listens before it has started, so no two pods can wait for each other.
  const listenOrder = Number.isFinite(firstListenOrder) ? Math.max(firstListenOrder, startOrder) : undefined;
  return { uid, namespace, name, containers: serving, startOrder, listenOrder };
}

export const recordServing = (podRecords: Iterable<PodRecord>): ServingRecord =>
  selectPodsThatRunAgain(podRecords).map(describeServingPod);

const isServingPod = (pod: Partial<ServingPod> | null): boolean =>
  [pod?.uid, pod?.namespace, pod?.name].every((text) => typeof text === "string") &&
  typeof pod?.startOrder === "number" &&
  Array.isArray(pod.containers) &&
  pod.containers.every((container) => typeof container?.startMs === "number" && typeof container.ports === "number");

/** Returns undefined if a snapshot's record is damaged. */
export const parseServingRecord = (value: unknown): ServingRecord | undefined =>
  Array.isArray(value) && value.every(isServingPod) ? value : undefined;
