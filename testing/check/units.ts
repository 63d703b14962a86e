/** Divides a path into the charts, kustomizations and manifests that each get a cluster. */
import path from "node:path";
import { parseChartFile } from "./chart.js";
import { KUSTOMIZATION_FILES, listPaths, readKustomization } from "./kustomization.js";
import { isBelow, type RevisionTree } from "./trees.js";
import type { CheckUnit } from "./types.js";

const isKustomization = (file: string): boolean => KUSTOMIZATION_FILES.includes(path.basename(file));
const isChart = (file: string): boolean => path.basename(file) === "Chart.yaml";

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

  const all = await tree.listFiles(root, (file) => path.basename(file).startsWith("."));
  const chartFolders = all.filter(isChart).map(path.dirname);
  const files = all.filter((file) => !chartFolders.some((folder) => isBelow(file, folder)));
  const folders = [...new Set(files.filter(isKustomization).map(path.dirname))];
  const { units, included } = await findKustomizations(tree, folders);
  const loose = files.filter(
    (file) => /\.(ya?ml|json)$/i.test(file) && !included.has(file) && !folders.some((folder) => isBelow(file, folder)),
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
