import type { Node, Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES, keyOf, NODES, PODS, SERVICES, splitKey } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import type { Controller } from "../../client/component/types.js";
import { ignoreErrors, isNamespaceTerminating, isNotFound } from "../../client/errors.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import { watchServicesAndPods } from "../runtime/endpoints/handlers.js";
import {
  ENDPOINT_WEIGHT,
  ENDPOINTS_BATCH_PERIOD_MS,
  hasManagedEndpoints,
  MIN_ENDPOINTS_TO_BATCH,
  podsForService,
  TriggerTimeTracker,
} from "../runtime/endpoints/pods.js";
import { explainService } from "./explanations.js";
import { hasHintsByTopology } from "./hints.js";
import { CONTROLLER_NAME, planSlices } from "./plan.js";
import { isChanged, MANAGED_BY, SERVICE_NAME, serviceKeyOf, withTriggerTime } from "./slices.js";
import { HintState } from "./topology.js";
import { watchZones } from "./zones.js";

export { endpointSliceMirroringController } from "./mirroring.js";

const SERVICE_INDEX = "endpointslice/service";

const isManaged = (slice: EndpointSlice): boolean => slice.metadata.labels?.[MANAGED_BY] === CONTROLLER_NAME;

/** Maintains the EndpointSlices of Services with a selector. Source: pkg/controller/endpointslice. */
export const endpointSliceController: Controller = {
  name: "endpointslice-controller",
  start(ctx) {
    const client = ctx.client
      .as("system:serviceaccount:kube-system:endpointslice-controller", "kube-controller-manager")
      .resource(ENDPOINT_SLICES);
    const recorder = ctx.recorder("endpoint-slice-controller");
    const services: Informer<Service> = ctx.informers.informer(SERVICES);
    const pods: Informer<Pod> = ctx.informers.informer(PODS);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const slices: Informer<EndpointSlice> = ctx.informers.informer(ENDPOINT_SLICES);
    slices.addIndex(SERVICE_INDEX, (slice) => (isManaged(slice) ? [serviceKeyOf(slice)] : []));
    /** The hint state of each Service that has topology hints. */
    const hintStateByService = new Map<string, HintState>();
    const zones = watchZones(nodes, () => {
      for (const [key, state] of hintStateByService) if (state.isOverloaded(zones.shares())) queue.add(key);
    });
    const triggerTimes = new TriggerTimeTracker();
    /**
     * Slices with a write in flight. The informer event caused by that write is ignored. Source:
     * k8s.io/endpointslice/util EndpointSliceTracker.
     */
    const slicesBeingWritten = new Set<string>();
    const trackWrite = async (slice: EndpointSlice, operation: () => Promise<unknown>): Promise<void> => {
      slicesBeingWritten.add(keyOf(slice));
      try {
        await operation();
      } finally {
        slicesBeingWritten.delete(keyOf(slice));
      }
    };

    const sync = async (key: string): Promise<void> => {
      const { namespace, name } = splitKey(key);
      const service = services.get(namespace, name);
      if (!service) {
        triggerTimes.forget(key);
        hintStateByService.delete(key);
        return;
      }
      if (!hasManagedEndpoints(service)) return;
      const selected = podsForService(pods, service);
      const existing = slices.byIndex(SERVICE_INDEX, key).filter((slice) => !slice.metadata.deletionTimestamp);
      const triggerTime = triggerTimes.recordSync(key, service, selected);
      const hints =
        hintStateByService.get(key) ?? new HintState(ctx.isResumed && hasHintsByTopology(service, existing));
      const plan = planSlices({
        service,
        pods: selected,
        node: (name) => nodes.get("", name),
        existing,
        shares: zones.shares,
        hints,
      });
      const slicesToCreate = service.metadata.deletionTimestamp ? [] : plan.create;
      try {
        await Promise.all([
          ...slicesToCreate.map((slice) => client.create(namespace, withTriggerTime(slice, triggerTime))),
          ...plan.update.map((slice) =>
            trackWrite(slice, () => client.update(namespace, withTriggerTime(slice, triggerTime))),
          ),
          ...plan.delete.map((slice) =>
            trackWrite(slice, () => client.delete(namespace, slice.metadata.name ?? "")).catch(
              ignoreErrors(isNotFound),
            ),
          ),
        ]);
      } catch (error) {
        // No slices can be created in this namespace any more, and none are needed.
        if (isNamespaceTerminating(error)) return;
        throw error;
      }
      if (plan.hints.isEmpty) hintStateByService.delete(key);
      else hintStateByService.set(key, plan.hints);
      const involvedObject = { apiVersion: "v1", kind: "Service", ...service };
      for (const { type, reason, message } of plan.events) recorder.event(involvedObject, type, reason, message);
      if (plan.errors.length > 0) {
        const message = plan.errors.length === 1 ? plan.errors[0] : `[${plan.errors.join(", ")}]`;
        recorder.event(
          involvedObject,
          "Warning",
          "FailedToUpdateEndpointSlices",
          `Error updating Endpoint Slices for Service ${key}: ${message}`,
        );
        throw new Error(message);
      }
    };

    const queue = createWorkQueue(ctx, {
      name: "endpointslice-controller",
      workers: 5,
      batchDelayMs: ENDPOINTS_BATCH_PERIOD_MS,
      canDelay: (key) =>
        slices.byIndex(SERVICE_INDEX, key).reduce((n, slice) => n + (slice.endpoints?.length ?? 0), 0) >=
        MIN_ENDPOINTS_TO_BATCH,
      sizeOf: (key) => triggerTimes.podCount(key) * ENDPOINT_WEIGHT,
      reconcile: sync,
    });
    const onSliceChange = (slice: EndpointSlice): void => {
      if (isManaged(slice)) queue.add(serviceKeyOf(slice));
    };
    const cleanups = [
      ctx.journal.source("endpoint-slice-controller", ({ kind, namespace = "", name }) => {
        const service = kind === "Service" ? services.get(namespace, name) : undefined;
        if (!service) return [];
        const selected = hasManagedEndpoints(service) ? podsForService(pods, service) : [];
        const hasManualEndpoints = slices
          .list(namespace)
          .some((slice) => slice.metadata.labels?.[SERVICE_NAME] === name && (slice.endpoints?.length ?? 0) > 0);
        return explainService(service, selected, hasManualEndpoints);
      }),
      ...watchServicesAndPods(services, pods, (key) => queue.add(key)),
      slices.handle({
        update: (slice, old) => {
          const isOwnWrite = slicesBeingWritten.delete(keyOf(slice));
          if (isOwnWrite || !isChanged(slice, old)) return;
          onSliceChange(old);
          onSliceChange(slice);
        },
        delete: (slice) => {
          const isOwnWrite = slicesBeingWritten.delete(keyOf(slice));
          if (!isOwnWrite) onSliceChange(slice);
        },
      }),
    ];
    return stoppable(...cleanups, zones.stop, queue.stop);
  },
};
