/** Translates explanations into Korean. */
import { formatPhraseValue, type Phrase } from "../../client/explanations/phrase.js";
import { resolveParticles } from "./particles.js";
import { KOREAN } from "./phrases.js";

/** Builds the key under which a phrase's translation is stored, such as `{0} is not Ready`. */
const templateOf = ({ english }: Phrase): string =>
  english.map((text, i) => (i === 0 ? text : `{${i - 1}}${text}`)).join("");

/** Translates a phrase, falling back to English if it has no translation. */
export function inKorean(phrase: Phrase): string {
  const template = templateOf(phrase);
  const translation = KOREAN[template] ?? template;
  const text = translation.replace(/\{(\d)\}/g, (_, index) =>
    formatPhraseValue(phrase.values[Number(index)], inKorean),
  );
  return resolveParticles(text);
}
