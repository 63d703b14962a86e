/** Asks the lab's API server what it would say to `kubectl apply`. The text is untrusted, so the work is limited. */
import { isRecord } from "../../api/machinery/exact.js";
import type { ClusterApi } from "../../client/remote/cluster-api.js";
import { parseDocument, type SourceDocument, splitDocuments } from "../../cluster/manifests/documents.js";
import { createLineFinder } from "../../cluster/manifests/field-lines.js";
import { findObjects } from "../../cluster/manifests/scan.js";
import type { DryRun, ManifestProblem } from "../../ui/protocol/editor.js";

const MAX_OBJECTS = 50;
const MAX_PROBLEMS = 20;
const TIME_LIMIT_MS = 30_000;
/** Aliases can expand a short text to millions of values. The check ends at a document that is longer as JSON. */
const MAX_EXPANDED_LENGTH = 1024 * 1024;
const OTHER_KINDS = new Set<unknown>(["Kustomization", "Config", "List"]);
const DRY_RUN = "?dryRun=All&fieldValidation=Strict";

/** An object as the learner wrote it, so any field may have another type. */
type Manifest = { apiVersion?: string; kind?: string; metadata?: { name?: string; namespace?: string } };
type Definition = Manifest & { spec?: { group?: string; names?: { kind?: string } } };
type PlacedManifest = { readonly object: Manifest; readonly document: SourceDocument; readonly fieldPath: string };
type ManifestError = { readonly message: string; readonly field?: string; readonly needsNewObject?: boolean };

/** Builds a URL path. Returns undefined if a segment could lead to another path. */
const pathOf = (...segments: unknown[]): string | undefined =>
  segments.every((segment) => typeof segment === "string" && /^\w[\w.:-]*$/.test(segment))
    ? `/${segments.join("/")}`
    : undefined;

/** Builds a merge patch that, like `kubectl apply`, removes the fields that only the last manifest had. */
function withRemovals(wanted: unknown, last: unknown): unknown {
  if (!isRecord(wanted) || !isRecord(last)) return wanted;
  const keys = Object.keys({ ...last, ...wanted });
  return Object.fromEntries(keys.map((key) => [key, withRemovals(wanted[key] ?? null, last[key])]));
}

/** Tries to update the object at `route`. Returns undefined if there is none. */
async function update(api: ClusterApi, route: string, object: Pick<Manifest, "kind">) {
  const live = await api.request("GET", route);
  if (live.code !== 200) return undefined;
  const last = live.body.metadata.annotations?.["kubectl.kubernetes.io/last-applied-configuration"] ?? "{}";
  // A merge patch replaces lists, which would drop the volume that admission has added to a pod.
  const type = `application/${object.kind === "Pod" ? "strategic-" : ""}merge-patch+json`;
  return api.request("PATCH", route + DRY_RUN, withRemovals(object, JSON.parse(last)), type);
}

/** Tries to create the object, or to update it if it exists. Returns the Status of a failure. */
async function apply(
  api: ClusterApi,
  { apiVersion, kind, metadata, ...rest }: Manifest,
  namespace: unknown,
  isNew: boolean,
) {
  const failure = (field: string, message: string) => ({ details: { causes: [{ field, message }] } });
  const missing = kind ? "apiVersion" : "kind";
  const misspelled = Object.keys(rest).find((key) => key.toLowerCase() === missing.toLowerCase());
  if (!apiVersion || !kind) return { message: `${missing} not set`, field: misspelled };
  const parts = String(apiVersion).split("/");
  const root = parts.length <= 2 && pathOf(parts.length === 1 ? "api" : "apis", ...parts);
  const served = root ? await api.request("GET", root).catch(() => undefined) : undefined;
  const resource = served?.body.resources?.find(
    (each: Manifest & { name: string }) => each.kind === kind && pathOf(each.name),
  );
  if (!resource)
    return failure(
      served?.code === 200 ? "kind" : "apiVersion",
      `no matches for kind "${kind}" in version "${apiVersion}"`,
    );
  const collection = pathOf(...(resource.namespaced ? ["namespaces", namespace] : []), resource.name);
  if (!collection) return failure("metadata.namespace", "invalid namespace");

  const placed = resource.namespaced && isRecord(metadata) ? { ...metadata, namespace } : metadata;
  const object = { apiVersion, kind, metadata: placed, ...rest };
  const created = await api.request("POST", root + collection + DRY_RUN, object);
  // Decoding errors, which have the code 400, are the same for an update.
  const name = created.code > 400 && !isNew && pathOf(metadata?.name);
  const response = (name && (await update(api, root + collection + name, object))) || created;
  // The API server validates a new object before it finds that the name is taken.
  const needsNewObject = created.code === 409 && response.code === 422;
  return response.code < 300 ? undefined : { ...response.body, needsNewObject };
}

