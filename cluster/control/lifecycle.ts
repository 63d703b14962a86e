import { describeError } from "../../client/user-error.js";
import { bareInternalError } from "../../server/errors.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { ClusterOptions } from "../options/index.js";

/** The routes behind `mockube status` and `mockube down`. */
export const lifecycleRoutes = (lifecycle: ClusterOptions["lifecycle"]): ControlRoutes =>
  lifecycle
    ? {
        "GET status": () => lifecycle.status(),
        async "POST stop"() {
          await lifecycle.stop().catch((error: unknown) => Promise.reject(bareInternalError(describeError(error))));
          return {};
        },
      }
    : {};
