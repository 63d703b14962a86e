/** Renders the Markdown of labs. It builds elements and never HTML source, so no text can become markup. */
import { type ComponentChild, type ComponentChildren, createContext, h } from "preact";
import { useMemo } from "preact/hooks";
import { LessonImage } from "./image.js";
import { InlineCode } from "./inline-code.js";
import { type CodeUse, commandsInBlock, isReadyToRun, markedUse } from "./shell-block.js";
import { codeOf, imageFileOf, isWebUrl, type MarkdownNode, parseInlineMarkdown, parseMarkdown, urlOf } from "./tree.js";

interface MarkdownProps {
  readonly text: string;
  /** A symbol to show before the text. */
  readonly marker?: string;
  /** Adds buttons to a block of commands. `isInferred` is set if no marker has chosen the use. */
  readonly renderCodeButton?: (code: string, use: CodeUse, isInferred?: boolean) => ComponentChild;
}

/** Renders inline code. A lesson makes the names of its files links. */
export const InlineCodeRenderer = createContext((text: string) => <InlineCode text={text} />);

/** Renders a link or an image. An image on the web becomes a link, because the page loads nothing from the network. */
function renderReference(token: MarkdownNode["token"], content: readonly ComponentChildren[]): ComponentChildren {
  const file = imageFileOf(token);
  if (file) return <LessonImage key={file} name={file} description={token.content} />;
  if (!isWebUrl(urlOf(token))) return content;
  return (
    <a href={urlOf(token)} rel="noopener noreferrer" target="_blank">
      {content.length > 0 ? content : urlOf(token)}
    </a>
  );
}

function buttonFor(token: MarkdownNode["token"], render: MarkdownProps["renderCodeButton"]): ComponentChild {
  const use = markedUse(token.info);
  if (use) return use !== "none" && render?.(codeOf(token), use);
  const commands = token.block && commandsInBlock(token.info, codeOf(token));
  return commands && render?.(commands, isReadyToRun(token.info, commands) ? "run" : "paste", true);
}

function renderNode(
  { token, children }: MarkdownNode,
  renderCodeButton?: MarkdownProps["renderCodeButton"],
): ComponentChildren {
  const content = children.map((child) => renderNode(child, renderCodeButton));
  switch (token.type) {
    case "inline":
      return content;
    case "softbreak":
      return " ";
    case "code_inline":
      return (
        <>
          <InlineCodeRenderer.Consumer>{(render) => render(token.content)}</InlineCodeRenderer.Consumer>
          {buttonFor(token, renderCodeButton)}
        </>
      );
    case "fence":
    case "code_block":
      return <Code text={codeOf(token)}>{buttonFor(token, renderCodeButton)}</Code>;
    case "fold":
      return (
        <details class="folded-text">
          <summary>{content[0]}</summary>
          <div class="markdown">{content.slice(1)}</div>
        </details>
      );
    case "image":
    case "link_open":
      return renderReference(token, content);
    // Every heading becomes an h3, because the step's title is an h2.
    case "heading_open":
      return <h3>{content}</h3>;
    // In a list without blank lines between its items, markdown-it marks the paragraphs as hidden. They get no <p>.
    case "paragraph_open":
      return token.hidden ? content : <p>{content}</p>;
    case "table_open":
      return (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable with the keyboard
        <div class="table-scroller" tabIndex={0}>
          <table>{content}</table>
        </div>
      );
    default:
      return token.tag ? h(token.tag, Object.fromEntries(token.attrs ?? []), content) : token.content;
  }
}

export const renderInline = (text: string): ComponentChildren =>
  parseInlineMarkdown(text).map((node) => renderNode(node));

/**
 * Prefixes Markdown text with a marker symbol. If the text starts with a block other than a paragraph, the marker gets
 * its own line so that it does not break the block's syntax.
 */
function withMarker(text: string, marker: string): string {
  const startsWithParagraph = parseMarkdown(text)[0]?.token.type === "paragraph_open";
  return marker + (startsWithParagraph ? " " : "\n\n") + text;
}

export function Markdown({ text, marker, renderCodeButton }: MarkdownProps) {
  const blocks = useMemo(() => parseMarkdown(marker ? withMarker(text, marker) : text), [text, marker]);
  return <div class="markdown">{blocks.map((block) => renderNode(block, renderCodeButton))}</div>;
}

/** Matches a word that may be wider than the narrowest lesson pane. */
const LONG_WORD = /\S{25}/;

/** Renders a block of commands. It scrolls sideways if a word does not fit. */
export const Code = ({ text, children }: { readonly text: string; readonly children?: ComponentChild }) => (
  <div class="code">
    <pre tabIndex={LONG_WORD.test(text) ? 0 : undefined}>
      <InlineCode text={text} />
    </pre>
    {children}
  </div>
);
