/**
 * Runs compiled patterns without backtracking. `test` builds a DFA lazily: each state is a set of instructions
 * ("steps"), and its transitions are cached by character class. `find` simulates the NFA with prioritized threads,
 * because it needs the position of the match. A "rune" is a code point.
 */
import { RegExpError } from "./error.js";
import { countMatchSteps } from "./limit.js";
import type { RegExpProgram } from "./program.js";
import { containsRune, MAX_RUNE, WORD_RANGES } from "./ranges.js";
import type { RegExpAssertion } from "./syntax.js";

/** The category of the character next to a position, as needed to evaluate assertions. */
type Side = "none" | "newline" | "word" | "other";
const NEWLINE = 10;
/** Takes the place of a rune at the end of the text. */
const END_OF_TEXT = -1;
/** The largest rune that takes only one UTF-16 code unit. */
const MAX_SINGLE_UNIT_RUNE = 0xffff;

const classifyRune = (rune: number): Side => {
  if (rune === END_OF_TEXT) return "none";
  if (rune === NEWLINE) return "newline";
  return rune < 128 && containsRune(WORD_RANGES, rune) ? "word" : "other";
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
    default: {
      // `\b` matches if exactly one side is a word character, and `\B` otherwise.
      const isBoundary = (before === "word") !== (after === "word");
      return assertion === "word" ? isBoundary : !isBoundary;
    }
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

/** Starts a character class at each range, and another right after it. `ranges` alternates first and last runes. */
function addClassStarts(classStarts: Set<number>, ranges: readonly number[]): void {
  for (let i = 0; i < ranges.length; i += 2) {
    const last = ranges[i + 1];
    classStarts.add(ranges[i]);
    if (last !== MAX_RUNE) classStarts.add(last + 1);
  }
}

/** The active threads of an NFA simulation, in priority order. */
interface RegExpThreads {
  /** The index of each thread's instruction. */
  steps: number[];
  /** The offset at which each thread's match began. */
  starts: number[];
}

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
  /** The number of instructions that the current search has visited. */
  private work = 0;
  /** The number of steps in the program. */
  readonly instructionCount: number;

  constructor(private readonly program: RegExpProgram) {
    this.instructionCount = program.instructions.length;
    const classStarts = new Set<number>([0]);
    let hasLineOrWordAssertions = false;
    for (const step of program.instructions) {
      if (step.op === "place" && step.assertion !== "begin" && step.assertion !== "end") hasLineOrWordAssertions = true;
      if (step.op === "char") addClassStarts(classStarts, step.ranges);
    }
    // Line and word assertions need classes for newlines and word characters.
    if (hasLineOrWordAssertions) {
      addClassStarts(classStarts, [NEWLINE, NEWLINE]);
      addClassStarts(classStarts, WORD_RANGES);
    }

    this.classStarts = [...classStarts].sort((a, b) => a - b);
    this.sides = this.classStarts.map((rune) => (hasLineOrWordAssertions ? classifyRune(rune) : "other"));
    for (let rune = 0; rune < 128; rune++) this.asciiClasses[rune] = this.findClass(rune);
    this.reached = new Uint32Array(program.instructions.length);
    this.stack = new Uint32Array(2 * program.instructions.length + 2);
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
   * reached that accepts `rune`, appends its successor to `result`, in priority order. Returns true if the pattern can
   * end here.
   */
  private followTransitions(from: number, before: Side, after: Side, rune: number, result: number[]): boolean {
    const { stack, reached, generation } = this;
    const { instructions } = this.program;
    let stackSize = 1;
    stack[0] = from;
    while (stackSize > 0) {
      const index = stack[--stackSize];
      if (reached[index] === generation) continue;
      reached[index] = generation;
      this.work++;
      const step = instructions[index];
      if (step.op === "char") {
        if (rune !== END_OF_TEXT && containsRune(step.ranges, rune)) result.push(step.next);
      } else if (step.op === "split") {
        stack[stackSize++] = step.second;
        stack[stackSize++] = step.first;
      } else if (step.op === "match") return true;
      else if (assertionMatches(step.assertion, before, after)) stack[stackSize++] = step.next;
    }
    return false;
  }

  /** Marks all instructions as unvisited by incrementing the generation, and enforces the work limit. */
  private nextGeneration(): void {
    countMatchSteps(this.instructionCount);
    if (this.work > MAX_WORK) throw new RegExpError("pattern takes too long on this text");
    if (++this.generation < 0xffffffff) return;
    // Start over before the generation overflows its 32 bits.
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
    if (this.program.anchored && before !== "none") return false;
    return this.followTransitions(this.program.start, before, after, rune, next);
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
        if (rune > MAX_SINGLE_UNIT_RUNE) i++;
        charClass = this.findClass(rune);
      }
      let next = state.next[charClass];
      if (next === undefined) {
        next = this.advance(state, charClass);
        state.next[charClass] = next;
      }
      // MATCH and DEAD end the search.
      if (typeof next === "boolean") return next;
      state = next;
    }
    state.end ??= this.followAllTransitions(state, "none", END_OF_TEXT, []);
    return state.end;
  }

  /** Moves the threads past `rune`, in place. If a thread matches before the rune, returns the start of its match. */
  private advanceThreads(threads: RegExpThreads, before: Side, after: Side, rune: number): number | undefined {
    this.nextGeneration();
    const { steps, starts } = threads;
    threads.steps = [];
    threads.starts = [];
    for (let i = 0; i < steps.length; i++) {
      const isMatch = this.followTransitions(steps[i], before, after, rune, threads.steps);
      // The successors of a thread inherit its start.
      while (threads.starts.length < threads.steps.length) threads.starts.push(starts[i]);
      // Drop the threads of lower priority. Those of higher priority continue, and may replace this match.
      if (isMatch) return starts[i];
    }
    return undefined;
  }

  /** Returns the leftmost match at or after an index, with Perl's preference among alternatives. */
  find(text: string, from: number): readonly [start: number, end: number] | undefined {
    this.work = 0;
    let found: readonly [number, number] | undefined;
    const threads: RegExpThreads = { steps: [], starts: [] };
    let before: Side = from === 0 ? "none" : classifyRune(text.charCodeAt(from - 1));
    for (let offset = from; ;) {
      if (!found && (offset === 0 || !this.program.anchored)) {
        threads.steps.push(this.program.start);
        threads.starts.push(offset);
      }

      const rune = text.codePointAt(offset) ?? END_OF_TEXT;
      const after = classifyRune(rune);
      const matchStart = this.advanceThreads(threads, before, after, rune);
      if (matchStart !== undefined) found = [matchStart, offset];

      if (rune === END_OF_TEXT) return found;
      const canStartLater = !found && !this.program.anchored;
      if (threads.steps.length === 0 && !canStartLater) return found;
      before = after;
      offset += rune > MAX_SINGLE_UNIT_RUNE ? 2 : 1;
    }
  }
}
