/**
 * Label selectors: parsing of query strings, the object form, and matching. Sources: apimachinery pkg/labels,
 * pkg/apis/meta/v1/helpers.go.
 */

import { compareValues } from "../machinery/compare.js";
import { type FieldError, invalid, notSupported, quote } from "../machinery/field.js";
import { parseBoundedBigInt } from "../machinery/int64.js";
import { contains } from "../machinery/lists.js";
import { isQualifiedName, isValidLabelValue } from "../machinery/names.js";
import { aggregateFieldErrors } from "./go-fmt.js";
import type { LabelSelector } from "./schema/api/meta.v1.js";

type OptionalLabels = Readonly<Record<string, string>> | undefined;

/** Operators, spelled as in selection.Operator. */
type SelectorOperator = "in" | "notin" | "=" | "==" | "!=" | "gt" | "lt" | "exists" | "!";

const BINARY_OPERATORS: readonly SelectorOperator[] = ["in", "notin", "=", "==", "!=", "gt", "lt"];

/** One term of a selector. Values are in the client's order; the printed form sorts them. */
interface LabelRequirement {
  readonly key: string;
  readonly operator: SelectorOperator;
  readonly values: readonly string[];
}

/** A parsed selector. `String(selector)` is its canonical text, which can be parsed again. */
export interface Selector {
  readonly requirements: readonly LabelRequirement[];
  /** True when it selects everything. */
  readonly isEmpty: boolean;
  /** Whether the selector matches nothing, which is the case for a missing LabelSelector. */
  readonly matchesNothing: boolean;
  matches(labels: OptionalLabels): boolean;
  toString(): string;
}

/** A selector that cannot be parsed; the message is upstream's. */
export class SelectorError extends Error {}

const INT64 = /^[+-]?[0-9]+$/;
const parseInt64 = (text: string): bigint | undefined => {
  if (!INT64.test(text)) return undefined;
  const n = parseBoundedBigInt(text);
  return n >= -(2n ** 63n) && n < 2n ** 63n ? n : undefined;
};

function matchesRequirement(requirement: LabelRequirement, labels: OptionalLabels): boolean {
  const value = labels && Object.hasOwn(labels, requirement.key) ? labels[requirement.key] : undefined;
  switch (requirement.operator) {
    case "in":
    case "=":
    case "==":
      return value !== undefined && contains(requirement.values, value);
    case "notin":
    case "!=":
      return value === undefined || !contains(requirement.values, value);
    case "exists":
      return value !== undefined;
    case "!":
      return value === undefined;
    default: {
      // The remaining operators, "gt" and "lt", compare integers.
      const left = value === undefined ? undefined : parseInt64(value);
      const right = requirement.values.length === 1 ? parseInt64(requirement.values[0]) : undefined;
      if (left === undefined || right === undefined) return false;
      return requirement.operator === "gt" ? left > right : left < right;
    }
  }
}

function requirementText(requirement: LabelRequirement): string {
  if (requirement.operator === "exists") return requirement.key;
  if (requirement.operator === "!") return `!${requirement.key}`;
  const values = [...requirement.values].sort().join(",");
  if (requirement.operator === "in" || requirement.operator === "notin")
    return `${requirement.key} ${requirement.operator} (${values})`;
  if (requirement.operator === "gt") return `${requirement.key}>${values}`;
  if (requirement.operator === "lt") return `${requirement.key}<${values}`;
  return `${requirement.key}${requirement.operator}${values}`;
}

const byKey = (a: LabelRequirement, b: LabelRequirement): number => compareValues(a.key, b.key);

function createSelector(requirements: readonly LabelRequirement[], matchesNothing = false): Selector {
  const sorted = [...requirements].sort(byKey);
  return {
    requirements: sorted,
    isEmpty: sorted.length === 0 && !matchesNothing,
    matchesNothing,
    matches: (labels) => !matchesNothing && sorted.every((requirement) => matchesRequirement(requirement, labels)),
    toString: () => sorted.map(requirementText).join(","),
  };
}