/** Returns the errors of one object, or undefined if it needs another object of the file, which may not exist yet. */
async function check(
  api: ClusterApi,
  object: Manifest,
  all: readonly Definition[],
): Promise<ManifestError[] | undefined> {
  const [group] = String(object.apiVersion).split("/");
  if (all.some(({ spec }) => spec?.group === group && spec.names?.kind === object.kind)) return;
  const lacksDefined = (message = ""): boolean => {
    const words = message.toLowerCase().split(/[\s"]+/);
    const isNamed = ({ kind, metadata }: Manifest) =>
      words.includes(String(metadata?.name)) && words.some((word) => word.startsWith(String(kind).toLowerCase()));
    return words.includes("found") && all.some((other) => other !== object && isNamed(other));
  };
  let status = await apply(api, object, object.metadata?.namespace || api.namespace, false);
  if (lacksDefined(status?.message)) {
    // Validation is the same in every namespace, but whatever else an existing one says does not apply.
    status = await apply(api, object, "default", true);
    if (status && status.code !== 422) return;
  }
  if (!status) return [];
  const causes: ManifestError[] = status.details?.causes?.filter(({ field }: ManifestError) => field) ?? [];
  if (status.needsNewObject && causes.length > 0) {
    const name = `${object.kind} ${object.metadata?.name}`;
    return causes.map(({ field }) => ({ field, message: `${name}, ${field}`, needsNewObject: true }));
  }
  if (causes.length > 0) return causes.map(({ field, message }) => ({ field, message: `${field}: ${message}` }));
  const { message } = status;
  const unknown = [...message.matchAll(/unknown field "([^"]+)"/g)].map(([text, field]) => ({ message: text, field }));
  const field =
    status.details?.kind === "namespaces" ? "metadata.namespace" : /struct field \w*\.(\S+) of/.exec(message)?.[1];
  return unknown.length > 0 ? unknown : [{ message, field: field ?? status.field }];
}

/** Keeps what is meant as an object, however flawed. Other YAML, such as a patch or a kubeconfig, is not for the API server. */
function selectManifests(document: SourceDocument, value: unknown): PlacedManifest[] {
  const manifests: PlacedManifest[] = [];
  for (const found of isRecord(value) ? findObjects(value) : []) {
    const object: unknown = "object" in found ? found.object : found.value;
    const hasType = isRecord(object) && Object.keys(object).some((key) => /^(?:kind|apiVersion)$/i.test(key));
    if (hasType && !OTHER_KINDS.has(object.kind)) manifests.push({ object, document, fieldPath: found.fieldPath });
  }
  return manifests;
}

function locate({ document, fieldPath }: PlacedManifest, errors: readonly ManifestError[]): ManifestProblem[] {
  if (errors.length === 0) return [];
  const lineOf = createLineFinder(document);
  return errors
    .slice(0, MAX_PROBLEMS)
    .map(({ field, ...error }) => ({ ...error, line: field ? lineOf(`${fieldPath}.${field}`) : undefined }));
}

export async function dryRun(api: ClusterApi, text: string): Promise<DryRun> {
  const documents = splitDocuments(text.replace(/^\ufeff/, ""));
  let found: PlacedManifest[] = [];
  for (const document of documents.slice(0, MAX_OBJECTS)) {
    // A class shares this process.
    await new Promise(setImmediate);
    try {
      const value = await parseDocument(document, "");
      if (JSON.stringify(value).length > MAX_EXPANDED_LENGTH) return { problems: [], isPartial: true };
      found = found.concat(selectManifests(document, value));
    } catch (error) {
      const message = (error as Error).message.replace(/^[:,] /, "");
      return { problems: [{ message, line: Number(/line (\d+):/.exec(message)?.[1]) || undefined }], isPartial: true };
    }
  }
  const problems: ManifestProblem[] = [];
  const manifests = found.slice(0, MAX_OBJECTS);
  const objects = manifests.map(({ object }) => object);
  let isPartial = Math.max(documents.length, found.length) > MAX_OBJECTS || found.length === 0;
  // A webhook may delay each request.
  const deadline = performance.now() + TIME_LIMIT_MS;
  for (const manifest of manifests) {
    if (problems.length >= MAX_PROBLEMS || performance.now() > deadline) return { problems, isPartial: true };
    const errors = await check(api, manifest.object, objects).catch(() => undefined);
    isPartial ||= !errors;
    problems.push(...locate(manifest, errors ?? []));
  }
  return { problems, isPartial };
}
