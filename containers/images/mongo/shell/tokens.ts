/** The tokenizer for mongosh scripts. */

/** A syntax error. `isIncomplete` means that the input ended early, and more lines can complete it. */
export class ScriptSyntaxError extends Error {
  constructor(
    message: string,
    readonly isIncomplete = false,
  ) {
    super(message);
  }
}

export interface MongoshToken {
  /** A `text` is a string literal, and a `sign` is an operator or punctuation. */
  readonly kind: "number" | "text" | "template" | "name" | "sign" | "end";
  readonly text: string;
  /** The token is the first on its line. */
  readonly startsLine: boolean;
}

/**
 * Matches leading whitespace and comments, then one token, in a group named after its kind. It is sticky, so
 * `lastIndex` is the tokenizer's position.
 */
const TOKEN =
  /(?<space>(?:\s|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*)(?:(?<number>\d+(?:\.\d+)?(?:e[+-]?\d+)?)|(?<text>"(?:[^"\\\n]|\\[\s\S])*"|'(?:[^'\\\n]|\\[\s\S])*')|`(?<template>(?:[^`\\]|\\[\s\S])*)`|(?<name>[\p{L}_$][\p{L}\p{N}_$]*)|(?<sign>=>|\?\.|\?\?|[=!]==?|<=|>=|&&|\|\||\+\+|--|\+=|-=|[-+*/%<>=!?:;,.(){}[\]]))/uy;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r" };

export const unescaped = (text: string): string =>
  text.replace(/\\([\s\S])/g, (_, letter: string) => ESCAPES[letter] ?? letter);

export function tokenize(text: string): readonly MongoshToken[] {
  const tokens: MongoshToken[] = [];
  TOKEN.lastIndex = 0;
  // Continue until only whitespace and comments remain.
  while (
    text
      .slice(TOKEN.lastIndex)
      .replace(/\/\/[^\n]*|\/\*[\s\S]*?\*\//g, "")
      .trim() !== ""
  ) {
    const at = TOKEN.lastIndex;
    const groups = TOKEN.exec(text)?.groups;
    // An unclosed template literal counts as incomplete input.
    if (!groups)
      throw new ScriptSyntaxError(
        `Unexpected token: ${text.slice(at).trim().slice(0, 20)}`,
        /^\s*`/.test(text.slice(at)),
      );
    const { space, number, text: quoted, template, name, sign } = groups;
    const startsLine = space.includes("\n");
    if (number !== undefined) tokens.push({ kind: "number", text: number, startsLine });
    else if (quoted !== undefined) tokens.push({ kind: "text", text: unescaped(quoted.slice(1, -1)), startsLine });
    else if (template !== undefined) tokens.push({ kind: "template", text: template, startsLine });
    else
      tokens.push(
        name === undefined ? { kind: "sign", text: sign, startsLine } : { kind: "name", text: name, startsLine },
      );
  }
  return tokens;
}
