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

const isForced = (query: URLSearchParams): boolean => query.get("force") === "true";

/**
 * Has the servers save what they have only in memory, before anything is signalled. Rejects if one cannot. Resolves to
 * a notice for each that could not be asked, because its stop signal may still make it save.
 */
async function saveBeforeStop(plane: PlaneWith<"components">, departure: AbortSignal): Promise<string[]> {
  const { pods } = plane.components;
  const failures = (await pods?.launchers.saveBeforeStop()) ?? [];
  // Ctrl-C in `mockube down` calls the stop off, as long as nothing has been signalled.
  departure.throwIfAborted();
  const failed = failures.filter(({ wasNotAsked }) => !wasNotAsked);
  const unsaved = describeUnsavedData([
    ...(pods?.flush({ isFinal: true }) ?? []),
    ...failed.map(({ pod, reason }) => ({ pod, error: { message: reason } })),
  ]);
  if (unsaved) throw new UserError(`${unsaved}. Fix that and try again, or add --force to stop without this data`);
  return failures.map(({ pod, reason }) => `pod ${pod} could not be asked to save before its stop signal (${reason})`);
}

function stopSavedPods(
  plane: PlaneWith<"config" | "storage" | "time" | "components" | "lifecycle">,
  query: URLSearchParams,
): Promise<StopResponse> {
  const graceful = !isForced(query);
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
          async handle() {
            if (plane.storage.kind !== "state-folder") return {};
            return { message: describeShutdownWait(plane, plane.components.pods?.launchers.listSavers()) };
          },
        },
        "POST stop": {
          namesCauses: "never",
          async handle(query, _body, { signal }) {
            const notices = [plane.config.realImages?.usage.describeUnmatched(plane.api.informers)];
            let response: Promise<StopResponse> | undefined;
            const stop = async (notice?: string): Promise<void> => {
              notices.push(notice);
              // The data of a cluster in memory ends with it.
              if (plane.storage.kind === "memory") return;
              if (!isForced(query)) notices.push(...(await saveBeforeStop(plane, signal)));
              response = stopSavedPods(plane, query);
              // The response reports a failure.
              await response.catch(() => {});
            };
            await lifecycle
              .stop(stop)
              .catch((error: unknown) => Promise.reject(bareInternalError(describeError(error))));
            const reader = launcherSettings(plane.config.options).kind ? "kind" : "cli";
            const notice = notices.filter(Boolean).join(". ") || undefined;
            const assumptions = plane.config.assumedSuccesses.describeAll(reader);
            return { ...(await response), notice, assumptions, discards: plane.config.programNotices.listDiscards() };
          },
        },
      }
    : {};
