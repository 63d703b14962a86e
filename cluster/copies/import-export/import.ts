import { setTimeout as sleep } from "node:timers/promises";
import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { ObjectMeta } from "../../../api/kinds/schema/api/meta.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { isRecord } from "../../../api/machinery/exact.js";
import { ignoreErrors } from "../../../client/errors.js";
import { POLICIES_AT_PARAMETER } from "../../../server/pipeline/contracts/types.js";
import { isBuiltInKind, isCrd, objectIdentity } from "../../manifests/order.js";
import type { ManifestObject } from "../../manifests/read.js";
import { describeRefusedManifest } from "../../manifests/refusal.js";
import type { BatchWriter } from "../../manifests/writer.js";
import { ApiResponseError, type JsonApiClient } from "./api-client.js";
import { loadBatch } from "./batch.js";
import { collectionPath, discoverResources, type ResourceDescription } from "./discovery.js";
import { isJobFinished, isSystemFinalizer, portableStatus, toPortableManifests } from "./portable.js";

export interface ImportOptions {
  /** The namespace for objects that name none; default `default`. */
  readonly namespace?: string;
  /** Gets each object that `errors` has, with the server's message. */
  readonly onRefused?: (item: ManifestObject, message: string) => void;
}

export interface ImportResult {
  readonly created: number;
  /** Existing objects that were changed to match the files. */
  readonly changed: number;
  /** Existing objects that already matched the files. */
  readonly unchanged: number;
  /** The namespaces that the import created implicitly, because objects use them and no file defines them. */
  readonly createdNamespaces: readonly string[];
  /** The errors of the server, each with the source location of its object. The other objects were imported. */
  readonly errors: readonly string[];
}

/** How long to wait until objects can use a new CRD or namespace, in milliseconds. */
const READY_TIMEOUT_MS = 10_000;
const RETRY_DELAY_MS = 20;
/** After this time, the importer creates a namespace's default ServiceAccount itself. */
const SERVICE_ACCOUNT_TIMEOUT_MS = 1_000;

/**
 * Imports objects into a running cluster, in dependency order. An existing object is patched, so it keeps the fields
 * that its manifest omits. Unknown fields are errors.
 */
export async function importInto(
  client: JsonApiClient,
  manifests: readonly ManifestObject[],
  { namespace = "default", onRefused }: ImportOptions = {},
): Promise<ImportResult> {
  const importer = new Importer(client, namespace);
  const errors: string[] = [];
  const reportFor =
    (item: ManifestObject) =>
    async (error: unknown): Promise<undefined> => {
      if (!(error instanceof ApiResponseError)) throw error;
      if (item.isOptional) return;
      onRefused?.(item, error.message);
      errors.push(await describeRefusedManifest(item, error.message));
    };
  const writer: BatchWriter = {
    settle: (withinMs) => importer.settle(withinMs),
    find: (object) => importer.find(object).catch(ignoreRefusal),
    write: (item, policiesAt) => importer.importObject(item.object, policiesAt).catch(reportFor(item)),
    patchMetadata: (item, ...patch) => importer.patchMetadata(item.object, ...patch).catch(reportFor(item)),
  };
  await loadBatch(toPortableManifests(manifests), writer, namespace);
  return { ...importer.result, errors };
}

class Importer {
  readonly result = { created: 0, changed: 0, unchanged: 0, createdNamespaces: [] as string[] };
  /** Caches the discovered resources by apiVersion. */
  readonly #versions = new Map<string, readonly ResourceDescription[]>();
  readonly #knownNamespaces = new Set<string>();
  /** The UIDs of imported objects by `objectIdentity`, for resolving owner references. */
  readonly #uids = new Map<string, string>();
  /** The API groups of the CRDs that have been imported. */
  readonly #crdGroups = new Set<string>();
  /** The `group/Kind` of each CRD that has been sent. */
  readonly #definedKinds = new Set<string>();
  /** The revision before the import wrote any policy. */
  #firstRevision: number | undefined;

  constructor(
    readonly client: JsonApiClient,
    readonly namespace: string,
  ) {}

  async settle(withinMs: number): ReturnType<BatchWriter["settle"]> {
    // It is refused if the user is no administrator.
    const result = await this.client.send("POST", `/mockube/settle?within=${withinMs}ms`, {}).catch(ignoreRefusal);
    this.#firstRevision ??= result?.revision;
    return result;
  }

