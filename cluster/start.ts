import { randomInt } from "node:crypto";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { manualClock } from "../client/clock/clock.js";
import { steadyClock } from "../client/clock/steady-clock.js";
import type { Clock } from "../client/component/types.js";
import { createClient } from "../client/index.js";
import { type ContextChange, forgetKubeconfig, writeKubeconfig } from "../client/kubeconfig/index.js";
import { UserError } from "../client/user-error.js";
import { DEFAULT_COREFILE, defaultCorefile } from "../dns/corefile/default.js";
import { type Store, startCompaction } from "../storage/index.js";
import { openAudit } from "./audit/log.js";
import { adminConnection, type Cluster, createClusterHandle } from "./cluster.js";
import { bootstrap } from "./components/bootstrap.js";
import { createDeferredStart, idleOrBusy, isLargeCluster } from "./components/deferred-start.js";
import { startComponentsAndDns } from "./components/start.js";
import { listenControlGrpc } from "./control/grpc-listener.js";
import { createControlRoutes } from "./control/index.js";
import { createControlPlane } from "./control-plane.js";
import { forkCluster } from "./copies/fork/index.js";
import { importStartObjects, readStartObjects } from "./copies/import-export/start.js";
import { removeStaging, rollBackFiles } from "./copies/snapshots/staging.js";
import { createDeferred } from "./deferred.js";
import { listen } from "./http-server.js";
import { kubeconfigDestinations } from "./identity/kubeconfig-file.js";
import { publishNodePorts } from "./network/node-ports.js";
import type { ClusterOptions } from "./options/index.js";
import { validateClusterOptions } from "./options/validate.js";
import { resolveSettings, withCredentials } from "./shared-config.js";
import { createShutdownStack, type ShutdownStack } from "./shutdown-stack.js";
import { prepareStateCleanup } from "./state/cleanup.js";
import { type ClockFile, clockFile } from "./state/clock-file.js";
import { refreshKubeconfigs, rememberKubeconfigs } from "./state/kubeconfig-list.js";
import { writeProcessFile } from "./state/process-file.js";
import { assertFolderOwned, openClusterStore } from "./state/store.js";
import { removeFolder, temporaryFolder } from "./state/temporary/index.js";
import { applyNewDefaults, beginUpgrade, type Upgrade } from "./state/upgrade.js";
import { resolveRelease, writeVersionFile } from "./state/version-file.js";
import { skippingClock } from "./time/skipping/clock.js";
import type { ControlPlane } from "./types.js";

/**
 * Starts a cluster in this process, and resolves when its API server, controllers, nodes and DNS are ready. Without
 * options, the cluster is kept in memory, has three nodes and listens on a free port of 127.0.0.1. Rejects if an option
 * is invalid, the state folder cannot be used or a port is taken.
 *
 * @example
 * import { startCluster } from "mockube";
 *
 * const cluster = await startCluster({ kubernetesVersion: "1.35", nodes: 1 });
 * console.log(cluster.url, cluster.kubeconfigFile);
 * await cluster.stop();
 */
export async function startCluster(userOptions: ClusterOptions = {}): Promise<Cluster> {
  const options = validateClusterOptions(userOptions);
  const shutdown = createShutdownStack();
  if (options.config === undefined) return start(options, shutdown);
  const { applyConfigFile } = await import("./options/config-file/library.js");
  try {
    return await start(await applyConfigFile(options.config, options, shutdown), shutdown);
  } catch (error) {
    await shutdown.unwind();
    throw error;
  }
}

/**
 * Opens the store, starts the API server and the components, imports objects and writes the kubeconfigs. A failure
 * stops everything, removes a new cluster's files and rolls back an upgrade.
 */
