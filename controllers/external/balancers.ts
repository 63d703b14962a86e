import { REGION } from "../../api/kinds/core/node/labels.js";
import type { Node, Service } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, NODES, SERVICES, splitKey } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { exponentialBackoff } from "../../client/workqueue/backoff.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import type { ClusterEnvironment } from "../runtime/environment.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { explainFailedLoadBalancer } from "./explanations.js";
import {
  addressesOf,
  allocateAddresses,
  CLEANUP_FINALIZER,
  hasCleanupFinalizer,
  isBackendNode,
  neededStep,
  needsLoadBalancerUpdate,
} from "./plan.js";

const BY_ADDRESS = "external/address";
/** The initial and the maximum retry backoff. */
const [RETRY_MS, MAX_RETRY_MS] = [5_000, 300_000];

/**
 * Simulates a cloud provider by assigning addresses to Services of type LoadBalancer. Source:
 * cloud-provider controllers/service.
 */
export const createBalancerController = (environment: ClusterEnvironment): Controller => ({
  name: "service-lb-controller",
  start(ctx) {
    const client = controllerClient(ctx.client, "service-controller").resource(SERVICES);
    const services: Informer<Service> = ctx.informers.informer(SERVICES);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    services.addIndex(BY_ADDRESS, (service) => addressesOf(service).flatMap(({ ip }) => ip ?? []));
    const recorder = ctx.recorder("service-controller");
    const notes = ctx.journal.notes("service-controller", "Service");
    const backoff = exponentialBackoff(RETRY_MS, MAX_RETRY_MS);
    /** The comma-separated names of each load balancer's backend nodes, by Service key. */
    const backendsByService = new Map<string, string>();
    const backendNodeNames = (): string =>
      nodes
        .list()
        .filter(isBackendNode)
        .map(({ metadata }) => metadata.name)
        .join();

    const ensureLoadBalancer = async (
      service: Service,
      recordEvent: (reason: string, message: string, type?: "Warning") => void,
    ): Promise<void> => {
      recordEvent("EnsuringLoadBalancer", "Ensuring load balancer");
      await modifyIfSameUid(client, service, (current) =>
        hasCleanupFinalizer(current)
          ? undefined
          : {
              ...current,
              metadata: {
                ...current.metadata,
                finalizers: [...(current.metadata.finalizers ?? []), CLEANUP_FINALIZER],
              },
            },
      );
      const backendNodes = backendNodeNames();
      if (backendNodes === "")
        recordEvent("UnAvailableLoadBalancer", "There are no available nodes for LoadBalancer", "Warning");
      backendsByService.set(keyOf(service), backendNodes);
      const region = nodes.list()[0]?.metadata.labels?.[REGION];
      const isTaken = (ip: string): boolean => services.byIndex(BY_ADDRESS, ip).length > 0;
      const existingAddresses = addressesOf(service);
      const addressesOrError =
        existingAddresses.length > 0 ? existingAddresses : allocateAddresses(environment, service, { region, isTaken });
      if (typeof addressesOrError === "string") throw new Error(`failed to ensure load balancer: ${addressesOrError}`);
      recordEvent("EnsuredLoadBalancer", "Ensured load balancer");
      if (existingAddresses.length === 0)
        await modifyIfSameUid(
          client,
          service,
          (current) => ({ ...current, status: { ...current.status, loadBalancer: { ingress: addressesOrError } } }),
          "status",
        );
    };

    const deleteLoadBalancer = async (
      service: Service,
      recordEvent: (reason: string, message: string) => void,
    ): Promise<void> => {
      recordEvent("DeletingLoadBalancer", "Deleting load balancer");
      backendsByService.delete(keyOf(service));
      await modifyIfSameUid(client, service, ({ metadata, ...current }) => ({
        ...current,
        metadata: { ...metadata, finalizers: metadata.finalizers?.filter((name) => name !== CLEANUP_FINALIZER) },
      }));
      recordEvent("DeletedLoadBalancer", "Deleted load balancer");
      if (addressesOf(service).length > 0 && !service.metadata.deletionTimestamp)
        await modifyIfSameUid(
          client,
          service,
          (current) => ({ ...current, status: { ...current.status, loadBalancer: {} } }),
          "status",
        );
    };

    const queue = createWorkQueue(ctx, {
      name: "service-lb-controller",
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        const step = service && neededStep(service);
        if (!step) return undefined;
        const recordEvent = (reason: string, message: string, type: "Normal" | "Warning" = "Normal"): void =>
          recorder.event({ apiVersion: "v1", kind: "Service", ...service }, type, reason, message);
        try {
          const runStep = step === "ensure" ? ensureLoadBalancer : deleteLoadBalancer;
          await runStep(service, recordEvent).catch(ignoreErrors(isNotFound));
        } catch (error) {
          notes.record(key, [explainFailedLoadBalancer(service, errorMessage(error))]);
          recordEvent("SyncLoadBalancerFailed", `Error syncing load balancer: ${errorMessage(error)}`, "Warning");
          return { requeueAfterMs: backoff.next(key), periodic: "periodic" };
        }
        backoff.forget(key);
        notes.record(key);
        return undefined;
      },
    });
    /** Records an Event for each load balancer whose backend nodes have changed. Source: nodeSyncService. */
    const onNodeChange = (): void => {
      if (backendsByService.size === 0) return;
      const current = backendNodeNames();
      for (const [key, previousBackends] of backendsByService) {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        if (!service || current === previousBackends) continue;
        backendsByService.set(key, current);
        const [type, reason, message] =
          current === ""
            ? (["Warning", "UnAvailableLoadBalancer", "There are no available nodes for LoadBalancer"] as const)
            : (["Normal", "UpdatedLoadBalancer", "Updated load balancer with new hosts"] as const);
        recorder.event({ apiVersion: "v1", kind: "Service", ...service }, type, reason, message);
      }
    };
    const cleanups = [
      services.handle({
        add: (service) => {
          const isProvisioned =
            hasCleanupFinalizer(service) && addressesOf(service).length > 0 && neededStep(service) === "ensure";
          if (isProvisioned) backendsByService.set(keyOf(service), backendNodeNames());
          else if (neededStep(service)) queue.add(keyOf(service));
        },
        update: (service, old) => {
          if (neededStep(service) === "delete" || needsLoadBalancerUpdate(service, old)) queue.add(keyOf(service));
        },
        delete: (service) => void backendsByService.delete(keyOf(service)),
      }),
      nodes.handle({
        add: onNodeChange,
        update: (node, old) => {
          if (isBackendNode(node) !== isBackendNode(old)) onNodeChange();
        },
        delete: onNodeChange,
      }),
    ];
    return stoppable(...cleanups, queue.stop);
  },
});