  async find(object: ApiObject): Promise<ApiObject | undefined> {
    return this.client.get(await this.#namespacedPath(object));
  }

  async patchMetadata(object: ApiObject, metadata: object, policiesAt: number | undefined): Promise<void> {
    const path = `${await this.#namespacedPath(object)}?${writeQuery(policiesAt)}`;
    await this.client.send("PATCH", path, { metadata }, MERGE_PATCH).catch(ignoreNotFound);
  }

  async #namespacedPath(object: ApiObject): Promise<string> {
    const { namespace = this.namespace, name = "" } = object.metadata;
    return `${collectionPath(await this.#discoverResource(object), namespace)}/${encodeURIComponent(name)}`;
  }

  /** Creates or patches an object, and then its status if that needs a separate request. */
  async importObject(manifest: ApiObject, policiesAt: number | undefined): Promise<ApiObject> {
    const resource = await this.#discoverResource(manifest);
    const namespace = resource.namespaced ? (manifest.metadata.namespace ?? this.namespace) : "";
    if (namespace) await this.#ensureNamespace(namespace);
    this.#noteDefinition(manifest);
    const ownerReferences = await this.#resolveOwners(manifest, namespace);
    const object: ConventionalObject = {
      ...manifest,
      metadata: { ...manifest.metadata, ...(ownerReferences && { ownerReferences }) },
    };
    // A Node is created with its status, although it has a status subresource.
    const hasSeparateStatus = resource.hasStatus && resource.name !== "nodes";
    const status = hasSeparateStatus ? portableStatus(object) : undefined;
    if (hasSeparateStatus) delete object.status;
    const pathOf = ({ metadata: { name = "" } }: ApiObject): string =>
      `${collectionPath(resource, namespace)}/${encodeURIComponent(name)}`;
    const query = writeQuery(policiesAt);

    // Look first, because admission can refuse a create, such as for its quota, before it finds the name taken.
    const existing = object.metadata.name && (await this.client.get(pathOf(object)).catch(ignoreRefusal));
    // Create a finished Job as suspended, so that it does not run again before its status is set.
    const mustSuspend = !existing && object.apiVersion === "batch/v1" && isJobFinished(status) && !object.spec?.suspend;
    const initial = mustSuspend ? { ...object, spec: { ...object.spec, suspend: true } } : object;
    const stored: ConventionalObject =
      (!existing && (await this.#create(resource, namespace, initial, query))) ||
      (await this.#patch(pathOf(object), existing || (await this.client.get(pathOf(object))), object, query));
    this.#uids.set(objectIdentity(object, namespace), stored.metadata.uid ?? "");
    if (isCrd(manifest)) this.#crdGroups.add(manifest.spec?.group);

    if (status && !isSubset(status, stored.status))
      await this.client.send("PATCH", `${pathOf(stored)}/status?${policiesQuery(policiesAt)}`, { status }, MERGE_PATCH);
    if (mustSuspend)
      await this.client.send("PATCH", `${pathOf(stored)}?${query}`, { spec: { suspend: false } }, MERGE_PATCH);
    return stored;
  }

  /** Remembers a CRD or namespace even if it will be refused. Such a namespace must not be created implicitly. */
  #noteDefinition(manifest: ApiObject): void {
    if (isBuiltInKind(manifest, /^Namespace$/)) this.#knownNamespaces.add(manifest.metadata.name ?? "");
    if (isCrd(manifest)) this.#definedKinds.add(`${manifest.spec?.group}/${manifest.spec?.names?.kind}`);
  }

  /** Retries while the CRD or the namespace's ServiceAccount is not ready. Returns undefined if the name is taken. */
  async #create(resource: ResourceDescription, namespace: string, object: ApiObject, query: string) {
    const startedAt = performance.now();
    for (;;) {
      try {
        const stored: ApiObject = await this.client.send(
          "POST",
          `${collectionPath(resource, namespace)}?${query}`,
          object,
        );
        this.result.created++;
        return stored;
      } catch (error) {
        if (!(error instanceof ApiResponseError)) throw error;
        if (error.reason === "AlreadyExists" && object.metadata.name) return undefined;
        const elapsedMs = performance.now() - startedAt;
        if (!this.#isRetriable(resource, error) || elapsedMs > READY_TIMEOUT_MS) throw error;
        if (lacksDefaultAccount(error) && elapsedMs > SERVICE_ACCOUNT_TIMEOUT_MS)
          await this.#createDefaultServiceAccount(namespace);
        await sleep(RETRY_DELAY_MS);
      }
    }
  }

  /**
   * Whether a create failed for lack of something that appears shortly: a new namespace's ServiceAccount, or a new
   * CRD's resource.
   */
  #isRetriable(resource: ResourceDescription, error: ApiResponseError): boolean {
    return lacksDefaultAccount(error) || (error.code === 404 && this.#crdGroups.has(groupOf(resource.apiVersion)));
  }

  /** Creates a namespace's default ServiceAccount, for a cluster in which no controller does. */
  async #createDefaultServiceAccount(namespace: string): Promise<void> {
    const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace } };
    await this.client
      .send("POST", `/api/v1/namespaces/${encodeURIComponent(namespace)}/serviceaccounts?${writeQuery()}`, account)
      .catch(ignoreExisting);
  }

  async #patch(objectPath: string, existing: ApiObject, manifest: ApiObject, query: string): Promise<ApiObject> {
    const ownFields = existing.metadata.managedFields?.find(({ manager }) => manager === "mockube-import")?.fieldsV1;
    const object = withFinalizersOf(existing, withoutBlankKeys(manifest, ownFields) as ApiObject);
    // Use a strategic merge patch for Pods. Admission adds items to a Pod's lists, and a plain merge patch would try to
    // remove those items, which is forbidden.
    const patchType =
      object.kind === "Pod" && object.apiVersion === "v1" ? "application/strategic-merge-patch+json" : MERGE_PATCH;
    const patch = (options: string) => this.client.send("PATCH", `${objectPath}?${options}`, object, patchType);
    // A manifest can match without being a subset, as with `cpu: 0.5` or `stringData`. Only the server can tell, in a
    // dry run at revision 0, which has no policies.
    const matches =
      isSubset({ ...object, metadata: { ...object.metadata, namespace: existing.metadata.namespace } }, existing) ||
      hasSameContent(existing, await patch(`${writeQuery(0)}&dryRun=All`).catch(ignoreRefusal));
    const stored = matches ? existing : await patch(query);
    this.result[matches ? "unchanged" : "changed"]++;
    return stored;
  }

  async #discoverResource({ apiVersion = "", kind }: ApiObject): Promise<ResourceDescription> {
    const deadline = performance.now() + READY_TIMEOUT_MS;
    for (;;) {
      const resources =
        this.#versions.get(apiVersion) ??
        (await discoverResources(this.client, apiVersion).catch(ignoreNotFound)) ??
        [];
      const found = resources.find((resource) => resource.kind === kind);
      if (found) {
        this.#versions.set(apiVersion, resources);
        return found;
      }
      this.#versions.delete(apiVersion);
      const isRefused =
        !this.#crdGroups.has(groupOf(apiVersion)) && this.#definedKinds.has(`${groupOf(apiVersion)}/${kind}`);
      if (!this.#crdGroups.has(groupOf(apiVersion)) || performance.now() > deadline)
        throw new ApiResponseError(
          404,
          `no matches for kind "${kind}" in version "${apiVersion}": the cluster does not know it, and ${isRefused ? "its CRD was refused" : "no file defines it"}`,
        );
      await sleep(RETRY_DELAY_MS);
    }
  }

  async #ensureNamespace(name: string): Promise<void> {
    if (this.#knownNamespaces.has(name)) return;
    const stored = await this.client
      .send("POST", `/api/v1/namespaces?${writeQuery(this.#firstRevision)}`, {
        apiVersion: "v1",
        kind: "Namespace",
        metadata: { name },
      })
      .catch(ignoreExisting);
    if (stored) this.result.createdNamespaces.push(name);
    this.#knownNamespaces.add(name);
  }

  /**
   * Resolves owner references to UIDs in this cluster. Drops missing owners, which would make the garbage collector
   * delete the object.
   */
  async #resolveOwners({ metadata }: ApiObject, namespace: string): Promise<ObjectMeta["ownerReferences"]> {
    if (!metadata.ownerReferences) return undefined;
    const found = await Promise.all(
      metadata.ownerReferences.map(async (owner) => {
        const uid = owner.uid || (await this.#findOwnerUid(owner, namespace));
        return uid ? [{ ...owner, uid }] : [];
      }),
    );
    return found.flat();
  }

  async #findOwnerUid(
    owner: { apiVersion: string; kind: string; name: string },
    namespace: string,
  ): Promise<string | undefined> {
    const ownerStub = { ...owner, metadata: { name: owner.name } };
    const importedUid =
      this.#uids.get(objectIdentity(ownerStub, namespace)) ?? this.#uids.get(objectIdentity(ownerStub, ""));
    if (importedUid) return importedUid;

    const resources = await discoverResources(this.client, owner.apiVersion).catch(ignoreNotFound);
    const resource = resources?.find(({ kind }) => kind === owner.kind);
    if (!resource) return undefined;
    const path = `${collectionPath(resource, resource.namespaced ? namespace : "")}/${encodeURIComponent(owner.name)}`;
    return (await this.client.get(path).catch(ignoreNotFound))?.metadata.uid;
  }
}

