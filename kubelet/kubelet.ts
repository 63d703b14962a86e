/**
 * Wires up the kubelet's managers (images, volumes, container runtimes, statuses and pod workers), and forwards API
 * changes to them. One set of managers serves all nodes. The option `programRuntime` holds the container runtime and
 * its folders; without it, no programs run in containers. Source: pkg/kubelet/kubelet.go.
 */

import { toReference } from "../api/machinery/image-reference.js";
import {
  keyOf,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
} from "../client/api.js";
import { CHANGES_ONLY, type InformerHandler } from "../client/client.js";
import type { ControllerContext } from "../client/controller/types.js";
import { indexByNode, isPodTerminal } from "../client/helpers/pod-util.js";
import { RESOURCE_CLAIMS, type ResourceClaim } from "../client/helpers/resource-claims.js";
import { toRunningController } from "../client/workqueue/work-queue.js";
import { createAllocations } from "./allocation/index.js";
import { Resizing } from "./allocation/resizing.js";
import { runCertificateProjections } from "./certificates/index.js";
import type { Runner } from "./containers/runner.js";
import { validateResourceClaims } from "./devices/preparing.js";
import type { NetworkFaults } from "./faults/network.js";
import { NodeOutages } from "./faults/outages.js";
import { nodeFolder } from "./folders/paths.js";
import { findProvisionedFolder } from "./folders/provisioned-paths.js";
import { createImageManager } from "./images/manager.js";
import { ConfigHistory } from "./launch-config/config-history.js";
import type { AddressAllocator } from "./network/address-allocator.js";
import { createNodeClients } from "./node/clients.js";
import { hasRecovered, isOffline } from "./node/status.js";
import type { Behaviour } from "./placeholder/behaviour.js";
import type { PodEvent } from "./pod/events.js";
import type { Pace } from "./pod/pace.js";
import { allContainers } from "./pod/records.js";
import type { ConfigKind, ConfigLookup, ConfigObject } from "./pod/start-inputs.js";
import { createPodWorkers } from "./pod-workers/index.js";
import { isMarkedUnready, needsSync, readinessGatesChanged } from "./pod-workers/pod-changes.js";
import { explainNode, explainPod } from "./pod-workers/why.js";
import { returnToMounting } from "./restore/recover.js";
import { SimulatedRestore } from "./restore/simulated/index.js";
import type { ServingRecord } from "./restore/simulated/serving.js";
import { createRuntimeManager, type RuntimeManagerOptions } from "./runtime-manager/index.js";
import { createStatusManager } from "./status-manager/index.js";
import type { TerminationCounts } from "./status-manager/terminations.js";
import { createVolumeManager } from "./volume-manager/index.js";
import { nodeDiskFiles } from "./volume-manager/node-disk.js";

export interface NodePodsOptions extends Pick<RuntimeManagerOptions, "programRuntime" | "inherited"> {
  readonly pace: Pace;
  behaviourOn(node: Node | undefined): Behaviour;
  readonly network: AddressAllocator;
  readonly networkFaults: NetworkFaults;
  /** The minimum duration of a graceful stop, in milliseconds. */
  readonly shortestStopMs: number;
  readonly shortestUnreadyMs?: number;
  /** Called when a node evicts a pod for lack of memory. */
  onEviction(node: string): void;
  /** Whether the API server runs in another process. If so, the pod informer can lag behind the node informer. */
  readonly isRemote?: boolean;
  readonly terminations?: TerminationCounts | undefined;
  /** What served before the fork or restore from which the pods resume. */
  readonly served?: ServingRecord | undefined;
  readonly onNotice?: ((notice: string) => void) | undefined;
}

