import { customError } from "../../server/errors.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Wait } from "../calls/wait.js";
import { WaitError } from "../calls/wait-error.js";
import { durationParameter } from "./parameters.js";

const GONE = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success" } as const;

/** Waits until an object is in the wanted state, and returns the object. A 504 says what it waits for. */
export const waitRoutes = (wait: Wait): ControlRoutes => ({
  async "POST wait"(query) {
    const options = { namespace: query.get("namespace") || undefined, timeoutMs: durationParameter(query, "within") };
    try {
      // a deleted object cannot be returned
      return (
        (await wait<object>(requiredParameter(query, "object"), requiredParameter(query, "for") as "ready", options)) ??
        GONE
      );
    } catch (error) {
      if (error instanceof WaitError) throw customError(504, "Timeout", error.message);
      throw error;
    }
  },
});
