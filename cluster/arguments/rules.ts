/** Runtime validation of options, for callers that TypeScript does not check. */
import { didYouMean } from "../../api/kinds/nearest.js";
import { isRecord } from "../../api/machinery/exact.js";

export type OptionPredicate = (value: unknown) => boolean;

export interface OptionRule {
  /** The expected value, in words. */
  readonly expected: string;
  readonly isValid: OptionPredicate;
  /** A hint for an invalid value: ` Did you mean …?` */
  readonly hint?: (value: unknown) => string;
  /** What the option is called elsewhere. These names are refused, with this option as the suggestion. */
  readonly otherNames?: readonly string[];
  /** The rules for nested options. */
  readonly within?: OptionRules;
}
type OptionRules = Readonly<Record<string, OptionRule>>;

export const joinWithOr = (choices: readonly string[]): string =>
  choices.length > 1 ? `${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}` : choices[0];
export const quoted = (choices: readonly string[]): string[] => choices.map((choice) => JSON.stringify(choice));

export const isObject: OptionPredicate = isRecord;
export const isNonEmptyString: OptionPredicate = (value) => typeof value === "string" && value !== "";
/**
 * Whether a value is a non-negative integer. Numeric strings count too, because values may come from environment
 * variables.
 */
export const isNonNegativeInteger: OptionPredicate = (value) =>
  (typeof value === "number" || isNonEmptyString(value)) && /^\d+$/.test(String(value));
export const isPort: OptionPredicate = (value) => isNonNegativeInteger(value) && Number(value) < 65_536;
export const isStringList: OptionPredicate = (value) => Array.isArray(value) && value.every(isNonEmptyString);
export const hasMethods =
  (...names: readonly string[]): OptionPredicate =>
  (value) =>
    ["object", "function"].includes(typeof value) &&
    names.every((name) => typeof (value as Record<string, unknown>)[name] === "function");

export const oneOf = (choices: readonly string[]): OptionRule => ({
  expected: joinWithOr(quoted(choices)),
  isValid: (value) => choices.includes(value as string),
});
export const text: OptionRule = { expected: "a string", isValid: (value) => typeof value === "string" };
export const stringList = (what: string): OptionRule => ({ expected: `a list of ${what}`, isValid: isStringList });
export const flag: OptionRule = { expected: "true or false", isValid: (value) => typeof value === "boolean" };
export const port: OptionRule = { expected: "a port from 0 to 65535", isValid: isPort };
/** Creates the rule for an option that is an object of nested options. */
export const nestedOptions = (
  rules: OptionRules,
  expected = `an object: { ${Object.keys(rules).join(", ")} }`,
): OptionRule => ({ expected, isValid: isObject, within: rules });

const MAX_SHOWN_VALUE_LENGTH = 60;

/** Formats a value briefly for error messages, omitting function bodies. */
export function formatOptionValue(value: unknown): string {
  if (typeof value === "function") return "a function";
  const text = typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > MAX_SHOWN_VALUE_LENGTH ? `${text.slice(0, MAX_SHOWN_VALUE_LENGTH)} …` : text;
}

interface OptionProblem {
  readonly text: string;
  /** The path of the option: `dns.pods`. */
  readonly path: string;
  readonly kind: "invalidValue" | "unknownName";
}

/**
 * Whether an option is unset. `null` counts as unset, except for `state`: treating that as unset would silently keep
 * the cluster in memory, and lose it on exit.
 */
export const isUnset = (name: string, value: unknown): boolean =>
  value === undefined || (value === null && name !== "state");

/** If a function has more options than this, an error that suggests one of them does not also list them all. */
const MAX_LISTED_OPTIONS = 10;

/** A hint for nested options that were given as one name, such as `admission.enable`. */
function nestedOptionHint(name: string, names: readonly string[]): string {
  const parts = name.split(".");
  if (parts.length === 1 || !names.includes(parts[0])) return "";
  const nestedForm = parts.reduceRight((inner, part) => `{ ${part}: ${inner} }`, "…");
  return ` Write ${nestedForm}.`;
}

function unknownOptionProblem(name: string, path: string, rules: OptionRules, functionName: string): OptionProblem {
  const names = Object.keys(rules);
  const meant = names.find((known) => rules[known].otherNames?.includes(name));
  const suggestion = nestedOptionHint(name, names) || didYouMean(meant ?? name, names);
  const optionList = suggestion && names.length > MAX_LISTED_OPTIONS ? "" : ` It has ${names.join(", ")}.`;
  return {
    path,
    kind: "unknownName",
    text: `${functionName} has no option ${JSON.stringify(path)}.${optionList}${suggestion}`,
  };
}

/** Yields every invalid or unknown option. For nested options, `prefix` is the parent's path, such as `dns.`. */
export function* findOptionProblems(
  options: object,
  rules: OptionRules,
  functionName: string,
  prefix = "",
): Iterable<OptionProblem> {
  for (const [name, value] of Object.entries(options)) {
    if (isUnset(name, value)) continue;
    const path = prefix + name;
    if (!Object.hasOwn(rules, name)) {
      yield unknownOptionProblem(name, path, rules, functionName);
      continue;
    }
    const { expected, isValid, within, hint } = rules[name];
    if (!isValid(value))
      yield {
        path,
        kind: "invalidValue",
        text: `${path} must be ${expected}, not ${formatOptionValue(value)}${hint?.(value) ?? ""}`,
      };
    else if (within && isObject(value)) yield* findOptionProblems(value as object, within, functionName, `${path}.`);
  }
}

/** Throws a TypeError for the first invalid option. */
export function validateCallOptions(call: string, options: unknown, rules: OptionRules): void {
  if (options === undefined) return;
  if (!isObject(options))
    throw new TypeError(
      `${call}: options must be an object: { ${Object.keys(rules).join(", ")} }, not ${formatOptionValue(options)}`,
    );
  const [problem] = findOptionProblems(options as object, rules, call);
  // The message for an unknown option already names the call, so only an invalid value needs the prefix.
  if (problem) throw new TypeError(problem.kind === "invalidValue" ? `${call}: ${problem.text}` : problem.text);
}
