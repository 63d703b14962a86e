/** Registers nodes and keeps them Ready. Source: pkg/kubelet/kubelet_node_status.go. */
import { createHash } from "node:crypto";
import type { Release } from "../../api/kinds/releases/index.js";
import { NODES, type Node } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import type { AddressAllocator } from "../network/address-allocator.js";
import { internalAddress } from "../network/address-owners.js";
import { gatewayOf } from "../network/subnets.js";
import { ignoreGone, kubeletClientFor } from "./clients.js";
import { runLeases } from "./lease.js";
import { PerNode } from "./per-node.js";
import {
  changedAllocatable,
  isOffline,
  isStopped,
  isUnderPressure,
  isUnreachable,
  type KubeletEndpoint,
  needsStatus,
  nodeRef,
  nodeStatus,
} from "./status.js";

interface NodesOptions {
  readonly network: AddressAllocator;
  readonly release: Release;
  readonly externalIP?: string | undefined;
  /** Milliseconds between renewals of a node's Lease. */
  readonly leaseRenewMs: number;
  /** The address at which a remote API server reaches a node's kubelet. Default: the node's own address. */
  readonly endpointOf?: ((node: string) => KubeletEndpoint) | undefined;
}

/** Records the Events of a kubelet's start. NodeReady is omitted if the node was already Ready. */
function recordStartEvents(ctx: ControllerContext, node: Node): void {
  const name = node.metadata.name ?? "";
  const ref = nodeRef(name);
  const recorder = ctx.recorder("kubelet", name);
  const recordStatus = (status: string): void =>
    recorder.event(ref, "Normal", status, `Node ${name} status is now: ${status}`);

  recorder.event(ref, "Normal", "Starting", "Starting kubelet.");
  recordStatus("NodeHasSufficientMemory");
  recordStatus("NodeHasNoDiskPressure");
  recordStatus("NodeHasSufficientPID");
  recorder.event(ref, "Normal", "NodeAllocatableEnforced", "Updated Node Allocatable limit across pods");
  if (!isNodeReady(node)) recordStatus("NodeReady");
}

/** Registers the node's existing pod CIDR and IP with the address allocator. */
function adoptAddresses({ metadata: { name = "" }, spec, status }: Node, { network, endpointOf }: NodesOptions): void {
  const podCIDR = network.podCIDR(name, spec?.podCIDR);
  // With a remote API server, several processes run nodes, and none knows which addresses the others assigned. The
  // gateway of the node's pod CIDR is unique, so use it as the node's address.
  const nodeIP = endpointOf ? podCIDR && gatewayOf(podCIDR) : internalAddress({ status });
  if (nodeIP) network.adoptNode(name, nodeIP);
}

class NodeStatusReporter {
  private readonly clients = new PerNode((node) => kubeletClientFor(this.ctx.client, node).resource<Node>(NODES));
  /** The UIDs of the nodes for which the kubelet's startup Events have been recorded. */
  private readonly announcedNodeUids = new Set<string>();
  /** The names of nodes whose kubelet has restarted, but has not posted the node status yet. */
  private readonly restartedNodes = new Set<string>();

  constructor(
    private readonly ctx: ControllerContext,
    private readonly options: NodesOptions,
  ) {}

  /** Makes the next report post a full status, even if the node's status looks current. */
  markRestarted(name: string): void {
    this.restartedNodes.add(name);
  }

  isMarkedRestarted(name: string): boolean {
    return this.restartedNodes.has(name);
  }

  /** Lets the next report record the startup Events again. */
  resetStartEvents(node: Node): void {
    this.announcedNodeUids.delete(node.metadata.uid ?? "");
  }

  forget(node: Node): void {
    const name = node.metadata.name ?? "";
    this.clients.forget(name);
    this.resetStartEvents(node);
    this.restartedNodes.delete(name);
  }

