/**
 * Matches JavaScript's syntax, with backreferences and lookarounds, within the pattern limit. V8's engine cannot be
 * limited: a timeout of `node:vm` starts a thread for each call, and does not interrupt the compilation of a pattern,
 * which can take many seconds.
 */
import { countMatchSteps, withPatternLimit } from "../limit.js";
import { acceptMatch, BacktrackingCompiler } from "./compile.js";
import { type BacktrackingNode, BacktrackingParser } from "./parse.js";
import { BacktrackingSearch, type BacktrackingStep } from "./search.js";

const MAX_PATTERN_LENGTH = 32_768;
const COMPILE_STEPS_PER_CHARACTER = 100;
/** How many leaves JavaScript's engine may search for. Without repeats, so few take linear time. */
const MAX_PREFIX_LEAVES = 16;
const SKIPPED_CHARACTERS_PER_STEP = 8;

export interface LimitedMatch {
  readonly input: string;
  readonly start: number;
  readonly end: number;
  /** The whole match, then each group. Undefined for a group that did not participate. */
  readonly groups: readonly (string | undefined)[];
  readonly groupStarts: readonly (number | undefined)[];
  readonly groupNames: readonly (string | undefined)[];
  readonly namedGroups: ReadonlyMap<string, string | undefined>;
}

/** Lists sequences of characters and anchors, one of which begins every match. An empty sequence says nothing. */
function findPrefixes(node: BacktrackingNode, flags: string): string[][] {
  if (node.kind === "capture" || (node.kind === "repeat" && node.min > 0)) return findPrefixes(node.body, flags);
  if (node.kind === "choice") return node.nodes.flatMap((child) => findPrefixes(child, flags));
  const terms = node.kind === "sequence" ? node.nodes : [node];
  const leaves: string[] = [];
  for (const term of terms) {
    if (!("source" in term) || term.flags !== flags) break;
    leaves.push(`(?:${term.source})`);
  }
  const startsWithGroup = node.kind === "sequence" && terms.length > 0 && leaves.length === 0;
  return startsWithGroup ? findPrefixes(terms[0], flags) : [leaves];
}

export class LimitedRegExp {
  private readonly groupNames: readonly (string | undefined)[];
  private readonly first: BacktrackingStep;
  private readonly emptyRegisters: readonly number[];
  /** Skips to the next position at which a match could start. */
  private readonly prefix: RegExp;

  /** Takes the flags `i`, `m`, `s` and `u`. Throws SyntaxError. */
  constructor(source: string, flags = "") {
    if (source.length > MAX_PATTERN_LENGTH) throw new SyntaxError("the pattern is too long");
    countMatchSteps(source.length * COMPILE_STEPS_PER_CHARACTER);
    // This only checks the syntax. V8 compiles an expression when it is first used.
    new RegExp(source, flags);
    const parser = new BacktrackingParser(source);
    const root = parser.parse(flags);
    const compiler = new BacktrackingCompiler(parser.groupNames);
    this.groupNames = parser.groupNames;
    this.first = compiler.compile(root, acceptMatch, false);
    this.emptyRegisters = Array.from({ length: compiler.registerCount }, () => -1);

    const prefixes = findPrefixes(root, flags);
    const length = Math.floor(MAX_PREFIX_LEAVES / prefixes.length);
    const alternatives = new Set(prefixes.map((leaves) => leaves.slice(0, length).join("")));
    this.prefix = new RegExp([...alternatives].join("|"), `${flags}g`);
  }

  get groupCount(): number {
    return this.groupNames.length - 1;
  }

  /** Throws PatternLimitError. */
  test(text: string): boolean {
    return this.find(text) !== undefined;
  }

  /** Finds the first match at or after `from`. Throws PatternLimitError. */
  find(text: string, from = 0): LimitedMatch | undefined {
    return withPatternLimit("command", () => {
      const search = new BacktrackingSearch(text, this.prefix.unicode);
      let start = this.findCandidate(text, from);
      while (start !== undefined) {
        search.position = start;
        search.registers = this.emptyRegisters;
        if (search.run(this.first)) return this.toMatch(search, start);
        start = this.findCandidate(text, start + 1);
      }
      return undefined;
    });
  }

  private findCandidate(text: string, from: number): number | undefined {
    const { prefix } = this;
    const splitsCharacter = (index: number): boolean => prefix.unicode && (text.codePointAt(index - 1) ?? 0) > 0xffff;
    prefix.lastIndex = splitsCharacter(from) ? from + 1 : from;
    const index = prefix.exec(text)?.index;
    countMatchSteps(1 + Math.ceil(((index ?? text.length) - from) / SKIPPED_CHARACTERS_PER_STEP));
    return index !== undefined && splitsCharacter(index) ? index + 1 : index;
  }

  private toMatch(search: BacktrackingSearch, start: number): LimitedMatch {
    const { text: input, position: end } = search;
    const { groupNames } = this;
    const offsets = search.editRegisters();
    offsets[0] = start;
    offsets[1] = end;
    const groupStarts = groupNames.map((_, i) => (offsets[2 * i] < 0 ? undefined : offsets[2 * i]));
    const groups = groupStarts.map((from, i) =>
      from === undefined ? undefined : input.slice(from, offsets[2 * i + 1]),
    );
    const namedGroups = new Map<string, string | undefined>();
    for (const [i, name] of groupNames.entries()) if (name) namedGroups.set(name, groups[i] ?? namedGroups.get(name));
    return { input, start, end, groups, groupStarts, groupNames, namedGroups };
  }
}
