/** Says reasons in Korean. */
import { formatPhraseValue, type Phrase } from "../../client/component/phrase.js";
import { KOREAN } from "./korean-phrases.js";

/** The key of a phrase in a catalogue: `{0} is not Ready`. */
export const templateOf = ({ english }: Phrase): string =>
  english.map((text, i) => (i === 0 ? text : `{${i - 1}}${text}`)).join("");

/** A particle has another form after a consonant: 이(가), 은(는), 을(를). */
const PARTICLES = /(.)(\uc774|\uc740|\uc744)\((\uac00|\ub294|\ub97c)\)/gu;
const FIRST_SYLLABLE = 0xac00;
const FINALS = 28;
/** Digits that end with a consonant when they are read. */
const CLOSED_DIGITS = "013678";

/** Undefined where only a reader knows how the word sounds. */
function endsClosed(character: string): boolean | undefined {
  if (/[\uac00-\ud7a3]/.test(character)) return (character.charCodeAt(0) - FIRST_SYLLABLE) % FINALS !== 0;
  return /\d/.test(character) ? CLOSED_DIGITS.includes(character) : undefined;
}

const withParticles = (text: string): string =>
  text.replace(PARTICLES, (whole, before: string, closed: string, open: string) => {
    const isClosed = endsClosed(before);
    return isClosed === undefined ? whole : `${before}${isClosed ? closed : open}`;
  });

/** A phrase without a translation stays English. */
export function inKorean(phrase: Phrase): string {
  const template = templateOf(phrase);
  return withParticles(
    (KOREAN[template] ?? template).replace(/\{(\d)\}/g, (_, i) =>
      formatPhraseValue(phrase.values[Number(i)], inKorean),
    ),
  );
}
