/**
 * Simulated nodes in a cluster whose API server is elsewhere: `mockube nodes`. Puts the kubelets together as
 * cluster/control-plane.ts does for its own cluster.
 */
import { mkdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import { NODES, type Node, PODS, type Pod, SERVICES } from "../../client/api.js";
import { steadyClock } from "../../client/clock/steady-clock.js";
import { createActivity } from "../../client/component/activity.js";
import { createControllerContext, silentLog } from "../../client/component/context.js";
import { createJournal } from "../../client/component/journal.js";
import type { Clock, Logger } from "../../client/component/types.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { createRemoteClient, createRemoteInformers } from "../../client/remote/index.js";
import { createTransport } from "../../client/remote/transport.js";
import type { Programs } from "../../containers/own/types.js";
import { driversOf } from "../../controllers/volume/index.js";
import { createNodeProvisioner } from "../../controllers/volume/provisioner/index.js";
import { startDns } from "../../dns/index.js";
import type { KubeletOptions, NodePool } from "../../kubelet/index.js";
import { LEASES, type NodeLease } from "../../kubelet/node/lease.js";
import { shareByLeases } from "../../kubelet/sharing/index.js";
import { createOwnNodes } from "../../kubelet/sharing/own-nodes.js";
import { createUsage } from "../../kubelet/usage.js";
import { createSimulatedPods } from "../components/simulated-pods.js";
import { createShutdownStack } from "../shutdown-stack.js";
import { reachableAddress } from "./address.js";
import { apiEndpoints, createApiServerProxy } from "./api-server-proxy.js";
import { createKubeletAuth } from "./auth.js";
import { monitorOutages } from "./outage.js";
import { kubeletPorts } from "./ports.js";
import { registerNodes } from "./register.js";
import { isSimulated, simulatedNodes } from "./simulated.js";
import { ensureStorageClass } from "./storageclass.js";
import { remoteTokens } from "./tokens.js";
import { informerSelections, WATCHED_RESOURCES } from "./watched-resources.js";

export interface JoinOptions extends Pick<KubeletOptions, "pace" | "images" | "containerMode" | "shortestStopMs"> {
  readonly access: ServerAccess;
  /** The nodes that the cluster should have. Processes share all simulated nodes, also those of earlier starts. */
  readonly pools: readonly NodePool[];
  /** The taints of new nodes; by default one that keeps other pods away. */
  readonly taints?: readonly core.Taint[];
  /**
   * The folder for volumes, logs and the disks of nodes. Processes of one machine share it, so that files stay where
   * nodes go to another process.
   */
  readonly folder: string;
  /** The address of this machine that the API server reaches; by default it is found. */
  readonly address?: string;
  /** The StorageClass for volumes on these nodes; "": none. */
  readonly storageClass: string;
  readonly programs?: Programs;
  readonly log?: Logger | undefined;
  /** By default the time of the machine. */
  readonly clock?: Clock;
  onProgress?(step: string): void;
}

export interface JoinedNodes {
  /** How many Node objects this process has made. */
  readonly made: number;
  /** How many simulated nodes the cluster has, and how many of them this process runs now. */
  count(): { readonly all: number; readonly own: number };
  readonly address: string;
  readonly folder: string;
  /** Gives the nodes to other processes. The Node objects stay. */
  stop(): Promise<void>;
}

/** A name that no other process has, also not a later one on this machine. */
const newIdentity = (): string =>
  `${
    os
      .hostname()
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, "-")
      .replace(/^-|-$/g, "")
      .slice(0, 40) || "host"
  }-${Math.random().toString(36).slice(2, 8)}`;

export async function joinCluster(options: JoinOptions): Promise<JoinedNodes> {
  const { access, folder, storageClass, onProgress: progress = () => {}, pace = "brisk", images = "known" } = options;
  const shutdown = createShutdownStack();
  try {
    const clock = options.clock ?? steadyClock();
    const outages = monitorOutages(options.log ?? silentLog, clock, () => all.reconnect());
    shutdown.add(outages.stop);
    const { log } = outages;
    const server = createTransport(access);
    shutdown.add(() => server.close());
    const isOnSimulated = ({ spec }: Pod): boolean => {
      const node = all.informer<Node>(NODES).get("", spec.nodeName ?? "");
      return node !== undefined && isSimulated(node);
    };
    const all = createRemoteInformers(server, {
      selections: informerSelections(isOnSimulated),
      report(error, { resource }) {
        outages.observe(error);
        log.warn({ resource, error: error.message }, "cannot list or watch a resource");
      },
    });
    shutdown.add(() => all.stop());
    const client = createRemoteClient(server, { informers: all });

    progress("Reading the cluster");
    await all.ready([NODES]);
    await all.ready(WATCHED_RESOURCES);
    const clusterIPs = serviceNetwork(all.informer<core.Service>(SERVICES).get("default", "kubernetes"));
    progress("Making the nodes");
    if (storageClass !== "") await ensureStorageClass(client, storageClass);
    const made = await registerNodes(simulatedNodes(options.pools, options.taints), {
      client,
      informers: all,
      clusterIPs,
      pause: (ms) => sleep(ms),
    });

    const own = createOwnNodes(all);
    const { informers } = own;
    const here = os.networkInterfaces();
    const address =
      options.address ??
      reachableAddress(
        apiEndpoints(all)?.addresses ?? [],
        Object.values(here).flatMap((one) => one ?? []),
        await localAddress(server),
      );
    const kubelets = await createKubeletAuth(client, clock, log);
    shutdown.add(() => kubelets.stop());
    const ports = kubeletPorts(address, kubelets.clients, (node) => pods.server(node));
    const everyPod = all.informer<Pod>(PODS);
    everyPod.addIndex(BY_UID, ({ metadata }) => [metadata.uid ?? ""]);
    const podWith = (uid: string): Pod | undefined => everyPod.byIndex(BY_UID, uid)[0];
    const isRunning = ({ metadata }: Pod): boolean => {
      const pod = podWith(metadata.uid ?? "");
      return pod !== undefined && !isPodTerminal(pod) && own.has(pod.spec.nodeName ?? "");
    };
    const tokens = remoteTokens({ client, clock, log, isRunning });
    shutdown.add(tokens.stop);
    const [activity, journal] = [createActivity(), createJournal(clock)];
    const usage = createUsage(pace, () => informers);
    await mkdir(folder, { recursive: true });
    const dns = await startDns({
      informers: all,
      clock,
      host: address,
      port: false,
      log,
      random: Math.random,
      outside: false,
    });
    shutdown.add(() => dns.stop());
    const pods = createSimulatedPods({
      ...{ clock, activity, journal, folder, clusterIPs, usage, pace, images },
      nameServer: all.informer<core.Service>(SERVICES).get("kube-system", "kube-dns")?.spec?.clusterIP,
      informers: () => informers,
      random: Math.random,
      dns: () => dns,
      api: () => createApiServerProxy(all, access.url),
      access: { ...kubelets, secure: ports.secure },
      token: tokens.issue,
      hasTokens: tokens.has,
      programs: options.programs,
      containerMode: options.containerMode,
      shortestStopMs: options.shortestStopMs ?? 0,
      reach: ports.of,
      async waitForComponents(uid) {
        const pod = podWith(uid);
        if (pod) await tokens.prepare(pod);
      },
      waitForQuiet: async () => {},
      isElsewhere: (of, name) => (of === "pod" ? podWith(name) : all.informer<Node>(NODES).get("", name)) !== undefined,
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
      longestRetryMs: LONGEST_RETRY_MS,
    });
    const drivers = driversOf({ volumesDir: path.join(folder, "volumes") });
    const running = [pods.kubelet, createNodeProvisioner(drivers)].map((controller) => controller.start(context));

    progress("Taking nodes");
    const taken = new Set<string>();
    const sharing = shareByLeases({
      informers: all,
      // connections of its own: other writes can be many
      leases: createRemoteClient(server, { onResult: outages.observe }).resource<NodeLease>(LEASES),
      ...{ clock, log, random: Math.random, identity: newIdentity(), isShared: isSimulated },
      own: {
        async add(node) {
          taken.add(node);
          await ports.open(node);
          if (taken.has(node)) own.add(node);
          else ports.close(node);
        },
        delete(node) {
          taken.delete(node);
          own.delete(node);
          ports.close(node);
        },
      },
    });
    shutdown.add(async () => {
      for (const one of running.reverse()) one.stop();
      await sharing.stop();
    });
    await sharing.begun;
    return {
      made,
      address,
      folder,
      count: () => ({ all: all.informer<Node>(NODES).list().filter(isSimulated).length, own: taken.size }),
      stop: () => shutdown.unwind(),
    };
  } catch (error) {
    await shutdown.unwind();
    throw error;
  }
}

const BY_UID = "nodes/uid";
/**
 * A status that could not be written in a long outage follows soon after it. Source:
 * pkg/kubelet/status/status_manager.go syncPeriod.
 */
const LONGEST_RETRY_MS = 10_000;

/** The addresses of Services. The API server has the first one; how many follow is not published everywhere. */
const serviceNetwork = (service: core.Service | undefined): string =>
  `${(service?.spec?.clusterIP ?? "10.96.0.1").replace(/\.\d+\.\d+$/, ".0.0")}/16`;

/** The address from which this machine connects to the API server. */
async function localAddress(server: ReturnType<typeof createTransport>): Promise<string> {
  const socket = await server.connect();
  const { localAddress: address = "127.0.0.1" } = socket;
  socket.destroy();
  return address.replace(/^::ffff:/, "");
}
