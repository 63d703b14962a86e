/** Short join codes for learners. Pure. */
import { createHmac } from "node:crypto";

/** The characters of join codes, chosen so that none look or sound alike. */
const ALPHABET = "acdefhjkmnprtwxy34679";
const LENGTH = 6;

/** Derives a stable, unique join code from each token. */
export function deriveJoinCodes(tokens: readonly string[]): readonly string[] {
  const taken = new Set<string>();
  return tokens.map((token) => {
    for (let attempt = 0; ; attempt++) {
      const bytes = createHmac("sha256", token).update(`code ${attempt}`).digest();
      const characters = Array.from(
        { length: LENGTH },
        (_, i) => ALPHABET[bytes.readUInt32BE(4 * i) % ALPHABET.length],
      ).join("");
      const code = `${characters.slice(0, 3)}-${characters.slice(3)}`;
      if (taken.has(code)) continue;
      taken.add(code);
      return code;
    }
  });
}

/** Normalizes a code that a learner has typed. */
export function normalizeCode(text: string): string {
  const characters = text.toLowerCase().replace(/[^a-z0-9]/g, "");
  return `${characters.slice(0, 3)}-${characters.slice(3)}`;
}
