/** No vowels and few similar characters, so that no words form: apimachinery pkg/util/rand. */
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

/** Encodes a string, usually a hash, with the characters allowed in generated name suffixes. */
export const safeEncode = (text: string): string =>
  Array.from(text, (c) => ALPHABET[c.charCodeAt(0) % ALPHABET.length]).join("");
