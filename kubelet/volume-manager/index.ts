/**
 * Reports whether a pod's volumes are ready, and what is blocking them. Source:
 * pkg/kubelet/volumemanager/volume_manager.go.
 */

import {
  CSI_DRIVERS,
  type CSIDriver,
  keyOf,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
} from "../../client/api.js";
import type { Client, Informer, Informers } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { Containers } from "../../containers/contract/index.js";
import type { CertificateProjections } from "../certificates/index.js";
import type { Folders } from "../folders/index.js";
import { PerNode } from "../node/per-node.js";
import { mountFailedEvent, type PodEvent } from "../pod/events.js";
import type { Pace } from "../pod/pace.js";
import type { PodRecord } from "../pod/records.js";
import type { ConfigLookup } from "../pod/start-inputs.js";
import { runAttachments } from "./attachments.js";
import { findVolumeFailures } from "./config.js";
import { NodeDisk } from "./disk.js";
import { runExpansion } from "./expansion.js";
import { findTokenOverflows } from "./memory.js";
import { changeVolumeOwnership } from "./ownership.js";
import { findSetUpFailures, hasMissingFolder, isForOnePod, type SetUpFailure, setUp } from "./setup.js";
import { claimOf, claimsOf, findUnmountableVolumes, usedVolumes, type VolumeFailure } from "./volumes.js";

interface VolumeManagerOptions {
  readonly pace: Pace;
  /** A client with the identity of a node's kubelet. */
  client(node: string): Client;
  recorder(node: string): EventRecorder;
  /** Returns a lookup for the ConfigMaps and Secrets in a namespace. */
  configLookup(namespace: string): ConfigLookup;
  readonly certificates?: CertificateProjections | undefined;
  /** Returns the type of the file at a path on a node's disk. */
  fileKindOnNode(node: string, path: string): "directory" | "file" | "link" | undefined;
  /** Creates a path on a node's disk, if that is possible. */
  createOnDisk?(node: string, path: string, kind: "directory" | "file"): void;
  /** Whether the volume's path refers to a dynamically provisioned disk. */
  isProvisionedPath?(volume: PersistentVolume, node: string): boolean;
  /** The container runtime and its folders. Without it, volumes have no files. */
  readonly programRuntime?:
    | { readonly containers: Containers; readonly environment: { readonly folders: Folders } }
    | undefined;
  nodeIP(node: string): string;
  /** Whether the API server is remote, in which case `configLookup` covers only namespaces that have pods. */
  readonly isRemote?: boolean | undefined;
  /** Returns the kubelet's in-memory state for a pod, creating it if necessary. */
  podRecordOf(pod: Pod): Pick<PodRecord, "areVolumesMounted" | "terminated">;
  /** Returns the kubelet's in-memory state for a pod, if it exists. */
  findPodRecord(uid: string): Pick<PodRecord, "areVolumesMounted" | "terminated"> | undefined;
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
  setUpFailures(pod: Pod): readonly SetUpFailure[];
  /**
   * Mounts the pod's volumes: creates missing hostPath directories and applies the fsGroup. Call it once for a pod.
   * Returns the Events to record.
   */
  setUp(pod: Pod): PodEvent[];
  /** Takes over the volumes that a pod mounted before a restart or fork. Their files keep their owners and modes. */
  recover(pod: Pod): void;
  /** Whether the folder of a volume is missing, as when its disk is not mounted on the host. */
  hasMissingFolder(pod: Pod): boolean;
  /** Whether another pod may write to a volume of this pod. */
  mayShareFiles(pod: Pod): boolean;
  blockersOf(pod: Pod): VolumeBlockers;
  /** The pod's attachable volumes, as a Node's status names them. */
  disksOf(pod: Pod): string[];
  /** Call this when the pod has mounted or unmounted its volumes. */
  onMountsChanged(pod: Pod): void;
  forgetNode(name: string): void;
}

const BY_CLAIM = "kubelet/claim";

/** Inspects and prepares the volumes of pods, using the cluster's objects and the nodes' disks. */
class PodVolumeInspector {
  private readonly pods: Informer<Pod>;
  private readonly nodes: Informer<Node>;
  private readonly claims: Informer<PersistentVolumeClaim>;
  private readonly volumes: Informer<PersistentVolume>;
  private readonly drivers: Informer<CSIDriver>;

