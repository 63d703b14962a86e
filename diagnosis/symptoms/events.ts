/** Reads the Warning Events of objects of any kind. */
import type { Event } from "../../client/api.js";
import type { CheckContext } from "../context.js";
import { textOf, timeOf } from "../objects/fields.js";
import type { Symptom } from "./symptom.js";

function listWarnings(context: CheckContext, namespace: string | undefined): readonly Event[] {
  const own = context.warningEvents(namespace);
  if (!namespace || namespace === "default") return own;
  // The Events of cluster-scoped objects, such as a claim's volume, are in the default namespace.
  return [...own, ...context.warningEvents("default").filter(({ involvedObject }) => !involvedObject.namespace)];
}

/**
 * Returns the Warning Events of the namespace `scope` and of cluster-scoped objects, oldest first. Without `scope`, it
 * reads all namespaces.
 */
export function readEvents(context: CheckContext, scope?: string): Symptom[] {
  const kindsByName = Map.groupBy(context.kinds.stored, ({ kind }) => kind);
  const toSymptom = ({ involvedObject, series, metadata, ...event }: Event): Symptom => {
    const { apiVersion, kind = "", name = "", uid, fieldPath } = involvedObject;
    const group = apiVersion?.includes("/") ? apiVersion.split("/")[0] : "";
    const candidates = kindsByName.get(kind) ?? [];
    const type = candidates.find((candidate) => candidate.group === group) ?? candidates.at(0);
    const namespace = type?.namespaced === false ? "" : (involvedObject.namespace ?? "");
    const namesake = type && context.informers.informer(type).get(namespace, name);
    // In an Event about a node, the kubelet puts the node's name in the UID field.
    const isSame = !uid || uid === name || uid === namesake?.metadata.uid;
    const firstAt = timeOf(event.firstTimestamp ?? event.eventTime ?? metadata.creationTimestamp);
    const reason = textOf(event.reason);
    const detail = context.journal.eventDetails.find({ uid, fieldPath, reason });
    return {
      source: "event",
      about: namespace ? { kind, namespace, name } : { kind, name },
      object: isSame ? namesake : undefined,
      hasSuccessor: !isSame && namesake !== undefined,
      uid,
      container: fieldPath?.match(/^spec\.\w+\{(.+)\}$/)?.[1],
      reason,
      message: textOf(event.message) + (detail ? `: ${detail}` : ""),
      firstAt,
      lastAt: timeOf(series?.lastObservedTime ?? event.lastTimestamp) || firstAt,
      count: series?.count || event.count || 1,
    };
  };
  return listWarnings(context, scope)
    .map(toSymptom)
    .sort((a, b) => a.lastAt - b.lastAt);
}
