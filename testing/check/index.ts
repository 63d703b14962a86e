/** `mockube check PATH`: divides paths into units, renders each in a temporary folder, and rehearses it. */
import { existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { getRelease } from "../../api/kinds/releases/index.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { renderChart } from "./chart.js";
import { invalidManifest } from "./findings.js";
import { renderKustomization } from "./kustomization.js";
import { fillInValues, readManifestFiles } from "./manifests.js";
import { isCustom } from "./needs.js";
import { rehearse } from "./rehearsal.js";
import { findRepository, isBelow, RevisionTree, readCommit, readFolders, shown } from "./trees.js";
import {
  type CheckUnit,
  NoVerdictError,
  type PathCheckOptions,
  type PathReport,
  RenderError,
  type RenderedChart,
  type RenderedRevision,
  type RenderNotes,
} from "./types.js";
import { findUnits } from "./units.js";

interface PathRun {
  readonly scratch: string;
  readonly options: PathCheckOptions;
  /** Returns a new path in `scratch`. */
  nextFolder(): string;
}

interface RevisionSource {
  readonly tree: RevisionTree;
  readonly units: readonly CheckUnit[];
}

/** What the old revision can borrow from the new one. */
interface Successor {
  readonly tree: RevisionTree;
  readonly chart: RenderedChart | undefined;
}

const STANDARD_INPUT = "-";

const emptyNotes = (): RenderNotes => ({ findings: [], needs: [], notChecked: [] });
const emptyReport = (file: string): PathReport => ({
  path: file,
  verdict: "none",
  steps: [],
  objects: 0,
  workloads: 0,
  ...emptyNotes(),
});

async function render(
  run: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  notes: RenderNotes,
  successor?: Successor,
): Promise<RenderedRevision> {
  const { scratch, options } = run;
  const { namespace = "default", cluster } = options;
  const place = { scratch, target: run.nextFolder(), notes };
  if (unit.type === "chart") {
    const kubernetes = getRelease(cluster.kubernetesVersion, cluster.featureGates);
    return {
      namespace,
      ...(await renderChart(tree, unit.path, { ...place, options, kubernetes, successor: successor?.chart })),
    };
  }
  const readFiles = async (files: readonly string[]) => {
    const contents = unit.path === STANDARD_INPUT ? [await buffer(process.stdin)] : await tree.read(files);
    return readManifestFiles(
      files.map((file, i) => [file, contents[i]]),
      namespace,
      notes,
    );
  };
  const objects = await (unit.type === "manifests"
    ? readFiles(unit.files)
    : renderKustomization(tree, unit.path, { ...place, lender: successor?.tree }));
  return { namespace, objects: objects.map((item) => fillInValues(item, notes)) };
}

/** Returns undefined if the unit is new. */
async function renderOld(
  run: PathRun,
  { tree, units }: RevisionSource,
  unit: CheckUnit,
  successor: Successor,
): Promise<RenderedRevision | undefined> {
  // Manifests that become a kustomization keep their objects, whereas Helm does not adopt them.
  const candidates = units.filter(
    (other) => other.path === unit.path && (other.type === "chart") === (unit.type === "chart"),
  );
  if (candidates.length === 0) return undefined;
  try {
    const notes = emptyNotes();
    const old = await render(run, tree, candidates[0], notes, successor);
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

async function checkUnit(
  run: PathRun,
  tree: RevisionTree,
  unit: CheckUnit,
  against: RevisionSource | undefined,
): Promise<PathReport> {
  const { scratch, options } = run;
  const report = emptyReport(unit.path === STANDARD_INPUT ? unit.path : shown(unit.path));
  try {
    options.onProgress(`${report.path}: rendering …`);
    const current = await render(run, tree, unit, report);
    const old = against && (await renderOld(run, against, unit, { tree, chart: current.chart }));
    if (against && !old) report.steps.push(`new since ${options.against}`);
    if (current.objects.length > 0) await rehearse(current, old, { scratch, options, report });
    const hasContent = current.objects.some((item) => item.object.kind !== "Namespace" && !isCustom(item));
    const fails = report.findings.some(
      ({ severity, code }) => severity === "error" || (severity === "warning" && options.failsOn(code)),
    );
    if (!fails && !hasContent)
      throw new NoVerdictError(
        `there is nothing to check, because it has no objects of Kubernetes' own kinds. ${unit.type === "chart" ? "Pass values that enable some with -f or --set" : "Name a chart, a kustomization or manifests"}`,
      );
    report.verdict = fails ? "failed" : "passed";
  } catch (error) {
    if (error instanceof RenderError) {
      report.findings.push(invalidManifest(error.message, error));
      report.verdict = "failed";
    } else if (error instanceof NoVerdictError) report.reason = error.message;
    else throw error;
  }
  for (const link of tree.skippedLinks)
    if (isBelow(link, unit.path))
      report.notChecked.push({ what: "a link that leads outside the repository, or nowhere", file: shown(link) });
  const needs = [...Map.groupBy(report.needs, keyOfObject).values()].map(([first]) => first);
  return { ...report, needs };
}

async function openOldTree(
  { scratch, options: { against = "" } }: PathRun,
  root: string,
  boundary: string,
): Promise<RevisionTree> {
  if (existsSync(against)) {
    const old = realpathSync(against);
    const base = statSync(old).isDirectory() && !statSync(root).isDirectory() ? path.dirname(root) : root;
    return new RevisionTree(
      readFolders((file) => path.resolve(old, path.relative(base, file))),
      boundary,
    );
  }
  const repository = findRepository(root);
  if (!repository) throw new NoVerdictError(`${against} is no folder, and ${shown(root)} is in no Git repository`);
  return new RevisionTree(await readCommit(scratch, repository, against), boundary);
}

async function* checkPath(run: PathRun, given: string): AsyncGenerator<PathReport> {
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

  const oldTree = run.options.against === undefined ? undefined : await openOldTree(run, root, boundary);
  for (const unit of units) {
    const against = oldTree && { tree: oldTree, units: await findUnits(oldTree, unit.path) };
    const report = await checkUnit(run, tree, unit, against);
    // Other YAML files often lie beside charts and kustomizations.
    const isEmpty =
      unit.type === "manifests" && report.verdict === "none" && report.steps.length <= Number(Boolean(against));
    if (!isEmpty || units.length === 1) yield report;
  }
}

/** Yields the report of each unit when it is done. */
export async function* checkPaths(paths: readonly string[], options: PathCheckOptions): AsyncGenerator<PathReport> {
  const scratch = createTemporaryFolder();
  let count = 0;
  const run = { scratch, options, nextFolder: () => path.join(scratch, `copy-${count++}`) };
  try {
    for (const given of paths) {
      try {
        yield* checkPath(run, given);
      } catch (error) {
        if (!(error instanceof NoVerdictError)) throw error;
        yield { ...emptyReport(given), reason: error.message };
      }
    }
  } finally {
    await removeTemporaryFolder(scratch);
  }
}
