import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { ALL_VERBS, groupOf, type Kind } from "../../api/kinds/kind.js";
import type { Controller, ControllerContext } from "../../client/controller/types.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import { type AggregatedServers, createAvailabilityController } from "../../controllers/apiservice/index.js";
import { type CertificateSigner, createCertificatesController } from "../../controllers/certificates/index.js";
import { podCertificateRequestCleaner } from "../../controllers/certificates/pod-request-cleaner.js";
import { createTrustBundlePublisher } from "../../controllers/certificates/trust-bundle-publisher.js";
import { clusterRoleAggregationController } from "../../controllers/clusterroleaggregation/index.js";
import { cronJobController } from "../../controllers/cronjob/index.js";
import { customResourceDefinitionController } from "../../controllers/customresourcedefinition/index.js";
import { daemonSetController } from "../../controllers/daemonset/index.js";
import { deploymentController } from "../../controllers/deployment/index.js";
import { deviceTaintEvictionController } from "../../controllers/devicetainteviction/index.js";
import { disruptionController } from "../../controllers/disruption/index.js";
import { endpointsController } from "../../controllers/endpoints/index.js";
import { endpointSliceController, endpointSliceMirroringController } from "../../controllers/endpointslice/index.js";
import { createBalancerController, createExternalAddresses, hasBalancers } from "../../controllers/external/index.js";
import { flowControlController } from "../../controllers/flowcontrol/index.js";
import { createGarbageCollector } from "../../controllers/gc/index.js";
import type { AggregatedApiFetcher } from "../../controllers/horizontalpodautoscaler/adapters.js";
import { horizontalPodAutoscalerController } from "../../controllers/horizontalpodautoscaler/index.js";
import { ipAddressRepairController } from "../../controllers/ipaddress/index.js";
import { jobController } from "../../controllers/job/index.js";
import { createNamespaceController, type NamespaceOptions } from "../../controllers/namespace/index.js";
import {
  createNodeLifecycleController,
  startCSINodes,
  startHostPathTopology,
  taintEvictionController,
} from "../../controllers/node/index.js";
import { podGCController } from "../../controllers/podgc/index.js";
import { replicaSetController, replicationControllerController } from "../../controllers/replicaset/index.js";
import { resourceClaimController } from "../../controllers/resourceclaim/index.js";
import { createResourceQuotaController } from "../../controllers/resourcequota/index.js";
import type { ServedResource, ServedResources } from "../../controllers/runtime/served-resources.js";
import { schedulerController } from "../../controllers/scheduler/index.js";
import { createRootCAPublisher, serviceAccountController } from "../../controllers/serviceaccount/index.js";
import { createTokenController, type TokenControllerOptions } from "../../controllers/serviceaccount/tokens.js";
import { createDefaultServiceCIDRController, serviceCIDRController } from "../../controllers/servicecidr/index.js";
import { statefulSetController } from "../../controllers/statefulset/index.js";
import { createStorageVersionMigrator } from "../../controllers/storageversionmigrator/index.js";
import { tokenCleanerController } from "../../controllers/token-cleaner/index.js";
import { ttlController } from "../../controllers/ttl/index.js";
import { createTtlAfterFinishedController } from "../../controllers/ttlafterfinished/index.js";
import { createPolicyStatusController } from "../../controllers/validatingadmissionpolicystatus/index.js";
import { createAttachDetachController } from "../../controllers/volume/attachdetach/index.js";
import { attributesClassProtectionController } from "../../controllers/volume/attributes-class/index.js";
import type { VolumeDriverLookup } from "../../controllers/volume/driver/driver.js";
import { createVolumeController, driversOf, type Environment } from "../../controllers/volume/index.js";
import type { VolumeScrubber } from "../../controllers/volume/provisioner/directory.js";
import type { VolumeCopier } from "../../controllers/volume/provisioner/snapshot-folders.js";
import { atPace, type Pace, type PacedDuration } from "../../kubelet/pod/pace.js";
import type { ServiceRanges } from "../../server/pipeline/resources/services.js";

/**
 * The longest time that volumes stay attached to a deleted node. At `brisk`, it ends before the pod garbage collector
 * deletes the node's pods, so their replacements do not wait.
 */
const DELETED_NODE_LIMIT_MS: PacedDuration = { brisk: 30_000, real: Number.POSITIVE_INFINITY };

/** The dependencies that the cluster provides to its controllers. */
export interface ControllerDeps {
  readonly kinds: KindCatalogue;
  readonly caCert: string;
  /** Signs certificates with the key of `caCert`. */
  readonly sign: CertificateSigner;
  readonly issueToken: TokenControllerOptions["issueToken"];
  readonly volumesDir: string;
  readonly copier?: VolumeCopier;
  readonly scrubVolume?: VolumeScrubber;
  readonly cluster?: Pick<ControllerContext, "clock" | "activity">;
  readonly environment: Environment;
  readonly pace: Pace;
  /** Absent if nodes are not simulated. */
  readonly kubelet?: Controller;
  /** Deletes a namespace's objects on aggregated API servers. */
  readonly deleteAggregatedObjects?: NamespaceOptions["deleteAggregatedObjects"];
  /** Sends a request to an aggregated API server. Autoscalers use it to query metrics adapters. */
  readonly fetchAggregatedApi: AggregatedApiFetcher;
  /** The minimum time that a finished Job with a TTL is kept. */
  readonly minJobRetentionMs?: number;
  readonly nodeMonitorGracePeriodMs?: number;
  /** Adds injected faults to volume drivers. */
  injectFaults?(drivers: VolumeDriverLookup): VolumeDriverLookup;
}

