import { setTimeout as sleep } from "node:timers/promises";
import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject, SpecAndStatus } from "../../../api/kinds/object.js";
import type { ObjectMeta } from "../../../api/kinds/schema/api/meta.v1.js";
import { ApiResponseError, type JsonApiClient } from "./api-client.js";
import { collectionPath, discoverResources, type ResourceDescription } from "./discovery.js";
import { isCrd, objectIdentity, sortByInstallOrder } from "./order.js";
import { isJobFinished, isSystemFinalizer, portableStatus, toPortable } from "./portable.js";
import type { ManifestObject } from "./read.js";

export interface ImportOptions {
  /** The namespace for objects that name none; default `default`. */
  readonly namespace?: string;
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
  { namespace = "default" }: ImportOptions = {},
): Promise<ImportResult> {
  const uids = new Set(manifests.map(({ object }) => object.metadata.uid).filter(Boolean));
  // An object with a UID was saved from a cluster, as by `kubectl get -o yaml`. Strip its cluster-specific fields.
  const items = manifests.map((item) => ({
    ...item,
    object: item.object.metadata.uid ? toPortable(item.object, (uid) => uids.has(uid)) : item.object,
  }));
  const crdGroups = new Set(items.flatMap(({ object }) => (isCrd(object) ? [object.spec?.group] : [])));
  const importer = new Importer(client, namespace, crdGroups);
  const errors: string[] = [];
  for (const { object, source } of sortByInstallOrder(items)) {
    try {
      await importer.importObject(object);
    } catch (error) {
      if (!(error instanceof ApiResponseError)) throw error;
      errors.push(
        `${source}: ${object.kind} ${object.metadata.name ?? object.metadata.generateName}: ${error.message}`,
      );
    }
  }
  return {
    created: importer.created,
    changed: importer.changed,
    unchanged: importer.unchanged,
    createdNamespaces: importer.namespaces,
    errors,
  };
}

class Importer {
  created = 0;
  changed = 0;
  unchanged = 0;
  readonly namespaces: string[] = [];
  /** Caches the discovered resources by apiVersion. */
  readonly #versions = new Map<string, readonly ResourceDescription[]>();
  readonly #knownNamespaces = new Set<string>();
  /** The UIDs of imported objects by `objectIdentity`, for resolving owner references. */
  readonly #uids = new Map<string, string>();

  constructor(
    readonly client: JsonApiClient,
    readonly namespace: string,
    /** The API groups of the CRDs that are being imported. */
    readonly crdGroups: ReadonlySet<string>,
  ) {}

  async importObject(manifest: ApiObject): Promise<void> {
    const resource = await this.#discoverResource(manifest);
    const namespace = resource.namespaced ? (manifest.metadata.namespace ?? this.namespace) : "";
    if (namespace) await this.#ensureNamespace(namespace);
    const ownerReferences = await this.#resolveOwners(manifest, namespace);
    const object: ConventionalObject = {
      ...manifest,
      metadata: { ...manifest.metadata, ...(ownerReferences && { ownerReferences }) },
    };
    await this.#writeWithStatus(resource, namespace, object);
  }

  /** Writes an object, and then its status if that needs a separate request. In that case, removes `object.status`. */
  async #writeWithStatus(resource: ResourceDescription, namespace: string, object: ConventionalObject): Promise<void> {
    // A Node is created with its status, although it has a status subresource.
    const hasSeparateStatus = resource.hasStatus && resource.name !== "nodes";
    const status = hasSeparateStatus ? portableStatus(object) : undefined;
    if (hasSeparateStatus) delete object.status;

