/** A translatable message, which `diagnosis/` renders in the reader's language. */

/** Who reads a message: the command line, the library, or a package for another language. */
export const CALLERS = ["cli", "javascript", "python", "pytest", "go", "java"] as const;
export type Caller = (typeof CALLERS)[number];

export interface Phrase {
  /** The English text around the values. */
  readonly english: readonly string[];
  readonly values: readonly PhraseValue[];
  /** Set if the phrase does not distinguish one cause from another. */
  readonly isIncidental?: true;
  /** Set if the phrase is a call or an option from `usage.ts`, which other callers write unlike the command line. */
  readonly spellings?: Readonly<Record<Exclude<Caller, "cli">, string>>;
  /** Set if the phrase is the place in a command for the flag that selects its cluster. */
  readonly selectsCluster?: true;
  /** Set if the phrase is a command in backticks. `help` only prints a text, so it works without its cluster. */
  readonly command?: "cluster" | "help";
  /** Set if the phrase is a step that can cost data. The gate in `diagnosis/storage` decides whether it is shown. */
  readonly effect?: FixEffect;
  /** Set if the phrase is a command or a step that writes an object. The gate in `diagnosis/owners` may reword it. */
  readonly writes?: FixWrite;
  /** The object that these steps change, if they have no command for that. */
  readonly edits?: NamedObject;
  /** Set if the phrase's two values are parts of a fix, which a report prints apart. */
  readonly joins?: "steps" | "alternatives";
}

export interface FixWrite {
  readonly object: NamedObject;
  /** kubectl's verb, or `recreate` or `replace pending`. */
  readonly verb: string;
  /** kubectl's arguments after the object. */
  readonly args?: readonly string[];
  /** For `create`, the object that refers to the missing one. */
  readonly neededBy?: NamedObject;
  /** For `rollout undo`, the number and the pod template of the revision. */
  readonly revision?: number;
  readonly template?: object | undefined;
}

export interface FixEffect {
  /** The objects that the step deletes, or creates again. */
  readonly deletes?: readonly NamedObject[];
  /** The workload whose pods the step deletes. */
  readonly deletesPodsOf?: NamedObject;
  /** The workload that the step edits, so that a rollout replaces its pods. */
  readonly rollsOut?: NamedObject;
  /** The workload that the step takes back to an earlier revision. */
  readonly rollsBack?: NamedObject;
  /** Set if the step is an edit that takes effect only when the manifests or the chart are applied again. */
  readonly editsManifests?: true;
  /** Set if the phrase is only the command, and the phrase around it is the step. */
  readonly isCommand?: true;
  /** Set if the step names a recipe. The gate states the volumes and pods of these claims, which the recipe asks for. */
  readonly recipeFor?: readonly NamedObject[];
}

export type PhraseValue = string | number | undefined | Phrase;

/** A template tag for translatable English messages. Translations are in `diagnosis/korean/`, keyed by template. */
export const say = (english: TemplateStringsArray, ...values: readonly PhraseValue[]): Phrase => ({ english, values });

declare const IS_FIX: unique symbol;

/** An instruction, in the imperative. */
export type Fix = Phrase & { readonly [IS_FIX]: true };

/** The tag for a fix or one of its steps. Each template needs a case in `test/diagnosis/advice` that follows it. */
export const advise = say as (...template: Parameters<typeof say>) => Fix;

/** A template that consists of one value, with no text around it. */
const VERBATIM_TEMPLATE = ["", ""];

export const withEffect = <T extends Phrase>(effect: FixEffect, step: T): T => ({
  ...step,
  english: VERBATIM_TEMPLATE,
  values: [step],
  effect,
});

/** Marks words that advise deleting or recreating objects. A command from `kubectlDelete` is marked already. */
export const deleting = <T extends Phrase>(objects: readonly NamedObject[], step: T): T =>
  withEffect({ deletes: objects }, step);

export const deletingPods = (workload: NamedObject, step: Fix): Fix => withEffect({ deletesPodsOf: workload }, step);

export const rollingOut = (workload: NamedObject, edit: Fix): Fix => withEffect({ rollsOut: workload }, edit);

