import type { ControlRoutes } from "../../server/http/control.js";
import { check } from "../calls/check.js";
import type { ControlPlane } from "../types.js";
import { durationParameter } from "./parameters.js";

/**
 * The route for `mockube check`. It uses POST rather than GET for two reasons: the report exposes container logs, and
 * waiting for the result advances a manual clock.
 */
export const checkRoutes = (plane: ControlPlane): ControlRoutes => ({
  "POST check": (query) =>
    check(plane, {
      namespace: query.get("namespace") || undefined,
      timeoutMs: durationParameter(query, "within"),
      minUptimeMs: durationParameter(query, "minUptime"),
    }),
});
