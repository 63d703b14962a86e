import { violationsOf } from "./check.js";
import { type History, operationText, type Violation } from "./history.js";

/** The rules that hold for the rest when a part of the operations is left out. */
const KEPT = new Set(["order", "lost", "once", "refused"]);

/**
 * Leaves out all operations without which the same rule is still broken: half of them at first, one by one in the end.
 */
export function shorten(history: History, { rule }: Violation): History {
  if (!KEPT.has(rule)) return { ...history, operations: [] };
  const isBroken = (operations: History["operations"]): boolean =>
    violationsOf({ ...history, operations }).some((violation) => violation.rule === rule);
  let { operations } = history;
  for (let size = operations.length >> 1; size >= 1; size >>= 1)
    for (let at = 0; at < operations.length;) {
      const rest = [...operations.slice(0, at), ...operations.slice(at + size)];
      if (isBroken(rest)) operations = rest;
      else at += size;
    }
  return { ...history, operations };
}

/** What a failed test prints. */
export function report(history: History): string {
  const [violation] = violationsOf(history);
  if (!violation) return "";
  const { operations, changes } = shorten(history, violation);
  const keys = new Set(operations.map(({ key }) => key));
  const about = keys.has("") ? changes : changes.filter(({ key }) => keys.has(key));
  return [
    violation.text,
    ...operations.map(operationText),
    "changes:",
    ...about.slice(-40).map((change) => `  ${JSON.stringify(change)}`),
  ].join("\n");
}
