/** Joins the steps of a fix, and prints them so that each command can be copied. Pure. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { advise, type Fix, type Phrase, type PhraseValue, say } from "../../client/explanations/phrase.js";
import type { PhraseTranslator } from "./sentence.js";

/** One step of a fix. */
export interface FixStep {
  /** What to do. */
  readonly text: string;
  /** The command that does it, without backticks. */
  readonly command?: string;
  /** True if this step can take the place of the step before it. */
  readonly isAlternative?: boolean;
}

export interface TranslatedFix {
  readonly fix: string;
  /** Omitted if the fix has only one step. */
  readonly steps?: readonly FixStep[];
}

/** Joins the steps of a fix. There must be at least one. */
export const inSteps = (steps: readonly Fix[]): Fix =>
  steps.reduce((all, step) => ({ ...advise`${all}; then ${step}`, joins: "steps" }));

/** Joins two single steps, of which the user takes either. */
export const either = (step: Fix, other: Fix): Fix => ({ ...advise`${step}; or ${other}`, joins: "alternatives" });

/** Puts a condition before the first step of a fix. */
export function ifSo(condition: Phrase, fix: Fix): Fix {
  if (!fix.joins && !fix.effect) return advise`${condition}, ${fix}`;
  const [first, ...others] = fix.values;
  return { ...fix, values: [ifSo(condition, first as Fix), ...others] };
}

/** The command of a step follows a colon at its end, in every language. */
function toStep(sentence: string): FixStep {
  const [, text, command] = /^([^`]*): `([^`]+)`$/.exec(sentence) ?? [];
  return command ? { text, command } : { text: sentence };
}

const isPhrase = (value: PhraseValue): value is Phrase => typeof value === "object";

function listSteps(phrase: Phrase, translate: (phrase: Phrase) => string): FixStep[] {
  // A phrase with an effect only wraps its step.
  if (!phrase.joins && !phrase.effect) return [toStep(translate(phrase))];
  const [first, second = []] = phrase.values.filter(isPhrase).map((part) => listSteps(part, translate));
  const isAlternative = phrase.joins === "alternatives";
  return [...first, ...second.map((step) => (isAlternative ? { ...step, isAlternative } : step))];
}

export function translateFix(fix: Phrase, translate: PhraseTranslator): TranslatedFix {
  const toLine = (phrase: Phrase): string => escapeControlCharacters(translate(phrase));
  const steps = listSteps(fix, toLine);
  return { fix: toLine(fix), ...(steps.length > 1 && { steps }) };
}

/** A step with the commands for several objects. */
type MergedStep = Omit<FixStep, "command"> & { readonly commands: readonly string[] };

/** Returns undefined unless the fixes differ only in their commands. */
function mergeSteps(fixes: readonly TranslatedFix[]): MergedStep[] | undefined {
  const lists = fixes.map(({ fix, steps }) => steps ?? [toStep(fix)]);
  if (new Set(lists.map((steps) => JSON.stringify(steps.map(({ text }) => text)))).size > 1) return undefined;
  return lists[0].map((step, i) => ({
    ...step,
    commands: [...new Set(lists.flatMap((steps) => steps[i].command ?? []))],
  }));
}

function formatSteps(steps: readonly MergedStep[], translate: PhraseTranslator): string[] {
  const isNumbered = steps.filter(({ isAlternative }) => !isAlternative).length > 1;
  const margin = isNumbered ? "     " : "  ";
  let number = 0;
  const lines = steps.flatMap(({ text, commands, isAlternative }) => {
    const sentence = commands.length > 0 ? `${text}:` : text;
    const start = isNumbered && !isAlternative ? `  ${++number}. ` : margin;
    return [
      start + (isAlternative ? translate(say`or ${sentence}`) : sentence),
      ...commands.map((command) => `${margin}  ${command}`),
    ];
  });
  return [translate(say`fix: ${""}`).trimEnd(), ...lines];
}

const MAX_MERGED_FIXES = 5;

/** Prints the fixes of one report, each only once. */
export class FixPrinter {
  /** The object for which each fix was printed. */
  readonly #targets = new Map<string, string>();

  constructor(private readonly translate: PhraseTranslator) {}

  /** `findings` have one cause. `target` names the object of the first, in case another cause has the same fix. */
  format(findings: readonly Partial<TranslatedFix>[], target: string): string[] {
    const { translate } = this;
    const fixes = [...new Map(findings.flatMap(({ fix, steps }) => (fix ? [[fix, { fix, steps }]] : []))).values()];
    if (fixes.length === 0) return [];
    const key = fixes.map(({ fix }) => fix).join("\n");
    const earlier = this.#targets.get(key);
    if (earlier !== undefined) return [translate(say`fix: the same as for ${earlier} above`)];
    this.#targets.set(key, target);

    if (fixes.length === 1 && !fixes[0].steps) return [translate(say`fix: ${key}`)];
    const merged = fixes.length <= MAX_MERGED_FIXES ? mergeSteps(fixes) : undefined;
    if (merged) return formatSteps(merged, translate);
    return [
      ...new FixPrinter(translate).format(fixes.slice(0, 1), target),
      translate(say`repeat that for each of the others`),
    ];
  }
}