/** Creates the informers and lookups that the kubelet's managers share. */
function createCaches({ informers }: ControllerContext) {
  const pods = informers.informer(PODS);
  const [configMaps, secrets] = ["configmaps", "secrets"].map((resource) =>
    informers.informer<ConfigObject>({ group: "", version: "v1", resource }),
  );
  const lookup =
    (namespace: string): ConfigLookup =>
    (kind, name) =>
      (kind === "Secret" ? secrets : configMaps).get(namespace, name);
  return {
    pods,
    podsOn: indexByNode(pods),
    nodes: informers.informer(NODES),
    claims: informers.informer(PERSISTENT_VOLUME_CLAIMS),
    persistentVolumes: informers.informer(PERSISTENT_VOLUMES),
    configMaps,
    secrets,
    lookup,
  };
}
type KubeletCaches = ReturnType<typeof createCaches>;

/** Returns the functions through which the volume manager inspects and changes the disks of nodes. */
function createDiskAccess(
  { nodes, persistentVolumes }: KubeletCaches,
  { programRuntime, network }: NodePodsOptions,
): Pick<Parameters<typeof createVolumeManager>[1], "fileKindOnNode" | "isProvisionedPath" | "createOnDisk"> {
  return {
    fileKindOnNode(name, path) {
      if (!programRuntime) return undefined;
      const { folders } = programRuntime.environment;
      const node = nodes.get("", name);
      const isProvisioned = node && findProvisionedFolder(persistentVolumes, folders, node, path);
      return isProvisioned ? "directory" : folders.fileKindOnNode(name, path);
    },
    isProvisionedPath: (volume, node) => programRuntime?.environment.folders.ofVolume(volume, node) !== undefined,
    createOnDisk(node, path, kind) {
      if (!programRuntime) return;
      const initialNodeFiles = () => nodeDiskFiles(node, network.nodeIP(node), nodes.get("", node));
      try {
        programRuntime.containers.ensureVolumeSource({
          kind: "folder",
          folder: nodeFolder(programRuntime.environment, node, path),
          isFile: kind === "file",
          first: initialNodeFiles,
        });
      } catch {
        // Ignore the error here. It is reported when a container that mounts the path starts.
      }
    },
  };
}

function startSimulatedRestore(
  { clock, activity }: ControllerContext,
  { pods, nodes }: KubeletCaches,
  { served, onNotice }: NodePodsOptions,
  runner: Runner | undefined,
  wake: (key: string) => void,
): SimulatedRestore | undefined {
  if (!served || !runner) return undefined;
  const isActive = ({ uid, namespace, name }: ServingRecord[number]): boolean => {
    const pod = pods.get(namespace, name);
    const node = pod?.metadata.uid === uid ? nodes.get("", pod.spec.nodeName ?? "") : undefined;
    return !!pod && !!node && !isOffline(node) && !pod.metadata.deletionTimestamp && !isPodTerminal(pod);
  };
  return new SimulatedRestore({ clock, activity, isActive, wake, onNotice }, served);
}

/**
 * Creates the managers. They depend on each other in cycles, so some callbacks refer to managers that are declared
 * further down.
 */
