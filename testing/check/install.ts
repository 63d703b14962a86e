/** Installs a revision with Helm or kubectl, and drives the cluster's clock while Helm waits for a hook. */
import { mkdtemp, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { groupOf } from "../../api/kinds/kind.js";
import { stringifyLossless } from "../../api/machinery/exact.js";
import { JOBS, PODS } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { withoutDumps } from "../../client/helpers/error-text.js";
import type { Cluster } from "../../cluster/cluster.js";
import { isNamespaceOrCrd } from "../../cluster/manifests/dependencies.js";
import { sortByInstallOrder } from "../../cluster/manifests/order.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { helmHooksOf } from "../../diagnosis/objects/workloads.js";
import { planUpgrade } from "./applications/plan.js";
import type { RevisionChange } from "./applications/pruning.js";
import { createFinding, findMentioned } from "./findings.js";
import { indexOf, nameOf } from "./needs.js";
import { runProgram } from "./programs.js";
import { needsServerSideApply } from "./server-side.js";
import type { StandIns } from "./stand-ins.js";
import type { DefinedObject, FileFinding, RenderedChart, RenderedRevision } from "./types.js";

export interface Installer {
  readonly cluster: Cluster;
  readonly standIns: StandIns;
  readonly scratch: string;
  readonly timeoutMs: number;
  /** The keys of the objects that another unit has taken over. */
  readonly movedObjects: ReadonlyMap<string, unknown>;
  /** The unit's path, for an error that names no object. */
  readonly file: string;
}

/** How long controllers and hooks get to create an object, before it gets a stand-in. */
const CREATION_MS = 5000;
/** A finished Job outlasts one step whatever its TTL, so that Helm sees it succeed. */
const HOOK_STEP_MS = SHORTEST_STOP_MS - 50;
const POLL_MS = 10;

function isHookPending({ informers }: Cluster): boolean {
  const hooks = [...informers.informer(JOBS).list(), ...informers.informer(PODS).list()].filter(
    (object) => helmHooksOf(object).length > 0 && !object.metadata.ownerReferences,
  );
  return hooks.some(({ metadata, status }) => {
    const isOver =
      /Succeeded|Failed/.test(status?.phase ?? "") ||
      status?.conditions?.some(({ type }: { type: string }) => /^(Complete|Failed)$/.test(type));
    return metadata.deletionTimestamp || !isOver;
  });
}

/** Returns Helm's error, if any. The clock moves only for hooks, so the speed of this machine decides nothing. */
export async function runHelm(
  { cluster, standIns, scratch, timeoutMs }: Installer,
  args: readonly string[],
): Promise<string | undefined> {
  const giveUp = new AbortController();
  let hasEnded = false;
  const helm = runProgram(scratch, ["helm", ...args], { kubeconfig: cluster.kubeconfigFile, signal: giveUp.signal });
  const ended = Promise.allSettled([helm]).then(() => {
    hasEnded = true;
  });
  for (let waitedMs = 0; !hasEnded;) {
    await cluster.settle();
    if (!isHookPending(cluster) || giveUp.signal.aborted) {
      await Promise.race([ended, sleep(POLL_MS)]);
      continue;
    }
    await cluster.time.advance(HOOK_STEP_MS);
    waitedMs += HOOK_STEP_MS;
    if (waitedMs === CREATION_MS) await standIns.complete(cluster);
    if (waitedMs > Math.max(timeoutMs, 2 * CREATION_MS)) giveUp.abort();
  }
  const { isSuccess, error } = await helm;
  if (giveUp.signal.aborted) return "a hook did not finish in time";
  return isSuccess ? undefined : withoutDumps(error).replace(/^Error: /, "");
}

async function installChart(
  installer: Installer,
  revision: RenderedRevision,
  { release, folder, flags }: RenderedChart,
) {
  const error = await runHelm(installer, ["upgrade", "--install", ...flags, "--", release, folder]);
  if (error === undefined) return [];
  const item = findMentioned(error, revision.objects);
  const object = item ? nameOf(item, revision) : { kind: "", name: "" };
  return [createFinding("HelmReleaseFailed", object, `helm: ${error}`, item ?? installer)];
}

/** kubectl begins each error on a new line, and repeats the whole patch and the file's name in it. */
function explainRefusals(
  error: string,
  items: readonly DefinedObject[],
  revision: RenderedRevision,
  file: string,
): FileFinding[] {
  return error.split(/\n(?=Error|error|The |resource mapping|unable to|\[)/).map((text) => {
    const index = items.length === 1 ? 0 : Number(/object-(\d+)\.json/.exec(text)?.[1]);
    const item = items[index] ?? findMentioned(text, items);
    const message = text
      .replace(/resource mapping not found .*?(?=no matches)|\nensure CRDs are installed first/g, "")
      .replace(/error when applying patch:.*?\nfor: /s, "")
      .replace(
        /^(Error from server( \(\w+\))?|error): |(error (when \w+|validating) )?"[^"]*object-\d+\.json":? ?/g,
        "",
      );
    return createFinding(
      "InvalidManifest",
      item ? nameOf(item, revision) : { kind: "", name: "" },
      withoutDumps(message),
      item ?? { file },
    );
  });
}

async function runKubectlApply(
  { cluster, scratch, file }: Installer,
  revision: RenderedRevision,
  items: readonly DefinedObject[],
  flags: readonly string[] = [],
): Promise<FileFinding[]> {
  if (items.length === 0) return [];
  const folder = await mkdtemp(path.join(scratch, "apply-"));
  for (const [i, item] of items.entries()) {
    const written = item.written ?? item.object;
    const object = { ...written, metadata: { ...written.metadata, namespace: nameOf(item, revision).namespace } };
    await writeFile(path.join(folder, `object-${String(i).padStart(6, "0")}.json`), stringifyLossless(object));
  }
  const command = ["kubectl", "apply", ...flags, "--filename", folder];
  const { isSuccess, error } = await runProgram(scratch, command, { kubeconfig: cluster.kubeconfigFile });
  return isSuccess ? [] : explainRefusals(error, items, revision, file);
}

/** An object that has shrunk stays with server-side apply, because the other would not remove its old fields. */
function selectServerSide(
  revision: RenderedRevision,
  old: RenderedRevision | undefined,
): Set<DefinedObject | undefined> {
  const current = indexOf(revision);
  const selected = new Set<DefinedObject | undefined>();
  for (const each of old ? [old, revision] : [revision])
    for (const [key, item] of indexOf(each))
      if (needsServerSideApply(item, nameOf(item, each).namespace)) selected.add(current.get(key));
  return selected;
}

async function applyNamed(
  installer: Installer,
  revision: RenderedRevision,
  old: RenderedRevision | undefined,
  items: readonly DefinedObject[],
  flags: readonly string[] = [],
): Promise<FileFinding[]> {
  if (items.length === 0) return [];
  const serverSide = selectServerSide(revision, old);
  const { large = [], small = [] } = Object.groupBy(items, (item) => (serverSide.has(item) ? "large" : "small"));
  const refusals = await runKubectlApply(installer, revision, large, [...flags, "--server-side", "--force-conflicts"]);
  return [...refusals, ...(await runKubectlApply(installer, revision, small, flags))];
}

async function applyManifests(
  installer: Installer,
  revision: RenderedRevision,
  old: RenderedRevision | undefined,
): Promise<FileFinding[]> {
  const { cluster, standIns } = installer;
  const { namespace } = revision;
  const refusals: FileFinding[] = [];
  const applyDirectly = async (item: DefinedObject): Promise<unknown> =>
    cluster
      .apply(item.written ?? item.object, { namespace })
      .catch(({ message }: Error) =>
        refusals.push(createFinding("InvalidManifest", nameOf(item, revision), message, item)),
      );
  // kubectl would not wait for these, and a large CRD does not fit into its annotation.
  for (const item of revision.objects) if (isNamespaceOrCrd(item.object)) await applyDirectly(item);
  await standIns.prepare(cluster, revision);

  const others = sortByInstallOrder(revision.objects.filter(({ object }) => !isNamespaceOrCrd(object)));
  const named = others.filter(({ object }) => object.metadata.name);
  refusals.push(...(await applyNamed(installer, revision, old, named)));
  for (const item of others) if (!item.object.metadata.name) await applyDirectly(item);
  return refusals;
}

/** A claim goes only after its pods, so no deletion is awaited on its own. */
async function deleteAll(cluster: Cluster, items: readonly DefinedObject[], revision: RenderedRevision): Promise<void> {
  for (const item of items) {
    const { kind, namespace, name }: NamedObject = nameOf(item, revision);
    const type = [kind.toLowerCase(), groupOf(item.object.apiVersion)].filter(Boolean).join(".");
    // A hook may be gone, and so may the kind of a custom object.
    await cluster.delete(`${type}/${name}`, { namespace, wait: false }).catch(() => {});
  }
  if (items.length > 0) await cluster.time.settle(60_000);
}

/** Deletes what `current` no longer has, as Flux and Argo CD do. */
async function prune({ cluster, movedObjects }: Installer, change: RevisionChange): Promise<void> {
  const pruned = [...planUpgrade(change)].filter(([key, { action }]) => action === "prune" && !movedObjects.has(key));
  await deleteAll(
    cluster,
    pruned.map(([, { item }]) => item),
    change.old,
  );
}

/** Deletes the objects that the upgrade creates again, and returns their names. Like Flux, it tries a forced update first. */
export async function deleteReplaced(installer: Installer, change: RevisionChange): Promise<NamedObject[]> {
  const { old, current } = change;
  const plan = [...planUpgrade(change)];
  const successors = indexOf(current);
  const forced = plan.filter(([, { action }]) => action === "force").flatMap(([key]) => successors.get(key) ?? []);
  const refusals = await applyNamed(installer, current, old, forced, ["--dry-run=server"]);
  const refused = new Set(refusals.map(({ object }) => keyOfObject(object)));

  const replaced = plan
    .filter(([key, { action }]) => action === "recreate" || refused.has(key))
    .map(([, { item }]) => item);
  await deleteAll(installer.cluster, replaced, old);
  return replaced.map((item) => nameOf(item, old));
}

/** Removes a unit that the new revision has deleted, and returns what was refused. */
export async function uninstall(installer: Installer, change: RevisionChange): Promise<FileFinding[]> {
  const { old } = change;
  if (!old.chart) {
    await prune(installer, change);
    return [];
  }
  const error = await runHelm(installer, ["uninstall", `--namespace=${old.namespace}`, "--", old.chart.release]);
  await installer.cluster.time.advance(CREATION_MS);
  if (error === undefined) return [];
  return [createFinding("HelmReleaseFailed", { kind: "", name: "" }, `helm: ${error}`, installer)];
}

/** Installs or upgrades, and returns what was refused. Like Helm, an upgrade deletes what the revision has removed. */
export async function install(
  installer: Installer,
  revision: RenderedRevision,
  old?: RenderedRevision,
): Promise<FileFinding[]> {
  const { cluster, standIns } = installer;
  if (revision.chart) await standIns.prepare(cluster, revision);
  const refusals = await (revision.chart
    ? installChart(installer, revision, revision.chart)
    : applyManifests(installer, revision, old));
  if (old && !revision.chart && refusals.length === 0) await prune(installer, { old, current: revision });
  await cluster.time.advance(CREATION_MS);
  await standIns.complete(cluster);
  return refusals;
}
