import { mkdir } from "node:fs/promises";
import path from "node:path";
import { manualClock, systemClock } from "../client/clock/clock.js";
import { steadyClock } from "../client/clock/steady-clock.js";
import type { Clock } from "../client/component/types.js";
import { createShutdownStack, type ShutdownStack } from "../client/helpers/shutdown-stack.js";
import { createClient } from "../client/index.js";
import {
  type AdminConnection,
  type ContextChange,
  forgetKubeconfig,
  writeKubeconfig,
} from "../client/kubeconfig/index.js";
import { defaultCorefile } from "../dns/corefile/default.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../dns/domain.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../host/temporary/index.js";
import { UserError } from "../host/user-error.js";
import type { OpenedStore, Store } from "../storage/index.js";
import { publishedAuthorities } from "./assembly/built-in-loops.js";
import { startClusterCompaction } from "./assembly/compaction.js";
import {
  attachConfiguredMappings,
  checkConfiguredMappings,
  findNetworkHolds,
  holdUnmappedImages,
} from "./assembly/configured-mappings.js";
import { createControlPlane } from "./assembly/control-plane.js";
import { createDeferredStart, type DeferredStarter, isLargeCluster } from "./assembly/deferred-start.js";
import { withdrawStaleReadiness } from "./assembly/stale-readiness.js";
import { startComponentsAndDns } from "./assembly/start-components.js";
import { describeDataLoss, describeShutdownWait, stopPods } from "./assembly/stop-components.js";
import { openAudit } from "./audit/log.js";
import { bootstrap } from "./built-in-objects/bootstrap.js";
import { adminConnection, type Cluster, createClusterHandle, type StopOptions } from "./cluster.js";
import { createControlRoutes } from "./control/index.js";
import { importStartObjects, readStartObjects, type StartObjects } from "./copies/import-export/start.js";
import { forkCluster } from "./forks/index.js";
import { kubeconfigDestinations } from "./identity/kubeconfig-file.js";
import type { StartMode } from "./lifecycle/start-mode.js";
import { listen } from "./listeners/api-server.js";
import { listenControlGrpc } from "./listeners/grpc/listen.js";
import { publishPorts } from "./listeners/publish.js";
import { loaderHooks } from "./loader-hooks.js";
import type { ResolvedOptions } from "./options/defaults.js";
import { type ClusterOptions, defaultNodeCount } from "./options/index.js";
import { launcherSettings } from "./options/launcher-settings.js";
import { notify } from "./options/notify.js";
import { validateClusterOptions } from "./options/validate.js";
import { type ClusterSettings, resolveSettings, withCredentials } from "./plane/config.js";
import type { ClusterStorage, ControlPlane } from "./plane/types.js";
import { adviseOnMissingVolumes, recordFilledVolumes } from "./pod-files/missing-volumes.js";
import { readReplayVariable } from "./randomness/replay.js";
import { chooseSeeds, randomStream, type Seeds } from "./randomness/seeds.js";
import { prepareStateCleanup } from "./state/cleanup.js";
import { type ClockFile, clockFile } from "./state/clock-file.js";
import { readClusterDomain, writeClusterDomain } from "./state/domain-file.js";
import { recordEnvironment } from "./state/environment-file.js";
import { lockFolder } from "./state/folder-lock.js";
import { createFullDiskRetry } from "./state/full-disk-retry.js";
import { refreshKubeconfigs, rememberKubeconfigs } from "./state/kubeconfig-list.js";
import { isSnapshotPending, setPendingSnapshot } from "./state/pending-snapshot.js";
import { createPrivatePodData } from "./state/pod-data.js";
import { writeProcessFile } from "./state/process-file.js";
import { assertRealImagesFit, recordRealImages } from "./state/real-images-file.js";
import { removeStaging, rollBackFiles } from "./state/staging.js";
import { assertFolderOwned, openClusterStore } from "./state/store.js";
import { hasCluster } from "./state/up-options.js";
import { beginUpgrade, type Upgrade, upgradeObjects } from "./state/upgrade.js";
import { refuseDowngrade, resolveRelease, writeVersionFile } from "./state/version-file.js";
import { skippingClock } from "./time/skipping/clock.js";
import { waitForIdleAtStart } from "./waiting/idle.js";

