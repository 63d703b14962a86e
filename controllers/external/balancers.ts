import { REGION_LABEL } from "../../api/kinds/core/node/labels.js";
import type { LoadBalancerIngress, LoadBalancerStatus, Node, Service } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, NODES, SERVICES, splitKey } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext } from "../../client/controller/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { exponentialBackoff } from "../../client/workqueue/backoff.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import type { ClusterEnvironment } from "../runtime/environment.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { explainFailedLoadBalancer } from "./explanations.js";
import {
  addressesOf,
  allocateAddresses,
  CLEANUP_FINALIZER,
  hasCleanupFinalizer,
  isBackendNode,
  loadBalancerAction,
  needsLoadBalancerUpdate,
} from "./plan.js";

const BY_ADDRESS = "external/address";
const INITIAL_RETRY_MS = 5_000;
const MAX_RETRY_MS = 300_000;

/** Returns the Service with the cleanup finalizer added, or undefined if it already has the finalizer. */
function addCleanupFinalizer(service: Service): Service | undefined {
  if (hasCleanupFinalizer(service)) return undefined;
  const finalizers = [...(service.metadata.finalizers ?? []), CLEANUP_FINALIZER];
  return { ...service, metadata: { ...service.metadata, finalizers } };
}

function removeCleanupFinalizer({ metadata, ...service }: Service): Service {
  const finalizers = metadata.finalizers?.filter((name) => name !== CLEANUP_FINALIZER);
  return { ...service, metadata: { ...metadata, finalizers } };
}

/** Creates and deletes the load balancers of Services, and tracks their backend nodes. */
class SimulatedLoadBalancers {
  private readonly client: ResourceClient<Service>;
  private readonly recorder: ReturnType<ControllerContext["recorder"]>;
  /** The comma-separated names of each load balancer's backend nodes, by Service key. */
  private readonly backendsByService = new Map<string, string>();

  constructor(
    ctx: ControllerContext,
    private readonly environment: ClusterEnvironment,
    private readonly services: Informer<Service>,
    private readonly nodes: Informer<Node>,
  ) {
    this.client = controllerClient(ctx.client, "service-controller").resource(SERVICES);
    services.addIndex(BY_ADDRESS, (service) => addressesOf(service).flatMap(({ ip }) => ip ?? []));
    this.recorder = ctx.recorder("service-controller");
  }

