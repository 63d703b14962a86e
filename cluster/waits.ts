/** What clients wait for where the components start later than the API server: in a fork, and in a large cluster that starts again. */
import { systemClock } from "../controllers/runtime/clock.js";
import type { Activity } from "../controllers/runtime/types.js";

/** How long a client waits at most for a quiet moment, and a connection to a fork's pods for the fork to start. */
const PATIENCE_MS = 2000;
/** How often a client looks whether the kubelets of a large cluster have come to its pod. */
const LOOK_MS = 50;

interface LateComponents {
  /** Resolves when they have started. Absent: they ran before any client came. */
  wake?(): Promise<void>;
  /** Only in a large cluster. `acts` resolves when they take new work, which is sooner. */
  readonly late?: { acts(): Promise<void> } | undefined;
}

interface Waits {
  /** For a client that asks what controllers know, or that looks into the pod with this uid. */
  awake(uid?: string): Promise<void>;
  /** For connections to pods. It does not wait until the controllers are idle, because one of them may be waiting for this webhook. */
  calm(): Promise<void>;
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => systemClock.setTimeout(resolve, ms));

/** `isKnown`: whether its kubelet has looked at a pod. */
export function createWaits({ wake, late }: LateComponents, activity: Activity, isKnown: (uid: string) => boolean): Waits {
  if (!wake) return { awake: async () => {}, calm: async () => {} };
  let rested: Promise<void> | undefined;
  let isCalm = false;

  const calm = async (): Promise<void> => {
    if (isCalm) return;
    await Promise.race([late ? late.acts() : wake(), pause(PATIENCE_MS)]);
    await new Promise<void>((resolve) => activity.defer(resolve, PATIENCE_MS));
    isCalm = true;
  };
  const awakeInLarge = async (uid?: string): Promise<void> => {
    if (uid === undefined) return wake().then(calm);
    await late?.acts();
    while (activity.busy && !isKnown(uid)) await pause(LOOK_MS);
  };
  return { calm, awake: late ? awakeInLarge : () => (rested ??= wake().then(() => activity.idle())) };
}
