import type { Clock } from "../../../client/component/types.js";
import { isSkipping } from "./clock.js";

type AnyFunction = (...args: unknown[]) => unknown;

/**
 * Wraps a client so that a skipping clock counts each call as a client request. Without requests, that clock would skip
 * less and less often. With any other clock, returns the client unchanged.
 */
export const trackCalls = <T extends object>(clock: Clock, client: T): T =>
  isSkipping(clock) ? reportCalls(client, clock.clientTracker.noteRequest) : client;

/**
 * Wraps an object so that each method call triggers `onCall`. Clients returned by `as` and `resource` are wrapped too.
 */
function reportCalls<T extends object>(inner: T, onCall: () => void): T {
  return new Proxy(inner, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== "function") return value;
      return (...args: unknown[]) => {
        onCall();
        const result = (value as AnyFunction).apply(target, args);
        return name === "as" || name === "resource" ? reportCalls(result as object, onCall) : result;
      };
    },
  });
}
