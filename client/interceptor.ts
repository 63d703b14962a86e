import type { ApiObject } from "../api/kinds/object.js";
import type { Client, ResourceClient, ResourceRef, ScaleObject, WriteOptions } from "./client.js";

/** The user and the resource of a call. */
export interface ClientScope {
  readonly ref: ResourceRef;
  readonly user: string;
  readonly userAgent: string;
}

/** A call, described as the equivalent HTTP request. */
export interface ClientCall {
  readonly verb: string;
  readonly namespace: string;
  readonly name?: string;
  readonly subresource?: string;
  readonly body?: unknown;
  /** Returns the object that `modify` wrote, or undefined if nothing changed. Valid once `run` has resolved. */
  writtenObject?(): unknown;
}

/** Runs the call, with additional options if it is a write. */
export type CallRunner<R> = (extraOptions?: WriteOptions) => Promise<R>;

/** Middleware for the calls of a client. While `isIdle` is true, calls bypass `intercept`. */
export interface ClientInterceptor {
  readonly isIdle: boolean;
  intercept<R>(scope: ClientScope, call: ClientCall, run: CallRunner<R>): Promise<R>;
}

/** Wraps an in-process client so that every call goes through an interceptor. */
export function interceptClient(
  inner: Client,
  interceptor: ClientInterceptor,
  user: string,
  userAgent: string,
): Client {
  return {
    as: (nextUser, nextAgent) => interceptClient(inner.as(nextUser, nextAgent), interceptor, nextUser, nextAgent),
    resource: <T extends ApiObject>(ref: ResourceRef) =>
      new InterceptedResourceClient<T>(inner.resource<T>(ref), interceptor, { ref, user, userAgent }),
  };
}

const describeWrite = (verb: string, namespace: string, body: ApiObject, subresource?: string): ClientCall => ({
  verb,
  namespace,
  name: body.metadata.name,
  subresource,
  body,
});

/**
 * Routes a resource client's calls through an interceptor. A starting cluster creates hundreds of these clients, and a
 * class lets them share their methods.
 */
class InterceptedResourceClient<T extends ApiObject> implements ResourceClient<T> {
  constructor(
    private readonly inner: ResourceClient<T>,
    private readonly interceptor: ClientInterceptor,
    private readonly scope: ClientScope,
  ) {}

  private invoke<R>(call: ClientCall, run: CallRunner<R>): Promise<R> {
    return this.interceptor.isIdle ? run() : this.interceptor.intercept(this.scope, call, run);
  }

  get(namespace: string, name: string): Promise<T> {
    return this.invoke({ verb: "get", namespace, name }, () => this.inner.get(namespace, name));
  }

  list(...args: Parameters<ResourceClient<T>["list"]>): ReturnType<ResourceClient<T>["list"]> {
    const [namespace] = args;
    return this.invoke({ verb: "list", namespace }, () => this.inner.list(...args));
  }

  create(namespace: string, object: T, options?: WriteOptions): Promise<T> {
    return this.invoke(describeWrite("create", namespace, object), (extraOptions) =>
      this.inner.create(namespace, object, { ...options, ...extraOptions }),
    );
  }

  update(namespace: string, object: T, options?: WriteOptions): Promise<T> {
    return this.invoke(describeWrite("update", namespace, object), (extraOptions) =>
      this.inner.update(namespace, object, { ...options, ...extraOptions }),
    );
  }

  updateStatus(namespace: string, object: T, options?: WriteOptions): Promise<T> {
    return this.invoke(describeWrite("update", namespace, object, "status"), (extraOptions) =>
      this.inner.updateStatus(namespace, object, { ...options, ...extraOptions }),
    );
  }

  modify(...args: Parameters<ResourceClient<T>["modify"]>): Promise<T> {
    const [namespace, name, change, options] = args;
    if (this.interceptor.isIdle) return this.inner.modify(namespace, name, change, options);

    let written: T | undefined;
    const changeAndRecord = (current: T): T | undefined => {
      const next = change(current);
      written = next === current ? undefined : next;
      return next;
    };
    const call = { verb: "update", namespace, name, subresource: options?.subresource, writtenObject: () => written };
    return this.interceptor.intercept(this.scope, call, (extraOptions) =>
      this.inner.modify(namespace, name, changeAndRecord, { ...options, ...extraOptions }),
    );
  }

  patch(...args: Parameters<ResourceClient<T>["patch"]>): Promise<T> {
    const [namespace, name, type, body, options] = args;
    const call = { verb: "patch", namespace, name, subresource: options?.subresource, body };
    return this.invoke(call, (extraOptions) =>
      this.inner.patch(namespace, name, type, body, { ...options, ...extraOptions }),
    );
  }

  delete(...args: Parameters<ResourceClient<T>["delete"]>): Promise<void> {
    const [namespace, name, options] = args;
    return this.invoke({ verb: "delete", namespace, name }, (extraOptions) =>
      this.inner.delete(namespace, name, { ...options, ...extraOptions }),
    );
  }

  getScale(namespace: string, name: string): Promise<ScaleObject> {
    return this.invoke({ verb: "get", namespace, name, subresource: "scale" }, () =>
      this.inner.getScale(namespace, name),
    );
  }

  updateScale(namespace: string, scale: ScaleObject, options?: WriteOptions): Promise<ScaleObject> {
    return this.invoke(describeWrite("update", namespace, scale, "scale"), (extraOptions) =>
      this.inner.updateScale(namespace, scale, { ...options, ...extraOptions }),
    );
  }

  createSubresource(...args: Parameters<ResourceClient<T>["createSubresource"]>): Promise<ApiObject> {
    const [namespace, name, subresource, body, options] = args;
    const call = { verb: "create", namespace, name, subresource, body };
    return this.invoke(call, (extraOptions) =>
      this.inner.createSubresource(namespace, name, subresource, body, { ...options, ...extraOptions }),
    );
  }
}
