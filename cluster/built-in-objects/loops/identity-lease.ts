/**
 * The Lease that announces this API server, and the collection of other servers' expired ones. Sources:
 * pkg/controlplane/apiserver/server.go, pkg/controlplane/controller/apiserverleasegc.
 */

import { LEASES } from "../../../api/kinds/resources.js";
import type { Lease } from "../../../api/kinds/schema/api/coordination.v1.js";
import type { Timer } from "../../../client/component/types.js";
import type { Controller, ControllerContext } from "../../../client/controller/types.js";
import { ignoreErrors } from "../../../client/errors.js";
import { formatMicroTimestamp } from "../../../client/helpers/time.js";
import { CHANGES_ONLY, type Client, isNotFound } from "../../../client/index.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import { describeError } from "../../../host/user-error.js";
import type { MaintainedObject } from "./maintained-object.js";

const NAMESPACE = "kube-system";
/** The machine's own name would make runs differ, and would leave a Lease behind when a state folder moves. */
const HOSTNAME = "control-plane";
/** Upstream's name for a server on `HOSTNAME`: the start of a SHA-256 hash of it and `kube-apiserver`, in base 32. */
const NAME = "apiserver-6vzvajxlkf7lcarzgdc4jnyaru";
const IDENTITY_LABEL = "apiserver.kubernetes.io/identity";
const LABELS = { [IDENTITY_LABEL]: "kube-apiserver", "kubernetes.io/hostname": HOSTNAME };
const DURATION_SECONDS = 3600;
const RENEW_MS = 10_000;
const COLLECTION_INTERVAL_MS = 3_600_000;

const renewed = (lease: Lease, now: number): Lease => ({
  ...lease,
  metadata: { ...lease.metadata, labels: { ...lease.metadata.labels, ...LABELS } },
  spec: { ...lease.spec, leaseDurationSeconds: DURATION_SECONDS, renewTime: formatMicroTimestamp(now) },
});

export const identityLease = (newUuid: () => string): MaintainedObject<Lease> => ({
  resource: LEASES,
  namespace: NAMESPACE,
  name: NAME,
  intervalMs: RENEW_MS,
  build: (now) =>
    renewed({ metadata: { namespace: NAMESPACE, name: NAME }, spec: { holderIdentity: `${NAME}_${newUuid()}` } }, now),
});

/**
 * Renews the identity Lease just before a client reads it, or while one watches it, as the kubelets do with theirs
 * (client/component/heartbeats.ts). A write every ten seconds would keep an idle cluster and its disk busy.
 */
export class IdentityLeaseRenewal {
  /** Undefined while the cluster's components are not running. */
  private running: { readonly ctx: ControllerContext; readonly client: Client } | undefined;
  private watchers = 0;
  private timer: Timer | undefined;
  private renewal: Promise<void> | undefined;

  /** A read waits for the renewal, so `client` must not call webhooks, which may themselves read Leases. */
  controller(client: Client): Controller {
    return {
      name: "identity-lease-controller",
      start: (ctx) => {
        this.running = { ctx, client };
        this.updateTimer();
        return toRunningController(() => {
          ctx.clock.clearTimeout(this.timer);
          this.timer = undefined;
          this.running = undefined;
        });
      },
    };
  }

  /** Returns undefined if no renewal is due. Never rejects, because reads must work on a full disk. */
  renewIfDue(): Promise<void> | undefined {
    if (!this.running || this.renewal) return this.renewal;
    const { ctx, client } = this.running;
    const now = ctx.clock.now();
    const lease = ctx.informers.informer(LEASES).get(NAMESPACE, NAME);
    const age = now - Date.parse(lease?.spec?.renewTime ?? "");
    if (!lease || (age >= 0 && age < RENEW_MS)) return undefined;

    ctx.activity.begin();
    this.renewal = client
      .resource(LEASES)
      .modify(NAMESPACE, NAME, (current) => renewed(current, now))
      .catch((error) => ctx.log.debug({ error: describeError(error) }, "the identity Lease was not renewed"))
      .then(() => {
        this.renewal = undefined;
        ctx.activity.end();
      });
    return this.renewal;
  }

  /** Registers a client's watch. Returns a function that unregisters it. */
  registerWatch(): () => void {
    this.watchers++;
    this.updateTimer();
    return () => {
      this.watchers--;
    };
  }

  private updateTimer(): void {
    if (!this.running || this.watchers === 0) return;
    const tick = (): void => {
      this.timer = undefined;
      if (this.watchers > 0) void this.renewIfDue();
      this.updateTimer();
    };
    this.timer ??= this.running.ctx.clock.setTimeout(tick, RENEW_MS, "periodic");
  }
}

const belongsToAnotherServer = ({ metadata }: Lease): boolean =>
  metadata.namespace === NAMESPACE &&
  metadata.name !== NAME &&
  metadata.labels?.[IDENTITY_LABEL] === LABELS[IDENTITY_LABEL];

/** A Lease without a time or a duration counts as expired. */
function isExpired({ spec }: Lease, now: number): boolean {
  if (!spec?.renewTime || spec.leaseDurationSeconds === undefined) return true;
  return Date.parse(spec.renewTime) + spec.leaseDurationSeconds * 1000 < now;
}

const COLLECTOR = "identity-lease-garbage-collector";

/**
 * Deletes the expired Leases of other servers, such as those in a real cluster's etcd snapshot. It looks at the start,
 * and then once an hour for as long as there are any.
 */
export const identityLeaseCollector: Controller = {
  name: COLLECTOR,
  start(ctx) {
    const leases = ctx.informers.informer(LEASES);
    const client = ctx.client.as("system:apiserver", "kube-apiserver").resource(LEASES);
    const queue = createWorkQueue(ctx, {
      name: COLLECTOR,
      async reconcile(name) {
        const lease = leases.get(NAMESPACE, name);
        if (!lease || !belongsToAnotherServer(lease)) return;
        if (!isExpired(lease, ctx.clock.now())) return { requeueAfterMs: COLLECTION_INTERVAL_MS, periodic: "periodic" };
        await client.delete(NAMESPACE, name).catch(ignoreErrors(isNotFound));
      },
    });
    const schedule = (lease: Lease): void => {
      if (belongsToAnotherServer(lease)) queue.addAfter(lease.metadata.name ?? "", COLLECTION_INTERVAL_MS, "periodic");
    };
    for (const { metadata } of leases.list(NAMESPACE).filter(belongsToAnotherServer)) queue.add(metadata.name ?? "");
    return toRunningController(leases.handle({ add: schedule, update: schedule }, CHANGES_ONLY), queue.stop);
  },
};
