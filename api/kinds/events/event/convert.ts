/**
 * Converts Events between events.k8s.io/v1 and core/v1, the stored version. Source: pkg/apis/events/v1/conversion.go.
 */

import type { ApiObject, Unstructured } from "../../object.js";
import type { coreV1, eventsV1 } from "../../schema/api/index.js";

/** Pairs of an events.k8s.io field name and its core/v1 name. Other fields have the same name in both groups. */
const NAMES: readonly (readonly [string, string])[] = [
  ["regarding", "involvedObject"],
  ["note", "message"],
  ["deprecatedSource", "source"],
  ["deprecatedFirstTimestamp", "firstTimestamp"],
  ["deprecatedLastTimestamp", "lastTimestamp"],
  ["deprecatedCount", "count"],
  ["reportingController", "reportingComponent"],
];

function rename<T extends ApiObject>(object: ApiObject, names: ReadonlyMap<string, string>, apiVersion: string): T {
  const result: Unstructured = { metadata: object.metadata };
  for (const [field, value] of Object.entries(object)) result[names.get(field) ?? field] = value;
  if (object.apiVersion !== undefined) result.apiVersion = apiVersion;
  return result as T;
}

const TO_CORE = new Map(NAMES);
const FROM_CORE = new Map(NAMES.map(([eventsName, coreName]): [string, string] => [coreName, eventsName]));

/** Converts an Event to core/v1. The result is a shallow copy. */
export const eventToCore = (object: eventsV1.Event): coreV1.Event => rename(object, TO_CORE, "v1");
export const eventFromCore = (object: coreV1.Event): eventsV1.Event => rename(object, FROM_CORE, "events.k8s.io/v1");
