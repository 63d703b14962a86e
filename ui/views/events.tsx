import { type EventSummary, parseSummaryKey } from "../film/summary.js";
import { matcherOf } from "../picture/filter.js";
import { type PageState, sceneOf, shows } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";
import { usePaging } from "./paging.js";
import { clockTime } from "./timeline.js";
import type { ViewFilter } from "./toolbar.js";

const PAGE = 50;

/** Normal Events of nodes are left out, because they would hide those of pods. */
const isNews = ({ about, warning }: EventSummary): boolean => warning === true || !about.startsWith("Node/");

export function latestEvents(state: PageState, about?: string): EventSummary[] {
  const isShown = shows(state);
  const events: EventSummary[] = [];
  for (const one of sceneOf(state).values())
    if (one.kind === "Event" && (about === undefined ? isShown(one.namespace) && isNews(one) : one.about === about))
      events.push(one);
  // reversed first, so that within one second the latest Event comes first
  return events.reverse().sort((a, b) => b.last - a.last);
}

export function filterEvents(events: readonly EventSummary[], { query, problemsOnly }: ViewFilter): EventSummary[] {
  const matches = matcherOf(query);
  return events.filter(
    ({ about, warning, reason, message }) =>
      (warning || !problemsOnly) && matches(`${parseSummaryKey(about).name} ${reason} ${message}`),
  );
}

function Line({ last, about, warning, reason, message, count }: EventSummary) {
  const { name } = parseSummaryKey(about);
  return (
    <li class={warning ? "warning" : undefined}>
      <time>{clockTime(last)}</time> {name === "" ? <span /> : <Choose of={about}>{name}</Choose>}
      {name !== "" && " "}
      <strong>
        {warning && "⚠\u00a0"}
        {reason}
        {count > 1 && <small> ×{count}</small>}
      </strong>{" "}
      <span>{message}</span>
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

export function Events({ of, words }: { readonly of: readonly EventSummary[]; readonly words: Words }) {
  const [shown, more] = usePaging(of, PAGE, words);
  return (
    <>
      <EventList events={shown} />
      {more}
    </>
  );
}
