/** Event of core/v1. Sources: pkg/registry/core/event, pkg/apis/core/validation/events.go. */

import { nameIsPathSegment } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { column, NAME_COLUMN, printer, translateTimestampSince } from "../../printing.js";
import type { Event, ObjectReference } from "../../schema/api/core.v1.js";
import { validateLegacyEvent } from "./validate.js";

const COLUMNS = [
  column("Last Seen", "string", "The time at which the most recent occurrence of this event was recorded."),
  column("Type", "string", "Type of this event (Normal, Warning), new types could be added in the future"),
  column(
    "Reason",
    "string",
    "This should be a short, machine understandable string that gives the reason for the transition into the object's current status.",
  ),
  column("Object", "string", "The object that this event is about."),
  column(
    "Subobject",
    "string",
    'If referring to a piece of an object instead of an entire object, this string should contain a valid JSON/Go field access statement, such as desiredState.manifest.containers[2]. For example, if the object reference is to a container within a pod, this would take on a value like: "spec.containers{name}" (where "name" refers to the name of the container that triggered the event) or if no container name is specified "spec.containers[2]" (container with index 2 in this pod). This syntax is chosen only to have some well-defined way of referencing a part of an object.',
    true,
  ),
  column(
    "Source",
    "string",
    "The component reporting this event. Should be a short machine understandable string.",
    true,
  ),
  column("Message", "string", "A human-readable description of the status of this operation."),
  column(
    "First Seen",
    "string",
    "The time at which the event was first recorded. (Time of server receipt is in TypeMeta.)",
    true,
  ),
  column("Count", "string", "The number of times this event has occurred.", true),
  { ...NAME_COLUMN, priority: 1 },
];

const involvedObjectField =
  (field: keyof ObjectReference) =>
  (event: Event): string =>
    event.involvedObject?.[field] ?? "";

const sourceComponent = (event: Event): string => event.source?.component || (event.reportingComponent ?? "");

/**
 * Field selectors of Events, the same in both groups. `source` falls back to the reporting controller of events.k8s.io.
 */
export const EVENT_FIELDS: Kind<Event>["selectable"] = {
  "involvedObject.kind": involvedObjectField("kind"),
  "involvedObject.namespace": involvedObjectField("namespace"),
  "involvedObject.name": involvedObjectField("name"),
  "involvedObject.uid": involvedObjectField("uid"),
  "involvedObject.apiVersion": involvedObjectField("apiVersion"),
  "involvedObject.resourceVersion": involvedObjectField("resourceVersion"),
  "involvedObject.fieldPath": involvedObjectField("fieldPath"),
  reason: (event) => event.reason ?? "",
  reportingComponent: (event) => event.reportingComponent ?? "",
  source: sourceComponent,
  type: (event) => event.type ?? "",
};

const firstSeenTime = (event: Event): string | null | undefined => event.firstTimestamp || event.eventTime;

function lastSeenTime(event: Event): string | null | undefined {
  if (event.series) return event.series.lastObservedTime;
  return event.lastTimestamp || firstSeenTime(event);
}

function formatInvolvedObject({ involvedObject }: Event): string {
  const kind = String(involvedObject?.kind ?? "").toLowerCase();
  return involvedObject?.name ? `${kind}/${involvedObject.name}` : kind;
}

function formatSource(event: Event): string {
  const component = sourceComponent(event);
  const host = event.source?.host || (event.reportingInstance ?? "");
  return host ? `${component}, ${host}` : component;
}

/** Source: pkg/printers/internalversion printEvent. */
export const eventPrinter = printer<Event>(COLUMNS, (event, ctx) => {
  const count: number = event.series ? (event.series.count ?? 0) : event.count || 1;
  return [
    translateTimestampSince(ctx.now, lastSeenTime(event)),
    event.type ?? "",
    event.reason ?? "",
    formatInvolvedObject(event),
    event.involvedObject?.fieldPath ?? "",
    formatSource(event),
    String(event.message ?? "").trim(),
    translateTimestampSince(ctx.now, firstSeenTime(event)),
    count,
    event.metadata.name ?? "",
  ];
});

export const event: Kind<Event> = {
  ...builtInKind("v1", "Event"),
  shortNames: ["ev"],
  namespaced: true,
  metadataRules: "apart",
  // The strategy does not validate metadata: a name only has to be a valid path segment.
  validateName: nameIsPathSegment,
  validate: (object) => validateLegacyEvent(object, "reportingComponent"),
  validateUpdate: (object) => validateLegacyEvent(object, "reportingComponent"),
  allowCreateOnUpdate: true,
  uncached: true,
  selectable: EVENT_FIELDS,
  printer: eventPrinter,
};
