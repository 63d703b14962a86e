/** The first step: divides a path into units, and renders both revisions of each in a temporary folder. */
import { randomUUID } from "node:crypto";
import { createReadStream, existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { getRelease } from "../../api/kinds/releases/index.js";
import { formatList } from "../../diagnosis/findings/finding.js";
import { placeOf, type RemovalAllowance } from "./allowances.js";
import { renderChart } from "./chart.js";
import { prepareFolder, runRenderCommand } from "./commands.js";
import { invalidManifest } from "./findings.js";
import { renderKustomization } from "./kustomization.js";
import { assertFileSize, assertPodCount } from "./limits.js";
import { fillInValues, normalize, readManifestFiles } from "./manifests.js";
import { pairRenames, type RenameCandidate } from "./moves.js";
import { addRecordedRevisions, isRecording } from "./recording.js";
import { type OldSource, openSources, openWorkingTree, type PathSources } from "./sources.js";
import { isBelow, type RevisionTree, shown, treeOfFile } from "./trees.js";
import {
  type CheckUnit,
  type DefinedObject,
  NoVerdictError,
  type PathRun,
  RenderError,
  type RenderedChart,
  type RenderedRevision,
  type RenderedUnit,
  type RenderNotes,
} from "./types.js";
import { findUnits, findVanishedUnits, readChartName } from "./units.js";

/** What the old revision can borrow from the new one. */
interface Successor {
  readonly tree: RevisionTree;
  readonly chart: RenderedChart | undefined;
  readonly path: string;
}

export interface RenderedPath {
  readonly units: readonly RenderedUnit[];
  /** Those of the commits since the old revision. */
  readonly trailers: readonly RemovalAllowance[];
}

const STANDARD_INPUT = "-";

const emptyNotes = (): RenderNotes => ({ findings: [], needs: [], notChecked: [] });

async function readStream(stream: AsyncIterable<Buffer>, name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    assertFileSize(name, size);
  }
  return Buffer.concat(chunks);
}

async function readFiles(
  tree: RevisionTree,
  files: readonly string[],
  namespace: string,
  notes: RenderNotes,
): Promise<DefinedObject[]> {
  const contents =
    files[0] === STANDARD_INPUT ? [await readStream(process.stdin, "standard input")] : await tree.read(files);
  const named = files.map((file, i) => [file, contents[i]] as const);
  return readManifestFiles(named, namespace, notes);
}

async function renderRevision(
  run: PathRun,
  source: RevisionTree,
  unit: CheckUnit,
  notes: RenderNotes,
  successor?: Successor,
): Promise<RenderedRevision> {
  const { scratch, options } = run;
  const { namespace = "default", cluster } = options;
  const isPrepared = options.prepare !== undefined && unit.type !== "manifests";
  const tree = isPrepared ? await prepareFolder(run, source, unit.path) : source;
  const place = { scratch, target: path.join(scratch, `copy-${randomUUID().slice(0, 8)}`), notes };
  if (unit.type === "chart") {
    const kubernetes = getRelease(cluster.kubernetesVersion, cluster.featureGates);
    const rendering = { ...place, options, kubernetes, successor: successor?.chart, successorPath: successor?.path };
    const { objects, chart } = await renderChart(tree, unit.path, rendering);
    assertPodCount(objects);
    return { namespace, chart, objects: objects.map(normalize) };
  }
  const objects =
    unit.type === "manifests"
      ? options.render === undefined
        ? await readFiles(tree, unit.files, namespace, notes)
        : await readManifestFiles([[unit.path, await runRenderCommand(run, tree, unit.path)]], namespace, notes)
      : await renderKustomization(tree, unit.path, { ...place, lender: successor });
  const filled = objects.map((item) => normalize(fillInValues(item, notes)));
  assertPodCount(filled);
  return { namespace, objects: filled };
}

