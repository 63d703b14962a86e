import { type RegexAnchor, RegexError, type RegexNode } from "./parse.js";
import { type ByteSet, isWord } from "./sets.js";

type RegexInstruction =
  | { readonly kind: "set"; readonly set: ByteSet }
  | { readonly kind: "place"; readonly place: RegexAnchor }
  | { readonly kind: "save"; readonly slot: number }
  /** Continues at both instruction indexes, preferring the first. With equal targets, it is a plain jump. */
  | { readonly kind: "fork"; first: number; second: number }
  | { readonly kind: "found" };

/** The position at which a capture group starts or ends. A thread's marks form a linked list, newest first. */
interface CaptureMark {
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

/** The step limit for one search, which takes about half a second to reach. */
const MAX_WORK = 20_000_000;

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
    const lastVisitedAt = new Int32Array(this.instructions.length).fill(-1);
    let best: { readonly start: number; readonly end: number; readonly captures: CaptureMark | undefined } | undefined;
    let threads: RegexThread[] = [];
    let work = 0;
    // All threads advance together, one byte at a time. At each position, only the first thread to reach an instruction
    // survives, which keeps the time linear.
    for (let position = from; position <= text.length; position++) {
      if (!best) threads.push({ step: 0, start: position, captures: undefined });
      if (threads.length === 0) break;
      const code = position < text.length ? text.charCodeAt(position) : -1;
      const next: RegexThread[] = [];
      const stack = threads.reverse();
      for (let thread = stack.pop(); thread; thread = stack.pop()) {
        const { step, start, captures } = thread;
        if (lastVisitedAt[step] === position || (best && start > best.start)) continue;
        lastVisitedAt[step] = position;
        if (++work > MAX_WORK) throw new RegexError("Regular expression too big");
        const instruction = this.instructions[step];
        if (instruction.kind === "set") {
          if (code >= 0 && instruction.set[code & 255]) next.push({ step: step + 1, start, captures });
        } else if (instruction.kind === "fork") {
          stack.push({ step: instruction.second, start, captures }, { step: instruction.first, start, captures });
        } else if (instruction.kind === "save")
          stack.push({ step: step + 1, start, captures: { slot: instruction.slot, position, previous: captures } });
        else if (instruction.kind === "place") {
          if (matchesAnchor(instruction.place, text, position)) stack.push({ step: step + 1, start, captures });
        } else if (!best || start < best.start || position > best.end) best = { start, end: position, captures };
      }
      threads = next;
    }
    if (!best) return undefined;
    const result = new Array<number>(2 * this.groups + 2).fill(-1);
    // Marks are linked newest first, so a repeated group reports its last repetition.
    for (let capture = best.captures; capture; capture = capture.previous)
      if (result[capture.slot] < 0) result[capture.slot] = capture.position;
    [result[0], result[1]] = [best.start, best.end];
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
    // Each alternative but the last starts with a fork to the next one, and ends with a jump past them all.
    const exitJumps = nodes.slice(1).map((_, i) => {
      const fork = this.emitFork();
      this.compile(nodes[i]);
      const end = this.emitFork();
      fork.second = this.instructions.length;
      return end;
    });
    this.compile(nodes[nodes.length - 1]);
    for (const end of exitJumps) end.first = end.second = this.instructions.length;
  }

  private compileRepeat({ node, min, max }: Extract<RegexNode, { kind: "repeat" }>): void {
    for (let i = 0; i < min; i++) this.compile(node);
    if (Number.isFinite(max)) {
      const forks = Array.from({ length: max - min }, () => {
        const fork = this.emitFork();
        this.compile(node);
        return fork;
      });
      for (const fork of forks) fork.second = this.instructions.length;
      return;
    }
    const fork = this.emitFork();
    const loopStart = this.instructions.length - 1;
    this.compile(node);
    const jumpBack = this.emitFork();
    jumpBack.first = jumpBack.second = loopStart;
    fork.second = this.instructions.length;
  }

  /** Emits a fork instruction. Both of its targets point to the next instruction until the caller changes them. */
  private emitFork(): { kind: "fork"; first: number; second: number } {
    const next = this.instructions.length + 1;
    return this.emit({ kind: "fork", first: next, second: next });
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
