/** A message can only point to what its reader has. The user's folder has no documentation, and neither do some packages. */
import { expect, it } from "vitest";
import { HELP_TOPICS } from "../../ui/help/topics.js";
import { projectFiles, read } from "./files.js";

const NOT_PRODUCT = /^(test|scripts|examples|docs|\.ci)\/|\/(generated|tests?)\/|_test\.go$/;
const SOURCE = /\.(tsx?|py|go|java|sh|zsh|fish|pl)$|^labs\/lessons\//;
const COMMENT_OR_IMPORT = /^\s*(\/\/|\/?\*|import ).*$/gm;
/** Such as `docs/volumes.md` and `languages/java/README.md`, unless it is part of a URL. */
const PAGE_PATH = /(?<![\w./:-])[\w./-]*(docs\/[\w/-]+|\/README)\.md/g;

const sources = projectFiles().filter((file) => SOURCE.test(file) && !NOT_PRODUCT.test(file));

function findInMessages(pattern: RegExp): string[] {
  return sources.flatMap((file) => {
    // In a lesson, `*` begins a list item or emphasis.
    const text = file.endsWith(".md") ? read(file) : read(file).replace(COMMENT_OR_IMPORT, "");
    return (text.match(pattern) ?? []).map((match) => `${file}: ${match}`);
  });
}

it("has no message that names a page by a relative path", () => {
  expect("(see docs/volumes.md), not https://example.com/docs/a.md".match(PAGE_PATH)).toEqual(["docs/volumes.md"]);
  expect(findInMessages(PAGE_PATH)).toEqual([]);
});

it("has help topics that name only each other, and no page", () => {
  const text = HELP_TOPICS.map((topic) => topic.text).join("\n");
  const named = new Set(text.match(/(?<=mockube help )[\w-]+/g));
  expect(HELP_TOPICS.map(({ name }) => name)).toEqual(expect.arrayContaining([...named]));
  expect(text).not.toMatch(/\]\(|\.md\b/);
});
