/**
 * Reports whether a pod's volumes are ready, and what is blocking them. Source:
 * pkg/kubelet/volumemanager/volume_manager.go.
 */

import {
  CLAIMS,
  CSI_DRIVERS,
  type CSIDriver,
  keyOf,
  NODES,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  VOLUMES,
} from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { ControllerContext, EventRecorder, RunningController } from "../../client/component/types.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { CertificateProjections } from "../certificates/index.js";
import { findVolumeFailures, type Lookup } from "../config.js";
import { mountFailedEvent, type PodEvent } from "../events.js";
import type { Pace } from "../pace.js";
import { PerNode } from "../per-node.js";
import type { PodRuntime } from "../runtime-manager/runtime.js";
import { runAttachments } from "./attachments.js";
import { NodeDisk } from "./disk.js";
import { runExpansion } from "./expansion.js";
import { findSetUpFailures, isForOnePod, type SetUpFailure, setUp } from "./setup.js";
import { claimOf, claimsOf, findUnmountableVolumes, usedVolumes, type VolumeFailure } from "./volumes.js";

interface VolumeManagerOptions {
  readonly pace: Pace;
  /** A client with the identity of a node's kubelet. */
  client(node: string): Client;
  recorder(node: string): EventRecorder;
  /** Returns a lookup for the ConfigMaps and Secrets in a namespace. */
  lookup(namespace: string): Lookup;
  readonly certificates?: CertificateProjections | undefined;
  /** Returns the type of the file at a path on a node's disk. */
  onDisk(node: string, path: string): "directory" | "file" | "link" | undefined;
  /** Creates a path on a node's disk, if that is possible. */
  createOnDisk?(node: string, path: string, kind: "directory" | "file"): void;
  /** Whether the volume's path refers to a dynamically provisioned disk. */
  isProvisionedPath?(volume: PersistentVolume, node: string): boolean;
  /** Whether the API server is remote, in which case `lookup` covers only namespaces that have pods. */
  readonly isRemote?: boolean | undefined;
  /** Returns the kubelet's in-memory state for a pod, creating it if necessary. */
  runtimeOf(pod: Pod): Pick<PodRuntime, "mounted" | "terminated">;
  /** Returns the kubelet's in-memory state for a pod, if it exists. */
  find(uid: string): Pick<PodRuntime, "mounted" | "terminated"> | undefined;
  /** Whether the pod's remote volume files have arrived. If not, the pod is requeued later. */
  isPrepared(pod: Pod): boolean;
  /** Requeues a pod, given as `namespace/name`, that was waiting for its volumes. */
  wake(key: string): void;
}

/** The obstacles to mounting a pod's volumes. */
interface VolumeBlockers {
  /** Claims that are not bound. */
  readonly unbound: readonly string[];
  /** PersistentVolumes that are not attached to the pod's node. */
  readonly unattached: readonly string[];
  /** Volumes that cannot be set up, for example because their ConfigMap does not exist. */
  readonly faults: readonly VolumeFailure[];
}

export interface VolumeManager extends RunningController {
  /**
   * Whether all of the pod's claims are bound, attached and expanded, and have the volume mode that the pod uses. Also
   * requests a missing attachment or expansion.
   */
  areReady(pod: Pod): boolean;
  /** Volumes that the node cannot begin to mount, for example because their claim is unbound. */
  unprocessed(pod: Pod): readonly VolumeFailure[];
  /** Volumes that are not attached to the node yet. */
  unattached(pod: Pod): readonly string[];
  /** Volumes whose mount fails, for example because their ConfigMap does not exist. */
  faults(pod: Pod): readonly SetUpFailure[];
  /** Creates missing hostPath directories, and returns the Events for block devices. */
  setUp(pod: Pod): PodEvent[];
  blockersOf(pod: Pod): VolumeBlockers;
  /** Call this when the pod has mounted or unmounted its volumes. */
  changed(pod: Pod): void;
  forgetNode(name: string): void;
}

const BY_CLAIM = "kubelet/claim";

