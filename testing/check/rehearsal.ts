/**
 * The second step: installs the old revision in a temporary cluster, upgrades it and restarts the pods. It records what
 * it sees after each step, and judges nothing.
 */
import { groupOf } from "../../api/kinds/kind.js";
import { PODS } from "../../client/api.js";
import { manualClock } from "../../client/clock/clock.js";
import type { Cluster } from "../../cluster/cluster.js";
import { startCluster } from "../../cluster/index.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
import { isHelmTest } from "../../diagnosis/objects/workloads.js";
import { raiseAppVersion } from "./app-version.js";
import type { RevisionChange } from "./applications/pruning.js";
import { AvailabilityWatch } from "./availability.js";
import { raiseVersion } from "./chart.js";
import { listChangedSecrets, listLiveSecrets } from "./configuration.js";
import { createFinding } from "./findings.js";
import { deleteReplaced, type Installer, install, runHelm, uninstall } from "./install.js";
import { isCustom, listForeignObjects } from "./needs.js";
import { planNodePools } from "./nodes.js";
import { Observer } from "./observer.js";
import type { Rehearsal, Step, StepOutcome, StepRecord } from "./record.js";
import { loadRecording } from "./recording/load.js";
import { rehearseOnRecording } from "./recording/rehearsal.js";
import { StandIns } from "./stand-ins.js";
import { describeStep } from "./steps.js";
import type { FileFinding, PathCheckOptions, PathRun, RenderedChart, RenderedRevision, RenderedUnit } from "./types.js";

interface Stage {
  readonly installer: Installer;
  readonly observer: Observer;
  onStep(name: string): void;
}

const DAY_MS = 86_400_000;
/** Just after a full hour, which keeps most CronJobs from starting. It is tomorrow, when a chart's new certificates are valid. */
const startTime = (): number => Math.ceil(Date.now() / DAY_MS) * DAY_MS + (13 * 60 + 1) * 60_000;

function startRehearsalCluster(
  revisions: readonly RenderedRevision[],
  given: PathCheckOptions["cluster"],
  standIns: StandIns,
): Promise<Cluster> {
  const objects = revisions.flatMap((revision) => revision.objects);
  const groups = new Set(listForeignObjects(objects).map(({ object }) => groupOf(object.apiVersion)));
  const options: LauncherOptions = {
    ...given,
    environment: given.environment ?? "local",
    nodePools: given.nodePools ?? (given.nodes === undefined ? planNodePools(objects) : undefined),
    certManager: given.certManager ?? groups.has("cert-manager.io"),
    gatewayApi: given.gatewayApi ?? groups.has("gateway.networking.k8s.io"),
    // What is unknown is listed as not checked.
    assumeSuccess: !given.failOnAssumption,
    outside: false,
    clock: manualClock(startTime()),
    seed: 1,
    shortestStopMs: SHORTEST_STOP_MS,
    requests: false,
    onNotice() {},
    [LAUNCHER_SETTINGS]: { isOpaque: standIns.feeds, isUnattended: true },
  };
  return startCluster(options);
}

const hasTests = ({ chart, objects }: RenderedRevision): boolean =>
  chart !== undefined && objects.some(({ object }) => isHelmTest(object));

async function restartPods(cluster: Cluster): Promise<[]> {
  for (const { metadata, status } of cluster.informers.informer(PODS).list()) {
    // A pod without a controller would not come back, and a Job would count the deletion as a failure.
    const isRestarted = status?.phase === "Running" && metadata.ownerReferences?.some(({ kind }) => kind !== "Job");
    if (isRestarted) await cluster.client.resource(PODS).delete(metadata.namespace ?? "", metadata.name ?? "");
  }
  await cluster.time.advance(SHORTEST_STOP_MS);
  return [];
}

async function runTests(installer: Installer, { chart, namespace, objects }: RenderedRevision): Promise<FileFinding[]> {
  const error = await runHelm(installer, ["test", `--namespace=${namespace}`, "--", chart?.release ?? ""]);
  if (error === undefined) return [];
  const tests = objects.filter(({ object }) => isHelmTest(object));
  const test = tests.find(({ object }) => error.includes(String(object.metadata.name))) ?? tests[0];
  const object = { kind: test.object.kind, namespace, name: String(test.object.metadata.name) };
  return [createFinding("Failed", object, `helm test: ${error}`, test)];
}

/** A failed test of the old revision is an observation, because that revision is installed nevertheless. */
async function installOld({ installer, observer }: Stage, old: RenderedRevision): Promise<StepOutcome> {
  const refusals = await (old.recording ? loadRecording(installer, old, old.recording) : install(installer, old));
  const installed = await observer.observe(installer.cluster, refusals);
  if (installed.refusals.length > 0 || !hasTests(old)) return installed;

  // The pods of these tests must not appear in later reports.
  await using fork = await installer.cluster.fork();
  observer.watch(fork);
  const tested = await observer.observe(fork, await runTests({ ...installer, cluster: fork }, old));
  return { ...installed, observations: [...installed.observations, ...tested.refusals, ...tested.observations] };
}

type RehearsedSteps = Pick<Rehearsal, "steps" | "inventories">;

