import { cloneJson } from "../../../api/machinery/exact.js";
import { EVENTS, type Event } from "../../../client/api.js";
import { NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { NamespacedOptions, ObjectForKind, ObjectLike } from "../../arguments/object-types.js";
import { validateCallOptions } from "../../arguments/rules.js";
import { resolveTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";

/** The type of `cluster.events`. */
export type Events = (object?: string | ObjectLike, options?: NamespacedOptions) => Promise<ObjectForKind<"events">[]>;

/** Returns the time at which an Event last occurred. Source: kubectl's cmd/events SortableEvents. */
const eventTimestamp = ({ series, lastTimestamp, eventTime, metadata }: Event): number =>
  Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "");

export const createEventsCall =
  ({ kinds, client }: CallContext): Events =>
  async (reference, options) => {
    validateCallOptions("events", options, NAMESPACE_RULES);
    const target = reference === undefined ? undefined : resolveTarget(kinds, reference, options?.namespace);
    // Events about cluster-scoped objects are stored in the `default` namespace
    const { items } = await client.resource<Event>(EVENTS).list(target?.namespace || options?.namespace || "default");
    const matching = items.filter(
      ({ involvedObject: { kind, name } }) => !target || (kind === target.kind.kind && name === target.name),
    );
    return cloneJson(matching.toSorted((a, b) => eventTimestamp(a) - eventTimestamp(b))) as ObjectForKind<"events">[];
  };
