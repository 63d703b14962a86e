import type { ControlEndpoints } from "../../server/http/control.js";
import type { Check } from "../methods/check.js";
import { booleanParameter, timeoutParameter } from "./parameters.js";

/**
 * The route for `mockube check`. It uses POST rather than GET for two reasons: the report exposes container logs, and
 * waiting for the result advances a manual clock. Without `within`, only `wait=true` makes it wait, as the library does.
 */
export const checkRoutes = (check: Check): ControlEndpoints => ({
  "POST check": {
    namesCauses: "always",
    handle: (query) =>
      check({
        namespace: query.get("namespace") || undefined,
        timeoutMs: timeoutParameter(query, "within") ?? (booleanParameter(query, "wait") ? undefined : 0),
        minUptimeMs: timeoutParameter(query, "minUptime"),
      }),
  },
});
