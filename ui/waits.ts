/** Polls `mockube why` for the reasons why the visible workloads and pods are not ready. */

import type { PageApi } from "./api.js";
import type { ClusterSnapshot } from "./history/history.js";
import type { WaitReasons } from "./history/wait-reasons.js";
import { type Explained, type WaitReason, waitReason } from "./model/reasons.js";
import { groupsOf, waitingIn } from "./model/workloads.js";
import { whyPath } from "./paths.js";
import type { Texts } from "./texts/index.js";
import { throttle } from "./throttle.js";

/** The maximum number of objects to query in one poll. */
const MAX_QUERIES = 8;
const PAUSE_MS = 250;

/** An object is shown as stuck only if its cause persists for this long, because controllers need time to react. */
const SETTLED_MS = 1500;

/**
 * Returns a throttled poll function to call after each cluster change. Whenever the wait reasons change, `onReasons`
 * receives them, keyed by object.
 */
export function createWaitPoller(server: PageApi, onReasons: (waits: WaitReasons) => void) {
  let known = "[]";
  let causes = new Map<string, { readonly short: string; readonly since: number }>();
  return throttle(async (snapshot: ClusterSnapshot, isShown: (namespace: string) => boolean, texts: Texts) => {
    const waits = new Map<string, WaitReason>();
    const before = causes;
    causes = new Map();
    for (const key of waitingIn(groupsOf(snapshot, isShown)).slice(0, MAX_QUERIES)) {
      const why = await server.ask<Explained>(whyPath(key, texts.language)).catch(() => undefined);
      if (!why || why.reasons.length === 0) continue;
      const reason = waitReason(why, { snapshot, texts });
      const earlier = before.get(key);
      const cause = earlier?.short === reason.short ? earlier : { short: reason.short, since: Date.now() };
      causes.set(key, cause);
      waits.set(key, { ...reason, isStuck: reason.isStuck && Date.now() - cause.since >= SETTLED_MS });
    }
    const now = JSON.stringify([...waits]);
    if (now !== known) onReasons(waits);
    known = now;
  }, PAUSE_MS);
}
