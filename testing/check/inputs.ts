/** Finds out without rendering whether a unit can differ between two revisions. If in doubt, it can. */
import { createHash } from "node:crypto";
import path from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { isArchiveName } from "./archive.js";
import { parseChartFile } from "./chart-files.js";
import { chartNameOf } from "./dependencies.js";
import { listPaths, readDocuments, readKustomization } from "./kustomization.js";
import { mayBeManifest } from "./manifests.js";
import { isBelow, type RevisionTree } from "./trees.js";
import { type CheckUnit, NoVerdictError, type PathCheckOptions } from "./types.js";

export interface RevisionPair {
  readonly tree: RevisionTree;
  readonly oldTree: RevisionTree;
}

/** The files and folders that a unit reads. While they are the same in both revisions, so is this list. */
interface Inputs {
  readonly paths: Set<string>;
  /** The files that the old revision takes from the new one if it lacks them, because Git often ignores them. */
  readonly borrowed: Set<string>;
}

const LOCAL_DEPENDENCY = "file://";
const CHART_FILES = new Set(["Chart.yaml", "requirements.yaml"]);
const LOCK_FILES = ["Chart.lock", "requirements.lock"];
const GENERATOR_FIELDS = /^(envs?|files)$/i;
/** Only such a file can have the settings of a transformer or a generator, which name further files. */
const PLUGIN_SETTINGS = /\bbuiltin\b|config\.kubernetes\.io\/function|ksops/;

/** Source: Git's format of objects. */
function hasObjectId(content: Buffer, id: string): boolean {
  const hash = createHash(id.length === 40 ? "sha1" : "sha256");
  return hash.update(`blob ${content.length}\0`).update(content).digest("hex") === id;
}

/** Returns both contents of each file that differs. */
async function compareFiles({ tree, oldTree }: RevisionPair, files: readonly string[]): Promise<Buffer[][]> {
  const uncertain = new Map<string, Buffer>();
  for (const [i, content] of (await tree.read(files)).entries()) {
    const id = await oldTree.objectIdOf(files[i]);
    if (!id || !hasObjectId(content, id)) uncertain.set(files[i], content);
  }
  const former = await oldTree.read([...uncertain.keys()]);
  return [...uncertain.values()].map((content, i) => [content, former[i]]).filter(([a, b]) => !a.equals(b));
}

async function addChart(tree: RevisionTree, chart: string, inputs: Inputs): Promise<void> {
  if (inputs.paths.has(chart)) return;
  inputs.paths.add(chart);
  const files = await tree.listFiles(chart);
  for (const file of files.filter((each) => CHART_FILES.has(path.basename(each)))) {
    const folder = path.dirname(file);
    const { dependencies } = await parseChartFile((await tree.read([file]))[0]);
    const texts = listStrings(dependencies);
    // Helm also renders an archive that is no dependency.
    const archives = files.filter((each) => isArchiveName(each) && path.dirname(each) === path.join(folder, "charts"));
    for (const archive of archives)
      if (texts.includes(chartNameOf(path.basename(archive)))) inputs.borrowed.add(archive);
    for (const name of LOCK_FILES) inputs.borrowed.add(path.join(folder, name));
    for (const address of texts.filter((text) => text.startsWith(LOCAL_DEPENDENCY))) {
      const dependency = path.resolve(folder, address.slice(LOCAL_DEPENDENCY.length));
      if (tree.mayRead(dependency)) await addChart(tree, dependency, inputs);
    }
  }
}

function listStrings(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(listStrings);
  if (isRecord(value)) return Object.values(value).flatMap(listStrings);
  return typeof value === "string" ? [value] : [];
}

/** Any text may be a path, so that the fields of Helm charts and of plugins need not be known. */
async function addNamedPaths(
  revisions: RevisionPair,
  folder: string,
  settings: unknown,
  inputs: Inputs,
): Promise<void> {
  const { tree, oldTree } = revisions;
  const known = listPaths(settings);
  for (const [field, name] of known) if (GENERATOR_FIELDS.test(field)) inputs.borrowed.add(path.resolve(folder, name));

  const others = listStrings(settings).filter((text) => text !== "" && !path.isAbsolute(text) && !/[\n\0]/.test(text));
  for (const name of new Set([...known.map(([, name]) => name), ...others])) {
    const file = path.resolve(folder, name);
    if (!tree.mayRead(file) || inputs.paths.has(file)) continue;
    const type = await tree.typeOf(file);
    if (type === "folder" && (await addKustomization(revisions, file, inputs))) continue;
    if (type || (await oldTree.typeOf(file))) inputs.paths.add(file);
    if (type === "file" && PLUGIN_SETTINGS.test(decodeText((await tree.read([file]))[0])))
      await addNamedPaths(revisions, folder, await readDocuments(tree, file), inputs);
  }
}