/**
 * Starts a cluster in this process, and resolves when its API server, controllers, nodes and DNS are ready. Without
 * options, the cluster is kept in memory, has three nodes and listens on a free port of 127.0.0.1. Rejects if an option
 * is invalid, the state folder cannot be used or a port is taken.
 *
 * For a port, the error's `code` is `EADDRINUSE`. For the store, it is `locked` (another cluster uses the folder),
 * `unwritable`, `full`, `corrupt`, `not-ours`, `unknown-version`, `lost`, `failed` or `no-sqlite`.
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
  const { applyConfigFile } = await import("./assembly/config-file.js");
  try {
    return await start(await applyConfigFile(options.config, options, shutdown), shutdown);
  } catch (error) {
    await shutdown.unwind();
    throw error;
  }
}

async function start(options: ClusterOptions, shutdown: ShutdownStack): Promise<Cluster> {
  const settings = resolveSettings(options);
  const startObjects = await readStartObjects(options.from);
  const cluster = await new ClusterStartup(settings, startObjects, shutdown).run();
  shutdown.add(() => loaderHooks.onMilestone("stopping"));
  loaderHooks.onMilestone("started");
  return cluster;
}

/** A restart waits for at most this many writes, because the user may have restarted to get at a runaway workload. */
const RESTART_MAX_WRITES = 1000;

/** The store, folders and clock of a cluster that is starting. */
interface OpenedClusterState {
  readonly storage: ClusterStorage;
  readonly clock: Clock;
  readonly clusterDomain: string;
  readonly isFirstStart: boolean;
  readonly seeds: Seeds;
}

/** An API server that is listening, but does not report itself as ready yet. */
interface StartingApiServer {
  readonly plane: ControlPlane;
  readonly port: number;
  /** Set if the plane's start is deferred. */
  readonly deferredStart: DeferredStarter | undefined;
  readonly credentialsSaved: Promise<void>;
}

/** One attempt to start a cluster. */
class ClusterStartup {
  private readonly options: ResolvedOptions;
  private readonly onProgress: (step: string) => void;
  private readonly onNotice: (notice: string) => void;
  private readonly hasObjectsToImport: boolean;
  private readonly folderLost = Promise.withResolvers<void>();
  private readonly componentsStarted = Promise.withResolvers<void>();
  private readonly ready = Promise.withResolvers<void>();
  private isReady = false;
  private realImages: ControlPlane["config"]["realImages"];
  private lostFolderError: Error | undefined;
  /** The upgrade to commit after a successful start, or to roll back after a failed one. */
  private upgrade: Upgrade | undefined;
  /** Removes a new cluster's files after a failed start. */
  private removeNewFiles: (() => void) | undefined;
  private unlockFolder: (() => void) | undefined;
  private isRollingBack = false;

  constructor(
    private readonly settings: ClusterSettings,
    private readonly startObjects: StartObjects,
    private readonly shutdown: ShutdownStack,
  ) {
    const { options } = settings;
    this.options = options;
    this.onProgress = (step) => options.onProgress?.(step);
    this.onNotice = (notice) => notify(options, notice);
    this.hasObjectsToImport = startObjects.manifests.length > 0;
  }

  /** Starts the cluster. A failure stops everything, removes a new cluster's files and rolls back an upgrade. */
  async run(): Promise<Cluster> {
    const { from } = this.options;
    if (from !== undefined && !this.hasObjectsToImport)
      this.onNotice(`${from} contains no objects, so nothing was imported`);
    try {
      await this.openRealImages();
      const state = await this.openState();
      const server = await this.startApiServer(state);
      await this.startComponents(server);
      await this.importObjects(server);
      return await this.finish(state, server);
    } catch (error) {
      await this.rollBack().finally(this.unlockFolder);
      // Losing the state folder also fails the writes in progress, whose errors do not name the cause.
      throw this.lostFolderError ?? error;
    }
  }

