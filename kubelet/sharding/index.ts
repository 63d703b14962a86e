/**
 * Distributes nodes among several processes. A process runs a node for as long as it holds the node's Lease, and a node
 * whose Lease expires is taken over. Each process also holds a membership Lease, so that its peers can count it.
 */

import { forEachConcurrently } from "../../api/machinery/concurrently.js";
import { NODES, type Node } from "../../client/api.js";
import type { Informer, Informers, ResourceClient } from "../../client/client.js";
import type { Clock, Logger } from "../../client/component/types.js";
import { ignoreErrors, isConflict, isNotFound } from "../../client/errors.js";
import { createLimiter } from "../../client/helpers/limiter.js";
import { describeError } from "../../host/user-error.js";
import { LEASE_NAMESPACE, LEASES, type NodeLease } from "../node/lease.js";
import { isStopped } from "../node/status.js";
import { LeaseExpiryTracker } from "./expiry.js";
import { HeldLeases, nodeOwnerMetadata } from "./leases.js";
import { shareNodes } from "./plan.js";
import { type RepeatingWork, repeat } from "./repeating.js";

interface SharingOptions {
  /** Informers of the whole cluster. */
  readonly informers: Informers;
  /**
   * The client for Leases. Its requests do not queue behind other writes, because a late renewal would lose the node to
   * another process.
   */
  readonly leases: ResourceClient<NodeLease>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly random: () => number;
  /** The unique name of this process. */
  readonly identity: string;
  /** Starts and stops running a node in this process. */
  readonly ownNodes: { add(node: string): Promise<void> | void; delete(node: string): void };
  /** Whether this node should be distributed among the processes. */
  isShared(node: Node): boolean;
}

const RENEWAL_CHECK_INTERVAL_MS = 1000;
const REBALANCE_INTERVAL_MS = 2000;
/**
 * A node's first renewal happens at a random moment within this time, so that the Leases are not all renewed at once.
 */
const SPREAD_MS = 10_000;
/** The label that marks membership Leases. */
const MEMBER_LABEL = "mockube.dev/nodes";
const MEMBER_INDEX = "sharing/member";
/** A failed renewal is retried at a random moment within this time. */
const RETRY_MS = 5000;
const MAX_CONCURRENT_RENEWALS = 50;

/** This process as a member of the group that shares the nodes. `shareByLeases` calls its periodic tasks. */
class SharingMember {
  private readonly nodes: Informer<Node>;
  private readonly leases: Informer<NodeLease>;
  private readonly nodeLeases: HeldLeases;
  private readonly memberLease: HeldLeases;
  private readonly memberName: string;
  private readonly expiry: LeaseExpiryTracker;
  private readonly limitConcurrency = createLimiter(MAX_CONCURRENT_RENEWALS);
  /** The renewals in progress, by node name. */
  readonly renewals = new Map<string, Promise<unknown>>();
  /** Once set, no node's Lease is acquired or renewed. */
  isStopping = false;

  constructor(private readonly options: SharingOptions) {
    const { informers, leases: client, identity, clock } = options;
    const now = (): number => clock.now();
    this.nodes = informers.informer<Node>(NODES);
    this.leases = informers.informer<NodeLease>(LEASES);
    this.leases.addIndex(MEMBER_INDEX, ({ metadata }) =>
      metadata.labels?.[MEMBER_LABEL] === undefined ? [] : [MEMBER_LABEL],
    );
    this.nodeLeases = new HeldLeases({ client, informer: this.leases, identity, now });
    this.memberLease = new HeldLeases({ client, informer: this.leases, identity, now });
    this.memberName = `mockube-process-${identity}`;
    this.expiry = new LeaseExpiryTracker(now, this.memberName);
  }

  /**
   * Tracks the expiry of all Leases, and drops the nodes that other processes take over. Returns a function that stops
   * watching.
   */
  watchLeases(): () => void {
    const { leases, expiry, nodeLeases } = this;
    return leases.handle({
      add: (lease) => expiry.observe(lease),
      update: (lease) => {
        expiry.observe(lease);
        if (nodeLeases.isLost(lease)) this.dropNode(lease.metadata.name ?? "");
      },
      delete: (lease) => expiry.forget(lease),
    });
  }

  private dropNode(name: string): void {
    this.nodeLeases.forget(name);
    this.options.ownNodes.delete(name);
  }

  /** Starts the due renewals without awaiting them, so that a hanging request does not delay other nodes. */
  async startRenewals(): Promise<void> {
    const { nodeLeases, renewals } = this;
    for (const name of nodeLeases.dueForRenewal()) {
      if (renewals.has(name)) continue;
      const renewal = this.limitConcurrency(() => this.renewNodeLease(name)).finally(() => renewals.delete(name));
      renewals.set(name, renewal);
    }
  }

  private async renewNodeLease(name: string): Promise<void> {
    const { nodes, nodeLeases } = this;
    const { random, log } = this.options;
    const node = nodes.get("", name);
    // A stopped node's Lease is not renewed, but the node stays assigned to this process.
    if (this.isStopping || (node && isStopped(node))) return;
    try {
      const isStillHeld = node && (await nodeLeases.renew(name, nodeOwnerMetadata(node)));
      if (!isStillHeld) this.dropNode(name);
    } catch (error) {
      nodeLeases.postpone(name, random() * RETRY_MS);
      log.warn({ node: name, error: describeError(error) }, "cannot renew the Lease of a node");
    }
  }

