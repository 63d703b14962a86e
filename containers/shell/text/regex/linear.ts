import { type RegexAnchor, RegexError, type RegexNode } from "./parse.js";
import { type ByteSet, isWord } from "./sets.js";

type RegexInstruction =
  | { readonly kind: "set"; readonly set: ByteSet }
  | { readonly kind: "place"; readonly place: RegexAnchor }
  | { readonly kind: "save"; readonly slot: number }
  /** Continues at both steps, with preference for the first. */
  | { readonly kind: "fork"; first: number; second: number }
  | { readonly kind: "found" };

/** The start or end of a group, linked to the earlier ones. */
interface CaptureMark {
  readonly slot: number;
  readonly at: number;
  readonly before: CaptureMark | undefined;
}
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
    for (let at = from; at <= text.length; at++) {
      if (!best) threads.push({ step: 0, start: at, captures: undefined });
      if (threads.length === 0) break;
      const code = at < text.length ? text.charCodeAt(at) : -1;
      const next: RegexThread[] = [];
      const stack = threads.reverse();
      for (let thread = stack.pop(); thread; thread = stack.pop()) {
        const { step, start, captures } = thread;
        if (lastVisitedAt[step] === at || (best && start > best.start)) continue;
        lastVisitedAt[step] = at;
        if (++work > MAX_WORK) throw new RegexError("Regular expression too big");
        const instruction = this.instructions[step];
        if (instruction.kind === "set") {
          if (code >= 0 && instruction.set[code & 255]) next.push({ step: step + 1, start, captures });
        } else if (instruction.kind === "fork") {
          stack.push({ step: instruction.second, start, captures }, { step: instruction.first, start, captures });
        } else if (instruction.kind === "save")
          stack.push({ step: step + 1, start, captures: { slot: instruction.slot, at, before: captures } });
        else if (instruction.kind === "place") {
          if (isAt(instruction.place, text, at)) stack.push({ step: step + 1, start, captures });
        } else if (!best || start < best.start || at > best.end) best = { start, end: at, captures };
      }
      threads = next;
    }
    if (!best) return undefined;
    const result = new Array<number>(2 * this.groups + 2).fill(-1);
    for (let capture = best.captures; capture; capture = capture.before)
      if (result[capture.slot] < 0) result[capture.slot] = capture.at;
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
    } else if (node.kind === "either") this.branches(node.nodes);
    else if (node.kind === "repeat") this.repeat(node);
  }

  private branches(nodes: readonly RegexNode[]): void {
    const ends = nodes.slice(1).map((_, i) => {
      const fork = this.fork();
      this.compile(nodes[i]);
      const end = this.fork();
      fork.second = this.instructions.length;
      return end;
    });
    this.compile(nodes[nodes.length - 1]);
    for (const end of ends) end.first = end.second = this.instructions.length;
  }

  private repeat({ node, min, max }: Extract<RegexNode, { kind: "repeat" }>): void {
    for (let i = 0; i < min; i++) this.compile(node);
    if (Number.isFinite(max)) {
      const forks = Array.from({ length: max - min }, () => {
        const fork = this.fork();
        this.compile(node);
        return fork;
      });
      for (const fork of forks) fork.second = this.instructions.length;
      return;
    }
    const fork = this.fork();
    const at = this.instructions.length - 1;
    this.compile(node);
    const back = this.fork();
    back.first = back.second = at;
    fork.second = this.instructions.length;
  }

  /** Adds a fork that continues at the next step until its targets are set. */
  private fork(): { kind: "fork"; first: number; second: number } {
    const next = this.instructions.length + 1;
    return this.emit({ kind: "fork", first: next, second: next });
  }
}

function isAt(place: RegexAnchor, text: string, at: number): boolean {
  if (place === "start") return at === 0;
  if (place === "end") return at === text.length;
  if (place === "line start") return at === 0 || text[at - 1] === "\n";
  if (place === "line end") return at === text.length || text[at] === "\n";
  const before = at > 0 && isWord(text.charCodeAt(at - 1));
  const after = at < text.length && isWord(text.charCodeAt(at));
  if (place === "no word before") return !before;
  if (place === "no word after") return !after;
  if (place === "word start") return !before && after;
  if (place === "word end") return before && !after;
  return (before !== after) === (place === "boundary");
}