async function start(options: ClusterOptions, shutdown: ShutdownStack): Promise<Cluster> {
  const progress = options.onProgress ?? (() => {});
  const settings = resolveSettings(options);
  const { log, environment, ranges, release } = settings;
  const startObjects = await readStartObjects(options.from);
  const onNotice = options.onNotice ?? ((notice: string) => log.warn({}, notice));
  if (options.from !== undefined && startObjects.manifests.length === 0)
    onNotice(`${options.from} contains no objects, so nothing was imported`);
  let upgrade: Upgrade | undefined;
  let cleanUp: (() => void) | undefined;
  try {
    progress("Opening the store");
    const folder = options.state === undefined ? undefined : path.resolve(options.state);
    const dataFolder = folder ?? temporaryFolder();
    const removeNewFiles = folder === undefined ? undefined : prepareStateCleanup(folder);
    if (folder) await mkdir(folder, { recursive: true });
    else shutdown.add(() => removeFolder(dataFolder));
    const savedClock = folder === undefined ? undefined : clockFile(folder);
    const clock = await createClock(options.clock ?? "real", savedClock);
    const folderLost = createDeferred();
    const onLost = (): void => {
      // skip cleanup and rollback, because another cluster may own the folder now
      cleanUp = upgrade = undefined;
      folderLost.fulfill();
    };
    const store = openClusterStore(folder, { fsync: options.fsync, onNotice, onLost }, shutdown);
    // The empty prefix counts all keys. Only a new cluster, whose store is empty, is removed after a failed start.
    if (store.count("") === 0) cleanUp = removeNewFiles;
    if (folder) await cleanUpInterruptedRestore(folder, store, onNotice);
    if (folder && store.count("") === 0) writeVersionFile(folder, release);
    else if (folder && resolveRelease(folder) !== release) {
      // The stored Kubernetes version or feature gates differ from the requested ones.
      const previous = resolveRelease(folder);
      upgrade = beginUpgrade(folder, store, previous);
      writeVersionFile(folder, release);
      await applyNewDefaults(store, previous, release);
    }
    if (options.fromSnapshot !== undefined) {
      const { restoreSnapshot } = await import("./control/etcd/restore.js");
      await restoreSnapshot(store, options.fromSnapshot);
    }
    const compaction = startCompaction(store, {
      clock,
      onError: (error) => log.error({ error: String(error) }, "compaction failed"),
    });
    shutdown.add(() => compaction.stop());
    const isFirstStart = store.count("/registry/namespaces/default") === 0;

    progress("Starting the API server");
    const { config, saved: credentialsSaved } = await withCredentials(settings, folder);
    shutdown.add(() => credentialsSaved.catch(() => {}));
    // On a restart, add the store's revision to the seed. An unchanged seed would repeat the UIDs and names of objects
    // that still exist.
    const seed = (options.seed ?? randomInt(2 ** 32)) + (isFirstStart ? 0 : store.revision);
    const audit = options.audit && (await openAudit(options.audit, () => clock.now(), log));
    const { promise: whenReady, fulfill: markReady } = createDeferred();
    // A large cluster serves requests before its controllers start. The exception is a start that imports objects,
    // because the controllers must then establish CRDs and create the ServiceAccounts of new namespaces.
    const deferredStart =
      isLargeCluster(store) && startObjects.manifests.length === 0
        ? createDeferredStart(store, whenReady, shutdown)
        : undefined;
    const plane = createControlPlane(
      config,
      {
        whenReady,
        ensureStarted: deferredStart?.started,
        deferredStart,
        store,
        clock,
        onClockMoved: savedClock && (async (now) => (store.findLoss() ? undefined : savedClock.write(now))),
        folder: dataFolder,
        audit,
        snapshots: folder === undefined ? undefined : { folder: path.join(folder, "snapshots"), store },
        seed,
        createControlRoutes,
      },
      shutdown,
    );
    let isReady = false;
    const port = await listen(plane, options.port ?? 0, () => isReady, shutdown);
    if (options.control) await listenControlGrpc(plane, options.control.port, () => isReady, shutdown);
    if (options.etcd) {
      const { openEtcd } = await import("./control/etcd/listener.js");
      plane.etcd = await openEtcd(plane, options.etcd.port, shutdown);
      // etcd clients read the store directly, so node Leases must be renewed eagerly
      shutdown.add(plane.context.heartbeats.watch());
    }
    await Promise.all([
      plane.server.start(),
      bootstrap(createClient(plane.server.services, "system:apiserver", "kube-apiserver", { starting: true }), {
        environment,
        isOverridden: startObjects.isOverridden,
        nodes: options.nodePools ?? options.nodes ?? 3,
        metrics: config.runs("kubelet") && !config.isKubeadm,
        kubeadm: config.isKubeadm ? release : undefined,
        apiPort: port,
        clusterIPs: ranges.clusterIPs,
        clientCa: config.clientCas().pem,
        ownCa: config.hasOwnCa ? config.credentials.certificates.ca.cert : "",
        isFirstStart,
        corefile: defaultCorefile(DEFAULT_COREFILE),
        now: clock.now(),
      }),
    ]);
    await startComponentsAndDns(plane, options.dnsPort ?? 0, shutdown, { progress, start: deferredStart?.start });
    if (options.publishNodePorts) await openNodePorts(plane, options.publishNodePorts, shutdown);
    if (options.publishIngress) {
      const { openIngress } = await import("./network/ingress/index.js");
      plane.ingress = await openIngress(plane, options.publishIngress, shutdown);
    }
    const connection = adminConnection(config, port);
    // skip verification of a user-provided certificate, which may not match the address. This is safe because the
    // server runs in this process
    await importStartObjects(startObjects, {
      ...connection,
      url: connection.server,
      insecure: options.certificate !== undefined,
      proxy: false,
    });
    const { revision } = store;
    const waitForControllers = async (): Promise<void> => {
      if (deferredStart) return;
      const idle = plane.context.activity.idle();
      await (isFirstStart || startObjects.manifests.length > 0 ? idle : idleOrBusy(store, revision, idle));
    };
    // wait for the controllers, so that a ready cluster has its default service account and schedulable nodes
    await waitForControllers();
    await credentialsSaved;
    // Discard the watch history of the startup writes, because an API server that has just started has no history.
    if (isFirstStart) await store.compact(store.revision);
    assertFolderOwned(store);
    isReady = true;
    markReady();
    const kubeconfigFiles = kubeconfigDestinations({ kubeconfig: options.kubeconfig, state: folder });
    const contexts: ContextChange[] = [];
    if (folder) {
      writeProcessFile(folder, connection.server);
      if (!isFirstStart) await refreshKubeconfigs(folder, connection, kubeconfigFiles, onNotice);
      await rememberKubeconfigs(folder, kubeconfigFiles).catch((error) =>
        onNotice(`deleting this cluster will not remove it from ${kubeconfigFiles[0]}: ${error.message}`),
      );
    }
    shutdown.add(() => forgetKubeconfig(connection.server));
    for (const file of kubeconfigFiles) contexts.push(await writeKubeconfig(file, connection, folder));
    // wait again, so that a fork created right after startup includes the pending Events
    await waitForControllers();
    await upgrade?.commit();
    if (upgrade && upgrade.previous.version !== release.version)
      onNotice(
        `the cluster was upgraded permanently from Kubernetes ${upgrade.previous.version} to ${release.version}`,
      );
    const stop = async (): Promise<void> => {
      await plane.childForks.stopAll();
      await shutdown.unwind();
    };
    folderLost.promise
      .then(() => stopAfterLoss(plane, stop, onNotice))
      .catch((error) => log.error({ error: String(error) }, "failed to stop a cluster that lost its state folder"));
    return createClusterHandle(plane, {
      port,
      made: isFirstStart,
      kubeconfigPath: kubeconfigFiles.at(0),
      context: contexts.at(0),
      stop,
      forkCluster,
    });
  } catch (error) {
    await shutdown.unwind();
    cleanUp?.();
    await upgrade
      ?.rollBack()
      .catch((failure) => onNotice(`the upgrade to Kubernetes ${release.version} was not undone: ${failure.message}`));
    throw error;
  }
}

