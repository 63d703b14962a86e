/**
 * Functions over pods and services for both endpoint controllers. Sources: k8s.io/endpointslice
 * util/controller_utils.go, utils.go, util/trigger_time_tracker.go.
 */

import { matchesLabelSet } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { EndpointPort, Pod, PodCondition, Service, ServicePort } from "../../../api/kinds/schema/api/core.v1.js";
import { BUDGETS } from "../../../api/machinery/budgets.js";
import type { Informer } from "../../../client/client.js";
import { isPodTerminal } from "../../../client/helpers/pod-util.js";
import { formatTimestamp, parseTime } from "../../../client/helpers/time.js";
import { indexBySelector, listByLabels } from "../label-index.js";

export const HEADLESS_SERVICE_LABEL = "service.kubernetes.io/headless";
/** By how many tasks of a busy cluster the endpoints of a service may lag behind changes of its pods. */
export const ENDPOINTS_BATCH_TASKS = BUDGETS.batch;
/** Services with fewer endpoints are updated immediately, as upstream does: batching only helps large ones. */
export const MIN_ENDPOINTS_TO_BATCH = 16;
/** The cost of writing one endpoint, if examining one pod costs 1. */
export const ENDPOINT_WEIGHT = 4;
export const LAST_CHANGE_TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";

const readyCondition = (pod: Pod): PodCondition | undefined =>
  (pod.status?.conditions ?? []).find((condition) => condition.type === "Ready");

export const isReady = (pod: Pod): boolean => readyCondition(pod)?.status === "True";
export const podIPs = (pod: Pod): string[] => (pod.status?.podIPs ?? []).map((podIp) => podIp.ip);

/**
 * Whether a pod has an IP and has not finished. A terminating pod qualifies only if `includeTerminating` is true.
 * Source: ShouldPodBeInEndpoints.
 */
export const shouldPodBeInEndpoints = (pod: Pod, includeTerminating: boolean): boolean =>
  !isPodTerminal(pod) &&
  Boolean(pod.status?.podIP || pod.status?.podIPs?.length) &&
  (includeTerminating || !pod.metadata.deletionTimestamp);

/** The pod's hostname, if its subdomain names this Service. Source: ShouldSetHostname. */
export const endpointHostname = (pod: Pod, service: Service): string | undefined =>
  pod.spec?.hostname &&
  pod.spec.subdomain === service.metadata.name &&
  pod.metadata.namespace === service.metadata.namespace
    ? pod.spec.hostname
    : undefined;

/**
 * Resolves a Service's target port to a port number of the pod. Returns undefined if the pod has no port with the
 * target's name. Source: FindPort.
 */
function findPort(pod: Pod, port: ServicePort): number | undefined {
  const target = port.targetPort ?? port.port;
  if (typeof target === "number") return target;
  const sidecars = (pod.spec?.initContainers ?? []).filter((container) => container.restartPolicy === "Always");
  const containers = [...(pod.spec?.containers ?? []), ...sidecars];
  for (const container of containers) {
    const found = container.ports?.find((p) => p.name === target && (p.protocol ?? "TCP") === (port.protocol ?? "TCP"));
    if (found) return found.containerPort;
  }
  return undefined;
}

export const isHeadless = (service: Service): boolean => !service.spec?.clusterIP || service.spec.clusterIP === "None";

/**
 * Whether the controllers manage the Service's endpoints, which requires a selector. An empty selector is treated as
 * missing, because protobuf cannot tell the two apart.
 */
export const hasManagedEndpoints = (service: Service): boolean =>
  service.spec?.type !== "ExternalName" && Object.keys(service.spec?.selector ?? {}).length > 0;

/** The pods that a service selects, sorted by name. */
export const podsForService = (pods: Informer<Pod>, { metadata, spec }: Service): Pod[] =>
  listByLabels(pods, metadata.namespace ?? "", spec.selector ?? {}, (pod) =>
    matchesLabelSet(spec.selector, pod.metadata.labels),
  );

