import { randomInt } from "node:crypto";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { createClient } from "../client/index.js";
import { manualClock } from "../controllers/runtime/clock.js";
import { steadyClock } from "../controllers/runtime/steady-clock.js";
import type { Clock } from "../controllers/runtime/types.js";
import { DEFAULT_COREFILE, defaultCorefile } from "../dns/corefile/default.js";
import { event } from "../kinds/core/event/index.js";
import { storagePrefix } from "../kinds/kind.js";
import { openStore, startCompaction } from "../storage/index.js";
import { openAudit } from "./audit.js";
import { begin } from "./begin.js";
import { bootstrap } from "./bootstrap.js";
import { checkedOptions } from "./checkedoptions.js";
import { type ClockFile, clockFile } from "./clockfile.js";
import { type Cluster, clusterOf, connectionOf } from "./cluster.js";
import { settingsOf, withCredentials } from "./common.js";
import { openControl } from "./control/port.js";
import { type ControlPlane, createControlPlane } from "./controlplane.js";
import { importStartObjects, readStartObjects } from "./data/start.js";
import { listen } from "./front.js";
import { askedFiles, forgetKubeconfig, type Placed, writeKubeconfig } from "./kubeconfig/index.js";
import { publishNodePorts } from "./nodeports.js";
import { createLateStart, idleOrBusy, isLargeCluster } from "./latestart.js";
import { noteFolder } from "./leftovers.js";
import type { ClusterOptions } from "./options.js";
import { signal } from "./signal.js";
import { skippingClock } from "./skipping/clock.js";
import { removeStaging, rollBackFiles } from "./snapshots/staging.js";
import { removeFolder, temporaryFolder } from "./temporary/index.js";
import { createUndo, type ShutdownStack } from "./undo.js";
import { beginUpgrade, type Upgrade } from "./upgrade.js";
import { keepVersion, versionFor } from "./versionfile.js";

/**
 * Starts a cluster: store → server → controllers and kubelet → DNS; ready when this resolves. Errors: StorageError, or the operating system's for ports and
 * folders.
 */