/** Cleans up after a snapshot restore that was interrupted because the previous process was killed. */
async function cleanUpInterruptedRestore(
  folder: string,
  store: Store,
  onNotice: (notice: string) => void,
): Promise<void> {
  rollBackFiles(folder, store);
  await removeStaging(folder, store).catch((error) =>
    onNotice(`the staging folder of a restore was not removed: ${error.message}`),
  );
}

async function stopAfterLoss(
  { store, config, childForks }: ControlPlane,
  stop: () => Promise<void>,
  onNotice: (notice: string) => void,
): Promise<void> {
  childForks.stopCause = store.findLoss?.();
  const error = new UserError(`the cluster has stopped, because ${childForks.stopCause?.message}`);
  const { onStateLost = () => onNotice(error.message) } = config.options;
  // Call `onStateLost` outside the promise chain, so that an error in the user's callback is not swallowed.
  await stop().finally(() => queueMicrotask(() => onStateLost(error)));
}

async function openNodePorts(
  { informers, pods, config }: ControlPlane,
  onWarning: true | ((warning: string) => void),
  shutdown: ShutdownStack,
): Promise<void> {
  // without kubelets, no pod would answer
  if (!pods) return;
  const warn = onWarning === true ? (line: string) => config.log.warn({}, line) : onWarning;
  const published = publishNodePorts({ informers, connect: pods.serving.connect, bind: pods.bind, warn });
  shutdown.add(() => published.stop());
  await published.settled();
}

/**
 * Creates the clock that the option names. Throws if the real clock is requested but the cluster's saved time is in the
 * future, because time must not go backwards.
 */
async function createClock(
  option: NonNullable<ClusterOptions["clock"]>,
  savedClock: ClockFile | undefined,
): Promise<Clock> {
  if (typeof option === "object") return option;
  const savedTime = (await savedClock?.read()) ?? 0;
  // A manual clock resumes at its saved time, and a skipping clock keeps its saved lead over the machine's clock.
  // Neither starts behind the machine's clock.
  if (option === "manual") return manualClock(Math.max(savedTime, Date.now()));
  if (option === "skipping") return skippingClock(Date.now() + Math.max((await savedClock?.readOffsetMs()) ?? 0, 0));
  if (savedTime > Date.now())
    throw new Error(
      `this cluster's time is ${new Date(savedTime).toISOString()}, which is in the future: its clock was advanced. Start it with the clock "manual" or "skipping" (--clock)`,
    );
  return steadyClock();
}
