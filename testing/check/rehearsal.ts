/** Rehearses one unit in a temporary cluster: installs the old revision, upgrades it, restarts the pods, and checks each step. */
import { groupOf } from "../../api/kinds/kind.js";
import { getRelease } from "../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { PODS } from "../../client/api.js";
import { manualClock } from "../../client/clock/clock.js";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { Cluster } from "../../cluster/cluster.js";
import { startCluster } from "../../cluster/index.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
import type { CheckReport } from "../../diagnosis/check/index.js";
import { type Finding, formatList, formatTarget, keyOfObject, NOT_RUN } from "../../diagnosis/findings/finding.js";
import { isHelmTest } from "../../diagnosis/objects/workloads.js";
import { raiseVersion } from "./chart.js";
import {
  createFinding,
  createLocator,
  excuseInherited,
  findMentioned,
  identityOf,
  raiseSeverity,
  SELF_UPGRADE,
  withoutCommands,
  withoutRepetitions,
  withPathAdvice,
} from "./findings.js";
import { type Installer, install, listReplaced, runHelm } from "./install.js";
import {
  createContradictionFinder,
  indexOf,
  isCustom,
  listExpansionNeeds,
  listForeignObjects,
  listNeeds,
  type NamedNeed,
  nameOf,
  typeOf,
} from "./needs.js";
import { listNodeNeeds, planNodePools } from "./nodes.js";
import { listProvisionerNeeds, StandIns } from "./stand-ins.js";
import {
  type FileFinding,
  NoVerdictError,
  type PathCheckOptions,
  type PathReport,
  type RenderedRevision,
} from "./types.js";

const UNREACHABLE_WEBHOOK = /failed calling webhook ("[^"]*").*network is unreachable/;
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
    [LAUNCHER_SETTINGS]: { isOpaque: standIns.feeds },
  };
  return startCluster(options);
}

class Rehearsal {
  private readonly findings = new Map<string, FileFinding>();
  private readonly oldErrors = new Set<string>();
  private readonly locate: ReturnType<typeof createLocator>;

  constructor(
    private readonly installer: Installer,
    private readonly current: RenderedRevision,
    private readonly old: RenderedRevision | undefined,
    private readonly options: PathCheckOptions,
    private readonly report: PathReport,
  ) {
    this.locate = createLocator(indexOf(current), old ? indexOf(old) : new Map());
  }

  async run(): Promise<void> {
    const { current, old, options, report } = this;
    if (old) await this.installOld(old);
    const replaced = old ? listReplaced(current, old).map((item) => formatTarget(nameOf(item, old))) : [];
    if (replaced.length > 0) report.steps.push(`replaced ${formatList(replaced)}`);
    let isInstalled = await this.step(old ? "upgraded" : "installed", () => install(this.installer, current, old));
    this.add(this.judgeNeeds(current, old), "");
    if (isInstalled && current.chart) {
      const version = await raiseVersion(current.chart);
      isInstalled = await this.step(`${SELF_UPGRADE} as ${version}`, () => install(this.installer, current));
    }
    if (isInstalled && (old || current.chart)) await this.step("restarted the pods", () => this.restartPods());
    if (isInstalled && hasTests(current))
      await this.step("ran the Helm tests", () => this.runTests(this.installer, current));

    const all = [...this.findings.values()].map((finding) =>
      excuseInherited(finding, this.oldErrors, options.against ?? ""),
    );
    const kinds = getBuiltInKinds(getRelease(options.cluster.kubernetesVersion, options.cluster.featureGates));
    for (const finding of all)
      if (finding.code !== "HelmTestNotRun") report.findings.push(withPathAdvice(finding, kinds));
    this.listNeeds();
    this.listUnchecked(all);
  }

  private async installOld(old: RenderedRevision): Promise<void> {
    const { installer, options, report } = this;
    options.onProgress(`${report.path}: installing ${options.against}`);
    const [refusal] = await install(installer, old);
    if (refusal)
      throw new NoVerdictError(
        `${options.against} does not install: ${refusal.file}: ${refusal.message}\nChoose another revision, or leave --against out to check only the new one`,
      );
    const found = [...(await this.check(installer.cluster)), ...this.judgeNeeds(old)];
    if (hasTests(old)) {
      // The pods of these tests must not appear in later reports.
      await using fork = await installer.cluster.fork();
      found.push(...(await this.runTests({ ...installer, cluster: fork }, old)), ...(await this.check(fork)));
    }
    for (const finding of found) if (finding.severity === "error") this.oldErrors.add(identityOf(finding));
    report.steps.push(`installed ${options.against}`);
  }

