/**
 * Fills the placeholders of a template: `{{index}}`, `{{1..5}}` for a whole number, and `{{small|large}}` for one of
 * several words. Pure.
 */
import type { Random } from "../../cluster/randomness/random.js";

/** A compiled template: a function that returns the value for the object with this index. */
export type CompiledLoadTemplate = (index: number, random: Random) => unknown;

const PLACEHOLDER = /\{\{\s*(.*?)\s*\}\}/g;
const isNumber = (text: string): boolean => /^-?(0|[1-9]\d{0,14})(\.\d+)?$/.test(text);

/** Returns a random integer between `from` and `to`, inclusive. */
export const randomInteger = (random: Random, from: number, to: number): number =>
  from + Math.floor(random() * (to - from + 1));

/**
 * Compiles a placeholder. Returns undefined if the expression is meant for another template engine, such as `{{ .Value
 * }}`. Throws if it looks like a misspelt placeholder.
 */
function compilePlaceholder(expression: string): ((index: number, random: Random) => number | string) | undefined {
  if (expression === "index") return (index) => index;
  const [, from, to] = /^(\d{1,15})\.\.(\d{1,15})$/.exec(expression) ?? [];
  if (from !== undefined && Number(from) <= Number(to))
    return (_, random) => randomInteger(random, Number(from), Number(to));

  const choices = expression.split("|").map((word) => word.trim());
  // Quotes, `$`, parentheses or a leading dot indicate a Go template pipeline instead of a list of choices.
  if (choices.length > 1 && choices.every((word) => /^\w[^"'`$()]*$/.test(word)))
    return (_, random) => choices[randomInteger(random, 0, choices.length - 1)];

  // A reversed range or a single word is a mistake, except for the Go template keywords `else` and `end`.
  const isReversedRange = from !== undefined;
  const isUnknownWord = /^\w*$/.test(expression) && !["else", "end"].includes(expression);
  if (isReversedRange || isUnknownWord)
    throw new Error(`{{${expression}}} is not a valid placeholder: use {{index}}, {{1..5}} or {{small|large}}`);
  return undefined;
}

function compileString(text: string): CompiledLoadTemplate {
  const fillers = [...text.matchAll(PLACEHOLDER)].map(([whole, expression]) => ({
    whole,
    fill: compilePlaceholder(expression),
  }));
  if (fillers.every(({ fill }) => !fill)) return () => text;

  const [{ whole, fill: fillFirst }] = fillers;
  if (whole === text)
    return (index, random) => {
      const value = fillFirst?.(index, random);
      // A string that is just one placeholder can become a number, as fields such as `replicas` require.
      return typeof value === "string" && isNumber(value) ? Number(value) : value;
    };

  const [leadingText, ...textsAfterPlaceholders] = text.split(/\{\{.*?\}\}/);
  return (index, random) => {
    let result = leadingText;
    for (let i = 0; i < textsAfterPlaceholders.length; i++) {
      const { whole, fill } = fillers[i];
      result += `${fill ? fill(index, random) : whole}${textsAfterPlaceholders[i]}`;
    }
    return result;
  };
}

/** Compiles a template. Values without placeholders are shared between the generated objects. */
export function compileTemplate(value: unknown): CompiledLoadTemplate {
  if (typeof value === "string") return compileString(value);
  if (typeof value !== "object" || value === null || !JSON.stringify(value).includes("{{")) return () => value;
  if (Array.isArray(value)) {
    const items = value.map(compileTemplate);
    return (index, random) => items.map((fill) => fill(index, random));
  }
  const fields = Object.entries(value).map(([key, item]) => [key, compileTemplate(item)] as const);
  return (index, random) => Object.fromEntries(fields.map(([key, fill]) => [key, fill(index, random)]));
}
