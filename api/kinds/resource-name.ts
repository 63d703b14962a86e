import type { Kind } from "./kind.js";

export type NamedKind = Pick<Kind, "group" | "version" | "resource" | "singular" | "shortNames">;

/**
 * The kind that a word on the command line means, as kubectl reads it: the resource, its singular or a short name, in
 * any case, optionally with a group (`deployments.apps`) or a version and group (`deployments.v1.apps`). `kinds` has
 * discovery's order, and the first match wins. Source: cli-runtime's shortcut expander and apimachinery's
 * ParseResourceArg.
 */
export function kindNamed<K extends NamedKind>(kinds: readonly K[], text: string): K | undefined {
  const word = text.toLowerCase();
  // some kinds have an empty singular
  const hasName = (kind: K, name: string): boolean =>
    name !== "" && (kind.resource === name || kind.singular === name || (kind.shortNames ?? []).includes(name));
  const plain = kinds.find((kind) => hasName(kind, word));
  if (plain || !word.includes(".")) return plain;
  const [name, second, ...rest] = word.split(".");
  const group = [second, ...rest].join(".");
  return (
    kinds.find((kind) => hasName(kind, name) && kind.version === second && kind.group === rest.join(".")) ??
    kinds.find((kind) => hasName(kind, name) && kind.group === group)
  );
}
