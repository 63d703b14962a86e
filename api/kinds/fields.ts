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

const escapeValue = (s: string): string => s.replace(/[\\,=]/g, "\\$&");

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

/** Returns the non-empty terms. They are located in a copy whose escapes are blanked out. */
function rawTerms(selector: string): string[] {
  const masked = selector.replace(/\\./gs, "__");
  return Array.from(masked.matchAll(/[^,]+/g), (term) => selector.slice(term.index, term.index + term[0].length));
}

/** Decodes an escape sequence in a value, or rejects a character that needed one. */
function decodeSpecial(written: string): string {
  if (/^\\[\\,=]/.test(written)) return written[1];
  const reason = written.startsWith("\\")
    ? `invalid escape sequence: ${written}`
    : `unescaped character in value: ${written.charCodeAt(0)}`;
  throw new FieldSelectorError(`invalid field selector: ${reason}`);
}

function readTerm(term: string, selector: string): FieldTerm {
  const operator = /[!=]?=/.exec(term);
  if (!operator) throw new FieldSelectorError(`invalid selector: '${selector}'; can't understand '${term}'`);
  const value = term.slice(operator.index + operator[0].length).replace(/\\.?|[,=]/gsu, decodeSpecial);
  return { field: term.slice(0, operator.index), value, not: operator[0] === "!=" };
}

/**
 * Parses the `fieldSelector` parameter. It does not check whether the kind supports the fields. Throws
 * FieldSelectorError.
 */
export const parseFieldSelector = (text: string): FieldSelector => {
  const terms = rawTerms(text)
    .sort()
    .map((term) => readTerm(term, text));
  // Upstream treats a term with neither field nor value as matching everything.
  return createFieldSelector(terms.filter(({ field, value }) => field !== "" || value !== ""));
};