export async function startCluster(given: ClusterOptions = {}): Promise<Cluster> {
  const checked = checkedOptions(given);
  const options = { ...checked, kubernetesVersion: versionFor(checked.state, checked.kubernetesVersion) };
  const progress = options.onProgress ?? (() => {});
  const settings = settingsOf(options);
  const { log, environment, ranges } = settings;
  const brought = await readStartObjects(options.from);
  const onNotice = options.onNotice ?? ((notice: string) => log.warn({}, notice));
  if (options.from !== undefined && brought.found.length === 0) onNotice(`${options.from} contains no objects, so nothing was imported`);
  const undo = createUndo();
  let upgrade: Upgrade | undefined;
  let cleanUp: (() => void) | undefined;
  try {
    progress("Opening the store");
    const folder = options.state === undefined ? undefined : path.resolve(options.state);
    const scratch = folder ?? temporaryFolder();
    const leftovers = folder === undefined ? undefined : noteFolder(folder);
    if (folder) await mkdir(folder, { recursive: true });
    else undo.add(() => removeFolder(scratch));
    const kept = folder === undefined ? undefined : clockFile(folder);
    const clock = await clockOf(options.clock ?? "real", kept);
    const file = folder ? path.join(folder, "store.db") : ":memory:";
    const store = openStore({ file, fsync: options.fsync, seldomRead: storagePrefix(event), onNotice });
    undo.add(() => store.close());
    if (store.count("") === 0) cleanUp = leftovers;
    if (folder) {
      // finishes a restore during which the last process was killed
      rollBackFiles(folder, store);
      await removeStaging(folder, store).catch((error) => onNotice(`the staging folder of a restore was not removed: ${error.message}`));
    }
    const previous = versionFor(folder, undefined);
    if (folder && store.count("") > 0 && previous !== options.kubernetesVersion) upgrade = beginUpgrade(folder, store, previous);
    if (folder) keepVersion(folder, options.kubernetesVersion);
    if (options.fromSnapshot !== undefined) {
      const { restoreSnapshot } = await import("./etcd/restore.js");
      await restoreSnapshot(store, options.fromSnapshot);
    }
    const compaction = startCompaction(store, { clock, onError: (error) => log.error({ error: String(error) }, "compaction failed") });
    undo.add(() => compaction.stop());
    const first = store.count("/registry/namespaces/default") === 0;

    progress("Starting the API server");
    const { common, saved } = await withCredentials(settings, folder);
    undo.add(() => saved.catch(() => {}));
    // with the same seed, a restart would repeat the UIDs and names of objects that still exist
    const seed = (options.seed ?? randomInt(2 ** 32)) + (first ? 0 : store.revision);
    const audit = options.audit && (await openAudit(options.audit, () => clock.now(), log));
    const { given: begun, give: beginEvents } = signal();
    // an import waits for controllers: for definitions to be established, and for the accounts of new namespaces
    const late = isLargeCluster(store) && brought.found.length === 0 ? createLateStart(store, begun, undo) : undefined;
    const plane = createControlPlane(
      common,
      {
        begun,
        wake: late?.started,
        late,
        store,
        clock,
        onMoved: kept?.write,
        folder: scratch,
        audit,
        snapshots: folder === undefined ? undefined : { folder: path.join(folder, "snapshots"), store },
        seed,
      },
      undo,
    );
    let ready = false;
    const port = await listen(plane, options.port ?? 0, () => ready, undo);
    if (options.control) await openControl(plane, options.control.port, () => ready, undo);
    if (options.etcd) {
      const { openEtcd } = await import("./etcd/port.js");
      plane.etcd = await openEtcd(plane, options.etcd.port, undo);
      // clients of etcd's API read what is stored
      undo.add(plane.context.heartbeats.watch());
    }
    await Promise.all([
      plane.server.start(),
      bootstrap(createClient(plane.server.services, "system:apiserver", "kube-apiserver", { starting: true }), {
        environment,
        instead: brought.instead,
        nodes: options.nodePools ?? options.nodes ?? 3,
        metrics: common.runs("kubelet"),
        apiPort: port,
        clusterIPs: ranges.clusterIPs,
        clientCa: common.clients().pem,
        ownCa: common.signs ? common.credentials.certificates.ca.cert : "",
        first,
        corefile: defaultCorefile(DEFAULT_COREFILE),
        now: clock.now(),
      }),
    ]);
    await begin(plane, options.dnsPort ?? 0, undo, { progress, start: late?.start });
    if (options.publishNodePorts) await openNodePorts(plane, options.publishNodePorts, undo);
    if (options.publishIngress) {
      const { openIngress } = await import("./ingress/index.js");
      plane.ingress = await openIngress(plane, options.publishIngress, undo);
    }
    const connection = connectionOf(common, port);
    // the user's certificate may not match the address, but the server is in this process
    await importStartObjects(brought, { ...connection, url: connection.server, insecure: options.certificate !== undefined, proxy: false });
    const { revision } = store;
    const settle = async (): Promise<void> => {
      if (late) return;
      const idle = plane.context.activity.idle();
      await (first || brought.found.length > 0 ? idle : idleOrBusy(store, revision, idle));
    };
    // so that clients of a ready cluster find the default service account and schedulable nodes
    await settle();
    await saved;
    // history begins here, as in an API server that has just started
    if (first) await store.compact(store.revision);
    ready = true;
    beginEvents();
    const files = askedFiles({ kubeconfig: options.kubeconfig, state: folder });
    const placed: Placed[] = [];
    undo.add(() => forgetKubeconfig(connection.server));
    for (const file of files) placed.push(await writeKubeconfig(file, connection, folder));
    // a fork made now must have the Events as well
    await settle();
    await upgrade?.commit();
    const stop = async (): Promise<void> => {
      await plane.offspring.end();
      await undo.unwind();
    };
    return clusterOf(plane, { port, made: first, asked: files.at(0), context: placed.at(0), stop });
  } catch (error) {
    await undo.unwind();
    cleanUp?.();
    await upgrade?.rollBack().catch((failure) => onNotice(`the upgrade to Kubernetes ${options.kubernetesVersion} was not undone: ${failure.message}`));
    throw error;
  }
}

async function openNodePorts({ informers, pods, common }: ControlPlane, told: true | ((warning: string) => void), undo: ShutdownStack): Promise<void> {
  // without kubelets, no pod would answer
  if (!pods) return;
  const warn = told === true ? (line: string) => common.log.warn({}, line) : told;
  const published = publishNodePorts({ informers, connect: pods.serving.connect, bind: pods.bind, warn });
  undo.add(() => published.stop());
  await published.settled();
}

/** The chosen clock. Throws if the cluster's time was moved ahead of the machine's, because the machine's clock would take it back. */
async function clockOf(wanted: NonNullable<ClusterOptions["clock"]>, kept: ClockFile | undefined): Promise<Clock> {
  if (typeof wanted === "object") return wanted;
  const saved = (await kept?.read()) ?? 0;
  // a clock that was ahead continues from its last time, and is never behind the machine's
  if (wanted === "manual") return manualClock(Math.max(saved, Date.now()));
  if (wanted === "skipping") return skippingClock(Date.now() + Math.max((await kept?.ahead()) ?? 0, 0));
  if (saved > Date.now())
    throw new Error(
      `it is ${new Date(saved).toISOString()} in this cluster, which is later than here: its clock was moved ahead. Start it with the clock "manual" or "skipping" (--clock)`,
    );
  return steadyClock();
}
