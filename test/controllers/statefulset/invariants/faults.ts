/** A client with fault injection: a write is rejected, is applied but times out, or crashes its caller. */

import type { KubeObject } from "../../../../api/kinds/object.js";
import type { Client, ResourceClient, ResourceRef } from "../../../../client/client.js";
import { bindResource } from "../../../../client/helpers/bind.js";
import { conflict, internalError, OPTIMISTIC_LOCK_MESSAGE, timeout } from "../../../../server/errors.js";

export const FAULTS = ["conflict", "timeout", "error", "restart before", "restart after"] as const;
export type Fault = (typeof FAULTS)[number];

/** A controller write other than an Event. `object` is its intended result. */
export interface Write {
  readonly verb: "create" | "update" | "delete" | "patch";
  readonly resource: string;
  readonly name: string;
  readonly subresource: string;
  readonly object?: KubeObject;
}

export interface WriteObserver {
  /** Called before each write. Returns the fault to inject, if any. */
  before(write: Write): Fault | undefined;
  /** Stops the controller immediately. */
  crash(): void;
  readonly dead: boolean;
}

class Dead extends Error {}

/** Wraps `client` so that every write is observed and can be made to fail. */
export function watched(client: Client, observer: WriteObserver): Client {
  return {
    as: (user, manager) => watched(client.as(user, manager), observer),
    resource: <T extends KubeObject>(ref: ResourceRef) =>
      guard(client.resource(ref), ref, observer) as unknown as ResourceClient<T>,
  };
}

function guard(inner: ResourceClient, ref: ResourceRef, observer: WriteObserver): ResourceClient {
  if (ref.resource === "events") return inner;
  const perform = async <T>(write: Write, run: () => Promise<T>): Promise<T> => {
    if (observer.dead) throw new Dead("the controller is no more");
    const fault = observer.before(write);
    if (fault === "conflict") throw conflict(ref, write.name, OPTIMISTIC_LOCK_MESSAGE);
    if (fault === "error") throw internalError("injected");
    if (fault === "restart before") {
      observer.crash();
      throw new Dead("died before the write");
    }
    const result = await run();
    if (fault === "timeout") throw timeout("Timeout: request did not complete within the allotted timeout");
    if (fault === "restart after") observer.crash();
    if (observer.dead) throw new Dead("died before the answer");
    return result;
  };
  const write = (verb: Write["verb"], name: string | undefined, object?: KubeObject, subresource = ""): Write => ({
    verb,
    resource: ref.resource,
    name: name ?? "",
    subresource,
    object,
  });
  return {
    ...bindResource(inner),
    create: (namespace, object, options) =>
      perform(write("create", object.metadata.name, object), () => inner.create(namespace, object, options)),
    update: (namespace, object, options) =>
      perform(write("update", object.metadata.name, object), () => inner.update(namespace, object, options)),
    updateStatus: (namespace, object, options) =>
      perform(write("update", object.metadata.name, object, "status"), () =>
        inner.updateStatus(namespace, object, options),
      ),
    modify: async (namespace, name, change, options) => {
      const next = change(await inner.get(namespace, name));
      if (!next) return inner.get(namespace, name);
      return perform(write("update", name, next, options?.subresource), () =>
        inner.modify(namespace, name, change, options),
      );
    },
    patch: (namespace, name, type, patch, options) =>
      perform(write("patch", name, undefined, options?.subresource), () =>
        inner.patch(namespace, name, type, patch, options),
      ),
    delete: (namespace, name, options) => perform(write("delete", name), () => inner.delete(namespace, name, options)),
  };
}
