/** Registers nodes and keeps them Ready. Source: pkg/kubelet/kubelet_node_status.go. */
import { createHash } from "node:crypto";
import type { Release } from "../../api/kinds/releases/index.js";
import { NODES, type Node } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/component/types.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { timestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { internalAddress } from "../addresses.js";
import type { AddressAllocator } from "../network.js";
import { clientAs, ignoreGone } from "../node-clients.js";
import { PerNode } from "../per-node.js";
import { gatewayOf } from "../programs/http.js";
import { runLeases } from "./lease.js";
import {
  changedAllocatable,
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
  /** Milliseconds between renewals of a node's Lease. */
  readonly leaseRenewMs: number;
  /** The address at which a remote API server reaches a node's kubelet. Default: the node's own address. */
  readonly reach?: ((node: string) => KubeletEndpoint) | undefined;
}

/** Reports the status of every Node and renews its Lease, unless the node is stopped. */
export function runNodes(ctx: ControllerContext, options: NodesOptions): RunningController {
  const { network, reach } = options;
  const nodes = ctx.informers.informer<Node>(NODES);
  const clients = new PerNode((node) => clientAs(ctx.client, node).resource<Node>(NODES));
  const leases = runLeases(ctx, { nodes, renewMs: options.leaseRenewMs });
  const startedAt = ctx.clock.now();
  /** The UIDs of the nodes for which the kubelet's startup Events have been recorded. */
  const announcedNodeUids = new Set<string>();
  /** The names of nodes whose kubelet has restarted, but has not posted the node status yet. */
  const restartedNodes = new Set<string>();

  /** Records the Events of a kubelet's start. NodeReady is omitted if the node was already Ready. */
  const recordStartEvents = (node: Node): void => {
    const name = node.metadata.name ?? "";
    if (announcedNodeUids.has(node.metadata.uid ?? "")) return;
    announcedNodeUids.add(node.metadata.uid ?? "");
    const ref = nodeRef(name);
    const recorder = ctx.recorder("kubelet", name);
    recorder.event(ref, "Normal", "Starting", "Starting kubelet.");
    for (const status of ["NodeHasSufficientMemory", "NodeHasNoDiskPressure", "NodeHasSufficientPID", "NodeReady"]) {
      if (status === "NodeReady" && isNodeReady(node)) continue;
      recorder.event(ref, "Normal", status, `Node ${name} status is now: ${status}`);
      if (status === "NodeHasSufficientPID")
        recorder.event(ref, "Normal", "NodeAllocatableEnforced", "Updated Node Allocatable limit across pods");
    }
  };

  /** Updates `allocatable` to match the capacity of extended resources. */
  const syncAllocatable = async (node: Node): Promise<void> => {
    if (isStopped(node) || !changedAllocatable(node)) return;
    const name = node.metadata.name ?? "";
    const withAllocatable = (current: Node): Node | undefined => {
      const allocatable = changedAllocatable(current);
      return allocatable && { ...current, status: { ...current.status, allocatable } };
    };
    await clients.getOrCreate(name).modify("", name, withAllocatable, { subresource: "status" });
  };

  /** Registers the node's existing pod CIDR and IP with the address allocator. */
  const adoptAddresses = ({ metadata: { name = "" }, spec, status }: Node): void => {
    const podCIDR = network.podCIDR(name, spec?.podCIDR);
    // With a remote API server, several processes run nodes, and none knows which addresses the others assigned. The
    // gateway of the node's pod CIDR is unique, so use it as the node's address.
    const nodeIP = reach ? podCIDR && gatewayOf(podCIDR) : internalAddress({ status });
    if (nodeIP) network.adoptNode(name, nodeIP);
  };

  const reportStatus = async (node: Node): Promise<void> => {
    const name = node.metadata.name ?? "";
    adoptAddresses(node);
    await syncAllocatable(node);
    const endpoint = reach?.(name);
    const needsReport = (current: Node): boolean =>
      !isStopped(current) && (restartedNodes.has(name) || needsStatus(current, endpoint, options.release));
    if (!needsReport(node)) return;
    const machine = {
      ip: network.nodeIP(name),
      reach: endpoint,
      now: timestamp(ctx.clock.now()),
      seed: createHash("sha256").update(`node/${name}`).digest("hex"),
      release: options.release,
    };
    await clients
      .getOrCreate(name)
      .modify(
        "",
        name,
        (current) => (needsReport(current) ? { ...current, status: nodeStatus(current, machine) } : undefined),
        {
          subresource: "status",
        },
      );
    restartedNodes.delete(name);
    // A remote node that is already Ready has only moved here from another process, so it gets no startup Events.
    if (!reach || !isNodeReady(node)) recordStartEvents(node);
  };

  const statusQueue = createWorkQueue(ctx, {
    name: "kubelet-nodes",
    workers: 64,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (node && !node.metadata.deletionTimestamp) await reportStatus(node).catch(ignoreGone);
    },
  });
  const stopReporting = nodes.handle({ canWait: true, add: (node) => statusQueue.add(node.metadata.name ?? "") });
  const stop = nodes.handle({
    add: (node) => {
      // Reserve the node's existing addresses before any pod starts. Otherwise the allocator could give a node the
      // addresses of another.
      if (reach || internalAddress(node)) adoptAddresses(node);
      // A MemoryPressure condition from before this process started is stale, so report a fresh status.
      if (isUnderPressure(node) && Date.parse(node.metadata.creationTimestamp ?? "") < startedAt)
        restartedNodes.add(node.metadata.name ?? "");
      leases.update(node.metadata.name ?? "");
    },
    update: (node, old) => {
      const name = node.metadata.name ?? "";
      if (isStopped(old) && !isStopped(node)) {
        restartedNodes.add(name);
        announcedNodeUids.delete(node.metadata.uid ?? "");
        leases.update(name);
      }
      if (isStopped(node) && !isStopped(old)) leases.update(name);
      // Report immediately if the control plane has marked the node unreachable. Conditions written by other clients
      // are restored in conditions.ts.
      const needsFullStatus =
        node.metadata.uid !== old.metadata.uid ||
        !node.status?.conditions?.length ||
        isUnreachable(node) ||
        restartedNodes.has(name);
      if (needsFullStatus || changedAllocatable(node)) statusQueue.add(name);
    },
    delete: (node) => {
      const name = node.metadata.name ?? "";
      network.releaseNode(name);
      clients.forget(name);
      leases.forget(name);
      announcedNodeUids.delete(node.metadata.uid ?? "");
      restartedNodes.delete(name);
    },
  });
  return {
    stop() {
      stopReporting();
      stop();
      statusQueue.stop();
      leases.stop();
    },
  };
}
