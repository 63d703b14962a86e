/**
 * Selects the objects that a chain follows. A controller names only the first few that it waits for, but the one that
 * fails can be any of them.
 */
import type { Pod } from "../../client/api.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { containerStatusesOf, isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { MAX_NAMES_SHOWN } from "../../controllers/runtime/explanations.js";
import { keyOfObject } from "../findings/finding.js";
import { type CheckSubject, childrenOf, findWorkload, podsOf } from "../objects/workloads.js";

const MAX_FOLLOWED = 8;

/** Equal for pods whose status differs only in names and times. */
function stateOf(pod: Pod): string {
  const containers = containerStatusesOf(pod).map(({ state = {}, lastState, ready }) => [
    state.waiting?.reason ?? Object.keys(state),
    lastState?.terminated?.exitCode,
    ready,
  ]);
  return JSON.stringify([pod.status?.phase, Boolean(pod.spec.nodeName), containers]);
}

function statesOf(informers: Informers, subject: CheckSubject): string[] {
  const pods = podsOf(informers, subject);
  return pods.length > 0 ? pods.map(stateOf) : ["no pods"];
}

/** A Job also waits for its ready pods. A CronJob names all of its active Jobs itself. */
function listCandidates(informers: Informers, owner: CheckSubject, named: ReadonlySet<string>): CheckSubject[] {
  const children = childrenOf(informers, owner);
  if (!children.some(({ ref }) => named.has(keyOfObject(ref)))) return [];
  return children.filter(({ ref, object }) => {
    if (named.has(keyOfObject(ref))) return true;
    return ref.kind === "Pod" && isPodActive(object as Pod) && (owner.ref.kind === "Job" || !isPodReady(object as Pod));
  });
}

/** Returns the first objects that a decision waits for, and one more for each state that none of those is in. */
export function selectAwaited(informers: Informers, { about, waitsFor = [] }: ControllerDecision): NamedObject[] {
  const selected = waitsFor.slice(0, MAX_NAMES_SHOWN);
  const owner = selected.length === MAX_NAMES_SHOWN && findWorkload(informers, about);
  if (!owner) return selected;
  const candidates = listCandidates(informers, owner, new Set(waitsFor.map(keyOfObject)));
  const first = new Set(selected.map(keyOfObject));
  const seen = new Set(
    candidates.flatMap((child) => (first.has(keyOfObject(child.ref)) ? statesOf(informers, child) : [])),
  );
  for (const child of candidates) {
    const states = statesOf(informers, child).filter((state) => !seen.has(state));
    if (states.length > 0) selected.push(child.ref);
    for (const state of states) seen.add(state);
  }
  return selected.slice(0, MAX_FOLLOWED);
}
