import type { RuneRanges } from "./ranges.js";
import type { RegExpAssertion, RegExpNode } from "./syntax.js";

/** A step of a compiled pattern. Steps refer to each other by index. `place` is a zero-width assertion, such as `^`. */
type RegExpInstruction =
  | { readonly op: "char"; readonly ranges: RuneRanges; readonly next: number }
  | { readonly op: "place"; readonly assertion: RegExpAssertion; readonly next: number }
  /** A branch that prefers `first` over `second`. */
  | { readonly op: "split"; first: number; second: number }
  | { readonly op: "match" };

export interface RegExpProgram {
  readonly instructions: readonly RegExpInstruction[];
  readonly start: number;
  /** Whether the pattern can match only at the start of the input. */
  readonly anchored: boolean;
}

/** Whether a node can match the empty string. */
const isNullable = (node: RegExpNode): boolean => {
  if (node.op === "class") return false;
  if (node.op === "place") return true;
  if (node.op === "repeat") return node.min === 0 || isNullable(node.sub);
  return node.op === "concat" ? node.subs.every(isNullable) : node.subs.some(isNullable);
};

const isAnchored = (node: RegExpNode): boolean => {
  if (node.op === "place") return node.assertion === "begin";
  if (node.op === "alternate") return node.subs.every(isAnchored);
  if (node.op === "concat") return node.subs[0] !== undefined && isAnchored(node.subs[0]);
  return node.op === "repeat" && node.min > 0 && isAnchored(node.sub);
};

/** The index of the step that ends a successful match. */
const MATCH_STEP = 0;

/**
 * Compiles a syntax tree into a list of steps. It works backwards from the end of the pattern, so that the index of
 * each step's successor is already known. Source: Go's regexp/syntax/compile.go, simplify.go.
 */
export function compileProgram(root: RegExpNode): RegExpProgram {
  const instructions: RegExpInstruction[] = [{ op: "match" }];
  /**
   * Adds a step and returns its index. In the `compile…` functions below, `next` is the index of the step to continue
   * with after a match, and the result is the index of the first step.
   */
  const emit = (step: RegExpInstruction): number => instructions.push(step) - 1;

  const compileOptional = (body: number, greedy: boolean, next: number): number =>
    emit(greedy ? { op: "split", first: body, second: next } : { op: "split", first: next, second: body });

  /**
   * Compiles a split step and a body that returns to it. Starting at the split gives `x*`, and starting at the body
   * gives `x+`.
   */
  const compileLoop = (sub: RegExpNode, greedy: boolean, next: number): { splitIndex: number; body: number } => {
    const split = { op: "split" as const, first: next, second: next };
    const splitIndex = emit(split);
    const body = compileNode(sub, splitIndex);
    if (greedy) split.first = body;
    else split.second = body;
    return { splitIndex, body };
  };

  const compileUnboundedRepeat = ({ sub, min, greedy }: RegExpNode & { op: "repeat" }, next: number): number => {
    const { splitIndex, body } = compileLoop(sub, greedy, next);
    // If `x` can match the empty string, `x*` is compiled as `(x+)?`, so that an empty iteration ends the loop.
    if (min === 0) return isNullable(sub) ? compileOptional(body, greedy, next) : splitIndex;
    // The loop's body is one of the required copies: `x{3,}` becomes `xxx+`.
    let entry = body;
    for (let i = 1; i < min; i++) entry = compileNode(sub, entry);
    return entry;
  };

  const compileBoundedRepeat = ({ sub, min, max, greedy }: RegExpNode & { op: "repeat" }, next: number): number => {
    let entry = next;
    // Nest the optional copies: `x{1,3}` becomes `x(x(x)?)?`.
    for (let i = min; i < max; i++) entry = compileOptional(compileNode(sub, entry), greedy, next);
    for (let i = 0; i < min; i++) entry = compileNode(sub, entry);
    return entry;
  };

  const compileNode = (node: RegExpNode, next: number): number => {
    switch (node.op) {
      case "class":
        return emit({ op: "char", ranges: node.ranges, next });
      case "place":
        return emit({ op: "place", assertion: node.assertion, next });
      case "repeat":
        return node.max === Number.POSITIVE_INFINITY
          ? compileUnboundedRepeat(node, next)
          : compileBoundedRepeat(node, next);
      case "concat":
        return node.subs.reduceRight((after, sub) => compileNode(sub, after), next);
      case "alternate": {
        const branches = node.subs.map((sub) => compileNode(sub, next));
        return branches.reduceRight((second, first) => emit({ op: "split", first, second }));
      }
    }
  };

  const start = compileNode(root, MATCH_STEP);
  return { instructions, start, anchored: isAnchored(root) };
}
