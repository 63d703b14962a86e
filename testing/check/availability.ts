/** Follows the ready pods of workloads and the ready endpoints of Services while an upgrade runs. */
import { isKind } from "../../api/kinds/conventions.js";
import { ENDPOINT_SLICES } from "../../api/kinds/resources.js";
import type { HorizontalPodAutoscaler } from "../../api/kinds/schema/api/autoscaling.v2.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { type ApiObject, DEPLOYMENTS, PODS, type Pod, SERVICES, STATEFUL_SETS } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers, ResourceRef } from "../../client/index.js";
import { resolveLimit } from "../../controllers/daemonset/plan.js";
import { maxUnavailable } from "../../controllers/deployment/replica-counts.js";
import { AUTOSCALERS } from "../../controllers/horizontalpodautoscaler/reconcile.js";
import { resolveMaxUnavailable } from "../../controllers/statefulset/max-unavailable.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { ignoredCodesOf } from "../../diagnosis/findings/ignored.js";
import { selectorOf } from "../../diagnosis/objects/services.js";
import {
  type CheckSubject,
  findWorkload,
  listTopObjects,
  podsOf,
  topWorkloadOf,
  WORKLOADS,
} from "../../diagnosis/objects/workloads.js";
import type { Availability, Rollout, WatchedService, WatchedWorkload } from "./record.js";

const SERVICE_NAME_LABEL = "kubernetes.io/service-name";
const ROLLING_KINDS: ReadonlySet<string> = new Set(["Deployment", "StatefulSet", "DaemonSet"]);

export const listRollingWorkloads = (informers: Informers): CheckSubject[] =>
  [...WORKLOADS]
    .filter(([kind]) => ROLLING_KINDS.has(kind))
    .flatMap(([kind, resource]) => listTopObjects(informers, kind, resource));

const isServing = (pod: Pod): boolean => isPodReady(pod) && !pod.metadata.deletionTimestamp;

const serviceKeyOf = ({ metadata: { namespace, labels } }: EndpointSlice): string =>
  keyOfObject({ kind: "Service", namespace, name: labels?.[SERVICE_NAME_LABEL] ?? "" });

/** Returns the names of the pods. A pod that lacks every named target port is in a slice without ports, and gets no traffic. */
function listReadyEndpoints(informers: Informers, service: Service): string[] {
  const slices = informers
    .informer(ENDPOINT_SLICES)
    .byIndex(SERVICE_NAME_LABEL, keyOfObject(refOf("Service", service)));
  const reachable = slices.filter(({ ports }) => ports?.length || !service.spec.ports?.length);
  const ready = reachable.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready);
  return [...new Set(ready.map(({ targetRef }) => targetRef?.name ?? ""))];
}

function findAutoscaler(informers: Informers, { kind, namespace, name }: NamedObject) {
  const autoscalers = informers.informer<HorizontalPodAutoscaler>(AUTOSCALERS).list(namespace);
  return autoscalers.find(({ spec }) => spec?.scaleTargetRef.kind === kind && spec.scaleTargetRef.name === name);
}

const nodesOf = (informers: Informers, workload: CheckSubject): Set<string | undefined> =>
  new Set(podsOf(informers, workload).map(({ spec }) => spec.nodeName));

function countReplicas(informers: Informers, workload: CheckSubject): number {
  if (workload.ref.kind === "DaemonSet") return nodesOf(informers, workload).size;
  return workload.object.spec?.replicas ?? 1;
}

function countAllowedUnavailable({ ref, object }: CheckSubject, replicas: number): number {
  if (isKind(object, "Deployment", ref.kind)) {
    if (object.spec.strategy?.type === "Recreate") return replicas;
    return maxUnavailable({ ...object, spec: { ...object.spec, replicas } });
  }
  if (isKind(object, "DaemonSet", ref.kind))
    return resolveLimit(object, "maxUnavailable", object.status?.desiredNumberScheduled ?? replicas);
  if (!isKind(object, "StatefulSet", ref.kind) || object.spec.updateStrategy?.type === "OnDelete") return 0;
  const updated = replicas - (object.spec.updateStrategy?.rollingUpdate?.partition ?? 0);
  return Math.max(0, Math.min(updated, resolveMaxUnavailable(object, replicas)));
}

/** A workload while it is watched. */
interface Tally {
  readonly workload: CheckSubject;
  readonly replicas: number;
  readonly nodes: ReadonlySet<string | undefined>;
  readonly readyBefore: number;
  /** The UIDs of its ready pods. */
  readonly ready: Set<string | undefined>;
  fewestReady: number;
  fewestReplicas: number;
}

function startTally(informers: Informers, workload: CheckSubject): Tally {
  const pods = podsOf(informers, workload).filter(isServing);
  const replicas = countReplicas(informers, workload);
  return {
    workload,
    replicas,
    nodes: nodesOf(informers, workload),
    readyBefore: pods.length,
    ready: new Set(pods.map(({ metadata }) => metadata.uid)),
    fewestReady: pods.length,
    fewestReplicas: replicas,
  };
}

