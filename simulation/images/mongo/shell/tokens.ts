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
const COMMENTS = /\/\/[^\n]*|\/\*[\s\S]*?\*\//g;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r" };

export const unescapeString = (text: string): string =>
  text.replace(/\\([\s\S])/g, (_, letter: string) => ESCAPES[letter] ?? letter);

const hasOnlySpaceAndComments = (text: string): boolean => text.replace(COMMENTS, "").trim() === "";

/** Builds a token from the named groups of a `TOKEN` match. */
function toToken(groups: Readonly<Record<string, string>>): MongoshToken {
  const { space, number, text: quoted, template, name, sign } = groups;
  const startsLine = space.includes("\n");
  if (number !== undefined) return { kind: "number", text: number, startsLine };
  if (quoted !== undefined) return { kind: "text", text: unescapeString(quoted.slice(1, -1)), startsLine };
  if (template !== undefined) return { kind: "template", text: template, startsLine };
  if (name !== undefined) return { kind: "name", text: name, startsLine };
  return { kind: "sign", text: sign, startsLine };
}

export function tokenize(text: string): readonly MongoshToken[] {
  const tokens: MongoshToken[] = [];
  TOKEN.lastIndex = 0;
  while (!hasOnlySpaceAndComments(text.slice(TOKEN.lastIndex))) {
    const at = TOKEN.lastIndex;
    const groups = TOKEN.exec(text)?.groups;
    if (!groups) {
      const rest = text.slice(at);
      // An unclosed template literal counts as incomplete input.
      const isIncomplete = /^\s*`/.test(rest);
      throw new ScriptSyntaxError(`Unexpected token: ${rest.trim().slice(0, 20)}`, isIncomplete);
    }
    tokens.push(toToken(groups));
  }
  return tokens;
}