  private async openRealImages(): Promise<void> {
    const { options, settings, shutdown } = this;
    if (options.enforceLimits && !options.realImages?.length)
      throw new UserError(
        "--enforce-limits (enforceLimits) applies only to real containers: add --real-images (realImages)",
      );
    if (!options.realImages?.length) return;
    const { openRealImages } = await import("./pods/real-images.js");
    this.realImages = await openRealImages(
      {
        names: options.realImages,
        enforcesLimits: options.enforceLimits === true,
        stateFolder: options.state && path.resolve(options.state),
        log: settings.log,
        notify: this.onNotice,
      },
      shutdown,
    );
  }

  /** Creates the folder for the pods' files of a cluster in memory. */
  private async createDataFolder(): Promise<string> {
    const reserved = this.realImages?.reservePath();
    if (reserved) await mkdir(reserved);
    const folder = reserved ?? createTemporaryFolder();
    this.shutdown.add(() => removeTemporaryFolder(folder));
    return folder;
  }

  private async lockStateFolder(folder: string): Promise<void> {
    await mkdir(folder, { recursive: true });
    if (launcherSettings(this.options).holdsFolderLock) return;
    this.unlockFolder = lockFolder(folder);
    // A rollback still writes after the shutdown.
    this.shutdown.add(() => this.isRollingBack || this.unlockFolder?.());
  }

  private async openState(): Promise<OpenedClusterState> {
    const { options, shutdown } = this;
    const replayed = readReplayVariable(process.env);
    this.onProgress("Opening the store");
    const folder = options.state === undefined ? undefined : path.resolve(options.state);
    const removeNewFiles = folder === undefined ? undefined : prepareStateCleanup(folder);
    if (folder) await this.lockStateFolder(folder);
    const savedClock = folder === undefined ? undefined : clockFile(folder);
    const isNew = folder === undefined || !hasCluster(folder);
    // The time of an existing cluster must not go backwards.
    const clock = await createClock(options.clock, savedClock, isNew ? replayed?.startTime : undefined);

    // Mark the folder before it has a store, which would make it look like an existing cluster.
    if (folder && !hasCluster(folder)) {
      setPendingSnapshot(folder, options.fromSnapshot);
      recordEnvironment(folder, this.settings.environment);
    }
    const store = openClusterStore(
      folder,
      {
        fsync: options.fsync,
        preallocates: this.realImages !== undefined || options.run.length > 0,
        onNotice: this.onNotice,
        onLost: (loss) => this.onFolderLost(loss),
      },
      shutdown,
    );
    // Only a new cluster is removed after a failed start.
    if (isStoreEmpty(store)) this.removeNewFiles = removeNewFiles;
    const clusterDomain = this.applyClusterDomain(folder, store);
    if (folder) {
      if (isStoreEmpty(store)) createPrivatePodData(folder);
      else assertRealImagesFit("cluster", folder, options.realImages);
      recordRealImages(folder, options.realImages);
      await cleanUpInterruptedRestore(folder, store, this.onNotice);
      await this.applyRelease(folder, store);
    }
    await this.restoreSnapshot(folder, store);
    await this.realImages?.prepare();
    const dataFolder = folder ?? (await this.createDataFolder());
    const files = { store, folder: dataFolder, volumesDir: path.join(dataFolder, "volumes") };
    const saveTime = async (now: number): Promise<void> => (store.findLoss() ? undefined : savedClock?.write(now));
    const storage: ClusterStorage =
      folder === undefined ? { kind: "memory", ...files } : { kind: "state-folder", ...files, saveTime };

    const isFirstStart = store.count("/registry/namespaces/default") === 0;
    const seeds = await chooseSeeds(options, { folder, store, clock, isFirstStart, isNew, replayed });
    return { storage, clock, clusterDomain, isFirstStart, seeds };
  }

