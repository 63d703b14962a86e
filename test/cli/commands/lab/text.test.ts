import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { renderMarkdown } from "../../../../cli/output/markdown.js";
import { sanitizeLine } from "../../../../cli/output/print.js";
import { wrap } from "../../../../labs/text/wrap.js";

describe("lab text in a terminal", () => {
  it.each([
    ["one two three", 7, ["one two", "three"]],
    ["run `kubectl get pods` now, then look", 18, ["run", "`kubectl get pods`", "now, then look"]],
    ["파드가 준비될 때까지", 14, ["파드가 준비될", "때까지"]],
    ["https://example.com/a/long/path", 10, ["https://example.com/a/long/path"]],
    ["", 10, [""]],
  ])("wraps '%s' at %d columns", (line, width, lines) => expect(wrap(line, width)).toEqual(lines));
  it.each([
    ["a command", "Type `ls`:\n```sh\nls\n```", ["Type ls:", "    ls"]],
    ["a here-document", "```sh\ncat <<END\na\nEND\n```\n```sh\nls\n```", ["cat <<END", "a", "END", "    ls"]],
    [
      "a here-document in a list",
      "3. Run:\n   ~~~sh\n   cat <<END\n   END\n   ~~~\n4. a\n   - b\n     c\n\nd",
      ["3. Run:", "cat <<END", "END", "4. a", "   - b", "     c", "", "d"],
    ],
    ["a quoted link", "> **See** [docs](https://kubernetes.io/)", ["> See docs (https://kubernetes.io/)"]],
    ["a table", "| a | b |\n|-|-|\n| `long` | ``x`y`` |", ["a     b", "long  x`y"]],
    ["a YAML block", "```yaml\nspec:\n  a: 1\n```", ["spec:", "  a: 1"]],
  ])("renders %s so that it can be copied", (_name, markdown, lines) => {
    expect(renderMarkdown(markdown).map((line) => stripVTControlCharacters(sanitizeLine(line)))).toEqual(lines);
  });
});
