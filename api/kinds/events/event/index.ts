/**
 * Event of events.k8s.io/v1: another version of the stored core/v1 Events, with stricter rules. Sources:
 * pkg/registry/core/event, pkg/apis/core/validation/events.go.
 */

import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain, nameIsPathSegment } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { EVENT_FIELDS, event, eventPrinter } from "../../core/event/index.js";
import { validateLegacyEvent } from "../../core/event/validate.js";
import { toInternalStruct } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import type * as coreV1 from "../../schema/api/core.v1.js";
import type { Event } from "../../schema/api/events.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import {
  validateImmutableField,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";
import { eventFromCore, eventToCore } from "./convert.js";

function validateSeries(core: coreV1.Event): FieldError[] {
  if (!core.series) return [];
  return [
    ...((core.series.count ?? 0) < 2 ? [invalid("series.count", "", "should be at least 2")] : []),
    ...(core.series.lastObservedTime ? [] : [required("series.lastObservedTime")]),
  ];
}

/** Validates a new Event. Errors use core/v1 field names, because upstream validates the internal type. */
function validate(object: Event): FieldError[] {
  const core = eventToCore(object);
  const requireUnset = (field: string, isSet: boolean): FieldError[] =>
    isSet ? [invalid(field, "", "needs to be unset")] : [];
  return [
    ...validateLegacyEvent(core, "reportingController"),
    ...validateKubeObjectMeta(core.metadata, true, nameIsDNSSubdomain),
    ...validateSeries(core),
    ...(core.eventTime ? [] : [required("eventTime")]),
    ...(core.type === "Normal" || core.type === "Warning"
      ? []
      : [invalid("type", "", `has invalid value: ${core.type ?? ""}`)]),
    ...requireUnset("firstTimestamp", Boolean(core.firstTimestamp)),
    ...requireUnset("lastTimestamp", Boolean(core.lastTimestamp)),
    ...requireUnset("count", Boolean(core.count)),
    ...requireUnset("source", Boolean(core.source?.component || core.source?.host)),
  ];
}

/** The Go names of the immutable fields, in the order in which upstream checks them. Upstream checks `Reason` twice. */
const IMMUTABLE_FIELDS = [
  "InvolvedObject",
  "Reason",
  "Message",
  "Source",
  "FirstTimestamp",
  "LastTimestamp",
  "Count",
  "Reason",
  "Type",
  "EventTime",
  "Action",
  "Related",
  "ReportingController",
  "ReportingInstance",
];

const toFieldPath = (goName: string): string => goName.charAt(0).toLowerCase() + goName.slice(1);

function validateUpdate(object: Event, old: Event): FieldError[] {
  const core = eventToCore(object);
  const oldCore = eventToCore(old);
  // Convert both Events to upstream's internal Go type, because error messages print values in that form.
  const newFields = toInternalStruct("Event", core);
  const oldFields = toInternalStruct("Event", oldCore);
  return [
    ...validateLegacyEvent(core, "reportingController"),
    ...validateKubeObjectMetaUpdate(core.metadata, oldCore.metadata),
    ...(semanticEqual(core.series, oldCore.series) ? [] : validateSeries(core)),
    ...IMMUTABLE_FIELDS.flatMap((name) => validateImmutableField(newFields[name], oldFields[name], toFieldPath(name))),
  ];
}

/** Field selectors with the field names of this group. */
const selectable = Object.fromEntries(
  Object.entries(EVENT_FIELDS ?? {})
    .filter(([path]) => path !== "source")
    .map(([path, get]) => [
      path.replace("involvedObject.", "regarding.").replace("reportingComponent", "reportingController"),
      (event: Event) => get(eventToCore(event)),
    ]),
);

export const eventsEvent: Kind<Event> = {
  ...builtInKind("events.k8s.io/v1", "Event"),
  shortNames: ["ev"],
  namespaced: true,
  metadataRules: "apart",
  storedAs: { kind: event, toStored: eventToCore, fromStored: eventFromCore },
  validateName: nameIsPathSegment,
  validate,
  validateUpdate,
  allowCreateOnUpdate: true,
  uncached: true,
  selectable,
  printer: eventPrinter && {
    columns: eventPrinter.columns,
    row: (object, ctx) => eventPrinter.row(eventToCore(object), ctx),
  },
};