  /** Restores the requested etcd snapshot, unless a first start that was killed has already done so. */
  private async restoreSnapshot(folder: string | undefined, store: OpenedStore): Promise<void> {
    const { fromSnapshot } = this.options;
    const isEmpty = isStoreEmpty(store);
    if (folder && isEmpty) setPendingSnapshot(folder, fromSnapshot);
    if (fromSnapshot === undefined || (folder && !isEmpty && isSnapshotPending(folder, fromSnapshot))) return;
    const { restoreEtcdSnapshot } = await import("./control/etcd/restore.js");
    await restoreEtcdSnapshot(store, fromSnapshot);
  }

  private onFolderLost(loss: Error): void {
    this.lostFolderError = loss;
    // Skip cleanup and rollback, because another cluster may own the folder now.
    this.removeNewFiles = undefined;
    this.upgrade = undefined;
    this.folderLost.resolve();
  }

  /** Returns the domain of an existing cluster, or records that of a new one. */
  private applyClusterDomain(folder: string | undefined, store: OpenedStore): string {
    if (folder && !isStoreEmpty(store)) return readClusterDomain(folder, this.options.clusterDomain);
    const { clusterDomain = DEFAULT_CLUSTER_DOMAIN } = this.options;
    if (folder) writeClusterDomain(folder, clusterDomain);
    return clusterDomain;
  }

  /** Saves the requested Kubernetes version and feature gates. If the cluster had others, begins an upgrade. */
  private async applyRelease(folder: string, store: OpenedStore): Promise<void> {
    const { release } = this.settings;
    if (isStoreEmpty(store)) {
      writeVersionFile(folder, release);
      return;
    }
    const previous = resolveRelease(folder);
    if (previous === release) return;
    refuseDowngrade(folder, previous.version, release.version);
    this.upgrade = beginUpgrade(folder, store, previous);
    writeVersionFile(folder, release);
    await upgradeObjects(store, previous, release);
  }

  private async startApiServer(state: OpenedClusterState): Promise<StartingApiServer> {
    const { options, settings, shutdown } = this;
    const { storage, clock, seeds, isFirstStart } = state;
    const { store } = storage;
    const folder = stateFolderOf(storage);
    this.onProgress("Starting the API server");
    const networkHolds = findNetworkHolds(options.run);
    shutdown.add(() => networkHolds);
    const { config, whenSaved: credentialsSaved } = await withCredentials(settings, folder, state.clusterDomain);
    shutdown.add(() => credentialsSaved.catch(() => {}));

    const auditLog = options.audit && (await openAudit(options.audit, () => clock.now(), settings.log));
    const whenReady = this.ready.promise;
    // A large cluster serves requests before its controllers start. The exception is a start that imports objects,
    // because the controllers must then establish CRDs and create the ServiceAccounts of new namespaces.
    const deferredStart =
      isLargeCluster(store) && !this.hasObjectsToImport ? createDeferredStart(store, whenReady, shutdown) : undefined;
    const start: StartMode = deferredStart ?? { kind: "at-once", whenReady };
    const plane = createControlPlane(
      { config: { ...config, realImages: this.realImages }, start, storage, seeds },
      { clock, auditLog, shutdown, createControlRoutes },
    );
    if (storage.kind === "state-folder") {
      recordFilledVolumes(plane.storage, "start");
      shutdown.add(() => recordFilledVolumes(plane.storage, "stop"));
    }
    // This step runs after the pods have stopped, also if the start fails.
    shutdown.add(() => this.reportDataLoss(plane));
    plane.lifecycle.keepsData = storage.kind === "state-folder" && !isFirstStart;
    // A client that knows the port can send requests before the cluster is ready.
    if (!isFirstStart && start.kind === "at-once") plane.time.startupGate.closeUntil(this.componentsStarted.promise);

    checkConfiguredMappings(plane, await networkHolds);
    attachConfiguredMappings(plane, () => adminConnection(config, port).server);
    if (!isFirstStart) holdUnmappedImages(plane);
    if (!isFirstStart) await withdrawStaleReadiness(plane);
    const port = await this.openListeners(plane);
    // An existing cluster must start on a full disk, so that the user can delete objects.
    const write = isFirstStart ? undefined : createFullDiskRetry(shutdown, settings.log, this.onNotice);
    const createSystemObjects = (): Promise<void> => this.createSystemObjects(plane, port, state);
    await Promise.all([plane.api.server.start({ write }), write ? write(createSystemObjects) : createSystemObjects()]);
    return { plane, port, deferredStart, credentialsSaved };
  }