const MERGE_PATCH = "application/merge-patch+json";
const policiesQuery = (policiesAt: number | undefined): string =>
  policiesAt === undefined ? "" : `${POLICIES_AT_PARAMETER}=${policiesAt}`;
const writeQuery = (policiesAt?: number): string =>
  ["fieldValidation=Strict", "fieldManager=mockube-import", policiesQuery(policiesAt)].filter(Boolean).join("&");

/** Templates leave keys blank. So null removes only the entry of a map, or one of the fields that an import has set. */
function withoutBlankKeys(value: unknown, ownFields: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutBlankKeys(item, undefined));
  if (!isRecord(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const entries = Object.entries(value).flatMap(([key, item]) => {
    const own = isRecord(ownFields) ? ownFields[`f:${key}`] : undefined;
    if (item === null) return own ? [[key, null]] : [];
    return [[key, /^(labels|annotations|data)$/.test(key) ? item : withoutBlankKeys(item, own)]];
  });
  return Object.fromEntries(entries);
}

/** Compares two versions of an object, apart from what changes without a client's write. */
function hasSameContent(before: ApiObject, after: ApiObject | undefined): boolean {
  const content = ({ metadata, status, ...rest }: ConventionalObject) => ({
    ...rest,
    metadata: { ...metadata, managedFields: undefined, resourceVersion: undefined },
  });
  return after !== undefined && semanticEqual(content(before), content(after));
}

const lacksDefaultAccount = (error: ApiResponseError): boolean =>
  error.code === 403 && /serviceaccount "default" not found/.test(error.message);

const ignoreRefusal = ignoreErrors((error) => error instanceof ApiResponseError);
const ignoreNotFound = ignoreErrors((error) => error instanceof ApiResponseError && error.code === 404);
const ignoreExisting = ignoreErrors((error) => error instanceof ApiResponseError && error.reason === "AlreadyExists");

/**
 * Returns a copy of `object` that also has the existing object's system finalizers. Exported files omit those, so the
 * patch would otherwise remove them.
 */
function withFinalizersOf(
  { metadata: { finalizers: existingFinalizers = [] } }: ApiObject,
  object: ApiObject,
): ApiObject {
  const { finalizers } = object.metadata;
  if (!finalizers) return object;
  const kept = existingFinalizers.filter((name) => finalizers.includes(name) || isSystemFinalizer(name));
  return {
    ...object,
    metadata: {
      ...object.metadata,
      finalizers: [...kept, ...finalizers.filter((name) => !existingFinalizers.includes(name))],
    },
  };
}

/** Whether every field of `subset` has the same value in `superset`. Arrays must have the same length. */
function isSubset(subset: unknown, superset: unknown): boolean {
  if (typeof subset !== "object" || subset === null || typeof superset !== "object" || superset === null)
    return subset === superset || subset === undefined;
  if (Array.isArray(subset))
    return (
      Array.isArray(superset) &&
      subset.length === superset.length &&
      subset.every((item, i) => isSubset(item, superset[i]))
    );
  return Object.entries(subset).every(([key, item]) => isSubset(item, (superset as Record<string, unknown>)[key]));
}