  /** Returns whether nothing was refused. */
  private async step(name: string, act: () => Promise<FileFinding[]>): Promise<boolean> {
    const { report, options } = this;
    options.onProgress(`${report.path}: ${[...report.steps, name].join(", ")} …`);
    const refusals = await act();
    const found = await this.check(this.installer.cluster, refusals.length > 0);
    const webhook = [...refusals, ...found].map(({ message }) => UNREACHABLE_WEBHOOK.exec(message)?.[1]).find(Boolean);
    if (webhook)
      throw new NoVerdictError(
        `the webhook ${webhook} is outside the cluster, which dials nothing. Leave it out of the check`,
      );
    const isFirst = name === "installed" || name === "upgraded";
    this.add(withoutRepetitions(refusals, found), isFirst ? "" : `this appeared at the step "${name}"`);
    report.steps.push(refusals.length > 0 ? `${name} (failed)` : name);
    return refusals.length === 0;
  }

  private add(findings: readonly FileFinding[], fact: string): void {
    for (const finding of findings) {
      const known = this.findings.get(identityOf(finding));
      if (known && (known.severity === "error" || finding.severity !== "error")) continue;
      const hasFact = fact && finding.severity !== "note";
      this.findings.set(
        identityOf(finding),
        hasFact ? { ...finding, message: `${finding.message}\n${fact}` } : finding,
      );
    }
  }

  private async check(cluster: Cluster, hasFailed = false): Promise<FileFinding[]> {
    const { timeoutMs, minUptimeMs } = this.options;
    const kubeconfig = cluster.kubeconfigFile;
    const query = new URLSearchParams({
      kubeconfig,
      within: `${hasFailed ? 0 : timeoutMs}ms`,
      minUptime: `${minUptimeMs}ms`,
    });
    // Through the control API, the advice is worded for the command line.
    const api = await connect(kubeconfig, true);
    const { findings, workloads }: CheckReport = await requireSuccess(api.request("POST", `/mockube/check?${query}`));
    this.report.workloads = workloads;
    return findings.flatMap((finding) => {
      const item = this.locate(finding.object) ?? findMentioned(finding.message, this.current.objects);
      if (this.isAboutStandIn(finding)) return [];
      const { file, line } = item ?? { file: this.installer.file, line: undefined };
      return { ...raiseSeverity(withoutCommands(finding, kubeconfig)), file, line };
    });
  }

  private isAboutStandIn({ code, object, message }: Finding): boolean {
    const { standIns } = this.installer;
    if (standIns.has(object) || code === "HelmReleasePending") return true;
    if (code === "StaleSecret")
      return standIns.wasInvented({ ...object, kind: "Secret", name: /^Secret (\S+)/.exec(message)?.[1] ?? "" });
    // A Service has no stand-in, so `judgeNeeds` decides whether a missing one is a mistake.
    return code === "UnknownIngressBackend" && /does not exist/.test(message.split("\n", 1)[0]);
  }

  private judgeNeeds(revision: RenderedRevision, old?: RenderedRevision): FileFinding[] {
    const findContradiction = createContradictionFinder(revision, old);
    return this.installer.standIns.listUnmet().flatMap((need): FileFinding[] => {
      const contradiction = findContradiction(need);
      const message = `${need.kind} ${need.name} is not defined${contradiction ? `: ${contradiction}` : ""}`;
      const finding = createFinding("UndefinedObject", need.user, message, this.locate(need.user) ?? need);
      if (contradiction) return [finding];
      return need.kind === "PersistentVolumeClaim" ? [{ ...finding, severity: "warning" }] : [];
    });
  }