  /** Opens the ports of the API server, the gRPC control API and etcd. Returns the API server's port. */
  private async openListeners(plane: ControlPlane): Promise<number> {
    const { options, shutdown } = this;
    const isReady = (): boolean => this.isReady;
    const port = await listen(plane, options.port, isReady, shutdown);
    if (options.control) await listenControlGrpc(plane, options.control.port, isReady, shutdown);
    if (options.etcd) {
      const { openEtcd } = await import("./control/etcd/listener.js");
      plane.listeners.etcd = await openEtcd(plane, options.etcd.port, shutdown);
      // etcd clients read the store directly, so Leases must be renewed eagerly.
      shutdown.add(plane.components.controllerContext.heartbeats.registerWatch());
      shutdown.add(plane.api.identityLease.registerWatch());
    }
    return port;
  }

  private async createSystemObjects(
    { config, seeds, api: { server } }: ControlPlane,
    port: number,
    { clock, isFirstStart }: OpenedClusterState,
  ): Promise<void> {
    const { options, startObjects } = this;
    const { environment, isEnvironmentChosen, serviceRanges, release } = this.settings;
    const uuids = randomStream(seeds, "system-objects");
    const newUuid = (): string => uuids.uuid();
    const clientWith = (overrides: Partial<typeof server.services>) =>
      createClient({ ...server.services, ...overrides }, "system:apiserver", "kube-apiserver", { isBootstrap: true });
    await bootstrap(clientWith({}), {
      earlierClient: clientWith({ now: () => clock.now() - 1000 }),
      separateClient: clientWith({ uid: newUuid }),
      newUuid,
      environment,
      isEnvironmentChosen,
      isOverridden: startObjects.isOverridden,
      nodes: options.nodePools ?? options.nodes ?? defaultNodeCount(environment),
      kindName: launcherSettings(options).kind && path.basename(options.state ?? "kind"),
      hasMetricsApi: config.isComponentEnabled("kubelet") && config.hasBuiltInMetrics,
      kubeadmRelease: config.isKubeadm ? release : undefined,
      apiPort: port,
      serviceCidr: serviceRanges.clusterIPs,
      authorities: publishedAuthorities(config),
      isFirstStart,
      corefile: defaultCorefile(config.clusterDomain),
      now: clock.now(),
    });
    const isProvided = (name: string): boolean => this.isImported("CustomResourceDefinition", name);
    await config.certManagerModule?.installDefinitions(server.services, isProvided);
    await config.gatewayModule?.installDefinitions(server.services, isProvided);
    if (!this.isImported("GatewayClass", "mockube")) await config.gatewayModule?.installClass(server.services);
  }

  private isImported(kind: string, name: string): boolean {
    return this.startObjects.manifests.some(({ object }) => object.kind === kind && object.metadata.name === name);
  }

  /** Starts the controllers, kubelets and DNS, and publishes node ports, Gateways and Ingresses if requested. */
  private async startComponents({ plane, port, deferredStart }: StartingApiServer): Promise<void> {
    const { options, shutdown, onProgress: progress } = this;
    await startComponentsAndDns(plane, options.dnsPort, shutdown, {
      onProgress: progress,
      start: deferredStart?.startComponents,
    });
    this.componentsStarted.resolve();
    await publishPorts(plane, this.onNotice);
    const { kind } = launcherSettings(options);
    if (kind?.portMappings.length)
      await (await import("./listeners/kind-ports.js")).openPortMappings(plane, kind, port, this.onNotice);
  }