export const editingManifests = (edit: Fix): Fix => withEffect({ editsManifests: true }, edit);

export const writing = <T extends Phrase>(writes: FixWrite, phrase: T): T => ({ ...phrase, writes });

/** Marks a command or a step that creates a missing object. */
export const creating = <T extends Phrase>(object: NamedObject, neededBy: NamedObject | undefined, phrase: T): T =>
  writing({ object, verb: "create", neededBy }, phrase);

/** Marks words that advise deleting an object and creating it again. */
export const recreating = (object: NamedObject, step: Fix): Fix =>
  deleting([object], writing({ object, verb: "recreate" }, step));

export const editing = (object: NamedObject, steps: Fix): Fix => ({ ...steps, edits: object });

/** Marks a command that protects data, which is right whoever owns the object. */
export const protecting = ({ writes: _, ...command }: Phrase): Phrase => command;

/** Wraps a string that is never translated, such as a name or an API server message. */
export const verbatim = (text: string): Phrase => ({ english: VERBATIM_TEMPLATE, values: [text] });

/** Marks what differs between the occurrences of one cause, such as a pod's name or a countdown. */
export const incidental = (value: PhraseValue): Phrase => ({
  english: VERBATIM_TEMPLATE,
  values: [value],
  isIncidental: true,
});

/** Joins phrases with commas. */
export const joinPhrases = ([first, ...others]: readonly Phrase[]): Phrase =>
  others.reduce((all, phrase) => say`${all}, ${phrase}`, first ?? verbatim(""));

const MAX_ERROR_LENGTH = 90;

/** Finds the first `: ` from an index on that is outside brackets and double quotes, or returns -1. */
function findSeparator(error: string, from: number): number {
  let depth = 0;
  let isQuoted = false;
  for (const { 0: token, index } of error.matchAll(/\\.|[()[\]{}"]|: /g)) {
    if (token === '"') isQuoted = !isQuoted;
    if (isQuoted) continue;
    if ("([{".includes(token)) depth++;
    else if (")]}".includes(token)) depth = Math.max(0, depth - 1);
    else if (token === ": " && depth === 0 && index >= from) return index;
  }
  return -1;
}

/**
 * Ends a cause with an error. A long error becomes a fact, and the cause gets its last parts, where a chain of wrapped
 * errors names its origin, or else its start as well.
 */
export function withError(cause: Phrase, error: string): { cause: Phrase; facts: Phrase[] } {
  if (error.length <= MAX_ERROR_LENGTH) return { cause: say`${cause}: ${error}`, facts: [] };
  const at = findSeparator(error, error.length - MAX_ERROR_LENGTH);
  const end = at < 0 ? "" : error.slice(at);
  const part =
    end.length > MAX_ERROR_LENGTH / 4 ? end.slice(2) : `${error.slice(0, MAX_ERROR_LENGTH - end.length)}…${end}`;
  return { cause: say`${cause}: ${incidental(part)}`, facts: [verbatim(error)] };
}

const isPhrase = (value: PhraseValue): value is Phrase => typeof value === "object";

/** Whether two values are equal. Phrases from the same call site share their `english` array. */
export function phraseValuesEqual(a: PhraseValue, b: PhraseValue): boolean {
  if (!isPhrase(a) || !isPhrase(b)) return a === b;
  if (a === b) return true;
  return a.english === b.english && a.values.every((value, i) => phraseValuesEqual(value, b.values[i]));
}

/** Renders a phrase in English. */
export const inEnglish = ({ english, values }: Phrase): string =>
  english.map((text, i) => (i === 0 ? text : `${formatPhraseValue(values[i - 1], inEnglish)}${text}`)).join("");

export const formatPhraseValue = (value: PhraseValue, render: (phrase: Phrase) => string): string =>
  isPhrase(value) ? render(value) : String(value);

/** A reference to an object, which may not exist. */
export interface NamedObject {
  readonly kind: string;
  /** Omitted for cluster-scoped objects. */
  readonly namespace?: string;
  readonly name: string;
}
