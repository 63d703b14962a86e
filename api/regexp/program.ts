import type { Ranges } from "./ranges.js";
import type { RegExpAssertion, RegExpNode } from "./syntax.js";

/** A step of a compiled pattern. Steps refer to each other by index. `place` is a zero-width assertion, such as `^`. */
type RegExpInstruction =
  | { readonly op: "char"; readonly ranges: Ranges; readonly next: number }
  | { readonly op: "place"; readonly place: RegExpAssertion; readonly next: number }
  /** A branch that prefers `first` over `second`. */
  | { readonly op: "split"; first: number; second: number }
  | { readonly op: "match" };

export interface RegExpProgram {
  readonly steps: readonly RegExpInstruction[];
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
  if (node.op === "place") return node.place === "begin";
  if (node.op === "alternate") return node.subs.every(isAnchored);
  if (node.op === "concat") return node.subs[0] !== undefined && isAnchored(node.subs[0]);
  return node.op === "repeat" && node.min > 0 && isAnchored(node.sub);
};

/**
 * Compiles a syntax tree into a list of steps. It works backwards from the end of the pattern, so that the index of
 * each step's successor is already known. Source: Go's regexp/syntax/compile.go, simplify.go.
 */
export function compileProgram(root: RegExpNode): RegExpProgram {
  const steps: RegExpInstruction[] = [{ op: "match" }];
  /**
   * Adds a step and returns its index. In the `compile…` functions below, `next` is the index of the step to continue
   * with after a match, and the result is the index of the first step.
   */
  const emit = (step: RegExpInstruction): number => steps.push(step) - 1;

  const compileLoop = (sub: RegExpNode, greedy: boolean, next: number): number => {
    const split = { op: "split" as const, first: next, second: next };
    const splitIndex = emit(split);
    const body = compileNode(sub, splitIndex);
    if (greedy) split.first = body;
    else split.second = body;
    return splitIndex;
  };
  const compileOptional = (body: number, greedy: boolean, next: number): number =>
    emit(greedy ? { op: "split", first: body, second: next } : { op: "split", first: next, second: body });

  const compileRepeat = ({ sub, min, max, greedy }: RegExpNode & { op: "repeat" }, next: number): number => {
    let entry = next;
    let requiredCopies = min;
    if (max === Number.POSITIVE_INFINITY) {
      // A loop is a split step and a body. Starting at the split gives `x*`, and starting at the body gives `x+`. If
      // `x` can match the empty string, `x*` is compiled as `(x+)?`, so that an empty iteration ends the loop.
      const split = compileLoop(sub, greedy, next);
      if (min === 0 && !isNullable(sub)) return split;
      const step = steps[split] as { first: number; second: number };
      entry = greedy ? step.first : step.second;
      if (min === 0) return compileOptional(entry, greedy, next);
      requiredCopies = min - 1;
    } else {
      // Nest the optional copies: `x{1,3}` becomes `x(x(x)?)?`.
      for (let i = min; i < max; i++) entry = compileOptional(compileNode(sub, entry), greedy, next);
    }
    for (let i = 0; i < requiredCopies; i++) entry = compileNode(sub, entry);
    return entry;
  };

  const compileNode = (node: RegExpNode, next: number): number => {
    switch (node.op) {
      case "class":
        return emit({ op: "char", ranges: node.ranges, next });
      case "place":
        return emit({ op: "place", place: node.place, next });
      case "repeat":
        return compileRepeat(node, next);
      case "concat":
        return node.subs.reduceRight((after, sub) => compileNode(sub, after), next);
      case "alternate": {
        const [last, ...others] = node.subs.map((sub) => compileNode(sub, next)).reverse() as [number, ...number[]];
        return others.reduce((second, first) => emit({ op: "split", first, second }), last);
      }
    }
  };
  const start = compileNode(root, 0);
  return { steps, start, anchored: isAnchored(root) };
}
