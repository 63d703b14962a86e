/** The first step: divides a path into units, and renders both revisions of each in a temporary folder. */
import { randomUUID } from "node:crypto";
import { existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { getRelease } from "../../api/kinds/releases/index.js";
import { renderChart } from "./chart.js";
import { invalidManifest } from "./findings.js";
import { renderKustomization } from "./kustomization.js";
import { fillInValues, normalize, readManifestFiles } from "./manifests.js";
import { findRepository, isBelow, RevisionTree, readCommit, readFolders, shown } from "./trees.js";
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
import { findUnits } from "./units.js";

/** What the old revision can borrow from the new one. */
interface Successor {
  readonly tree: RevisionTree;
  readonly chart: RenderedChart | undefined;
}

const STANDARD_INPUT = "-";

const emptyNotes = (): RenderNotes => ({ findings: [], needs: [], notChecked: [] });

async function readFiles(
  tree: RevisionTree,
  files: readonly string[],
  namespace: string,
  notes: RenderNotes,
): Promise<DefinedObject[]> {
  const contents = files[0] === STANDARD_INPUT ? [await buffer(process.stdin)] : await tree.read(files);
  const named = files.map((file, i) => [file, contents[i]] as const);
  return readManifestFiles(named, namespace, notes);
}

async function renderRevision(
  { scratch, options }: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  notes: RenderNotes,
  successor?: Successor,
): Promise<RenderedRevision> {
  const { namespace = "default", cluster } = options;
  const place = { scratch, target: path.join(scratch, `copy-${randomUUID().slice(0, 8)}`), notes };
  if (unit.type === "chart") {
    const kubernetes = getRelease(cluster.kubernetesVersion, cluster.featureGates);
    const rendering = { ...place, options, kubernetes, successor: successor?.chart };
    const { objects, chart } = await renderChart(tree, unit.path, rendering);
    return { namespace, chart, objects: objects.map(normalize) };
  }
  const objects =
    unit.type === "manifests"
      ? await readFiles(tree, unit.files, namespace, notes)
      : await renderKustomization(tree, unit.path, { ...place, lender: successor?.tree });
  return { namespace, objects: objects.map((item) => normalize(fillInValues(item, notes))) };
}

/** Returns undefined if the unit is new. */
async function renderOld(
  run: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  successor: Successor,
): Promise<RenderedRevision | undefined> {
  // Manifests that become a kustomization keep their objects, whereas Helm does not adopt them.
  const former = (await findUnits(tree, unit.path)).find(
    (other) => other.path === unit.path && (other.type === "chart") === (unit.type === "chart"),
  );
  if (!former) return undefined;
  try {
    const notes = emptyNotes();
    const old = await renderRevision(run, tree, former, notes, successor);
    const [problem] = notes.findings;
    if (problem) throw new RenderError(`${problem.file}: ${problem.message}`, problem.file);
    return old.objects.length > 0 ? old : undefined;
  } catch (error) {
    if (!(error instanceof NoVerdictError || error instanceof RenderError)) throw error;
    throw new NoVerdictError(
      `${run.options.against} does not install: ${error.message}\nTo check only the new revision, leave --against out`,
    );
  }
}

async function renderUnit(
  run: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  oldTree: RevisionTree | undefined,
): Promise<RenderedUnit> {
  const notes = emptyNotes();
  const base = { ...notes, type: unit.type, path: unit.path === STANDARD_INPUT ? unit.path : shown(unit.path) };
  run.options.onProgress(`${base.path}: rendering …`);
  try {
    const current = await renderRevision(run, tree, unit, notes);
    const old = oldTree && (await renderOld(run, oldTree, unit, { tree, chart: current.chart }));
    return { ...base, current, old };
  } catch (error) {
    if (error instanceof NoVerdictError) return { ...base, reason: error.message };
    if (!(error instanceof RenderError)) throw error;
    notes.findings.push(invalidManifest(error.message, error));
    return base;
  } finally {
    for (const link of tree.skippedLinks)
      if (isBelow(link, unit.path))
        notes.notChecked.push({ what: "a link that leads outside the repository, or nowhere", file: shown(link) });
  }
}

async function openOldTree(scratch: string, against: string, root: string, boundary: string): Promise<RevisionTree> {
  if (existsSync(against)) {
    const old = realpathSync(against);
    const base = statSync(old).isDirectory() && !statSync(root).isDirectory() ? path.dirname(root) : root;
    const locate = (file: string): string => path.resolve(old, path.relative(base, file));
    return new RevisionTree(readFolders(locate), boundary);
  }
  const repository = findRepository(root);
  if (!repository) throw new NoVerdictError(`${against} is no folder, and ${shown(root)} is in no Git repository`);
  return new RevisionTree(await readCommit(scratch, repository, against), boundary);
}

/** Other YAML files often lie beside charts and kustomizations. */
const hasNoManifests = ({ type, current, old, findings }: RenderedUnit): boolean =>
  type === "manifests" && current?.objects.length === 0 && !old && findings.length === 0;

async function renderUnits(run: PathRun, given: string): Promise<RenderedUnit[]> {
  const isInput = given === STANDARD_INPUT;
  if (!isInput && !existsSync(given)) throw new NoVerdictError("there is no such file or folder");
  const root = isInput ? process.cwd() : realpathSync(given);
  const boundary = findRepository(root) ?? (isBelow(root, process.cwd()) ? process.cwd() : path.dirname(root));
  const tree = new RevisionTree(readFolders(), boundary);
  const units: CheckUnit[] = isInput
    ? [{ type: "manifests", path: given, files: [given] }]
    : await findUnits(tree, root);
  if (units.length === 0)
    throw new NoVerdictError("there is nothing to check. Name a chart, a kustomization or manifests");

  const { against } = run.options;
  const oldTree = against === undefined ? undefined : await openOldTree(run.scratch, against, root, boundary);
  const rendered: RenderedUnit[] = [];
  for (const unit of units) rendered.push(await renderUnit(run, tree, unit, oldTree));
  return rendered.length > 1 ? rendered.filter((unit) => !hasNoManifests(unit)) : rendered;
}

/** A path that cannot be read gives one unit, with the reason. */
export async function renderPath(run: PathRun, given: string): Promise<RenderedUnit[]> {
  try {
    return await renderUnits(run, given);
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return [{ ...emptyNotes(), type: "manifests", path: given, reason: error.message }];
  }
}