function createManagers(ctx: ControllerContext, caches: KubeletCaches, options: NodePodsOptions) {
  const { pods, podsOn, nodes, lookup } = caches;
  const { network, pace, shortestStopMs, onEviction, programRuntime } = options;
  const now = (): number => ctx.clock.now();
  const history = pace === "real" ? new ConfigHistory(now, options.inherited?.config) : undefined;
  const clients = createNodeClients(ctx);
  const behaviourOn = (node: string): Behaviour => options.behaviourOn(nodes.get("", node));
  /** Queues a sync of the pod with this `namespace/name` key. */
  const wake = (key: string): void => workers.update(key);
  const recordEvents = (pod: Pod, events: readonly PodEvent[]): void => {
    if (events.length === 0 || outages.has(pod.spec.nodeName)) return;
    const involved = pod.kind ? pod : { apiVersion: "v1", kind: "Pod", ...pod };
    const { recorder } = clients.getOrCreate(pod.spec.nodeName ?? "");
    for (const event of events) {
      recorder.event(involved, event.type, event.reason, event.message, event.fieldPath);
      if (event.detail) ctx.journal.eventDetails.add({ ...event, uid: pod.metadata.uid }, event.detail);
    }
  };

  /** Whether an image needs no pull, because the user supplied its program or the node's status lists it. */
  const isLoaded = (node: string, image: string): boolean =>
    programRuntime?.containers.hasUserProgram(toReference(image)) === true ||
    programRuntime?.isMappedImage?.(image) === true ||
    (nodes.get("", node)?.status?.images?.some(({ names }) => names?.includes(image)) ?? false);
  const images = createImageManager({
    features: ctx.release.features,
    areAllPresent: pace === "instant",
    isLoaded,
    realImagesFor: programRuntime?.realImagesFor,
    recordEvents,
    onPulled({ metadata: { uid = "" } }) {
      const podRecord = runtimeManager.find(uid);
      if (podRecord) workers.wake(podRecord);
    },
    configLookup: lookup,
  });

  const certificates = runCertificateProjections(ctx, programRuntime?.environment.folders, {
    recordEvents,
    retryMounts: (namespace) => workers.retry("config", namespace),
  });

  const runtimeManager = createRuntimeManager(ctx, {
    certificates,
    network,
    ...(programRuntime ? { programRuntime } : {}),
    behaviourOn,
    configLookup: (namespace, node): ConfigLookup => outages.configLookup(namespace, node, lookup(namespace)),
    history,
    inherited: options.inherited,
    isNodeOnline(name) {
      const node = nodes.get("", name);
      return node !== undefined && !isOffline(node);
    },
    onRecovered(pod, podRecord) {
      for (const container of allContainers(podRecord)) {
        if (container.id) images.markPresent(podRecord.node, container.spec.image ?? "");
      }
      if (podRecord.areVolumesMounted && volumes.hasMissingFolder(pod)) returnToMounting(pod, podRecord);
      if (podRecord.areVolumesMounted) volumes.recover(pod);
      if (podRecord.startTime) resizing.recover(pod, podRecord);
    },
    onChange: (podRecord) => workers.wake(podRecord),
    recordEvents({ namespace, name, uid }, events) {
      const pod = pods.get(namespace, name);
      if (pod?.metadata.uid === uid) recordEvents(pod, events);
    },
  });

  const volumes = createVolumeManager(ctx, {
    pace,
    client: (node) => clients.getOrCreate(node).client,
    recorder: (node) => clients.getOrCreate(node).recorder,
    configLookup: lookup,
    certificates,
    ...createDiskAccess(caches, options),
    programRuntime,
    nodeIP: network.nodeIP,
    isRemote: options.isRemote,
    isPrepared: (pod) => programRuntime?.environment.isPrepared?.(pod, () => wake(keyOf(pod))) ?? true,
    podRecordOf: runtimeManager.getOrCreate,
    findPodRecord: runtimeManager.find,
    wake,
  });

  const retryResizes = (node: string): void => {
    for (const pod of resizing.deferredPodsOn(node)) wake(keyOf(pod));
  };
  const allocations = createAllocations({
    features: ctx.release.features,
    podsOn,
    isAdmitted: (pod) => !!pod.status?.startTime && !isPodTerminal(pod),
    onCapacityFreed: retryResizes,
  });
  const resizing = new Resizing({
    features: ctx.release.features,
    pace,
    now,
    allocate: (pod) => allocations.resize(pod, nodes.get("", pod.spec.nodeName ?? "") as Node),
  });

  const deviceClaims = ctx.informers.informer(RESOURCE_CLAIMS);
  const statuses = createStatusManager({
    client: (node) => clients.getOrCreate(node).pods,
    hostIP: network.nodeIP,
    features: ctx.release.features,
    now,
    resizing,
    deviceClaim: (namespace, name) => deviceClaims.get(namespace, name),
    terminations: options.terminations,
  });

  const simulatedRestore = startSimulatedRestore(ctx, caches, options, runtimeManager.runner, wake);
  const workers = createPodWorkers(ctx, {
    simulatedRestore,
    podOf: (namespace, name) => pods.get(namespace, name),
    // Treat an offline node as missing, so that its pods are not synced.
    nodeOf({ spec }) {
      const node = spec?.nodeName ? nodes.get("", spec.nodeName) : undefined;
      return node && !isOffline(node) ? node : undefined;
    },
    client: (node) => clients.getOrCreate(node).pods,
    devices: {
      faultOf: (pod) => validateResourceClaims(pod, (name) => deviceClaims.get(pod.metadata.namespace ?? "", name)),
    },
    pace,
    shortestStopMs,
    shortestUnreadyMs: options.shortestUnreadyMs,
    behaviourOn,
    maySkipProbes: (pod) => ctx.activity.maySkipRounds && !volumes.mayShareFiles(pod),
    recordEvents,
    onEviction,
    images,
    volumes,
    runtimeManager,
    statuses,
    allocations,
    resizing,
  });
  const outages = new NodeOutages({ podsOn, now, runtimeManager, workers, volumes, network: options.networkFaults });
  return {
    simulatedRestore,
    outages,
    certificates,
    clients,
    history,
    images,
    runtimeManager,
    volumes,
    allocations,
    resizing,
    workers,
    retryResizes,
    behaviourOn,
  };
}
type KubeletManagers = ReturnType<typeof createManagers>;

