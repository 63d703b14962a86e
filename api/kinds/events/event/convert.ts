/**
 * Converts Events between events.k8s.io/v1 and core/v1, the stored version. Source: pkg/apis/events/v1/conversion.go.
 */
import type { KubeObject } from "../../object.js";

/** Names in events.k8s.io → names in core; all other fields have the same name. */
const NAMES: readonly (readonly [string, string])[] = [
  ["regarding", "involvedObject"],
  ["note", "message"],
  ["deprecatedSource", "source"],
  ["deprecatedFirstTimestamp", "firstTimestamp"],
  ["deprecatedLastTimestamp", "lastTimestamp"],
  ["deprecatedCount", "count"],
  ["reportingController", "reportingComponent"],
];

function rename(object: KubeObject, names: ReadonlyMap<string, string>, apiVersion: string): KubeObject {
  const out: KubeObject = { metadata: object.metadata };
  for (const [field, value] of Object.entries(object)) out[names.get(field) ?? field] = value;
  if (object.apiVersion !== undefined) out.apiVersion = apiVersion;
  return out;
}

const TO_CORE = new Map(NAMES);
const FROM_CORE = new Map(NAMES.map(([a, b]): [string, string] => [b, a]));

/** Returns a new object that shares its parts with the given one. */
export const eventToCore = (object: KubeObject): KubeObject => rename(object, TO_CORE, "v1");
export const eventFromCore = (object: KubeObject): KubeObject => rename(object, FROM_CORE, "events.k8s.io/v1");