  private async importObjects({ plane, port }: StartingApiServer): Promise<void> {
    const connection = adminConnection(plane.config, port);
    // Skip verification of a user-provided certificate, which may not match the address. This is safe because the
    // server runs in this process.
    const access = {
      ...connection,
      url: connection.server,
      insecure: this.options.certificate !== undefined,
      proxy: false,
    } as const;
    await importStartObjects(this.startObjects, access, plane.time.callOrder);
    const { gatewayModule } = plane.config;
    if (!gatewayModule || !this.isImported("CustomResourceDefinition", "gatewayclasses.gateway.networking.k8s.io"))
      return;
    // The class had to wait for the user's own CRD.
    await waitForIdleAtStart(plane, RESTART_MAX_WRITES);
    await gatewayModule.installClass(plane.api.server.services);
  }

  /** Waits for the controllers, marks the cluster as ready, writes its kubeconfigs and commits an upgrade. */
  private async finish(state: OpenedClusterState, server: StartingApiServer): Promise<Cluster> {
    const { storage, isFirstStart } = state;
    const { store } = storage;
    const folder = stateFolderOf(storage);
    const { plane, port, credentialsSaved } = server;
    const maxWrites = isFirstStart || this.hasObjectsToImport ? Number.POSITIVE_INFINITY : RESTART_MAX_WRITES;
    let busy: string | undefined;
    const waitForControllers = async (): Promise<void> => {
      if (plane.start.kind === "at-once") busy ??= await waitForIdleAtStart(plane, maxWrites);
    };

    // Wait for the controllers, so that a ready cluster has its default ServiceAccount and schedulable nodes.
    await waitForControllers();
    await credentialsSaved;
    // Discard the watch history of the startup writes, because an API server that has just started has no history.
    if (isFirstStart) await store.compact(store.revision);
    assertFolderOwned(store);
    this.isReady = true;
    this.ready.resolve();

    const kubeconfigFiles = kubeconfigDestinations({ kubeconfig: this.options.kubeconfig, state: folder });
    const contexts = await this.writeConnectionFiles(kubeconfigFiles, adminConnection(plane.config, port), state);
    // Wait again, so that a fork created right after startup includes the pending Events.
    await waitForControllers();
    if (busy) this.onNotice(`the cluster has started, but has not come to rest: ${busy}`);
    const missingVolumes = adviseOnMissingVolumes(plane, "Their pods start once they are back");
    if (missingVolumes) this.onNotice(missingVolumes);
    await this.commitUpgrade();
    // This comes last, so that an overdue compaction does not delay the start.
    startClusterCompaction(plane);
    if (storage.kind === "state-folder" && !storage.store.findLoss()) setPendingSnapshot(storage.folder, undefined);

    plane.lifecycle.keepsData = storage.kind === "state-folder";
    const stop = (options?: StopOptions): Promise<void> => this.stop(plane, options ?? {});
    const { log } = this.settings;
    this.folderLost.promise
      .then(() => stopAfterLoss(plane, stop, this.onNotice))
      .catch((error) => log.error({ error: String(error) }, "failed to stop a cluster that lost its state folder"));
    return createClusterHandle(plane, {
      port,
      isNew: isFirstStart,
      kubeconfigPath: kubeconfigFiles.at(0),
      context: contexts.at(0),
      stop,
      forkCluster,
    });
  }

  private async stop(plane: ControlPlane, { graceful, discardsData }: StopOptions): Promise<void> {
    if (discardsData) plane.lifecycle.keepsData = false;
    const unmatched = !plane.lifecycle.isStopping && this.realImages?.usage.describeUnmatched(plane.api.informers);
    if (unmatched) this.onNotice(unmatched);
    const wait = graceful && !plane.components.running?.stopping && describeShutdownWait(plane);
    if (wait) this.onNotice(wait);
    // The pods do not wait for the forks, because the kubelets would record the exits that a signal to all processes causes.
    const stopping = [plane.lifecycle.beginStop(), stopPods(plane, { graceful }).catch(() => {})];
    // A fork that fails to stop must not keep the store open.
    await Promise.allSettled(stopping);
    // This reports a failure of `stopPods`.
    await this.shutdown.unwind();
    await Promise.all(stopping);
  }

