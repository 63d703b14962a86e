/** Finds and renders the old revision of each unit, and the units that only the old revision has. */
import path from "node:path";
import { formatList } from "../../diagnosis/findings/finding.js";
import { pairRenames, type RenameCandidate } from "./moves.js";
import { mapInParallel } from "./parallel.js";
import { describeUnit, renderOld, withOld } from "./revision.js";
import type { OldSource } from "./sources.js";
import { isBelow, type RevisionTree, shown } from "./trees.js";
import { type CheckUnit, NoVerdictError, type PathRun, type RenderedUnit } from "./types.js";
import { findCounterpart, findUnits, findVanishedUnits, readChartName, type UnitSearch } from "./units.js";
import { listValuesFiles, selectVariants, withValuesFile } from "./values.js";

export interface PairingContext extends UnitSearch {
  readonly run: PathRun;
  readonly tree: RevisionTree;
  readonly old: OldSource;
  readonly root: string;
}

/** A unit of the new revision. */
export interface PresentUnit {
  readonly unit: CheckUnit;
  /** The unit at the same path in the old revision. */
  readonly former: CheckUnit | undefined;
  /** One for each set of values. */
  readonly variants: readonly RenderedUnit[];
}

/** A unit of the old revision that is no longer at its path. */
interface Vanished extends RenameCandidate {
  readonly unit: CheckUnit;
  readonly variants: readonly RenderedUnit[];
}

interface Newcomer extends RenameCandidate {
  readonly present: PresentUnit;
}

/** A folder that has lost all its units counts as deleted, because Git leaves the files that it ignores. */
function listDeletedFolders(folder: string, root: string, paths: readonly string[]): string[] {
  const parent = path.dirname(folder);
  const isDeleted = folder !== root && isBelow(parent, root) && !paths.some((each) => isBelow(each, parent));
  return isDeleted ? [folder, ...listDeletedFolders(parent, root, paths)] : [folder];
}

async function renderVanished(
  { run, old }: PairingContext,
  unit: CheckUnit,
  deletedFolders: readonly string[],
): Promise<Vanished> {
  const current = { objects: [], namespace: run.options.namespace ?? "default" };
  const all: RenderedUnit[] = [];
  for (const valuesFile of unit.type === "chart" ? await listValuesFiles(run, old.tree, unit.path) : [undefined]) {
    const deleted = { ...describeUnit(unit), current, isRemoved: true, deletedFolders, valuesFile };
    all.push(await withOld(deleted, () => renderOld(withValuesFile(run, unit.path, valuesFile), old.tree, unit)));
  }
  const rendered = all.filter((each) => each.old);
  const variants = rendered.length > 0 ? rendered : all.filter(({ reason }) => reason).slice(0, 1);
  const chartName = await readChartName(old.tree, unit);
  return { unit, variants, path: unit.path, chartName, revision: all[0].old };
}

/** Lists the units that the old revision has below `root`, and the new one lacks. */
async function listVanished(context: PairingContext, units: readonly PresentUnit[]): Promise<Vanished[]> {
  const { tree, old, root } = context;
  const paths = units.map(({ unit }) => unit.path);
  const gone: CheckUnit[] = [];
  for (const unit of await findUnits(old.tree, root, context)) {
    const counterpart = await findCounterpart(tree, unit, context);
    const isEmptied = counterpart?.type === "manifests" && !paths.includes(unit.path);
    if (!counterpart || isEmptied) gone.push(unit);
  }
  return mapInParallel(gone, (unit) => renderVanished(context, unit, listDeletedFolders(unit.path, root, paths)));
}

/** Looks outside `root` for the units that new ones may have been. A chart needs no rendering to be recognized. */
async function listCandidatesOutside(context: PairingContext, newcomers: readonly Newcomer[]) {
  const { tree, old, root, isExcluded } = context;
  const candidates: (RenameCandidate & { readonly unit: CheckUnit })[] = [];
  if (!old.searchRoot || newcomers.length === 0) return candidates;
  const needsObjects = newcomers.some(({ chartName }) => chartName === undefined);
  for (const unit of await findVanishedUnits(old.tree, tree, old.searchRoot)) {
    if (isBelow(unit.path, root) && !isExcluded?.(unit.path)) continue;
    const chartName = await readChartName(old.tree, unit);
    if (chartName !== undefined) candidates.push({ unit, path: unit.path, chartName, revision: undefined });
    else if (needsObjects) candidates.push(await renderVanished(context, unit, []));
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

/** Default values that no longer render get their old revision too, because that decides whether they count. */
async function renderFormer({ run, tree, old }: PairingContext, { unit, variants }: PresentUnit, former: CheckUnit) {
  const formerPath = former.path === unit.path ? undefined : shown(former.path);
  const lender = variants.find(({ current }) => current)?.current?.chart;
  const paired: RenderedUnit[] = [];
  for (const variant of variants) {
    const { current, valuesFile } = variant;
    const successor = { tree, chart: current?.chart ?? lender, path: unit.path };
    const render = () => renderOld(withValuesFile(run, unit.path, valuesFile), old.tree, former, successor);
    const hadValuesFile = valuesFile !== undefined && (await old.tree.contains(path.join(former.path, valuesFile)));
    if (current) paired.push(await withOld({ ...variant, formerPath, hadValuesFile }, render));
    else if (lender && !valuesFile) paired.push({ ...variant, old: (await withOld(variant, render)).old });
    else paired.push(variant);
  }
  return paired;
}

/** Gives each unit its old revision, and adds the units that only the old revision has below `root`. */
export async function addOldRevisions(context: PairingContext, units: readonly PresentUnit[]): Promise<RenderedUnit[]> {
  const { run, tree, old } = context;
  const { against } = run.options;
  const formerUnits = new Map<PresentUnit, CheckUnit>();
  const newcomers: Newcomer[] = [];
  for (const present of units) {
    const { unit, former, variants } = present;
    if (former) formerUnits.set(present, former);
    else
      newcomers.push({
        present,
        path: unit.path,
        chartName: await readChartName(tree, unit),
        revision: variants[0].current,
      });
  }
  const vanished = await listVanished(context, units);
  const renames = pairRenames(vanished, newcomers);
  for (const [from, to] of renames) formerUnits.set(to.present, from.unit);
  const unpaired = newcomers.filter(({ present }) => !formerUnits.has(present));
  const outside = await listCandidatesOutside(context, unpaired);
  const arrivals = pairRenames(outside, unpaired);
  for (const [from, to] of arrivals) formerUnits.set(to.present, from.unit);
  const missing = outside.filter((each) => !arrivals.has(each) && (each.chartName !== undefined || each.revision));

  const hasDeletedOnly = units.length === 0 && vanished.length > 0;
  if (!old.isComplete && formerUnits.size === 0 && !hasDeletedOnly)
    throw new NoVerdictError(
      `${against} has no old version of this path\nName its old copy or archive, or the root of another checkout. If the path is new, leave --against out`,
    );

  const paired = await mapInParallel(units, async (present) => {
    const former = formerUnits.get(present);
    if (former) return selectVariants(await renderFormer(context, present, former), against);
    return selectVariants(present.variants).map((unit) => ({ ...unit, remark: describeNewUnit(run, missing) }));
  });
  const deleted = vanished.filter((each) => !renames.has(each)).flatMap(({ variants }) => variants);
  return [...paired.flat(), ...deleted];
}
