/**
 * Rewrites the links in an HTML page. Sources: apimachinery pkg/util/proxy rewriteHTML; x/net/html token.go, whose
 * output of tags this reproduces.
 */

/** The attributes that contain URLs. Source: atomsToAttrs. */
const URL_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  a: ["href"],
  applet: ["codebase"],
  area: ["href"],
  audio: ["src"],
  base: ["href"],
  blockquote: ["cite"],
  body: ["background"],
  button: ["formaction"],
  command: ["icon"],
  del: ["cite"],
  embed: ["src"],
  form: ["action"],
  frame: ["longdesc", "src"],
  head: ["profile"],
  html: ["manifest"],
  iframe: ["longdesc", "src"],
  img: ["longdesc", "src", "usemap"],
  input: ["src", "usemap", "formaction"],
  ins: ["cite"],
  link: ["href"],
  object: ["classid", "codebase", "data", "usemap"],
  q: ["cite"],
  script: ["src"],
  source: ["src"],
  video: ["poster", "src"],
};

/** Elements whose content is always text. */
const RAW_TEXT_ELEMENTS = new Set([
  "iframe",
  "noembed",
  "noframes",
  "noscript",
  "script",
  "style",
  "textarea",
  "title",
  "xmp",
]);

const SPACE = " \\n\\r\\t\\f";

interface HtmlTag {
  readonly name: string;
  readonly attributes: readonly (readonly [name: string, value: string])[];
  readonly isSelfClosing: boolean;
  /** The offset just past the tag's closing `>`. */
  readonly end: number;
}

const lowercaseAscii = (text: string): string => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());

function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

const TAG_NAME = new RegExp(`[^${SPACE}/>]*`, "y");
const ATTRIBUTE_NAME = `[^${SPACE}/>][^${SPACE}/>=]*`;
/** An unclosed quote takes the rest of the text, which leaves the tag without an end. */
const ATTRIBUTE_VALUE = `"([^"]*)"?|'([^']*)'?|([^${SPACE}>]*)`;
/** Matches a tag's next attribute, or its end. */
const TAG_PART = new RegExp(
  `[${SPACE}/]*(?:>|(${ATTRIBUTE_NAME})(?:[${SPACE}]*=[${SPACE}]*(?:${ATTRIBUTE_VALUE}))?)`,
  "y",
);

/** Parses the tag whose name begins at `start`. Returns undefined if the tag is unterminated. */
function parseTag(text: string, start: number): HtmlTag | undefined {
  const name = lowercaseAscii(matchAt(TAG_NAME, text, start)?.[0] ?? "");
  const attributes: [name: string, value: string][] = [];
  for (let part = matchAt(TAG_PART, text, start + name.length); part; part = TAG_PART.exec(text)) {
    const [whole, key, doubleQuoted, singleQuoted, unquoted] = part;
    if (key === undefined) return { name, attributes, isSelfClosing: whole.endsWith("/>"), end: TAG_PART.lastIndex };
    attributes.push([lowercaseAscii(key), doubleQuoted ?? singleQuoted ?? unquoted ?? ""]);
  }
  return undefined;
}

const NAMED_ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
/** Matches `&#65;`, `&#x41;` or `&name;`, capturing the number or the name. */
const ENTITY = /&(?:#(\d{1,7}|[xX][0-9a-fA-F]{1,6});?|([A-Za-z][A-Za-z0-9]*);)/g;
const ESCAPES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "'": "&#39;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&#34;",
  "\r": "&#13;",
};

const decodeCharacterReference = (digits: string): string => {
  const code = /^x/i.test(digits) ? Number.parseInt(digits.slice(1), 16) : Number(digits);
  // NUL, surrogates and values beyond Unicode become the replacement character.
  return code === 0 || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff) ? "\ufffd" : String.fromCodePoint(code);
};