  /** Creates or updates a Service's load balancer. Rejects if the provider cannot create it. */
  async ensure(service: Service): Promise<void> {
    this.recordEvent(service, "Normal", "EnsuringLoadBalancer", "Ensuring load balancer");
    await modifyIfSameUid(this.client, service, addCleanupFinalizer);

    const backendNodes = this.backendNodeNames();
    if (backendNodes === "") this.warnOfNoBackends(service);
    this.backendsByService.set(keyOf(service), backendNodes);

    const newAddresses = addressesOf(service).length === 0 ? this.chooseAddresses(service) : undefined;
    this.recordEvent(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
    if (newAddresses) await this.writeStatus(service, { ingress: newAddresses });
  }

  async delete(service: Service): Promise<void> {
    this.recordEvent(service, "Normal", "DeletingLoadBalancer", "Deleting load balancer");
    this.forget(service);
    await modifyIfSameUid(this.client, service, removeCleanupFinalizer);
    this.recordEvent(service, "Normal", "DeletedLoadBalancer", "Deleted load balancer");
    if (addressesOf(service).length > 0 && !service.metadata.deletionTimestamp) await this.writeStatus(service, {});
  }

  /** Starts to track the backends of a load balancer that already exists. */
  track(service: Service): void {
    this.backendsByService.set(keyOf(service), this.backendNodeNames());
  }

  forget(service: Service): void {
    this.backendsByService.delete(keyOf(service));
  }

  /** Records an Event for each load balancer whose backend nodes have changed. Source: nodeSyncService. */
  syncBackends(): void {
    if (this.backendsByService.size === 0) return;
    const backendNodes = this.backendNodeNames();
    for (const [key, previousBackends] of this.backendsByService) {
      const { namespace, name } = splitKey(key);
      const service = this.services.get(namespace, name);
      if (!service || backendNodes === previousBackends) continue;
      this.backendsByService.set(key, backendNodes);
      if (backendNodes === "") this.warnOfNoBackends(service);
      else this.recordEvent(service, "Normal", "UpdatedLoadBalancer", "Updated load balancer with new hosts");
    }
  }

  recordEvent(service: Service, type: "Normal" | "Warning", reason: string, message: string): void {
    this.recorder.event({ apiVersion: "v1", kind: "Service", ...service }, type, reason, message);
  }

  private warnOfNoBackends(service: Service): void {
    this.recordEvent(service, "Warning", "UnAvailableLoadBalancer", "There are no available nodes for LoadBalancer");
  }

  private backendNodeNames(): string {
    return this.nodes
      .list()
      .filter(isBackendNode)
      .map(({ metadata }) => metadata.name)
      .join();
  }

  private chooseAddresses(service: Service): LoadBalancerIngress[] {
    const region = this.nodes.list()[0]?.metadata.labels?.[REGION_LABEL];
    const isTaken = (ip: string): boolean => this.services.byIndex(BY_ADDRESS, ip).length > 0;
    const addressesOrError = allocateAddresses(this.environment, service, { region, isTaken });
    if (typeof addressesOrError === "string") throw new Error(`failed to ensure load balancer: ${addressesOrError}`);
    return addressesOrError;
  }

  private writeStatus(service: Service, loadBalancer: LoadBalancerStatus): Promise<unknown> {
    const withStatus = (current: Service): Service => ({ ...current, status: { ...current.status, loadBalancer } });
    return modifyIfSameUid(this.client, service, withStatus, "status");
  }
}

/**
 * Simulates a cloud provider by assigning addresses to Services of type LoadBalancer. Source:
 * cloud-provider controllers/service.
 */
export const createBalancerController = (environment: ClusterEnvironment): Controller => ({
  name: "service-lb-controller",
  start(ctx) {
    const services: Informer<Service> = ctx.informers.informer(SERVICES);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const balancers = new SimulatedLoadBalancers(ctx, environment, services, nodes);
    const notes = ctx.journal.createNotes("service-controller", "Service");
    const backoff = exponentialBackoff(INITIAL_RETRY_MS, MAX_RETRY_MS);

    const queue = createWorkQueue(ctx, {
      name: "service-lb-controller",
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        const step = service && loadBalancerAction(service);
        if (!step) return undefined;
        try {
          const work = step === "ensure" ? balancers.ensure(service) : balancers.delete(service);
          await work.catch(ignoreErrors(isNotFound));
        } catch (error) {
          notes.record(key, [explainFailedLoadBalancer(service, errorMessage(error))]);
          balancers.recordEvent(
            service,
            "Warning",
            "SyncLoadBalancerFailed",
            `Error syncing load balancer: ${errorMessage(error)}`,
          );
          return { requeueAfterMs: backoff.nextDelayMs(key), periodic: "periodic" };
        }
        backoff.forget(key);
        // Clear the explanation of an earlier failure.
        notes.record(key);
        return undefined;
      },
    });

    const cleanups = [
      services.handle({
        add: (service) => {
          const isProvisioned =
            hasCleanupFinalizer(service) && addressesOf(service).length > 0 && loadBalancerAction(service) === "ensure";
          if (isProvisioned) balancers.track(service);
          else if (loadBalancerAction(service)) queue.add(keyOf(service));
        },
        update: (service, old) => {
          if (loadBalancerAction(service) === "delete" || needsLoadBalancerUpdate(service, old))
            queue.add(keyOf(service));
        },
        delete: (service) => balancers.forget(service),
      }),
      nodes.handle({
        add: () => balancers.syncBackends(),
        update: (node, old) => {
          if (isBackendNode(node) !== isBackendNode(old)) balancers.syncBackends();
        },
        delete: () => balancers.syncBackends(),
      }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
});
