import type { Kind } from "./kind.js";

export type NamedKind = Pick<Kind, "group" | "version" | "resource" | "singular" | "shortNames">;

/**
 * Resolves a plural, singular or short resource name case-insensitively, as kubectl does. It may be qualified, as in
 * `deployments.apps` or `deployments.v1.apps`. The first match in discovery order wins. Source: cli-runtime's shortcut
 * expander and apimachinery's ParseResourceArg.
 */
export function findKindByResourceName<K extends NamedKind>(kinds: readonly K[], text: string): K | undefined {
  const word = text.toLowerCase();
  // some kinds have an empty singular
  const hasName = (kind: K, name: string): boolean =>
    name !== "" && (kind.resource === name || kind.singular === name || (kind.shortNames ?? []).includes(name));
  const exactMatch = kinds.find((kind) => hasName(kind, word));
  if (exactMatch || !word.includes(".")) return exactMatch;

  // The text is either `name.version.group` or `name.group`. Try them in that order.
  const [name, second, ...rest] = word.split(".");
  const group = [second, ...rest].join(".");
  return (
    kinds.find((kind) => hasName(kind, name) && kind.version === second && kind.group === rest.join(".")) ??
    kinds.find((kind) => hasName(kind, name) && kind.group === group)
  );
}
