/** Formats Markdown for a terminal: headings stand out, and commands can be copied. */
import { codeOf, type MarkdownNode, parseMarkdown, urlOf } from "../../ui/markdown/tree.js";
import { displayWidth, wrap } from "./wrap.js";

/**
 * Temporarily replaces literal backticks until a line has been wrapped. Otherwise `wrap` would mistake them for the
 * delimiters of a code span.
 */
const LITERAL_BACKTICK = "\0";

/** Marks where strong emphasis begins and ends, until a line has been wrapped. */
const STRONG = "\x01";

/** How a terminal shows text. */
export interface TextStyle {
  /** The column at which prose is wrapped. Code is never wrapped. */
  readonly width: number;
  readonly bold: (text: string) => string;
  /** Marks strong emphasis. Without this function, it is plain text. */
  readonly strong?: (text: string) => string;
  /** Marks a line of a code block. It must add nothing that a user would copy. */
  readonly code: (text: string) => string;
  /** Marks a code span, which comes without its backticks. Without this function, the backticks stay. */
  readonly codeSpan?: (text: string) => string;
}

/** Returns a node's text. Code spans and weak emphasis keep their Markdown delimiters. */
function inlineText({ token, children }: MarkdownNode): string {
  const literal = token.content.replaceAll("`", LITERAL_BACKTICK).replaceAll("\t", " ");
  const text = children.length > 0 ? children.map(inlineText).join("") : literal;
  switch (token.type) {
    case "code_inline":
      return `\`${text}\``;
    case "softbreak":
    case "hardbreak":
      return "\n";
    case "image":
    case "link_open":
      return text === urlOf(token) ? text : `${text} (${urlOf(token)})`;
    case "strong_open":
      return STRONG + text.replaceAll(STRONG, "") + STRONG;
    case "em_open":
    case "s_open":
      return token.markup + text + token.markup;
    default:
      return text;
  }
}

const widthOf = (text: string): number => displayWidth(text.replaceAll(STRONG, ""));
const widthWithBackticks = (text: string): number => widthOf(text.replaceAll("`", " "));

/** Styles each line by itself, because a line may get a prefix. */
function highlightStrong(lines: readonly string[], { strong = String }: TextStyle): string[] {
  let isStrong = false;
  return lines.map((line) =>
    line
      .split(STRONG)
      .map((part, i) => {
        if (i > 0) isStrong = !isStrong;
        return isStrong && part ? strong(part) : part;
      })
      .join(""),
  );
}

const highlightCode = (line: string, { codeSpan }: TextStyle): string =>
  line.replace(/`([^`]+)`/g, (span, code) => codeSpan?.(code) ?? span).replaceAll(LITERAL_BACKTICK, "`");

/** Formats a block of code so that it can be copied. */
export function codeBlockLines(code: string, style: TextStyle): readonly string[] {
  const lines = code.replaceAll("\t", "    ").split("\n");
  // Indenting would change the meaning of a here-document or of YAML.
  const isIndentSensitive = lines.some((line) => line.startsWith(" ") || line.includes("<<"));
  return lines.map((line) => (isIndentSensitive ? "" : "    ") + style.code(line));
}

function tableLines(table: MarkdownNode, style: TextStyle): string[] {
  const rows = table.children.flatMap((section) => section.children).map((row) => row.children.map(inlineText));
  const widths = rows[0].map((_, column) => Math.max(...rows.map((cells) => widthOf(cells[column]))));
  const pad = (cell: string, column: number): string => cell + " ".repeat(widths[column] - widthOf(cell));
  const lines = rows.map((cells) => highlightCode(cells.map(pad).join("  ").trimEnd(), style));
  const [heading, ...body] = highlightStrong(lines, style);
  return [style.bold(heading), ...body];
}

interface RenderedLine {
  readonly text: string;
  /**
   * Whether the line is part of a code block. Such lines get no list indentation or `>` prefix, because users would
   * copy those along with the code.
   */
  readonly isCode?: boolean;
}

/**
 * Renders the content of a list item or a quote, with `marker` before its first line and `indent` before the others.
 */
function renderNested({ children }: MarkdownNode, marker: string, indent: string, style: TextStyle): RenderedLine[] {
  const lines = renderBlocks(children, { ...style, width: style.width - indent.length });
  // Code gets no prefix, so the marker needs a line of its own.
  if (lines[0]?.isCode) lines.unshift({ text: "" });
  return lines.map((line, i) => {
    const prefix = i === 0 ? marker : indent;
    return line.isCode ? line : { text: (prefix + line.text).trimEnd() };
  });
}

function renderBlock(node: MarkdownNode, style: TextStyle): RenderedLine[] {
  const { token, children } = node;
  switch (token.type) {
    case "fence":
    case "code_block":
      return codeBlockLines(codeOf(token), style).map((text) => ({ text, isCode: true }));
    case "bullet_list_open":
      return children.flatMap((item) => renderNested(item, "- ", "  ", style));
    case "ordered_list_open":
      return children.flatMap((item, i) => {
        const marker = `${Number(token.attrGet("start") ?? 1) + i}. `;
        return renderNested(item, marker, " ".repeat(marker.length), style);
      });
    case "fold":
      return renderBlocks(children, style);
    case "blockquote_open":
      return renderNested(node, "> ", "> ", style);
    case "table_open":
      return tableLines(node, style).map((text) => ({ text }));
    case "hr":
      return [{ text: "---" }];
    default: {
      const lines = inlineText(node)
        .split("\n")
        .flatMap((line) => wrap(line, style.width, style.codeSpan ? widthOf : widthWithBackticks))
        .map((line) => highlightCode(line, style));
      return highlightStrong(lines, style).map((line) => ({
        text: token.type === "heading_open" ? style.bold(line) : line,
      }));
    }
  }
}

/**
 * Returns the number of the source line after a block. For a list, uses its last item, because the list's own range
 * includes trailing blank lines.
 */
function endLineOf({ token, children }: MarkdownNode): number {
  const lastChild = children.at(-1);
  if (lastChild && token.type.includes("list")) return endLineOf(lastChild);
  const [, endLine = 0] = token.map ?? [];
  return endLine;
}

/** Renders blocks, with a blank line between those that have one in the source. */
function renderBlocks(blocks: readonly MarkdownNode[], style: TextStyle): RenderedLine[] {
  return blocks.flatMap((block, i) => {
    const startLine = block.token.map?.[0] ?? 0;
    const gap = i > 0 && startLine > endLineOf(blocks[i - 1]) ? [{ text: "" }] : [];
    return [...gap, ...renderBlock(block, style)];
  });
}

export const markdownLines = (markdown: string, style: TextStyle): readonly string[] =>
  renderBlocks(parseMarkdown(markdown), style).map(({ text }) => text);

/** For text that names commands in its sentences, on a terminal without colours. Backticks show where a command ends. */
export const plainStyle = (width: number): TextStyle => ({
  width,
  bold: (text) => `# ${text}`,
  code: (text) => text,
});
