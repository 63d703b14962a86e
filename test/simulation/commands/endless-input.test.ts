import { describe, expect, it } from "vitest";
import * as textCommands from "../../../simulation/commands/text/index.js";
import { runScript } from "../containers.js";

const SOURCES = {
  lines: "yes 12",
  words: "yes 12 | tr '\\n' ' '",
  letters: "tr -dc a-z < /dev/urandom",
  random: "cat /dev/urandom",
  zeros: "cat /dev/zero",
};
type SourceName = keyof typeof SOURCES;
const ANY: readonly SourceName[] = ["lines", "words", "letters", "random", "zeros"];
const LINES: readonly SourceName[] = ["lines", "random"];

/** Each filter, and the inputs for which the real one writes before their end. */
const STREAMING: readonly (readonly [filter: string, sources: readonly SourceName[]])[] = [
  ...[
    ...["base64", "cat", "cat -n", "cat -A", "cut -c 2-", "cut -f 1", "dd", "expand", "fold -w 8", "fold -sw 8"],
    ...["hd -v", "head -c -1", "hexdump -v", "less", "more", "od -v", "paste - -", "paste -s", "tail -c +2"],
    ...["tee /dev/null", "tr a b", "unexpand -a", "xxd", "xxd -p | xxd -rp", "base64 | base64 -d"],
  ].map((filter) => [filter, ANY] as const),
  ...["awk 1", "egrep -a .", "fgrep -a 1", "grep -a .", "head -n -1", "nl", "sed p", "tail -n +2"].map(
    (filter) => [filter, LINES] as const,
  ),
  ...["bc", "comm - /dev/null", "factor", "jq .", "rev", "xargs -I{} echo {}"].map(
    (filter) => [filter, ["lines"]] as const,
  ),
  ["cmp -l - /dev/zero", ["lines", "letters"]],
  ["gzip | gunzip", ["random"]],
  ["uniq", ["random"]],
  ["xargs -n 1", ["lines", "words"]],
];

/** The real ones go on with these inputs, and ours say that they cannot. */
const REFUSED: readonly (readonly [image: string, filter: string, source: SourceName])[] = [
  ["debian:12", "fmt", "lines"],
  ["debian:12", "fmt", "letters"],
  ["debian:12", "factor", "words"],
  ["debian:12", "join -a 1 - /dev/null", "lines"],
  ["busybox:1.37", "awk 1", "zeros"],
  ["busybox:1.37", "cut -d a -f 2-", "zeros"],
  ["busybox:1.37", "nl", "zeros"],
  ["busybox:1.37", "sed p", "zeros"],
];

/** These print nothing before their input ends, or have no input. */
const NOT_STREAMING = ["cksum", "column", "diff", "expr", "seq", "shuf", "sort", "split", "tac", "wc", "yes"];

const INSTALL = "apt-get install bc bsdextrautils jq less xxd 2> /dev/null";
const firstBytes = (source: SourceName, filter: string): string =>
  `${SOURCES[source]} | ${filter} | head -c 20 | wc -c`;

describe("a filter with endless input", () => {
  it.each(STREAMING)("lets head end the pipeline of %s", async (filter, sources) => {
    const script = [INSTALL, ...sources.map((source) => firstBytes(source, filter))].join("\n");
    expect((await runScript("debian:12", script)).out).toBe("20\n".repeat(sources.length));
  });

  it.each(["lines", "letters", "random"] as const)("lets head end the pipeline of strings for %s", async (source) => {
    expect((await runScript("busybox:1.37", firstBytes(source, "strings -n 2"))).out).toBe("20\n");
  });

  it.each(REFUSED)("in %s, refuses to run %s on %s", async (image, filter, source) => {
    expect((await runScript(image, firstBytes(source, filter))).error).toContain("is not simulated");
  });

  it("is in one of these tables", () => {
    const filters = [...STREAMING.map(([filter]) => filter), ...REFUSED.map(([, filter]) => filter), "strings"];
    const listed = new Set([...filters.map((filter) => filter.split(" ")[0]), ...NOT_STREAMING]);
    expect(Object.keys(textCommands).filter((name) => !listed.has(name))).toEqual([]);
  });

  it.each(["debian:12", "busybox:1.37"])("makes a password in %s", async (image) => {
    const { out } = await runScript(image, "tr -dc A-Za-z0-9 < /dev/urandom | fold -w 24 | head -n 1");
    expect(out).toMatch(/^[A-Za-z0-9]{24}\n$/);
  });
});
