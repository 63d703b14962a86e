/** Validates containers and builds their launch configs from the kubelet's informers. */

import {
  CSI_DRIVERS,
  type CSIDriver,
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
} from "../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../client/client.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { RESOURCE_CLAIMS, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import type { Containers } from "../../containers/contract/index.js";
import type { CertificateProjections } from "../certificates/index.js";
import { releaseNodeDisk } from "../folders/deleted-nodes.js";
import { findProvisionedFolder, listProvisionedNames } from "../folders/provisioned-paths.js";
import type { ContainerLogs } from "../logs/index.js";
import type { AddressAllocator } from "../network/address-allocator.js";
import { type StoredService, serviceInformer } from "../network/endpoints.js";
import type { ContainerRecord, PodRecord } from "../pod/records.js";
import type {
  ConfigKind,
  ConfigLookup,
  ConfigObject,
  MountedObjects,
  StartInputs,
  StartSnapshot,
} from "../pod/start-inputs.js";
import { type ConfigHistory, estimateLastSyncTime } from "./config-history.js";
import { isForeignVolume } from "./foreign-volumes.js";
import { buildLaunchConfig } from "./index.js";
import type { KubeletEnvironment, LaunchConfig, PodEnvironment } from "./pod-environment.js";
import { prepareMounts } from "./prepare-mounts.js";
import { listVolumeSources, takeStartSnapshot } from "./start.js";
import { createPodTokens } from "./tokens.js";
import { validateContainerStart } from "./validate.js";

export interface RuntimeHelper {
  readonly tokens: Pick<ReturnType<typeof createPodTokens>, "byPod" | "inherit">;
  /** Returns the latest known state of a pod, with its IP addresses filled in. */
  podOf(podRecord: PodRecord): Pod;
  /** Returns an error message if a `subPath` or `fileKeyRef` of the container is invalid. */
  validateStart(pod: Pod, container: ContainerRecord): string | undefined;
  /**
   * Makes the changes to files that starting a container makes, whether or not its program is deferred. Call it once
   * for each start, but not for a resumed container. Returns an error message if a volume cannot be mounted.
   */
  prepareMounts(
    pod: Pod,
    podRecord: PodRecord,
    container: ContainerRecord,
    programs: { readonly containers: Containers; readonly logs: Pick<ContainerLogs, "skipped"> },
  ): string | undefined;
  /** Captures the API objects that a container reads only once, at its start. */
  takeSnapshot(pod: Pod, container: ContainerRecord): StartSnapshot;
  /** Builds a container's launch config, possibly long after it started. */
  launchConfigOf(podRecord: PodRecord, container: ContainerRecord, inputs: StartInputs): LaunchConfig;
  /** Returns the objects that a pod's volumes show now. `deleted` has just left the informers. */
  captureMounted(podRecord: PodRecord, deleted?: MountedObjects): MountedObjects | undefined;
  /** Removes the folder and tokens of a deleted pod. Its programs must have ended. */
  forget(pod: Pod): void;
  stop(): void;
}

/** Used when the kubelet runs no programs. */
const EMPTY_ENVIRONMENT: KubeletEnvironment = {
  dns: { address: "", domain: "" },
  folders: {
    path: () => "",
    hostPath: () => "",
    ofVolume: () => undefined,
    findMissing: () => undefined,
    ofInlineVolume: () => undefined,
    read: () => undefined,
    contains: () => true,
    exists: () => true,
    fileKindOnNode: () => undefined,
    listPodUids: () => [],
    remove() {},
  },
};

export interface RuntimeHelperOptions {
  readonly network: Pick<AddressAllocator, "allocate" | "nodeIP" | "release">;
  /** Returns a lookup for the ConfigMaps and Secrets in a namespace, as a node knows them. */
  configLookup(namespace: string, node?: string): ConfigLookup;
  /** The history used to delay ConfigMap and Secret updates in volumes. If undefined, volumes update immediately. */
  readonly history?: ConfigHistory | undefined;
  /** Provides the trust bundles and pod certificates of projected volumes. */
  readonly certificates?: CertificateProjections | undefined;
}

/** The caches and services that the environments of all pods share. */
interface PodEnvironmentSources extends RuntimeHelperOptions {
  readonly clock: ControllerContext["clock"];
  readonly environment: KubeletEnvironment;
  readonly tokens: ReturnType<typeof createPodTokens>;
  readonly nodes: Informer<Node>;
  readonly pods: Informer<Pod>;
  readonly volumes: Informer<PersistentVolume>;
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly drivers: Informer<CSIDriver>;
  readonly deviceClaims: Informer<ResourceClaim>;
  listServices(): readonly StoredService[];
}