export function createVolumeManager(ctx: ControllerContext, options: VolumeManagerOptions): VolumeManager {
  const { client, recorder, pace, find, runtimeOf, wake } = options;
  const pods = ctx.informers.informer<Pod>(PODS);
  const nodes = ctx.informers.informer<Node>(NODES);
  const claims = ctx.informers.informer<PersistentVolumeClaim>(CLAIMS);
  const volumes = ctx.informers.informer<PersistentVolume>(VOLUMES);
  const drivers = ctx.informers.informer<CSIDriver>(CSI_DRIVERS);
  const disks = new PerNode(
    (node) =>
      new NodeDisk(
        (path) => options.onDisk(node, path),
        (path, kind) => options.createOnDisk?.(node, path, kind),
      ),
  );
  pods.addIndex(BY_CLAIM, (pod) =>
    pod.spec?.nodeName ? claimsOf(pod).map((name) => `${pod.metadata.namespace}/${name}`) : [],
  );

  const storageOf = ({ metadata: { namespace = "" }, spec: { nodeName = "" } }: Pod) => ({
    claim: (name: string) => claims.get(namespace, name),
    volume: (name: string) => volumes.get("", name),
    disk: disks.getOrCreate(nodeName),
  });
  const findConfigFailures = (pod: Pod): VolumeFailure[] =>
    findVolumeFailures(pod, options.lookup(pod.metadata.namespace ?? ""), options.certificates);
  const unmountableVolumesOf = (pod: Pod): VolumeFailure[] => findUnmountableVolumes(pod, storageOf(pod));
  /** The other pods on the pod's node that use the claim. */
  const neighboursOf = ({ metadata, spec }: Pod, claim: string): Pod[] =>
    pods
      .byIndex(BY_CLAIM, `${metadata.namespace}/${claim}`)
      .filter((other) => other.metadata.uid !== metadata.uid && other.spec.nodeName === spec.nodeName);
  const hasMounted = (pod: Pod): boolean => {
    const runtime = isPodTerminal(pod) ? undefined : runtimeOf(pod);
    return !!runtime?.mounted && !runtime.terminated;
  };
  const setUpFailuresOf = (pod: Pod): SetUpFailure[] =>
    findSetUpFailures(pod, {
      ...storageOf(pod),
      labels: nodes.get("", pod.spec.nodeName ?? "")?.metadata.labels ?? {},
      driver: (name) => drivers.get("", name),
      isSecretMissing: (namespace, name) =>
        (!options.isRemote || namespace === pod.metadata.namespace) && !options.lookup(namespace)("Secret", name),
      isMountedElsewhere: (claim) => neighboursOf(pod, claim).some(hasMounted),
      isProvisionedPath: (volume) => options.isProvisionedPath?.(volume, pod.spec.nodeName ?? "") ?? false,
    });

  const expansion = runExpansion(ctx, {
    pace,
    client,
    recorder,
    users: (namespace, name) =>
      pods.byIndex(BY_CLAIM, `${namespace}/${name}`).filter((pod) => {
        if (!nodes.get("", pod.spec.nodeName ?? "") || isPodTerminal(pod)) return false;
        const runtime = runtimeOf(pod);
        return !runtime.terminated && (runtime.mounted || unmountableVolumesOf(pod).length === 0);
      }),
  });
  const attachments = runAttachments(ctx, {
    client,
    claimsOf,
    // A pod that another client has marked as finished may still have its volumes mounted.
    isUnmounted: (pod) =>
      find(pod.metadata.uid ?? "")?.terminated ?? (isPodTerminal(pod) || pod.metadata.deletionGracePeriodSeconds === 0),
    wake,
  });

  return {
    // A pending filesystem expansion must finish before any container starts.
    areReady: (pod) =>
      unmountableVolumesOf(pod).length === 0 &&
      attachments.requestAttachments(pod).length === 0 &&
      !claimsOf(pod).some((name) => expansion.startExpansionIfNeeded(pod, name)) &&
      options.isPrepared(pod),
    unprocessed: unmountableVolumesOf,
    unattached(pod) {
      const names = attachments.requestAttachments(pod);
      if (names.length === 0) return [];
      const boundVolume = (claim = ""): string =>
        claims.get(pod.metadata.namespace ?? "", claim)?.spec?.volumeName ?? "";
      return usedVolumes(pod).flatMap((volume) =>
        names.includes(boundVolume(claimOf(pod, volume))) ? [volume.name] : [],
      );
    },
    faults: (pod) => [
      ...findConfigFailures(pod).map(({ volume, message }) => ({ volume, event: mountFailedEvent(volume, message) })),
      ...setUpFailuresOf(pod),
    ],
    setUp: (pod) => setUp(pod, storageOf(pod)),
    blockersOf: (pod) => ({
      unbound: claimsOf(pod).filter(
        (name) => claims.get(pod.metadata.namespace ?? "", name)?.status?.phase !== "Bound",
      ),
      unattached: find(pod.metadata.uid ?? "")?.mounted ? [] : attachments.requestAttachments(pod),
      faults: [
        ...findConfigFailures(pod),
        ...(find(pod.metadata.uid ?? "")?.mounted === false ? setUpFailuresOf(pod) : []).map(({ volume, event }) => ({
          volume,
          message: event.message,
        })),
      ],
    }),
    changed(pod) {
      attachments.changed(pod);
      // If only one pod may use a volume, another pod on the node may be waiting for this one to unmount it.
      for (const name of claimsOf(pod)) {
        const volume = volumes.get("", claims.get(pod.metadata.namespace ?? "", name)?.spec?.volumeName ?? "");
        if (volume && isForOnePod(volume)) for (const other of neighboursOf(pod, name)) wake(keyOf(other));
      }
    },
    forgetNode: (name) => disks.forget(name),
    stop() {
      expansion.stop();
      attachments.stop();
    },
  };
}
