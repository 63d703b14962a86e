/** Validates containers and builds their launch configs from the kubelet's informers. */

import {
  CLAIMS,
  NODES,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  VOLUMES,
} from "../../client/api.js";
import { CHANGES_ONLY } from "../../client/client.js";
import type { ControllerContext } from "../../client/component/types.js";
import { RESOURCE_CLAIMS, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import type { Containers } from "../../containers/container.js";
import type { ConfigKind, ConfigObject } from "../config.js";
import { type StoredService, serviceInformer } from "../endpoints.js";
import type { RuntimeManagerOptions } from "../runtime-manager/index.js";
import type { ContainerRuntime, PodRuntime } from "../runtime-manager/runtime.js";
import { lastSync } from "./config-history.js";
import { buildLaunchConfig } from "./launch-config/index.js";
import { mountPointErrorMessage, validateMountpoints } from "./launch-config/mount-point.js";
import { type StartSnapshot, takeStartSnapshot } from "./launch-config/start.js";
import { validateContainerStart } from "./launch-config/validate.js";
import { createPodTokens } from "./tokens.js";
import type { KubeletEnvironment, LaunchConfig, PodEnvironment } from "./types.js";

export interface RuntimeHelper {
  podOf(runtime: PodRuntime): Pod;
  /** Returns an error message if a `subPath` or `fileKeyRef` of the container is invalid. */
  validateStart(pod: Pod, container: ContainerRuntime): string | undefined;
  /** Returns an error message if a file is mounted over a directory of the image, or the reverse. */
  validateMounts(pod: Pod, container: ContainerRuntime, containers: Pick<Containers, "kindAt">): string | undefined;
  /** The error for a container whose mount point cannot be created. */
  mountPointErrorMessage(pod: Pod, container: ContainerRuntime, mountPath: string, cause: string): string;
  /** Captures the API objects that a container reads only once, at its start. */
  takeSnapshot(pod: Pod, container: ContainerRuntime): StartSnapshot;
  /**
   * Builds a container's launch config, possibly long after it started. `spec` is the container's spec at its start.
   */
  launchConfigOf(
    runtime: PodRuntime,
    container: ContainerRuntime,
    spec: ContainerRuntime["spec"],
    snapshot: StartSnapshot,
  ): LaunchConfig;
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
    ofInlineVolume: () => undefined,
    read: () => undefined,
    contains: () => true,
    onNode: () => undefined,
    pods: () => [],
    remove() {},
  },
};

