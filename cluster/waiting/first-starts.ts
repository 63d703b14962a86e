/** Keeps a copy or a stop from silently cutting a first start. Each container decides how long it is worth awaiting. */
import type { FirstStart, FirstStartSign, FirstStartWatch, WaitTerms } from "../../kubelet/pod/first-start.js";
import type { ClusterComponents, ClusterTime, PlaneWith } from "../plane/types.js";
import { isManualClock, isSkipping } from "../time/skipping/clock.js";

/** The end of one first start can begin another, as in a StatefulSet. A Job could keep that up forever. */
const MAX_ROUNDS = 20;

export const listFirstStarts = ({ pods }: ClusterComponents): FirstStart[] =>
  pods?.kubelet.containerAccess.listFirstStarts() ?? [];

/** `maxMs` does not limit the work of simulated programs. */
export const createWaitTerms = (
  { clock }: ClusterTime,
  isInterrupted: () => boolean,
  maxMs = Number.POSITIVE_INFINITY,
): WaitTerms => ({
  requestedAt: performance.now(),
  maxRealMs: maxMs,
  maxSleepMs: isManualClock(clock) ? 0 : maxMs,
  isInterrupted,
});

export async function awaitFirstStarts(
  plane: PlaneWith<"time" | "components">,
  terms: WaitTerms,
  list = listFirstStarts,
): Promise<void> {
  const abandoned = new Set<FirstStartWatch>();
  const awaitEnd = async ({ watch }: FirstStart): Promise<void> => {
    while (!abandoned.has(watch) && !terms.isInterrupted() && watch.findSign()) {
      // A skipping clock slows down unless a client is waiting for something.
      if (isSkipping(plane.time.clock)) plane.time.clock.clientTracker.noteRequest();
      if (!(await watch.waitBriefly(terms))) abandoned.add(watch);
    }
  };
  for (let round = 0; round < MAX_ROUNDS && !terms.isInterrupted(); round++) {
    const starts = list(plane.components).filter(({ watch }) => !abandoned.has(watch));
    if (starts.length === 0) return;
    await Promise.all(starts.map(awaitEnd));
    if (!terms.isInterrupted()) await plane.time.callOrder.catchUp();
  }
}

const MOMENTS: Readonly<Record<FirstStartSign, string>> = {
  initScripts: "before its init scripts had ended",
  unready: "while it was not ready",
  notListening: "before it listened on a declared port",
};

/** `verb` says what has happened to the pods, such as "forked". */
export function describeCutStarts(starts: readonly FirstStart[], verb: string): string[] {
  const moments = verb === "stopped" ? { ...MOMENTS, unready: "before it had become ready" } : MOMENTS;
  const describe = ({ pod, sign }: FirstStart): string =>
    `pod ${pod} was ${verb} ${moments[sign]}, so its volumes may be only partly initialised`;
  return [...new Set(starts.map(describe))];
}
