/**
 * Checks that a history is linearizable. Checkers such as Porcupine must search for an order, but here revisions
 * already order the writes. Only reads need placing, and the earliest possible position is always the best. Source of
 * the rules: etcd tests/robustness/validate (operations.go, watch.go).
 */
import type { Answer, Change, History, Operation, Violation } from "./history.js";
import { operationText } from "./history.js";

/** Values by keys, after each change. */
class States {
  readonly #byKey = new Map<string, Change[]>();
  constructor(readonly changes: readonly Change[]) {
    for (const change of changes) {
      const of = this.#byKey.get(change.key);
      if (of) of.push(change);
      else this.#byKey.set(change.key, [change]);
    }
  }
  /** The first revision from `from` on at which the key has this value; undefined when there is none. */
  when(key: string, value: string | undefined, from: number): number | undefined {
    const changes = this.#byKey.get(key) ?? [];
    const next = changes.findIndex(({ revision }) => revision > from);
    const now = next < 0 ? changes.at(-1) : changes[next - 1];
    if (now?.value === value) return from;
    return next < 0 ? undefined : changes.slice(next).find((change) => change.value === value)?.revision;
  }
  at(revision: number): Record<string, string> {
    const all: Record<string, string> = {};
    for (const [key, changes] of this.#byKey) {
      const value = changes.filter((change) => change.revision <= revision).at(-1)?.value;
      if (value !== undefined) all[key] = value;
    }
    return all;
  }
}

const isWrite = ({ verb }: Operation): boolean => verb !== "get" && verb !== "list";
const has = <K extends string>(answer: Answer | undefined, field: K): answer is Extract<Answer, Record<K, unknown>> =>
  answer !== undefined && field in answer;
const sorted = (all: Readonly<Record<string, string>>): string => JSON.stringify(Object.entries(all).sort());

/**
 * An acknowledged write is applied exactly once, an unanswered one at most once, and a rejected one never. There are
 * no other changes.
 */
function* writes({ changes, operations }: History): Generator<Violation> {
  const byValue = new Map<string, Change[]>();
  for (const change of changes)
    if (change.value !== undefined) byValue.set(change.value, [...(byValue.get(change.value) ?? []), change]);
  for (const operation of operations.filter((candidate) => isWrite(candidate) && candidate.value !== undefined)) {
    const found = byValue.get(operation.value as string) ?? [];
    byValue.delete(operation.value as string);
    const { answer } = operation;
    const text = operationText(operation);
    if (found.length > 1) yield { rule: "once", text: `stored ${found.length} times: ${text}` };
    else if (has(answer, "value") && found[0]?.revision !== answer.revision)
      yield { rule: "lost", text: `answered, but not stored at that revision: ${text}` };
    else if ((has(answer, "refused") || has(answer, "absent")) && found.length > 0)
      yield { rule: "refused", text: `refused, and stored all the same: ${text}` };
  }
  for (const [value, [change]] of byValue)
    yield { rule: "nobody", text: `nobody has written ${value}, which is stored at ${change?.revision}` };
  const asked = operations.filter(
    ({ verb, answer }) => verb === "delete" && (answer === undefined || has(answer, "gone")),
  );
  for (const { key, revision } of changes.filter(({ value }) => value === undefined))
    if (!asked.some((deletion) => deletion.key === key))
      yield { rule: "nobody", text: `nobody has deleted ${key}, which is gone at ${revision}` };
}

/** An operation that starts after another has returned sees a state at least as new. */
function* order({ changes, operations }: History): Generator<Violation> {
  const states = new States(changes);
  const deletions = new Set(changes.filter(({ value }) => value === undefined));
  const moments = operations
    .filter(({ answer }) => answer !== undefined && !has(answer, "refused"))
    .flatMap((operation) => [
      { at: operation.began, operation, isEnd: false },
      { at: operation.ended as number, operation, isEnd: true },
    ])
    // what ends at the moment at which another begins may have been after it
    .sort((a, b) => a.at - b.at || Number(a.isEnd) - Number(b.isEnd));
  const floors = new Map<Operation, number>();
  let floor = 0;
  for (const { operation, isEnd } of moments) {
    if (!isEnd) {
      floors.set(operation, floor);
      continue;
    }
    const from = floors.get(operation) as number;
    const place = placeOf(operation, from, states, deletions);
    if (place === undefined)
      yield {
        rule: "order",
        text: `not as it was at any moment from revision ${from} on: ${operationText(operation)}`,
      };
    else floor = Math.max(floor, place);
  }
}

/** The earliest revision at or after `from` that is consistent with the response, if any. */
function placeOf(
  { verb, key, answer }: Operation,
  from: number,
  states: States,
  deletions: Set<Change>,
): number | undefined {
  if (has(answer, "all"))
    return answer.revision >= from && sorted(states.at(answer.revision)) === sorted(answer.all)
      ? answer.revision
      : undefined;
  if (has(answer, "gone")) {
    const deletion = [...deletions].find((change) => change.key === key && change.revision > from);
    if (deletion) deletions.delete(deletion);
    return deletion?.revision;
  }
  if (has(answer, "absent")) return states.when(key, undefined, from);
  if (!has(answer, "value")) return from;
  // a write changes something: it comes after all that was known
  if (verb !== "get") return answer.revision > from ? answer.revision : undefined;
  return states.when(key, answer.value, from);
}

/** Every change, once, and in its order. */
function* watches({ changes, watches: all }: History): Generator<Violation> {
  for (const { client, after, seen } of all) {
    const last = seen.at(-1)?.revision ?? after;
    const wanted = changes.filter(({ revision }) => revision > after && revision <= last);
    const at = wanted.findIndex((change, i) => JSON.stringify(change) !== JSON.stringify(seen[i]));
    if (at >= 0 || seen.length !== wanted.length) {
      const [was, should] = [seen[at < 0 ? wanted.length : at], wanted[at]];
      yield {
        rule: "watch",
        text: `client ${client} watched from ${after} on, and was told ${JSON.stringify(was)} where ${JSON.stringify(should)} comes`,
      };
    }
  }
}

export const violationsOf = (history: History): Violation[] => [
  ...writes(history),
  ...order(history),
  ...watches(history),
];
