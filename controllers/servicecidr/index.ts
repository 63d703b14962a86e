/**
 * Blocks the deletion of a ServiceCIDR while Services depend on its range, and sets the Ready condition. Source:
 * pkg/controller/servicecidrs.
 */

import { isAllocated } from "../../api/kinds/networking/ipaddress/allocation.js";
import { findServiceCIDRsOf, overlappingCIDRNames } from "../../api/kinds/networking/servicecidr/networks.js";
import type { IPAddress, ServiceCIDR } from "../../api/kinds/schema/api/networking.v1.js";
import { IP_ADDRESSES, SERVICE_CIDRS } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import {
  DEFAULT_READY,
  defaultServiceCIDR,
  planServiceCIDR,
  type ReadyCondition,
  SERVICE_CIDR_FINALIZER,
} from "./plan.js";

/** Sets a ServiceCIDR's Ready condition by server-side apply, with `manager` as the field manager. */
async function applyReady(
  client: Client,
  name: string,
  manager: string,
  ready: ReadyCondition,
  now: number,
): Promise<void> {
  const conditions = [{ type: "Ready", ...ready, lastTransitionTime: formatTimestamp(now) }];
  const body = { apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", metadata: { name }, status: { conditions } };
  await client.resource(SERVICE_CIDRS).patch("", name, "application/apply-patch+yaml", body, {
    subresource: "status",
    force: true,
    fieldManager: manager,
  });
}

/** Adds or removes the finalizer with a strategic merge patch, which leaves other finalizers untouched. */
async function patchFinalizer(client: Client, name: string, change: "add" | "remove"): Promise<void> {
  const metadata =
    change === "add"
      ? { finalizers: [SERVICE_CIDR_FINALIZER] }
      : { "$deleteFromPrimitiveList/finalizers": [SERVICE_CIDR_FINALIZER] };
  await client.resource(SERVICE_CIDRS).patch("", name, "application/strategic-merge-patch+json", { metadata });
}

/**
 * Manages the finalizer and Ready condition of ServiceCIDRs. Upstream waits ten seconds before removing the finalizer,
 * so that all allocators see the deletion. That is unnecessary here, because the allocator reads the store directly.
 */
export const serviceCIDRController: Controller = {
  name: "service-cidr-controller",
  start(ctx) {
    const client = ctx.client.as(
      "system:serviceaccount:kube-system:service-cidrs-controller",
      "kube-controller-manager",
    );
    const cidrs = ctx.informers.informer(SERVICE_CIDRS);
    const addresses = ctx.informers.informer(IP_ADDRESSES);
    const queue = createWorkQueue(ctx, {
      name: "service-cidr-controller",
      reconcile: async (name) => {
        const serviceCidr = cidrs.get("", name);
        if (!serviceCidr) return;
        const { finalizer, ready } = planServiceCIDR(serviceCidr, cidrs.list(), () => addresses.list());
        try {
          if (finalizer) await patchFinalizer(client, name, finalizer);
          if (ready) await applyReady(client, name, "service-cidr-controller", ready, ctx.clock.now());
        } catch (error) {
          if (!isNotFound(error)) throw error;
        }
      },
    });

    const enqueue = (serviceCidr: ServiceCIDR): void => queue.add(serviceCidr.metadata.name ?? "");
    // An added or deleted address matters only to ServiceCIDRs that are being deleted.
    const onAddressChange = (address: IPAddress): void => {
      if (!isAllocated(address)) return;
      const terminating = cidrs.list().filter((serviceCidr) => serviceCidr.metadata.deletionTimestamp);
      for (const name of new Set(findServiceCIDRsOf(address.metadata.name ?? "", terminating))) queue.add(name);
    };
    const cleanups = [
      cidrs.handle({
        add(serviceCidr) {
          enqueue(serviceCidr);
          for (const name of overlappingCIDRNames(serviceCidr, cidrs.list())) queue.add(name);
        },
        update: enqueue,
      }),
      addresses.handle({ canWait: true, add: onAddressChange, delete: onAddressChange }),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};

/** The delay before a deleted default ServiceCIDR is recreated. */
const RECREATE_DELAY_MS = 10_000;
const MANAGER = "kubernetes-service-cidr-controller";

/**
 * Creates the cluster's default ServiceCIDR if it is missing, and marks it as ready. A Ready condition that is already
 * True or False is left alone.
 */
export async function ensureDefaultServiceCIDR(client: Client, cidrs: readonly string[], now: number): Promise<void> {
  const resources = client.resource(SERVICE_CIDRS);
  const wanted = defaultServiceCIDR(cidrs);
  const name = wanted.metadata.name ?? "";
  const existing = await resources.get("", name).catch(ignoreErrors(isNotFound));
  const serviceCidr = existing ?? (await resources.create("", wanted));
  if (serviceCidr.metadata.deletionTimestamp) return;

  const conditions = serviceCidr.status?.conditions ?? [];
  const ready = conditions.find((condition) => condition.type === "Ready")?.status ?? "Unknown";
  const hasExpectedRanges = JSON.stringify(serviceCidr.spec?.cidrs) === JSON.stringify(cidrs);
  if (ready === "Unknown" && hasExpectedRanges) await applyReady(client, name, MANAGER, DEFAULT_READY, now);
}

/** Restores the default ServiceCIDR when it is gone. Part of the API server. */
export const createDefaultServiceCIDRController = (options: { readonly cidrs: readonly string[] }): Controller => ({
  name: MANAGER,
  start(ctx) {
    const client = ctx.client.as("system:apiserver", "kube-apiserver");
    const { name = "" } = defaultServiceCIDR(options.cidrs).metadata;
    const queue = createWorkQueue(ctx, {
      name: MANAGER,
      reconcile: () => ensureDefaultServiceCIDR(client, options.cidrs, ctx.clock.now()),
    });
    const cidrs = ctx.informers.informer(SERVICE_CIDRS);
    // A fork or a snapshot may have been taken during the delay.
    if (!cidrs.get("", name)) queue.add(name);
    const stop = cidrs.handle({
      delete(serviceCidr) {
        if (serviceCidr.metadata.name === name) queue.addAfter(name, RECREATE_DELAY_MS);
      },
    });
    return toRunningController(stop, queue.stop);
  },
});
