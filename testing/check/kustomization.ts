/** Renders a kustomization in a copy, which has only the files that it names. */
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import { decodeText } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { splitDocuments } from "../../cluster/manifests/documents.js";
import { parseYaml, readRendered } from "./manifests.js";
import { runProgram } from "./programs.js";
import { isBelow, type RevisionTree, shown } from "./trees.js";
import { type DefinedObject, NoVerdictError, RenderError, type RenderNotes } from "./types.js";

export const KUSTOMIZATION_FILES = ["kustomization.yaml", "kustomization.yml", "Kustomization"];
const PLUGIN_FIELDS = /^(generators|transformers|validators)$/i;
/** kustomize ignores the case of a field. */
const PATH_FIELDS =
  /^(resources|bases|components|crds|configurations|patches|patchesStrategicMerge|paths?|files|envs?|generators|transformers|validators|\w+FilePath)$/i;
/** Below these fields, a `path` is the user's own key, or leads to a field of an object. */
const FIELDS_WITHOUT_FILES = /^(metadata|labels|commonLabels|annotations|commonAnnotations|fields|fieldSpecs)$/i;
/** kustomize downloads a file with such a name, or clones a repository. */
const REMOTE = /^(\w+:\/\/|git::|[\w.-]+@[\w.-]+:|github\.com[/:])/i;
const ORIGIN = "config.kubernetes.io/origin";

interface KustomizationFile {
  readonly file: string;
  readonly content: Record<string, unknown>;
}

/** kustomize itself reports a syntax error. */
export const parseDocuments = (content: Buffer): Promise<unknown[]> =>
  Promise.all(splitDocuments(decodeText(content)).map(({ text }) => parseYaml(text).catch(() => undefined)));

export const readDocuments = async (tree: RevisionTree, file: string): Promise<unknown[]> =>
  parseDocuments((await tree.read([file]))[0]);

export async function findKustomizationFile(tree: RevisionTree, folder: string): Promise<string | undefined> {
  for (const file of KUSTOMIZATION_FILES.map((name) => path.join(folder, name)))
    if ((await tree.typeOf(file)) === "file") return file;
  return undefined;
}

export async function readKustomization(tree: RevisionTree, folder: string): Promise<KustomizationFile | undefined> {
  const file = await findKustomizationFile(tree, folder);
  if (!file) return undefined;
  const [content] = await readDocuments(tree, file);
  return { file, content: isRecord(content) ? content : {} };
}