/** Whether an update of a pod can matter to endpoints (podEndpointsChanged). */
export function podEndpointsChanged(pod: Pod, old: Pod): boolean {
  return (
    pod.metadata.deletionTimestamp !== old.metadata.deletionTimestamp ||
    isReady(pod) !== isReady(old) ||
    isPodTerminal(pod) !== isPodTerminal(old) ||
    pod.spec?.hostname !== old.spec?.hostname ||
    pod.spec?.subdomain !== old.spec?.subdomain ||
    podIPs(pod).join() !== podIPs(old).join() ||
    labelsChanged(pod, old)
  );
}

export function labelsChanged(a: ApiObject, b: ApiObject): boolean {
  const labelsA = a.metadata.labels ?? {};
  const labelsB = b.metadata.labels ?? {};
  const keys = Object.keys(labelsA);
  return keys.length !== Object.keys(labelsB).length || keys.some((k) => labelsA[k] !== labelsB[k]);
}

/** Returns a function that finds the services that select a pod. */
export function indexServices(services: Informer<Service>): (pod: Pod) => Service[] {
  const candidateServices = indexBySelector(services, (service) => service.spec?.selector);
  return (pod) =>
    candidateServices(pod).filter(
      (service) => hasManagedEndpoints(service) && matchesLabelSet(service.spec.selector, pod.metadata.labels),
    );
}

/** The times seen at one sync of a Service, in milliseconds since the epoch. */
interface ServiceSyncTimes {
  readonly createdAt: number;
  /** The time of the last readiness change, by pod name. */
  readonly readinessChanges: ReadonlyMap<string, number>;
}

function readSyncTimes(service: Service, pods: readonly Pod[]): ServiceSyncTimes {
  const readinessChanges = new Map<string, number>();
  for (const pod of pods) {
    const changedAt = parseTime(readyCondition(pod)?.lastTransitionTime);
    if (changedAt !== undefined) readinessChanges.set(pod.metadata.name ?? "", changedAt);
  }
  return { createdAt: parseTime(service.metadata.creationTimestamp) ?? 0, readinessChanges };
}

/** Returns the earliest of the times that are new or have advanced since the previous sync. */
function earliestChange(previous: ServiceSyncTimes, current: ServiceSyncTimes): number | undefined {
  let earliest = current.createdAt > previous.createdAt ? current.createdAt : undefined;
  for (const [podName, changedAt] of current.readinessChanges) {
    const previouslyChangedAt = previous.readinessChanges.get(podName) ?? Number.NEGATIVE_INFINITY;
    if (changedAt > previouslyChangedAt) earliest = Math.min(earliest ?? changedAt, changedAt);
  }
  return earliest;
}

/**
 * Computes the trigger time of an endpoints update: the earliest pod or Service change since the last sync, in RFC
 * 3339.
 */
export class TriggerTimeTracker {
  private readonly lastSyncByService = new Map<string, ServiceSyncTimes>();

  /**
   * Records a sync and returns its trigger time, or undefined if nothing changed. The first sync uses the Service's
   * creation time.
   */
  recordSync(key: string, service: Service, pods: readonly Pod[]): string | undefined {
    const previous = this.lastSyncByService.get(key);
    const current = readSyncTimes(service, pods);
    this.lastSyncByService.set(key, current);
    if (!previous) return current.createdAt ? formatTimestamp(current.createdAt) : undefined;

    const earliest = earliestChange(previous, current);
    return earliest === undefined ? undefined : formatTimestamp(earliest);
  }

  /** The number of pods with a Ready condition at the Service's last sync. */
  podCount(key: string): number {
    return this.lastSyncByService.get(key)?.readinessChanges.size ?? 0;
  }

  forget(key: string): void {
    this.lastSyncByService.delete(key);
  }
}

/**
 * Resolves the Service's target ports for one pod, omitting named ports that the pod lacks. Source: getEndpointPorts.
 */
export function resolvePorts(service: Service, pod: Pod): EndpointPort[] {
  const ports: EndpointPort[] = [];
  for (const servicePort of service.spec?.ports ?? []) {
    const port = findPort(pod, servicePort);
    if (port === undefined) continue;
    ports.push({
      ...(servicePort.name ? { name: servicePort.name } : {}),
      port,
      protocol: servicePort.protocol ?? "TCP",
      ...(servicePort.appProtocol !== undefined ? { appProtocol: servicePort.appProtocol } : {}),
    });
  }
  return ports;
}
