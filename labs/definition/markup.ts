/**
 * Rewrites the markup that CommonMark without HTML would show as text, before a lab's text is split or sent. Comments are
 * removed, a marker such as `{{exec}}` moves from a block's closing fence to its opening one, and `<details>` becomes a
 * fenced block of the language `FOLD`. Pure.
 */
import { posix } from "node:path";
import { UserError } from "../../host/user-error.js";
import { BREAK_TAG, FOLD } from "../../ui/markdown/tree.js";

/** Each open block costs another pass over the rest of the text. */
const MAX_OPEN_BLOCKS = 100;
/** The start of a line that begins a step or one of its special sections. */
const NEXT_SECTION = /^(?:## |### (?:Missing:|Hint *$|Why *$))/m;
const FENCE_START = /^(?<opening>[ \t>]*(?:(?:[-*+]|\d+[.)]) +)?(?<fence>`{3,}(?!.*`)|~{3,}(?!~)).*)/;
const FENCE_REST = String.raw`(?:(?<code>\n(?:.*\n)*?[ \t>]*\k<fence>[\x60~]*)[ \t]*(?<marker>\{\{[\w ]*\}\})?[ \t]*(?=$|<!--|</details))?`;
/** A code span ends with its paragraph. */
const CODE_SPAN = /(?<!`)(?<ticks>`+)(?!`)(?:.|\n(?![ \t]*(?:$|[<#]|[-*] |```|~~~)))+?(?<!`)\k<ticks>(?!`)/;
const COMMENT = new RegExp(`<!--(?:[^]*?-->|[^]*?(?=${NEXT_SECTION.source})|[^]*)`);
/** Code and escapes come first, so that markup in them stays text. */
const MARKUP = new RegExp(
  [
    FENCE_START.source + FENCE_REST,
    CODE_SPAN.source,
    /\\./.source,
    `(?<comment>${COMMENT.source})`,
    /(?<tag><\/?details(?:\s[^<>]*)?>)/.source,
    String.raw`(?<spacer>^(?:[ \t]*${BREAK_TAG.source})+[ \t]*$)`,
    /(?<image>!\[[^[\]\n]*\]\()(?<file>[^\s:<)]+)(?=[\s)])/.source,
  ].join("|"),
  "gim",
);
const FOLD_BLOCK = new RegExp(`^(~+)${FOLD} (.*)\\n([^]*?)\\n\\1$`, "gm");

function dedent(text: string): string {
  const indents = text.match(/^[ \t]*(?=\S)/gm) ?? [];
  const width = indents.reduce((least, { length }) => Math.min(least, length), indents[0]?.length ?? 0);
  return text.replace(new RegExp(`^[ \\t]{0,${width}}`, "gm"), "");
}

/** Formats the content of a `<details>` element, with a fence that is longer than any inside it. */
function formatFold(content: string): string {
  const [element = "", summary = ""] = /^\s*<summary[^<>]*>(.*?)<\/summary>/is.exec(content) ?? [];
  const title = summary
    .replace(/<\/?(?:b|i|em|strong|code|span|h\d)\b[^<>]*>/gi, "")
    .replace(/\s+/g, " ")
    .trim();
  const fence = "~".repeat([...content.matchAll(/~+/g)].reduce((most, [{ length }]) => Math.max(most, length), 3) + 1);
  const body = dedent(content.slice(element.length))
    .replace(/^\s*(?:<\/?br ?\/?>)?\n|^\s*<p>|<\/p>\s*$/gi, "")
    .trimEnd();
  return `\n\n${fence}${FOLD} ${title || "…"}\n${body}\n${fence}\n\n`;
}

/** Rewrites a match of `MARKUP` that is not a `details` tag. */
function rewrite(
  { 0: source, groups = {} }: RegExpMatchArray,
  folder: string,
  warn: (problem: string) => void,
): string {
  const { opening, code, marker, comment, spacer, image, file } = groups;
  if (opening && !code) warn("a code block is not closed");
  if (comment && !comment.endsWith("-->")) warn("a comment is not closed, and hides the rest of its section");
  if (comment || spacer) return comment?.endsWith("\n") ? "\n" : "";
  if (image && folder !== ".") return image + posix.join(encodeURI(folder), file);
  return marker ? `${opening} ${marker}${code}` : source;
}

/**
 * Rewrites a file's markup, and adds its problems to `warnings`. `includedAs` is the path of an included file. Throws a
 * UserError if too many blocks are open.
 */
export function normalizeMarkup(source: string, warnings: string[], includedAs?: string): string {
  const text = source.replace(/\r\n?/g, "\n");
  /** The text before each `details` element that is open. */
  const outer: string[] = [];
  let current = "";
  let position = 0;
  for (const match of text.matchAll(MARKUP)) {
    const warn = (problem: string): void => {
      warnings.push(
        `${includedAs ? `${includedAs}, ` : ""}line ${text.slice(0, match.index).split("\n").length}: ${problem}`,
      );
    };
    current += text.slice(position, match.index);
    position = match.index + match[0].length;
    const tag = match.groups?.tag;
    if (!tag) current += rewrite(match, posix.dirname(includedAs ?? ""), warn);
    else if (!tag.startsWith("</")) {
      outer.push(current);
      current = "";
    } else if (outer.length > 0) current = outer.pop() + formatFold(current);
    if (outer.length + warnings.length > MAX_OPEN_BLOCKS)
      throw new UserError(`more than ${MAX_OPEN_BLOCKS} blocks are not closed (code, comments or <details>)`);
  }
  // An element that is not closed ends with its file, or with its section of the lab's own text.
  return outer.reduceRight((rest, before) => {
    const end = (includedAs ? undefined : NEXT_SECTION.exec(rest)?.index) ?? rest.length;
    return before + formatFold(rest.slice(0, end)) + rest.slice(end);
  }, current + text.slice(position));
}

/** Returns the summary and the content of each outermost fold, as the text of a hint. */
export const foldsIn = (text: string): string[] =>
  [...text.matchAll(FOLD_BLOCK)].map(([, , summary, body]) => `### ${summary}\n\n${body}`);

export const replaceFolds = (text: string, replace: (summary: string) => string): string =>
  text.replace(FOLD_BLOCK, (_block, _fence, summary: string) => replace(summary)).trimEnd();
