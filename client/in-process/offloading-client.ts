import { isObject } from "../../api/kinds/go-fmt.js";
import { type Kind, storageKey } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { goJson } from "../../api/machinery/go-json.js";
import { isConflict } from "../../server/errors.js";
import { decodeEntry } from "../../server/objects/entries.js";
import {
  type OffloadedWrite,
  type PipelineReplicas,
  POLICIES_AT_PARAMETER,
  type Services,
} from "../../server/pipeline/contracts/types.js";
import type { KeyValue } from "../../storage/store.js";
import type { ResourceClient, WriteOptions } from "../client.js";
import { resourcePath } from "../paths.js";

type WriteDocument = Readonly<Record<string, unknown>>;
type OffloadedRequest = Pick<OffloadedWrite, "method" | "contentType" | "needsFullResponse"> & {
  readonly body: unknown;
  readonly name?: string;
  readonly subresource?: string;
  readonly force?: boolean;
};

const MERGE_PATCH_TYPE = "application/merge-patch+json";
const JSON_TYPE = "application/json";

/** The identity, services and kind that offloaded writes use. */
interface OffloadContext extends Pick<OffloadedWrite, "user" | "userAgent"> {
  readonly services: Services;
  readonly replicas: PipelineReplicas;
  /** Looks up the current kind, which can change between calls. */
  kind(): Kind;
}

/**
 * A client that offloads expensive writes to an API server replica, so that they do not block other requests. One
 * example is a pod with 10,000 environment variables. All other calls go to the wrapped client.
 */
export class OffloadingResourceClient implements ResourceClient {
  readonly get: ResourceClient["get"];
  readonly list: ResourceClient["list"];
  readonly getScale: ResourceClient["getScale"];
  readonly updateScale: ResourceClient["updateScale"];

  constructor(
    private readonly inner: ResourceClient,
    private readonly context: OffloadContext,
  ) {
    this.get = (...args) => inner.get(...args);
    this.list = (...args) => inner.list(...args);
    this.getScale = (...args) => inner.getScale(...args);
    this.updateScale = (...args) => inner.updateScale(...args);
  }

  async create(namespace: string, object: ApiObject, options: WriteOptions = {}): Promise<ApiObject> {
    if (options.dryRun || !this.context.replicas.isLargeObject(object))
      return this.inner.create(namespace, object, options);
    const created = await this.writeOnReplica(
      namespace,
      { method: "POST", contentType: JSON_TYPE, body: object },
      options,
    );
    return this.storedOrResponse(namespace, created);
  }

  update(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.tryOffloadUpdate(namespace, object, "", options) ?? this.inner.update(namespace, object, options);
  }

  updateStatus(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return (
      this.tryOffloadUpdate(namespace, object, "status", options) ?? this.inner.updateStatus(namespace, object, options)
    );
  }

  /**
   * Offloads an update as a patch, if the stored object is large and has the same resourceVersion. Otherwise returns
   * undefined, and the caller uses the wrapped client.
   */
  private tryOffloadUpdate(
    namespace: string,
    object: ApiObject,
    subresource: string,
    options: WriteOptions = {},
  ): Promise<ApiObject> | undefined {
    const { name = "", resourceVersion } = object.metadata;
    const entry = this.findLargeEntry(namespace, name, options);
    if (!entry || resourceVersion !== String(entry.revision)) return undefined;
    return this.writeAsPatch(namespace, name, entry, object, { ...options, subresource });
  }

  async modify(...[namespace, name, change, options = {}]: Parameters<ResourceClient["modify"]>): Promise<ApiObject> {
    for (;;) {
      const entry = this.findLargeEntry(namespace, name, options);
      if (!entry) return this.inner.modify(namespace, name, change, options);
      const current = decodeEntry(entry, this.context.kind());
      const next = change(current);
      if (!next || next === current) return current;
      try {
        return await this.writeAsPatch(namespace, name, entry, next, options);
      } catch (error) {
        // Retry only if the conflict was caused by a concurrent change.
        if (!isConflict(error) || this.entry(namespace, name)?.revision === entry.revision) throw error;
      }
    }
  }

  async patch(...[namespace, name, type, body, options = {}]: Parameters<ResourceClient["patch"]>): Promise<ApiObject> {
    const isLarge =
      this.findLargeEntry(namespace, name, options) !== undefined || this.context.replicas.isLargeObject(body);
    if (!isLarge) return this.inner.patch(namespace, name, type, body, options);

    const { subresource, force } = options;
    const request: OffloadedRequest = { method: "PATCH", name, subresource, contentType: type, body, force };
    const response = await this.writeOnReplica(namespace, request, options);
    return this.storedOrResponse(namespace, response);
  }