/** Throws a `NoVerdictError` if it cannot be rendered. Returns undefined if it has no objects. */
async function renderOld(
  run: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  successor?: Successor,
): Promise<RenderedRevision | undefined> {
  try {
    const notes = emptyNotes();
    const old = await renderRevision(run, tree, unit, notes, successor);
    const [problem] = notes.findings;
    // Of files that are deleted, those that can be read say enough.
    if (problem && successor) throw new RenderError(`${problem.file}: ${problem.message}`, problem.file);
    return old.objects.length > 0 ? old : undefined;
  } catch (error) {
    if (!(error instanceof NoVerdictError || error instanceof RenderError)) throw error;
    const advice = successor ? "\nTo check only the new revision, leave --against out" : "";
    throw new NoVerdictError(`${run.options.against} does not install: ${error.message}${advice}`);
  }
}

const describeUnit = ({ type, path: file }: CheckUnit): RenderedUnit => ({
  ...emptyNotes(),
  type,
  path: file === STANDARD_INPUT ? file : shown(file),
  absolutePath: path.resolve(file),
});

async function renderCurrent(run: PathRun, tree: RevisionTree, unit: CheckUnit): Promise<RenderedUnit> {
  const rendered = describeUnit(unit);
  run.options.onProgress(`${rendered.path}: rendering …`);
  try {
    return { ...rendered, current: await renderRevision(run, tree, unit, rendered) };
  } catch (error) {
    if (error instanceof NoVerdictError) return { ...rendered, reason: error.message };
    if (!(error instanceof RenderError)) throw error;
    rendered.findings.push(invalidManifest(error.message, error));
    return rendered;
  } finally {
    for (const link of tree.skippedLinks)
      if (isBelow(link, unit.path))
        rendered.notChecked.push({ what: "a link that leads outside the repository, or nowhere", file: shown(link) });
  }
}

/** Gives a unit its old revision, or the reason why that cannot be rendered. */
async function withOld(unit: RenderedUnit, render: () => Promise<RenderedRevision | undefined>): Promise<RenderedUnit> {
  try {
    return { ...unit, old: await render() };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return { ...unit, reason: error.message };
  }
}

/** Manifests that become a kustomization keep their objects, whereas Helm does not adopt them. */
async function findCounterpart(
  tree: RevisionTree,
  file: string,
  type: CheckUnit["type"],
): Promise<CheckUnit | undefined> {
  const units = await findUnits(tree, file);
  return units.find((other) => other.path === file && (other.type === "chart") === (type === "chart"));
}

/** A folder that has lost all its units counts as deleted, because Git leaves the files that it ignores. */
function listDeletedFolders(folder: string, root: string, units: readonly RenderedUnit[]): string[] {
  const parent = path.dirname(folder);
  const isDeleted =
    folder !== root && isBelow(parent, root) && !units.some((unit) => isBelow(unit.absolutePath, parent));
  return isDeleted ? [folder, ...listDeletedFolders(parent, root, units)] : [folder];
}

/** A unit of the old revision that is no longer at its path. */
interface Vanished extends RenameCandidate {
  readonly unit: CheckUnit;
  readonly rendered: RenderedUnit;
}

async function renderVanished(
  run: PathRun,
  oldTree: RevisionTree,
  unit: CheckUnit,
  deletedFolders: readonly string[],
): Promise<Vanished> {
  const current = { objects: [], namespace: run.options.namespace ?? "default" };
  const deleted = { ...describeUnit(unit), current, deletedFolders };
  const rendered = await withOld(deleted, () => renderOld(run, oldTree, unit));
  const chartName = await readChartName(oldTree, unit);
  return { unit, rendered, path: unit.path, chartName, revision: rendered.old };
}

interface Newcomer extends RenameCandidate {
  readonly unit: RenderedUnit;
}

/** Lists the units that the old revision has below `root`, and the new one lacks. */
async function listVanished(
  run: PathRun,
  tree: RevisionTree,
  old: OldSource,
  root: string,
  units: readonly RenderedUnit[],
): Promise<Vanished[]> {
  const vanished: Vanished[] = [];
  for (const unit of await findUnits(old.tree, root)) {
    const counterpart = await findCounterpart(tree, unit.path, unit.type);
    const isEmptied =
      counterpart?.type === "manifests" && !units.some(({ absolutePath }) => absolutePath === unit.path);
    if (counterpart && !isEmptied) continue;
    vanished.push(await renderVanished(run, old.tree, unit, listDeletedFolders(unit.path, root, units)));
  }
  return vanished;
}

