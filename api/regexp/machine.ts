/**
 * Runs compiled patterns without backtracking. `test` builds a DFA lazily: each state is a set of instructions
 * ("steps"), and its transitions are cached by character class. `find` simulates the NFA with prioritized threads,
 * because it needs the position of the match. A "rune" is a code point.
 */
import type { RegExpProgram } from "./program.js";
import { includes, MAX_RUNE, WORD } from "./ranges.js";
import { type RegExpAssertion, RegExpError } from "./syntax.js";

/** The category of the character next to a position, as needed to evaluate assertions. */
type Side = "none" | "newline" | "word" | "other";
const NEWLINE = 10;

const classifyRune = (rune: number): Side => {
  if (rune === NEWLINE) return "newline";
  return rune < 128 && includes(WORD, rune) ? "word" : "other";
};

function assertionMatches(assertion: RegExpAssertion, before: Side, after: Side): boolean {
  switch (assertion) {
    case "begin":
      return before === "none";
    case "end":
      return after === "none";
    case "lineBegin":
      return before === "none" || before === "newline";
    case "lineEnd":
      return after === "none" || after === "newline";
    default:
      // `\b` matches if exactly one side is a word character, and `\B` otherwise.
      return ((before === "word") !== (after === "word")) === (assertion === "word");
  }
}

/** A search state: the previous character's category and the active instructions. */
interface RegExpState {
  readonly before: Side;
  readonly steps: readonly number[];
  /** The next states, by the class of the next character. */
  readonly next: (RegExpState | typeof MATCH | typeof DEAD | undefined)[];
  /** Whether the pattern matches if the text ends here. */
  end?: boolean;
}
// The final states: the pattern has matched, or can no longer match.
const MATCH = true;
const DEAD = false;

/** A pattern's cache is cleared when it exceeds this many states and transitions. */
const MAX_CACHE_SIZE = 200_000;
/** After this many cache resets in one search, states are no longer cached. */
const MAX_CACHE_RESETS = 2;
/** The maximum number of steps in one search. Only malicious patterns reach it, after about half a second. */
const MAX_WORK = 30_000_000;

/**
 * Runs a program over a string. The time grows only with the lengths of text and pattern. `test` caches the states that
 * it finds, so that most characters need one lookup. Source: Go's regexp/exec.go, and RE2's cached automaton.
 */
export class RegExpMachine {
  /** The first code point of each equivalence class. The pattern treats all characters in a class alike. */
  private readonly classStarts: number[];
  /** The `Side` of each class. */
  private readonly sides: Side[];
  /** The class of each ASCII character. */
  private readonly asciiClasses = new Uint16Array(128);
  private states = new Map<string, RegExpState>();
  private cacheSize = 0;
  private initial: RegExpState | undefined;
  /** The generation in which each instruction was last visited. */
  private readonly reached: Uint32Array;
  /** The instructions that remain to be visited. */
  private readonly stack: Uint32Array;
  private generation = 0;
  private cacheResets = 0;
  private work = 0;
  /** The number of steps in the program. */
  readonly size: number;

  constructor(private readonly program: RegExpProgram) {
    this.size = program.steps.length;
    const classStarts = new Set<number>([0]);
    let hasLineOrWordAssertions = false;
    for (const step of program.steps) {
      if (step.op === "place" && step.place !== "begin" && step.place !== "end") hasLineOrWordAssertions = true;
      if (step.op !== "char") continue;
      for (let i = 0; i < step.ranges.length; i += 2) {
        classStarts.add(step.ranges[i]);
        if (step.ranges[i + 1] !== MAX_RUNE) classStarts.add(step.ranges[i + 1] + 1);
      }
    }
    // Line and word assertions need classes for newlines and word characters. WORD alternates the first and last runes
    // of its ranges, and a new class starts one after each last rune.
    if (hasLineOrWordAssertions)
      for (const rune of [NEWLINE, NEWLINE + 1, ...WORD.map((r, i) => r + (i & 1))]) classStarts.add(rune);
    this.classStarts = [...classStarts].sort((a, b) => a - b);
    this.sides = this.classStarts.map((rune) => (hasLineOrWordAssertions ? classifyRune(rune) : "other"));
    for (let rune = 0; rune < 128; rune++) this.asciiClasses[rune] = this.findClass(rune);
    this.reached = new Uint32Array(program.steps.length);
    this.stack = new Uint32Array(2 * program.steps.length + 2);
  }

