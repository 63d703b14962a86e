import { buildIPAddress } from "../../api/kinds/networking/ipaddress/allocation.js";
import { findServiceCIDRsOf } from "../../api/kinds/networking/servicecidr/networks.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { IPAddress } from "../../api/kinds/schema/api/networking.v1.js";
import { IP_ADDRESSES, keyOf, SERVICE_CIDRS, SERVICES, splitKey } from "../../client/api.js";
import type { Timer } from "../../client/component/types.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { createEventSeriesRecorder } from "../../client/events/series.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { type AddressListers, planAddress, planService } from "./plan.js";

const NAME = "ipallocator-repair-controller";
/**
 * Upstream checks all objects this often, and so restores an IPAddress that a client has deleted. Here, the check comes
 * this long after a change that may need it, so a cluster at rest does nothing.
 */
const RESYNC_MS = 3 * 60_000;

/** Keeps IPAddresses consistent with the cluster IPs of Services: creates missing ones, and deletes leaked ones. */
export const ipAddressRepairController: Controller = {
  name: NAME,
  start(ctx) {
    const client = ctx.client.as("system:apiserver", "kube-apiserver");
    const services = ctx.informers.informer(SERVICES);
    const addresses = ctx.informers.informer(IP_ADDRESSES);
    const cidrs = ctx.informers.informer(SERVICE_CIDRS);
    const recordEvent = createEventSeriesRecorder(ctx, client, NAME);
    const listers: AddressListers = {
      address: (name) => addresses.get("", name),
      service: (namespace, name) => services.get(namespace, name),
      inRange: (address) => findServiceCIDRsOf(address, cidrs.list()).length > 0,
    };
    const removeAddress = async (name: string): Promise<void> => {
      await client.resource(IP_ADDRESSES).delete("", name).catch(ignoreErrors(isNotFound));
    };

    let timer: Timer | undefined;
    const resync = (): void => {
      timer = undefined;
      for (const service of services.list()) enqueueService(service);
      for (const ipAddress of addresses.list()) enqueueAddress(ipAddress);
    };
    const scheduleResync = (): void => {
      timer ??= ctx.clock.setTimeout(resync, RESYNC_MS, "periodic");
    };

    const serviceQueue = createWorkQueue(ctx, {
      name: `${NAME} services`,
      workers: 5,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const service = services.get(namespace, name);
        if (!service) return;
        for (const { address, repair, problem } of planService(service, listers)) {
          // A problem that has no repair is reported again by every check.
          if (!repair) scheduleResync();
          if (problem) recordEvent(service, "Warning", problem.reason, "ClusterIPAllocation", problem.note);
          if (repair === "recreate") await removeAddress(address);
          if (repair) await client.resource(IP_ADDRESSES).create("", buildIPAddress(address, service));
        }
      },
    });

    const addressQueue = createWorkQueue(ctx, {
      name: `${NAME} addresses`,
      workers: 5,
      reconcile: async (name) => {
        const ipAddress = addresses.get("", name);
        if (!ipAddress) return;
        const plan = planAddress(ipAddress, listers, ctx.clock.now());
        if (!plan) return;
        if ("againMs" in plan) return { requeueAfterMs: plan.againMs };
        recordEvent(ipAddress, "Warning", plan.removalReason.reason, "IPAddressAllocation", plan.removalReason.note);
        await removeAddress(name);
      },
    });

    // The allocator writes a Service and its IPAddress together, so most changes need no repair. Only the objects that
    // need one are queued.
    const enqueueService = (service: Service): void => {
      if (planService(service, listers).length > 0) serviceQueue.add(keyOf(service));
    };
    const enqueueAddress = (ipAddress: IPAddress): void => {
      if (planAddress(ipAddress, listers, ctx.clock.now())) addressQueue.add(keyOf(ipAddress));
    };
    const onAddressUpdate = (ipAddress: IPAddress): void => {
      enqueueAddress(ipAddress);
      scheduleResync();
    };
    const onAddressDelete = ({ spec }: IPAddress): void => {
      const service = services.get(spec?.parentRef?.namespace ?? "", spec?.parentRef?.name ?? "");
      if (service && planService(service, listers).length > 0) scheduleResync();
    };
    const onServiceDelete = ({ spec }: Service): void => {
      if (spec.clusterIPs?.some(listers.address)) scheduleResync();
    };
    const cleanups = [
      services.handle({ canWait: true, add: enqueueService, update: enqueueService, delete: onServiceDelete }),
      addresses.handle({ canWait: true, add: enqueueAddress, update: onAddressUpdate, delete: onAddressDelete }),
      cidrs.handle({ delete: scheduleResync }),
    ];
    return toRunningController(
      () => ctx.clock.clearTimeout(timer),
      ...cleanups,
      serviceQueue.stop,
      addressQueue.stop,
      recordEvent.stop,
    );
  },
};