const EVERYTHING = createSelector([]);
const NOTHING = createSelector([], /* matchesNothing */ true);

const keyError = (path: string, key: string): FieldError | undefined => {
  const errors = isQualifiedName(key);
  return errors.length > 0 ? invalid(path, key, errors.join("; ")) : undefined;
};

function validateComparisonValues(values: readonly string[]): FieldError[] {
  const errors: FieldError[] = [];
  if (values.length !== 1)
    errors.push(invalid("values", values, "for 'Gt', 'Lt' operators, exactly one value is required"));
  for (const [i, value] of values.entries()) {
    if (parseInt64(value) === undefined)
      errors.push(invalid(`values[${i}]`, value, "for 'Gt', 'Lt' operators, the value must be an integer"));
  }
  return errors;
}

function validateValuesForOperator(operator: SelectorOperator, values: readonly string[]): FieldError[] {
  switch (operator) {
    case "in":
    case "notin":
      return values.length === 0
        ? [invalid("values", values, "for 'in', 'notin' operators, values set can't be empty")]
        : [];
    case "exists":
    case "!":
      return values.length > 0
        ? [invalid("values", values, "values set must be empty for exists and does not exist")]
        : [];
    case "gt":
    case "lt":
      return validateComparisonValues(values);
    case "=":
    case "==":
    case "!=":
      return values.length === 1
        ? []
        : [invalid("values", values, "exact-match compatibility requires one single value")];
    default:
      return [notSupported("operator", operator, [...BINARY_OPERATORS, "exists", "!"])];
  }
}

/** Validates a requirement as labels.NewRequirement does; throws the aggregated errors. */
function newRequirement(key: string, operator: SelectorOperator, values: readonly string[]): LabelRequirement {
  const errors = validateValuesForOperator(operator, values);
  const keyProblem = keyError("key", key);
  if (keyProblem) errors.unshift(keyProblem);
  for (const [i, value] of values.entries()) {
    const messages = isValidLabelValue(value);
    if (messages.length > 0) errors.push(invalid(`values[${i}][${key}]`, value, messages.join("; ")));
  }
  if (errors.length > 0) throw new SelectorError(aggregateFieldErrors(errors));
  return { key, operator, values };
}

type SelectorToken = "end" | "identifier" | ")" | "(" | "," | "!" | "==" | "=" | ">" | "<" | "!=" | "in" | "notin";
interface ScannedItem {
  readonly token: SelectorToken;
  readonly literal: string;
}

const SYMBOLS = new Set(["=", "!", "(", ")", ",", ">", "<"]);
const FIXED_TOKENS = new Set<string>([")", ",", "!", "==", "=", ">", "in", "<", "!=", "notin", "("]);
const isSpace = (char: string | undefined): boolean => char === " " || char === "\t" || char === "\r" || char === "\n";

/** Reads the longest operator at `start`. Every symbol is also a token on its own. */
function readOperator(text: string, start: number): string {
  const twoSymbols = text.slice(start, start + 2);
  return FIXED_TOKENS.has(twoSymbols) ? twoSymbols : text[start];
}

/** Reads up to the next symbol or space. */
function readWord(text: string, start: number): string {
  let end = start;
  while (end < text.length && !SYMBOLS.has(text[end]) && !isSpace(text[end])) end++;
  return text.slice(start, end);
}

function scan(text: string): ScannedItem[] {
  const items: ScannedItem[] = [];
  let index = 0;
  for (;;) {
    while (isSpace(text[index])) index++;
    const char = text[index];
    if (char === undefined || char === "\0") {
      items.push({ token: "end", literal: "" });
      return items;
    }
    const literal = SYMBOLS.has(char) ? readOperator(text, index) : readWord(text, index);
    items.push({ token: FIXED_TOKENS.has(literal) ? (literal as SelectorToken) : "identifier", literal });
    index += literal.length;
  }
}

