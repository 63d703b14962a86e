/** Turns the phrases that the grammar recognizes into syntax tree nodes. Source: cel-go parser, for the messages. */
import { type Expr, OPERATORS } from "./ast.js";
import type { CelToken } from "./lexer.js";
import { decodeTextLiteral, parseIntegerLiteral } from "./literals.js";
import { expandMacro, type MacroSet } from "./macros.js";

/** What one use of a grammar rule has matched so far. */
export interface CelPhrase {
  readonly offset: number;
  /** Its own tokens, without those of its parts. */
  readonly tokens: CelToken[];
  readonly parts: CelPhrase[];
  /** Its meaning. Unless a builder sets one, that is the meaning of its first part. */
  node: Expr | undefined;
  /** A call that still lacks its closing parenthesis. */
  openCall: Expr | undefined;
}

export interface CelPhraseContext {
  readonly macros: MacroSet;
  /** Records an error that is not about syntax, and returns the node that stands for the faulty construct. */
  reject(offset: number, message: string): Expr;
}

/** Runs at its place in a rule. The node that it returns, if any, is the phrase's meaning from there on. */
export type CelNodeBuilder = (phrase: CelPhrase, context: CelPhraseContext) => Expr | undefined;

const RESERVED_WORDS = new Set(
  "as break const continue else for function if import let loop package namespace return var void while".split(" "),
);

const fromEnd = <T>(items: readonly T[], position = 1): T => items[items.length - position];
const nodeOf = (phrase: CelPhrase): Expr => phrase.node as Expr;
const textOf = (tokens: readonly CelToken[]): string => tokens.map((token) => token.text).join("");
const isMarkedOptional = (phrase: CelPhrase): boolean => phrase.tokens[0]?.type === "?";
const operation = (name: string, { offset }: CelToken, ...args: Expr[]): Expr => ({ kind: "call", offset, name, args });

export const firstOperand: CelNodeBuilder = ({ parts }) => parts[0].node;

export const conditional: CelNodeBuilder = ({ tokens, parts }) => operation("_?_:_", tokens[0], ...parts.map(nodeOf));

/** Makes a balanced tree of a chain of `||` or `&&`, so that a long chain is not deep. */
export const logicalChain: CelNodeBuilder = (phrase) => joinTerms(phrase, 0, phrase.parts.length);

function joinTerms(chain: CelPhrase, first: number, count: number): Expr {
  if (count === 1) return nodeOf(chain.parts[first]);
  const half = Math.ceil(count / 2);
  const operator = chain.tokens[first + half - 1];
  return operation(
    `_${operator.text}_`,
    operator,
    joinTerms(chain, first, half),
    joinTerms(chain, first + half, count - half),
  );
}

export const infix: CelNodeBuilder = ({ tokens, parts, node }) => {
  const operator = fromEnd(tokens);
  return operation(OPERATORS[operator.text], operator, node ?? nodeOf(parts[0]), nodeOf(fromEnd(parts)));
};

/** Pairs of the same prefix operator cancel out. */
export const prefix: CelNodeBuilder = ({ tokens, parts: [operand] }) =>
  tokens.length % 2 === 0 ? operand.node : operation(`${tokens[0].text}_`, tokens[0], nodeOf(operand));

export const index: CelNodeBuilder = (phrase) => {
  const isOptional = fromEnd(phrase.tokens, 2).type === "?";
  const bracket = fromEnd(phrase.tokens, isOptional ? 3 : 2);
  return operation(isOptional ? "_[?_]" : "_[_]", bracket, nodeOf(phrase), nodeOf(fromEnd(phrase.parts)));
};

const fieldName = ({ tokens: [name] }: CelPhrase): string => (name?.type === "IDENTIFIER" ? name.text : "");

function requireFieldName(field: CelPhrase, offset: number, context: CelPhraseContext): undefined {
  if (field.tokens.length === 0) context.reject(offset, "unsupported ident kind");
}

export const escapedField: CelNodeBuilder = ({ tokens }, context) =>
  context.reject(tokens[0].offset, "unsupported syntax: '`'");

export const checkMessageField: CelNodeBuilder = ({ parts, offset }, context) =>
  requireFieldName(fromEnd(parts, 2).parts[0], offset, context);