function describeRollout(informers: Informers, { workload: old, nodes }: Tally): Rollout | undefined {
  const workload = findWorkload(informers, old.ref);
  const metadata = workload?.object.metadata;
  if (!workload || metadata?.uid !== old.object.metadata.uid || metadata?.deletionTimestamp) return undefined;
  const autoscaler = findAutoscaler(informers, workload.ref);
  let replicas = countReplicas(informers, workload);
  // No strategy covers the nodes that a DaemonSet leaves.
  if (workload.ref.kind === "DaemonSet") replicas = nodesOf(informers, workload).intersection(nodes).size;
  // The autoscaler may have yet to act, but leaves a workload without replicas alone.
  else if (autoscaler && replicas > 0) replicas = Math.max(replicas, autoscaler.spec?.minReplicas ?? 1);
  return {
    replicas,
    maxUnavailable: countAllowedUnavailable(workload, replicas),
    autoscaler: autoscaler?.metadata.name,
    silencedCodes: ignoredCodesOf(workload.object),
  };
}

function describeWorkload(informers: Informers, tally: Tally): WatchedWorkload {
  const { workload, replicas, readyBefore, fewestReady, fewestReplicas } = tally;
  const rollout = describeRollout(informers, tally);
  return { object: workload.ref, replicasBefore: replicas, readyBefore, fewestReady, fewestReplicas, rollout };
}

function countBackends(informers: Informers, service: Service): WatchedService["backends"] {
  const { namespace = "" } = service.metadata;
  const pods = listReadyEndpoints(informers, service).flatMap(
    (name) => informers.informer(PODS).get(namespace, name) ?? [],
  );
  const workloads = pods.map((pod) => topWorkloadOf(informers, pod).ref);
  return [...Map.groupBy(workloads, keyOfObject).values()].map((group) => ({ workload: group[0], pods: group.length }));
}

const targetPortsOf = ({ spec }: Service): string[] => (spec.ports ?? []).map(({ targetPort }) => String(targetPort));

export class AvailabilityWatch implements Disposable {
  private readonly tallies = new Map<string, Tally>();
  /** By the pod's UID, because its owner may be gone when it ends. */
  private readonly talliesOfPods = new Map<string | undefined, Tally>();
  private readonly services = new Map<string, { service: Service; backends: WatchedService["backends"] }>();
  private readonly emptied = new Set<string>();
  private readonly handlers = new DisposableStack();

  /** Begins to watch what the cluster has now. */
  constructor(private readonly informers: Informers) {
    informers.informer(ENDPOINT_SLICES).addIndex(SERVICE_NAME_LABEL, (slice) => [serviceKeyOf(slice)]);
    for (const workload of listRollingWorkloads(informers))
      this.tallies.set(keyOfObject(workload.ref), startTally(informers, workload));
    for (const service of informers.informer(SERVICES).list()) {
      const backends = selectorOf(service) ? countBackends(informers, service) : [];
      if (backends.length > 0) this.services.set(keyOfObject(refOf("Service", service)), { service, backends });
    }

    this.follow<Pod>(PODS, (pod, exists) => this.countPod(pod, exists && isServing(pod)));
    this.follow<EndpointSlice>(ENDPOINT_SLICES, (slice) => this.countEndpoints(serviceKeyOf(slice)));
    this.follow(DEPLOYMENTS, (object) => this.countReplicas(refOf("Deployment", object)));
    this.follow(STATEFUL_SETS, (object) => this.countReplicas(refOf("StatefulSet", object)));
  }

  /** Returns what has happened so far. */
  read(): Availability {
    const workloads = [...this.tallies.values()].map((tally) => describeWorkload(this.informers, tally));
    const services: WatchedService[] = [];
    for (const [key, { service: old, backends }] of this.services) {
      const service = this.findService(old);
      if (!service || !selectorOf(service)) continue;
      services.push({
        object: refOf("Service", service),
        backends,
        wasEmptied: this.emptied.has(key),
        isEmpty: listReadyEndpoints(this.informers, service).length === 0,
        isReplaced: service.metadata.uid !== old.metadata.uid,
        before: { selector: selectorOf(old) ?? {}, targetPorts: targetPortsOf(old) },
        after: { selector: selectorOf(service) ?? {}, targetPorts: targetPortsOf(service) },
        silencedCodes: ignoredCodesOf(service),
      });
    }
    return { workloads, services };
  }

  [Symbol.dispose](): void {
    this.handlers.dispose();
  }

  private follow<T extends ApiObject>(resource: ResourceRef, onChange: (object: T, exists: boolean) => void): void {
    const remove = this.informers.informer<T>(resource).handle({
      add: (object) => onChange(object, true),
      update: (object) => onChange(object, true),
      delete: (object) => onChange(object, false),
    });
    this.handlers.defer(remove);
  }

  private findService({ metadata: { namespace = "", name = "" } }: Service): Service | undefined {
    return this.informers.informer(SERVICES).get(namespace, name);
  }

  private countPod(pod: Pod, isReady: boolean): void {
    const { uid } = pod.metadata;
    const tally = this.talliesOfPods.get(uid) ?? this.tallies.get(keyOfObject(topWorkloadOf(this.informers, pod).ref));
    if (!tally) return;
    this.talliesOfPods.set(uid, tally);
    if (isReady) tally.ready.add(uid);
    else tally.ready.delete(uid);
    tally.fewestReady = Math.min(tally.fewestReady, tally.ready.size);
  }

  private countEndpoints(key: string): void {
    const old = this.services.get(key)?.service;
    if (old && listReadyEndpoints(this.informers, this.findService(old) ?? old).length === 0) this.emptied.add(key);
  }

  private countReplicas(ref: NamedObject): void {
    const tally = this.tallies.get(keyOfObject(ref));
    const workload = findWorkload(this.informers, ref);
    if (tally && workload)
      tally.fewestReplicas = Math.min(tally.fewestReplicas, countReplicas(this.informers, workload));
  }
}
