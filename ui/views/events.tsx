import { List } from "../components/list.js";
import { usePaging } from "../components/paging.js";
import { type EventSummary, parseSummaryKey } from "../history/summary.js";
import { hidesCauses, summaryWithoutCauses } from "../model/causes.js";
import { isAboutNamesake } from "../model/events.js";
import type { ViewFilter } from "../model/filter.js";
import { createMatcher } from "../model/search.js";
import { namespaceFilter, namespaceToDisplay, type PageState, shownSnapshot } from "../state/page-state.js";
import { ObjectButton } from "./object-button.js";
import { formatClockTime } from "./timeline.js";

const PAGE_SIZE = 50;

/** Whether to list an Event. Normal node Events appear only in a search, because they would crowd out pod Events. */
const isNoteworthy = ({ about, warning }: EventSummary): boolean => warning === true || !about.startsWith("Node/");

/**
 * Returns Events, newest first. If `about` is an object's key, returns that object's Events. Otherwise, returns the
 * Events in the visible namespaces.
 */
export function latestEvents(state: PageState, about?: string): EventSummary[] {
  const isShown = namespaceFilter(state);
  const isListed = (event: EventSummary): boolean => {
    if (about !== undefined) return event.about === about;
    return isShown(event.namespace);
  };

  const events: EventSummary[] = [];
  for (const summary of shownSnapshot(state).values()) {
    if (summary.kind === "Event" && isListed(summary)) events.push(summary);
  }
  const shown = hidesCauses(state) ? events.map(summaryWithoutCauses) : events;
  // Reverse before the stable sort, so that Events with the same timestamp are also listed newest first.
  return shown.reverse().sort((a, b) => b.last - a.last);
}

export function filterEvents(events: readonly EventSummary[], { query, problemsOnly }: ViewFilter): EventSummary[] {
  const matches = createMatcher(
    query,
    events.map(({ about }) => about),
  );
  const isSearching = query.trim() !== "";
  return events.filter((event) => {
    const { about, warning, reason, message } = event;
    if (problemsOnly && !warning) return false;
    return isSearching ? matches(about, `${reason} ${message}`) : isNoteworthy(event);
  });
}

interface EventRowProps extends EventSummary {
  readonly shownNamespace: string | undefined;
  /** Set if the Event is about another object than the one that has the name now. */
  readonly namesakeMark: string | undefined;
}

function EventRow({ last, about, warning, reason, message, count, shownNamespace, namesakeMark }: EventRowProps) {
  const { name } = parseSummaryKey(about);
  return (
    <li class={warning ? "warning" : undefined}>
      <time>{formatClockTime(last)}</time>{" "}
      <span>
        {name !== "" && <ObjectButton objectKey={about}>{name}</ObjectButton>}
        {shownNamespace && <small> {shownNamespace}</small>}
      </span>
      {name !== "" && " "}
      <strong>
        {warning && "⚠\u00a0"}
        {reason}
        {count > 1 && <small> ×{count}</small>}
      </strong>{" "}
      <span>
        {namesakeMark && <em class="namesake">({namesakeMark}) </em>}
        {message}
      </span>
    </li>
  );
}

interface EventListProps {
  readonly events: readonly EventSummary[];
  readonly state: PageState;
  /** Set if the Events can be from several namespaces. */
  readonly showsNamespaces?: boolean;
}

export const EventList = ({ events, state, showsNamespaces }: EventListProps) => (
  <List as="ol" class="list events">
    {events.map((event) => (
      <EventRow
        key={`${event.namespace}/${event.name}`}
        {...event}
        shownNamespace={showsNamespaces ? namespaceToDisplay(state, event.namespace) : undefined}
        namesakeMark={isAboutNamesake(event, shownSnapshot(state)) ? state.texts.earlierObject : undefined}
      />
    ))}
  </List>
);

export function Events({ of, state }: { readonly of: readonly EventSummary[]; readonly state: PageState }) {
  const [shown, showMoreButton] = usePaging(of, PAGE_SIZE, state.texts);
  return (
    <>
      <EventList events={shown} state={state} showsNamespaces />
      {showMoreButton}
    </>
  );
}
