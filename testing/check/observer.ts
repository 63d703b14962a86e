/** Asks the diagnosis about a rehearsal's cluster, and keeps with each finding the facts that the judge needs. */
import { JOBS, PODS, REPLICA_SETS } from "../../client/api.js";
import { inEnglish, type Phrase, verbatim } from "../../client/explanations/phrase.js";
import { type Cluster, clusterInspectors } from "../../cluster/cluster.js";
import type { CheckOptions } from "../../cluster/methods/check.js";
import { collectFindings } from "../../diagnosis/check/index.js";
import { maskValuesOf } from "../../diagnosis/containers/secret-masking.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { completeFinding } from "../../diagnosis/evidence/log-excerpt.js";
import { type Finding, keyOfObject, type RawFinding } from "../../diagnosis/findings/finding.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { listStaleVariables } from "./configuration.js";
import { createLocator, findMentioned } from "./findings.js";
import { GeneratedNames } from "./generated-names.js";
import { takeInventory } from "./inventory.js";
import { indexOf } from "./needs.js";
import { causeOf, withoutCommands } from "./phrases.js";
import type { Inventory, ObservedFinding, StaleVariables, StepOutcome } from "./record.js";
import { listProvisionerNeeds, type StandIns } from "./stand-ins.js";
import type { FileFinding, PathCheckOptions, RenderedRevision } from "./types.js";

/** Source: the error of the API server's webhook client. */
const UNREACHABLE_WEBHOOK = /failed calling webhook "([^"]*)".*network is unreachable/;

const isBase64 = (text: string): boolean => Buffer.from(text, "base64").toString("base64") === text;

/** A command that has to stay names no real kubeconfig, so it cannot reach the user's cluster. */
const wordLeniently = (phrase: Phrase): string => inEnglish(withoutCommands(phrase) ?? phrase);

/** Leaves out the facts and the fix that consist of commands for the temporary cluster. */
function wordFinding(context: CheckContext, raw: RawFinding): Finding {
  const translate = (phrase: Phrase): string =>
    phrase === raw.message ? wordLeniently(phrase) : inEnglish(withoutCommands(phrase) ?? verbatim(""));
  const finding = completeFinding(context, raw, translate);
  const message = finding.message.split("\n").filter(Boolean).join("\n");
  return finding.fix ? { ...finding, message } : { ...finding, message, hasFix: false, steps: undefined };
}

/** The cluster lacks a Secret that it has refused, so the errors of Helm and kubectl are masked with the definitions. */
function listSecrets({ objects }: RenderedRevision): ConfigObject[] {
  const secrets = objects.filter(({ object }) => object.kind === "Secret");
  return secrets.map(({ object }) => {
    const { data, stringData }: Record<string, unknown> = { ...object };
    // A value in `data` may not be in base64 at all, so it is masked as it is written too.
    const written = [data, stringData].flatMap((values) => Object.values(values ?? {})).map(String);
    const encoded = written.flatMap((value) => [
      Buffer.from(value).toString("base64"),
      ...(isBase64(value) ? [value] : []),
    ]);
    return { metadata: object.metadata, data: Object.fromEntries(encoded.entries()) };
  });
}

export class Observer {
  private readonly secrets: readonly ConfigObject[];
  private readonly names: GeneratedNames;
  private readonly locate: ReturnType<typeof createLocator>;

  /** `revisions` begins with the new one. `file` is for a finding whose object has no definition. */
  constructor(
    private readonly revisions: readonly RenderedRevision[],
    private readonly standIns: StandIns,
    private readonly options: Pick<PathCheckOptions, "timeoutMs" | "minUptimeMs" | "cluster">,
    private readonly file: string,
  ) {
    this.names = new GeneratedNames(revisions.flatMap(({ objects }) => objects.map(({ object }) => object)));
    this.secrets = revisions.flatMap(listSecrets);
    this.locate = createLocator(...revisions.map(indexOf));
  }

  /** Call this before anything is installed, because a finding can name a pod that is gone. */
  watch({ informers }: Cluster): void {
    for (const informer of [informers.informer(PODS), informers.informer(REPLICA_SETS), informers.informer(JOBS)])
      informer.handle({ add: (object) => this.names.add(object), update: (_, object) => this.names.add(object) });
  }

  /** Waits for rollouts, unless something was refused. */
  async observe(cluster: Cluster, refused: readonly FileFinding[]): Promise<StepOutcome> {
    const { timeoutMs, minUptimeMs } = refused.length > 0 ? { timeoutMs: 0, minUptimeMs: 0 } : this.options;
    const context = await this.inspect(cluster, { timeoutMs, minUptimeMs });
    const collected = await collectFindings(context, wordLeniently, { minUptimeMs: timeoutMs > 0 ? minUptimeMs : 0 });

    const refusals = refused.map((finding) => ({
      finding: { ...finding, message: maskValuesOf(this.secrets, finding.message) },
      key: this.keyOf(finding, verbatim(finding.message)),
    }));
    const observations = collected.findings.map((raw) => this.describe(collected.context, raw));
    const webhooks = [...refusals, ...observations].map(({ finding }) => UNREACHABLE_WEBHOOK.exec(finding.message));
    return {
      refusals,
      observations,
      unmetNeeds: this.standIns.listUnmet(),
      workloads: collected.workloads,
      unreachableWebhook: webhooks.find(Boolean)?.[1],
    };
  }

  async takeInventory(cluster: Cluster): Promise<Inventory> {
    return takeInventory(await this.inspect(cluster, { timeoutMs: 0 }), this.revisions, this.standIns.has);
  }

  async listStaleVariables(cluster: Cluster): Promise<StaleVariables[]> {
    return listStaleVariables(await this.inspect(cluster, { timeoutMs: 0 }), this.standIns);
  }

  private async inspect(cluster: Cluster, options: CheckOptions): Promise<CheckContext> {
    const inspector = clusterInspectors.get(cluster);
    if (!inspector) throw new Error("a rehearsal's cluster must run in this thread");
    const rehearsal = { isStandInClass: (name: string) => this.isStandInClass(name) };
    return { ...(await inspector(options)), caller: "cli", rehearsal };
  }

  /** Whether the class of the user's cluster may have another driver than that of the rehearsal. */
  private isStandInClass(name: string): boolean {
    const storageClass = { kind: "StorageClass", name };
    const definition = this.locate(storageClass);
    if (definition) return listProvisionerNeeds({ namespace: "", objects: [definition] }).length > 0;
    return name !== "" && (this.standIns.has(storageClass) || !this.options.cluster.environment);
  }

  private describe(context: CheckContext, raw: RawFinding): ObservedFinding {
    const { object, subject, refusedFields } = raw;
    const finding = wordFinding(context, raw);
    const definition = this.locate(object) ?? findMentioned(finding.message, this.revisions[0].objects);
    return {
      finding: { ...finding, file: definition?.file ?? this.file, line: definition?.line },
      key: this.keyOf(finding, raw.message, raw.failedContainer?.container ?? raw.skippedIn),
      isOfStandIn: this.standIns.has(object),
      subject,
      isSubjectInvented: subject !== undefined && this.standIns.wasInvented(subject),
      refusedFields,
      claims: raw.concerns?.filter(({ kind }) => kind === "PersistentVolumeClaim"),
    };
  }

  private keyOf({ code, object, field }: Finding, cause: Phrase, container = ""): string {
    const { stabilize } = this.names;
    const workload = keyOfObject({ ...object, name: stabilize(object.name) });
    return JSON.stringify([code, workload, field, container, causeOf(cause, stabilize)]);
  }
}
