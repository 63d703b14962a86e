/** Recognizes a missing object that the garbage collector has deleted for an invalid owner reference. */
import type { Event } from "../../client/api.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";

/** A pass over many objects, which `nameSearches` identifies, searches the Events once. */
const eventsByPass = new WeakMap<object, readonly Event[]>();

/** An owner in another namespace counts as absent. Source: "Owners and dependents" in the documentation. */
export function describeCollection(context: CheckContext, { kind, namespace, name }: NamedObject): Phrase | undefined {
  const { nameSearches: pass } = context;
  const events =
    (pass && eventsByPass.get(pass)) ??
    context.warningEvents(pass ? undefined : namespace).filter(({ reason }) => reason === "OwnerRefInvalidNamespace");
  if (pass) eventsByPass.set(pass, events);
  const event = events.find(
    ({ involvedObject: object }) => object?.kind === kind && object.namespace === namespace && object.name === name,
  );
  return (
    event &&
    say`the garbage collector deletes an object whose owner is in another namespace, and has reported this object: ${event.message}`
  );
}
