/** Compiles grep's list of patterns, which `-f` can make as long as its input. */
import { isYieldDue, STEPS_PER_ITEM } from "../../../../api/machinery/work.js";
import { countMatchSteps } from "../../../../api/regexp/limit.js";
import type { Process } from "../../../kernel/program.js";
import { STRING_OVERHEAD } from "../../../lib/process/memory.js";
import { compiledSize, Regex, type RegexMatch, type RegexSyntax, withRegexLimit } from "../../../lib/regex/index.js";
import { isWord } from "../../../lib/regex/sets.js";

export type GrepPattern = Pick<Regex, "test" | "find">;

/** Up to this many patterns, trying each one is about as fast as looking up every substring. */
const MAX_SEPARATE_PATTERNS = 100;
const SPECIAL = /[\\.[\](){}*+?^$|]/g;

/** Finds any of many fixed strings. Its cost grows with the number of their different lengths only. */
class FixedStrings implements GrepPattern {
  private readonly strings = new Set<string>();
  private readonly lengths = new Set<number>();

  constructor(private readonly syntax: RegexSyntax) {}

  get isEmpty(): boolean {
    return this.strings.size === 0;
  }

  add(text: string): void {
    this.strings.add(this.fold(text));
    this.lengths.add(text.length);
  }

  test(text: string): boolean {
    return withRegexLimit(() => this.find(text)) !== undefined;
  }

  find(text: string, from = 0): RegexMatch | undefined {
    const lastStart = this.syntax.matchWhole === "text" ? 0 : text.length;
    for (let start = from; start <= lastStart; start++) {
      const end = this.longestEnd(text, start);
      if (end >= 0) return { start, end, groups: [text.slice(start, end)] };
    }
    return undefined;
  }

  /** Returns -1 if no string matches at `start`. */
  private longestEnd(text: string, start: number): number {
    let longest = -1;
    for (const length of this.lengths) {
      countMatchSteps(STEPS_PER_ITEM + length);
      const end = start + length;
      const isCandidate = end > longest && end <= text.length && this.isWhole(text, start, end);
      if (isCandidate && this.strings.has(this.fold(text.slice(start, end)))) longest = end;
    }
    return longest;
  }

  private isWhole(text: string, start: number, end: number): boolean {
    const { matchWhole } = this.syntax;
    if (matchWhole === "word") return !isWord(text.charCodeAt(start - 1)) && !isWord(text.charCodeAt(end));
    return !matchWhole || end === text.length;
  }

  /** The text holds bytes, so only ASCII letters have a case. */
  private fold(text: string): string {
    return this.syntax.ignoreCase ? text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()) : text;
  }
}

/** With `isFixedString`, the syntax must be extended. Throws RegexError. */
export async function compilePatterns(
  process: Process,
  sources: readonly string[],
  syntax: RegexSyntax & { readonly isFixedString?: boolean },
): Promise<readonly GrepPattern[]> {
  const fixed = new FixedStrings(syntax);
  const expressions: Regex[] = [];
  for (const source of sources) {
    if (sources.length > MAX_SEPARATE_PATTERNS && (syntax.isFixedString || source.search(SPECIAL) < 0)) {
      process.allocate(STRING_OVERHEAD);
      fixed.add(source);
    } else {
      process.allocate(compiledSize(source.length));
      expressions.push(new Regex(syntax.isFixedString ? source.replace(SPECIAL, "\\$&") : source, syntax));
    }
    if (isYieldDue(STEPS_PER_ITEM + source.length)) await process.turn();
  }
  return fixed.isEmpty ? expressions : [fixed, ...expressions];
}