  private async restartPods(): Promise<[]> {
    const { cluster } = this.installer;
    const pods = cluster.informers.informer(PODS).list();
    for (const { metadata, status } of pods) {
      // A pod without a controller would not come back, and a Job would count the deletion as a failure.
      const isRestarted = status?.phase === "Running" && metadata.ownerReferences?.some(({ kind }) => kind !== "Job");
      if (isRestarted) await cluster.client.resource(PODS).delete(metadata.namespace ?? "", metadata.name ?? "");
    }
    await cluster.time.advance(SHORTEST_STOP_MS);
    return [];
  }

  private async runTests(
    installer: Installer,
    { chart, namespace, objects }: RenderedRevision,
  ): Promise<FileFinding[]> {
    const error = await runHelm(installer, ["test", `--namespace=${namespace}`, "--", chart?.release ?? ""]);
    if (error === undefined) return [];
    const tests = objects.filter(({ object }) => isHelmTest(object));
    const test = tests.find(({ object }) => error.includes(String(object.metadata.name))) ?? tests[0];
    const object = { kind: test.object.kind, namespace, name: String(test.object.metadata.name) };
    return [createFinding("Failed", object, `helm test: ${error}`, test)];
  }

  private listNeeds(): void {
    const { current, old, report, installer } = this;
    const ofRevision = (revision: RenderedRevision, named: readonly NamedNeed[]) => [
      ...named.map(({ user, isOptional, ...need }) => need),
      ...listForeignObjects(revision.objects).map((item) => ({
        kind: "CustomResourceDefinition",
        name: `for ${typeOf(item)}`,
        file: item.file,
      })),
      ...listProvisionerNeeds(revision),
      ...listNodeNeeds(revision.objects),
    ];
    const known = old && new Set(ofRevision(old, listNeeds(old)).map(keyOfObject));
    const findContradiction = createContradictionFinder(current, old);
    const named = installer.standIns.listUnmet().filter((need) => !findContradiction(need));
    if (old) report.needs.push(...listExpansionNeeds(current, old));
    report.needs.push(
      ...ofRevision(current, named).map((need) => ({ ...need, isNew: known && !known.has(keyOfObject(need)) })),
    );
  }

  private listUnchecked(findings: readonly FileFinding[]): void {
    const { current, report, installer } = this;
    const withoutSchema = current.objects.filter((item) => isCustom(item) && installer.standIns.hasCrdFor(item));
    for (const [type, items] of Map.groupBy(withoutSchema, typeOf))
      report.notChecked.push({ what: `${items.length} of kind ${type}`, file: items[0].file });
    report.objects = current.objects.length - withoutSchema.length;
    for (const { code, object, message, file } of findings)
      if (code === "HelmTestNotRun")
        report.notChecked.push({ what: `${formatTarget(object)}: ${message.split("\n", 1)[0]}`, file });
    const skipped = findings.filter(({ code }) => code === NOT_RUN).map(({ object }) => formatTarget(object));
    if (skipped.length > 0) report.notChecked.push({ what: `the programs of ${formatList(skipped)}` });
    const { valuesFiles, helmFlags } = this.options;
    if (current.chart) report.notChecked.push({ what: "other values than the chart's own and those of your flags" });
    else if (valuesFiles.length + helmFlags.length > 0)
      report.notChecked.push({ what: "the flags for Helm, because this is no chart" });
  }
}

const hasTests = ({ chart, objects }: RenderedRevision): boolean =>
  chart !== undefined && objects.some(({ object }) => isHelmTest(object));

/** Adds the steps, the findings and the needs to `report`. */
export async function rehearse(
  current: RenderedRevision,
  old: RenderedRevision | undefined,
  {
    scratch,
    options,
    report,
  }: { readonly scratch: string; readonly options: PathCheckOptions; readonly report: PathReport },
): Promise<void> {
  const standIns = new StandIns();
  await using cluster = await startRehearsalCluster(old ? [old, current] : [current], options.cluster, standIns);
  // Unless the user has named a platform, its classes are only stand-ins, which must not refuse anything.
  for (const { metadata } of options.cluster.environment ? [] : await cluster.list("storageclasses"))
    await cluster.patch(`storageclass/${metadata.name}`, { allowVolumeExpansion: true });
  const installer = { cluster, standIns, scratch, timeoutMs: options.timeoutMs, file: report.path };
  await new Rehearsal(installer, current, old, options, report).run();
}