export const selection: CelNodeBuilder = (phrase, context) => {
  const field = fromEnd(phrase.parts);
  requireFieldName(field, field.offset, context);
  const { type, offset } = fromEnd(phrase.tokens);
  if (type === ".")
    return { kind: "select", offset, operand: nodeOf(phrase), field: fieldName(field), testOnly: false };
  const key: Expr = { kind: "literal", offset: field.offset, type: "string", value: fieldName(field) };
  return operation("_?._", fromEnd(phrase.tokens, 2), nodeOf(phrase), key);
};

export const identifier: CelNodeBuilder = ({ tokens }, context) => {
  const { text, offset } = fromEnd(tokens);
  if (RESERVED_WORDS.has(text)) return context.reject(tokens[0].offset, `reserved identifier: ${text}`);
  return { kind: "ident", offset, name: textOf(tokens) };
};

export const checkFunctionName: CelNodeBuilder = (phrase, context): undefined => {
  identifier(phrase, context);
};

/** Runs before the closing parenthesis, because a macro reports its errors even if that is absent. */
export const prepareCall: CelNodeBuilder = (phrase, context): undefined => {
  const { tokens, parts, node: target } = phrase;
  const { offset } = fromEnd(tokens);
  const name = target ? fromEnd(tokens, 2).text : textOf(tokens.slice(0, -1));
  const hasArguments = parts.length > 0 && fromEnd(parts).offset > offset;
  const args = hasArguments ? fromEnd(parts).parts.map(nodeOf) : [];
  const expansion = expandMacro(context.macros, { offset, name, target, args });
  if (expansion && "error" in expansion) phrase.openCall = context.reject(expansion.offset, expansion.error);
  else phrase.openCall = expansion ?? { kind: "call", offset, name, ...(target && { target }), args };
};

export const call: CelNodeBuilder = ({ openCall }) => openCall;

const contentsOf = (collection: CelPhrase): readonly CelPhrase[] => collection.parts[0]?.parts ?? [];

function pairsOf(collection: CelPhrase): [key: CelPhrase, value: Expr][] {
  const contents = contentsOf(collection);
  return Array.from({ length: contents.length >> 1 }, (_, i) => [contents[2 * i], nodeOf(contents[2 * i + 1])]);
}

export const list: CelNodeBuilder = (phrase) => {
  const items = contentsOf(phrase);
  const optionalIndices = new Set([...items.keys()].filter((i) => isMarkedOptional(items[i])));
  return { kind: "list", offset: phrase.tokens[0].offset, elements: items.map(nodeOf), optionalIndices };
};

export const map: CelNodeBuilder = (phrase) => ({
  kind: "map",
  offset: phrase.tokens[0].offset,
  entries: pairsOf(phrase).map(([key, value]) => ({ key: nodeOf(key), value, optional: isMarkedOptional(key) })),
});

export const message: CelNodeBuilder = (phrase) => {
  const { tokens, parts } = phrase;
  const brace = tokens.findIndex((token) => token.type === "{");
  const colons = parts[0]?.tokens.filter((token) => token.type === ":");
  const fields = pairsOf(phrase).map(([key, value], i) => ({
    offset: colons[i].offset,
    name: fieldName(key.parts[0]),
    value,
    optional: isMarkedOptional(key),
  }));
  return { kind: "struct", offset: tokens[brace].offset, name: textOf(tokens.slice(0, brace)), fields };
};

export const integer: CelNodeBuilder = ({ tokens, offset }, context) => {
  const digits = fromEnd(tokens);
  const type = digits.type === "NUM_UINT" ? "uint" : "int";
  const value = parseIntegerLiteral(digits.text.replace(/u$/i, ""), tokens[0].type === "-", type === "uint");
  return value === undefined
    ? context.reject(offset, `invalid ${type} literal`)
    : { kind: "literal", offset, type, value };
};

export const double: CelNodeBuilder = ({ tokens, offset }, context) => {
  const value = Number(textOf(tokens));
  return Number.isFinite(value)
    ? { kind: "literal", offset, type: "double", value }
    : context.reject(offset, "invalid double literal");
};

export const quotedText: CelNodeBuilder = ({ tokens: [token], offset }, context) => {
  const isBytes = token.type === "BYTES";
  const decoded = decodeTextLiteral(isBytes ? token.text.slice(1) : token.text, isBytes);
  if ("error" in decoded) return context.reject(offset, decoded.error);
  return { kind: "literal", offset, type: isBytes ? "bytes" : "string", value: decoded.value };
};

export const keyword: CelNodeBuilder = ({ tokens: [{ type }], offset }) =>
  type === "null"
    ? { kind: "literal", offset, type, value: null }
    : { kind: "literal", offset, type: "bool", value: type === "true" };