function watchPods(
  { pods }: KubeletCaches,
  { runtimeManager, volumes, allocations, resizing, workers, outages }: KubeletManagers,
  { network, networkFaults, isRemote }: NodePodsOptions,
): () => void {
  const forget = (pod: Pod): void =>
    outages.whenDeletionIsSeen(pod, () => {
      workers.remove(pod, () => {
        if (!pod.spec?.hostNetwork) networkFaults.release(runtimeManager.find(pod.metadata.uid ?? "")?.ip);
        runtimeManager.forget(pod);
      });
      volumes.onMountsChanged(pod);
      allocations.release(pod);
      resizing.forget(pod);
    });
  const rewriteStatus = (pod: Pod): void => {
    const podRecord = runtimeManager.find(pod.metadata.uid ?? "");
    if (podRecord) podRecord.needsStatusWrite = true;
    workers.update(keyOf(pod));
  };

  // Reserve the IPs of existing pods before allocating any, so that no IP is assigned twice after a restart.
  const stopReservingIPs = pods.handle({
    add({ metadata, spec, status }) {
      if (spec?.nodeName && status?.podIP && !spec.hostNetwork) network.adopt(metadata.uid ?? "", status.podIP);
    },
  });
  const stopSyncing = pods.handle({
    canWait: true,
    add(pod) {
      if (pod.spec?.nodeName) workers.update(keyOf(pod));
    },
    update(pod, old) {
      if (!pod.spec?.nodeName) return;
      if (pod.metadata.uid !== old.metadata.uid) forget(old);
      if (isPodTerminal(pod) && !isPodTerminal(old)) allocations.release(pod);
      if (needsSync(pod, old)) workers.update(keyOf(pod));
      // Write the status again if the readiness gates changed, or if the node controller marked the pod unready. The
      // second check is for a remote API server, whose pod update can arrive after the node has already recovered.
      if (readinessGatesChanged(pod, old) || (isRemote && isMarkedUnready(pod, old))) rewriteStatus(pod);
    },
    delete: forget,
  });
  return toRunningController(stopReservingIPs, stopSyncing).stop;
}

function watchNodes(
  { nodes, podsOn }: KubeletCaches,
  { clients, images, runtimeManager, volumes, allocations, workers, outages, retryResizes }: KubeletManagers,
): () => void {
  for (const node of nodes.list()) outages.update(node);
  return nodes.handle(
    {
      add(node) {
        outages.update(node);
        for (const pod of podsOn(node.metadata.name ?? "")) workers.update(keyOf(pod));
      },
      update(node, old) {
        const { name = "" } = node.metadata;
        outages.update(node);
        retryResizes(name);
        if (!hasRecovered(node, old)) return;
        // While the kubelet did not report, other clients may have changed the status of its pods.
        for (const pod of podsOn(name)) {
          if (!isPodTerminal(pod)) runtimeManager.getOrCreate(pod).needsStatusWrite = true;
          workers.update(keyOf(pod));
        }
      },
      delete({ metadata: { name = "" } }) {
        outages.forgetNode(name);
        for (const manager of [images, volumes, allocations]) manager.forgetNode(name);
        clients.forget(name);
      },
    },
    CHANGES_ONLY,
  );
}