/** Returns the pod with its pod IP and host IP filled in, because its stored status may not have them yet. */
function withAddresses(pod: Pod, network: RuntimeHelperOptions["network"]): Pod {
  if (pod.status?.podIP && pod.status.hostIP) return pod;
  const { nodeName = "", hostNetwork } = pod.spec;
  const hostIP = network.nodeIP(nodeName);
  const podIP = hostNetwork ? hostIP : network.allocate(nodeName, pod.metadata.uid ?? "");
  return {
    ...pod,
    status: { ...pod.status, hostIP, hostIPs: [{ ip: hostIP }], ...(podIP && { podIP, podIPs: [{ ip: podIP }] }) },
  };
}

/** Looks up one pod, and the objects that it refers to, in the kubelet's informers. */
class InformerPodEnvironment implements PodEnvironment {
  /** The pod as it was last read. */
  private lastSeenPod: Pod | undefined;

  readonly dns: KubeletEnvironment["dns"];
  readonly folders: KubeletEnvironment["folders"];
  readonly certificates: RuntimeHelperOptions["certificates"];

  constructor(
    private readonly sources: PodEnvironmentSources,
    private readonly identity: Pick<PodRecord, "namespace" | "name" | "uid" | "node">,
    private readonly podRecord?: PodRecord,
  ) {
    this.dns = sources.environment.dns;
    this.folders = sources.environment.folders;
    this.certificates = sources.certificates;
  }

  pod(): Pod {
    const { namespace, name, uid, node: nodeName } = this.identity;
    const pod = this.podRecord?.held?.pod ?? this.sources.pods.get(namespace, name);
    if (pod?.metadata.uid === uid) this.lastSeenPod = withAddresses(pod, this.sources.network);
    // Fall back to a stub if the pod is gone, and its programs are being killed.
    return (
      this.podRecord?.removedPod ??
      this.lastSeenPod ?? { metadata: { namespace, name, uid }, spec: { nodeName, containers: [] } }
    );
  }

  configObject(kind: ConfigKind, name: string): ConfigObject | undefined {
    return this.sources.configLookup(this.identity.namespace, this.identity.node)(kind, name);
  }

  /**
   * Returns a ConfigMap or Secret as mounted volumes show it. If a history is kept, that is its state at the pod's
   * last sync.
   */
  mountedConfigObject(kind: ConfigKind, name: string): ConfigObject | undefined {
    const { history, clock } = this.sources;
    const currentObject = this.configObject(kind, name);
    if (!history || !this.podRecord) return currentObject;
    const syncedAt = estimateLastSyncTime(this.pod(), this.podRecord, clock.now());
    return history.asOf(kind, this.identity.namespace, name, syncedAt, currentObject);
  }

  lastMounted(): MountedObjects | undefined {
    return this.podRecord?.lastMounted;
  }

  captureMounted(deleted: MountedObjects | undefined): MountedObjects | undefined {
    const sources = (this.pod().spec.volumes ?? []).flatMap((volume) => [...listVolumeSources(volume)]);
    const entries = sources.flatMap(([kind, name = ""]): [string, ConfigObject][] => {
      const key = `${kind}/${name}`;
      const object = this.mountedConfigObject(kind, name) ?? deleted?.get(key) ?? this.lastMounted()?.get(key);
      return object ? [[key, object]] : [];
    });
    return entries.length > 0 ? new Map(entries) : undefined;
  }

  services(): readonly StoredService[] {
    return this.sources.listServices();
  }

  node(): Node | undefined {
    return this.sources.nodes.get("", this.identity.node);
  }

  volumeOf(claim: string): PersistentVolume | undefined {
    const volumeName = this.sources.claims.get(this.identity.namespace, claim)?.spec?.volumeName ?? "";
    return this.sources.volumes.get("", volumeName);
  }

  listProvisioned(folder: string): string[] {
    const node = this.node();
    return node ? listProvisionedNames(this.sources.volumes, node, folder) : [];
  }

  findProvisioned(path: string): string | undefined {
    const node = this.node();
    return node && findProvisionedFolder(this.sources.volumes, this.sources.environment.folders, node, path);
  }

