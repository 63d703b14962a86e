/** Finds the objects in YAML and JSON files, and replaces what only the user's pipeline could fill in. */
import path from "node:path";
import { KINDS } from "../../api/kinds/registry.js";
import { decodeText, textOfFile } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { type ExactJson, toPlainJson } from "../../api/machinery/json.js";
import { objectIdentity } from "../../cluster/manifests/order.js";
import { type ScanProblem, scanManifests } from "../../cluster/manifests/scan.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import { ownerOf } from "./applications/owners.js";
import { invalidManifest } from "./findings.js";
import { shown } from "./trees.js";
import { type DefinedObject, NoVerdictError, RenderError, type RenderNotes } from "./types.js";

export const STAND_IN_VALUE = "stand-in";

/** Parses the settings of a chart or a kustomization. Like their tools, this lets the last of two equal keys win. */
export const parseYaml = async (text: string): Promise<unknown> =>
  toPlainJson((await yamlToJson(text)).value as ExactJson);

/** Templates often leave a list or a map empty, which means the same as leaving it out. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== null).map(withoutNulls);
  if (!isRecord(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => (item === null ? [] : [[key, withoutNulls(item)]])),
  );
}

/** Keeps the object as it is written for the API server, and gives everything else one without nulls. */
export const normalize = (item: DefinedObject): DefinedObject => ({
  ...item,
  object: withoutNulls(item.object) as DefinedObject["object"],
  written: item.object,
});

/** Reads the output of Helm or kustomize, which themselves refuse what is no object. */
export async function readRendered(text: string): Promise<DefinedObject["object"][]> {
  const { objects } = await scanManifests(text, "");
  return objects.map(({ object }) => object as DefinedObject["object"]);
}

/** Tools such as Skaffold and kustomize give their own settings a kind. */
const SETTINGS_GROUP = /^(skaffold|kustomize\.config\.k8s\.io|kind\.x-k8s\.io|k3d\.io|eksctl\.io|backstage\.io)\//;
const MANIFEST_KEYS = ["apiVersion", "kind", "metadata"];
const BUILT_IN_KINDS = new Set<unknown>(KINDS.map(({ kind }) => kind));
const EXAMPLE_FILE = /(^|[._-])(example|sample|template|dist)[._-]/i;

const looksLikeManifest = (text: string): boolean =>
  MANIFEST_KEYS.filter((key) => new RegExp(`(^|^[ \\t]*"|[{,]\\s*"?)${key}"?\\s*:`, "m").test(text)).length > 1;

/** NUL bytes come from UTF-16, for which the reader has an error. */
export const mayBeManifest = (content: Buffer): boolean => looksLikeManifest(decodeText(content).replaceAll("\0", ""));

const isSettings = (value: unknown): boolean => isRecord(value) && SETTINGS_GROUP.test(String(value.apiVersion));

/** Returns an error that kubectl would have too, or else what was left out, if anything. */
function classifyProblem({ type, error, value, fieldPath = "" }: ScanProblem, file: string) {
  if (type === "duplicate-keys") return {};
  if (type === "trailing-text") return { skipped: "text after the end of a document, which is never applied" };
  if (type === "syntax") return { error: error.message.slice(`${file}: `.length) };
  if (isSettings(value)) return { skipped: "the settings of a tool" };

  const fields = isRecord(value) ? value : {};
  const missing = MANIFEST_KEYS.filter((key) => !fields[key]);
  const flaw =
    missing.length > 0 ? `has no ${missing.join(" and no ")}` : "has an invalid apiVersion, kind or metadata";
  if (fieldPath.startsWith(".items")) return { error: `${fieldPath.slice(1)} of the list ${flaw}` };
  const isMeantAsObject = missing.length <= 1 && (fields.spec || BUILT_IN_KINDS.has(fields.kind));
  return isMeantAsObject ? { error: `the object ${flaw}` } : { skipped: "a document that is no manifest" };
}

/** Returns undefined for a file that is no manifest. One that only has the wrong encoding gets an error. */
function decodeManifest(file: string, content: Buffer): string | undefined {
  if (!mayBeManifest(content)) return undefined;
  try {
    return textOfFile(content, file);
  } catch (error) {
    throw new RenderError((error as Error).message.slice(file.length).replace(/^[:,] /, ""), file);
  }
}

async function readManifestFile(file: string, content: Buffer, notes: RenderNotes): Promise<DefinedObject[]> {
  const skip = (what: string): void => void notes.notChecked.push({ what, file });
  const refuse = (message: string, line?: number): void =>
    void notes.findings.push(invalidManifest(message, { file, line }));

  const text = decodeManifest(file, content);
  const scanned = text === undefined ? undefined : await scanManifests(text, file);
  if (!scanned || scanned.problems.some(({ type }) => type === "template")) {
    skip(scanned ? "a template" : "a file that is no manifest");
    return [];
  }
  for (const problem of scanned.problems) {
    const { error, skipped } = classifyProblem(problem, file);
    if (error) refuse(error, problem.line);
    if (skipped) skip(skipped);
  }

  const defined: DefinedObject[] = [];
  for (const { object, origin } of scanned.objects) {
    const { line } = origin.document;
    if (isSettings(object)) skip("the settings of a tool");
    else if (object.kind === "Secret" && EXAMPLE_FILE.test(path.basename(file))) skip("the example of a Secret");
    else if (origin.fieldPath.startsWith("[")) refuse("an array of objects cannot be applied: use kind: List", line);
    else defined.push({ object: object as DefinedObject["object"], file, line });
  }
  return defined;
}

