/** Works on the diagnosis's phrases before they become text. Pure. */
import { type Phrase, type PhraseValue, verbatim } from "../../client/explanations/phrase.js";

const isPhrase = (value: PhraseValue): value is Phrase => typeof value === "object";

const withoutClusterFlag = (phrase: Phrase): Phrase =>
  phrase.selectsCluster
    ? verbatim("")
    : { ...phrase, values: phrase.values.map((value) => (isPhrase(value) ? withoutClusterFlag(value) : value)) };

/** A command that follows a colon at the end of a clause only shows how to do what that clause says. */
const isAppendix = (before: string, after: string): boolean => before.endsWith(": ") && /^([;.]|$)/.test(after);

/**
 * The temporary cluster is gone when the report is read, and a fix belongs in the files. Recipes stay. Returns undefined
 * if the phrase makes no sense without its command.
 */
export function withoutCommands(phrase: Phrase): Phrase | undefined {
  if (phrase.command === "help") return withoutClusterFlag(phrase);
  if (phrase.command || phrase.selectsCluster) return undefined;
  const english = [...phrase.english];
  const values: PhraseValue[] = [];
  for (const [i, value] of phrase.values.entries()) {
    if (!isPhrase(value)) values.push(value);
    else if (value.command === "cluster" && isAppendix(english[i], english[i + 1])) {
      english[i] = english[i].slice(0, -": ".length);
      values.push("");
    } else {
      const kept = withoutCommands(value);
      if (!kept) return undefined;
      values.push(kept);
    }
  }
  return { ...phrase, english, values };
}

/** Returns the templates and values of a phrase, without the incidental ones, and with `mapText` applied to each string. */
export function causeOf(value: PhraseValue, mapText: (text: string) => string): unknown {
  if (typeof value === "string") return mapText(value);
  if (!isPhrase(value)) return value;
  return value.isIncidental ? null : [value.english, value.values.map((inner) => causeOf(inner, mapText))];
}
