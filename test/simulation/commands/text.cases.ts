/** Tables of commands and what they answer. */
import { expect, it } from "vitest";
import { file, folder } from "../../../simulation/files/layer.js";
import type { Program } from "../../../simulation/kernel/program.js";
import { boot } from "../boot.js";

export interface Case {
  readonly input?: string;
  readonly out?: string;
  /** The expected stderr. */
  readonly error?: string;
  readonly code?: number;
}

/** Words of a command line; quotes keep blanks. */
export const wordsOf = (line: string): string[] =>
  (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ""));

/** Files that all cases can read. */
const FILES = {
  few: "one\ntwo\nthree\nfour",
  gaps: "q\n\nr",
  people: "root:x:0:0:root:/root:/bin/sh\nbin:x:1:1::/bin:/bin/false\nnobody:x:65534:100:No Body:/:/bin/false\n",
  table: "b 2\na 10\nb 1\na 9\nC 3\n",
  ten: "1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n",
};

/** Defines one test per command line. A string value is the expected stdout. */
export function answers(
  cases: Readonly<Record<string, string | Case>>,
  programs: Readonly<Record<string, Program>> = {},
): void {
  const data = folder(Object.fromEntries(Object.entries(FILES).map(([name, text]) => [name, file(text)])));
  it.each(Object.entries(cases))("prints the expected output for %s", async (line, wanted) => {
    const { input = "", out = "", error = "", code = 0 } = typeof wanted === "string" ? { out: wanted } : wanted;
    const { files, run } = boot({ layer: folder({ data }), programs });
    files.enter("/data");
    expect(await run(wordsOf(line), input)).toEqual({ code, out, error });
  });
}