const escapeHtml = (text: string): string => text.replace(/[&'<>"\r]/g, (token) => ESCAPES[token] ?? token);

/** A piece of an attribute value: decoded text, or a named entity that was left as it is. */
interface AttributeValuePart {
  readonly text: string;
  readonly isUnknownEntity?: boolean;
}

function decodeNamedEntity(name: string): AttributeValuePart {
  return Object.hasOwn(NAMED_ENTITIES, name)
    ? { text: NAMED_ENTITIES[name] }
    : { text: `&${name};`, isUnknownEntity: true };
}

function decodeEntities(value: string): AttributeValuePart[] {
  const parts: AttributeValuePart[] = [];
  let position = 0;
  for (let match = matchAt(ENTITY, value, 0); match; match = matchAt(ENTITY, value, position)) {
    const [entity, digits, name] = match;
    parts.push({ text: value.slice(position, match.index) });
    parts.push(digits ? { text: decodeCharacterReference(digits) } : decodeNamedEntity(name));
    position = match.index + entity.length;
  }
  parts.push({ text: value.slice(position) });
  return parts;
}

/**
 * Rewrites and escapes an attribute value as upstream does. Unlike upstream, it leaves named entities such as `&copy;`
 * undecoded.
 */
function formatAttributeValue(value: string, rewrite: ((url: string) => string) | undefined): string {
  const parts = decodeEntities(value.replace(/\r\n?/g, "\n"));
  // With an unknown entity, the URL is not rewritten, and the entity itself is not escaped.
  if (parts.some((part) => part.isUnknownEntity))
    return parts.map((part) => (part.isUnknownEntity ? part.text : escapeHtml(part.text))).join("");
  const text = parts.map((part) => part.text).join("");
  return escapeHtml(rewrite ? rewrite(text) : text);
}

function formatTag({ name, attributes, isSelfClosing }: HtmlTag, rewrite: (url: string) => string): string {
  const links = Object.hasOwn(URL_ATTRIBUTES, name) ? URL_ATTRIBUTES[name] : undefined;
  const serializedAttributes = attributes.map(
    ([key, value]) => ` ${key}="${formatAttributeValue(value, links?.includes(key) ? rewrite : undefined)}"`,
  );
  return `<${name}${serializedAttributes.join("")}${isSelfClosing ? "/" : ""}>`;
}

/** Matches a comment delimiter, the beginning of a script's start or end tag, or a `<` that starts no tag. */
const SCRIPT_TOKEN = new RegExp(`<!--|-->|<(/?)script[${SPACE}/>]|<(?![/A-Za-z])`, "gi");

/** The state inside a script: "comment" is after `<!--`, and "nested" is after a `<script>` inside such a comment. */
type HtmlScriptState = "plain" | "comment" | "nested";

function nextScriptState(state: HtmlScriptState, token: string): HtmlScriptState | "ended" {
  if (token === "<!--") return state === "plain" ? "comment" : state;
  if (token === "-->") return "plain";
  if (token.startsWith("</")) return state === "nested" ? "comment" : "ended";
  // The token is a lone `<` or a script's start tag. Both matter only in a comment.
  if (state !== "comment") return state;
  return token === "<" ? "plain" : "nested";
}

/** Finds a script's end tag, skipping nested script tags inside HTML comments. Source: Tokenizer.readScript. */
function findScriptEnd(text: string, start: number): number {
  let state: HtmlScriptState = "plain";
  SCRIPT_TOKEN.lastIndex = start;
  for (let token = SCRIPT_TOKEN.exec(text); token; token = SCRIPT_TOKEN.exec(text)) {
    const next = nextScriptState(state, token[0]);
    if (next === "ended") return token.index;
    state = next;
    // Rescan the dashes, which may also start the closing `-->`.
    if (token[0] === "<!--") SCRIPT_TOKEN.lastIndex -= "--".length;
  }
  return text.length;
}

/**
 * Returns the offset at which markup resumes after a start tag that ends at `start`. For a raw text element, such as
 * `<style>`, that is its end tag, or the end of the text if there is none.
 */
function skipRawText(text: string, name: string, start: number): number {
  if (name === "plaintext") return text.length;
  if (!RAW_TEXT_ELEMENTS.has(name)) return start;
  if (name === "script") return findScriptEnd(text, start);
  const end = new RegExp(`</${name}[${SPACE}/>]`, "gi");
  return matchAt(end, text, start)?.index ?? text.length;
}

const MARKUP = /<[A-Za-z/!?]/g;
const COMMENT_END = /--!?>/g;

/** Finds the end of text that begins with `<!`, `<?` or `</` and is not a tag. */
function findCommentEnd(text: string, start: number): number {
  if (text.startsWith("<!--", start)) {
    const emptyComment = ["<!-->", "<!--->"].find((comment) => text.startsWith(comment, start));
    if (emptyComment) return start + emptyComment.length;
    const end = matchAt(COMMENT_END, text, start + "<!--".length);
    return end ? end.index + end[0].length : text.length;
  }
  const end = text.indexOf(">", start + 2);
  return end < 0 ? text.length : end + 1;
}

const isLetter = (char = ""): boolean => /[A-Za-z]/.test(char);

/**
 * Rewrites the tag or comment at `start`, and returns the offset after it. Only start tags change. Returns undefined
 * for an unterminated tag.
 */
function rewriteMarkup(
  text: string,
  start: number,
  rewrite: (url: string) => string,
): { output: string; end: number } | undefined {
  const isEndTag = text.startsWith("</", start);
  const nameStart = start + (isEndTag ? "</".length : "<".length);
  if (!isLetter(text[nameStart])) {
    const end = findCommentEnd(text, start);
    return { output: text.slice(start, end), end };
  }

  const tag = parseTag(text, nameStart);
  if (!tag) return undefined;
  if (isEndTag) return { output: text.slice(start, tag.end), end: tag.end };
  const end = skipRawText(text, tag.name, tag.end);
  return { output: formatTag(tag, rewrite) + text.slice(tag.end, end), end };
}

/** Rewrites a page's links. As upstream, an unterminated tag is dropped. */
export function rewritePage(text: string, rewrite: (url: string) => string): string {
  const result: string[] = [];
  let position = 0;
  for (let match = matchAt(MARKUP, text, 0); match; match = matchAt(MARKUP, text, position)) {
    result.push(text.slice(position, match.index));
    const markup = rewriteMarkup(text, match.index, rewrite);
    if (!markup) return result.join("");
    result.push(markup.output);
    position = markup.end;
  }
  result.push(text.slice(position));
  return result.join("");
}