    // Create a finished Job as suspended, so that it does not run again before its status is set.
    const mustSuspend = resource.apiVersion === "batch/v1" && isJobFinished(status) && object.spec?.suspend !== true;
    const stored = await this.#write(
      resource,
      namespace,
      mustSuspend ? { ...object, spec: { ...object.spec, suspend: true } } : object,
    );
    this.#uids.set(objectIdentity(object, namespace), stored.metadata.uid ?? "");
    if (resource.name === "namespaces") this.#knownNamespaces.add(stored.metadata.name ?? "");

    const objectPath = `${collectionPath(resource, namespace)}/${encodeURIComponent(stored.metadata.name ?? "")}`;
    if (status) await this.client.send("PATCH", `${objectPath}/status`, { status }, MERGE_PATCH);
    if (mustSuspend)
      await this.client.send("PATCH", objectPath, { spec: { suspend: object.spec?.suspend ?? false } }, MERGE_PATCH);
  }

  /**
   * Creates an object, or patches it if it exists. Retries while its CRD or its namespace's ServiceAccount is not
   * ready.
   */
  async #write(resource: ResourceDescription, namespace: string, object: SpecAndStatus): Promise<ApiObject> {
    const path = collectionPath(resource, namespace);
    const startedAt = performance.now();
    const deadline = startedAt + READY_TIMEOUT_MS;
    for (;;) {
      try {
        const stored = await this.client.send("POST", `${path}?${WRITE_QUERY}`, object);
        this.created++;
        return stored;
      } catch (error) {
        if (!(error instanceof ApiResponseError)) throw error;
        const existing = await this.#findExisting(resource, namespace, object, error);
        if (existing)
          return this.#patchExisting(`${path}/${encodeURIComponent(object.metadata.name ?? "")}`, existing, object);

        if (!this.#isRetriable(resource, error) || performance.now() > deadline) throw error;
        if (lacksDefaultAccount(error) && performance.now() > startedAt + SERVICE_ACCOUNT_TIMEOUT_MS)
          await this.#createDefaultServiceAccount(namespace);
        await sleep(RETRY_DELAY_MS);
      }
    }
  }

  /** Fetches the object of the same name, if the error from creating the object suggests that one exists. */
  async #findExisting(
    resource: ResourceDescription,
    namespace: string,
    { metadata }: ApiObject,
    error: ApiResponseError,
  ): Promise<ApiObject | undefined> {
    // Creating an existing Service can fail with 422, because its ports are allocated before its name is checked.
    const mayExist = error.code === 409 || error.code === 422;
    return metadata.name && mayExist ? this.#get(resource, namespace, metadata.name) : undefined;
  }

  /**
   * Whether a create failed for lack of something that appears shortly: a new namespace's ServiceAccount, or a new
   * CRD's resource.
   */
  #isRetriable(resource: ResourceDescription, error: ApiResponseError): boolean {
    return lacksDefaultAccount(error) || (error.code === 404 && this.crdGroups.has(groupOf(resource.apiVersion)));
  }

  /** Creates a namespace's default ServiceAccount, for a cluster in which no controller does. */
  async #createDefaultServiceAccount(namespace: string): Promise<void> {
    const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace } };
    await this.client
      .send("POST", `/api/v1/namespaces/${encodeURIComponent(namespace)}/serviceaccounts?${WRITE_QUERY}`, account)
      .catch(ignoreAlreadyExists);
  }

  async #patchExisting(objectPath: string, existing: ApiObject, manifest: ApiObject): Promise<ApiObject> {
    const object = withFinalizersOf(existing, manifest);
    if (isSubset({ ...object, metadata: { ...object.metadata, namespace: existing.metadata.namespace } }, existing)) {
      this.unchanged++;
      return existing;
    }
    // Use a strategic merge patch for Pods. Admission adds items to a Pod's lists, and a plain merge patch would try to
    // remove those items, which is forbidden.
    const patchType =
      object.kind === "Pod" && object.apiVersion === "v1" ? "application/strategic-merge-patch+json" : MERGE_PATCH;
    const changed = await this.client.send("PATCH", `${objectPath}?${WRITE_QUERY}`, object, patchType);
    this.changed++;
    return changed;
  }

  #get(resource: ResourceDescription, namespace: string, name: string): Promise<ApiObject | undefined> {
    return this.client
      .get(`${collectionPath(resource, resource.namespaced ? namespace : "")}/${encodeURIComponent(name)}`)
      .catch(ignoreNotFound);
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
      if (!this.crdGroups.has(groupOf(apiVersion)) || performance.now() > deadline)
        throw new ApiResponseError(
          404,
          `no matches for kind "${kind}" in version "${apiVersion}": the cluster does not know it, and no file defines it`,
        );
      await sleep(RETRY_DELAY_MS);
    }
  }

  async #ensureNamespace(name: string): Promise<void> {
    if (this.#knownNamespaces.has(name)) return;
    const stored = await this.client
      .send("POST", `/api/v1/namespaces?${WRITE_QUERY}`, { apiVersion: "v1", kind: "Namespace", metadata: { name } })
      .catch(ignoreAlreadyExists);
    if (stored) this.namespaces.push(name);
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
    const existing = resource && (await this.#get(resource, namespace, owner.name));
    return existing?.metadata.uid;
  }
}

const MERGE_PATCH = "application/merge-patch+json";
const WRITE_QUERY = "fieldValidation=Strict&fieldManager=mockube-import";

const lacksDefaultAccount = (error: ApiResponseError): boolean =>
  error.code === 403 && /serviceaccount "default" not found/.test(error.message);

function ignoreNotFound(error: unknown): undefined {
  if (!(error instanceof ApiResponseError) || error.code !== 404) throw error;
}

function ignoreAlreadyExists(error: unknown): undefined {
  if (!(error instanceof ApiResponseError) || error.reason !== "AlreadyExists") throw error;
}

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