/** Controllers that are part of kube-apiserver itself, and run even if all others are off. */
export const apiServerControllers = (
  { clusterIPs }: ServiceRanges,
  servers: AggregatedServers,
): readonly Controller[] => [
  createDefaultServiceCIDRController({ cidrs: [clusterIPs] }),
  ipAddressRepairController,
  createAvailabilityController(servers),
  flowControlController,
  customResourceDefinitionController,
];

/**
 * Calls `listener` after the served kinds change. CRDs often arrive in batches, so changes are coalesced into one call
 * in a microtask. Returns a function that unsubscribes, and also cancels a pending call.
 */
function subscribeCoalesced(kinds: KindCatalogue, listener: () => void): () => void {
  let isScheduled = false;
  const notify = (): void => {
    if (!isScheduled) return;
    isScheduled = false;
    listener();
  };
  const unsubscribe = kinds.subscribe(() => {
    if (!isScheduled) queueMicrotask(notify);
    isScheduled = true;
  });
  return () => {
    isScheduled = false;
    unsubscribe();
  };
}

/** Provides the resources that can be listed and deleted. Excludes virtual resources, such as reviews. */
export function servedResources(kinds: KindCatalogue): ServedResources {
  let cachedKinds: readonly Kind[] = [];
  let resources: readonly ServedResource[] = [];
  return {
    list() {
      if (cachedKinds === kinds.stored) return resources;
      cachedKinds = kinds.stored;
      resources = cachedKinds
        .filter((kind) => (kind.verbs ?? ALL_VERBS).includes("delete"))
        .map(({ group, version, resource, kind, namespaced }) => ({ group, version, resource, kind, namespaced }));
      return resources;
    },
    serves(apiVersion, kind) {
      const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
      return kinds.findKind(groupOf(apiVersion), version, kind) !== undefined;
    },
    onChange: (listener) => subscribeCoalesced(kinds, listener),
  };
}

/** Runs the kubelets together with the controller that maintains their CSINode objects. */
const withCsiNodes = (kubelet: Controller, environment: Environment): Controller => ({
  name: kubelet.name,
  start(ctx) {
    const running = [kubelet.start(ctx), startCSINodes(ctx, environment), startHostPathTopology(ctx)];
    return toRunningController(...running.map((controller) => () => controller.stop()));
  },
});

/** Creates all controllers in startup order, dependencies first. */
export function createControllers({
  kinds,
  caCert,
  sign,
  issueToken,
  volumesDir,
  copier,
  scrubVolume,
  cluster,
  environment,
  pace,
  kubelet,
  deleteAggregatedObjects,
  fetchAggregatedApi,
  minJobRetentionMs,
  nodeMonitorGracePeriodMs,
  injectFaults = (drivers) => drivers,
}: ControllerDeps): Controller[] {
  const { features } = kinds.release;
  const served = servedResources(kinds);
  const drivers = injectFaults(driversOf({ volumesDir, copier, cluster, environment }));
  return [
    serviceAccountController,
    clusterRoleAggregationController,
    createRootCAPublisher({ caCert }),
    createTokenController({ caCert, issueToken }),
    ...(kubelet ? [withCsiNodes(kubelet, environment)] : []),
    createNodeLifecycleController(nodeMonitorGracePeriodMs),
    ttlController,
    taintEvictionController,
    deviceTaintEvictionController,
    podGCController,
    schedulerController,
    createVolumeController({ volumesDir, environment, drivers, served, scrubVolume }),
    createAttachDetachController(drivers, atPace(DELETED_NODE_LIMIT_MS, pace)),
    attributesClassProtectionController,
    serviceCIDRController,
    endpointSliceController,
    endpointSliceMirroringController,
    endpointsController,
    createExternalAddresses(environment),
    ...(hasBalancers(environment) ? [createBalancerController(environment)] : []),
    daemonSetController,
    statefulSetController,
    replicaSetController,
    replicationControllerController,
    deploymentController,
    horizontalPodAutoscalerController(served, fetchAggregatedApi),
    disruptionController(served),
    jobController,
    cronJobController,
    createTtlAfterFinishedController(minJobRetentionMs),
    tokenCleanerController,
    resourceClaimController,
    createPolicyStatusController(kinds),
    createCertificatesController({ sign }),
    ...(features.ClusterTrustBundle ? [createTrustBundlePublisher(caCert)] : []),
    ...(features.PodCertificateRequest ? [podCertificateRequestCleaner] : []),
    ...(features.StorageVersionMigrator ? [createStorageVersionMigrator(kinds)] : []),
    createResourceQuotaController(served),
    createNamespaceController(served, { deleteAggregatedObjects }),
    createGarbageCollector(served),
  ];
}
