/** Connects the simulated pods and the Gateways to a cluster's options and to the rest of its control plane. */

import path from "node:path";
import type { Informers } from "../../client/index.js";
import type { ImageInventory } from "../../containers/contract/index.js";
import type { ProxyRecord } from "../../diagnosis/records/proxy-record.js";
import { isPlaceholderSkip } from "../../kubelet/logs/skipped.js";
import { createUsageProvider, type UsageProvider, withDeclaredUsage } from "../../kubelet/metrics/usage.js";
import { DiskBudget } from "../../simulation/files/disk-budget.js";
import { REAL_OWNERS, SIMULATED_OWNERS } from "../../simulation/files/volume-owners.js";
import { createAssumptionHandler, isInHelmTest } from "../evidence/assumed-successes.js";
import { failingAssumptionsOf } from "../evidence/assumption-policy.js";
import { followPlaceholders } from "../evidence/follow-placeholders.js";
import { createInstalledIngress } from "../ingress/installed.js";
import { launcherSettings } from "../options/launcher-settings.js";
import { notify } from "../options/notify.js";
import type { SharedClusterConfig } from "../plane/config.js";
import type { ClusterComponents, ControlPlane, PlaneBasis, PlaneWith } from "../plane/types.js";
import { trackVolumeUse } from "../pod-files/missing-volumes.js";
import { describeUnsavedData } from "../pod-files/unsaved-data.js";
import { createSimulatedPods, type SimulatedPods } from "../pods/simulated-pods.js";
import { seededRandom } from "../randomness/random.js";
import { randomStream } from "../randomness/seeds.js";
import { flushInVolume } from "../state/flush.js";
import { VOLUME_FOLDERS } from "../state/pod-data.js";
import { servedResources } from "./controllers.js";

/** Service connections use a separate random sequence, so that they do not affect generated pod names. */
const PROXY_SEED = 0x70726f;

/** The informers and the pods are resolved lazily, because they are created after the API server, which serves the usage. */
export function createClusterUsage(
  { options }: SharedClusterConfig,
  getInformers: () => Informers,
  getPods: () => SimulatedPods | undefined,
): UsageProvider {
  const provider = createUsageProvider(
    options.pace,
    getInformers,
    options.enforceLimits ? (pod, name) => getPods()?.realRuntime?.measureUsage(pod, name) : undefined,
  );
  return withDeclaredUsage(provider, (uid, name) => getPods()?.kubelet.containerAccess.evidence(uid, name)?.run);
}

/** The parts of the control plane that the simulated pods use. */
interface SimulatedPodsParts extends PlaneWith<"api" | "time" | "evidence" | "listeners"> {
  readonly usage: UsageProvider;
  readonly gateways: ClusterComponents["gateways"];
  /** Returns the whole control plane, which is complete only after the pods are created. */
  getPlane(): ControlPlane;
}

export function createClusterPods(
  { config, start, storage, seeds }: PlaneBasis,
  parts: SimulatedPodsParts,
): SimulatedPods {
  const { options, serviceRanges } = config;
  const { store, folder } = storage;
  const { usage, listeners, getPlane } = parts;
  const { server, tokens, informers } = parts.api;
  const { clock, activity, startupGate } = parts.time;
  const { journal, skipHistory } = parts.evidence.checkContext;
  const { simulatedImages } = parts.evidence;
  const listImages = (): ImageInventory => simulatedImages.list();
  const { sharedDisk, kind } = launcherSettings(options);
  const failing = failingAssumptionsOf(options);
  const record = config.assumedSuccesses;
  const onAssumption = createAssumptionHandler({
    record,
    failing,
    reader: kind ? "kind" : "cli",
    informers,
    listImages,
  });
  const onPlaceholder = followPlaceholders(record.readyPlaceholders, informers);
  const volumeFolders = VOLUME_FOLDERS.map((name) => path.join(folder, name));
  return createSimulatedPods({
    clock,
    activity,
    journal,
    startupGate,
    onNotice: (notice) => notify(options, notice),
    onUnsavedData: (unsaved) => notify(options, `${describeUnsavedData([unsaved])} when its server was told to exit`),
    folder,
    flushFile: store.fsync ? (file) => flushInVolume(folder, file) : undefined,
    // A temporary folder has no disk that could be missing.
    volumeUse: storage.kind === "state-folder" ? trackVolumeUse(storage.volumesDir) : undefined,
    diskBudget: sharedDisk && new DiskBudget(sharedDisk, volumeFolders, () => clock.now()),
    isFolderLost: () => store.findLoss?.() !== undefined,
    createRealRuntime: config.realImages?.createRuntime,
    realImageUsage: config.realImages?.usage,
    volumeOwners: options.realImages?.length ? REAL_OWNERS : SIMULATED_OWNERS,
    serviceCidr: serviceRanges.clusterIPs,
    clusterDomain: config.clusterDomain,
    omitsKubeDns: config.environment === "none" || options.dnsPort === false,
    dns: () => listeners.dns,
    apiListener: () => listeners.apiServer,
    gateways: parts.gateways,
    findSubstituteServer: createInstalledIngress(getPlane),
    externalIP: config.environment === "local" ? "127.0.0.1" : undefined,
    access: {
      authenticator: server.authenticator,
      authorizer: server.services.authorizer,
      terminateTls: (connection, kubelet) => config.tlsTerminator().acceptInProcess(connection, kubelet),
    },
    informers: () => informers,
    issueToken: tokens.issueForPod,
    usage,
    random: seededRandom(seeds.names ^ PROXY_SEED),
    inheritedBudgets: start.kind === "fork" ? start.inheritedBudgets : undefined,
    randomStreams: randomStream(seeds, "containers"),
    pace: options.pace,
    images: options.images,
    programs: options.programs,
    strict: options.strict,
    savesExecChanges: launcherSettings(options).savesExecChanges,
    containerMode: options.containers,
    isOpaque: launcherSettings(options).isOpaque,
    isSecretUnknown: (namespace, name) =>
      options.placeholderSecrets === true && skipHistory.isSecretUnknown(namespace, name),
    assumptions: { listImages, onAssumption },
    needsResult: (pod) => failing !== "none" && isInHelmTest(informers, pod),
    onSkip(pod, container, skip) {
      simulatedImages.recheck(pod);
      if (!options.strict && isPlaceholderSkip(skip)) onPlaceholder(pod, container);
      // In strict mode, an unsimulated command fails instead of being skipped, so only "opaque" skips are recorded.
      if (!options.strict || skip.source === "opaque") skipHistory.record(pod, container, skip);
    },
    programMemory: options.programMemory,
    shortestStopMs: options.shortestStopMs,
    shortestUnreadyMs: config.isPaceChosen ? 0 : launcherSettings(options).defaultUnreadyMs,
  });
}

export function createGateways(
  { gatewayModule, options }: SharedClusterConfig,
  { api, time, lifecycle }: PlaneWith<"api" | "time" | "lifecycle">,
  record: ProxyRecord,
  getPods: () => SimulatedPods | undefined,
): ClusterComponents["gateways"] {
  if (!gatewayModule) return undefined;
  const gateways = new gatewayModule.Gateways({
    informers: api.informers,
    clock: time.clock,
    record,
    served: servedResources(api.server.services.kinds),
    extraClasses: options.gatewayClasses,
    connect: (...args) =>
      getPods()?.streamingRuntime.connect(...args) ?? Promise.reject(new Error("no kubelet runs in this cluster")),
  });
  lifecycle.shutdown.add(() => gateways.stop());
  return gateways;
}
