/** Copies a chart with the dependencies that need no download. */
import { existsSync } from "node:fs";
import { cp, rm } from "node:fs/promises";
import path from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { readableEntries } from "../../host/files/readable-entries.js";
import { isArchiveName } from "./archive.js";
import { type ChartDependency, parseChartFile, readOptional } from "./chart-files.js";
import { isUntracked } from "./git.js";
import { createHelmIgnoreFilter } from "./helm-ignore.js";
import { runProgram } from "./programs.js";
import { type RevisionTree, shown } from "./trees.js";
import { RenderError, type RenderNotes } from "./types.js";

interface ChartCopying {
  readonly tree: RevisionTree;
  readonly scratch: string;
  readonly notes: RenderNotes;
}

/** Local dependencies could include each other. */
const MAX_DEPTH = 8;
const LOCAL = "file://";

async function dependenciesOf(folder: string): Promise<ChartDependency[]> {
  const files = await Promise.all(["Chart.yaml", "requirements.yaml"].map((name) => readOptional(folder, name)));
  return (await Promise.all(files.map(parseChartFile))).flatMap(({ dependencies }) => dependencies ?? []);
}

/** For a folder or an archive in the folder `charts`. */
export const chartNameOf = (entry: string): string => entry.replace(/-v?\d+\.\d.*\.tgz$/, "");

const listVendored = (folder: string, name: string): string[] =>
  readableEntries(path.join(folder, "charts")).filter((entry) => chartNameOf(entry) === name);

/** An archive that Git does not track is left over from an earlier build, and would hide a change of its source. */
async function removeLeftovers({ tree, scratch, notes }: ChartCopying, source: string, target: string, name: string) {
  for (const entry of listVendored(target, name).filter(isArchiveName)) {
    const file = path.join(source, "charts", entry);
    if (tree.isPrepared(file)) continue;
    const place = tree.placeOnDisk(file);
    if (place && (await isUntracked(scratch, place))) await rm(path.join(target, "charts", entry));
    else notes.notChecked.push({ what: "the source of a local dependency that is packed", file: shown(file) });
  }
}

/** `helm dependency build` refuses such a dependency, whereas `helm install` takes whatever the folder charts has. */
async function assertInRange(scratch: string, source: string, target: string, copied: readonly ChartDependency[]) {
  const { output } = await runProgram(scratch, ["helm", "dependency", "list", "--max-col-width=1000", "--", target]);
  for (const row of output.toString().split("\n")) {
    const [name, range, repository, status] = row.split("\t").map((cell) => cell.trim());
    const isCopied = copied.some((each) => each.name === name && each.repository === repository);
    if (!isCopied || status !== "wrong version") continue;
    const { version } = await parseChartFile(await readOptional(path.join(target, "charts", name), "Chart.yaml"));
    throw new RenderError(
      `the dependency ${name} must have the version ${range}, but ${repository} has ${version}, so Helm cannot build the chart`,
      shown(path.join(source, "Chart.yaml")),
    );
  }
}

/** A dependency in the same repository needs no download, so it is taken from the same revision. */
export async function copyChart(copying: ChartCopying, source: string, target: string, depth = 0): Promise<void> {
  const { tree, scratch } = copying;
  const ignoreFile = path.join(source, ".helmignore");
  const [rules] = (await tree.typeOf(ignoreFile)) === "file" ? await tree.read([ignoreFile]) : [];
  await tree.copy(source, target, rules && createHelmIgnoreFilter(source, decodeText(rules)));

  const copied: ChartDependency[] = [];
  for (const dependency of depth < MAX_DEPTH ? await dependenciesOf(target) : []) {
    const { name, repository } = dependency;
    if (!repository?.startsWith(LOCAL) || !/^\w[\w.-]*$/.test(name)) continue;
    const folder = path.resolve(source, repository.slice(LOCAL.length));
    if (!(await tree.contains(path.join(folder, "Chart.yaml")))) continue;
    await removeLeftovers(copying, source, target, name);
    if (listVendored(target, name).length > 0) continue;
    await copyChart(copying, folder, path.join(target, "charts", name), depth + 1);
    copied.push(dependency);
  }
  if (copied.length > 0) await assertInRange(scratch, source, target, copied);
}

/** Downloaded dependencies are seldom committed, so the old revision gets those of the new one if they are the same. */
export async function borrowDependencies(folder: string, lender: string): Promise<void> {
  // Git may ignore the lock file too.
  const hasLock = existsSync(path.join(folder, "Chart.lock"));
  const describe = async (chart: string): Promise<string> =>
    hasLock ? String(await readOptional(chart, "Chart.lock")) : JSON.stringify(await dependenciesOf(chart));
  const [own, other] = (await Promise.all([folder, lender].map(describe))).map((text) =>
    text.replace(/^generated:.*/m, ""),
  );
  for (const { name } of own === other ? await dependenciesOf(folder) : []) {
    if (listVendored(folder, name).length > 0) continue;
    for (const entry of listVendored(lender, name))
      await cp(path.join(lender, "charts", entry), path.join(folder, "charts", entry), { recursive: true });
  }
}
