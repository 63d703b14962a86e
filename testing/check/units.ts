/** Divides a path into the charts, kustomizations and manifests that each get a cluster. */
import path from "node:path";
import { isRecord } from "../../api/machinery/exact.js";
import { parseChartFile } from "./chart-files.js";
import { findKustomizationFile, KUSTOMIZATION_FILES, listPaths, parseDocuments } from "./kustomization.js";
import type { FileFilter, RevisionTree } from "./trees.js";
import type { CheckUnit } from "./types.js";

const isKustomization = (file: string): boolean => KUSTOMIZATION_FILES.includes(path.basename(file));
const isChart = (file: string): boolean => path.basename(file) === "Chart.yaml";

const isHidden = (file: string): boolean => path.basename(file).startsWith(".");
const isManifestName = (file: string): boolean => /\.(ya?ml|json)$/i.test(file);

export interface UnitSearch {
  isExcluded?(file: string): boolean;
}

function isInAny(file: string, folders: ReadonlySet<string>): boolean {
  const parent = path.dirname(file);
  return parent !== file && (folders.has(parent) || isInAny(parent, folders));
}

const foldersOf = (files: readonly string[]): Set<string> => new Set(files.map((file) => path.dirname(file)));

async function findCharts(tree: RevisionTree, files: readonly string[]): Promise<CheckUnit[]> {
  const folders = foldersOf(files.filter(isChart));
  const outermost = [...folders].filter((folder) => !isInAny(folder, folders));
  const contents = await tree.read(outermost.map((folder) => path.join(folder, "Chart.yaml")));
  const charts = await Promise.all(contents.map(parseChartFile));
  return outermost.filter((_, i) => charts[i].type !== "library").map((folder) => ({ type: "chart", path: folder }));
}

/** Overlays are alternatives, so each kustomization that no other includes is a unit. */
async function findKustomizations(tree: RevisionTree, files: readonly string[]) {
  const included = new Set<string>();
  for (const [i, text] of (await tree.read(files)).entries()) {
    const folder = path.dirname(files[i]);
    const [content] = await parseDocuments(text);
    if (isRecord(content) && content.kind === "Component") included.add(folder);
    for (const [, name] of listPaths(content)) included.add(path.resolve(folder, name));
  }
  const outermost = [...foldersOf(files).difference(included)];
  return { units: outermost.map((folder): CheckUnit => ({ type: "kustomization", path: folder })), included };
}

export async function findUnits(tree: RevisionTree, given: string, search: UnitSearch = {}): Promise<CheckUnit[]> {
  const root = isChart(given) || isKustomization(given) ? path.dirname(given) : given;
  if ((await tree.typeOf(root)) === "file") return [{ type: "manifests", path: root, files: [root] }];
  if (await tree.typeOf(path.join(root, "Chart.yaml"))) return [{ type: "chart", path: root }];
  if (await findKustomizationFile(tree, root)) return [{ type: "kustomization", path: root }];

  const all = await tree.listFiles(root, (file) => isHidden(file) || Boolean(search.isExcluded?.(file)));
  const chartFolders = foldersOf(all.filter(isChart));
  const files = all.filter((file) => !isInAny(file, chartFolders));
  const kustomizations = files.filter(isKustomization);
  const folders = foldersOf(kustomizations);
  const { units, included } = await findKustomizations(tree, kustomizations);
  const loose = files.filter((file) => isManifestName(file) && !included.has(file) && !isInAny(file, folders));
  const manifests: CheckUnit[] = loose.length > 0 ? [{ type: "manifests", path: root, files: loose }] : [];
  return [...(await findCharts(tree, all)), ...units, ...manifests];
}

/** Manifests that become a kustomization keep their objects, whereas Helm does not adopt them. */
export async function findCounterpart(
  tree: RevisionTree,
  unit: CheckUnit,
  search: UnitSearch,
): Promise<CheckUnit | undefined> {
  const units = await findUnits(tree, unit.path, search);
  return units.find((other) => other.path === unit.path && (other.type === "chart") === (unit.type === "chart"));
}

/** Returns undefined for a unit that is no chart. */
export async function readChartName(
  tree: RevisionTree,
  unit: Pick<CheckUnit, "type" | "path">,
): Promise<string | undefined> {
  if (unit.type !== "chart") return undefined;
  const [content] = await tree.read([path.join(unit.path, "Chart.yaml")]);
  return String((await parseChartFile(content)).name);
}

/** Lists what may be the former self of a new unit: whatever `oldTree` has below `root`, and `tree` no longer has. */
export async function findVanishedUnits(oldTree: RevisionTree, tree: RevisionTree, root: string): Promise<CheckUnit[]> {
  const isIrrelevant: FileFilter = (file, isFolder) =>
    isHidden(file) || !(isFolder || isManifestName(file) || isKustomization(file));
  const all = await oldTree.listFiles(root, isIrrelevant, Infinity);
  const gone: string[] = [];
  for (const file of all) if (!(await tree.typeOf(file))) gone.push(file);

  const unitFolders = new Set(
    all.filter((file) => isChart(file) || isKustomization(file)).map((file) => path.dirname(file)),
  );
  const isInUnit = (file: string): boolean =>
    file !== root && (unitFolders.has(path.dirname(file)) || isInUnit(path.dirname(file)));
  // Manifests have moved with their outermost folder that has none left.
  const goneFiles = new Set(gone);
  const remainingFolders = new Set([root]);
  for (const file of all.filter((each) => !goneFiles.has(each)))
    for (let folder = path.dirname(file); !remainingFolders.has(folder); folder = path.dirname(folder))
      remainingFolders.add(folder);
  const groupOf = (file: string): string =>
    remainingFolders.has(path.dirname(file)) ? file : groupOf(path.dirname(file));
  const loose = Map.groupBy(
    gone.filter((file) => !isInUnit(file)),
    groupOf,
  );

  return [
    ...(await findCharts(oldTree, gone)),
    ...gone.filter(isKustomization).map((file): CheckUnit => ({ type: "kustomization", path: path.dirname(file) })),
    ...[...loose].map(([group, files]): CheckUnit => ({ type: "manifests", path: group, files })),
  ];
}
