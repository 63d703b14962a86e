/** Polls `mockube why` for the reasons why the visible workloads and pods are not ready. */

import type { ClusterSnapshot } from "../history/history.js";
import { type ObjectExplanation, rootCauseOf, type WaitReason, waitReason } from "../model/reasons.js";
import type { WaitReasons } from "../model/wait-reasons.js";
import { buildWorkloadModels, findWaitingKeys } from "../model/workloads.js";
import type { Texts } from "../texts/index.js";
import type { PageApi } from "./api.js";
import { whyPath } from "./paths.js";
import { throttle } from "./throttle.js";

/** The number of objects to query between two pauses, so that a page never keeps a large cluster busy. */
const BATCH_SIZE = 8;
const POLL_PAUSE_MS = 250;

/** An object is shown as stuck only if its cause persists for this long, because controllers need time to react. */
const STUCK_AFTER_MS = 1500;

/** The server's latest answer about an object. */
interface Observation {
  readonly reason: WaitReason | undefined;
  readonly cause: string | undefined;
  /** When a poll first saw that cause. */
  readonly since: number;
  /** The number of the poll that asked. */
  readonly poll: number;
}

interface WaitPoll {
  readonly number: number;
  readonly snapshot: ClusterSnapshot;
  readonly isShown: (namespace: string) => boolean;
  readonly texts: Texts;
}

/**
 * Returns a poll function to call after each cluster change. A poll asks about every waiting object, in batches.
 * Whenever the wait reasons change, `onReasons` receives them, keyed by object.
 */
export function createWaitPoller(server: PageApi, onReasons: (reasons: WaitReasons) => void) {
  let lastReportedJson: string | undefined;
  let latest: WaitPoll | undefined;
  const observations = new Map<string, Observation>();

  async function observe(key: string, { number, snapshot, texts }: WaitPoll): Promise<Observation> {
    const explanation = await server.request<ObjectExplanation>(whyPath(key, texts.language)).catch(() => undefined);
    const reason = explanation?.reasons.length ? waitReason(explanation, { snapshot, texts }) : undefined;
    const previous = observations.get(key);
    const cause = explanation && rootCauseOf(explanation);
    const since = previous && previous.cause === cause ? previous.since : Date.now();
    const hasPersisted = Date.now() - since >= STUCK_AFTER_MS;
    return { reason: reason && { ...reason, isStuck: reason.isStuck && hasPersisted }, cause, since, poll: number };
  }

  const askNextBatch = throttle(async (poll: WaitPoll) => {
    const waiting = new Set(findWaitingKeys(buildWorkloadModels(poll.snapshot, poll.isShown)));
    for (const key of observations.keys()) if (!waiting.has(key)) observations.delete(key);
    // The oldest answers are renewed first, so that each object gets its turn in a cluster that keeps changing.
    const lastPollOf = (key: string): number => observations.get(key)?.poll ?? 0;
    const due = [...waiting]
      .filter((key) => lastPollOf(key) < poll.number)
      .sort((a, b) => lastPollOf(a) - lastPollOf(b));
    for (const key of due.slice(0, BATCH_SIZE)) observations.set(key, await observe(key, poll));

    const reasons = [...observations].flatMap(([key, { reason }]) => (reason ? [[key, reason] as const] : []));
    const currentJson = JSON.stringify(reasons);
    if (currentJson !== lastReportedJson) onReasons(new Map(reasons));
    lastReportedJson = currentJson;
    if (due.length > BATCH_SIZE && poll === latest) askNextBatch(poll);
  }, POLL_PAUSE_MS);

  return (snapshot: ClusterSnapshot, isShown: WaitPoll["isShown"], texts: Texts): void => {
    latest = { number: (latest?.number ?? 0) + 1, snapshot, isShown, texts };
    askNextBatch(latest);
  };
}
