/**
 * `mockube nodes`: runs simulated nodes for a remote API server. Assembles the kubelets as cluster/assembly/pods.ts
 * does for a local cluster. Several processes can divide the nodes among themselves through Leases. `clusterInformers`
 * watch the remote cluster, and `informers` is the view for the nodes that this process owns.
 */
import { mkdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import { NODES, type Node, PODS, type Pod, SERVICES } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { steadyClock } from "../../client/clock/steady-clock.js";
import { createActivity } from "../../client/component/activity.js";
import type { Clock, Logger } from "../../client/component/types.js";
import { createControllerContext, silentLog } from "../../client/controller/context.js";
import type { RunningController } from "../../client/controller/types.js";
import { createJournal } from "../../client/explanations/journal.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { createRemoteClient, createRemoteInformers, type RemoteInformers } from "../../client/remote/index.js";
import { createTransport, type RestTransport } from "../../client/remote/transport.js";
import { driversOf } from "../../controllers/volume/index.js";
import { createNodeProvisioner } from "../../controllers/volume/provisioner/index.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../../dns/domain.js";
import { startDns } from "../../dns/index.js";
import type { KubeletOptions, NodePool } from "../../kubelet/index.js";
import { createUsageProvider } from "../../kubelet/metrics/usage.js";
import { LEASES, type NodeLease } from "../../kubelet/node/lease.js";
import { shareByLeases } from "../../kubelet/sharding/index.js";
import { createOwnNodes, type OwnNodes } from "../../kubelet/sharding/own-nodes.js";
import type { RepeatingWork } from "../../kubelet/sharding/repeating.js";
import type { Programs } from "../../simulation/modules/types.js";
import { createSimulatedPods } from "../pods/simulated-pods.js";
import { reachableAddress } from "./address.js";
import { apiEndpoints, createApiServerProxy } from "./api-server-proxy.js";
import { createKubeletAuth } from "./auth.js";
import { monitorOutages } from "./outage.js";
import { createKubeletPorts } from "./ports.js";
import { registerNodes } from "./register.js";
import { buildSimulatedNodes, isSimulated } from "./simulated.js";
import { ensureStorageClass } from "./storageclass.js";
import { createRemoteTokens } from "./tokens.js";
import { informerSelections, WATCHED_RESOURCES } from "./watched-resources.js";

export interface JoinOptions extends Pick<KubeletOptions, "pace" | "images" | "containerMode" | "shortestStopMs"> {
  readonly access: ServerAccess;
  /** The desired node pools. All processes share all simulated nodes, including nodes from earlier runs. */
  readonly pools: readonly NodePool[];
  /** The taints of new nodes. The default taint keeps ordinary pods off them. */
  readonly taints?: readonly core.Taint[];
  /**
   * The folder for volumes, logs and the disks of nodes. Processes on one machine share it, so that files survive when
   * a node moves to another process.
   */
  readonly folder: string;
  /** The local address that the API server connects to. Default: detected automatically. */
  readonly address?: string;
  /** The remote cluster's DNS domain, as in the kubelet's `--cluster-domain`. */
  readonly clusterDomain?: string;
  /** The StorageClass for volumes on these nodes, or "" for none. */
  readonly storageClass: string;
  readonly programs?: Programs;
  readonly log?: Logger | undefined;
  /** Defaults to the system clock. */
  readonly clock?: Clock;
  onProgress?(step: string): void;
}

export interface JoinedNodes {
  /** How many Node objects this process has created. */
  readonly created: number;
  /** How many simulated nodes the cluster has, and how many of them this process runs now. */
  countNodes(): { readonly all: number; readonly own: number };
  readonly address: string;
  readonly folder: string;
  /** Releases the nodes to other processes. The Node objects are kept. */
  stop(): Promise<void>;
}

const BY_UID = "nodes/uid";
/**
 * Caps the backoff, so that status updates resume soon after a long outage. Source:
 * pkg/kubelet/status/status_manager.go syncPeriod.
 */
const MAX_RETRY_DELAY_MS = 10_000;

/** What the parts of this process use to reach the remote cluster. */
interface RemoteClusterLink {
  readonly server: RestTransport;
  readonly client: Client;
  readonly clusterInformers: RemoteInformers;
  readonly outages: ReturnType<typeof monitorOutages>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** The kubelets of the nodes that this process owns. */
interface JoinedKubelets {
  readonly ownNodes: OwnNodes;
  /** The local address on which the kubelets listen. */
  readonly address: string;
  readonly ports: ReturnType<typeof createKubeletPorts>;
  readonly runningControllers: readonly RunningController[];
}

/**
 * Generates a Lease holder identity from the sanitized host name and a random suffix, so that it differs across
 * restarts.
 */
function newIdentity(): string {
  const host = os
    .hostname()
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "")
    .slice(0, 40);
  const suffix = Math.random().toString(36).slice(2, 8);
  return `${host || "host"}-${suffix}`;
}

export async function joinCluster(options: JoinOptions): Promise<JoinedNodes> {
  const { folder, storageClass, onProgress: progress = () => {} } = options;
  const shutdown = createShutdownStack();
  try {
    const link = connectToCluster(options, shutdown);
    const { client, clusterInformers } = link;

    progress("Reading the cluster");
    await clusterInformers.waitForSync([NODES]);
    await clusterInformers.waitForSync(WATCHED_RESOURCES);
    const serviceCidr = serviceNetwork(clusterInformers.informer<core.Service>(SERVICES).get("default", "kubernetes"));

    progress("Making the nodes");
    if (storageClass !== "") await ensureStorageClass(client, storageClass);
    const created = await registerNodes(buildSimulatedNodes(options.pools, options.taints), {
      client,
      informers: clusterInformers,
      serviceCidr,
      sleep: (ms) => sleep(ms),
    });
    const kubelets = await startKubelets(options, link, serviceCidr, shutdown);

    progress("Taking nodes");
    const { sharing, acquired } = startAcquiringNodes(link, kubelets);
    shutdown.add(async () => {
      for (const controller of kubelets.runningControllers.toReversed()) controller.stop();
      await sharing.stop();
    });
    await sharing.firstRun;

    return {
      created,
      address: kubelets.address,
      folder,
      countNodes: () => ({
        all: clusterInformers.informer<Node>(NODES).list().filter(isSimulated).length,
        own: acquired.size,
      }),
      stop: () => shutdown.unwind(),
    };
  } catch (error) {
    await shutdown.unwind();
    throw error;
  }
}

function connectToCluster(options: JoinOptions, shutdown: ShutdownStack): RemoteClusterLink {
  const clock = options.clock ?? steadyClock();
  const outages = monitorOutages(options.log ?? silentLog, clock, () => clusterInformers.reconnect());
  shutdown.add(outages.stop);
  const { log } = outages;

  const server = createTransport(options.access);
  shutdown.add(() => server.close());

  const isOnSimulatedNode = ({ spec }: Pod): boolean => {
    const node = clusterInformers.informer<Node>(NODES).get("", spec.nodeName ?? "");
    return node !== undefined && isSimulated(node);
  };
  const clusterInformers = createRemoteInformers(server, {
    selections: informerSelections(isOnSimulatedNode),
    onError(error, { resource }) {
      outages.observe(error);
      log.warn({ resource, error: error.message }, "cannot list or watch a resource");
    },
  });
  shutdown.add(() => clusterInformers.stop());

  const client = createRemoteClient(server, { informers: clusterInformers });
  return { server, client, clusterInformers, outages, clock, log };
}

/** Chooses the local address at which the API server can reach the kubelets. */
async function detectKubeletAddress({ clusterInformers, server }: RemoteClusterLink): Promise<string> {
  const interfaceAddresses = Object.values(os.networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const apiServerAddresses = apiEndpoints(clusterInformers)?.addresses ?? [];
  return reachableAddress(apiServerAddresses, interfaceAddresses, await localAddress(server));
}

/** Starts the kubelets, with the tokens, DNS and volumes that their pods need. At first, they own no nodes. */
async function startKubelets(
  options: JoinOptions,
  link: RemoteClusterLink,
  serviceCidr: string,
  shutdown: ShutdownStack,
): Promise<JoinedKubelets> {
  const { access, folder, pace = "brisk", images = "known", clusterDomain = DEFAULT_CLUSTER_DOMAIN } = options;
  const { client, clusterInformers, clock, log } = link;
  const ownNodes = createOwnNodes(clusterInformers);
  const { informers } = ownNodes;

  const address = options.address ?? (await detectKubeletAddress(link));
  const kubeletAuth = await createKubeletAuth(client, clock, log);
  shutdown.add(() => kubeletAuth.stop());
  const ports = createKubeletPorts(address, kubeletAuth.clientCas, (node) => pods.kubeletServer(node));

  const allPods = clusterInformers.informer<Pod>(PODS);
  allPods.addIndex(BY_UID, ({ metadata }) => [metadata.uid ?? ""]);
  const podByUid = (uid: string): Pod | undefined => allPods.byIndex(BY_UID, uid)[0];
  const isRunningHere = ({ metadata }: Pod): boolean => {
    const pod = podByUid(metadata.uid ?? "");
    return pod !== undefined && !isPodTerminal(pod) && ownNodes.has(pod.spec.nodeName ?? "");
  };
  const tokens = createRemoteTokens({ client, clock, log, isRunning: isRunningHere });
  shutdown.add(tokens.stop);

  const activity = createActivity();
  const journal = createJournal(clock);
  const usage = createUsageProvider(pace, () => informers);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const dns = await startDns({
    informers: clusterInformers,
    clock,
    domain: clusterDomain,
    host: address,
    port: false,
    log,
    random: Math.random,
    allowsHostAccess: false,
  });
  shutdown.add(() => dns.stop());

  const prepareTokens = async (uid?: string): Promise<void> => {
    const pod = uid && podByUid(uid);
    if (pod) await tokens.prepare(pod);
  };
  const pods = createSimulatedPods({
    clock,
    activity,
    journal,
    folder,
    serviceCidr,
    clusterDomain,
    usage,
    pace,
    images,
    nameServer: clusterInformers.informer<core.Service>(SERVICES).get("kube-system", "kube-dns")?.spec?.clusterIP,
    informers: () => informers,
    random: Math.random,
    dns: () => dns,
    apiListener: () => createApiServerProxy(clusterInformers, access.url),
    access: { ...kubeletAuth, terminateTls: ports.terminateTls },
    issueToken: tokens.issue,
    hasTokens: tokens.ensureTokens,
    programs: options.programs,
    containerMode: options.containerMode,
    shortestStopMs: options.shortestStopMs ?? 0,
    endpointOf: ports.endpointOf,
    startupGate: { wait: prepareTokens, waitForServers: prepareTokens, waitAsApiServer: async () => {} },
    // A pod or node that still exists in the cluster may be running in another process.
    isRunByOtherProcess: (kind, name) =>
      (kind === "pod" ? podByUid(name) : clusterInformers.informer<Node>(NODES).get("", name)) !== undefined,
  });
  shutdown.add(() => pods.stop());

  const context = createControllerContext({
    client,
    informers,
    clock,
    log,
    random: Math.random,
    activity,
    journal,
    maxRetryDelayMs: MAX_RETRY_DELAY_MS,
  });
  const drivers = driversOf({ volumesDir: path.join(folder, "volumes") });
  const runningControllers = [pods.kubelet, createNodeProvisioner(drivers)].map((controller) =>
    controller.start(context),
  );
  return { ownNodes, address, ports, runningControllers };
}

/** Starts taking this process's share of the nodes. `acquired` always has the nodes whose Leases it holds. */
function startAcquiringNodes(
  { server, clusterInformers, outages, clock, log }: RemoteClusterLink,
  { ownNodes, ports }: JoinedKubelets,
): { sharing: RepeatingWork; acquired: ReadonlySet<string> } {
  const acquired = new Set<string>();
  const sharing = shareByLeases({
    informers: clusterInformers,
    // Use a separate client, so that Lease renewals do not queue behind other writes.
    leases: createRemoteClient(server, { onResult: outages.observe }).resource<NodeLease>(LEASES),
    clock,
    log,
    random: Math.random,
    identity: newIdentity(),
    isShared: isSimulated,
    ownNodes: {
      async add(node) {
        acquired.add(node);
        await ports.open(node);
        // The node may have been released while its port was opening.
        if (acquired.has(node)) ownNodes.add(node);
        else ports.close(node);
      },
      delete(node) {
        acquired.delete(node);
        ownNodes.delete(node);
        ports.close(node);
      },
    },
  });
  return { sharing, acquired };
}

/**
 * Guesses the Service CIDR from the `kubernetes` Service's IP. Assumes /16, because not every cluster publishes the
 * range.
 */
const serviceNetwork = (service: core.Service | undefined): string =>
  `${(service?.spec?.clusterIP ?? "10.96.0.1").replace(/\.\d+\.\d+$/, ".0.0")}/16`;

/** Returns the address from which this machine connects to the API server. */
async function localAddress(server: RestTransport): Promise<string> {
  const socket = await server.connect();
  const { localAddress: address = "127.0.0.1" } = socket;
  socket.destroy();
  // Convert an IPv4-mapped IPv6 address to plain IPv4.
  return address.replace(/^::ffff:/, "");
}
