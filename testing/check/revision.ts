/** Renders one revision of one unit. */
import { randomUUID } from "node:crypto";
import path from "node:path";
import { getRelease } from "../../api/kinds/releases/index.js";
import { renderChart } from "./chart.js";
import { prepareFolder, runRenderCommand } from "./commands/index.js";
import { invalidManifest } from "./findings.js";
import { renderKustomization } from "./kustomization.js";
import { assertFileSize, assertPodCount } from "./limits.js";
import { fillInValues, normalize, readCommandOutput, readManifestFiles } from "./manifests.js";
import { isBelow, type RevisionTree, shown } from "./trees.js";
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

/** What the old revision can borrow from the new one. */
export interface Successor {
  readonly tree: RevisionTree;
  readonly chart: RenderedChart | undefined;
  readonly path: string;
}

export const STANDARD_INPUT = "-";

const emptyNotes = (): RenderNotes => ({ findings: [], needs: [], notChecked: [] });

export async function readStream(stream: AsyncIterable<Buffer>, name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    assertFileSize(name, size);
  }
  return Buffer.concat(chunks);
}

async function readManifests(
  run: PathRun,
  tree: RevisionTree,
  { path: root, files }: Extract<CheckUnit, { type: "manifests" }>,
  notes: RenderNotes,
): Promise<DefinedObject[]> {
  const { render, namespace = "default" } = run.options;
  if (render !== undefined) return readCommandOutput(await runRenderCommand(run, tree, root), notes);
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
    const { objects, chart, repeated } = await renderChart(tree, unit.path, rendering);
    assertPodCount(objects);
    return { namespace, chart, objects: objects.map(normalize), repeated: repeated?.map(normalize) };
  }
  const objects =
    unit.type === "manifests"
      ? await readManifests(run, tree, unit, notes)
      : await renderKustomization(tree, unit.path, { ...place, lender: successor });
  const filled = objects.map((item) => normalize(fillInValues(item, notes)));
  assertPodCount(filled);
  return { namespace, objects: filled };
}

/** Throws a `NoVerdictError` if it cannot be rendered. Returns undefined if it has no objects. */
export async function renderOld(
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

export const describeUnit = ({ type, path: file }: CheckUnit): RenderedUnit => ({
  ...emptyNotes(),
  type,
  path: file === STANDARD_INPUT ? file : shown(file),
  absolutePath: path.resolve(file),
});

export async function renderCurrent(run: PathRun, tree: RevisionTree, unit: CheckUnit): Promise<RenderedUnit> {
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
export async function withOld(
  unit: RenderedUnit,
  render: () => Promise<RenderedRevision | undefined>,
): Promise<RenderedUnit> {
  try {
    return { ...unit, old: await render() };
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    return { ...unit, reason: error.message };
  }
}