  /** Finds a rune's class by binary search. */
  private findClass(rune: number): number {
    let low = 0;
    let high = this.classStarts.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (this.classStarts[middle] <= rune) low = middle;
      else high = middle;
    }
    return low;
  }

  /**
   * Starting at the instruction `from`, follows every transition that consumes no character. For each instruction
   * reached that accepts `rune`, appends its successor to `result`, in priority order. `rune` is -1 at the end of the
   * text. Returns true if the pattern can end here.
   */
  private followTransitions(from: number, before: Side, after: Side, rune: number, result: number[]): boolean {
    const { stack, reached, generation } = this;
    const { steps } = this.program;
    let stackSize = 1;
    stack[0] = from;
    while (stackSize > 0) {
      const index = stack[--stackSize];
      if (reached[index] === generation) continue;
      reached[index] = generation;
      this.work++;
      const step = steps[index];
      if (step.op === "char") {
        if (rune >= 0 && includes(step.ranges, rune)) result.push(step.next);
      } else if (step.op === "split") {
        stack[stackSize++] = step.second;
        stack[stackSize++] = step.first;
      } else if (step.op === "match") return true;
      else if (assertionMatches(step.place, before, after)) stack[stackSize++] = step.next;
    }
    return false;
  }

  /** Marks all instructions as unvisited by incrementing the generation, and enforces the work limit. */
  private nextGeneration(): void {
    if (this.work > MAX_WORK) throw new RegExpError("pattern takes too long on this text");
    if (++this.generation < 0xffffffff) return;
    this.reached.fill(0);
    this.generation = 1;
  }

  /** Returns the cached DFA state for these instructions, creating it if necessary. */
  private getOrCreateState(before: Side, steps: number[]): RegExpState {
    if (this.cacheResets > MAX_CACHE_RESETS) return { before, steps, next: [] };
    steps.sort((a, b) => a - b);
    const key = `${before} ${steps.join(" ")}`;
    const cached = this.states.get(key);
    if (cached) return cached;
    const size = this.classStarts.length + steps.length;
    if (this.cacheSize + size > MAX_CACHE_SIZE) {
      this.states = new Map();
      this.initial = undefined;
      this.cacheSize = 0;
      this.cacheResets++;
    }
    this.cacheSize += size;
    const state: RegExpState = { before, steps, next: [] };
    this.states.set(key, state);
    return state;
  }

  /** Computes the state that follows `state` after a character of the given class. */
  private advance(state: RegExpState, charClass: number): RegExpState | typeof MATCH | typeof DEAD {
    const after = this.sides[charClass];
    const next: number[] = [];
    if (this.followAllTransitions(state, after, this.classStarts[charClass], next)) return MATCH;
    return next.length === 0 && this.program.anchored ? DEAD : this.getOrCreateState(after, next);
  }

  /**
   * Whether the pattern matches in this state. If not, fills `next` with the instructions that are active after `rune`.
   */
  private followAllTransitions({ before, steps }: RegExpState, after: Side, rune: number, next: number[]): boolean {
    this.nextGeneration();
    this.work += steps.length;
    for (const step of steps) if (this.followTransitions(step, before, after, rune, next)) return true;
    // A new match can also start here, unless the pattern is anchored and this is not the start of the text.
    return (
      (before === "none" || !this.program.anchored) &&
      this.followTransitions(this.program.start, before, after, rune, next)
    );
  }

  /** Whether the pattern matches anywhere in the text. */
  test(text: string): boolean {
    this.work = 0;
    this.cacheResets = 0;
    this.initial ??= this.getOrCreateState("none", []);
    let state = this.initial;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      let charClass: number;
      if (unit < 128) charClass = this.asciiClasses[unit];
      else {
        const rune = text.codePointAt(i) as number;
        if (rune > 0xffff) i++;
        charClass = this.findClass(rune);
      }
      let next = state.next[charClass];
      if (next === undefined) {
        next = this.advance(state, charClass);
        state.next[charClass] = next;
      }
      if (typeof next === "boolean") return next;
      state = next;
    }
    state.end ??= this.followAllTransitions(state, "none", -1, []);
    return state.end;
  }

  /** Returns the leftmost match at or after an index, with Perl's preference among alternatives. */
  find(text: string, from: number): readonly [start: number, end: number] | undefined {
    this.work = 0;
    let found: readonly [number, number] | undefined;
    /**
     * The active threads as instruction indexes, in priority order. `starts` holds the offset at which each thread's
     * match began.
     */
    let threads: number[] = [];
    let starts: number[] = [];
    let before: Side = from === 0 ? "none" : classifyRune(text.charCodeAt(from - 1));
    for (let offset = from; ; ) {
      const rune = offset < text.length ? (text.codePointAt(offset) as number) : -1;
      const after: Side = rune < 0 ? "none" : classifyRune(rune);
      const next: number[] = [];
      const nextStarts: number[] = [];
      this.nextGeneration();
      if (!found && (offset === 0 || !this.program.anchored)) {
        threads.push(this.program.start);
        starts.push(offset);
      }
      for (const [i, step] of threads.entries()) {
        const start = starts[i];
        const isMatch = this.followTransitions(step, before, after, rune, next);
        while (nextStarts.length < next.length) nextStarts.push(start);
        if (!isMatch) continue;
        // Drop the threads of lower priority. Those of higher priority continue, and may replace this match.
        found = [start, offset];
        break;
      }
      if (rune < 0 || (next.length === 0 && (found || this.program.anchored))) return found;
      threads = next;
      starts = nextStarts;
      before = after;
      offset += rune > 0xffff ? 2 : 1;
    }
  }
}
