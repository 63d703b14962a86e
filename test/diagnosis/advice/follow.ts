/** Breaks a cluster, does what the advice says, and expects the cluster to recover. */

import { expect } from "vitest";
import type { Cluster, ClusterOptions, Finding } from "../../../cluster/index.js";
import type { Json } from "../../support/http.js";
import { hasTool } from "../../support/tools.js";
import { findLostMarkers, namesVolume, plantMarkers } from "../data/markers.js";
import { check, type Manifest, manifest, pod, script, startWithFullCommands } from "../support.js";
import { templatesOf } from "../templates.js";
import { RecipeReader } from "./recipes.js";
import { IN_NAMESPACE, type Step, shell, withoutFlags } from "./shell.js";

export { IN_NAMESPACE, type Step, shell };

export const canFollowAdvice = hasTool("kubectl") && process.platform !== "win32";

/** No fix may say what it will preserve. */
export const PROMISE = /\bkeeps? (its|their|the|your) (pods|claims|volumes|data|files)|\b(is|are|be) (kept|safe)\b/;

/** No fix may run kubectl delete on anything but pods, Jobs and Pending claims, or change a binding, a finalizer or an Ingress's status. */
export const FORBIDDEN_COMMAND =
  /(?<!=Pending'? --timeout=0 && )kubectl (delete (?!pod\/|job\/)|patch ingress[^`]*status|patch [^`]*(claimRef|finalizers))|--cascade/;

export interface Failure {
  readonly name: string;
  readonly options?: ClusterOptions;
  readonly breakWith: readonly Step[];
  readonly object: string;
  /** The namespace of an object that `isGone`. Default: `IN_NAMESPACE`. */
  readonly namespace?: string;
  /** The code of the object's finding, of any severity. Default: `NotReady`. `null` if only `why` reports the problem. */
  readonly code?: string | null;
  /** The kind of the finding's object. Default: the kind of `object`. */
  readonly findingKind?: string;
  /** Set if the object does not exist, so that the explanation is in the error of `why`. */
  readonly isGone?: true;
  /** Matches the first line of `why`, or that of the finding if it is no error. */
  readonly cause: RegExp;
  /** Matches the facts below that line. */
  readonly facts?: RegExp;
  /** The `advise` templates that `follow` carries out. Each is given whole, or by a part that no other one has. */
  readonly proves?: readonly string[];
  /** The object that has to work in the end. Default: `object`. */
  readonly workload?: string;
  /** Omitted if the report must not have a fix. */
  readonly follow?: readonly Step[];
}

export const advance =
  (seconds: number): Step =>
  async (cluster) =>
    cluster.time?.advance(seconds * 1000);
export const apply =
  (...objects: Manifest[]): Step =>
  (cluster) =>
    cluster.apply(objects, IN_NAMESPACE);
export const patch =
  (object: string, change: object): Step =>
  (cluster) =>
    cluster.patch(object, change, IN_NAMESPACE);
export const remove =
  (object: string): Step =>
  (cluster) =>
    cluster.delete(object, IN_NAMESPACE);

export const commandsOf = (fix: string): string[] => fix.split("`").filter((_, i) => i % 2 === 1);

export const stepsOf = (fix: string): string[] => fix.split("; then ");

/** Runs the command of the fix that starts with `prefix`. `value` replaces its placeholder. */
export const run =
  (prefix: string, value = ""): Step =>
  (cluster, fix) => {
    const command = commandsOf(fix).find((line) => withoutFlags(line).startsWith(prefix));
    if (!command) throw new Error(`no "${prefix}" in: ${fix}`);
    return shell(command.replace(/\b(IMAGE|VALUE|SIZE|NODE|PASSWORD|FILE)\b/g, value))(cluster, fix);
  };

/** Pastes each command of the fix in turn. */
export const runAll: Step = async (cluster, fix) => {
  for (const command of commandsOf(fix).filter((line) => !line.startsWith("mockube help")))
    await shell(command)(cluster, fix);
};

/** Runs a script in a pod, or in a pod of a workload, and expects it to succeed. */
export const inPod =
  (text: string, target = "pod/shop-0"): Step =>
  async (cluster) =>
    expect(await cluster.exec(target, ["sh", "-c", text], IN_NAMESPACE)).toMatchObject({ code: 0 });

/** Quotes the words of the fix that the next steps carry out. */
export const says =
  (words: string): Step =>
  async (_, fix) =>
    expect(withoutFlags(fix)).toContain(words);

export const FIX_TEMPLATES = templatesOf("advise");

export function findTemplate(words: string): string {
  const matches = FIX_TEMPLATES.includes(words) ? [words] : FIX_TEMPLATES.filter((text) => text.includes(words));
  if (matches.length !== 1) throw new Error(`"${words}" is part of ${matches.length} fixes: ${matches.join(" | ")}`);
  return matches[0];
}

const patternOf = (template: string): RegExp =>
  new RegExp(
    template
      .split(/\{\d\}/)
      .map((text) => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"))
      .join(".*"),
  );

/** Returns the parts of an explanation that the error for a missing object has. */
async function explainGone(
  cluster: Cluster,
  { object, namespace = IN_NAMESPACE.namespace }: Failure,
  language?: string,
) {
  const error = await cluster.why(object, { namespace, language }).catch((reason) => reason);
  expect(error.reason).toBe("NotFound");
  const text: string = error.message;
  return { text, object: { kind: "" }, causes: [{ fix: text.split("; fix: ")[1] }] };
}

const COMMAND_LINE = /(?<=^ +)(kubectl|mockube|echo|printf) .*/gm;

/** `mockube up` starts another cluster. */
function expectFlags(command: string): void {
  expect(command).not.toMatch(/(^|[|(&;] ?)(kubectl|helm|mockube (?!up )\S+ \S+)( (?!--kubeconfig \/)|$)/);
}

/** One step stays on its line. Of several steps, each command is alone on a line. */
function expectPrinted(text: string, { fix = "", steps }: Partial<Pick<Finding, "fix" | "steps">> = {}): void {
  if (!steps) return void expect(text).toContain(`fix: ${fix}`);
  expect(text.match(COMMAND_LINE) ?? []).toEqual(expect.arrayContaining(commandsOf(fix)));
  for (const step of steps) expect(text).toContain(step.text);
}

/** These commands only write objects. One with a placeholder, or after a deletion, cannot be tried as it is. */
const WRITES_OBJECT = /(^|\| )kubectl (patch|set|scale|annotate|label|create|rollout undo) (?!.*\b[A-Z]{4,}\b)[^|&]*$/;

/** Also tries the alternatives that the case does not follow. A later step may depend on an earlier one. */
async function expectAccepted(cluster: Cluster, fix: string): Promise<void> {
  const first = stepsOf(fix).find((step) => !step.includes("help protect-volumes")) ?? "";
  for (const command of commandsOf(first).filter((line) => WRITES_OBJECT.test(withoutFlags(line))))
    await shell(`${command} --dry-run=server`)(cluster, fix);
}

/** Judges by the API and by connections alone, because a fix that only hides a problem also satisfies the diagnosis. */
async function expectWorking(cluster: Cluster, target: string): Promise<void> {
  for (const type of ["deployments", "statefulsets"])
    for (const { metadata, spec, status } of (await cluster.list(type, IN_NAMESPACE)) as Json[])
      expect(status.readyReplicas ?? 0, `ready pods of ${metadata.name}`).toBe(spec.replicas);
  const { kind, spec, status }: Json = await cluster.get(target, IN_NAMESPACE);
  if (kind === "PersistentVolumeClaim") expect(status.phase).toBe("Bound");
  if (kind === "Job") expect(status.succeeded).toBeGreaterThan(0);
  if (kind === "Ingress") {
    const [url] = (await cluster.why(target, IN_NAMESPACE)).urls ?? [];
    expect((await fetch(url)).status).toBe(200);
  }
  if (kind !== "Service") return;
  await cluster.apply(pod("visitor", script("sleep 1d")), IN_NAMESPACE);
  await cluster.time?.advance(5000);
  const address = status.loadBalancer?.ingress?.[0].ip ?? spec.clusterIP;
  await inPod(`nc -z ${address} ${spec.ports[0].port}`, "pod/visitor")(cluster, "");
}

export async function followAdvice(failure: Failure): Promise<void> {
  const { options, breakWith, object, code = "NotReady", cause, facts, proves = [], follow } = failure;
  const cluster = await startWithFullCommands(options);
  const play = async (steps: readonly Step[], fix = "", text = ""): Promise<void> => {
    for (const step of steps) {
      await step(cluster, fix, text);
      await cluster.time?.advance(5000);
    }
  };
  const findings = async () => (await check(cluster, "within=0")).findings;
  await cluster.apply(manifest("v1", "Namespace", IN_NAMESPACE.namespace));
  await play([...breakWith, advance(60)]);

  const explain = (language?: string) =>
    failure.isGone ? explainGone(cluster, failure, language) : cluster.why(object, { ...IN_NAMESPACE, language });
  const explanation = await explain();
  const { text, causes } = explanation;
  const finding = (await findings()).find(
    (candidate) =>
      candidate.object.kind === (failure.findingKind ?? explanation.object.kind) && candidate.code === code,
  );
  expect(finding?.code ?? null, text).toBe(code);
  const [first, ...others] = (finding && finding.severity !== "error" ? finding.message : text).split("\n");
  expect(withoutFlags(first)).toMatch(cause);
  if (facts) expect(withoutFlags(others.join("\n"))).toMatch(facts);
  const fix = finding?.fix ?? causes?.[0].fix;
  if (!follow) return expect([finding?.hasFix ?? false, causes?.[0].fix], text).toEqual([false, undefined]);
  // `why` gives only one line to a finding about an add-on, whose fix is then in the report of `check`.
  const isElsewhere = finding !== undefined && finding.code === "DamagedAddon" && !text.includes("fix:");
  if (isElsewhere) expect(text).toContain(first);
  const printFix = async (language: string): Promise<string> =>
    isElsewhere
      ? ((await check(cluster, `within=0&language=${language}`)) as Json).text
      : (await explain(language)).text;
  const english = isElsewhere ? await printFix("en") : text;
  expectPrinted(english, finding ?? causes?.[0]);
  expect(fix).not.toMatch(PROMISE);
  expect(withoutFlags(fix ?? "")).not.toMatch(FORBIDDEN_COMMAND);
  for (const command of commandsOf(fix ?? "")) expectFlags(command);
  for (const words of proves) expect(fix).toMatch(patternOf(findTemplate(words)));
  const korean = await printFix("ko");
  for (const command of commandsOf(fix ?? "")) expect(korean).toContain(command);
  expect(korean.match(COMMAND_LINE)).toEqual(english.match(COMMAND_LINE));

  await expectAccepted(cluster, fix ?? "");

  const { namespace } = IN_NAMESPACE;
  const markers = /delete|replace|recreate|restart|again|roll back/.test(fix ?? "")
    ? await plantMarkers(cluster, namespace)
    : [];
  const protection = fix?.includes("help protect-volumes") ? [() => new RecipeReader(cluster).protect()] : [];
  await play([...protection, ...follow, advance(130)], fix, text);
  const lost = await findLostMarkers(cluster, namespace, markers);
  expect(
    lost.filter((marker) => !namesVolume(text, marker) && !fix?.includes("back up any data")),
    text,
  ).toEqual([]);
  expect((await findings()).filter((left) => left.severity === "error" || left.code === code)).toEqual([]);
  expect((await cluster.why(failure.workload ?? object, IN_NAMESPACE)).text).toMatch(
    /^\S+( \S+)? (is ready|has completed|has no running job)/m,
  );
  await expectWorking(cluster, failure.workload ?? object);
}