  private async reportDataLoss(plane: ControlPlane): Promise<void> {
    const loss = describeDataLoss(await stopPods(plane));
    if (!loss || !plane.lifecycle.keepsData || plane.storage.store.findLoss?.()) return;
    const { onDataLost = this.onNotice } = this.options.lifecycle ?? {};
    if (loss.isFailure) onDataLost(loss.message);
    else this.onNotice(loss.message);
  }

  /** Writes the files through which clients find the cluster: the process file and the kubeconfigs. */
  private async writeConnectionFiles(
    kubeconfigFiles: readonly string[],
    connection: AdminConnection,
    { storage, isFirstStart }: OpenedClusterState,
  ): Promise<ContextChange[]> {
    const folder = stateFolderOf(storage);
    const { onNotice, shutdown } = this;
    if (folder) {
      writeProcessFile(folder, connection.server);
      if (!isFirstStart) await refreshKubeconfigs(folder, connection, kubeconfigFiles, onNotice);
      await rememberKubeconfigs(folder, kubeconfigFiles).catch((error) =>
        onNotice(`deleting this cluster will not remove it from ${kubeconfigFiles[0]}: ${error.message}`),
      );
    }

    shutdown.add(() => forgetKubeconfig(connection.server));
    const contexts: ContextChange[] = [];
    for (const file of kubeconfigFiles) contexts.push(await writeKubeconfig(file, connection, folder));
    return contexts;
  }

  private async commitUpgrade(): Promise<void> {
    await this.upgrade?.commit();
    const { upgrade, onNotice } = this;
    const { release } = this.settings;
    if (upgrade && upgrade.previous.version !== release.version)
      onNotice(
        `the cluster was upgraded permanently from Kubernetes ${upgrade.previous.version} to ${release.version}`,
      );
  }

  private async rollBack(): Promise<void> {
    const { version } = this.settings.release;
    this.isRollingBack = true;
    await this.shutdown.unwind();
    this.removeNewFiles?.();
    await this.upgrade
      ?.rollBack()
      .catch((failure) => this.onNotice(`the upgrade to Kubernetes ${version} was not undone: ${failure.message}`));
  }
}

const stateFolderOf = ({ kind, folder }: ClusterStorage): string | undefined =>
  kind === "state-folder" ? folder : undefined;

/** Whether the store has no keys. The empty prefix matches all keys. */
const isStoreEmpty = (store: Store): boolean => store.count("") === 0;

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
  { config, lifecycle, storage: { store } }: ControlPlane,
  stop: () => Promise<void>,
  onNotice: (notice: string) => void,
): Promise<void> {
  lifecycle.stopCause = store.findLoss?.();
  const error = new UserError(`the cluster has stopped, because ${lifecycle.stopCause?.message}`);
  const { onStateLost = () => onNotice(error.message) } = config.options;
  // Call `onStateLost` outside the promise chain, so that an error in the user's callback is not swallowed.
  await stop().finally(() => queueMicrotask(() => onStateLost(error)));
}

/**
 * Creates the clock that the option names. Throws if the real clock is requested but the cluster's saved time is in the
 * future, because time must not go backwards.
 */
async function createClock(
  option: ResolvedOptions["clock"],
  savedClock: ClockFile | undefined,
  replayedStart: number | undefined,
): Promise<Clock> {
  // On its own, the system clock would handle no jump.
  if (option === systemClock) return steadyClock();
  if (typeof option === "object") return option;
  const savedTime = (await savedClock?.read()) ?? 0;
  // A manual clock resumes at its saved time, and a skipping clock keeps its saved lead over the machine's clock.
  // Neither starts behind the machine's clock, except in a replay.
  if (option === "manual") return manualClock(replayedStart ?? Math.max(savedTime, Date.now()));
  if (option === "skipping") return skippingClock(Date.now() + Math.max((await savedClock?.readOffsetMs()) ?? 0, 0));
  if (savedTime > Date.now())
    throw new Error(
      `this cluster's time is ${new Date(savedTime).toISOString()}, which is in the future: its clock was advanced. Start it with the clock "manual" or "skipping" (--clock)`,
    );
  return steadyClock();
}
