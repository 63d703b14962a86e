/** Polls `mockube why` for the reasons why the visible workloads and pods are not ready. */

import type { PageApi } from "./api.js";
import type { ClusterSnapshot } from "./history/history.js";
import type { WaitReasons } from "./history/wait-reasons.js";
import { type ObjectExplanation, type WaitReason, waitReason } from "./model/reasons.js";
import { buildWorkloadModels, findWaitingKeys } from "./model/workloads.js";
import { whyPath } from "./paths.js";
import type { Texts } from "./texts/index.js";
import { throttle } from "./throttle.js";

/** The maximum number of objects to query in one poll. */
const MAX_QUERIES = 8;
const POLL_PAUSE_MS = 250;

/** An object is shown as stuck only if its cause persists for this long, because controllers need time to react. */
const STUCK_AFTER_MS = 1500;

/** Why an object is waiting, and when a poll first saw that cause. */
interface ObservedWaitCause {
  readonly summary: string;
  readonly since: number;
}

/**
 * Returns a throttled poll function to call after each cluster change. Whenever the wait reasons change, `onReasons`
 * receives them, keyed by object.
 */
export function createWaitPoller(server: PageApi, onReasons: (reasons: WaitReasons) => void) {
  let lastReportedJson = "[]";
  let causes = new Map<string, ObservedWaitCause>();
  return throttle(async (snapshot: ClusterSnapshot, isShown: (namespace: string) => boolean, texts: Texts) => {
    const reasons = new Map<string, WaitReason>();
    const previousCauses = causes;
    causes = new Map();

    const waitingKeys = findWaitingKeys(buildWorkloadModels(snapshot, isShown));
    for (const key of waitingKeys.slice(0, MAX_QUERIES)) {
      const explanation = await server.request<ObjectExplanation>(whyPath(key, texts.language)).catch(() => undefined);
      if (!explanation || explanation.reasons.length === 0) continue;
      const reason = waitReason(explanation, { snapshot, texts });

      const previousCause = previousCauses.get(key);
      const since = previousCause?.summary === reason.short ? previousCause.since : Date.now();
      causes.set(key, { summary: reason.short, since });
      reasons.set(key, { ...reason, isStuck: reason.isStuck && Date.now() - since >= STUCK_AFTER_MS });
    }

    const currentJson = JSON.stringify([...reasons]);
    if (currentJson !== lastReportedJson) onReasons(reasons);
    lastReportedJson = currentJson;
  }, POLL_PAUSE_MS);
}