  async delete(...[namespace, name, options = {}]: Parameters<ResourceClient["delete"]>): Promise<void> {
    if (!this.findLargeEntry(namespace, name, options)) return this.inner.delete(namespace, name, options);
    const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
    const body = { kind: "DeleteOptions", apiVersion: "v1", gracePeriodSeconds, propagationPolicy, preconditions };
    await this.writeOnReplica(namespace, { method: "DELETE", name, contentType: JSON_TYPE, body }, options);
  }

  async createSubresource(
    ...[namespace, name, subresource, body, options = {}]: Parameters<ResourceClient["createSubresource"]>
  ): Promise<ApiObject> {
    if (!this.findLargeEntry(namespace, name, options))
      return this.inner.createSubresource(namespace, name, subresource, body, options);
    // `needsFullResponse` asks the replica for the full response, because it cannot be read from the store.
    return this.writeOnReplica(
      namespace,
      { method: "POST", name, subresource, contentType: JSON_TYPE, body, needsFullResponse: true },
      options,
    );
  }

  private entry(namespace: string, name: string): KeyValue | undefined {
    return this.context.services.store.get(storageKey(this.context.kind(), namespace, name));
  }

  /** Returns the stored entry if it is large enough for writes to be offloaded. Always undefined for a dry run. */
  private findLargeEntry(namespace: string, name: string, { dryRun }: WriteOptions): KeyValue | undefined {
    const entry = dryRun ? undefined : this.entry(namespace, name);
    return entry && this.context.replicas.isLargeEntry(entry) ? entry : undefined;
  }

  /**
   * Returns the object as it is stored after a write. If the write deleted the object by removing its last finalizer,
   * returns the write's response instead.
   */
  private storedOrResponse(namespace: string, response: ApiObject): ApiObject {
    const entry = this.entry(namespace, response.metadata.name ?? "");
    return entry ? decodeEntry(entry, this.context.kind()) : response;
  }

  /** Sends only the difference between `entry` and `next`, with the entry's revision as a precondition. */
  private async writeAsPatch(
    namespace: string,
    name: string,
    entry: KeyValue,
    next: ApiObject,
    options: WriteOptions & { readonly subresource?: string },
  ): Promise<ApiObject> {
    const current = decodeEntry(entry, this.context.kind());
    const { metadata = {}, ...rest } = createMergePatch(current, next) as { readonly metadata?: WriteDocument };
    const body = {
      ...rest,
      metadata: { ...metadata, managedFields: undefined, resourceVersion: String(entry.revision) },
    };

    const { subresource } = options;
    const request: OffloadedRequest = { method: "PATCH", name, subresource, contentType: MERGE_PATCH_TYPE, body };
    const response = await this.writeOnReplica(namespace, request, options);
    return this.storedOrResponse(namespace, response);
  }

  private writeOnReplica(
    namespace: string,
    { name, subresource, force, ...request }: OffloadedRequest,
    { fieldManager, fieldValidation = "Ignore", annotate, policiesAt }: WriteOptions,
  ): Promise<ApiObject> {
    const { replicas, user, userAgent } = this.context;
    const query = new URLSearchParams({
      fieldManager: fieldManager ?? userAgent,
      fieldValidation,
      ...(force && { force: "true" }),
      ...(policiesAt !== undefined && { [POLICIES_AT_PARAMETER]: String(policiesAt) }),
    });
    const url = `${resourcePath(this.context.kind(), namespace, name, subresource)}?${query}`;
    return replicas.write({ ...request, body: goJson(request.body), url, user, userAgent, annotate });
  }
}

/** Computes a JSON merge patch from `before` to `after`, skipping subtrees that are identical by reference. */
function createMergePatch(before: WriteDocument, after: WriteDocument): WriteDocument {
  const patch: Record<string, unknown> = {};
  for (const name of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const oldValue = before[name];
    const newValue = after[name];
    if (oldValue === newValue) continue;
    if (newValue === undefined || newValue === null) {
      // In a merge patch, null removes a field.
      patch[name] = null;
    } else if (isObject(oldValue) && isObject(newValue)) {
      const inner = createMergePatch(oldValue, newValue);
      if (Object.keys(inner).length > 0) patch[name] = inner;
    } else {
      patch[name] = newValue;
    }
  }
  return patch;
}
