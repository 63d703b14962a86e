/** `cluster.client`: the in-process client, for callers outside mockube. */
import type { KubeObject } from "../../../api/kinds/object.js";
import { bindResource } from "../../../client/helpers/bind.js";
import type { Client, Informer, Informers, ResourceClient, ResourceRef, WriteOptions } from "../../../client/index.js";
import type { ObjectLike } from "../../arguments/object-types.js";
import { toPlainJson } from "../../arguments/plain-json.js";
import { type Callable, guardCall } from "../../lifecycle/stopped.js";

// The library's types let users read any field of an object. Internally, only `metadata` is known without a type.

/**
 * A client for one resource. Calls go through admission and validation and trigger watch events, like external
 * requests, and reject with an `ApiError`. Pass `""` as the namespace for cluster-scoped resources, or to list all
 * namespaces.
 *
 * Returned objects are shared, so do not modify them. Integers beyond 2^53 are bigints, so that objects can be written
 * back without loss.
 */
export interface PublicResourceClient<T extends KubeObject = KubeObject> extends ResourceClient<T> {
  /** Reads the `scale` subresource, an autoscaling/v1 Scale. Rejects with 404 if the resource has none. */
  getScale(namespace: string, name: string): Promise<KubeObject>;
  /** Replaces the `scale` subresource. If `metadata.resourceVersion` is set, it must be current. */
  updateScale(namespace: string, scale: KubeObject, options?: WriteOptions): Promise<KubeObject>;
  /** Posts to a subresource, such as pods/binding, pods/eviction or serviceaccounts/token. */
  createSubresource(
    namespace: string,
    name: string,
    subresource: string,
    body: KubeObject,
    options?: WriteOptions,
  ): Promise<KubeObject>;
}

/** An in-process client for the Kubernetes API. */
export interface PublicClient {
  /** Returns a client for one resource. */
  resource<T extends KubeObject = KubeObject>(ref: ResourceRef): PublicResourceClient<T>;
  /** Returns a client that acts as another user and field manager. */
  as(user: string, fieldManager: string): PublicClient;
}

/** The shared informers of a cluster. */
export interface PublicInformers extends Informers {
  /** Returns the shared informer for a resource. Its cache is filled on the first call. */
  informer<T extends KubeObject = KubeObject>(ref: ResourceRef): Informer<T>;
}

/** Write methods that also accept the objects of other libraries, such as @kubernetes/client-node. */
interface ForeignObjectWrites<T> {
  create<O extends ObjectLike>(namespace: string, object: O, options?: WriteOptions): Promise<T>;
  update<O extends ObjectLike>(namespace: string, object: O, options?: WriteOptions): Promise<T>;
  updateStatus<O extends ObjectLike>(namespace: string, object: O, options?: WriteOptions): Promise<T>;
  updateScale<O extends ObjectLike>(namespace: string, scale: O, options?: WriteOptions): Promise<KubeObject>;
  createSubresource<O extends ObjectLike>(
    namespace: string,
    name: string,
    subresource: string,
    body: O,
    options?: WriteOptions,
  ): Promise<KubeObject>;
}

/** The type of `cluster.client`: a `Client` whose writes also accept the objects of @kubernetes/client-node. */
export interface ClusterClient extends PublicClient {
  /**
   * Returns a client for one resource. Its writes accept other libraries' objects only if `T` is left at its default.
   */
  resource<T extends KubeObject = KubeObject>(
    ref: ResourceRef,
  ): PublicResourceClient<T> & (KubeObject extends T ? ForeignObjectWrites<T> : unknown);
  /** Returns a client that acts as another user and field manager. */
  as(user: string, fieldManager: string): ClusterClient;
}

/** The position of the object among the arguments of each method that writes one. */
const OBJECT_ARGUMENT: Readonly<Record<string, number>> = {
  create: 1,
  update: 1,
  updateStatus: 1,
  updateScale: 1,
  createSubresource: 3,
};

const PATCH_BODY_ARGUMENT = 3;

/** Converts the object or patch among a method's arguments to plain JSON, in place. A patch given as bytes is kept. */
function convertBodyArgument(methodName: string, args: unknown[]): void {
  const index = OBJECT_ARGUMENT[methodName];
  if (index !== undefined) {
    args[index] = { metadata: {}, ...(toPlainJson(args[index]) as object) };
  } else if (methodName === "patch" && !ArrayBuffer.isView(args[PATCH_BODY_ARGUMENT])) {
    args[PATCH_BODY_ARGUMENT] = toPlainJson(args[PATCH_BODY_ARGUMENT]);
  }
}

/** Creates `cluster.client`. Its methods can be destructured, as in `const { get } = client.resource(pods)`. */
export function createPublicClient(client: Client, cluster: Callable): ClusterClient {
  const resource = (ref: ResourceRef): object => {
    const methods = Object.entries(bindResource(client.resource(ref))).map(([name, method]) => [
      name,
      async (...args: unknown[]) => {
        convertBodyArgument(name, args);
        return await guardCall(cluster, () => method(...args));
      },
    ]);
    return Object.fromEntries(methods);
  };
  return {
    as: (user, fieldManager) => createPublicClient(client.as(user, fieldManager), cluster),
    resource: resource as ClusterClient["resource"],
  };
}