async function runUninstall({ installer, observer, onStep }: Stage, change: RevisionChange): Promise<RehearsedSteps> {
  const step = { type: "uninstall" } as const;
  onStep(describeStep(step));
  const before = await observer.takeInventory(installer.cluster);
  const outcome = await observer.observe(installer.cluster, await uninstall(installer, change));
  if (outcome.refusals.length > 0) return { steps: [{ step, ...outcome, unmetNeeds: [] }] };
  const after = await observer.takeInventory(installer.cluster);
  // What has stayed behind is no application any more, so only the inventories say anything about it.
  return { steps: [{ step, ...outcome, observations: [], unmetNeeds: [] }], inventories: { before, after } };
}

async function runStep(
  { installer, observer, onStep }: Stage,
  step: Step,
  act: () => Promise<FileFinding[]>,
): Promise<StepRecord> {
  onStep(describeStep(step));
  const refusals = await act();
  return { step, ...(await observer.observe(installer.cluster, refusals)) };
}

async function runUpgrade(stage: Stage, current: RenderedRevision, old: RenderedRevision): Promise<StepRecord> {
  const { installer, observer } = stage;
  using watch = new AvailabilityWatch(installer.cluster.informers);
  const replaced = await deleteReplaced(installer, { old, current });
  const record = await runStep(stage, { type: "upgrade" }, () => install(installer, current, old));
  const staleVariables = await observer.listStaleVariables(installer.cluster);
  return { ...record, replaced, availability: watch.read(), staleVariables };
}

async function runSelfUpgrade(stage: Stage, current: RenderedRevision, chart: RenderedChart): Promise<StepRecord> {
  const { installer } = stage;
  const { informers } = installer.cluster;
  const version = await raiseVersion(chart);
  const appVersion = await raiseAppVersion(chart, current.objects);
  const secrets = listLiveSecrets(informers);
  using watch = new AvailabilityWatch(informers);
  const record = await runStep(stage, { type: "self-upgrade", version, appVersion }, () => install(installer, current));
  return { ...record, availability: watch.read(), changedSecrets: listChangedSecrets(informers, secrets, current) };
}

/** Argo CD renders a chart anew for each sync. */
async function runSync(stage: Stage, old: RenderedRevision, current: RenderedRevision): Promise<StepRecord> {
  const { installer } = stage;
  const { informers } = installer.cluster;
  const secrets = listLiveSecrets(informers);
  await deleteReplaced(installer, { old, current });
  const record = await runStep(stage, { type: "sync" }, () => install(installer, current, old));
  return { ...record, changedSecrets: listChangedSecrets(informers, secrets, old) };
}

async function runSteps(
  stage: Stage,
  current: RenderedRevision,
  old: RenderedRevision | undefined,
): Promise<RehearsedSteps> {
  const { installer, observer } = stage;
  const steps: StepRecord[] = [];
  const canGoOn = (): boolean =>
    steps.every(({ refusals, unreachableWebhook }) => refusals.length === 0 && !unreachableWebhook);

  const before = old && (await observer.takeInventory(installer.cluster));
  if (old) steps.push(await runUpgrade(stage, current, old));
  else steps.push(await runStep(stage, { type: "install" }, () => install(installer, current)));
  const inventories =
    before && canGoOn() ? { before, after: await observer.takeInventory(installer.cluster) } : undefined;
  if (canGoOn() && current.chart) steps.push(await runSelfUpgrade(stage, current, current.chart));
  if (canGoOn() && current.repeated)
    steps.push(await runSync(stage, current, { ...current, objects: current.repeated }));
  if (canGoOn() && (old || current.chart || current.repeated))
    steps.push(await runStep(stage, { type: "restart" }, () => restartPods(installer.cluster)));
  if (canGoOn() && hasTests(current))
    steps.push(await runStep(stage, { type: "test" }, () => runTests(installer, current)));
  return { steps, inventories };
}

async function rehearseOnce(
  { scratch, options }: PathRun,
  { path, current, old, isRemoved, movedObjects = new Map() }: RenderedUnit & { readonly current: RenderedRevision },
): Promise<Rehearsal> {
  const revisions = old ? [current, old] : [current];
  const standIns = new StandIns(old?.recording);
  await using cluster = await startRehearsalCluster(revisions.toReversed(), options.cluster, standIns);
  // Unless the user has named a platform, its classes are only stand-ins, which must not refuse anything.
  for (const { metadata } of options.cluster.environment ? [] : await cluster.list("storageclasses"))
    await cluster.patch(`storageclass/${metadata.name}`, { allowVolumeExpansion: true });

  const observer = new Observer(revisions, standIns, options, path);
  observer.watch(cluster);
  const stage: Stage = {
    installer: { cluster, standIns, scratch, timeoutMs: options.timeoutMs, file: path, movedObjects },
    observer,
    onStep: (name) => options.onProgress(`${path}: ${name} …`),
  };
  if (old) stage.onStep(`installing ${options.against}`);
  const baseline = old && (await installOld(stage, old));
  if (baseline?.refusals.length) return { baseline, steps: [], withoutSchema: [] };
  const progress = old && isRemoved ? await runUninstall(stage, { old, current }) : await runSteps(stage, current, old);
  return {
    ...progress,
    baseline,
    withoutSchema: current.objects.filter((item) => isCustom(item) && standIns.hasCrdFor(item)),
  };
}

export function rehearse(
  run: PathRun,
  unit: RenderedUnit & { readonly current: RenderedRevision },
): Promise<Rehearsal> {
  const { old } = unit;
  if (!old?.recording) return rehearseOnce(run, unit);
  return rehearseOnRecording(run, unit, { ...old, recording: old.recording }, rehearseOnce);
}