  constructor(
    informers: Informers,
    private readonly disks: PerNode<NodeDisk>,
    private readonly options: VolumeManagerOptions,
  ) {
    this.pods = informers.informer<Pod>(PODS);
    this.nodes = informers.informer<Node>(NODES);
    this.claims = informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
    this.volumes = informers.informer<PersistentVolume>(PERSISTENT_VOLUMES);
    this.drivers = informers.informer<CSIDriver>(CSI_DRIVERS);
    this.pods.addIndex(BY_CLAIM, (pod) =>
      pod.spec?.nodeName ? claimsOf(pod).map((name) => `${pod.metadata.namespace}/${name}`) : [],
    );
  }

  /** Returns lookups for the pod's claims and their volumes, and the disk of its node. */
  storageOf({ metadata: { namespace = "" }, spec: { nodeName = "" } }: Pod) {
    const { claims, volumes, disks, options } = this;
    return {
      claim: (name: string) => claims.get(namespace, name),
      volume: (name: string) => volumes.get("", name),
      disk: disks.getOrCreate(nodeName),
      isProvisionedPath: (volume: PersistentVolume) => options.isProvisionedPath?.(volume, nodeName) ?? false,
      findMissingFolder: (volume: PersistentVolume) => options.programRuntime?.environment.folders.findMissing(volume),
    };
  }

  /** Returns the name of the PersistentVolume that one of the pod's claims is bound to, or "" if there is none. */
  boundVolumeName(pod: Pod, claim = ""): string {
    return this.claims.get(pod.metadata.namespace ?? "", claim)?.spec?.volumeName ?? "";
  }

  mayShareFiles(pod: Pod): boolean {
    const isShared = (claim: string): boolean =>
      this.pods.byIndex(BY_CLAIM, `${pod.metadata.namespace}/${claim}`).length > 1;
    return usedVolumes(pod).some(({ hostPath, nfs }) => hostPath ?? nfs) || claimsOf(pod).some(isShared);
  }

  unboundClaimsOf(pod: Pod): string[] {
    return claimsOf(pod).filter(
      (name) => this.claims.get(pod.metadata.namespace ?? "", name)?.status?.phase !== "Bound",
    );
  }

  unmountableVolumesOf(pod: Pod): VolumeFailure[] {
    return findUnmountableVolumes(pod, this.storageOf(pod));
  }

  configFailuresOf(pod: Pod): VolumeFailure[] {
    const lookup = this.options.configLookup(pod.metadata.namespace ?? "");
    return [...findVolumeFailures(pod, lookup, this.options.certificates), ...findTokenOverflows(pod)];
  }

  setUpFailuresOf(pod: Pod): SetUpFailure[] {
    const { nodes, drivers, options } = this;
    return findSetUpFailures(pod, {
      ...this.storageOf(pod),
      labels: nodes.get("", pod.spec.nodeName ?? "")?.metadata.labels ?? {},
      driver: (name) => drivers.get("", name),
      isSecretMissing(namespace, name) {
        const canLookUp = !options.isRemote || namespace === pod.metadata.namespace;
        return canLookUp && !options.configLookup(namespace)("Secret", name);
      },
      isMountedElsewhere: (claim) => this.isMountedElsewhere(pod, claim),
    });
  }

  /** Applies the pod's fsGroup to its volumes, and returns the Events to record. */
  applyFsGroup(pod: Pod): PodEvent[] {
    const { programRuntime, nodeIP } = this.options;
    const { nodeName = "" } = pod.spec;
    const fsGroup = pod.spec.securityContext?.fsGroup;
    if (!programRuntime || fsGroup === undefined || isPodTerminal(pod)) return [];
    return changeVolumeOwnership(pod, fsGroup, {
      containers: programRuntime.containers,
      podEnv: {
        // The status may not have the host IP yet, which a node's disk needs for its initial files.
        pod: () => ({ ...pod, status: { ...pod.status, hostIP: nodeIP(nodeName) } }),
        node: () => this.nodes.get("", nodeName),
        volumeOf: (claim) => this.volumes.get("", this.boundVolumeName(pod, claim)),
        csiDriver: (name) => this.drivers.get("", name),
        folders: programRuntime.environment.folders,
      },
      isMountedElsewhere: (claim) => this.isMountedElsewhere(pod, claim),
    });
  }

  /** Returns the pods that have mounted a claim, or can begin to mount their volumes. */
  usersOf(namespace: string, claim: string): Pod[] {
    return this.pods.byIndex(BY_CLAIM, `${namespace}/${claim}`).filter((pod) => {
      if (!this.nodes.get("", pod.spec.nodeName ?? "") || isPodTerminal(pod)) return false;
      const podRecord = this.options.podRecordOf(pod);
      return !podRecord.terminated && (podRecord.areVolumesMounted || this.unmountableVolumesOf(pod).length === 0);
    });
  }

