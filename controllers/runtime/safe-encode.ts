/**
 * The alphabet for generated names. It has no vowels, so that names cannot spell words, and no easily confused
 * characters. Source: apimachinery pkg/util/rand.
 */
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";

/** Encodes a string, usually a hash, with the characters allowed in generated name suffixes. */
export const safeEncode = (text: string): string =>
  Array.from(text, (c) => ALPHABET[c.charCodeAt(0) % ALPHABET.length]).join("");