const startsRequirement = ({ token }: ScannedItem): boolean => token === "identifier" || token === "!";

class SelectorParser {
  private position = 0;
  private readonly items: readonly ScannedItem[];

  constructor(text: string) {
    this.items = scan(text);
  }

  parse(): LabelRequirement[] {
    const first = this.lookahead();
    if (first.token === "end") return [];
    if (!startsRequirement(first))
      throw new SelectorError(`found '${first.literal}', expected: !, identifier, or 'end of string'`);

    const requirements: LabelRequirement[] = [];
    for (;;) {
      try {
        requirements.push(this.parseRequirement());
      } catch (err) {
        throw err instanceof SelectorError ? new SelectorError(`unable to parse requirement: ${err.message}`) : err;
      }

      const separator = this.consume();
      if (separator.token === "end") return requirements;
      if (separator.token !== ",")
        throw new SelectorError(`found '${separator.literal}', expected: ',' or 'end of string'`);
      const next = this.lookahead();
      if (!startsRequirement(next)) throw new SelectorError(`found '${next.literal}', expected: identifier after ','`);
    }
  }

  /**
   * Returns the next token without consuming it. "in" and "notin" count as identifiers unless `expectsOperator` is set.
   */
  private lookahead(expectsOperator = false): ScannedItem {
    const item = this.items[Math.min(this.position, this.items.length - 1)];
    return !expectsOperator && (item.token === "in" || item.token === "notin")
      ? { token: "identifier", literal: item.literal }
      : item;
  }

  private consume(expectsOperator = false): ScannedItem {
    const item = this.lookahead(expectsOperator);
    this.position++;
    return item;
  }

  private parseRequirement(): LabelRequirement {
    let item = this.consume();
    const negated = item.token === "!";
    if (negated) item = this.consume();
    if (item.token !== "identifier") throw new SelectorError(`found '${item.literal}', expected: identifier`);
    const key = item.literal;
    const keyProblem = keyError("<nil>", key);
    if (keyProblem) throw new SelectorError(`${keyProblem.field}: ${keyProblem.message}`);

    const next = this.lookahead().token;
    if (negated) return newRequirement(key, "!", []);
    if (next === "end" || next === ",") return newRequirement(key, "exists", []);
    const operator = this.parseOperator();
    const values = operator === "in" || operator === "notin" ? this.parseValueList() : this.parseExactValue();
    return newRequirement(key, operator, [...new Set(values)].sort());
  }

  private parseOperator(): SelectorOperator {
    const item = this.consume(/* expectsOperator */ true);
    switch (item.token) {
      case "in":
      case "notin":
      case "=":
      case "==":
      case "!=":
        return item.token;
      case ">":
        return "gt";
      case "<":
        return "lt";
      default:
        throw new SelectorError(`found '${item.literal}', expected: ${BINARY_OPERATORS.join(", ")}`);
    }
  }

  private parseValueList(): string[] {
    const open = this.consume();
    if (open.token !== "(") throw new SelectorError(`found '${open.literal}' expected: '('`);
    const first = this.lookahead();
    if (first.token === ")") {
      this.consume();
      return [""];
    }
    if (first.token !== "identifier" && first.token !== ",")
      throw new SelectorError(`found '${first.literal}', expected: ',', ')' or identifier`);
    const result = this.parseIdentifiers();
    if (this.consume().token !== ")") throw new SelectorError(`found '${first.literal}', expected: ')'`);
    return result;
  }

  /**
   * Parses comma-separated values up to the closing parenthesis. An omitted value, as in `(a,,b)`, is the empty string.
   */
  private parseIdentifiers(): string[] {
    const result: string[] = [];
    for (;;) {
      // Each round reads one value, which may be omitted, and the comma after it.
      const item = this.lookahead();
      if (item.token === "identifier") result.push(this.consume().literal);
      else if (item.token === "," || item.token === ")") result.push("");
      else throw new SelectorError(`found '${item.literal}', expected: ',', or identifier`);

      const next = this.lookahead();
      if (next.token === ")") return result;
      if (next.token !== ",") throw new SelectorError(`found '${next.literal}', expected: ',' or ')'`);
      this.consume();
    }
  }