/** Looks outside `root` for the units that new ones may have been. A chart needs no rendering to be recognized. */
async function listCandidatesOutside(
  run: PathRun,
  tree: RevisionTree,
  old: OldSource,
  root: string,
  newcomers: readonly Newcomer[],
) {
  const candidates: (RenameCandidate & { readonly unit: CheckUnit })[] = [];
  if (!old.searchRoot || newcomers.length === 0) return candidates;
  const needsObjects = newcomers.some(({ unit }) => unit.type !== "chart");
  for (const unit of await findVanishedUnits(old.tree, tree, old.searchRoot)) {
    if (isBelow(unit.path, root)) continue;
    const chartName = await readChartName(old.tree, unit);
    if (chartName !== undefined) candidates.push({ unit, path: unit.path, chartName, revision: undefined });
    else if (needsObjects) candidates.push(await renderVanished(run, old.tree, unit, []));
  }
  return candidates;
}

/** A unit that has changed both its place and its names cannot be told from a new one. */
function describeNewUnit({ options }: PathRun, missing: readonly RenameCandidate[]): string {
  const fact = `it is new since ${options.against}, so no upgrade was checked`;
  if (missing.length === 0) return fact;
  const paths = formatList(missing.map((each) => shown(each.path)));
  return `${fact}. The repository no longer has ${paths}. To check that removal, name a folder that contained it`;
}

/** Finds the old revision of each unit, and adds the units that only the old revision has below `root`. */
async function addOldRevisions(
  run: PathRun,
  tree: RevisionTree,
  old: OldSource,
  root: string,
  units: readonly RenderedUnit[],
): Promise<RenderedUnit[]> {
  const formerUnits = new Map<RenderedUnit, CheckUnit>();
  const newcomers: Newcomer[] = [];
  for (const unit of units) {
    const { absolutePath, type, current } = unit;
    const former = await findCounterpart(old.tree, absolutePath, type);
    const chartName = await readChartName(tree, { type, path: absolutePath });
    if (former) formerUnits.set(unit, former);
    else newcomers.push({ unit, path: absolutePath, chartName, revision: current });
  }
  const vanished = await listVanished(run, tree, old, root, units);
  const renames = pairRenames(vanished, newcomers);
  for (const [from, to] of renames) formerUnits.set(to.unit, from.unit);
  const unpaired = newcomers.filter(({ unit }) => !formerUnits.has(unit));
  const outside = await listCandidatesOutside(run, tree, old, root, unpaired);
  const arrivals = pairRenames(outside, unpaired);
  for (const [from, to] of arrivals) formerUnits.set(to.unit, from.unit);
  const missing = outside.filter((each) => !arrivals.has(each) && (each.chartName !== undefined || each.revision));

  const hasDeletedOnly = units.length === 0 && vanished.length > 0;
  if (!old.isComplete && formerUnits.size === 0 && !hasDeletedOnly)
    throw new NoVerdictError(
      `${run.options.against} has no old version of this path\nName its old copy or archive, or the root of another checkout. If the path is new, leave --against out`,
    );

  const paired: RenderedUnit[] = [];
  for (const unit of units) {
    const former = formerUnits.get(unit);
    if (!former || !unit.current) {
      paired.push(former ? unit : { ...unit, remark: describeNewUnit(run, missing) });
      continue;
    }
    const formerPath = former.path === unit.absolutePath ? undefined : shown(former.path);
    const successor = { tree, chart: unit.current.chart, path: unit.absolutePath };
    paired.push(await withOld({ ...unit, formerPath }, () => renderOld(run, old.tree, former, successor)));
  }
  const deleted = vanished.filter((each) => !renames.has(each)).map(({ rendered }) => rendered);
  return [...paired, ...deleted.filter((unit) => unit.old || unit.reason)];
}

/** Other YAML files often lie beside charts and kustomizations. */
const hasNoManifests = ({ type, current, findings }: RenderedUnit): boolean =>
  type === "manifests" && current?.objects.length === 0 && findings.length === 0;