export function createRuntimeHelper(
  ctx: ControllerContext,
  {
    network,
    lookup,
    history,
    certificates,
  }: Pick<RuntimeManagerOptions, "network" | "lookup" | "history" | "certificates">,
  environment = EMPTY_ENVIRONMENT,
): RuntimeHelper {
  const nodes = ctx.informers.informer<Node>(NODES);
  const volumes = ctx.informers.informer<PersistentVolume>(VOLUMES);
  const services = serviceInformer(ctx.informers);
  const pods = ctx.informers.informer<Pod>(PODS);
  const claims = ctx.informers.informer<PersistentVolumeClaim>(CLAIMS);
  const deviceClaims = ctx.informers.informer<ResourceClaim>(RESOURCE_CLAIMS);
  const tokens = createPodTokens(environment.token ?? (() => undefined), () => ctx.clock.now());
  let cachedServices: readonly StoredService[] | undefined;
  /**
   * The snapshot shared by all containers that use no ConfigMaps or Secrets. It is discarded when a Service changes.
   */
  let sharedSnapshot: StartSnapshot | undefined;
  const invalidateServices = (): void => {
    cachedServices = undefined;
    sharedSnapshot = undefined;
  };
  // Removes the folders of pods that were deleted while no kubelet ran. Source: kubelet_pods.go cleanupOrphanedPodDirs.
  const orphaned = new Set(environment.folders.pods());
  if (orphaned.size > 0) for (const pod of pods.list()) orphaned.delete(pod.metadata.uid ?? "");
  for (const uid of orphaned) environment.folders.remove("pod", uid);
  const cleanups = [
    services.handle({ add: invalidateServices, update: invalidateServices, delete: invalidateServices }, CHANGES_ONLY),
    nodes.handle({ delete: ({ metadata }) => environment.folders.remove("node", metadata.name ?? "") }),
  ];

  /** Returns the pod with its pod IP and host IP filled in, because its stored status may not have them yet. */
  const withAddresses = (pod: Pod): Pod => {
    if (pod.status?.podIP && pod.status.hostIP) return pod;
    const { nodeName = "", hostNetwork } = pod.spec;
    const hostIP = network.nodeIP(nodeName);
    const podIP = hostNetwork ? hostIP : network.allocate(nodeName, pod.metadata.uid ?? "");
    return {
      ...pod,
      status: { ...pod.status, hostIP, hostIPs: [{ ip: hostIP }], ...(podIP && { podIP, podIPs: [{ ip: podIP }] }) },
    };
  };

  class InformerPodEnvironment implements PodEnvironment {
    /** The pod as it was last read. */
    private lastSeenPod: Pod | undefined;

    readonly dns = environment.dns;
    readonly folders = environment.folders;
    readonly certificates = certificates;

    constructor(
      private readonly identity: Pick<PodRuntime, "namespace" | "name" | "uid" | "node">,
      private readonly runtime?: PodRuntime,
    ) {}

    pod(): Pod {
      const { namespace, name, uid, node: nodeName } = this.identity;
      const pod = pods.get(namespace, name);
      if (pod?.metadata.uid === uid) this.lastSeenPod = withAddresses(pod);
      // Fall back to a stub if the pod was force-deleted while its containers are still stopping.
      return this.lastSeenPod ?? { metadata: { namespace, name, uid }, spec: { nodeName, containers: [] } };
    }

    object(kind: ConfigKind, name: string): ConfigObject | undefined {
      return lookup(this.identity.namespace)(kind, name);
    }

    /**
     * Returns a ConfigMap or Secret as mounted volumes show it. If a history is kept, that is its state at the pod's
     * last sync.
     */
    mounted(kind: ConfigKind, name: string): ConfigObject | undefined {
      const currentObject = this.object(kind, name);
      if (!history || !this.runtime) return currentObject;
      return history.asOf(
        kind,
        this.identity.namespace,
        name,
        lastSync(this.pod(), this.runtime, ctx.clock.now()),
        currentObject,
      );
    }

    services(): readonly StoredService[] {
      cachedServices ??= services.list();
      return cachedServices;
    }

    node(): Node | undefined {
      return nodes.get("", this.identity.node);
    }

    volumeOf(claim: string): PersistentVolume | undefined {
      return volumes.get("", claims.get(this.identity.namespace, claim)?.spec?.volumeName ?? "");
    }

    deviceClaim = (name: string): ResourceClaim | undefined => deviceClaims.get(this.identity.namespace, name);

    token(audience: string | undefined, seconds: number): string | undefined {
      return (environment.renewsTokens ? environment.token : tokens.getToken)?.(this.pod(), audience, seconds);
    }
  }

  const createPodEnvironment = ({
    metadata: { namespace = "", name = "", uid = "" },
    spec,
  }: Pod): InformerPodEnvironment => new InformerPodEnvironment({ namespace, name, uid, node: spec.nodeName ?? "" });
  return {
    validateStart: (pod, container) => validateContainerStart(pod, container.spec, createPodEnvironment(pod)),
    validateMounts: (pod, container, containers) =>
      validateMountpoints(pod, container.spec, createPodEnvironment(pod), containers),
    mountPointErrorMessage: (pod, container, mountPath, cause) =>
      mountPointErrorMessage(pod, container.spec, createPodEnvironment(pod), mountPath, cause),
    takeSnapshot(pod, container) {
      const snapshot = takeStartSnapshot(pod, container.spec, createPodEnvironment(pod));
      if (snapshot.objects || snapshot.fileValues || snapshot.metadata || snapshot.pems) return snapshot;
      sharedSnapshot ??= snapshot;
      return sharedSnapshot;
    },
    podOf: (runtime) => new InformerPodEnvironment(runtime).pod(),
    launchConfigOf: (runtime, container, spec, snapshot) =>
      buildLaunchConfig(container, spec, snapshot, new InformerPodEnvironment(runtime, runtime)),
    forget({ metadata: { uid = "" } }) {
      environment.folders.remove("pod", uid);
      tokens.forget(uid);
    },
    stop() {
      for (const stop of cleanups) stop();
    },
  };
}
