/**
 * CEL's grammar as data, with the builders of the syntax tree at their places. The boundaries of the rules matter: a
 * syntax error ends the innermost rule, and nesting is limited per rule. Source: cel-go parser/gen/CEL.g4.
 */
import type { CelToken, CelTokenKind } from "./lexer.js";
import * as build from "./phrases.js";

/** A further condition for an alternative that can start with the token at `position`. */
type CelLookahead = (tokens: readonly CelToken[], position: number) => boolean;

interface CelAlternative {
  readonly terms: CelTerm[];
  readonly when: CelLookahead | undefined;
}

/** The first alternative that fits the next token is taken. */
export interface CelChoice {
  readonly kind: "choice";
  readonly alternatives: CelAlternative[];
  readonly isOptional: boolean;
  /** Whether the choice is a checkpoint too. */
  readonly isChecked: boolean;
  /** A token that is an error here, unless one of its successors follows. */
  readonly pair: { readonly first: CelTokenKind; readonly successors: readonly CelTokenKind[] } | undefined;
  /** The alternatives by their first token, filled on first use. */
  byFirstToken: Map<CelTokenKind, CelAlternative[]> | undefined;
}

export interface CelGrammarRule {
  readonly kind: "rule";
  /** Rules of the same name share a nesting limit. */
  readonly name: string;
  readonly terms: CelTerm[];
}

/** A place in the grammar. At a checkpoint, a token that cannot come next is reported with all those that can. */
export type CelTerm =
  | CelChoice
  | CelGrammarRule
  | { readonly kind: "token"; readonly type: CelTokenKind }
  | { readonly kind: "build"; readonly builder: build.CelNodeBuilder }
  /** `expected` is filled on first use. */
  | { readonly kind: "checkpoint" | "lenientCheckpoint"; expected?: readonly CelTokenKind[] }
  | { readonly kind: "ruleEnd" };

/** Tokens and builders are written without a wrapper. */
type CelNotation = CelTerm | CelTokenKind | build.CelNodeBuilder;

function toTerm(item: CelNotation): CelTerm {
  if (typeof item === "string") return { kind: "token", type: item };
  return typeof item === "function" ? { kind: "build", builder: item } : item;
}

const rule = (name: string, ...items: CelNotation[]): CelGrammarRule => ({
  kind: "rule",
  name,
  terms: items.map(toTerm),
});
const onlyIf = (when: CelLookahead | undefined, ...items: CelNotation[]): CelAlternative => ({
  terms: items.map(toTerm),
  when,
});
const sequence = (...items: CelNotation[]): CelAlternative => onlyIf(undefined, ...items);
const checkpoint = (): CelTerm => ({ kind: "checkpoint" });
const optional = (...items: CelNotation[]): CelChoice => oneOf([sequence(...items)], { isOptional: true });

function oneOf(
  alternatives: CelAlternative[],
  { isOptional = false, isChecked = false, pair }: Partial<CelChoice> = {},
): CelChoice {
  return { kind: "choice", alternatives, isOptional, isChecked, pair, byFirstToken: undefined };
}

/** A repetition is an optional choice whose alternatives end with the choice itself. */
function repeated(alternatives: CelAlternative[], pair?: CelChoice["pair"]): CelChoice {
  const choice = oneOf(alternatives, { isOptional: true, pair });
  for (const { terms } of alternatives) terms.push(choice);
  return choice;
}

/** Returns the tokens that a sequence of terms can start with. No rule matches the empty text. */
export function firstTokens(terms: readonly CelTerm[]): CelTokenKind[] {
  const found: CelTokenKind[] = [];
  for (const term of terms) {
    if (term.kind === "token") return [...found, term.type];
    if (term.kind === "rule") return [...found, ...firstTokens(term.terms)];
    if (term.kind !== "choice") continue;
    found.push(...alternativesByToken(term).keys());
    if (!term.isOptional) break;
  }
  return found;
}

export function alternativesByToken(choice: CelChoice): ReadonlyMap<CelTokenKind, readonly CelAlternative[]> {
  if (choice.byFirstToken) return choice.byFirstToken;
  const table = new Map<CelTokenKind, CelAlternative[]>();
  for (const alternative of choice.alternatives) {
    for (const type of firstTokens(alternative.terms)) table.set(type, [...(table.get(type) ?? []), alternative]);
  }
  choice.byFirstToken = table;
  return table;
}

const ID = "IDENTIFIER";
const SIGNED_NUMBERS: readonly CelTokenKind[] = ["NUM_INT", "NUM_FLOAT"];

const skipDot = (tokens: readonly CelToken[], position: number): number =>
  tokens[position].type === "." ? position + 1 : position;

const startsCall: CelLookahead = (tokens, position) => {
  const name = skipDot(tokens, position);
  return tokens[name].type === ID && tokens[name + 1].type === "(";
};

const startsMessage: CelLookahead = (tokens, position) => {
  let end = skipDot(tokens, position) + 1;
  while (tokens[end].type === "." && tokens[end + 1].type === ID) end += 2;
  return tokens[end].type === "{";
};

