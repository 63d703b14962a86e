import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/index.js";
import { ENDPOINT_SLICES, ENDPOINTS } from "../../api/kinds/resources.js";
import { SYSTEM_PRIORITY_CLASSES } from "../../api/kinds/scheduling/priorityclass/index.js";
import type { ConfigMap, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Node } from "../../client/api.js";
import { ignoreErrors, isAlreadyExists, isConflict, isForbidden, isInvalid, isNotFound } from "../../client/errors.js";
import type { Client } from "../../client/index.js";
import { ensureDefaultServiceCIDR } from "../../controllers/servicecidr/index.js";
import {
  csiDriversFor,
  type Environment,
  snapshotDefinitionsFor,
  storageClassesFor,
} from "../../controllers/volume/index.js";
import { defaultNodes, type NodePool, poolNodes } from "../../kubelet/index.js";
import { nthAddressOf } from "../../server/pipeline/resources/service-ips.js";
import { ADMIN_BINDING, addonObjects } from "./addons.js";
import { authenticationConfig, type PublishedAuthorities } from "./loops/authentication-config.js";
import { identityLease } from "./loops/identity-lease.js";
import { kubernetesService, reconcileApiEndpoints } from "./loops/kubernetes-service.js";
import { type MaintainedObject, restoreObject } from "./loops/maintained-object.js";
import { SYSTEM_NAMESPACES } from "./loops/system-namespaces.js";
import { METRICS_SERVER_OBJECTS } from "./metrics-server.js";

/** The namespace argument for an object that has no namespace. */
const CLUSTER_SCOPED = "";
const v1Resource = (group: string, resource: string) => ({ group, version: "v1", resource });