  csiDriver = (name: string): CSIDriver | undefined => this.sources.drivers.get("", name);

  deviceClaim = (name: string): ResourceClaim | undefined =>
    this.sources.deviceClaims.get(this.identity.namespace, name);

  getToken(audience: string | undefined, seconds: number): string | undefined {
    const { environment, tokens } = this.sources;
    const getToken = environment.renewsTokens ? environment.issueToken : tokens.getToken;
    return getToken?.(this.pod(), audience, seconds);
  }
}

/**
 * Removes the folders of pods that were deleted while no kubelet ran. Source: kubelet_pods.go cleanupOrphanedPodDirs.
 */
function removeOrphanedPodFolders({ folders }: KubeletEnvironment, pods: Informer<Pod>): void {
  const orphaned = new Set(folders.listPodUids());
  if (orphaned.size === 0) return;
  for (const pod of pods.list()) orphaned.delete(pod.metadata.uid ?? "");
  for (const uid of orphaned) folders.remove("pod", uid);
}

export function createRuntimeHelper(
  ctx: ControllerContext,
  options: RuntimeHelperOptions,
  environment = EMPTY_ENVIRONMENT,
): RuntimeHelper {
  const nodes = ctx.informers.informer<Node>(NODES);
  const volumes = ctx.informers.informer<PersistentVolume>(PERSISTENT_VOLUMES);
  const services = serviceInformer(ctx.informers);
  const pods = ctx.informers.informer<Pod>(PODS);
  const claims = ctx.informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
  const deviceClaims = ctx.informers.informer<ResourceClaim>(RESOURCE_CLAIMS);
  const tokens = createPodTokens(environment.issueToken ?? (() => undefined), () => ctx.clock.now());

  let cachedServices: readonly StoredService[] | undefined;
  /**
   * The snapshot shared by all containers that use no ConfigMaps or Secrets. It is discarded when a Service changes.
   */
  let sharedSnapshot: StartSnapshot | undefined;
  const invalidateServices = (): void => {
    cachedServices = undefined;
    sharedSnapshot = undefined;
  };

  removeOrphanedPodFolders(environment, pods);
  const cleanups = [
    services.handle({ add: invalidateServices, update: invalidateServices, delete: invalidateServices }, CHANGES_ONLY),
    nodes.handle({ delete: ({ metadata }) => releaseNodeDisk(environment.folders, metadata.name ?? "", volumes) }),
  ];

  const sources: PodEnvironmentSources = {
    ...options,
    clock: ctx.clock,
    environment,
    tokens,
    nodes,
    pods,
    volumes,
    claims,
    drivers: ctx.informers.informer<CSIDriver>(CSI_DRIVERS),
    deviceClaims,
    listServices() {
      cachedServices ??= services.list();
      return cachedServices;
    },
  };
  const createPodEnvironment = ({ metadata, spec }: Pod): InformerPodEnvironment => {
    const { namespace = "", name = "", uid = "" } = metadata;
    return new InformerPodEnvironment(sources, { namespace, name, uid, node: spec.nodeName ?? "" });
  };

  return {
    tokens,
    validateStart: (pod, container) => validateContainerStart(pod, container.spec, createPodEnvironment(pod)),
    prepareMounts: (pod, podRecord, container, { containers, logs }) =>
      prepareMounts(pod, container.spec, createPodEnvironment(pod), containers, (mountPath) =>
        isForeignVolume(podRecord, container, mountPath, logs.skipped),
      ),
    takeSnapshot(pod, container) {
      const snapshot = takeStartSnapshot(pod, container.spec, createPodEnvironment(pod));
      if (snapshot.objects || snapshot.fileValues || snapshot.metadata || snapshot.pems || snapshot.resources)
        return snapshot;
      sharedSnapshot ??= snapshot;
      return sharedSnapshot;
    },
    podOf: (podRecord) => new InformerPodEnvironment(sources, podRecord, podRecord).pod(),
    launchConfigOf: (podRecord, container, { spec, snapshot }) =>
      buildLaunchConfig(container, spec, snapshot, new InformerPodEnvironment(sources, podRecord, podRecord)),
    captureMounted: (podRecord, deleted) =>
      new InformerPodEnvironment(sources, podRecord, podRecord).captureMounted(deleted),
    forget({ metadata: { uid = "" } }) {
      environment.folders.remove("pod", uid);
      tokens.forget(uid);
    },
    stop() {
      for (const stop of cleanups) stop();
    },
  };
}
