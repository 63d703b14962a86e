import { describe, expect, it } from "vitest";
import { foldsIn } from "../../../labs/definition/markup.js";
import { parseLabTexts } from "../../../labs/definition/texts.js";
import { markedUse } from "../../../ui/markdown/shell-block.js";
import { parseMarkdown } from "../../../ui/markdown/tree.js";

function firstStep(text: string, options?: Parameters<typeof parseLabTexts>[1]) {
  const { steps } = parseLabTexts(`# Lab\n## One\n${text}\n### Missing: done\nNo.\n## Two\nNext.\n`, options);
  expect([steps[0].failureMessages.get("done"), steps[1].text]).toEqual(["No.", "Next."]);
  return steps[0];
}

describe("a lab's text", () => {
  it.each([
    "Do it. <!-- SECRET -->",
    "<!--\r\n## SECRET\r\n\r\n```\r\n-->",
    "A stray ` tick\n<!-- `SECRET` -->",
    "A stray ` tick <!-- SECRET -->",
    "```\ncode\n```{{exec}}\n<!-- SECRET -->\n```\nmore\n```",
    "<details><!-- SECRET --></details>",
    "<!-- SECRET, not closed",
  ])("drops the comment in %j", (text) => expect(JSON.stringify(firstStep(text))).not.toContain("SECRET"));

  it.each(["`<!-- a -->` and `<details>`", "```html\n<!-- a -->\n<details>\n```", "- ```\n  <!-- a -->\n  ```"])(
    "keeps the code in %j",
    (text) => expect(firstStep(text).text).toBe(text),
  );

  it.each([
    "<details><summary>Tip</summary>SECRET</details>",
    "<DETAILS open>\n  <summary><b>Tip</b></summary>\n\n## SECRET\n</DETAILS>",
    "<details><details>a</details>SECRET</details>",
    "1. Item\n   <details>\n\n   ~~~~\n   </details>\n   ~~~~\n   SECRET\n   </details>",
    "<details>\nSECRET, not closed",
  ])("folds %j in a lesson, and makes it a hint in an exam", (text) => {
    const lesson = firstStep(text);
    expect(parseMarkdown(lesson.text).at(-1)?.token.type).toBe("fold");
    const exam = firstStep(text, { isExam: true });
    expect(exam.text).not.toContain("SECRET");
    expect([exam.hints, foldsIn(lesson.text)]).toEqual(Array(2).fill([expect.stringContaining("SECRET")]));
  });
  it("moves a fold of an exam's introduction to its first task", () => {
    const { intro, steps } = parseLabTexts("# A\nHello.\n<details>SECRET</details>\n## One", { isExam: true });
    expect([intro, steps[0].hints.length]).toEqual(["Hello.", 1]);
  });
  it.each([
    ["{{exec}}", "run"],
    ["{{exec interrupt}}", "run"],
    ["{{copy}}", "copy"],
    ["{{}}", "none"],
  ])("reads %s after inline and fenced code", (marker, use) => {
    const [paragraph, fence] = parseMarkdown(firstStep(`\`ls\`${marker}\n\`\`\`plain\nls\n\`\`\`${marker}`).text);
    const nodes = [...paragraph.children[0].children, fence];
    expect(nodes.map(({ token }) => [token.content.trim(), markedUse(token.info)])).toEqual(Array(2).fill(["ls", use]));
  });
  it.each([
    ["a</br>b<BR/>c", "a⏎b⏎c"],
    ["<p>a</p><p>b</p>", "a⏎⏎b"],
    ["</br>\n<p>\na\n</p>", "a"],
    ["<pre>a</pre> <pod> `<p>`", "<pre>a</pre> <pod> <p>"],
  ])("makes breaks of <br> and <p> only: %j", (text, shown) => {
    const nodes = parseMarkdown(firstStep(text).text).flatMap(({ children: [inline] }) => inline.children);
    expect(nodes.map(({ token }) => (token.type === "hardbreak" ? "⏎" : token.content)).join("")).toBe(shown);
  });
  it("includes a file with its own headings and images", () => {
    const include = () => "## Part<!-- a -->\n![map](../map.png)\n";
    expect(firstStep("{{include a/b/text.md}}", { include }).text).toBe("## Part\n![map](a/map.png)");
  });
});
