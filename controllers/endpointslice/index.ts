import type { Node, Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES, keyOf, NODES, PODS, SERVICES, splitKey } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNamespaceTerminating, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { watchServicesAndPods } from "../runtime/endpoints/handlers.js";
import {
  ENDPOINT_WEIGHT,
  ENDPOINTS_BATCH_TASKS,
  hasManagedEndpoints,
  MIN_ENDPOINTS_TO_BATCH,
  podsForService,
  TriggerTimeTracker,
} from "../runtime/endpoints/pods.js";
import { hasHintsByTopology } from "./hints.js";
import { CONTROLLER_NAME, planSlices, type SlicePlan } from "./plan.js";
import { MANAGED_BY, type SliceChanges, serviceKeyOf, sliceNeedsSync, withTriggerTime } from "./slices.js";
import { HintState } from "./topology.js";
import { watchZones } from "./zones.js";

export { endpointSliceMirroringController } from "./mirroring.js";

const SERVICE_INDEX = "endpointslice/service";

const isManaged = (slice: EndpointSlice): boolean => slice.metadata.labels?.[MANAGED_BY] === CONTROLLER_NAME;

const countEndpoints = (slices: readonly EndpointSlice[]): number =>
  slices.reduce((count, slice) => count + (slice.endpoints?.length ?? 0), 0);

/**
 * Writes slices, and tracks the updates and deletions in flight so that their informer events can be ignored. Source:
 * k8s.io/endpointslice/util EndpointSliceTracker.
 */
class EndpointSliceWriter {
  readonly #client: ResourceClient<EndpointSlice>;
  readonly #keysInFlight = new Set<string>();

  constructor(client: ResourceClient<EndpointSlice>) {
    this.#client = client;
  }

  /** Makes all the changes concurrently. */
  apply(namespace: string, changes: SliceChanges, triggerTime: string | undefined): Promise<unknown> {
    const client = this.#client;
    const creations = changes.create.map((slice) => client.create(namespace, withTriggerTime(slice, triggerTime)));
    const updates = changes.update.map((slice) =>
      this.#track(slice, () => client.update(namespace, withTriggerTime(slice, triggerTime))),
    );
    const deletions = changes.delete.map((slice) =>
      this.#track(slice, () => client.delete(namespace, slice.metadata.name ?? "")).catch(ignoreErrors(isNotFound)),
    );
    return Promise.all([...creations, ...updates, ...deletions]);
  }

  /** Stops tracking the slice. Returns whether a write to it was in flight. */
  untrack(slice: EndpointSlice): boolean {
    return this.#keysInFlight.delete(keyOf(slice));
  }

  async #track(slice: EndpointSlice, write: () => Promise<unknown>): Promise<void> {
    this.#keysInFlight.add(keyOf(slice));
    try {
      await write();
    } finally {
      this.untrack(slice);
    }
  }
}

/** Records the plan's Events. If the plan has errors, also throws them so that the Service is retried. */
function reportOutcome(recorder: EventRecorder, key: string, service: Service, plan: SlicePlan): void {
  const involvedObject = { apiVersion: "v1", kind: "Service", ...service };
  for (const { type, reason, message } of plan.events) recorder.event(involvedObject, type, reason, message);
  if (plan.errors.length === 0) return;

  const message = plan.errors.length === 1 ? plan.errors[0] : `[${plan.errors.join(", ")}]`;
  recorder.event(
    involvedObject,
    "Warning",
    "FailedToUpdateEndpointSlices",
    `Error updating Endpoint Slices for Service ${key}: ${message}`,
  );
  throw new Error(message);
}

/** Maintains the EndpointSlices of Services with a selector. Source: pkg/controller/endpointslice. */
export const endpointSliceController: Controller = {
  name: "endpointslice-controller",
  start(ctx) {
    const client = controllerClient(ctx.client, "endpointslice-controller").resource(ENDPOINT_SLICES);
    const writer = new EndpointSliceWriter(client);
    const recorder = ctx.recorder("endpoint-slice-controller");
    const services: Informer<Service> = ctx.informers.informer(SERVICES);
    const pods: Informer<Pod> = ctx.informers.informer(PODS);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const slices: Informer<EndpointSlice> = ctx.informers.informer(ENDPOINT_SLICES);
    slices.addIndex(SERVICE_INDEX, (slice) => (isManaged(slice) ? [serviceKeyOf(slice)] : []));

    /** The hint state of each Service that has topology hints. */
    const hintStateByService = new Map<string, HintState>();
    const zones = watchZones(nodes, () => {
      for (const [key, state] of hintStateByService) {
        if (state.isOverloaded(zones.shares())) queue.add(key);
      }
    });
    const triggerTimes = new TriggerTimeTracker();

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
        zoneShares: zones.shares,
        hints,
      });

      const slicesToCreate = service.metadata.deletionTimestamp ? [] : plan.create;
      try {
        await writer.apply(namespace, { ...plan, create: slicesToCreate }, triggerTime);
      } catch (error) {
        // No slices can be created in this namespace any more, and none are needed.
        if (isNamespaceTerminating(error)) return;
        throw error;
      }

      if (plan.hints.isEmpty) hintStateByService.delete(key);
      else hintStateByService.set(key, plan.hints);
      reportOutcome(recorder, key, service, plan);
    };

    const queue = createWorkQueue(ctx, {
      name: "endpointslice-controller",
      workers: 5,
      batchDelayTasks: ENDPOINTS_BATCH_TASKS,
      canDelay: (key) => countEndpoints(slices.byIndex(SERVICE_INDEX, key)) >= MIN_ENDPOINTS_TO_BATCH,
      podCountOf: (key) => triggerTimes.podCount(key) * ENDPOINT_WEIGHT,
      reconcile: sync,
    });

    const enqueueServiceOf = (slice: EndpointSlice): void => {
      if (isManaged(slice)) queue.add(serviceKeyOf(slice));
    };
    const cleanups = [
      ...watchServicesAndPods(services, pods, (key) => queue.add(key)),
      slices.handle({
        update: (slice, old) => {
          const isOwnWrite = writer.untrack(slice);
          if (isOwnWrite || !sliceNeedsSync(slice, old)) return;
          enqueueServiceOf(old);
          enqueueServiceOf(slice);
        },
        delete: (slice) => {
          const isOwnWrite = writer.untrack(slice);
          if (!isOwnWrite) enqueueServiceOf(slice);
        },
      }),
    ];
    return toRunningController(...cleanups, zones.stop, queue.stop);
  },
};
