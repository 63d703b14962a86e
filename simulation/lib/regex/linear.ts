import { countMatchSteps } from "../../../api/regexp/limit.js";
import type { RegexAnchor, RegexNode } from "./parse.js";
import { type ByteSet, isWord } from "./sets.js";

type RegexInstruction =
  | { readonly kind: "set"; readonly set: ByteSet }
  | { readonly kind: "place"; readonly anchor: RegexAnchor }
  | { readonly kind: "save"; readonly slot: number }
  /** Continues at both instruction indexes, preferring the first. With equal targets, it is a plain jump. */
  | { readonly kind: "branch"; first: number; second: number }
  | { readonly kind: "found" };

/** The position at which a capture group starts or ends. A thread's marks form a linked list, newest first. */
interface CaptureMark {
  /** `2 * group` for the start of a group, and `2 * group + 1` for its end. */
  readonly slot: number;
  readonly position: number;
  readonly previous: CaptureMark | undefined;
}
/** One candidate match. `step` is the index of its next instruction, and `start` is where it began in the text. */
interface RegexThread {
  readonly step: number;
  readonly start: number;
  readonly captures: CaptureMark | undefined;
}

interface PikeMatch {
  readonly start: number;
  readonly end: number;
  readonly captures: CaptureMark | undefined;
}

/**
 * One search through a text. All threads advance together, one byte at a time. At each position, only the first thread
 * to reach an instruction survives, which keeps the time linear.
 */
class PikeSearch {
  /** For each instruction, the last position at which a thread reached it. */
  private readonly lastVisitedAt: Int32Array;
  private best: PikeMatch | undefined;

  constructor(
    private readonly instructions: readonly RegexInstruction[],
    private readonly text: string,
  ) {
    this.lastVisitedAt = new Int32Array(instructions.length).fill(-1);
  }

  run(from: number): PikeMatch | undefined {
    let threads: RegexThread[] = [];
    for (let position = from; position <= this.text.length; position++) {
      if (!this.best) threads.push({ step: 0, start: position, captures: undefined });
      if (threads.length === 0) break;
      countMatchSteps(this.instructions.length);
      threads = this.advance(threads, position);
    }
    return this.best;
  }

  /** Runs the threads in order of priority, and returns those that consume the byte at `position`. */
  private advance(threads: RegexThread[], position: number): RegexThread[] {
    const next: RegexThread[] = [];
    const stack = threads.reverse();
    for (let thread = stack.pop(); thread; thread = stack.pop()) {
      const startsAfterBest = this.best !== undefined && thread.start > this.best.start;
      if (startsAfterBest || this.lastVisitedAt[thread.step] === position) continue;
      this.lastVisitedAt[thread.step] = position;
      this.execute(thread, position, stack, next);
    }
    return next;
  }

  /** Runs one instruction. The thread continues in `next` if it consumes a byte, or else on `stack`. */
  private execute(
    { step, start, captures }: RegexThread,
    position: number,
    stack: RegexThread[],
    next: RegexThread[],
  ): void {
    const { text, best } = this;
    const instruction = this.instructions[step];
    switch (instruction.kind) {
      case "set":
        if (position < text.length && instruction.set[text.charCodeAt(position) & 255])
          next.push({ step: step + 1, start, captures });
        break;
      case "branch":
        stack.push({ step: instruction.second, start, captures }, { step: instruction.first, start, captures });
        break;
      case "save":
        stack.push({ step: step + 1, start, captures: { slot: instruction.slot, position, previous: captures } });
        break;
      case "place":
        if (matchesAnchor(instruction.anchor, text, position)) stack.push({ step: step + 1, start, captures });
        break;
      case "found":
        if (!best || start < best.start || position > best.end) this.best = { start, end: position, captures };
    }
  }
}

/** A Pike VM: finds the leftmost-longest match in linear time. It does not support back references. */
export class PikeVm {
  private readonly instructions: RegexInstruction[] = [];

  constructor(
    node: RegexNode,
    private readonly groups: number,
  ) {
    this.compile(node);
    this.emit({ kind: "found" });
  }

  /** Returns the start and end of the match and of each group, or -1 for a group that did not participate. */
  find(text: string, from: number): number[] | undefined {
    const match = new PikeSearch(this.instructions, text).run(from);
    if (!match) return undefined;

    const result = new Array<number>(2 * this.groups + 2).fill(-1);
    // Marks are linked newest first, so a repeated group reports its last repetition.
    for (let capture = match.captures; capture; capture = capture.previous) {
      if (result[capture.slot] < 0) result[capture.slot] = capture.position;
    }
    result[0] = match.start;
    result[1] = match.end;
    return result;
  }

  private emit<S extends RegexInstruction>(step: S): S {
    this.instructions.push(step);
    return step;
  }

  private compile(node: RegexNode): void {
    if (node.kind === "set" || node.kind === "place") this.emit(node);
    else if (node.kind === "all") for (const child of node.nodes) this.compile(child);
    else if (node.kind === "group") {
      this.emit({ kind: "save", slot: 2 * node.group });
      this.compile(node.node);
      this.emit({ kind: "save", slot: 2 * node.group + 1 });
    } else if (node.kind === "either") this.compileAlternatives(node.nodes);
    else if (node.kind === "repeat") this.compileRepeat(node);
  }

  private compileAlternatives(nodes: readonly RegexNode[]): void {
    // Each alternative but the last starts with a branch to the next one, and ends with a jump past them all.
    const exitJumps = nodes.slice(0, -1).map((node) => {
      const branch = this.emitBranch();
      this.compile(node);
      const end = this.emitBranch();
      branch.second = this.instructions.length;
      return end;
    });
    this.compile(nodes[nodes.length - 1]);
    for (const end of exitJumps) end.first = end.second = this.instructions.length;
  }

  private compileRepeat({ node, min, max }: Extract<RegexNode, { kind: "repeat" }>): void {
    for (let i = 0; i < min; i++) this.compile(node);
    if (Number.isFinite(max)) {
      // Each optional repetition starts with a branch that skips all the remaining ones.
      const branches = Array.from({ length: max - min }, () => {
        const branch = this.emitBranch();
        this.compile(node);
        return branch;
      });
      for (const branch of branches) branch.second = this.instructions.length;
      return;
    }

    const branch = this.emitBranch();
    const loopStart = this.instructions.length - 1;
    this.compile(node);
    const jumpBack = this.emitBranch();
    jumpBack.first = jumpBack.second = loopStart;
    branch.second = this.instructions.length;
  }

  /** Emits a branch instruction. Both of its targets point to the next instruction until the caller changes them. */
  private emitBranch(): { kind: "branch"; first: number; second: number } {
    const next = this.instructions.length + 1;
    return this.emit({ kind: "branch", first: next, second: next });
  }
}

function matchesAnchor(place: RegexAnchor, text: string, position: number): boolean {
  if (place === "start") return position === 0;
  if (place === "end") return position === text.length;
  if (place === "line start") return position === 0 || text[position - 1] === "\n";
  if (place === "line end") return position === text.length || text[position] === "\n";
  const isWordBefore = position > 0 && isWord(text.charCodeAt(position - 1));
  const isWordAfter = position < text.length && isWord(text.charCodeAt(position));
  if (place === "no word before") return !isWordBefore;
  if (place === "no word after") return !isWordAfter;
  if (place === "word start") return !isWordBefore && isWordAfter;
  if (place === "word end") return isWordBefore && !isWordAfter;
  const isBoundary = isWordBefore !== isWordAfter;
  return place === "boundary" ? isBoundary : !isBoundary;
}