const isNegation: CelLookahead = (tokens, position) => !SIGNED_NUMBERS.includes(tokens[position + 1].type);

/** A list with commas. A comma that no element follows is left to the enclosing rule. */
function elements(name: string, head: CelGrammarRule, ...rest: CelNotation[]): CelGrammarRule {
  const element = optional(head);
  const continues: CelLookahead = (tokens, position) => alternativesByToken(element).has(tokens[position + 1].type);
  return rule(name, head, ...rest, repeated([onlyIf(continues, ",", head, ...rest)]));
}

/** The builder also runs at the start, so that macros see the kind of a collection that has a syntax error. */
function collection(
  open: CelTokenKind,
  contents: CelGrammarRule,
  close: CelTokenKind,
  builder: build.CelNodeBuilder,
): CelNotation[] {
  return [open, builder, checkpoint(), optional(contents), checkpoint(), optional(","), close, builder];
}

const operations = (operators: readonly CelTokenKind[], operand: CelGrammarRule): CelAlternative[] =>
  operators.map((operator) => sequence(operator, operand, build.infix));

// The grammar is recursive, so this rule gets its terms last.
const expr = rule("expr");

const field = rule("field", oneOf([sequence(ID), sequence("ESC_IDENTIFIER", build.escapedField)], { isChecked: true }));
const optExpr = rule("optExpr", optional("?"), expr);
const items = elements("items", optExpr);
const entries = elements("entries", optExpr, ":", expr);
const fields = elements("fields", rule("optField", optional("?"), field), ":", expr, build.checkMessageField);
const args = rule("args", expr, repeated([sequence(",", expr)]));
const argumentList = (): CelNotation[] => ["(", checkpoint(), optional(args), build.prepareCall, ")", build.call];

const literal = rule(
  "literal",
  oneOf(
    [
      sequence(optional("-"), oneOf([sequence("NUM_INT", build.integer), sequence("NUM_FLOAT", build.double)])),
      sequence("NUM_UINT", build.integer),
      sequence("STRING", build.quotedText),
      sequence("BYTES", build.quotedText),
      sequence("true", build.keyword),
      sequence("false", build.keyword),
      sequence("null", build.keyword),
    ],
    { pair: { first: "-", successors: SIGNED_NUMBERS } },
  ),
);

const primary = rule(
  "primary",
  oneOf(
    [
      onlyIf(startsCall, optional("."), ID, build.checkFunctionName, ...argumentList()),
      onlyIf(
        startsMessage,
        optional("."),
        ID,
        repeated([sequence(".", ID)]),
        ...collection("{", fields, "}", build.message),
      ),
      sequence(optional("."), ID, build.identifier),
      sequence("(", expr, ")"),
      sequence(...collection("[", items, "]", build.list)),
      sequence(...collection("{", entries, "}", build.map)),
      sequence(literal),
    ],
    { isChecked: true, pair: { first: ".", successors: [ID] } },
  ),
);

const member = rule(
  "member",
  primary,
  build.firstOperand,
  repeated(
    [
      onlyIf(startsCall, ".", ID, ...argumentList()),
      sequence(".", optional("?"), field, build.selection),
      sequence("[", checkpoint(), optional("?"), expr, "]", build.index),
    ],
    { first: ".", successors: [ID, "ESC_IDENTIFIER", "?"] },
  ),
);

const lenientCheckpoint = (): CelTerm => ({ kind: "lenientCheckpoint" });
const minusAndOperand: CelChoice["pair"] = { first: "-", successors: firstTokens([primary]) };
// After a minus that is an operator, a further minus is one too, and never the sign of a number.
const afterMinus = oneOf([], { pair: minusAndOperand });
afterMinus.alternatives.push(sequence("-", lenientCheckpoint(), afterMinus), sequence(member));

const unary = rule(
  "unary",
  oneOf(
    [
      sequence("!", lenientCheckpoint(), repeated([sequence("!", lenientCheckpoint())]), member, build.prefix),
      onlyIf(isNegation, "-", lenientCheckpoint(), afterMinus, build.prefix),
      sequence(member),
    ],
    { isChecked: true, pair: minusAndOperand },
  ),
);

const multiplications = (): CelAlternative[] => operations(["*", "/", "%"], rule("calc", unary));
const product = rule("calc", unary, repeated(multiplications()));
const calc = rule("calc", unary, repeated([...multiplications(), ...operations(["+", "-"], product)]));
const comparisons = operations(["<", "<=", ">=", ">", "==", "!=", "in"], rule("relation", calc));
const relation = rule("relation", calc, repeated(comparisons));
const and = rule("and", relation, repeated([sequence("&&", relation)]), build.logicalChain);
const or = rule("or", and, repeated([sequence("||", and)]), build.logicalChain);
expr.terms.push(or, optional("?", or, ":", expr, build.conditional));

export const CEL_GRAMMAR = rule("start", expr, "EOF");
