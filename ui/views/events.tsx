import { type EventSummary, parseSummaryKey } from "../film/summary.js";
import { type PageState, sceneOf, shows } from "../state.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";
import { clockTime } from "./timeline.js";

const SHOWN = 30;

/** Normal Events of nodes are left out, because they would hide those of pods. */
const isNews = ({ about, warning }: EventSummary): boolean => warning === true || !about.startsWith("Node/");

export function latestEvents(state: PageState, about?: string): EventSummary[] {
  const isShown = shows(state);
  const events: EventSummary[] = [];
  for (const one of sceneOf(state).values())
    if (one.kind === "Event" && (about === undefined ? isShown(one.namespace) && isNews(one) : one.about === about))
      events.push(one);
  // reversed first, so that within one second the latest Event comes first
  return events
    .reverse()
    .sort((a, b) => b.last - a.last)
    .slice(0, SHOWN);
}

function Line({ last, about, warning, reason, message, count }: EventSummary) {
  const { name } = parseSummaryKey(about);
  return (
    <li class={warning ? "warning" : undefined}>
      <time>{clockTime(last)}</time>{" "}
      {name !== "" && (
        <>
          <Choose of={about}>{name}</Choose>{" "}
        </>
      )}
      <strong>
        {warning && "⚠ "}
        {reason}
      </strong>
      {count > 1 && ` ×${count}`} <span>{message}</span>
    </li>
  );
}

export const EventList = ({ events }: { readonly events: readonly EventSummary[] }) => (
  <List as="ol" class="list events">
    {events.map((one) => (
      <Line key={`${one.namespace}/${one.name}`} {...one} />
    ))}
  </List>
);

export function Events({ state }: { readonly state: PageState }) {
  const { words } = state;
  const latest = latestEvents(state);
  return (
    <section aria-labelledby="events">
      <h2 id="events">{words.events}</h2>
      {latest.length === 0 ? <p class="empty">{words.noEvents}</p> : <EventList events={latest} />}
    </section>
  );
}