/** Lists the paths in a kustomization or in a transformer's settings, each with its field. */
export function listPaths(value: unknown, field = ""): [field: string, name: string][] {
  if (FIELDS_WITHOUT_FILES.test(field)) return [];
  if (Array.isArray(value)) return value.flatMap((item) => listPaths(item, field));
  if (isRecord(value)) return Object.entries(value).flatMap(([key, item]) => listPaths(item, key));
  if (typeof value !== "string" || !PATH_FIELDS.test(field)) return [];
  // The settings of a transformer can stand in place of their file.
  if (/\n|^\s*\{/.test(value)) return PLUGIN_FIELDS.test(field) ? listPaths(unlessThrows(() => parse(value))) : [];
  // A generator's file can have a key before it.
  return [[field, /^files$/i.test(field) ? value.replace(/^[^=]*=/, "") : value]];
}

interface KustomizationRendering {
  readonly scratch: string;
  readonly target: string;
  readonly notes: RenderNotes;
  /** The new revision, if this is the old one. It lends the files of generators, which Git often ignores. */
  readonly lender?: { readonly tree: RevisionTree; readonly path: string } | undefined;
}

const RENDER_YOURSELF = "Pass your own command to --render, or pipe the result into mockube check -";

export async function renderKustomization(
  tree: RevisionTree,
  root: string,
  { scratch, target, notes, lender }: KustomizationRendering,
): Promise<DefinedObject[]> {
  const { root: drive } = path.parse(root);
  const copyOf = (file: string): string => path.join(target, path.relative(drive, file));
  const visited = new Set<string>();

  async function borrow(file: string): Promise<void> {
    if (!lender) return;
    // A file inside the kustomization has moved with it.
    const lent = isBelow(file, root) ? path.join(lender.path, path.relative(root, file)) : file;
    if (await lender.tree.contains(lent)) await lender.tree.copy(lent, copyOf(file));
  }

  /** Returns false for a generator that cannot be run. */
  async function copyEntry(folder: string, [field, name]: [string, string]): Promise<boolean> {
    if (REMOTE.test(name)) throw new NoVerdictError(`${name} would have to be downloaded. ${RENDER_YOURSELF}`);
    const file = path.resolve(folder, name);
    if (!isBelow(path.resolve(copyOf(folder), name), target))
      throw new RenderError(`${name} leads outside the repository`, shown(folder));
    if (!(await tree.contains(file))) {
      if (/^(envs?|files)$/i.test(field)) await borrow(file);
      return true;
    }
    if ((await tree.typeOf(file)) === "folder") return copyKustomization(file).then(() => true);
    await tree.copy(file, copyOf(file));
    return copySettings(folder, field, file);
  }

  /** Copies the files that a transformer or a generator names, if `file` has its settings. */
  async function copySettings(folder: string, field: string, file: string): Promise<boolean> {
    // The settings of a transformer can also be the resources of another kustomization.
    const isSettings =
      PLUGIN_FIELDS.test(field) || (/^resources$/i.test(field) && (await readFile(copyOf(file))).includes("builtin"));
    const settings = isSettings ? await readDocuments(tree, file) : [];
    if (settings.some((document) => isRecord(document) && document.kind === "ksops")) {
      notes.notChecked.push({ what: "the Secrets that ksops decrypts", file: shown(file) });
      return false;
    }
    const builtIn = settings.filter((document) => isRecord(document) && document.apiVersion === "builtin");
    for (const [inner, other] of listPaths(builtIn))
      if (!PLUGIN_FIELDS.test(inner) && inner !== field) await copyEntry(folder, [inner, other]);
    return true;
  }

  async function copyKustomization(folder: string): Promise<void> {
    const found = !visited.has(folder) && (await readKustomization(tree, folder));
    visited.add(folder);
    if (!found) return;
    const { file, content } = found;
    if (content.helmCharts || content.helmChartInflationGenerator)
      throw new NoVerdictError(`${shown(file)} needs kustomize's --enable-helm. ${RENDER_YOURSELF}`);
    await tree.copy(file, copyOf(file));
    const leftOut: string[] = [];
    for (const entry of listPaths(content)) if (!(await copyEntry(folder, entry))) leftOut.push(entry[1]);
    if (Object.keys(content).length === 0 || (folder !== root && leftOut.length === 0)) return;
    const generators = [content.generators ?? []].flat().filter((name) => !leftOut.includes(name as string));
    const buildMetadata = [...new Set([content.buildMetadata ?? [], "originAnnotations"].flat())];
    await writeFile(
      copyOf(file),
      JSON.stringify({ ...content, generators, ...(folder === root && { buildMetadata }) }),
    );
  }

  await copyKustomization(root);
  const own = await readKustomization(tree, root);
  const { isSuccess, output, error } = await runProgram(scratch, ["kubectl", "kustomize", copyOf(root)]);
  if (!isSuccess) {
    const message = error
      .replace(/^error: |^E\d{4} .*? err="(.*)"$/is, (_, logged = "") => logged.replaceAll('\\"', '"'))
      .replaceAll(copyOf(process.cwd()) + path.sep, "")
      .replaceAll(target, "");
    // Files with secrets are usually ignored by Git.
    if (/(env source files|file sources):.*no such file/.test(message))
      throw new NoVerdictError(`kustomize: ${message}\nCreate that file. Its values need not be the real ones`);
    if (/plugin|security; file/.test(message)) throw new NoVerdictError(`kustomize: ${message}. ${RENDER_YOURSELF}`);
    throw new RenderError(`kustomize: ${message}`, shown(own?.file ?? root));
  }

  const objects: DefinedObject[] = [];
  for (const object of await readRendered(output.toString())) {
    const { [ORIGIN]: origin = "", ...annotations } = object.metadata.annotations ?? {};
    const [, name] = /^(?:path|configuredIn): (.*)/m.exec(origin) ?? [];
    const file = shown(name ? path.resolve(root, name) : (own?.file ?? root));
    objects.push({ object: { ...object, metadata: { ...object.metadata, annotations } }, file });
  }
  return objects;
}
