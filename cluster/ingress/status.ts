/**
 * Selects the Ingresses that mockube serves, based on their IngressClass, and publishes their address in their status.
 */

import { isDefaultIngressClass } from "../../api/kinds/networking/ingressclass/index.js";
import type { Ingress, IngressClass } from "../../api/kinds/schema/api/networking.v1.js";
import { keyOf, splitKey } from "../../client/api.js";
import type { Client, ResourceRef } from "../../client/client.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { CLASS_NAME, CONTROLLER, ingressClassOf, PROXY_HOSTNAME } from "../../client/helpers/ingress-nginx.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import type { PlaneWith } from "../plane/types.js";

const ref = (resource: string): ResourceRef => ({ group: "networking.k8s.io", version: "v1", resource });
const INGRESSES = ref("ingresses");
const CLASSES = ref("ingressclasses");

/**
 * Creates the `nginx` IngressClass, unless a class with that name or controller exists. It becomes the default if no
 * other class is.
 */
export async function ensureIngressClass(client: Client): Promise<void> {
  const classes = client.resource<IngressClass>(CLASSES);
  const { items } = await classes.list("");
  if (items.some(({ metadata, spec }) => spec?.controller === CONTROLLER || metadata.name === CLASS_NAME)) return;
  const isDefault = !items.some(isDefaultIngressClass);
  const annotations = isDefault ? { "ingressclass.kubernetes.io/is-default-class": "true" } : undefined;
  await classes.create("", { metadata: { name: CLASS_NAME, annotations }, spec: { controller: CONTROLLER } });
}

/** Watches the Ingresses that have mockube's class or no class. In `local`, the class needs no IngressClass object. */
export function watchIngresses({ config, api: { informers } }: PlaneWith<"config" | "api">) {
  const ingresses = informers.informer<Ingress>(INGRESSES);
  const classes = informers.informer<IngressClass>(CLASSES);
  const isOurs = (ingress: Ingress): boolean => {
    const name = ingressClassOf(ingress);
    if (name === undefined) return true;
    const ingressClass = classes.get("", name);
    return ingressClass
      ? ingressClass.spec?.controller === CONTROLLER
      : name === CLASS_NAME && config.environment === "local";
  };
  return {
    ingresses,
    isOurs,
    /** Calls `changed` when an Ingress or a class has changed. */
    subscribe(changed: () => void): () => void {
      const handler = { add: changed, update: changed, delete: changed };
      const cleanups = [ingresses.handle(handler), classes.handle(handler)];
      return () => {
        for (const stop of cleanups) stop();
      };
    },
  };
}

/** Writes the address into the status of the Ingresses. */
export function startIngressStatusUpdater(
  ctx: ControllerContext,
  { ingresses, isOurs }: ReturnType<typeof watchIngresses>,
): () => void {
  const client = ctx.client.resource<Ingress>(INGRESSES);
  const queue = createWorkQueue(ctx, {
    name: "ingress",
    async reconcile(key) {
      const { namespace, name } = splitKey(key);
      const ingress = ingresses.get(namespace, name);
      if (!ingress || !isOurs(ingress)) return;
      const hasAddress = Boolean(ingress.status?.loadBalancer?.ingress?.length);
      if (hasAddress) return;
      const withAddress = (current: Ingress): Ingress => ({
        ...current,
        status: { ...current.status, loadBalancer: { ingress: [{ hostname: PROXY_HOSTNAME }] } },
      });
      await client.modify(namespace, name, withAddress, { subresource: "status" });
    },
  });
  const add = (ingress: Ingress): void => queue.add(keyOf(ingress));
  const removeHandler = ingresses.handle({ add, update: add });
  const removeClassHandler = ctx.informers.informer(CLASSES).handle({ add: () => ingresses.list().forEach(add) });
  return () => {
    removeClassHandler();
    removeHandler();
    queue.stop();
  };
}
