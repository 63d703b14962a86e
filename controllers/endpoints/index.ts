import type { Endpoints } from "../../api/kinds/schema/api/core.v1.js";
import { ENDPOINTS, keyOf, PODS, SERVICES, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { errorMessage, ignoreErrors, isNamespaceTerminating, isNotFound } from "../../client/errors.js";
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
import { planEndpoints } from "./plan.js";

const LEADER_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";

/** Maintains the legacy Endpoints object of each Service with a selector. Source: pkg/controller/endpoint. */
export const endpointsController: Controller = {
  name: "endpoints-controller",
  start(ctx) {
    const client = controllerClient(ctx.client, "endpoint-controller").resource(ENDPOINTS);
    const recorder = ctx.recorder("endpoint-controller");
    const services = ctx.informers.informer(SERVICES);
    const pods = ctx.informers.informer(PODS);
    const endpoints = ctx.informers.informer(ENDPOINTS);
    const triggerTimes = new TriggerTimeTracker();

    /** Creates or updates a Service's Endpoints, and records a warning if that fails. */
    const writeEndpoints = async (key: string, current: Endpoints | undefined, desired: Endpoints): Promise<void> => {
      const { namespace } = splitKey(key);
      try {
        if (current) await client.update(namespace, desired);
        else await client.create(namespace, desired);
      } catch (error) {
        if (isNamespaceTerminating(error)) return;
        const [reason, text] = current
          ? ["FailedToUpdateEndpoint", `Failed to update endpoint ${key}`]
          : ["FailedToCreateEndpoint", `Failed to create endpoint for service ${key}`];
        recorder.event(desired, "Warning", reason, `${text}: ${errorMessage(error)}`);
        throw error;
      }
    };

    const queue = createWorkQueue(ctx, {
      name: "endpoints-controller",
      workers: 5,
      batchDelayTasks: ENDPOINTS_BATCH_TASKS,
      canDelay: (key) => {
        const { namespace, name } = splitKey(key);
        const subsets = endpoints.get(namespace, name)?.subsets ?? [];
        return subsets.reduce((n, subset) => n + (subset.addresses?.length ?? 0), 0) >= MIN_ENDPOINTS_TO_BATCH;
      },
      podCountOf: (key) => triggerTimes.podCount(key) * ENDPOINT_WEIGHT,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        const current = endpoints.get(namespace, name);
        if (!service) {
          triggerTimes.forget(key);
          if (current) await client.delete(namespace, name).catch(ignoreErrors(isNotFound));
          return;
        }
        if (!hasManagedEndpoints(service)) return;
        const selected = podsForService(pods, service);
        const desired = planEndpoints(service, selected, current, triggerTimes.recordSync(key, service, selected));
        if (desired) await writeEndpoints(key, current, desired);
      },
    });

    let isStarting = true;
    const cleanups = [
      ...watchServicesAndPods(services, pods, (key) => queue.add(key)),
      endpoints.handle({
        canWait: true,
        // At startup, queue the existing Endpoints, so that any whose Service no longer exists are deleted. Skip
        // Endpoints that are used for leader election, which never have a Service.
        add: (added) => {
          const isAtStartup = isStarting || ctx.isInitialSync?.();
          if (isAtStartup && added.metadata.annotations?.[LEADER_ANNOTATION] === undefined) queue.add(keyOf(added));
        },
        delete: (endpoints) => queue.add(keyOf(endpoints)),
      }),
    ];
    isStarting = false;
    return toRunningController(...cleanups, queue.stop);
  },
};
