import { afterEach, describe, expect, it, vi } from "vitest";
import { WorkLimitError, withWorkLimit } from "../../../api/machinery/work.js";
import { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { longRunCount } from "../../support/long.js";

const LEAVES =
  String.raw`a a b b A . [ab] [^a] [] [(\]] \w \W \1 \2 \k<n> \x61 \u0062 \141 \8 \c \cJ \p{L} { 한 😀 \ud83d\ude00 ^ $ \b`.split(
    " ",
  );
const GROUPS = ["(", "(", "(?:", "(?<n>", "(?=", "(?!", "(?<=", "(?<!"];
const QUANTIFIERS = ["", "", "", "", "*", "+", "?", "*?", "+?", "??", "{0}", "{2}", "{1,}", "{0,2}", "{1,2}?"];

function tryRegExp(source: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch {
    return undefined;
  }
}

describe("the backtracking matcher", () => {
  it("agrees with JavaScript on random patterns", () => {
    const random = seededRandom(1);
    const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)];
    const several = (max: number, create: () => string): string[] =>
      Array.from({ length: Math.ceil(random() * max) }, create);
    const atom = (depth: number): string =>
      depth > 0 && random() < 0.4 ? `${pick(GROUPS)}${pattern(depth - 1)})` : pick(LEAVES);
    const pattern = (depth: number): string =>
      several(1.5, () => several(3, () => atom(depth) + pick(QUANTIFIERS)).join("")).join("|");

    for (let i = longRunCount(100_000) || 5000; i > 0; i--) {
      const [source, flags] = [pattern(2), pick(["", "i", "u", "iu", "ms"])];
      const text = several(8, () => pick([..."aaabbAB \n한😀"])).join("");
      const expected = tryRegExp(source, flags)?.exec(text);
      // Unlike the specification, V8 can start a Unicode match inside a surrogate pair.
      if (expected === undefined || (expected && flags.includes("u") && text[expected.index] === "\ude00")) continue;
      // A long pattern is never passed on to JavaScript's engine.
      const padding = i % 4 === 0 ? "" : "(?:)".repeat(60);
      const match = new LimitedRegExp(source + padding, flags).find(text);
      expect(
        [match?.start, match?.groups, match?.namedGroups.get("n")],
        JSON.stringify({ source, flags, text }),
      ).toEqual([expected?.index, expected?.slice(), expected?.groups?.n]);
    }
  });

  it.each([".*error.*", "(.+?)=(.*)", ".*warn|.*error", "\\w+="])("searches a long line for %s", (source) => {
    expect(new LimitedRegExp(source).find(`${"x".repeat(100_000)}\nerror=1`)?.start).toBe(100_001);
  });

  it("matches a long text", () => {
    expect(new LimitedRegExp("(?<=x)(.*)(?:ab)+$").find(`x${"ab".repeat(500_000)}`)?.end).toBe(1_000_001);
  });

  it.each(["(", `${"(".repeat(300)}${")".repeat(300)}`, "a".repeat(40_000)])(
    "rejects invalid or huge pattern %#",
    (source) => {
      expect(() => new LimitedRegExp(source)).toThrow(SyntaxError);
    },
  );
});

describe("the pattern limit", () => {
  afterEach(() => void vi.restoreAllMocks());
  const nested = new LimitedRegExp("^(a+)+$");

  it.each(["^(a+)+$", "^(?=(a+)+$)", "^(a*)*\\1$", `${"a?".repeat(5000)}b`])(
    "stops exponential pattern %#",
    (source) => {
      const regex = new LimitedRegExp(source);
      expect(() => withWorkLimit("query", () => regex.test(`${"a".repeat(50)}!`))).toThrow(WorkLimitError);
    },
  );

  it("adds up matches that each stay below it", () => {
    const texts = Array.from({ length: 100_000 }, () => "aaaaaaaaaaaa!");
    expect(() => withWorkLimit("query", () => texts.some((text) => nested.test(text)))).toThrow(WorkLimitError);
    expect(withWorkLimit("query", () => nested.test(texts[0]))).toBe(false);
  });

  it("does not count the time in which other processes have the CPU", () => {
    let now = 0;
    vi.spyOn(performance, "now").mockImplementation(() => (now += 60_000));
    vi.spyOn(process, "cpuUsage").mockReturnValue({ user: 1000, system: 0 });
    expect(withWorkLimit("query", () => nested.test(`${"a".repeat(18)}!`))).toBe(false);
    expect(process.cpuUsage).toHaveBeenCalled();
  });
});
