/** Divides a path into the charts, kustomizations and manifests that each get a cluster. */
import path from "node:path";
import { parseChartFile } from "./chart-files.js";
import { KUSTOMIZATION_FILES, listPaths, readKustomization } from "./kustomization.js";
import { type FileFilter, isBelow, type RevisionTree } from "./trees.js";
import type { CheckUnit } from "./types.js";

const isKustomization = (file: string): boolean => KUSTOMIZATION_FILES.includes(path.basename(file));
const isChart = (file: string): boolean => path.basename(file) === "Chart.yaml";

const isHidden = (file: string): boolean => path.basename(file).startsWith(".");
const isManifestName = (file: string): boolean => /\.(ya?ml|json)$/i.test(file);

async function findCharts(tree: RevisionTree, files: readonly string[]): Promise<CheckUnit[]> {
  const all = files.filter(isChart);
  const outermost = all.filter((file) => !all.some((other) => other !== file && isBelow(file, path.dirname(other))));
  const contents = await Promise.all((await tree.read(outermost)).map(parseChartFile));
  return outermost.flatMap((file, i) =>
    contents[i].type === "library" ? [] : { type: "chart", path: path.dirname(file) },
  );
}

/** Overlays are alternatives, so each kustomization that no other includes is a unit. */
async function findKustomizations(tree: RevisionTree, folders: readonly string[]) {
  const included = new Set<string>();
  for (const folder of folders) {
    const { content } = (await readKustomization(tree, folder)) ?? {};
    if (content?.kind === "Component") included.add(folder);
    for (const [, name] of listPaths(content)) included.add(path.resolve(folder, name));
  }
  const units = folders.flatMap((folder): CheckUnit[] =>
    included.has(folder) ? [] : [{ type: "kustomization", path: folder }],
  );
  return { units, included };
}

export async function findUnits(tree: RevisionTree, given: string): Promise<CheckUnit[]> {
  const root = isChart(given) || isKustomization(given) ? path.dirname(given) : given;
  if ((await tree.typeOf(root)) === "file") return [{ type: "manifests", path: root, files: [root] }];
  if (await tree.typeOf(path.join(root, "Chart.yaml"))) return [{ type: "chart", path: root }];
  if (await readKustomization(tree, root)) return [{ type: "kustomization", path: root }];

  const all = await tree.listFiles(root, isHidden);
  const chartFolders = all.filter(isChart).map(path.dirname);
  const files = all.filter((file) => !chartFolders.some((folder) => isBelow(file, folder)));
  const folders = [...new Set(files.filter(isKustomization).map(path.dirname))];
  const { units, included } = await findKustomizations(tree, folders);
  const loose = files.filter(
    (file) => isManifestName(file) && !included.has(file) && !folders.some((folder) => isBelow(file, folder)),
  );
  const manifests: CheckUnit[] = loose.length > 0 ? [{ type: "manifests", path: root, files: loose }] : [];
  return [...(await findCharts(tree, all)), ...units, ...manifests];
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
