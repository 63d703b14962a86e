/** Parses the Markdown of labs, which is CommonMark with tables, for the page and the terminal. */
import markdownIt, { type Env, type Token } from "markdown-it";

export interface MarkdownNode {
  /** The markdown-it token. For an element with children, this is the opening token. */
  readonly token: Token;
  readonly children: MarkdownNode[];
}

const parser = markdownIt({ html: false });
// Only http, https and mailto URLs become links. Relative URLs do not, because the page's URL fragment holds the
// learner's token. They can name an image in the lab's folder.
export const isWebUrl = (url: string): boolean => /^(?:https?:\/\/|mailto:)/i.test(url);
parser.validateLink = (url) => isWebUrl(url) || /^[^:]+\.(?:png|jpe?g|gif|webp|svg)$/i.test(url);

/** The language of a fenced block that stands for `<details>`. Its summary follows, and its content is Markdown. */
export const FOLD = "mockube-fold";

/** The HTML tags that become breaks. Browsers read `</br>` as `<br>`. */
export const BREAK_TAG = /<\/?(?:br|p) ?\/?>/;
const MARKER = new RegExp(String.raw`^(?:\{\{(?:(?:exec|execute|copy)\b[\w ]*)?\}\}|${BREAK_TAG.source})`, "i");

// Moves a marker such as `{{exec}}` into the `info` of the code span before it, and makes a `BREAK_TAG` a line break.
parser.inline.ruler.push("markers", (state, isSilent) => {
  const [source] = MARKER.exec(state.src.slice(state.pos, state.posMax)) ?? [];
  if (!source || isSilent) return false;
  const previous = state.tokens.at(-1);
  if (source.startsWith("<")) {
    const isAtEdge = state.pos === 0 || state.pos + source.length === state.src.length;
    // A paragraph has its own space around it.
    if (!isAtEdge || /br/i.test(source)) state.push("hardbreak", "br", 0);
  } else if (previous?.type === "code_inline" && !state.pending) previous.info = source;
  else return false;
  state.pos += source.length;
  return true;
});

/** A fold gets the type `fold`, and its first child is its summary. */
function toNode(token: Token, env: Env): MarkdownNode {
  if (token.type !== "fence" || !token.info.startsWith(FOLD))
    return { token, children: toTree(token.children ?? [], env) };
  token.type = "fold";
  return {
    token,
    children: [...parseInlineMarkdown(token.info.slice(FOLD.length).trim()), ...parseMarkdown(token.content, env)],
  };
}

/** Nests markdown-it's flat list of opening and closing tokens. */
function toTree(tokens: readonly Token[], env: Env = {}): MarkdownNode[] {
  const roots: MarkdownNode[] = [];
  const ancestors: MarkdownNode[] = [];
  for (const token of tokens) {
    // `nesting` is 1 for an opening token, -1 for a closing token, and 0 for any other.
    if (token.nesting < 0) {
      ancestors.pop();
      continue;
    }
    const node = toNode(token, env);
    const siblings = ancestors.at(-1)?.children ?? roots;
    siblings.push(node);
    if (token.nesting > 0) ancestors.push(node);
  }
  return roots;
}

/** Parses a document. Its link reference definitions are added to `env`. */
export const parseMarkdown = (text: string, env: Env = {}): MarkdownNode[] => toTree(parser.parse(text, env), env);

export const parseInlineMarkdown = (text: string): MarkdownNode[] => toTree(parser.parseInline(text, {}));

/** Returns the text of a code block, without its final line break. */
export const codeOf = ({ content }: Token): string => content.replace(/\n$/, "");

/** Returns the URL of a link or an image. */
export const urlOf = (token: Token): string => String(token.attrGet("href") ?? token.attrGet("src"));

/** Returns the file that a token shows, if it is an image that is not on the web. */
export const imageFileOf = (token: Token): string | undefined =>
  token.type === "image" && !isWebUrl(urlOf(token)) ? parser.normalizeLinkText(urlOf(token)) : undefined;