/** The settings that determine a new cluster's initial objects. */
interface BootstrapOptions {
  readonly environment: Environment;
  readonly isEnvironmentChosen: boolean;
  /**
   * A client whose clock is a second behind, for the StorageClasses. The newest default class wins, and timestamps have
   * whole seconds, so a user's class would otherwise tie with the environment's.
   */
  readonly earlierClient: Client;
  /** A client that takes its UIDs from `newUuid`. Users' tests have recorded the names that follow from the seed. */
  readonly separateClient: Client;
  newUuid(): string;
  /** The number of identical nodes, or the node pools. */
  readonly nodes: number | readonly NodePool[];
  /** The cluster's name, if mockube's `kind` command has created it. */
  readonly kindName?: string;
  /** Whether to register the resource metrics API. */
  readonly hasMetricsApi: boolean;
  /** If set, the cluster gets kubeadm's add-ons for this release, and the binding for its administrator. */
  readonly kubeadmRelease?: Release;
  /** Whether imported files replace this node, class or driver. */
  readonly isOverridden?: (kind: string, name: string) => boolean;
  /** The port of the API server, for the endpoints of default/kubernetes. */
  readonly apiPort: number;
  /** The Service CIDR. The Service default/kubernetes gets its first address. */
  readonly serviceCidr: string;
  readonly authorities: PublishedAuthorities;
  /**
   * Whether this is the first start. Only then are StorageClasses, nodes and DNS objects created, so deleted ones stay
   * deleted.
   */
  readonly isFirstStart: boolean;
  /** The Corefile for the `coredns` ConfigMap. */
  readonly corefile: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

async function createIfMissing(
  client: Client,
  group: string,
  resource: string,
  namespace: string,
  object: ApiObject,
): Promise<void> {
  const resources = client.resource(v1Resource(group, resource));
  // Check first, because creating an existing Service fails on its allocated cluster IP, not with AlreadyExists.
  const existing = await resources.get(namespace, object.metadata.name as string).catch(ignoreErrors(isNotFound));
  if (!existing) await resources.create(namespace, object);
}

/**
 * Starts to create the StorageClasses, CSI drivers, snapshot CRDs and nodes, except those that imported files replace.
 */
function createStorageAndNodes(client: Client, options: BootstrapOptions): Promise<void>[] {
  const { environment, isEnvironmentChosen, earlierClient } = options;
  const classes = storageClassesFor(isEnvironmentChosen ? environment : undefined);
  const createAll = (kind: string, group: string, resource: string, objects: readonly ApiObject[], writer = client) =>
    objects
      .filter(({ metadata }) => !options.isOverridden?.(kind, metadata.name ?? ""))
      .map((object) => createIfMissing(writer, group, resource, CLUSTER_SCOPED, object));
  return [
    ...createAll("StorageClass", "storage.k8s.io", "storageclasses", classes, earlierClient),
    ...createAll("CSIDriver", "storage.k8s.io", "csidrivers", csiDriversFor(environment)),
    ...createAll(
      "CustomResourceDefinition",
      "apiextensions.k8s.io",
      "customresourcedefinitions",
      snapshotDefinitionsFor(environment),
    ),
    ...createAll("Node", "", "nodes", initialNodes(options)),
  ];
}

/** Creates the DNS objects, and those of kubeadm's add-ons and the metrics API if they are enabled. */
async function createDnsAndAddons(client: Client, options: BootstrapOptions): Promise<void> {
  await createIfMissing(client, "", "namespaces", CLUSTER_SCOPED, { metadata: { name: "kube-system" } });
  const addons = options.kubeadmRelease ? addonObjects(options.kubeadmRelease) : [];
  const metricsObjects = options.hasMetricsApi ? METRICS_SERVER_OBJECTS : [];
  await Promise.all([
    createIfMissing(client, "", "services", "kube-system", dnsService(options.serviceCidr)),
    createIfMissing(client, "", "configmaps", "kube-system", dnsConfig(options.corefile)),
    ...addons.map(({ group, resource, object }) => createIfMissing(client, group, resource, "kube-system", object)),
    ...metricsObjects.map(({ group, resource, object }) =>
      createIfMissing(client, group, resource, CLUSTER_SCOPED, object),
    ),
  ]);
}

/**
 * Runs the first round of kube-apiserver's loops (`loops/`), so that their objects exist before any pod starts. A new
 * cluster also gets classes, CSI drivers, snapshot CRDs, nodes and the DNS objects.
 */
export async function bootstrap(client: Client, options: BootstrapOptions): Promise<void> {
  // The first start counts as complete once the `default` namespace exists. Create these objects before that namespace,
  // so that they are not left missing if the start is interrupted.
  const firstStartWrites = options.isFirstStart ? createStorageAndNodes(client, options) : [];
  // The ServiceCIDR must exist before the first Service can get a cluster IP.
  await Promise.all([ensureDefaultServiceCIDR(client, [options.serviceCidr], options.now), ...firstStartWrites]);
  if (options.isFirstStart && options.environment !== "none") await createDnsAndAddons(client, options);

  // A quota, a Service that has taken the address, or another writer must not prevent a restart. The loops keep trying.
  const onRefusal = options.isFirstStart
    ? undefined
    : ignoreErrors(isForbidden, isInvalid, isConflict, isAlreadyExists);
  const ensure = async (object: MaintainedObject, writer = client): Promise<void> => {
    const current = await client
      .resource(object.resource)
      .get(object.namespace, object.name)
      .catch(ignoreErrors(isNotFound));
    await restoreObject(writer, object, current, options.now).catch(onRefusal);
  };
  await Promise.all(SYSTEM_NAMESPACES.map((namespace) => ensure(namespace)));
  await Promise.all([
    ensure(kubernetesService(options.serviceCidr, options.apiPort)),
    // This binding is recreated at every start if it is missing, because the administrator's permissions depend on it.
    options.kubeadmRelease &&
      createIfMissing(client, "rbac.authorization.k8s.io", "clusterrolebindings", CLUSTER_SCOPED, ADMIN_BINDING),
    reconcileApiEndpoints(client, options).catch(onRefusal),
    ensure(authenticationConfig(options.authorities)),
    ensure(identityLease(options.newUuid), options.separateClient),
    ...SYSTEM_PRIORITY_CLASSES.map(({ name, ...content }) =>
      createIfMissing(client, "scheduling.k8s.io", "priorityclasses", CLUSTER_SCOPED, {
        metadata: { name },
        ...content,
      }),
    ),
  ]);
}

function initialNodes({ nodes, serviceCidr, environment, kindName }: BootstrapOptions): Node[] {
  if (typeof nodes === "object") {
    const built = poolNodes(nodes, serviceCidr, { hasCloudLabels: !kindName });
    // Source: kind pkg/cluster/internal/kubeadm, the kubelet's provider-id.
    if (kindName)
      for (const node of built)
        node.spec = { ...node.spec, providerID: `kind://docker/${kindName}/${node.metadata.name}` };
    return built;
  }
  const built = defaultNodes(nodes, serviceCidr);
  // As on minikube, the first node has the control plane's label, but not its taint.
  const labels = environment === "local" && built[0]?.metadata.labels;
  if (labels) labels["node-role.kubernetes.io/control-plane"] = "";
  return built;
}

/** Returns the cluster DNS address: the tenth address of the Service CIDR, as in kubeadm. */
export const dnsAddress = (clusterIPs: string): string => nthAddressOf(clusterIPs, 10);

/**
 * Builds the kube-dns Service. It needs no pods, because mockube's built-in DNS server handles its queries. Source:
 * cmd/kubeadm/app/phases/addons/dns.
 */
export const dnsService = (clusterIPs: string): Service => ({
  metadata: {
    name: "kube-dns",
    namespace: "kube-system",
    labels: { "k8s-app": "kube-dns", "kubernetes.io/cluster-service": "true", "kubernetes.io/name": "CoreDNS" },
    annotations: { "prometheus.io/port": "9153", "prometheus.io/scrape": "true" },
  },
  spec: {
    clusterIP: dnsAddress(clusterIPs),
    ports: [
      { name: "dns", port: 53, protocol: "UDP", targetPort: 53 },
      { name: "dns-tcp", port: 53, protocol: "TCP", targetPort: 53 },
      { name: "metrics", port: 9153, protocol: "TCP", targetPort: 9153 },
    ],
    selector: { "k8s-app": "kube-dns" },
  },
});

export const dnsConfig = (corefile: string): ConfigMap => ({
  metadata: { name: "coredns", namespace: "kube-system" },
  data: { Corefile: corefile },
});

/** Whether this is one of the two kinds in which default/kubernetes has the API server's port. */
export const isEndpointsKind = ({ group, resource }: Kind): boolean =>
  [ENDPOINTS, ENDPOINT_SLICES].some((ref) => ref.resource === resource && ref.group === group);