/** Returns false if the folder has no kustomization. */
async function addKustomization(revisions: RevisionPair, folder: string, inputs: Inputs): Promise<boolean> {
  const { file, content } = (await readKustomization(revisions.tree, folder)) ?? {};
  if (!file || !content) return false;
  if (inputs.paths.has(file)) return true;
  inputs.paths.add(file);
  // kustomize looks for the charts of `helmCharts` in this folder by default.
  await addNamedPaths(revisions, folder, [content, content.helmCharts ? "charts" : ""], inputs);
  return true;
}

/** A command may read whatever its folder has, and the files that it names. */
async function addCommand({ tree }: RevisionPair, folder: string, command: string, inputs: Inputs): Promise<void> {
  inputs.paths.add(folder);
  // A new lock file can change what the command downloads.
  for (const name of LOCK_FILES) inputs.borrowed.delete(path.join(folder, name));
  for (const word of command.split(/[\s'"`;&|<>()=]+/)) {
    // The beginning of such a word can be a variable for the root of the repository.
    const files = [path.resolve(folder, word), path.join(tree.boundary, word.replace(/^\$[^/]*/, ""))];
    for (const file of files) if (tree.mayRead(file) && (await tree.typeOf(file)) === "file") inputs.paths.add(file);
  }
}

async function listInputs(revisions: RevisionPair, unit: CheckUnit, options: PathCheckOptions): Promise<Inputs> {
  const inputs: Inputs = { paths: new Set(), borrowed: new Set() };
  if (unit.type === "chart") await addChart(revisions.tree, unit.path, inputs);
  else await addKustomization(revisions, unit.path, inputs);
  const valuesFiles = unit.type === "chart" ? options.valuesFiles.map((name) => path.resolve(name)) : [];
  for (const file of valuesFiles) if (isBelow(file, revisions.tree.boundary)) inputs.paths.add(file);
  if (options.prepare !== undefined) await addCommand(revisions, unit.path, options.prepare, inputs);
  return inputs;
}

async function haveInputsChanged(revisions: RevisionPair, { paths, borrowed }: Inputs): Promise<boolean> {
  for (const root of paths) {
    const files = new Set(await revisions.tree.listFiles(root));
    const oldFiles = new Set(await revisions.oldTree.listFiles(root));
    if (!oldFiles.isSubsetOf(files) || !files.difference(oldFiles).isSubsetOf(borrowed)) return true;
    if ((await compareFiles(revisions, [...oldFiles])).length > 0) return true;
  }
  return false;
}

/** Other YAML and JSON files, such as `package.json`, often lie among the manifests. */
async function haveManifestsChanged(
  revisions: RevisionPair,
  files: ReadonlySet<string>,
  oldFiles: ReadonlySet<string>,
) {
  const added = await revisions.tree.read([...files.difference(oldFiles)]);
  const removed = await revisions.oldTree.read([...oldFiles.difference(files)]);
  const changed = await compareFiles(revisions, [...files.intersection(oldFiles)]);
  return [...added, ...removed, ...changed.flat()].some(mayBeManifest);
}

/** `former` is the unit at the same path in the old revision. */
export async function mayHaveChanged(
  revisions: RevisionPair,
  unit: CheckUnit,
  former: CheckUnit,
  options: PathCheckOptions,
): Promise<boolean> {
  try {
    if (unit.type === "manifests" && former.type === "manifests")
      return await haveManifestsChanged(revisions, new Set(unit.files), new Set(former.files));
    return (
      unit.type !== former.type || (await haveInputsChanged(revisions, await listInputs(revisions, unit, options)))
    );
  } catch (error) {
    // Rendering meets the same obstacle if the file matters, and reports it.
    if (error instanceof NoVerdictError) return true;
    throw error;
  }
}
