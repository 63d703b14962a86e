/** Field selectors of list, watch and delete-collection. Source: apimachinery pkg/fields/selector.go. */

/** One term: `field = value` or, with `not`, `field != value`. */
interface FieldTerm {
  readonly field: string;
  readonly value: string;
  readonly not: boolean;
}

/** All terms must match; a selector without terms selects everything. */
export interface FieldSelector {
  readonly terms: readonly FieldTerm[];
  readonly isEmpty: boolean;
  /** Whether all terms match. `get` returns a field's string value, or "" if it is absent. */
  matches(get: (field: string) => string): boolean;
  /** Returns the only value that the selector allows for a field, if there is one. */
  exactValueOf(field: string): string | undefined;
  toString(): string;
}

/** A field selector that cannot be parsed; the message is upstream's. */
export class FieldSelectorError extends Error {}

/** Splits a selector at unescaped commas, keeping the escape sequences. */
function splitTerms(text: string): string[] {
  const result: string[] = [];
  let start = 0;
  let escaped = false;
  for (let i = 0; i < text.length; i++) {
    if (escaped) escaped = false;
    else if (text[i] === "\\") escaped = true;
    else if (text[i] === ",") {
      result.push(text.slice(start, i));
      start = i + 1;
    }
  }
  result.push(text.slice(start));
  return result;
}

function unescapeValue(text: string): string {
  let result = "";
  let escaped = false;
  for (const char of text) {
    if (escaped) {
      if (char !== "\\" && char !== "," && char !== "=")
        throw new FieldSelectorError(`invalid field selector: invalid escape sequence: \\${char}`);
      result += char;
      escaped = false;
    } else if (char === "\\") {
      escaped = true;
    } else if (char === "," || char === "=") {
      // The message shows the character's code point, as upstream's does (it formats the character with %v).
      throw new FieldSelectorError(`invalid field selector: unescaped character in value: ${char.codePointAt(0)}`);
    } else {
      result += char;
    }
  }
  if (escaped) throw new FieldSelectorError("invalid field selector: invalid escape sequence: \\");
  return result;
}

const escapeValue = (s: string): string => s.replace(/[\\,=]/g, "\\$&");

function parseTerm(selector: string, term: string): FieldTerm {
  for (let i = 0; i < term.length; i++) {
    // Try longer operators first, so that "==" is not parsed as "=".
    const op = ["!=", "==", "="].find((candidate) => term.startsWith(candidate, i));
    if (op) return { field: term.slice(0, i), value: unescapeValue(term.slice(i + op.length)), not: op === "!=" };
  }
  throw new FieldSelectorError(`invalid selector: '${selector}'; can't understand '${term}'`);
}

function createFieldSelector(terms: readonly FieldTerm[]): FieldSelector {
  return {
    terms,
    isEmpty: terms.length === 0,
    matches: (get) =>
      terms.every((term) => (term.not ? get(term.field) !== term.value : get(term.field) === term.value)),
    exactValueOf: (field) => terms.find((term) => !term.not && term.field === field)?.value,
    toString: () => terms.map((term) => `${term.field}${term.not ? "!=" : "="}${escapeValue(term.value)}`).join(","),
  };
}

/**
 * Parses the `fieldSelector` parameter. It does not check whether the kind supports the fields. Throws
 * FieldSelectorError.
 */
export const parseFieldSelector = (text: string): FieldSelector =>
  createFieldSelector(
    splitTerms(text)
      .sort()
      .filter((term) => term !== "")
      .map((term) => parseTerm(text, term))
      // Drop a term whose field and value are both empty, because upstream treats it as matching everything
      // (hasTerm.Transform).
      .filter(({ field, value }) => field !== "" || value !== ""),
  );
