import { describeError, UserError } from "../../host/user-error.js";
import { bareInternalError } from "../../server/errors.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import { describeDataLoss, describeShutdownWait, stopPods } from "../assembly/stop-components.js";
import type { ClusterOptions } from "../options/index.js";
import { launcherSettings } from "../options/launcher-settings.js";
import type { ControlPlane, PlaneWith } from "../plane/types.js";
import { describeUnsavedData } from "../pod-files/unsaved-data.js";

interface StopResponse {
  readonly warning?: string | undefined;
  readonly hasLostData?: boolean | undefined;
}

/**
 * Throws at once if a simulated program cannot save its data, unless the stop is forced. Otherwise resolves when all pods
 * have stopped.
 */
function saveAndStopPods(
  plane: PlaneWith<"config" | "storage" | "time" | "components" | "lifecycle">,
  query: URLSearchParams,
): Promise<StopResponse> {
  // The data of a cluster in memory ends with it.
  if (plane.storage.kind === "memory") return Promise.resolve({});
  const graceful = query.get("force") !== "true";
  const unsaved = graceful && describeUnsavedData(plane.components.pods?.flush({ isFinal: true }));
  if (unsaved) throw new UserError(`${unsaved}. Fix that and try again, or add --force to stop without this data`);
  if (query.get("delete") === "true") plane.lifecycle.keepsData = false;
  return stopPods(plane, { graceful }).then((stopped) => {
    const loss = describeDataLoss(stopped);
    return { warning: loss?.message, hasLostData: graceful ? loss?.isFailure : undefined };
  });
}

/** The routes behind `mockube status` and `mockube down`. */
export const lifecycleRoutes = (plane: ControlPlane, lifecycle: ClusterOptions["lifecycle"]): ControlEndpoints =>
  lifecycle
    ? {
        "GET status": {
          namesCauses: "never",
          async handle() {
            const mappings = plane.components.pods?.mappedImages.list() ?? [];
            const throttled = plane.components.pods?.workRegistry.listThrottled() ?? [];
            return {
              ...(await lifecycle.status()),
              ...(mappings.length > 0 && { mappings }),
              ...(throttled.length > 0 && { throttled }),
              servicePorts: plane.listeners.servicePorts?.list(),
              realImages: plane.config.options.realImages,
            };
          },
        },
        "GET stop": {
          namesCauses: "never",
          handle: async () => ({
            message: plane.storage.kind === "state-folder" ? describeShutdownWait(plane) : undefined,
          }),
        },
        "POST stop": {
          namesCauses: "never",
          async handle(query) {
            const notices = [plane.config.realImages?.usage.describeUnmatched(plane.api.informers)];
            let response: Promise<StopResponse> | undefined;
            const stop = (notice?: string): Promise<void> => {
              notices.push(notice);
              response = saveAndStopPods(plane, query);
              // The response reports a failure.
              return response.then(
                () => {},
                () => {},
              );
            };
            await lifecycle
              .stop(stop)
              .catch((error: unknown) => Promise.reject(bareInternalError(describeError(error))));
            const reader = launcherSettings(plane.config.options).kind ? "kind" : "cli";
            const notice = notices.filter(Boolean).join(". ") || undefined;
            return { ...(await response), notice, assumptions: plane.config.assumedSuccesses.describeAll(reader) };
          },
        },
      }
    : {};