/** What a renderer has printed by mistake could hide objects, which would then seem to be removed or absent. */
export async function readCommandOutput(output: Buffer, notes: RenderNotes): Promise<DefinedObject[]> {
  const file = "the output of --render";
  const { objects, problems } = await scanManifests(decodeText(output), file);
  // The problem's own words could quote a Secret.
  const problem = problems.find(({ type, value }) => type !== "duplicate-keys" && !isSettings(value));
  if (problem || objects.length === 0)
    throw new NoVerdictError(
      `${file} has ${problem ? `something else than manifests at line ${problem.line}` : "no objects"}\nThe command must print only YAML or JSON objects, and its messages on standard error`,
    );
  const manifests = objects.filter(({ object }) => !isSettings(object));
  if (manifests.length < objects.length) notes.notChecked.push({ what: "the settings of a tool", file });
  return manifests.map(({ object }) => ({ object: object as DefinedObject["object"], file }));
}

/**
 * A folder can have alternatives for one object, such as one for each stage. The first is checked. Objects that Flux or
 * Argo CD has rendered are all kept, because their applications decide whether they are the same.
 */
export async function readManifestFiles(
  files: readonly (readonly [file: string, content: Buffer])[],
  namespace: string,
  notes: RenderNotes,
): Promise<DefinedObject[]> {
  const byIdentity = new Map<unknown, DefinedObject>();
  for (const [file, content] of files) {
    for (const item of await readManifestFile(file === "-" ? file : shown(file), content, notes)) {
      const { kind, metadata } = item.object;
      const isComparable = metadata.name && !ownerOf(item.object);
      const identity = isComparable ? objectIdentity(item.object, metadata.namespace ?? namespace) : item;
      const first = byIdentity.getOrInsert(identity, item);
      if (first.file === item.file) byIdentity.set(identity, item);
      else notes.notChecked.push({ what: `a second definition of ${kind} ${metadata.name}`, file: item.file });
    }
  }
  return [...byIdentity.values()];
}

/** A variable of envsubst or Flux, with its default. */
const VARIABLE = /(?<!\$)\$\{(\w+)(?::?[=-]([^}]*))?\}/g;
/** In these fields, the variables belong to the container's shell or program. */
const LITERAL_FIELDS = /^(data|stringData|binaryData|command|args|annotations|value)$/;
const NUMERIC_FIELDS = /^(replicas|port|cpu|memory|storage)$|Replicas$|Port$|Seconds$/;

function substitute(value: unknown, field: string, onVariable: (name: string) => void): unknown {
  if (LITERAL_FIELDS.test(field)) return value;
  if (Array.isArray(value)) return value.map((item) => substitute(item, field, onVariable));
  if (isRecord(value) && Object.getPrototypeOf(value) === Object.prototype)
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, substitute(item, key, onVariable)]));
  if (typeof value !== "string" || !value.includes("${")) return value;
  const isNumeric = NUMERIC_FIELDS.test(field);
  const amount = /^(memory|storage)$/.test(field) && value.endsWith("}") ? "1Gi" : "1";
  const text = value.replace(VARIABLE, (_, name, fallback) => {
    onVariable(name);
    return fallback ?? (isNumeric ? amount : STAND_IN_VALUE);
  });
  return isNumeric && /^\d+$/.test(text) ? Number(text) : text;
}

/** Keeps the keys of a file that SOPS has encrypted, and gives each `${VARIABLE}` a value. */
export function fillInValues(item: DefinedObject, notes: RenderNotes): DefinedObject {
  const { file } = item;
  const { sops, ...rest }: Record<string, unknown> = { ...item.object };
  if (sops) {
    notes.notChecked.push({ what: "values that SOPS has encrypted", file });
    const keys = [rest.data, rest.stringData].flatMap((data) => Object.keys(data ?? {}));
    const values = Object.fromEntries(keys.map((key) => [key, key.startsWith(".docker") ? "{}" : STAND_IN_VALUE]));
    if (rest.kind === "Secret") Object.assign(rest, { data: undefined, stringData: values });
  }
  let hasInventedValues = Boolean(sops);
  // A schema's descriptions and rules are no templates.
  const object = substitute(rest, rest.kind === "CustomResourceDefinition" ? "data" : "", (name) => {
    hasInventedValues = true;
    notes.needs.push({ kind: "Variable", name, file });
  });
  const original = hasInventedValues ? item.object : undefined;
  return { ...item, object: object as DefinedObject["object"], hasInventedValues, original };
}
