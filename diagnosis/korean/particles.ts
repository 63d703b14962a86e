/** Chooses the form of a Korean particle, which depends on the last sound of the preceding word. Pure. */

/** How a word ends when it is read aloud. ㄹ is separate because it takes 로 where other consonants take 으로. */
type FinalSound = "vowel" | "rieul" | "consonant";

const FIRST_SYLLABLE = 0xac00;
/** A syllable's offset from `FIRST_SYLLABLE`, modulo this number, identifies its final consonant. 0 means none. */
const FINALS = 28;
const RIEUL = 8;

function finalOfHangul(syllable: string): FinalSound {
  const final = (syllable.charCodeAt(0) - FIRST_SYLLABLE) % FINALS;
  if (final === 0) return "vowel";
  return final === RIEUL ? "rieul" : "consonant";
}

/**
 * The Korean readings of 0 to 9. A trailing zero may be read 영, 십, 백, 천 or 만, but all of these end with a consonant.
 */
const DIGITS = "영일이삼사오육칠팔구";

/** Guesses the final sound of a Latin word from its customary Korean transcription. A rare word may be misread. */
function finalOfLatin(word: string): FinalSound {
  const lower = word.toLowerCase();
  // An abbreviation is read letter by letter. Only L (엘), R (알), M (엠) and N (엔) end with a consonant.
  const isAbbreviation = word === word.toUpperCase() || !/[aeiouy]/.test(lower);
  if (isAbbreviation) {
    if (/[lr]$/.test(lower)) return "rieul";
    return /[mn]$/.test(lower) ? "consonant" : "vowel";
  }
  if (/le?$/.test(lower)) return "rieul";
  // A final m, n or ng is transcribed as a consonant, as in 시스템, 볼륨, 존 and 스테이징.
  if (/([mn]e?|ng)$/.test(lower)) return "consonant";
  // A stop consonant (b, p, t, k) after a short vowel is transcribed as a final consonant, as in 웹, 앱 and 시크릿. In other
  // cases the transcription ends in a vowel, as in 클라이언트.
  return /(^|[^aeiou])[aeiou](b|pp?|t|ck?|k)$/.test(lower) ? "consonant" : "vowel";
}

function finalSound(text: string): FinalSound {
  // Ignore a trailing remark in parentheses, because it is not read aloud.
  const spoken = text.replace(/\([^()]*\)$/, "");
  // Take the last Hangul syllable, digit, camel-case word or run of capitals.
  const word = spoken.match(/[\uac00-\ud7a3]|\d|[A-Z]?[a-z]+|[A-Z]+/g)?.at(-1);
  if (word === undefined) return "vowel";
  if (/\d/.test(word)) return finalOfHangul(DIGITS[Number(word)]);
  return /[a-z]/i.test(word) ? finalOfLatin(word) : finalOfHangul(word);
}

/**
 * Translations write both forms of a particle, as in `은(는)`. This maps each such notation to the form after a consonant
 * and the form after a vowel.
 */
const FORMS: Readonly<Record<string, readonly [string, string]>> = {
  "은(는)": ["은", "는"],
  "이(가)": ["이", "가"],
  "을(를)": ["을", "를"],
  "과(와)": ["과", "와"],
  "(으)로": ["으로", "로"],
};
const PLACEHOLDER_PATTERN = new RegExp(Object.keys(FORMS).map(RegExp.escape).join("|"), "g");

/** Resolves particle placeholders: `web은(는)` becomes `web은`, and `db은(는)` becomes `db는`. */
export const resolveParticles = (text: string): string =>
  text.replace(PLACEHOLDER_PATTERN, (placeholder, index: number) => {
    const [afterConsonant, afterVowel] = FORMS[placeholder];
    const sound = finalSound(text.slice(0, index));
    return sound === "vowel" || (sound === "rieul" && placeholder === "(으)로") ? afterVowel : afterConsonant;
  });

/** Appends a particle, which may be given in either form: `버튼` and `를` become `버튼을`. */
export function withParticle(word: string, particle: string): string {
  const placeholder = Object.keys(FORMS).find((key) => FORMS[key].includes(particle));
  return resolveParticles(word + (placeholder ?? particle));
}
