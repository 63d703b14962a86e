/** Finds the objects that a lab step is about, so that the web UI's cluster map can show them. */
import { keyOf } from "../../ui/history/summary.js";
import type { StepDefinition } from "../definition/format.js";
import { mapKeyOf } from "../definition/map-key.js";

/** Returns the keys of the step's `show` object, and then of the objects that its checks name. */
export function findSubjects({ show, checks }: StepDefinition): string[] {
  const candidates = [show, ...checks.map((check) => check.get)];
  return [...new Set(candidates.flatMap((getArgs = "") => mapKeyOf(getArgs) ?? []))];
}

const MAX_NAMESPACES = 20;
/** Matches a name after `-n`, and before or after the word "namespace". */
const NAMESPACE_MENTION =
  /(?<=(?:\s-n|[Nn]amespace(?: called| named)?)[ =:`*"']{1,6})[a-z0-9][a-z0-9-]{0,62}|\b[a-z0-9][a-z0-9-]{0,62}(?=[ `*"']{1,6}(?:[Nn]amespace|네임스페이스))/g;

/**
 * Returns the keys of the namespaces that a task may be about, in the order of their mention. Some are ordinary words,
 * which the map lacks. Private scripts are not searched, because finding the namespace may be the task.
 */
export function findNamespaceKeys(...texts: readonly string[]): string[] {
  const names = new Set([...texts.flatMap((text) => text.match(NAMESPACE_MENTION) ?? []), "default"]);
  return [...names].slice(0, MAX_NAMESPACES).map((name) => keyOf("Namespace", "", name));
}
