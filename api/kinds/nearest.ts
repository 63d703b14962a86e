/** Finds the word that a user probably meant. */

/**
 * Returns the edit distance: how many letters must be added, removed, changed or swapped to turn one word into the
 * other.
 */
function distance(a: string, b: string): number {
  let rowBeforeLast: number[] = [];
  let lastRow = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    // `row[j]` is the distance between the first i letters of `a` and the first j letters of `b`.
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      const afterRemoval = lastRow[j] + 1;
      const afterAddition = row[j - 1] + 1;
      const afterChange = lastRow[j - 1] + (same ? 0 : 1);
      row[j] = Math.min(afterRemoval, afterAddition, afterChange);
      // Swapping two adjacent letters counts as one edit.
      if (!same && i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        row[j] = Math.min(row[j], rowBeforeLast[j - 2] + 1);
    }
    [rowBeforeLast, lastRow] = [lastRow, row];
  }
  return lastRow[b.length];
}

/** Longer strings are unlikely to be typed by hand, and are not compared. */
const MAX_WORD_LENGTH = 64;

/** Returns the closest word within `maxDistance` edits, if any. */
export function findClosestWord(
  word: string,
  words: Iterable<string>,
  maxDistance = Math.max(1, Math.floor(word.length / 3)),
): string | undefined {
  if (word === "" || word.length > MAX_WORD_LENGTH) return undefined;
  const lowerCase = word.toLowerCase();
  let best: string | undefined;
  let bestDistance = maxDistance + 1;
  for (const candidate of words) {
    // The distance is at least the difference in length.
    if (Math.abs(candidate.length - word.length) >= bestDistance || candidate.length > MAX_WORD_LENGTH) continue;
    const edits = distance(lowerCase, candidate.toLowerCase());
    if (edits < bestDistance) [best, bestDistance] = [candidate, edits];
  }
  return best;
}

function maxTypoDistance({ length }: string): number {
  if (length < 4) return 0;
  return length < 12 ? 1 : 2;
}

/**
 * Returns the known word of which `word` is probably a typo. Stricter than `findClosestWord`, because an unknown word
 * may be valid: `routes` is not a typo of `roles`.
 */
export const correctTypo = (word: string, words: Iterable<string>): string | undefined =>
  findClosestWord(word, words, maxTypoDistance(word));

/** Returns a suggestion such as ` Did you mean "pods"?`, or "" if no word is similar. */
export function didYouMean(word: string, words: Iterable<string>): string {
  const suggestion = findClosestWord(word, words);
  return suggestion === undefined ? "" : ` Did you mean ${JSON.stringify(suggestion)}?`;
}
