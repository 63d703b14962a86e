/** Short codes that lead learners to their pages. Pure. */
import { createHmac } from "node:crypto";

/** No two of these look or sound alike. */
const SIGNS = "acdefhjkmnprtwxy34679";
const LENGTH = 6;

/** A code for each token, which stays the same as long as the token does. */
export function codesOf(tokens: readonly string[]): readonly string[] {
  const taken = new Set<string>();
  return tokens.map((token) => {
    for (let round = 0; ; round++) {
      const bytes = createHmac("sha256", token).update(`code ${round}`).digest();
      const signs = Array.from({ length: LENGTH }, (_, i) => SIGNS[bytes.readUInt32BE(4 * i) % SIGNS.length]).join("");
      const code = `${signs.slice(0, 3)}-${signs.slice(3)}`;
      if (taken.has(code)) continue;
      taken.add(code);
      return code;
    }
  });
}

/** The code in what a learner has typed. */
export function readCode(text: string): string {
  const signs = text.toLowerCase().replace(/[^a-z0-9]/g, "");
  return `${signs.slice(0, 3)}-${signs.slice(3)}`;
}