/** Leaves out the trailers that name another part of the repository, which another run may check. */
function selectTrailers({ repository, old }: PathSources, root: string): RemovalAllowance[] {
  if (!repository || !old) return [];
  const allowances = old.trailers.map((name) => ({ name, source: "trailer", base: repository }) as const);
  return allowances.filter((allowance) => {
    const place = placeOf(allowance);
    return place === undefined || isBelow(place, root) || isBelow(root, place);
  });
}

/** `against` can be a pipe, as in `<(helm template old)`. */
async function renderOldInput(run: PathRun, against: string): Promise<RenderedRevision> {
  const isFolder = statSync(against).isDirectory();
  const root = isFolder ? realpathSync(against) : path.resolve(against);
  const content = isFolder ? undefined : await readStream(createReadStream(against), against);
  const tree = content ? treeOfFile(root, content) : (await openWorkingTree(root)).tree;
  const [unit, other] = await findUnits(tree, root);
  const isComparable = unit && !other && unit.type !== "chart";
  const old = isComparable && (await renderOld(run, tree, unit, { tree, chart: undefined, path: root }));
  if (old) return old;
  throw new NoVerdictError(`${against} is no old version of standard input\nName manifests, or one kustomization`);
}

async function renderInput(run: PathRun): Promise<RenderedPath> {
  const { against } = run.options;
  const { tree, repository } = await openWorkingTree(process.cwd());
  const rendered = await renderCurrent(run, tree, { type: "manifests", path: STANDARD_INPUT, files: [STANDARD_INPUT] });
  const unit = { ...rendered, repository };
  if (against === undefined || !unit.current) return { units: [unit], trailers: [] };
  return { units: [await withOld(unit, () => renderOldInput(run, against))], trailers: [] };
}

const joinRemarks = (...remarks: (string | undefined)[]): string | undefined =>
  remarks.filter(Boolean).join(". ") || undefined;

async function renderUnits(run: PathRun, given: string): Promise<RenderedPath> {
  if (given === STANDARD_INPUT) return renderInput(run);
  const ifDeleted = run.options.against ? "\nIf this change deletes it, name the folder that contained it" : "";
  if (!existsSync(given)) throw new NoVerdictError(`there is no such file or folder${ifDeleted}`);
  const root = realpathSync(given);
  const sources = await openSources(run, root);
  const { tree, old, repository } = sources;

  if (run.options.render !== undefined) {
    const unit: CheckUnit = { type: "manifests", path: root, files: [] };
    const current = { ...(await renderCurrent(run, tree, unit)), repository };
    const successor = { tree, chart: undefined, path: root };
    const both = old && current.current ? await withOld(current, () => renderOld(run, old.tree, unit, successor)) : current;
    return { units: [both], trailers: selectTrailers(sources, root) };
  }
  const rendered: RenderedUnit[] = [];
  for (const unit of await findUnits(tree, root)) rendered.push(await renderCurrent(run, tree, unit));
  const present = rendered.filter((unit) => !hasNoManifests(unit));
  const paired = old ? await addOldRevisions(run, tree, old, root, present) : present;
  // A report of files without objects says why each was left out.
  const units = paired.length > 0 ? paired : rendered;
  if (units.length === 0)
    throw new NoVerdictError("there is nothing to check. Name a chart, a kustomization or manifests");
  return {
    units: units.map((unit) => ({ ...unit, repository, remark: joinRemarks(unit.remark, old?.remark) })),
    trailers: selectTrailers(sources, root),
  };
}

/** A path that cannot be read gives one unit, with the reason. */
export async function renderPath(run: PathRun, given: string): Promise<RenderedPath> {
  try {
    if (!isRecording(run.options.against)) return await renderUnits(run, given);
    const { units } = await renderUnits({ ...run, options: { ...run.options, against: undefined } }, given);
    return { units: await addRecordedRevisions(run, units), trailers: [] };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    const unit = describeUnit({ type: "manifests", path: given, files: [] });
    return { units: [{ ...unit, path: given, reason: error.message }], trailers: [] };
  }
}
