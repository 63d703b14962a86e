/** Implements `Client` over HTTP. */
import { sameJson } from "../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Scale } from "../../api/kinds/schema/api/autoscaling.v1.js";
import { isConflict } from "../../server/errors.js";
import type {
  Client,
  ClientDeleteOptions,
  ClientListOptions,
  ResourceClient,
  ResourceRef,
  WriteOptions,
} from "../client.js";
import { createLimiter, type Limiter } from "../helpers/limiter.js";
import { resourcePath, validateResourceName } from "../paths.js";
import type { ApiConnection, Sleep } from "./connection.js";
import { listAll } from "./list.js";
import { createRequestSender, type RestClientOptions, realSleep, type SendRequest } from "./requests.js";

/**
 * Access to this process's informer caches. `modify` reads objects from them, and the client stores the results of its
 * writes in them.
 */
export interface ObjectCache {
  /** Returns the object, if an informer of its resource has it. */
  getCached(ref: ResourceRef, namespace: string, name: string): ApiObject | undefined;
  cacheWriteResult(ref: ResourceRef, object: ApiObject): void;
}

export interface RemoteClientOptions extends RestClientOptions {
  /** The cache that `modify` reads. Without it, `modify` fetches the object from the server. */
  readonly informers?: ObjectCache;
  /** The initial field manager and User-Agent. Defaults to "mockube". */
  readonly fieldManager?: string;
}

/**
 * Creates a client over HTTP. Its `as` method changes only the field manager and User-Agent, because the connection
 * determines the user.
 */
export function createRemoteClient(
  server: ApiConnection,
  { informers, fieldManager = "mockube", ...options }: RemoteClientOptions = {},
): Client {
  const shared: RemoteClientState = {
    send: createRequestSender(server, options),
    informers,
    pause: options.sleep ?? realSleep,
    locks: new Map(),
  };
  return clientAs(shared, fieldManager);
}

interface RemoteClientState {
  readonly send: SendRequest;
  readonly informers: ObjectCache | undefined;
  readonly pause: Sleep;
  /**
   * A lock for each object that is being modified, so that concurrent `modify` calls in this process do not conflict.
   */
  readonly locks: Map<string, { readonly limiter: Limiter; users: number }>;
}

const clientAs = (shared: RemoteClientState, manager: string): Client => ({
  as: (_, nextManager) => clientAs(shared, nextManager),
  resource: <T extends ApiObject>(ref: ResourceRef) =>
    new RemoteResourceClient(shared, manager, ref) as unknown as ResourceClient<T>,
});

/** Source: client-go util/retry DefaultRetry. */
const CONFLICT_ATTEMPTS = 5;
const CONFLICT_DELAY_MS = 10;
/**
 * A short timeout for Lease and node status updates, which leaves time to retry before the node becomes NotReady.
 * Source: cmd/kubelet/app/server.go heartbeatClientConfig.Timeout.
 */
const HEARTBEAT_TIMEOUT_MS = 10_000;

interface RemoteCall {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly namespace: string;
  /** The object's name. Absent for requests to the collection. */
  readonly name?: string;
  readonly subresource?: string;
  readonly body?: unknown;
  /** The media type of the body. */
  readonly type?: string;
  readonly options?: WriteOptions & { readonly force?: boolean };
}

class RemoteResourceClient implements ResourceClient {
  constructor(
    private readonly shared: RemoteClientState,
    private readonly manager: string,
    private readonly ref: ResourceRef,
  ) {}

  private request<T>({ method, namespace, name, subresource, body, type, options = {} }: RemoteCall): Promise<T> {
    const { ref, manager } = this;
    const omitsFieldOptions = method === "GET" || method === "DELETE";
    const { dryRun, force, fieldManager = manager, fieldValidation = "Ignore" } = options;
    const query = new URLSearchParams({
      ...(!omitsFieldOptions && { fieldManager, fieldValidation }),
      ...(dryRun && { dryRun: "All" }),
      ...(force && { force: "true" }),
    });
    const path = resourcePath(ref, namespace, name, subresource) + (query.size > 0 ? `?${query}` : "");
    const isHeartbeat =
      ref.resource === "leases" || (ref.resource === "nodes" && (method === "GET" || subresource === "status"));
    return this.shared.send<T>({
      method,
      path,
      body,
      contentType: type,
      ref,
      name,
      userAgent: manager,
      timeoutMs: isHeartbeat ? HEARTBEAT_TIMEOUT_MS : undefined,
    });
  }

  /** Sends a write and returns the resulting object, or a Scale for the `scale` subresource. */
  private async write(call: RemoteCall): Promise<ApiObject> {
    const stored = await this.request<ApiObject>(call);
    if (!call.options?.dryRun && call.subresource !== "scale")
      this.shared.informers?.cacheWriteResult(this.ref, stored);
    return stored;
  }