  async renewMembership(): Promise<void> {
    const { leases, memberLease, memberName, expiry } = this;
    const { leases: client } = this.options;
    const metadata = { labels: { [MEMBER_LABEL]: "member" } };
    if (!memberLease.has(memberName)) await memberLease.acquire(memberName, metadata);
    else if (memberLease.dueForRenewal().length > 0) {
      const isStillHeld = await memberLease.renew(memberName, metadata);
      // Forget a lost Lease, so that the next call acquires it again.
      if (!isStillHeld) memberLease.forget(memberName);
    }

    // Delete expired membership Leases. Otherwise a newly started process would count dead members as alive for a full
    // lease duration.
    const expired = leases.byIndex(MEMBER_INDEX, MEMBER_LABEL).filter((lease) => expiry.isExpired(lease));
    await forEachConcurrently(expired, ({ metadata: { name = "", resourceVersion } }) =>
      client
        .delete(LEASE_NAMESPACE, name, { preconditions: { resourceVersion } })
        .catch(ignoreErrors(isNotFound, isConflict)),
    );
  }

  /** Acquires this process's share of the free nodes, and hands its surplus nodes to other processes. */
  async rebalance(): Promise<void> {
    const { nodes, nodeLeases } = this;
    const { identity, ownNodes, isShared } = this.options;
    const sharedNodes = nodes.list().filter((node) => isShared(node) && !node.metadata.deletionTimestamp);
    const holders = sharedNodes.map((node) => ({ name: node.metadata.name ?? "", holder: this.holderOf(node) }));

    // Adopt the nodes that another process has handed over. Their Leases are due for renewal at once.
    for (const { name, holder } of holders) {
      const lease = holder === identity && !nodeLeases.has(name) ? nodeLeases.find(name) : undefined;
      if (!lease) continue;
      nodeLeases.track(name, lease, 0);
      await ownNodes.add(name);
    }

    const { nodesToAcquire, handovers } = shareNodes(holders, this.listLiveMembers(), identity);
    await forEachConcurrently(nodesToAcquire, (name) => this.acquireNode(name));
    await forEachConcurrently(handovers, async ({ node, to }) => {
      // Stop the node's pods here before the other process starts them.
      ownNodes.delete(node);
      await nodeLeases.handOver(node, to);
    });
  }

  /** Returns the process that runs a node, if any. A stopped node keeps its holder even if its Lease has expired. */
  private holderOf(node: Node): string | undefined {
    const { nodeLeases, expiry } = this;
    const { name = "" } = node.metadata;
    if (nodeLeases.has(name)) return this.options.identity;
    const lease = nodeLeases.find(name);
    return lease && (isStopped(node) || !expiry.isExpired(lease)) ? lease.spec?.holderIdentity : undefined;
  }

  /** Returns the identities of this process and of all others whose membership Lease has not expired. */
  private listLiveMembers(): string[] {
    const liveLeases = this.leases.byIndex(MEMBER_INDEX, MEMBER_LABEL).filter((lease) => !this.expiry.isExpired(lease));
    const identities = liveLeases.flatMap((lease) => lease.spec?.holderIdentity ?? []);
    return [...new Set([this.options.identity, ...identities])];
  }

  private async acquireNode(name: string): Promise<void> {
    const { nodes, nodeLeases } = this;
    const { random, ownNodes } = this.options;
    const node = nodes.get("", name);
    if (!node || this.isStopping) return;
    const isAcquired = await nodeLeases.acquire(name, nodeOwnerMetadata(node), random() * SPREAD_MS);
    if (isAcquired) await ownNodes.add(name);
  }

  /** Stops running all nodes, and gives up their Leases and the membership Lease. */
  async leave(): Promise<void> {
    const { nodeLeases, memberName } = this;
    const { leases: client, ownNodes, log } = this.options;
    const names = nodeLeases.names();
    for (const name of names) ownNodes.delete(name);
    try {
      await client.delete(LEASE_NAMESPACE, memberName).catch(ignoreErrors(isNotFound));
      await forEachConcurrently(names, (name) => nodeLeases.handOver(name, undefined));
    } catch (error) {
      // Use the field name `reason` instead of `error`, because log lines with an `error` field are suppressed during
      // an outage.
      log.warn(
        { reason: describeError(error) },
        "cannot release the Leases: other processes take the nodes when they expire",
      );
    }
  }
}

/**
 * `firstRun` resolves when this process has taken its first nodes. `stop` releases all nodes, so that other processes
 * can take them over immediately.
 */
export function shareByLeases(options: SharingOptions): RepeatingWork {
  const member = new SharingMember(options);
  const unsubscribe = member.watchLeases();

  const membershipLoop = repeat(
    () => member.renewMembership(),
    RENEWAL_CHECK_INTERVAL_MS,
    "cannot renew the Lease of this process",
    options,
  );
  const renewalLoop = repeat(
    () => member.startRenewals(),
    RENEWAL_CHECK_INTERVAL_MS,
    "cannot renew the Leases of nodes",
    options,
  );
  const rebalanceLoop = membershipLoop.firstRun.then(() =>
    repeat(() => member.rebalance(), REBALANCE_INTERVAL_MS, "cannot share the nodes with other processes", options),
  );

  return {
    firstRun: rebalanceLoop.then(({ firstRun }) => firstRun),
    async stop() {
      member.isStopping = true;
      await Promise.all([
        rebalanceLoop.then(({ stop }) => stop()),
        membershipLoop.stop(),
        renewalLoop.stop(),
        ...member.renewals.values(),
      ]);
      unsubscribe();
      await member.leave();
    },
  };
}
