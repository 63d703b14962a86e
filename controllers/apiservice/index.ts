import type { ApiObject } from "../../api/kinds/object.js";
import type { APIService, APIServiceSpec } from "../../api/kinds/schema/api/apiregistration.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { API_SERVICES, ENDPOINT_SLICES, SERVICES } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import type {
  Controller,
  ControllerContext,
  ReconcileResult,
  RunningController,
} from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { exponentialBackoff } from "../../client/workqueue/backoff.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { type APIServiceBackend, findBackendProblem, planAvailability } from "./plan.js";

const SERVICE_NAME_LABEL = "kubernetes.io/service-name";

/** The backend of a local APIService, which has no Service. */
const NO_BACKEND: APIServiceBackend = { service: undefined, slices: [] };

/** Finds a Service and its EndpointSlices. */
interface BackendLookup {
  find(namespace: string, name: string): APIServiceBackend;
}

/** The API server's access to aggregated API servers. */
export interface AggregatedServers {
  /** Whether the server runs outside the cluster, in which case its Service needs no pods. */
  isExternal(spec: APIServiceSpec): boolean;
  /** Sends a discovery request to the server. Resolves to the error message if it fails. */
  check(spec: APIServiceSpec): Promise<string | undefined>;
}

/** The interval between availability checks, which is also the maximum retry backoff. */
const RESYNC_MS = 30_000;
const INITIAL_BACKOFF_MS = 100;

class APIServiceMonitor {
  private readonly backoff = exponentialBackoff(INITIAL_BACKOFF_MS, RESYNC_MS);
  private readonly client: ResourceClient<APIService>;
  private readonly apiServices: Informer<APIService>;
  private readonly queue: ReturnType<typeof createWorkQueue>;
  private readonly cleanups: (() => void)[] = [];
  /** The names of the APIServices that refer to a Service. Most clusters have none. */
  private readonly aggregatedNames = new Set<string>();
  private backends: BackendLookup | undefined;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly servers: AggregatedServers,
  ) {
    this.client = ctx.client.as("system:apiserver", "kube-apiserver").resource(API_SERVICES);
    this.apiServices = ctx.informers.informer(API_SERVICES);
    this.queue = createWorkQueue(ctx, {
      name: "apiservice-availability",
      // Use several workers, so that an unresponsive server does not delay the checks of other servers.
      workers: 5,
      reconcile: (name) => this.reconcile(name),
    });
  }

  start(): RunningController {
    const { apiServices, aggregatedNames, queue, cleanups } = this;
    const enqueue = (object: APIService): void => {
      const { name = "" } = object.metadata;
      if (object.spec?.service) aggregatedNames.add(name);
      else aggregatedNames.delete(name);
      queue.add(name);
    };
    cleanups.push(
      apiServices.handle({
        add: enqueue,
        update: enqueue,
        delete: (object) => aggregatedNames.delete(object.metadata.name ?? ""),
      }),
    );
    // Read `cleanups` only when stopping, because `watchBackends` adds to it later.
    const stopWatching = (): void => {
      for (const cleanup of cleanups) cleanup();
    };
    return toRunningController(stopWatching, queue.stop);
  }

  private async reconcile(name: string): Promise<ReconcileResult> {
    const { ctx, client, apiServices, servers, backoff } = this;
    const apiService = apiServices.get("", name);
    if (!apiService) return;

    const backend = this.findBackend(apiService);
    const shouldCheck = apiService.spec?.service !== undefined && !findBackendProblem(apiService, backend);
    const discoveryError = shouldCheck ? await servers.check(apiService.spec) : undefined;
    if (discoveryError === undefined) backoff.forget(name);
    const requeueAfterMs = discoveryError === undefined ? RESYNC_MS : backoff.nextDelayMs(name);

    /** Returns the APIService with an updated Available condition, or undefined if it is unchanged. */
    const withAvailability = (current: APIService): APIService | undefined => {
      const status = planAvailability(current, backend, ctx.clock.now(), discoveryError);
      return status && { ...current, status: { ...current.status, ...status } };
    };
    if (withAvailability(apiService))
      await client.modify("", name, withAvailability, { subresource: "status" }).catch(ignoreErrors(isNotFound));

    // Poll, because a change in an external server causes no informer event.
    return shouldCheck ? { requeueAfterMs, periodic: "periodic" } : undefined;
  }

  private findBackend(apiService: APIService): APIServiceBackend {
    const serviceRef = apiService.spec?.service as { namespace: string; name: string } | undefined;
    if (!serviceRef) return NO_BACKEND;
    this.backends ??= this.watchBackends();
    const isExternal = this.servers.isExternal(apiService.spec);
    return { ...this.backends.find(serviceRef.namespace, serviceRef.name), isExternal };
  }

  /**
   * Starts watching Services and EndpointSlices. Most clusters have no aggregated API, so the watches start only when
   * the first one is reconciled.
   */
  private watchBackends(): BackendLookup {
    const { ctx, cleanups } = this;
    const services = ctx.informers.informer(SERVICES);
    const slices = ctx.informers.informer(ENDPOINT_SLICES);
    const onServiceChange = ({ metadata }: ApiObject): void =>
      this.enqueueApiServicesOf(metadata.namespace, metadata.name);
    const onSliceChange = ({ metadata }: ApiObject): void =>
      this.enqueueApiServicesOf(metadata.namespace, metadata.labels?.[SERVICE_NAME_LABEL]);
    cleanups.push(services.handle({ add: onServiceChange, update: onServiceChange, delete: onServiceChange }));
    cleanups.push(slices.handle({ add: onSliceChange, update: onSliceChange, delete: onSliceChange }));

    const slicesOf = (namespace: string, name: string): EndpointSlice[] =>
      slices.list(namespace).filter((slice) => slice.metadata.labels?.[SERVICE_NAME_LABEL] === name);
    return {
      find: (namespace, name) => ({ service: services.get(namespace, name), slices: slicesOf(namespace, name) }),
    };
  }

  private enqueueApiServicesOf(namespace: string | undefined, service: string | undefined): void {
    const { apiServices, aggregatedNames, queue } = this;
    for (const name of aggregatedNames) {
      const serviceRef = apiServices.get("", name)?.spec?.service;
      if (serviceRef?.namespace === namespace && serviceRef?.name === service) queue.add(name);
    }
  }
}

/** Sets the Available condition of each APIService. Source: kube-aggregator pkg/controllers/status. */
export const createAvailabilityController = (servers: AggregatedServers): Controller => ({
  name: "apiservice-availability-controller",
  start: (ctx) => new APIServiceMonitor(ctx, servers).start(),
});