  async get(namespace: string, name: string): Promise<ApiObject> {
    return this.request({ method: "GET", namespace, name: validateResourceName(name) });
  }

  list(namespace: string, options: ClientListOptions = {}): ReturnType<ResourceClient["list"]> {
    return listAll(this.shared.send, { ...options, ref: this.ref, namespace, userAgent: this.manager });
  }

  create(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.write({ method: "POST", namespace, body: object, options });
  }

  update(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.put(namespace, object, "", options);
  }

  updateStatus(namespace: string, object: ApiObject, options?: WriteOptions): Promise<ApiObject> {
    return this.put(namespace, object, "status", options);
  }

  private async put(
    namespace: string,
    object: ApiObject,
    subresource: string,
    options?: WriteOptions,
  ): Promise<ApiObject> {
    return this.write({
      method: "PUT",
      namespace,
      name: validateResourceName(object.metadata.name),
      subresource,
      body: withoutPartialManagedFields(object),
      options,
    });
  }

  async modify(...[namespace, name, change, options = {}]: Parameters<ResourceClient["modify"]>): Promise<ApiObject> {
    validateResourceName(name);
    return this.withObjectLock(namespace, name, () => this.modifyWithRetries(namespace, name, change, options));
  }

  /** Applies `change` and writes the result. After a conflict, reads the object again and starts over. */
  private async modifyWithRetries(
    ...[namespace, name, change, options = {}]: Parameters<ResourceClient["modify"]>
  ): Promise<ApiObject> {
    const { subresource = "" } = options;
    let current = this.shared.informers?.getCached(this.ref, namespace, name) ?? (await this.get(namespace, name));
    for (let tries = 1; ; tries++) {
      const next = change(current);
      if (!next || sameJson(next, current)) return current;

      // Pin the resourceVersion, so that the update replaces only the version that `change` saw.
      const { resourceVersion } = current.metadata;
      const pinned = { ...next, metadata: { ...next.metadata, name, resourceVersion } };
      try {
        return await this.put(namespace, pinned, subresource, options);
      } catch (error) {
        if (!isConflict(error) || tries === CONFLICT_ATTEMPTS) throw error;
      }

      // Retry the first conflict without a pause, because it usually only means that the informer's copy was stale.
      if (tries > 1) await this.shared.pause(CONFLICT_DELAY_MS);
      current = await this.get(namespace, name);
    }
  }

  /** Serializes modifications of the same object. */
  private async withObjectLock<T>(namespace: string, name: string, work: () => Promise<T>): Promise<T> {
    const { locks } = this.shared;
    const path = resourcePath(this.ref, namespace, name);
    const lock = locks.getOrInsertComputed(path, () => ({ limiter: createLimiter(), users: 0 }));
    lock.users++;
    try {
      return await lock.limiter(work);
    } finally {
      lock.users--;
      if (lock.users === 0) locks.delete(path);
    }
  }

  async patch(...[namespace, name, type, body, options]: Parameters<ResourceClient["patch"]>): Promise<ApiObject> {
    return this.write({
      method: "PATCH",
      namespace,
      name: validateResourceName(name),
      subresource: options?.subresource,
      type,
      body,
      options,
    });
  }

  async delete(namespace: string, name: string, options: ClientDeleteOptions = {}): Promise<void> {
    const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
    const body = { kind: "DeleteOptions", apiVersion: "v1", gracePeriodSeconds, propagationPolicy, preconditions };
    // Leave the cache update to the watch, because the response does not say whether the object is gone.
    await this.request({ method: "DELETE", namespace, name: validateResourceName(name), body, options });
  }

  async getScale(namespace: string, name: string): Promise<Scale> {
    return this.request({ method: "GET", namespace, name: validateResourceName(name), subresource: "scale" });
  }

  async updateScale(namespace: string, scale: Scale, options?: WriteOptions): Promise<Scale> {
    return this.request({
      method: "PUT",
      namespace,
      name: validateResourceName(scale.metadata.name),
      subresource: "scale",
      body: scale,
      options,
    });
  }

  async createSubresource(
    ...[namespace, name, subresource, body, options]: Parameters<ResourceClient["createSubresource"]>
  ): Promise<ApiObject> {
    return this.request({ method: "POST", namespace, name: validateResourceName(name), subresource, body, options });
  }
}

/**
 * Omits managedFields from an update if an informer has stripped their `fieldsV1`. The server then keeps its complete
 * entries.
 */
function withoutPartialManagedFields(object: ApiObject): ApiObject {
  const { managedFields = [], ...metadata } = object.metadata;
  return managedFields.some(({ manager, fieldsV1 }) => manager && !fieldsV1) ? { ...object, metadata } : object;
}
