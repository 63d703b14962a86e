/** How CEL spells property names that are not valid identifiers. Source: apiserver pkg/cel/escaping.go. */

/** Reserved words, which cannot be identifiers. */
export const CEL_RESERVED_WORDS = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);
const ESCAPES_BY_CHARACTER: Readonly<Record<string, string>> = {
  __: "__underscores__",
  ".": "__dot__",
  "-": "__dash__",
  "/": "__slash__",
};
const CHARACTERS_BY_ESCAPE = new Map(Object.entries(ESCAPES_BY_CHARACTER).map(([char, sequence]) => [sequence, char]));

export const isReserved = (word: string): boolean => CEL_RESERVED_WORDS.has(word);

/** Escapes a property name for CEL. Returns undefined if the name cannot be escaped. */
export function escapeName(name: string): string | undefined {
  if (CEL_RESERVED_WORDS.has(name)) return `__${name}__`;
  if (!/^[A-Za-z_./-][\w./-]*$/.test(name)) return undefined;
  return /__|[./-]/.test(name) ? name.replace(/__|[./-]/g, (c) => ESCAPES_BY_CHARACTER[c]) : name;
}

/** Converts an escaped CEL name back to a property name. Returns undefined for an invalid escape. */
export function unescapeName(name: string): string | undefined {
  if (!name.includes("__")) return name;
  const word = name.slice(2, -2);
  if (CEL_RESERVED_WORDS.has(word) && name === `__${word}__`) return word;
  // Literal text and escapes alternate, because the separator is captured.
  const pieces = name.split(/(__[^_]+__)/).map((piece, index) => (index % 2 ? CHARACTERS_BY_ESCAPE.get(piece) : piece));
  return pieces.includes(undefined) ? undefined : pieces.join("");
}
