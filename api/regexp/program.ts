import type { Ranges } from "./ranges.js";
import type { RegExpAssertion, RegExpNode } from "./syntax.js";

/** A step of a compiled pattern. Steps refer to each other by index. */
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
 * Compiles a pattern from its end to its beginning, so that each step knows the next one. Source: Go's
 * regexp/syntax/compile.go, simplify.go.
 */
export function compileProgram(root: RegExpNode): RegExpProgram {
  const steps: RegExpInstruction[] = [{ op: "match" }];
  /**
   * Adds a step and returns its index. Each function below returns the index of the first step that it added to run.
   */
  const add = (step: RegExpInstruction): number => steps.push(step) - 1;

  const loop = (sub: RegExpNode, greedy: boolean, next: number): number => {
    const split = { op: "split" as const, first: next, second: next };
    const at = add(split);
    const body = write(sub, at);
    if (greedy) split.first = body;
    else split.second = body;
    return at;
  };
  const choice = (body: number, greedy: boolean, next: number): number =>
    add(greedy ? { op: "split", first: body, second: next } : { op: "split", first: next, second: body });

  const repeat = ({ sub, min, max, greedy }: RegExpNode & { op: "repeat" }, next: number): number => {
    let at = next;
    let times = min;
    if (max === Number.POSITIVE_INFINITY) {
      // Compile one required iteration followed by optional ones, so that an empty iteration ends the loop.
      const split = loop(sub, greedy, next);
      if (min === 0 && !isNullable(sub)) return split;
      const step = steps[split] as { first: number; second: number };
      at = greedy ? step.first : step.second;
      if (min === 0) return choice(at, greedy, next);
      times = min - 1;
    } else for (let i = min; i < max; i++) at = choice(write(sub, at), greedy, next);
    for (let i = 0; i < times; i++) at = write(sub, at);
    return at;
  };

  const write = (node: RegExpNode, next: number): number => {
    switch (node.op) {
      case "class":
        return add({ op: "char", ranges: node.ranges, next });
      case "place":
        return add({ op: "place", place: node.place, next });
      case "repeat":
        return repeat(node, next);
      case "concat":
        return node.subs.reduceRight((after, sub) => write(sub, after), next);
      case "alternate": {
        const [last, ...others] = node.subs.map((sub) => write(sub, next)).reverse() as [number, ...number[]];
        return others.reduce((second, first) => add({ op: "split", first, second }), last);
      }
    }
  };
  const start = write(root, 0);
  return { steps, start, anchored: isAnchored(root) };
}
