/** Collects what the diagnosis knows of a cluster, for `mockube why` and `mockube check`. */

import path from "node:path";
import { BoundedMap } from "../../api/machinery/bounded-map.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { STORAGE_CLASSES } from "../../client/api.js";
import { UNKNOWN_KUBECONFIG } from "../../client/explanations/commands.js";
import { createJournal } from "../../client/explanations/journal.js";
import type { BuiltInObject, CheckContext } from "../../diagnosis/context.js";
import { SkipHistory } from "../../diagnosis/records/skip-history.js";
import { DataHistory } from "../../diagnosis/records/volumes/store.js";
import { matchesImage } from "../../runtimes/common/image-names.js";
import { lazyContainerEvidence } from "../evidence/container-evidence.js";
import { SimulatedImages } from "../evidence/simulated-images.js";
import { StoreHistory } from "../evidence/store-history.js";
import { listWarningEvents } from "../evidence/warning-events.js";
import { createWhy, type Why } from "../evidence/why.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ClusterEvidence, PlaneBasis, PlaneWith } from "../plane/types.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";
import { lazyVolumeFiles } from "../pods/volume-files.js";
import { isManualClock } from "../time/skipping/clock.js";
import { createReadyCheck, createWaitCheck } from "../waiting/conditions.js";
import { listUnrestoredClasses, listUnrestoredObjects } from "./unrestored-objects.js";

const MAX_JOBS_WITH_DELETED_PODS = 200;
const MAX_FORMER_ADDRESSES = 1000;
const MAX_FORMER_FAILURES = 5000;
const MAX_FAILED_CONNECTIONS = 20;

/** The records to which the API server reports each update. They exist before the rest of the evidence. */
export type UpdateRecords = Pick<CheckContext, "writeLoops" | "refusedUpdates">;

/** The parts of the control plane from which the evidence comes. */
interface EvidenceParts
  extends PlaneWith<"api" | "time" | "listeners">,
    Pick<CheckContext, "gateways" | "proxyRecord"> {
  readonly updateRecords: UpdateRecords;
  /** The pods are created after the evidence, to which they report. */
  getPods(): SimulatedPods | undefined;
}

export function createClusterEvidence({ config, storage }: PlaneBasis, parts: EvidenceParts): ClusterEvidence {
  const { log } = config;
  const { listeners, getPods } = parts;
  const { server, client, informers, faults } = parts.api;
  const { clock, startupGate } = parts.time;
  const { services } = server;

  const journal = createJournal(clock);
  const logFolder = path.join(storage.folder, "logs");
  const skipHistory = new SkipHistory({ folder: logFolder, informers, authorizer: services.authorizer, log });
  let builtInObjects: readonly BuiltInObject[] | undefined;
  let getKubeconfigFile = (): string => UNKNOWN_KUBECONFIG;
  const checkContext: CheckContext = {
    kinds: services.kinds,
    client,
    informers,
    journal,
    ...parts.updateRecords,
    skipHistory,
    dataHistory: new DataHistory({ folder: logFolder, informers, log, store: storage.store }),
    objectHistory: new StoreHistory(storage.store, () => clock.now()),
    volumeFiles: lazyVolumeFiles(() => getPods()?.volumeFiles),
    localPorts: {
      find: (uid) => getPods()?.mappedImages.findAllPorts(uid),
      refresh: async () => getPods()?.mappedImages.refreshPorts(),
    },
    proxyRecord: parts.proxyRecord,
    deletedPods: new BoundedMap(MAX_JOBS_WITH_DELETED_PODS),
    formerAddresses: new BoundedMap(MAX_FORMER_ADDRESSES),
    formerFailures: new BoundedMap(MAX_FORMER_FAILURES),
    workingRevisions: new Map(),
    caller: "javascript",
    kubeconfig() {
      if (launcherSettings(config.options).hasOwnTerminals) return "";
      // A full disk must not cost the report.
      return unlessThrows(() => getKubeconfigFile()) ?? UNKNOWN_KUBECONFIG;
    },
    gateways: parts.gateways,
    clusterDomain: config.clusterDomain,
    now: () => clock.now(),
    builtInObjects: () => {
      builtInObjects ??= listUnrestoredObjects(config, services.kinds);
      return [...builtInObjects, ...listUnrestoredClasses(config, informers.informer(STORAGE_CLASSES).list())];
    },
    hasManualClock: isManualClock(clock),
    readyVerdict: (kind, object) => createReadyCheck(kind, informers)(object),
    hadReadyStatus: (kind, object) => createWaitCheck(kind, "ready")(object) === true,
    logTail: (attempt, lines, isNewOnly) =>
      getPods()?.logTail(attempt, lines, Number.POSITIVE_INFINITY, isNewOnly) ?? "",
    ...lazyContainerEvidence(() => getPods()?.kubelet.containerAccess),
    faults,
    warningEvents: (namespace) => listWarningEvents(services, namespace),
    published: () => listeners,
    corefileError: () => listeners.dns?.corefileError(),
    clusterNames: () => ({
      state: listeners.dns?.clusterNames() ?? "served",
      isFromFile: config.options.dns?.corefile !== undefined,
    }),
    isMapped: (image) =>
      getPods()?.mappedImages.isMapped(image) || matchesImage(config.options.realImages ?? [], image),
    listImages: () => simulatedImages.list(),
    unusedMappings: () => getPods()?.mappedImages.listUnused() ?? [],
    unmatchedRealImages: () => config.realImages?.usage.findUnmatched(informers),
  };
  const simulatedImages: SimulatedImages = new SimulatedImages({
    options: config.options,
    informers,
    isMapped: checkContext.isMapped,
    skippedCommands: checkContext.skippedCommands,
    getPrograms: () => getPods()?.programs,
  });
  const createGatedWhy = (context: CheckContext, withLogs: boolean): Why => {
    const explain = createWhy(context, withLogs);
    return (...args) => startupGate.wait().then(() => explain(...args));
  };
  return {
    checkContext,
    simulatedImages,
    why: createGatedWhy(checkContext, true),
    whyFor: (reader, withLogs) => createGatedWhy({ ...checkContext, ...reader }, withLogs),
    useKubeconfig(getFile) {
      getKubeconfigFile = getFile;
    },
    pendingWaits: new Set(),
    failedConnections: new BoundedMap(MAX_FAILED_CONNECTIONS),
  };
}
