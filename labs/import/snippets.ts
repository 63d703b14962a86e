/** Finds the commands in a scenario's Markdown, with their line numbers, which its parsed form has lost. Pure. */
import { markedUse } from "../../ui/markdown/shell-block.js";

export interface Snippet {
  /** The number of the code's first line in its file. */
  readonly line: number;
  readonly code: string;
  /** Set for code that learners only read or copy, which may hold output or placeholders. */
  readonly isSample?: boolean;
}

const FENCE = /^([ \t>]*)(`{3,}|~{3,})([^`]*)$/;
const INLINE_CODE = /`([^`]+)`+(\{\{exec)?/g;

/** A single word without `{{exec}}` only names something, unless it is a path or a URL. */
const inlineSnippets = (text: string, line: number): Snippet[] =>
  [...text.matchAll(INLINE_CODE)].flatMap(([, code, exec]) =>
    exec || /^\/|^https?:| /.test(code) ? { line, code, isSample: !exec } : [],
  );

export function* snippetsIn(markdown: string): Generator<Snippet> {
  const lines = markdown.split("\n");
  let open: { index: number; indent: number; fence: string; language: string } | undefined;
  for (const [index, text] of lines.entries()) {
    const [, prefix = "", fence = "", info = ""] = FENCE.exec(text) ?? [];
    if (open && fence.startsWith(open.fence)) {
      const indent = new RegExp(`^[ \\t>]{0,${open.indent}}(?:\\$ )?`, "gm");
      const code = lines
        .slice(open.index + 1, index)
        .join("\n")
        .replace(indent, "");
      const isSample = markedUse(info) !== "run";
      if (!isSample || /^(?:|plain|sh|bash|shell|console)$/.test(open.language))
        yield { line: open.index + 2, code, isSample };
      open = undefined;
    } else if (fence) {
      open ??= { index, indent: prefix.length, fence, language: info.trim() };
    } else if (!open) {
      yield* inlineSnippets(text, index + 1);
    }
  }
}