  async report(node: Node): Promise<void> {
    const { network, endpointOf, release } = this.options;
    const name = node.metadata.name ?? "";
    adoptAddresses(node, this.options);
    await this.syncAllocatable(node);

    const endpoint = endpointOf?.(name);
    const needsReport = (current: Node): boolean =>
      !isOffline(current) && (this.isMarkedRestarted(name) || needsStatus(current, endpoint, release));
    if (!needsReport(node)) return;

    const machine = {
      ip: network.nodeIP(name),
      externalIP: this.options.externalIP,
      reach: endpoint,
      now: formatTimestamp(this.ctx.clock.now()),
      seed: createHash("sha256").update(`node/${name}`).digest("hex"),
      release,
    };
    const withFullStatus = (current: Node): Node | undefined =>
      needsReport(current) ? { ...current, status: nodeStatus(current, machine) } : undefined;
    await this.clients.getOrCreate(name).modify("", name, withFullStatus, { subresource: "status" });
    this.restartedNodes.delete(name);

    // A remote node that is already Ready has only moved here from another process, so it gets no startup Events.
    if (!endpointOf || !isNodeReady(node)) this.recordStartEventsOnce(node);
  }

  /** Updates `allocatable` to match the capacity of extended resources. */
  private async syncAllocatable(node: Node): Promise<void> {
    if (isOffline(node) || !changedAllocatable(node)) return;
    const name = node.metadata.name ?? "";
    const withAllocatable = (current: Node): Node | undefined => {
      const allocatable = changedAllocatable(current);
      return allocatable && { ...current, status: { ...current.status, allocatable } };
    };
    await this.clients.getOrCreate(name).modify("", name, withAllocatable, { subresource: "status" });
  }

  private recordStartEventsOnce(node: Node): void {
    const uid = node.metadata.uid ?? "";
    if (this.announcedNodeUids.has(uid)) return;
    this.announcedNodeUids.add(uid);
    recordStartEvents(this.ctx, node);
  }
}

/** Reports the status of every Node and renews its Lease, unless the node is stopped. */
export function runNodes(ctx: ControllerContext, options: NodesOptions): RunningController {
  const { network, endpointOf } = options;
  const nodes = ctx.informers.informer<Node>(NODES);
  const reporter = new NodeStatusReporter(ctx, options);
  const leases = runLeases(ctx, { nodes, renewMs: options.leaseRenewMs });
  const startedAt = ctx.clock.now();

  const statusQueue = createWorkQueue(ctx, {
    name: "kubelet-nodes",
    workers: 64,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (node && !node.metadata.deletionTimestamp) await reporter.report(node).catch(ignoreGone);
    },
  });
  const stopReporting = nodes.handle({ canWait: true, add: (node) => statusQueue.add(node.metadata.name ?? "") });
  const stopTracking = nodes.handle({
    add: (node) => {
      // Reserve the node's existing addresses before any pod starts. Otherwise the allocator could give a node the
      // addresses of another.
      if (endpointOf || internalAddress(node)) adoptAddresses(node, options);
      // A MemoryPressure condition from before this process started is stale, so report a fresh status.
      if (isUnderPressure(node) && Date.parse(node.metadata.creationTimestamp ?? "") < startedAt)
        reporter.markRestarted(node.metadata.name ?? "");
      leases.update(node.metadata.name ?? "");
    },
    update: (node, old) => {
      const name = node.metadata.name ?? "";
      if (isStopped(old) && !isStopped(node)) {
        reporter.markRestarted(name);
        reporter.resetStartEvents(node);
      }
      if (isOffline(node) !== isOffline(old)) leases.update(name);

      // Report immediately if the control plane has marked the node unreachable. Conditions written by other clients
      // are restored in conditions.ts.
      const needsFullStatus =
        node.metadata.uid !== old.metadata.uid ||
        !node.status?.conditions?.length ||
        isUnreachable(node) ||
        reporter.isMarkedRestarted(name);
      if (needsFullStatus || changedAllocatable(node)) statusQueue.add(name);
    },
    delete: (node) => {
      const name = node.metadata.name ?? "";
      network.releaseNode(name);
      reporter.forget(node);
      leases.forget(name);
    },
  });
  return {
    stop() {
      stopReporting();
      stopTracking();
      statusQueue.stop();
      leases.stop();
    },
  };
}
