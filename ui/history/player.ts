/** Replays the history, one moment at a time. */
import { summarizeChanges } from "../model/changes.js";
import { namespaceFilter, type PageState } from "../state.js";
import type { Film } from "./history.js";
import { lastSeries, stopsOf } from "./moments.js";

/** How many changes are shown in a second. */
export const SPEEDS = [0.5, 1, 2, 4] as const;

/** The next moment with something to see. Undefined means now. */
function nextOf(film: Film, moment: number, isShown: (namespace: string) => boolean): number | undefined {
  let from = moment;
  for (const stop of stopsOf(film, isShown)) {
    if (stop <= moment) continue;
    const { happenings, events } = summarizeChanges(film, { from, moment: stop, isShown });
    if (happenings.length + events.length > 0) return stop;
    from = stop;
  }
  return undefined;
}

interface Player {
  /** Plays from the moment that is shown or, in the live view, from the last series of changes. */
  play(): void;
  pause(): void;
  setSpeed(speed: number): void;
}

export function createPlayer(
  get: () => PageState,
  set: (change: Partial<PageState>) => void,
  signal: AbortSignal,
): Player {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const pause = (): void => {
    clearTimeout(timer);
    if (get().isPlaying) set({ isPlaying: false });
  };
  signal.addEventListener("abort", () => clearTimeout(timer));

  function scheduleNext(): void {
    clearTimeout(timer);
    timer = setTimeout(() => {
      const { film, moment = Number.POSITIVE_INFINITY } = get();
      const next = nextOf(film, moment, namespaceFilter(get()));
      set({ moment: next });
      if (next === undefined) pause();
      else scheduleNext();
    }, 1000 / get().speed);
  }

  return {
    play() {
      const { film, moment } = get();
      set({ isPlaying: true, moment: moment ?? lastSeries(stopsOf(film, namespaceFilter(get()))) });
      scheduleNext();
    },
    pause,
    setSpeed(speed) {
      set({ speed });
      if (get().isPlaying) scheduleNext();
    },
  };
}
