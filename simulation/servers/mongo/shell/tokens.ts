/** The tokenizer for mongosh scripts. */
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";

/** A syntax error. `isIncomplete` means that the input ended early, and more lines can complete it. */
export class ScriptSyntaxError extends Error {
  constructor(
    message: string,
    readonly isIncomplete = false,
  ) {
    super(message);
  }
}

/** JavaScript outside the supported subset. */
export class UnsupportedSyntaxError extends ScriptSyntaxError {
  constructor(what: string) {
    super(notSimulatedMessage(what));
  }
}

export interface MongoshToken {
  /** A `text` is a string literal, and a `sign` is an operator or punctuation. */
  readonly kind: "number" | "text" | "template" | "name" | "sign" | "end";
  readonly text: string;
  /** The token is the first on its line. */
  readonly startsLine: boolean;
}

/** Matches whitespace and comments. */
const SPACE = /(?:\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
/** Matches one token, in a group named after its kind. */
const TOKEN =
  /(?:(?<number>0x[\da-fA-F]+|\d[\d_]*(?:\.\d*)?(?:[eE][+-]?\d+)?)|(?<text>"(?:[^"\\\n]|\\[\s\S])*"|'(?:[^'\\\n]|\\[\s\S])*')|`(?<template>(?:[^`\\]|\\[\s\S])*)`|(?<name>[\p{L}_$][\p{L}\p{N}_$]*)|(?<sign>=>|\?\.|\?\?|[=!]==?|<=|>=|&&|\|\||\+\+|--|\+=|-=|[-+*/%<>=!?:;,.(){}[\]]))/uy;
const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|(\r\n|\d+|[\s\S]))/g;
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  t: "\t",
  r: "\r",
  b: "\b",
  f: "\f",
  v: "\v",
  0: "\0",
  "\n": "",
  "\r\n": "",
};

export const unescapeString = (text: string): string =>
  text.replace(ESCAPE, (sequence, byte?: string, codeUnit?: string, letter = "") => {
    const hex = byte ?? codeUnit;
    if (hex) return String.fromCharCode(Number.parseInt(hex, 16));
    if (Object.hasOwn(ESCAPES, letter)) return ESCAPES[letter];
    if (/[\dxu]/.test(letter)) throw new UnsupportedSyntaxError(`the escape sequence ${sequence}`);
    return letter;
  });

/** Builds a token from the named groups of a `TOKEN` match. */
function toToken(groups: Readonly<Record<string, string>>, startsLine: boolean): MongoshToken {
  const { number, text: quoted, template, name, sign } = groups;
  if (number !== undefined) return { kind: "number", text: number, startsLine };
  if (quoted !== undefined) return { kind: "text", text: unescapeString(quoted.slice(1, -1)), startsLine };
  if (template !== undefined) return { kind: "template", text: template, startsLine };
  if (name !== undefined) return { kind: "name", text: name, startsLine };
  return { kind: "sign", text: sign, startsLine };
}

function unknownCharacterError(character: string): ScriptSyntaxError {
  if ("&|^~#@\\".includes(character)) return new UnsupportedSyntaxError(`'${character}' in scripts`);
  // More lines can close a template literal.
  return new ScriptSyntaxError(`Unexpected token: ${character}`, character === "`");
}

/** Estimates whether text that cannot be parsed continues on the next line. */
export function hasOpenBrackets(text: string): boolean {
  const code = text.replace(/\\.|\/\/.*|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?/g, "");
  return code.split(/[([{]/).length > code.split(/[)\]}]/).length;
}

export function tokenize(text: string): readonly MongoshToken[] {
  const tokens: MongoshToken[] = [];
  for (let position = 0; ; position = TOKEN.lastIndex) {
    SPACE.lastIndex = position;
    const space = SPACE.exec(text)?.[0] ?? "";
    const start = position + space.length;
    if (start === text.length) return tokens;
    if (text.startsWith("/*", start)) throw new ScriptSyntaxError("Unterminated comment", true);
    TOKEN.lastIndex = start;
    const groups = TOKEN.exec(text)?.groups;
    if (!groups) throw unknownCharacterError(text[start]);
    tokens.push(toToken(groups, space.includes("\n")));
  }
}
