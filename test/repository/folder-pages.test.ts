import { describe, expect, it } from "vitest";
import { checkPage } from "./folder-pages.js";

const PAGE = `| Folder | Responsibility |
| --- | --- |
| \`left/\`, \`right/\` | use \`base/\` |
| \`types.ts\` | |
| \`base/\` | |

| Files that import each other | Reason |
| --- | --- |
| \`base/\`: \`word.ts\`, \`parameter.ts\` | A word contains parameters, which contain words. |
`;
const IMPORTS = {
  "index.ts": ["left/a.ts", "right/a.ts"],
  "left/a.ts": ["types.ts", "left/b.ts"],
  "left/b.ts": [],
  "right/a.ts": ["base/word.ts"],
  "types.ts": [],
  "base/word.ts": ["base/parameter.ts"],
  "base/parameter.ts": ["base/word.ts"],
};

function check(changes: Record<string, string[]>, page = PAGE): string[] {
  const inTop = (file: string) => `top/${file}`;
  const imports = Object.entries({ ...IMPORTS, ...changes });
  return checkPage("top", page, new Map(imports.map(([file, targets]) => [inTop(file), targets.map(inTop)])));
}

describe("the check of a folder's page", () => {
  it("accepts a page that is true", () => expect(check({})).toEqual([]));

  it.each<[string, Record<string, string[]>, string]>([
    ["an import from a higher row", { "base/c.ts": ["types.ts"] }, "base/c.ts imports types.ts, which is not below it"],
    ["an import within a row", { "left/b.ts": ["right/a.ts"] }, "left/b.ts imports right/a.ts, which is not below it"],
    ["an import of an entry point", { "left/c.ts": ["index.ts"] }, "left/c.ts imports index.ts, which is not below it"],
    ["a missing folder", { "new/a.ts": [] }, "new/ is not listed"],
    ["a new cycle", { "left/b.ts": ["left/a.ts"] }, "these import each other: left/a.ts,left/b.ts"],
    ["a cycle that is gone", { "base/word.ts": [] }, "these are no cycle: base/parameter.ts,base/word.ts"],
  ])("reports %s", (_, changes, problem) => expect(check(changes)).toEqual([problem]));

  it("reports a file that joins a listed cycle", () =>
    expect(check({ "base/word.ts": ["base/parameter.ts", "base/c.ts"], "base/c.ts": ["base/parameter.ts"] })).toContain(
      "these import each other: base/c.ts,base/parameter.ts,base/word.ts",
    ));

  it("reports a row without source", () =>
    expect(check({}, PAGE.replace("`types.ts`", "`types.ts`, `gone/`"))).toEqual(["gone/ has no source"]));
});
