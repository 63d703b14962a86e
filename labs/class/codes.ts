/** Short join codes for learners. Pure. */
import { createHmac } from "node:crypto";

/** The characters of join codes, chosen so that none look or sound alike. */
const ALPHABET = "acdefhjkmnprtwxy34679";
const LENGTH = 6;

/** Splits a code into two halves, as in `acd-347`. */
const hyphenate = (characters: string): string => `${characters.slice(0, 3)}-${characters.slice(3)}`;

function deriveCode(token: string, attempt: number): string {
  const bytes = createHmac("sha256", token).update(`code ${attempt}`).digest();
  // Each character is chosen by four bytes of the hash.
  const characters = Array.from(
    { length: LENGTH },
    (_, i) => ALPHABET[bytes.readUInt32BE(4 * i) % ALPHABET.length],
  ).join("");
  return hyphenate(characters);
}

/** Derives a stable, unique join code from each token. */
export function deriveJoinCodes(tokens: readonly string[]): readonly string[] {
  const taken = new Set<string>();
  return tokens.map((token) => {
    for (let attempt = 0; ; attempt++) {
      const code = deriveCode(token, attempt);
      if (taken.has(code)) continue;
      taken.add(code);
      return code;
    }
  });
}

/** Normalizes a code that a learner has typed. */
export function normalizeCode(text: string): string {
  const characters = text.toLowerCase().replace(/[^a-z0-9]/g, "");
  return hyphenate(characters);
}
