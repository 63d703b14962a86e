import { badRequest, customError } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { AnyObject } from "../arguments/object-types.js";
import type { Wait } from "../methods/wait/wait.js";
import { WaitError } from "../time/wait-timeout.js";
import { integerParameter, withinParameter } from "./parameters.js";

/** The success response for an object that has been deleted. */
export const DELETED_RESPONSE = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" } as const;

export function rethrowAsTimeout(error: unknown): never {
  throw error instanceof WaitError ? customError(504, "Timeout", error.message) : error;
}

/**
 * The routes that wait for objects to reach a state. On timeout, they respond 504 with the reason.
 * `for=changed=VERSION` waits until the resourceVersion differs from VERSION, so that a client can test its own
 * predicate after each change.
 */
export const waitRoutes = (wait: Wait): ControlEndpoints => ({
  "POST wait": {
    namesCauses: "inErrors",
    async handle(query) {
      const options = { namespace: query.get("namespace") || undefined, timeoutMs: withinParameter(query) };
      const object = requiredParameter(query, "object");
      const state = requiredParameter(query, "for");
      const knownVersion = /^changed=(\d*)$/.exec(state)?.[1];
      const until =
        knownVersion === undefined
          ? (state as "ready")
          : ({ metadata }: AnyObject) => metadata.resourceVersion !== knownVersion;
      // A wait for "deleted" yields no object, so respond with a success Status.
      return (await wait<AnyObject>(object, until, options).catch(rethrowAsTimeout)) ?? DELETED_RESPONSE;
    },
  },
  "POST wait/all": {
    namesCauses: "inErrors",
    async handle(query) {
      const state = requiredParameter(query, "for");
      const count = integerParameter(query, "count");
      if (count !== undefined && state.toLowerCase() === "deleted")
        throw badRequest('count needs a state other than "deleted"');
      const items = await wait<AnyObject>(requiredParameter(query, "kind"), state as "ready", {
        namespace: query.get("namespace") || undefined,
        timeoutMs: withinParameter(query),
        labels: query.get("labels") ?? "",
        count,
      }).catch(rethrowAsTimeout);
      return { items: items ?? [] };
    },
  },
});
