import type { Node } from "../client/api.js";
import type { Controller } from "../client/controller/types.js";
import { type ContainerAccess, createContainerAccess } from "./containers/container-access.js";
import type { SimulationOptions } from "./containers/drivers/options.js";
import type { GracefulStopResult, GracefulStopTerms } from "./containers/graceful-stop.js";
import { runGPUDriver } from "./devices/driver.js";
import { CutOffNodes } from "./faults/cut-off-nodes.js";
import { NetworkFaults } from "./faults/network.js";
import { type NodePodsOptions, runPods } from "./kubelet.js";
import { createAddressAllocator } from "./network/address-allocator.js";
import { restoreConditions } from "./node/conditions.js";
import { runNodes } from "./node/index.js";
import { runPressure } from "./node/pressure.js";
import type { KubeletEndpoint } from "./node/status.js";
import { createAnnotatedBehaviour } from "./placeholder/annotations.js";
import type { Behaviour, ImageChoice } from "./placeholder/behaviour.js";
import type { Pace } from "./pod/pace.js";
import type { PodRecord } from "./pod/records.js";
import type { Checkpoint, ContainersCheckpoint } from "./restore/checkpoint.js";
import type { RestoreStage } from "./restore/simulated/index.js";
import { recordServing, type ServingRecord } from "./restore/simulated/serving.js";

export { defaultNodes, type NodePool, poolNodes } from "./node/pools.js";
export type { ContainerMode } from "./placeholder/annotations.js";
export type { Behaviour, ImageChoice as Images } from "./placeholder/behaviour.js";
export type { Pace } from "./pod/pace.js";

export interface KubeletOptions extends SimulationOptions {
  readonly pace?: Pace;
  /** The Service CIDR, which is excluded from pod IP allocation. */
  readonly serviceCidr?: string;
  /** The ExternalIP that every node reports. Default: none. */
  readonly externalIP?: string | undefined;
  readonly behaviour?: Behaviour;
  /** Which images exist; `known` by default. */
  readonly images?: ImageChoice;
  /** Milliseconds between a node's Lease renewals (10 s as upstream). */
  readonly leaseRenewMs?: number;
  /**
   * The minimum time from a pod's graceful deletion to the removal of its object. Default: 0. Without it, a StatefulSet
   * can recreate a pod within milliseconds, so that `kubectl delete` misses the deletion and waits forever.
   */
  readonly shortestStopMs?: number;
  /** The minimum time from a container's start to its readiness, regardless of `pace`. Default: 0. */
  readonly shortestUnreadyMs?: number;
  /**
   * The runtime for programs in containers. Without it, nothing is run, and a container's exit is predicted from its
   * command.
   */
  readonly programRuntime?: NodePodsOptions["programRuntime"];
  /** The address at which a remote API server reaches a node's kubelet. Default: the node's own address. */
  readonly endpointOf?: (node: string) => KubeletEndpoint;
  readonly networkFaults?: NetworkFaults;
  /** Counters that are incremented when containers terminate. */
  readonly terminations?: NodePodsOptions["terminations"];
  /** If false, a copy's containers resume as after a restart of mockube. Default: true. */
  readonly checkpointsContainers?: boolean;
  /** Is told of the pods that do not come back after a fork or a restore. */
  readonly onNotice?: NodePodsOptions["onNotice"];
}

/** The controller that runs all kubelets. Until it starts, `containerAccess` finds no containers. */
export interface Kubelet extends Controller {
  /** Access to the running containers. */
  readonly containerAccess: ContainerAccess;
  /** The first part of a graceful stop. From this call on, no container is started, and no exit is recorded. */
  stopSimulatedContainers(terms: GracefulStopTerms): Promise<GracefulStopResult | undefined>;
  /** Returns what the kubelet of a fork or a restored snapshot needs besides objects and files. */
  checkpoint(): Checkpoint;
  /** Makes the next start continue from a fork or a snapshot. */
  restore(checkpoint: Checkpoint): void;
  /** Whether servers are expected, and their restore has not reached this stage. It may not have begun. */
  awaitsServers(stage: RestoreStage): boolean;
  /** Returns undefined unless their restore has begun, and has not reached this stage. */
  whenServersReach(stage: RestoreStage): Promise<void> | undefined;
  /** Whether the pod was ready in the origin, with a process of this machine, and that restore is not complete. */
  isReturning(uid: string): boolean;
  /** For faults, which act on a pod's containers directly. */
  findPodRecord(uid: string): PodRecord | undefined;
  /** The pods whose objects are gone, and whose containers still run on an offline node. */
  listDeletedPodsOn(node: string): readonly PodRecord[];
}

