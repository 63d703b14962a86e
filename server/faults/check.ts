/** Validates fault options at runtime, because callers may be untyped. Errors list the allowed values. */
import { didYouMean } from "../../api/kinds/nearest.js";
import { badRequest } from "../errors.js";

/** Limits how often a fault applies. */
export interface FaultFrequency {
  /** Ends the fault after it has been triggered this many times. Default: no limit. */
  readonly times?: number;
  /** Lets this many matching requests through first. */
  readonly skip?: number;
  /**
   * The probability that a matching request is affected, from 0 to 1. It is reproducible with the `seed` option.
   * Default: 1.
   */
  readonly chance?: number;
}

export const FREQUENCY_OPTIONS = ["times", "skip", "chance"] as const;

export const invalidFault = (message: string): Error => badRequest(message);

/** Formats alternatives as `a, b or c`. */
export const formatAlternatives = (list: readonly string[]): string =>
  list.length > 1 ? `${list.slice(0, -1).join(", ")} or ${list.at(-1)}` : (list[0] ?? "");

/** Throws for an unknown option name. Returns the options without undefined values. */
export function checkOptionNames(options: object, allowed: readonly string[]): Readonly<Record<string, unknown>> {
  const input = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const unknownName = Object.keys(input).find((name) => !allowed.includes(name));
  if (unknownName === undefined) return input;
  // The suggestion is empty or starts with a space. Put a full stop before it.
  const suggestion = didYouMean(unknownName, allowed).replace(/^ /, ". ");
  throw invalidFault(`there is no option ${unknownName}, only ${formatAlternatives(allowed)}${suggestion}`);
}

export function checkInteger(name: string, value: unknown, min: number, max?: number): void {
  if (value === undefined) return;
  const isInteger = typeof value === "number" && Number.isSafeInteger(value);
  if (isInteger && value >= min && value <= (max ?? Number.POSITIVE_INFINITY)) return;
  const range = max === undefined ? `${min} or more` : `from ${min} to ${max}`;
  throw invalidFault(`${name} must be a whole number, ${range}`);
}

export function checkStrings(input: Readonly<Record<string, unknown>>, names: readonly string[]): void {
  for (const name of names) {
    const value = input[name];
    if (value === undefined || typeof value === "string") continue;
    if (!Array.isArray(value) || value.length === 0 || !value.every((text) => typeof text === "string"))
      throw invalidFault(`${name} must be a string or a list of strings`);
  }
}

export function checkFrequency({ times, skip, chance }: FaultFrequency): void {
  checkInteger("times", times, 1);
  checkInteger("skip", skip, 0);
  if (chance !== undefined && !(typeof chance === "number" && chance >= 0 && chance <= 1))
    throw invalidFault("chance must be a number from 0 to 1");
}
