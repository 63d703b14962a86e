import type { Regex, RegexMatch } from "../regex.js";
import type { CaseChange, ReplacementPart, Substitution } from "./script.js";

const CHARS: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", f: "\f", v: "\v", a: "\x07" };

/** Replaces escapes with their characters, and removes other backslashes. */
export const decodeSedEscapes = (text: string): string =>
  text.replace(/\\(.)/gs, (_, char: string) => CHARS[char] ?? char);

/** Parses the replacement of `s`. */
export function parseReplacementParts(text: string): ReplacementPart[] {
  const parts: ReplacementPart[] = [];
  let literal = "";
  const add = (part: ReplacementPart): void => {
    if (literal !== "") parts.push(literal);
    literal = "";
    parts.push(part);
  };
  for (let index = 0; index < text.length; index++) {
    const char = text[index];
    if (char === "&") add({ group: 0 });
    else if (char !== "\\" || index + 1 === text.length) literal += char;
    else {
      const next = text[++index];
      if (/\d/.test(next)) add({ group: Number(next) });
      else if (/[ULulE]/.test(next)) add({ change: next as CaseChange });
      else literal += CHARS[next] ?? next;
    }
  }
  if (literal !== "") parts.push(literal);
  return parts;
}

/** Builds the replacement for a match. `\U` and `\L` change the case until `\E`; `\u` and `\l` change one character. */
function expandReplacement(parts: readonly ReplacementPart[], { groups }: RegexMatch): string {
  let result = "";
  let ongoingCase: CaseChange | undefined;
  let nextCharCase: CaseChange | undefined;
  for (const part of parts) {
    if (typeof part === "object" && "change" in part) {
      if (part.change === "u" || part.change === "l") nextCharCase = part.change;
      else ongoingCase = part.change;
      continue;
    }
    let text = typeof part === "string" ? part : (groups[part.group] ?? "");
    if (ongoingCase === "U") text = text.replace(/[a-z]+/g, (letters) => letters.toUpperCase());
    if (ongoingCase === "L") text = text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
    if (nextCharCase && text !== "") {
      const first = text[0];
      text =
        (/[a-z]/i.test(first) ? (nextCharCase === "u" ? first.toUpperCase() : first.toLowerCase()) : first) +
        text.slice(1);
      nextCharCase = undefined;
    }
    result += text;
  }
  return result;
}

/** Returns the new text and the number of replacements, or undefined if nothing matched. */
export function replace(
  text: string,
  regex: Regex,
  { parts, isGlobal, nth }: Pick<Substitution, "parts" | "isGlobal" | "nth">,
): { readonly text: string; readonly count: number } | undefined {
  let result = "";
  let index = 0;
  let matchCount = 0;
  let previousMatchEnd = -1;
  let replacedCount = 0;
  while (index <= text.length) {
    const match = regex.find(text, index);
    if (!match) break;
    const isEmpty = match.end === match.start;
    result += text.slice(index, match.start);
    // Ignore an empty match that starts where the previous match ended.
    if (!(isEmpty && match.start === previousMatchEnd)) {
      const isWanted = ++matchCount >= nth;
      result += isWanted ? expandReplacement(parts, match) : text.slice(match.start, match.end);
      if (isWanted) replacedCount++;
    }
    index = previousMatchEnd = match.end;
    // After an empty match, copy one character, so that the search advances.
    if (isEmpty) result += text.slice(index, ++index);
    if (replacedCount > 0 && !isGlobal) break;
  }
  return replacedCount > 0 ? { text: result + text.slice(index), count: replacedCount } : undefined;
}