/** The annotation with which KWOK marks its fake nodes. As in KWOK, every image exists and runs on such a node. */
const FAKE_NODE = "kwok.x-k8s.io/node";

/** Creates a function that returns how pods behave on a given node. */
function createBehaviourSelector(images: ImageChoice): (node: Node | undefined) => Behaviour {
  const standard = createAnnotatedBehaviour(images);
  const fake = images === "any" ? standard : createAnnotatedBehaviour("any");
  return (node) => (node?.metadata.annotations?.[FAKE_NODE] === undefined ? standard : fake);
}

/** The kubelets of all nodes: each Node object gets one, which runs the pods that are bound to the node. */
export function createKubelet(options: KubeletOptions = {}): Kubelet {
  /** Set only while the kubelet is running. */
  let running: ReturnType<typeof runPods> | undefined;
  /** Set until the next start. */
  let expected: ServingRecord | undefined;
  let inherited: ContainersCheckpoint | undefined;
  const { checkpointsContainers = true } = options;
  const findRestore = (stage: RestoreStage) =>
    running?.simulatedRestore?.hasReached(stage) === false ? running.simulatedRestore : undefined;
  return {
    name: "kubelet",
    checkpoint: () => ({
      served: expected ?? findRestore("complete")?.record ?? recordServing(running?.runtimeManager.list() ?? []),
      containers: checkpointsContainers ? (inherited ?? running?.runtimeManager.captureContainers()) : undefined,
    }),
    restore({ served, containers }) {
      inherited = checkpointsContainers ? containers : undefined;
      expected = served.some(({ containers }) => containers.length > 0) ? served : undefined;
    },
    awaitsServers: (stage) => expected !== undefined || findRestore(stage) !== undefined,
    whenServersReach: (stage) => findRestore(stage)?.whenReached(stage),
    isReturning(uid) {
      const { containers = [] } = (expected ?? findRestore("complete")?.record)?.find((pod) => pod.uid === uid) ?? {};
      return containers.some(({ wasExternal }) => wasExternal) && containers.every(({ wasReady }) => wasReady);
    },
    listDeletedPodsOn: (node) => running?.outages.listDeletedPodsOn(node) ?? [],
    findPodRecord: (uid) => running?.runtimeManager.find(uid),
    async stopSimulatedContainers(terms) {
      running?.simulatedRestore?.stop();
      running?.workers.stop();
      return running?.runtimeManager.runner?.stopGracefully(terms);
    },
    containerAccess: createContainerAccess(() => running?.runtimeManager.runner),
    start(clusterContext) {
      const { networkFaults = new NetworkFaults() } = options;
      const cutOffNodes = new CutOffNodes(clusterContext.informers, networkFaults);
      const ctx = { ...clusterContext, informers: cutOffNodes.informers };
      const { behaviour, leaseRenewMs = 10_000, endpointOf } = options;
      const { containerMode, isOpaque, onSkip, isSecretUnknown, needsResult } = options;
      const { release } = ctx;

      const network = createAddressAllocator(options.serviceCidr);
      const nodes = runNodes(ctx, { network, release, leaseRenewMs, endpointOf, externalIP: options.externalIP });
      const pressure = runPressure(ctx);
      const conditions = restoreConditions(ctx, pressure.hasMemoryPressure);
      const gpus = release.features.DynamicResourceAllocation ? runGPUDriver(ctx) : undefined;
      const pods = runPods(ctx, {
        onEviction: pressure.onEviction,
        network,
        networkFaults,
        pace: options.pace ?? "brisk",
        behaviourOn: behaviour ? () => behaviour : createBehaviourSelector(options.images ?? "known"),
        shortestStopMs: options.shortestStopMs ?? 0,
        shortestUnreadyMs: options.shortestUnreadyMs,
        isRemote: endpointOf !== undefined,
        terminations: options.terminations,
        served: expected,
        inherited,
        onNotice: options.onNotice,
        ...(options.programRuntime
          ? {
              programRuntime: {
                containerMode,
                isOpaque,
                onSkip,
                isSecretUnknown,
                needsResult,
                ...options.programRuntime,
              },
            }
          : {}),
      });
      expected = undefined;
      inherited = undefined;
      running = pods;
      networkFaults.locate = (address) => {
        const pod = network.podAt(address);
        return { pod, node: pod ? pods.runtimeManager.find(pod)?.node : network.nodeAt(address) };
      };

      return {
        stop() {
          running = undefined;
          pods.stop();
          conditions.stop();
          pressure.stop();
          gpus?.stop();
          nodes.stop();
          cutOffNodes.stop();
          networkFaults.clear();
        },
      };
    },
  };
}