/**
 * Retries the pods that wait for a PersistentVolumeClaim or a ResourceClaim. Returns the functions that stop watching.
 */
function watchClaims(ctx: ControllerContext, caches: KubeletCaches, { workers }: KubeletManagers): (() => void)[] {
  const onVolumeClaim = ({ metadata, status }: PersistentVolumeClaim): void => {
    if (status?.phase === "Bound") workers.retry("volumes", metadata.namespace);
  };
  const onResourceClaim = ({ metadata, status }: ResourceClaim): void => {
    for (const { name } of status?.reservedFor ?? []) workers.update(`${metadata.namespace}/${name}`);
  };
  return [
    caches.claims.handle({ canWait: true, add: onVolumeClaim, update: onVolumeClaim }),
    ctx.informers.informer(RESOURCE_CLAIMS).handle({ update: onResourceClaim }),
  ];
}

/**
 * Records changes of ConfigMaps and Secrets, and retries the pods that wait for one. Returns the functions that stop
 * watching.
 */
function watchConfig(
  caches: KubeletCaches,
  { history, workers, outages, runtimeManager }: KubeletManagers,
): (() => void)[] {
  const configHandler = (kind: ConfigKind): InformerHandler<ConfigObject> => {
    const recordChange = (object: ConfigObject, before: ConfigObject | undefined): void => {
      history?.recordChange(kind, object, before);
      outages.recordConfigChange(kind, object, before);
    };
    const onConfigChange = (object: ConfigObject, before: ConfigObject | undefined): void => {
      recordChange(object, before);
      workers.retry("config", object.metadata.namespace);
    };
    return {
      add: (object) => onConfigChange(object, undefined),
      update: onConfigChange,
      delete(object) {
        recordChange(object, object);
        runtimeManager.keepMounted(caches.pods.list(object.metadata.namespace), kind, object);
      },
    };
  };
  return [
    caches.configMaps.handle(configHandler("ConfigMap"), CHANGES_ONLY),
    caches.secrets.handle(configHandler("Secret"), CHANGES_ONLY),
  ];
}

/** Answers `mockube why` for nodes and pods, until the returned function is called. */
function registerExplanations(
  ctx: ControllerContext,
  caches: KubeletCaches,
  { images, runtimeManager, volumes, workers, behaviourOn }: KubeletManagers,
): () => void {
  return ctx.journal.registerSource("kubelet", ({ kind, namespace = "", name }) => {
    const explainedNode = kind === "Node" ? caches.nodes.get("", name) : undefined;
    if (explainedNode) return explainNode(explainedNode);

    const pod = kind === "Pod" ? caches.pods.get(namespace, name) : undefined;
    if (!pod?.spec?.nodeName) return [];
    const node = caches.nodes.get("", pod.spec.nodeName);
    const podRecord = runtimeManager.find(pod.metadata.uid ?? "");
    return explainPod({
      pod,
      podRecord,
      node,
      ...volumes.blockersOf(pod),
      missingPullSecrets: images.missingSecrets(pod),
      behaviour: behaviourOn(pod.spec.nodeName),
      stageEndsAt: workers.stageEndsAt(pod),
    });
  });
}

/** Runs the pods of all nodes. */
export function runPods(ctx: ControllerContext, options: NodePodsOptions) {
  const caches = createCaches(ctx);
  const managers = createManagers(ctx, caches, options);
  const { simulatedRestore, runtimeManager, volumes, workers } = managers;
  const cleanups = [
    registerExplanations(ctx, caches, managers),
    watchPods(caches, managers, options),
    watchNodes(caches, managers),
    ...watchClaims(ctx, caches, managers),
    ...watchConfig(caches, managers),
  ];
  return {
    runtimeManager,
    simulatedRestore,
    workers,
    outages: managers.outages,
    stop() {
      for (const stop of cleanups) stop();
      for (const manager of [simulatedRestore, runtimeManager, workers, volumes, managers.certificates])
        manager?.stop();
    },
  };
}
