import { readdir, realpath, stat } from "node:fs/promises";
import path from "node:path";
import type { ApiObject } from "../../api/kinds/object.js";
import { textOfFile } from "../../api/kinds/text.js";
import { commandLine } from "../../client/explanations/commands.js";
import { parseDocument, type SourceDocument, splitDocuments } from "./documents.js";
import { RECORDED_PODS_FILE, readExportRecord } from "./export-folder.js";
import { objectIdentity } from "./order.js";
import { RECORDING_FILE, type RecordedEntry, type RecordingFile, readRecordingFile } from "./recording-file.js";
import { findObjects, scanManifests, templateError } from "./scan.js";
import { findTemplateLine, isTemplate } from "./templates.js";
import { readTextFile } from "./text-file.js";

/** A parsed object with its source location, such as `all.yaml, line 12`. */
export interface ManifestObject {
  readonly object: ApiObject;
  readonly source: string;
  /** Where the object is written. `fieldPath` leads to it within a list, as in `.items[2]`, and is otherwise empty. */
  readonly origin?: { readonly file: string; readonly document: SourceDocument; readonly fieldPath: string };
  /** Set for an object in a file that an export has written. */
  readonly exported?: {
    /** The pods that this workload had, if the export has recorded them (copies/import-export/recorded-pods.ts). */
    readonly recorded?: readonly ApiObject[] | undefined;
    /** Set if the export is a recording. */
    readonly details?: RecordedEntry | undefined;
    /** Set for an export of 1.2 or earlier. `position` is the object's place in its order of creation, if it has one. */
    readonly legacy?: { readonly position: number | undefined } | undefined;
  };
  /** Set if a refusal is no error, because a controller then creates the object or reports why it cannot. */
  readonly isOptional?: boolean;
  /** The item as it was read, if this one is adapted for writing. */
  readonly original?: ManifestObject;
}

/**
 * Reads the objects of a file, or of all `.yaml`, `.yml` and `.json` files in a folder and below it. Names that begin
 * with a dot are ignored.
 */
export async function readManifestsAtPath(inputPath: string): Promise<ManifestObject[]> {
  const files = await listManifestFiles(inputPath);
  const found: ManifestObject[][] = [];
  const { readFile } = await openManifests(inputPath);
  for (const file of files) found.push(await readFile(file));
  return found.flat();
}

export interface ManifestReader {
  /** Set for a recording. It has only the entries of files that the export has written. */
  readonly recording: RecordingFile | undefined;
  readFile(file: string): Promise<ManifestObject[]>;
}

/** Reads what an export has noted about its files, so that they can be read one by one. */
export async function openManifests(inputPath: string): Promise<ManifestReader> {
  const record = await readExportRecord(inputPath);
  const pods = record.paths.has(RECORDED_PODS_FILE) ? await readRecordedPods(inputPath) : undefined;
  const recording = record.paths.has(RECORDING_FILE) ? await readRecordingFile(inputPath) : undefined;
  const entries = recording?.entries.filter(({ file }) => record.paths.has(file)) ?? [];
  const entriesByFile = new Map(entries.map((entry) => [entry.file, entry]));

  async function readFile(file: string): Promise<ManifestObject[]> {
    const items = await parseManifests(await readTextFile(file), file);
    const relativePath = path.relative(inputPath, file).replaceAll(path.sep, "/");
    const legacy = record.legacyOrder && { position: record.legacyOrder.get(relativePath) };
    const entry = entriesByFile.get(relativePath);
    const markExported = (item: ManifestObject): ManifestObject => {
      const recorded = pods?.get(objectIdentity(item.object, item.object.metadata.namespace));
      // The user may have added another object to the file.
      const isDescribed = entry?.kind === item.object.kind && entry?.name === item.object.metadata.name;
      return { ...item, exported: { legacy, recorded, details: isDescribed ? entry : undefined } };
    };
    return record.paths.has(relativePath) ? items.map(markExported) : items;
  }
  return { recording: recording && { ...recording, entries }, readFile };
}

function requireObjects(value: unknown, source: string): ApiObject[] {
  return findObjects(value).map((found) => {
    if ("flaw" in found) throw new Error(`${source}: ${found.flaw}`);
    return found.object;
  });
}

/** Reads an export's recorded pods, by the `objectIdentity` of their workload. The user may have deleted the file. */
async function readRecordedPods(folder: string): Promise<ReadonlyMap<string, ApiObject[]> | undefined> {
  const file = path.join(folder, RECORDED_PODS_FILE);
  try {
    const [document] = splitDocuments((await readTextFile(file)).replace(/\r\n?/g, "\n"));
    const entries = Object.entries((await parseDocument(document, RECORDED_PODS_FILE)) ?? {});
    return new Map(entries.map(([workload, objects]) => [workload, requireObjects(objects, workload)]));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw new Error(
      `${file} cannot be read (${message}): delete it to load without the recorded pods, or delete it and export again`,
    );
  }
}

export async function listManifestFiles(
  inputPath: string,
  ancestors: ReadonlySet<string> = new Set(),
): Promise<string[]> {
  if (!(await stat(inputPath)).isDirectory()) return [inputPath];
  // Guard against symlink cycles.
  const real = await realpath(inputPath);
  if (ancestors.has(real)) return [];

  const entries = (await readdir(inputPath)).filter((name) => !name.startsWith(".")).sort();
  for (const [name, advice] of Object.entries(GENERATOR_FILES)) {
    if (entries.includes(name)) throw new Error(`${path.join(inputPath, name)}: this folder is ${advice(inputPath)}`);
  }

  const found: string[] = [];
  for (const name of entries) {
    const entry = path.join(inputPath, name);
    if ((await stat(entry)).isDirectory())
      found.push(...(await listManifestFiles(entry, new Set([...ancestors, real]))));
    else if (/\.(ya?ml|json)$/i.test(name)) found.push(entry);
  }
  return found;
}

const kustomizationAdvice = (inputPath: string): string =>
  `a kustomization, not plain manifests; render it to a file first: kubectl kustomize ${commandLine(inputPath)} > all.yaml`;

/**
 * Files that mark a folder as a Helm chart or a kustomization, each with the error text that explains how to render it.
 */
const GENERATOR_FILES: Readonly<Record<string, (inputPath: string) => string>> = {
  "Chart.yaml": (inputPath) =>
    `a Helm chart, not plain manifests; render it to a file first: helm template ${commandLine(inputPath)} > all.yaml`,
  "kustomization.yaml": kustomizationAdvice,
  "kustomization.yml": kustomizationAdvice,
  Kustomization: kustomizationAdvice,
};

/**
 * Parses the objects in a YAML or JSON file, including multiple documents and lists. Accepts UTF-8 or UTF-16, a byte
 * order mark and any line endings. Each object needs apiVersion, kind and metadata. Errors include the source location.
 */
export async function parseManifests(content: string | Uint8Array, source: string): Promise<ManifestObject[]> {
  const decoded = typeof content === "string" ? content.replace(/^\ufeff/, "") : textOfFile(content, source);
  const text = decoded.replace(/\r\n?/g, "\n");

  const { objects, problems } = await scanManifests(text, source);
  if (problems.length > 0) throw problems[0].error;
  if (objects.some(({ object }) => isTemplate(object))) throw templateError(source, findTemplateLine(text) ?? 1);
  return objects;
}
