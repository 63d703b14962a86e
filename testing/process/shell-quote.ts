/** Quotes a word for a shell if it needs it. */
export const quote = (word: string): string =>
  /^[\w@%+=:,./~-]+$/.test(word) && !word.startsWith("~") ? word : `'${word.replaceAll("'", "'\\''")}'`;
