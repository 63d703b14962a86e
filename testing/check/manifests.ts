/** Finds the objects in YAML and JSON files, and replaces what only the user's pipeline could fill in. */
import path from "node:path";
import { textOfFile } from "../../api/kinds/text.js";
import { isRecord } from "../../api/machinery/exact.js";
import { type ExactJson, toPlainJson } from "../../api/machinery/json.js";
import { splitDocuments } from "../../cluster/manifests/documents.js";
import { objectIdentity } from "../../cluster/manifests/order.js";
import { findTemplateLine } from "../../cluster/manifests/templates.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import { invalidManifest } from "./findings.js";
import { shown } from "./trees.js";
import type { DefinedObject, RenderNotes } from "./types.js";

export const STAND_IN_VALUE = "stand-in";

/** Like kubectl and Helm, this lets the last of two equal keys win. */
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

export function objectsIn(document: unknown): DefinedObject["object"][] {
  if (!isRecord(document) || typeof document.apiVersion !== "string" || typeof document.kind !== "string") return [];
  if (Array.isArray(document.items) && document.kind.endsWith("List")) return document.items.flatMap(objectsIn);
  return isRecord(document.metadata) ? [withoutNulls(document) as DefinedObject["object"]] : [];
}

/** Tools such as Skaffold and kustomize give their own settings a kind. */
const SETTINGS_GROUP = /^(skaffold|kustomize\.config\.k8s\.io|kind\.x-k8s\.io|k3d\.io|eksctl\.io|backstage\.io)\//;
const MANIFEST_KEYS = ["apiVersion", "kind", "metadata"];
const EXAMPLE_FILE = /(^|[._-])(example|sample|template|dist)[._-]/i;

const looksLikeManifest = (text: string): boolean =>
  MANIFEST_KEYS.filter((key) => new RegExp(`(^|^\\s*"|[{,]\\s*"?)${key}"?\\s*:`, "m").test(text)).length > 1;

async function readManifestFile(file: string, content: Buffer, notes: RenderNotes): Promise<DefinedObject[]> {
  const skip = (what: string): [] => {
    notes.notChecked.push({ what, file });
    return [];
  };
  const whole = textOfFile(content, file);
  if (!looksLikeManifest(whole)) return skip("a file that is no manifest");
  const defined: DefinedObject[] = [];
  for (const { text, line } of splitDocuments(whole)) {
    let document: unknown;
    try {
      document = await parseYaml(text);
    } catch {
      if (findTemplateLine(whole) !== undefined) return skip("a template");
      // With this padding, the message has the file's line number.
      const error = await parseYaml("\n".repeat(line - 1) + text).catch(String);
      notes.findings.push(invalidManifest(String(error).replace(/^\w*Error: /, ""), { file, line }));
      continue;
    }
    const objects = objectsIn(document);
    const missing = MANIFEST_KEYS.filter((key) => !isRecord(document) || !document[key]);
    if (isRecord(document) && SETTINGS_GROUP.test(String(document.apiVersion))) skip("the settings of a tool");
    else if (objects.length > 0) defined.push(...objects.map((object) => ({ object, file, line })));
    else if (isRecord(document) && document.spec && missing.length === 1)
      notes.findings.push(invalidManifest(`the object has no ${missing[0]}`, { file, line }));
    else if (document !== null) skip("a document that is no manifest");
  }
  const isExample = ({ object }: DefinedObject) => object.kind === "Secret" && EXAMPLE_FILE.test(path.basename(file));
  return defined.filter((item) => !isExample(item) || !skip("the example of a Secret"));
}

/** A folder can have alternatives for one object, such as one for each stage. The first is checked. */
export async function readManifestFiles(
  files: readonly (readonly [file: string, content: Buffer])[],
  namespace: string,
  notes: RenderNotes,
): Promise<DefinedObject[]> {
  const byIdentity = new Map<unknown, DefinedObject>();
  for (const [file, content] of files) {
    for (const item of await readManifestFile(file === "-" ? file : shown(file), content, notes)) {
      const { kind, metadata } = item.object;
      const identity = metadata.name ? objectIdentity(item.object, metadata.namespace ?? namespace) : item;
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
  return { ...item, object: object as DefinedObject["object"], hasInventedValues };
}
