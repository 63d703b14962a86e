/** The first step: divides a path into units, and renders both revisions of those that may have changed. */
import { createReadStream, existsSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { placeOf, type RemovalAllowance } from "./allowances.js";
import { divideIntoApplications, withRecordedGaps } from "./applications/divide.js";
import { mayHaveChanged } from "./inputs.js";
import { mayBeManifest } from "./manifests.js";
import { addOldRevisions, type PresentUnit } from "./pairing.js";
import { mapInParallel } from "./parallel.js";
import { addRecordedRevisions, isRecording } from "./recording/index.js";
import { describeUnit, readStream, renderCurrent, renderOld, STANDARD_INPUT, withOld } from "./revision.js";
import { openSources, openWorkingTree, type PathSources } from "./sources.js";
import { isBelow, type RevisionTree, shown, treeOfFile } from "./trees.js";
import { type CheckUnit, NoVerdictError, type PathRun, type RenderedRevision, type RenderedUnit } from "./types.js";
import { findCounterpart, findUnits, type UnitSearch } from "./units.js";
import { listValuesFiles, selectVariants, withValuesFile } from "./values.js";

export interface RenderedPath {
  readonly units: readonly RenderedUnit[];
  /** Those of the commits since the old revision. */
  readonly trailers: readonly RemovalAllowance[];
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
  const unit = { ...rendered, repository, isRequired: run.options.all };
  if (against === undefined || !unit.current) return { units: [unit], trailers: [] };
  return { units: [await withOld(unit, () => renderOldInput(run, against))], trailers: [] };
}

async function renderVariants(run: PathRun, tree: RevisionTree, unit: CheckUnit): Promise<RenderedUnit[]> {
  const variants: RenderedUnit[] = [];
  for (const valuesFile of unit.type === "chart" ? await listValuesFiles(run, tree, unit.path) : [undefined])
    variants.push({ ...(await renderCurrent(withValuesFile(run, unit.path, valuesFile), tree, unit)), valuesFile });
  return variants;
}

/** `root` can also be the file `Chart.yaml`, or that of a kustomization. */
const isNamedItself = (unit: CheckUnit, root: string): boolean => unit.type !== "manifests" && isBelow(root, unit.path);

async function renderIfChanged(
  run: PathRun,
  { tree, old }: PathSources,
  root: string,
  unit: CheckUnit,
  search: UnitSearch,
): Promise<PresentUnit> {
  const former = old && (await findCounterpart(old.tree, unit, search));
  const isRequired = Boolean(run.options.all) || isNamedItself(unit, root);
  if (!old || !former || isRequired || (await mayHaveChanged({ tree, oldTree: old.tree }, unit, former, run.options))) {
    const variants = await renderVariants(run, tree, unit);
    return { unit, former, variants: variants.map((variant) => ({ ...variant, isRequired })) };
  }
  const isEmpty = unit.type === "manifests" && !(await tree.read(unit.files)).some(mayBeManifest);
  const variants = isEmpty ? await renderVariants(run, tree, unit) : [{ ...describeUnit(unit), isUnchanged: true }];
  return { unit, former, variants };
}

async function renderFiles(run: PathRun, sources: PathSources, root: string): Promise<RenderedUnit[]> {
  const { tree, old } = sources;
  // A folder that only the old revision has can be excluded too.
  const excluded =
    run.options.exclude?.map((name) => (existsSync(name) ? realpathSync(name) : path.resolve(name))) ?? [];
  const search = { isExcluded: (file: string) => excluded.some((folder) => isBelow(file, folder)) };
  const found = await findUnits(tree, root, search);
  const all = await mapInParallel(found, (unit) => renderIfChanged(run, sources, root, unit, search));
  const present = all.filter(({ variants }) => !hasNoManifests(variants[0]));
  const paired = old
    ? await addOldRevisions({ ...search, run, tree, old, root }, present)
    : present.flatMap(({ variants }) => selectVariants(variants));
  // A report of files without objects says why each was left out.
  const units = paired.length > 0 ? paired : all.flatMap(({ variants }) => variants);
  if (units.length === 0)
    throw new NoVerdictError("there is nothing to check. Name a chart, a kustomization or manifests");
  return units;
}

async function renderWithCommand(run: PathRun, { tree, old }: PathSources, root: string): Promise<RenderedUnit> {
  const unit: CheckUnit = { type: "manifests", path: root, files: [] };
  const rendered = { ...(await renderCurrent(run, tree, unit)), isRequired: run.options.all };
  if (!old || !rendered.current) return rendered;
  if (await old.tree.typeOf(root))
    return withOld(rendered, () => renderOld(run, old.tree, unit, { tree, chart: undefined, path: root }));
  // Without its objects, a path that has moved cannot be told from a new one.
  const advice = "If it has moved, name a folder that both revisions have. If it is new, leave --against out";
  return { ...rendered, reason: `${run.options.against} does not have ${shown(root)}\n${advice}` };
}

const joinRemarks = (...remarks: (string | undefined)[]): string | undefined =>
  remarks.filter(Boolean).join(". ") || undefined;

async function renderUnits(run: PathRun, given: string): Promise<RenderedPath> {
  if (given === STANDARD_INPUT) return renderInput(run);
  const ifDeleted = run.options.against ? "\nIf this change deletes it, name the folder that contained it" : "";
  if (!existsSync(given)) throw new NoVerdictError(`there is no such file or folder${ifDeleted}`);
  const root = realpathSync(given);
  const sources = await openSources(run, root);
  const { old, repository } = sources;
  const units =
    run.options.render === undefined
      ? await renderFiles(run, sources, root)
      : [await renderWithCommand(run, sources, root)];
  return {
    units: units.map((unit) => ({ ...unit, repository, remark: joinRemarks(unit.remark, old?.remark) })),
    trailers: selectTrailers(sources, root),
  };
}

async function renderApplications(run: PathRun, given: string): Promise<RenderedPath> {
  const { options } = run;
  const isAgainstRecording = isRecording(options.against);
  const own = isAgainstRecording ? { ...run, isAgainstRecording, options: { ...options, against: undefined } } : run;
  const rendered = await renderUnits(own, given);
  const units = rendered.units.flatMap((unit) => divideIntoApplications(unit, options));
  if (!isAgainstRecording) return { ...rendered, units };
  return { ...rendered, units: (await addRecordedRevisions(run, units)).map(withRecordedGaps) };
}

/** A path that cannot be read gives one unit, with the reason. */
export async function renderPath(run: PathRun, given: string): Promise<RenderedPath> {
  try {
    return await renderApplications(run, given);
  } catch (error) {
    if (!(error instanceof NoVerdictError)) throw error;
    const unit = describeUnit({ type: "manifests", path: given, files: [] });
    return { units: [{ ...unit, path: given, reason: error.message }], trailers: [] };
  }
}
