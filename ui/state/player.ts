/** Replays the history, one moment at a time. */

import type { ClusterHistory } from "../history/history.js";
import { timelineStops } from "../history/moments.js";
import { replayStartTime } from "../history/replay.js";
import { summarizeChanges } from "../model/changes.js";
import { namespaceFilter, type PageState } from "./page-state.js";

/** The playback speeds, in changes per second. */
export const SPEEDS = [0.5, 1, 2, 4] as const;

/** Finds the next moment with a visible change. Returns undefined when playback reaches the present. */
function findNextMoment(
  history: ClusterHistory,
  moment: number,
  isShown: (namespace: string) => boolean,
): number | undefined {
  let from = moment;
  for (const stop of timelineStops(history, isShown)) {
    if (stop <= moment) continue;
    const { changes, events } = summarizeChanges(history, { from, moment: stop, isShown });
    if (changes.length + events.length > 0) return stop;
    from = stop;
  }
  return undefined;
}

interface Player {
  /** Starts playback from the time being shown. In the live view, starts from the most recent series of changes. */
  play(): void;
  pause(): void;
  setSpeed(speed: number): void;
}

export function createPlayer(
  getState: () => PageState,
  setState: (change: Partial<PageState>) => void,
  signal: AbortSignal,
): Player {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const pause = (): void => {
    clearTimeout(timer);
    if (getState().isPlaying) setState({ isPlaying: false });
  };
  signal.addEventListener("abort", () => clearTimeout(timer));

  function scheduleNext(): void {
    clearTimeout(timer);
    timer = setTimeout(() => {
      const { history, moment = Number.POSITIVE_INFINITY } = getState();
      const next = findNextMoment(history, moment, namespaceFilter(getState()));
      setState({ moment: next });
      if (next === undefined) pause();
      else scheduleNext();
    }, 1000 / getState().speed);
  }

  return {
    play() {
      const { history, moment } = getState();
      setState({
        isPlaying: true,
        moment: moment ?? replayStartTime(history, namespaceFilter(getState())),
      });
      scheduleNext();
    },
    pause,
    setSpeed(speed) {
      setState({ speed });
      if (getState().isPlaying) scheduleNext();
    },
  };
}