  /** Returns the other pods on the node that need one of this pod's ReadWriteOncePod volumes. */
  competitorsOf(pod: Pod): Pod[] {
    return claimsOf(pod).flatMap((claim) => {
      const volume = this.volumes.get("", this.boundVolumeName(pod, claim));
      return volume && isForOnePod(volume) ? this.neighboursOf(pod, claim) : [];
    });
  }

  /** The other pods on the pod's node that use the claim. */
  private neighboursOf({ metadata, spec }: Pod, claim: string): Pod[] {
    return this.pods
      .byIndex(BY_CLAIM, `${metadata.namespace}/${claim}`)
      .filter((other) => other.metadata.uid !== metadata.uid && other.spec.nodeName === spec.nodeName);
  }

  private isMountedElsewhere(pod: Pod, claim: string): boolean {
    return this.neighboursOf(pod, claim).some((other) => this.hasMounted(other));
  }

  private hasMounted(pod: Pod): boolean {
    if (isPodTerminal(pod)) return false;
    const { areVolumesMounted, terminated } = this.options.podRecordOf(pod);
    return Boolean(areVolumesMounted) && !terminated;
  }
}

export function createVolumeManager(ctx: ControllerContext, options: VolumeManagerOptions): VolumeManager {
  const { client, recorder, pace, findPodRecord, wake } = options;
  const disks = new PerNode(
    (node) =>
      new NodeDisk(
        (path) => options.fileKindOnNode(node, path),
        (path, kind) => options.createOnDisk?.(node, path, kind),
      ),
  );
  const inspector = new PodVolumeInspector(ctx.informers, disks, options);

  const expansion = runExpansion(ctx, {
    pace,
    client,
    recorder,
    podsUsingClaim: (namespace, claim) => inspector.usersOf(namespace, claim),
  });
  const attachments = runAttachments(ctx, {
    client,
    claimsOf,
    // A pod that another client has marked as finished may still have its volumes mounted.
    isUnmounted: (pod) =>
      findPodRecord(pod.metadata.uid ?? "")?.terminated ??
      (isPodTerminal(pod) || pod.metadata.deletionGracePeriodSeconds === 0),
    wake,
  });

  return {
    areReady(pod) {
      if (inspector.unmountableVolumesOf(pod).length > 0) return false;
      const unattached = attachments.requestAttachments(pod);
      if (unattached.length > 0) return false;
      // A pending filesystem expansion must finish before any container starts.
      const isExpanding = claimsOf(pod).some((name) => expansion.startExpansionIfNeeded(pod, name));
      return !isExpanding && options.isPrepared(pod);
    },
    unprocessed: (pod) => inspector.unmountableVolumesOf(pod),
    unattached(pod) {
      const names = attachments.requestAttachments(pod);
      if (names.length === 0) return [];
      // Translate the names of the PersistentVolumes to the names that the volumes have in the pod.
      return usedVolumes(pod)
        .filter((volume) => names.includes(inspector.boundVolumeName(pod, claimOf(pod, volume))))
        .map(({ name }) => name);
    },
    setUpFailures: (pod) => [
      ...inspector
        .configFailuresOf(pod)
        .map(({ volume, message }) => ({ volume, event: mountFailedEvent(volume, message) })),
      ...inspector.setUpFailuresOf(pod),
    ],
    setUp: (pod) => [...setUp(pod, inspector.storageOf(pod)), ...inspector.applyFsGroup(pod)],
    recover: (pod) => void setUp(pod, inspector.storageOf(pod)),
    hasMissingFolder: (pod) => hasMissingFolder(pod, inspector.storageOf(pod)),
    blockersOf(pod) {
      const podRecord = findPodRecord(pod.metadata.uid ?? "");
      const unbound = inspector.unboundClaimsOf(pod);
      const unattached = podRecord?.areVolumesMounted ? [] : attachments.requestAttachments(pod);
      const configFailures = inspector.configFailuresOf(pod);
      const setUpFailures = podRecord?.areVolumesMounted === false ? inspector.setUpFailuresOf(pod) : [];
      const faults = [
        ...configFailures,
        ...setUpFailures.map(({ event, ...failure }) => ({ ...failure, message: event.message })),
      ];
      return { unbound, unattached, faults };
    },
    mayShareFiles: (pod) => inspector.mayShareFiles(pod),
    onMountsChanged(pod) {
      attachments.onMountsChanged(pod);
      // If only one pod may use a volume, another pod on the node may be waiting for this one to unmount it.
      for (const other of inspector.competitorsOf(pod)) wake(keyOf(other));
    },
    disksOf: attachments.disksOf,
    forgetNode: (name) => disks.forget(name),
    stop() {
      expansion.stop();
      attachments.stop();
    },
  };
}
