import type { ApiObject } from "../../api/kinds/object.js";
import type { ConfigMap, Namespace, ServiceAccount } from "../../api/kinds/schema/api/core.v1.js";
import { CONFIG_MAPS, NAMESPACES, SERVICE_ACCOUNTS } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { ignoreErrors, isNamespaceTerminating, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { ROOT_CA_NAME, rootCAConfigMap, rootCAIsCorrect } from "./plan.js";

const DEFAULT_ACCOUNT = "default";

const isActive = (namespace: Namespace | undefined): boolean =>
  namespace?.status?.phase === "Active" && !namespace.metadata.deletionTimestamp;
/** Retrying does not help if the namespace is gone. */
const ignorePermanentErrors = ignoreErrors(isNamespaceTerminating, isNotFound);

/**
 * Creates the ServiceAccount "default" in every active namespace. Source:
 * pkg/controller/serviceaccount/serviceaccounts_controller.go.
 */
export const serviceAccountController: Controller = {
  name: "service-account-controller",
  start(ctx: ControllerContext): RunningController {
    const client = controllerClient(ctx.client, "service-account-controller").resource(SERVICE_ACCOUNTS);
    const namespaces: Informer<Namespace> = ctx.informers.informer(NAMESPACES);
    const accounts: Informer<ServiceAccount> = ctx.informers.informer(SERVICE_ACCOUNTS);
    const queue = createWorkQueue(ctx, {
      name: "service-account-controller",
      workers: 5,
      reconcile: async (namespace) => {
        if (!isActive(namespaces.get("", namespace)) || accounts.get(namespace, DEFAULT_ACCOUNT)) return;
        const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: DEFAULT_ACCOUNT, namespace } };
        await client.create(namespace, account).catch(ignorePermanentErrors);
      },
    });
    const enqueue = (namespace: Namespace): void => {
      const { name = "" } = namespace.metadata;
      if (isActive(namespace) && !accounts.get(name, DEFAULT_ACCOUNT)) queue.add(name);
    };
    const cleanups = [
      namespaces.handle({ add: enqueue, update: enqueue }),
      accounts.handle({
        delete: (account) => {
          if (account.metadata.name === DEFAULT_ACCOUNT) queue.add(account.metadata.namespace ?? "");
        },
      }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};

interface RootCAOptions {
  /** PEM of the cluster's CA. */
  readonly caCert: string;
}

/**
 * Publishes the ConfigMap kube-root-ca.crt in every namespace. Source:
 * pkg/controller/certificates/rootcacertpublisher/publisher.go.
 */
export function createRootCAPublisher(options: RootCAOptions): Controller {
  return {
    name: "root-ca-certificate-publisher-controller",
    start(ctx) {
      const client = controllerClient(ctx.client, "root-ca-cert-publisher").resource(CONFIG_MAPS);
      const namespaces: Informer<Namespace> = ctx.informers.informer(NAMESPACES);
      const configMaps = ctx.informers.informer(CONFIG_MAPS);
      const wanted = rootCAConfigMap(options.caCert);

      /** Returns the repaired ConfigMap, or undefined if it is already correct. */
      const withRootCa = (latest: ConfigMap): ConfigMap | undefined => {
        if (rootCAIsCorrect(latest, options.caCert)) return undefined;
        const annotations = { ...latest.metadata.annotations, ...wanted.metadata.annotations };
        return { ...latest, data: wanted.data, metadata: { ...latest.metadata, annotations } };
      };

      const reconcile = async (namespace: string): Promise<void> => {
        const current = configMaps.get(namespace, ROOT_CA_NAME);
        if (current && rootCAIsCorrect(current, options.caCert)) return;
        if (current) {
          await client.modify(namespace, ROOT_CA_NAME, withRootCa).catch(ignorePermanentErrors);
        } else if (isActive(namespaces.get("", namespace))) {
          const configMap = { ...wanted, metadata: { ...wanted.metadata, namespace } };
          await client.create(namespace, configMap).catch(ignorePermanentErrors);
        }
      };
      const queue = createWorkQueue(ctx, { name: "root-ca-cert-publisher", workers: 5, reconcile });

      const enqueue = (namespace: Namespace): void => {
        const { name = "" } = namespace.metadata;
        if (isActive(namespace) && !configMaps.get(name, ROOT_CA_NAME)) queue.add(name);
      };
      const onConfigMapChange = (map: ApiObject): void => {
        if (map.metadata.name === ROOT_CA_NAME) queue.add(map.metadata.namespace ?? "");
      };
      const watchedNames = [ROOT_CA_NAME];
      return toRunningController(
        namespaces.handle({ add: enqueue, update: enqueue }),
        configMaps.handle(
          { add: onConfigMapChange, update: onConfigMapChange, delete: onConfigMapChange },
          watchedNames,
        ),
        queue.stop,
      );
    },
  };
}