  private parseExactValue(): string[] {
    const next = this.lookahead();
    if (next.token === "end" || next.token === ",") return [""];
    const item = this.consume();
    if (item.token !== "identifier") throw new SelectorError(`found '${item.literal}', expected: identifier`);
    return [item.literal];
  }
}

/** Parses the `labelSelector` parameter. "" selects everything. Throws SelectorError with upstream's text. */
export const parseLabelSelector = (text: string): Selector =>
  text === "" ? EVERYTHING : createSelector(new SelectorParser(text).parse());

/**
 * Returns a selector for exact matches, without validation: the `spec.selector` of a Service or a
 * ReplicationController. A missing or empty set selects everything.
 */
export const selectorFromSet = (set: OptionalLabels): Selector =>
  createSelector(Object.entries(set ?? {}).map(([key, value]) => ({ key, operator: "=", values: [value] })));

const OBJECT_OPERATORS: Readonly<Record<string, SelectorOperator>> = {
  In: "in",
  NotIn: "notin",
  Exists: "exists",
  DoesNotExist: "!",
};

/**
 * Compiles a LabelSelector. A missing one selects nothing, and an empty one everything. Throws SelectorError for a
 * malformed requirement. Source: metav1.LabelSelectorAsSelector.
 */
export function labelSelectorAsSelector(selector: LabelSelector | null | undefined): Selector {
  if (!selector) return NOTHING;
  const requirements: LabelRequirement[] = [];
  for (const [key, value] of Object.entries(selector.matchLabels ?? {}))
    requirements.push(newRequirement(key, "=", [value]));
  for (const requirement of selector.matchExpressions ?? []) {
    if (!Object.hasOwn(OBJECT_OPERATORS, requirement.operator))
      throw new SelectorError(`${quote(requirement.operator)} is not a valid label selector operator`);
    const operator = OBJECT_OPERATORS[requirement.operator];
    requirements.push(newRequirement(requirement.key, operator, requirement.values ?? []));
  }
  return requirements.length === 0 ? EVERYTHING : createSelector(requirements);
}

/** Whether labels match a LabelSelector; a malformed one matches nothing. */
export function matchesLabelSelector(selector: LabelSelector | null | undefined, labels: OptionalLabels): boolean {
  try {
    return labelSelectorAsSelector(selector).matches(labels);
  } catch {
    return false;
  }
}

/**
 * Like `matchesLabelSelector`, but does not validate the selector. The web UI uses this, because validation needs
 * Node's `Buffer`, which browsers lack.
 */
export const matchesValidSelector = (
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: OptionalLabels,
): boolean =>
  Object.entries(matchLabels).every(([key, value]) =>
    matchesRequirement({ key, operator: "=", values: [value] }, labels),
  ) &&
  matchExpressions.every(({ key, operator, values = [] }) =>
    matchesRequirement({ key, operator: OBJECT_OPERATORS[operator], values }, labels),
  );

/**
 * Formats a selector for `kubectl get -o wide` and describe: `<none>` if empty, `<error>` if malformed. Source:
 * metav1.FormatLabelSelector.
 */
export function formatLabelSelector(selector: LabelSelector | null | undefined): string {
  try {
    return labelSelectorAsSelector(selector).toString() || "<none>";
  } catch {
    return "<error>";
  }
}

/**
 * Whether `labels` has every pair of `set`, such as a Service's selector. Unlike `selectorFromSet`, it allocates
 * nothing.
 */
export function matchesLabelSet(set: OptionalLabels, labels: OptionalLabels): boolean {
  for (const key in set) if (labels?.[key] !== set[key]) return false;
  return true;
}
