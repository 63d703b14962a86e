/** Messages that several controllers use to explain what they are waiting for. */

import type { Pod } from "../../client/api.js";
import { errorMessage, isAlreadyExists, isConflict, isOverloaded } from "../../client/errors.js";
import { type DecisionStatement, podRef } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { withoutDumps } from "../../client/helpers/error-text.js";
import { isPodReady, podReadyTime } from "../../client/helpers/pod-util.js";

/** The maximum number of objects named in a message. */
export const MAX_NAMES_SHOWN = 3;

/** Explains a write that the API server rejected. The controller retries the write by itself. */
export function explainRejectedWrite(
  error: unknown,
): Pick<DecisionStatement, "because" | "unblocks" | "isFailure" | "isRejectedWrite" | "needsTime"> {
  const rejection = { because: verbatim(withoutDumps(errorMessage(error))), isRejectedWrite: true } as const;
  return isConflict(error) || isAlreadyExists(error) || isOverloaded(error)
    ? { ...rejection, unblocks: say`the API accepts it; it is retried with backoff`, needsTime: true }
    : { ...rejection, isFailure: true };
}

/** Formats a list as `a, b, c and 2 more`. */
export const formatNameList = (names: readonly (string | undefined)[]): Phrase =>
  names.length <= MAX_NAMES_SHOWN
    ? verbatim(names.join(", "))
    : say`${names.slice(0, MAX_NAMES_SHOWN).join(", ")} and ${names.length - MAX_NAMES_SHOWN} more`;

/** Explains that an owner is waiting for unavailable pods. The list must not be empty. */
export function explainUnavailablePods(
  pods: readonly Pod[],
  minReadySeconds: number,
): Pick<DecisionStatement, "because" | "waitsFor" | "unblocks" | "next"> {
  const unready = pods.filter((pod) => !isPodReady(pod));
  const relevantPods = unready.length > 0 ? unready : pods;
  const names = formatNameList(relevantPods.map((pod) => pod.metadata.name));
  const verb = relevantPods.length === 1 ? "is" : "are";
  const waitsFor = relevantPods.slice(0, MAX_NAMES_SHOWN).map(podRef);
  if (unready.length > 0)
    return {
      because: say`${names} ${verb} not Ready`,
      waitsFor,
      unblocks: relevantPods.length === 1 ? say`it is Ready` : say`they are Ready`,
    };

  // All pods are Ready, but not yet for long enough to count as available.
  const readySince = podReadyTime(relevantPods[0]);
  return {
    because: say`${names} ${relevantPods.length === 1 ? "has" : "have"} not been Ready for minReadySeconds (${minReadySeconds}) yet`,
    waitsFor,
    unblocks: say`that time has passed`,
    ...(readySince === undefined ? {} : { next: { what: say`available`, at: readySince + minReadySeconds * 1000 } }),
  };
}

/**
 * Explains that an object's deletion is waiting for its `remaining` dependents. `nameOf` and `verb` describe them in
 * the message.
 */
export function explainBlockedDeletion(
  about: NamedObject,
  remaining: readonly NamedObject[],
  nameOf: (object: NamedObject) => string,
  verb: readonly [singular: Phrase, plural: Phrase],
  rule: Phrase,
): DecisionStatement {
  const waitsFor = remaining.slice(0, MAX_NAMES_SHOWN);
  const isOne = remaining.length === 1;
  const [singular, plural] = verb;
  const names = waitsFor.map(nameOf).join(", ");
  const others = remaining.length > MAX_NAMES_SHOWN ? say` and others` : "";
  return {
    about,
    state: say`is still being deleted`,
    because: say`${names}${others} ${isOne ? singular : plural}`,
    rule,
    waitsFor,
    unblocks: isOne ? say`it is gone` : say`they are gone`,
  };
}
