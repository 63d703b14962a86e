/**
 * The timeline, which replays the cluster's history. A stop is the timestamp of a change. `moment` is the selected
 * timestamp, or undefined in the live view.
 */
import type { TargetedMouseEvent } from "preact";
import { useEffect } from "preact/hooks";
import { timelineStops } from "../history/moments.js";
import { parseSummaryKey } from "../history/summary.js";
import { hidesCauses, summaryWithoutCauses } from "../model/causes.js";
import { type ChangeDescription, summarizeChanges } from "../model/changes.js";
import { SYMBOLS } from "../model/pods.js";
import { buildMarks, findFailures } from "../model/timeline-marks.js";
import { namespaceFilter, type PageProps } from "../state/page-state.js";
import { SPEEDS } from "../state/player.js";
import type { Texts } from "../texts/index.js";
import { ObjectButton } from "./object-button.js";

/** One shared formatter, because creating a formatter is slow. */
const TIME_FORMAT = new Intl.DateTimeFormat(undefined, { timeStyle: "medium" });
export const formatClockTime = (moment: number): string => TIME_FORMAT.format(moment);

const PAUSE_ICON_PATH = "M2 1h2v8H2zM6 1h2v8H6z";
const PLAY_ICON_PATH = "M2 1l7 4-7 4z";

function PlayButton({ state: { texts, isPlaying }, actions }: PageProps) {
  const label = isPlaying ? texts.pause : texts.play;
  return (
    <button
      type="button"
      class="play"
      aria-label={label}
      title={label}
      onClick={isPlaying ? actions.pause : actions.play}
    >
      <svg viewBox="0 0 10 10" aria-hidden="true">
        <path d={isPlaying ? PAUSE_ICON_PATH : PLAY_ICON_PATH} />
      </svg>
    </button>
  );
}

/** Returns the index of the first stop at or after `moment`. The position after the last stop is the live view. */
function sliderPosition(stops: readonly number[], moment: number | undefined): number {
  if (moment === undefined) return stops.length;
  const stopIndex = stops.findIndex((stop) => stop >= moment);
  return stopIndex < 0 ? stops.length : stopIndex;
}

/**
 * Renders a slider with a step for each change, so that the arrow keys move between changes. The last step is the live
 * view.
 */
export function TimeLine({ state, actions }: PageProps) {
  const { texts, history, moment, isConnected } = state;
  const stops = timelineStops(history, namespaceFilter(state));
  const position = sliderPosition(stops, moment);
  const failures = findFailures(history, stops, namespaceFilter(state));
  const failed = failures.get(position);
  const time = moment === undefined ? texts.live : formatClockTime(moment);

  const goToPosition = (chosen: number): void => actions.goToMoment(stops[chosen]);
  // Returns to the live view. The button then disappears, so move the focus to the slider.
  const returnToLive = (event: TargetedMouseEvent<HTMLButtonElement>): void => {
    event.currentTarget.closest(".time")?.querySelector("input")?.focus();
    actions.goToMoment(undefined);
  };

  return (
    <>
      <PlayButton state={state} actions={actions} />
      <div class={moment === undefined ? "time" : "time past"}>
        <div class="slider">
          <input
            type="range"
            aria-label={texts.moment}
            min={0}
            max={stops.length}
            value={position}
            aria-valuetext={failed ? `${time}, ${texts.failedHere(failed)}` : time}
            onInput={(event) => goToPosition(Number(event.currentTarget.value))}
          />
          {/* Hidden from screen readers, because the slider offers the same positions. */}
          <div class="marks" aria-hidden="true">
            {buildMarks(history.changes.length > 0 ? stops.length : 0, failures).map((mark) => (
              // biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/noStaticElementInteractions: see above
              <i
                key={mark.position}
                class={mark.failedObjectName ? "failure" : undefined}
                title={mark.failedObjectName && texts.failedHere(mark.failedObjectName)}
                style={{ left: `${(100 * mark.position) / stops.length}%` }}
                onClick={() => goToPosition(mark.position)}
              />
            ))}
          </div>
        </div>
        <div class="shown">
          <span class="when">{moment === undefined ? isConnected && `● ${texts.live}` : texts.past(time)}</span>
          {moment !== undefined && (
            <button type="button" onClick={returnToLive}>
              {texts.backToLive}
            </button>
          )}
        </div>
      </div>
    </>
  );
}

function formatChange(change: ChangeDescription, texts: Texts): string {
  const { key, status, look: podState, readyEndpointCount } = change;
  if (readyEndpointCount !== undefined) return texts.answering(readyEndpointCount);
  if (!key.startsWith("Pod/")) return status ?? "";
  if (!podState) return texts.goneNow;
  const prefersKubectlStatus = podState === "starting" || podState === "failing";
  return prefersKubectlStatus && status !== undefined ? status : texts.looks[podState];
}

/** Scrolls the changed object into view during playback. */
function useScrollIntoView(key: string | undefined, isPlaying: boolean): void {
  useEffect(() => {
    if (!isPlaying || !key) return;
    const element = document.querySelector(`.map [data-choose="${CSS.escape(key)}"]`);
    element?.scrollIntoView({ block: "nearest", behavior: "smooth" });
  }, [key, isPlaying]);
}

/** Describes what changed at the selected point in the timeline. */
export function ChangeCaption({ state, actions, moment }: PageProps & { readonly moment: number }) {
  const { texts, history, speed, isPlaying } = state;
  const isShown = namespaceFilter(state);
  const stops = timelineStops(history, isShown);
  const previousStop = stops.findLast((stop) => stop < moment);
  const from = previousStop ?? history.startTime;
  const { changes, events } = summarizeChanges(history, { from, moment, isShown });
  const shownEvents = hidesCauses(state) ? events.map(summaryWithoutCauses) : events;
  const eventsWarningsFirst = shownEvents.toSorted((a, b) => Number(b.warning ?? false) - Number(a.warning ?? false));
  useScrollIntoView(changes[0]?.key, isPlaying);

  return (
    <div class="story">
      <div class="steps">
        <button
          type="button"
          aria-label={texts.stepBack}
          title={texts.stepBack}
          aria-disabled={previousStop === undefined || undefined}
          onClick={() => actions.goToMoment(from)}
        >
          ◂
        </button>
        <button
          type="button"
          aria-label={texts.stepOn}
          title={texts.stepOn}
          onClick={() => actions.goToMoment(stops.find((stop) => stop > moment))}
        >
          ▸
        </button>
      </div>
      <label>
        <span>{texts.speed}</span>{" "}
        <select value={speed} onChange={(event) => actions.setSpeed(Number(event.currentTarget.value))}>
          {SPEEDS.map((factor) => (
            <option key={factor} value={factor}>
              {factor}×
            </option>
          ))}
        </select>
      </label>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable element must be focusable */}
      <p class="caption" tabIndex={0}>
        {changes.length + events.length === 0 &&
          (previousStop === undefined ? texts.recordingBegins : texts.minorChange)}
        {changes.map((change) => (
          <ObjectButton key={change.key} objectKey={change.key} class={change.look}>
            {change.look && SYMBOLS[change.look]} <b>{change.name}</b> {formatChange(change, texts)}
          </ObjectButton>
        ))}
        {eventsWarningsFirst.map(({ name, about, reason, message, warning }) => (
          <span key={name} lang="en" class={warning ? "warning" : undefined} title={parseSummaryKey(about).name}>
            <strong>{reason}</strong> {message}
          </span>
        ))}
      </p>
    </div>
  );
}
