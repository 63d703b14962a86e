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
const TAG_NAME = new RegExp(`[^${SPACE}/>]*`, "y");
/** An attribute name, which may begin with an equals sign. */
const ATTRIBUTE_NAME = new RegExp(`=?[^=${SPACE}/>]*`, "y");
const UNQUOTED_VALUE = new RegExp(`[^${SPACE}>]*`, "y");
const SPACES = new RegExp(`[${SPACE}]*`, "y");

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

/** Returns the offset after the pattern's match at `offset`. The match may be empty. */
const skip = (pattern: RegExp, text: string, offset: number): number =>
  offset + (matchAt(pattern, text, offset)?.[0].length ?? 0);

/** The position of an attribute's value, without its quotes. `to` is exclusive. */
interface ValueSpan {
  readonly from: number;
  readonly to: number;
  /** The offset of the next attribute. */
  readonly end: number;
}

/** Finds the value of the attribute whose name ends at `start`. Returns undefined for an unclosed quote. */
function findAttributeValue(text: string, start: number): ValueSpan | undefined {
  const offset = skip(SPACES, text, start);
  const emptyValue = { from: start, to: start };
  if (text[offset] === "/") return { ...emptyValue, end: offset + 1 };
  if (text[offset] !== "=") return { ...emptyValue, end: offset };
  const from = skip(SPACES, text, offset + 1);
  const token = text[from];
  if (token === '"' || token === "'") {
    const to = text.indexOf(token, from + 1);
    return to < 0 ? undefined : { from: from + 1, to, end: to + 1 };
  }
  const to = skip(UNQUOTED_VALUE, text, from);
  return to === from ? { ...emptyValue, end: to } : { from, to, end: to };
}

/** Parses the tag whose name begins at `start`. Returns undefined if the tag is unterminated. */
function parseTag(text: string, start: number): HtmlTag | undefined {
  const nameEnd = skip(TAG_NAME, text, start);
  const attributes: [string, string][] = [];
  let lastValueEnd = -1;
  let offset = skip(SPACES, text, nameEnd);
  while (text[offset] !== ">") {
    const keyEnd = skip(ATTRIBUTE_NAME, text, offset);
    const value = findAttributeValue(text, keyEnd);
    if (!value || value.end >= text.length) return undefined;
    if (keyEnd > offset) {
      attributes.push([lowercaseAscii(text.slice(offset, keyEnd)), text.slice(value.from, value.to)]);
      lastValueEnd = value.to;
    }
    offset = skip(SPACES, text, value.end);
  }
  // A final slash does not close the tag if it belongs to an unquoted value, as in `<a href=x/>`.
  return {
    name: lowercaseAscii(text.slice(start, nameEnd)),
    attributes,
    isSelfClosing: text[offset - 1] === "/" && lastValueEnd !== offset,
    end: offset + 1,
  };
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

/**
 * Rewrites and escapes an attribute value as upstream does. Unlike upstream, it leaves named entities such as `&copy;`
 * undecoded.
 */
function formatAttributeValue(value: string, rewrite: ((url: string) => string) | undefined): string {
  const input = value.replace(/\r\n?/g, "\n");
  let areEntitiesKnown = true;
  // The split yields triples: literal text, a numeric reference, and an entity name.
  const parts = input.split(ENTITY).map((part, i) => {
    if (i % 3 === 0 || part === undefined) return part ?? "";
    if (i % 3 === 1) return decodeCharacterReference(part);
    const entity = Object.hasOwn(NAMED_ENTITIES, part) ? NAMED_ENTITIES[part] : undefined;
    areEntitiesKnown &&= entity !== undefined;
    return entity ?? `&${part};`;
  });
  const escapeHtml = (text: string): string => text.replace(/[&'<>"\r]/g, (token) => ESCAPES[token] ?? token);
  // With an unknown entity, the URL is not rewritten, and the entity itself is not escaped.
  if (!areEntitiesKnown) {
    // Known entities have been decoded to a single character.
    const isUnknownEntity = (part: string, i: number): boolean => i % 3 === 2 && part.length > 1;
    return parts.map((part, i) => (isUnknownEntity(part, i) ? part : escapeHtml(part))).join("");
  }
  const text = parts.join("");
  return escapeHtml(rewrite ? rewrite(text) : text);
}

function formatTag({ name, attributes, isSelfClosing }: HtmlTag, rewrite: (url: string) => string): string {
  const links = Object.hasOwn(URL_ATTRIBUTES, name) ? URL_ATTRIBUTES[name] : undefined;
  const serializedAttributes = attributes.map(
    ([key, value]) => ` ${key}="${formatAttributeValue(value, links?.includes(key) ? rewrite : undefined)}"`,
  );
  return `<${name}${serializedAttributes.join("")}${isSelfClosing ? "/" : ""}>`;
}

const SCRIPT_TOKEN = new RegExp(`<!--|-->|<(/?)script[${SPACE}/>]|<(?![/A-Za-z])`, "gi");

/** Finds a script's end tag, skipping nested script tags inside HTML comments. Source: Tokenizer.readScript. */
function findScriptEnd(text: string, start: number): number {
  // "comment" is after `<!--`, and "nested" is after a `<script>` inside such a comment.
  let state: "plain" | "comment" | "nested" = "plain";
  SCRIPT_TOKEN.lastIndex = start;
  for (let token = SCRIPT_TOKEN.exec(text); token; token = SCRIPT_TOKEN.exec(text)) {
    const [found, slash] = token;
    if (found === "<!--") {
      if (state === "plain") state = "comment";
      // rescan the dashes, which may also start the closing `-->`
      SCRIPT_TOKEN.lastIndex -= 2;
    } else if (found === "-->") state = "plain";
    else if (slash === "/") {
      if (state !== "nested") return token.index;
      state = "comment";
    } else if (slash === "" && state === "comment") state = "nested";
    else if (found === "<" && state === "comment") state = "plain";
  }
  return text.length;
}

/**
 * Returns the offset of the end tag of a raw text element, such as `<style>`, or the text's length if there is none.
 */
function findRawTextEnd(text: string, name: string, start: number): number {
  if (name === "script") return findScriptEnd(text, start);
  const end = new RegExp(`</${name}[${SPACE}/>]`, "gi");
  return matchAt(end, text, start)?.index ?? text.length;
}

const MARKUP = /<[A-Za-z/!?]/g;
const COMMENT_END = /--!?>/g;

/** Finds the end of text that begins with `<!`, `<?` or `</` and is not a tag. */
function findCommentEnd(text: string, start: number): number {
  if (text.startsWith("<!--", start)) {
    const emptyComment = /^<!---?>/.exec(text.slice(start, start + 6));
    if (emptyComment) return start + emptyComment[0].length;
    const end = matchAt(COMMENT_END, text, start + 4);
    return end ? end.index + end[0].length : text.length;
  }
  const end = text.indexOf(">", start + 2);
  return end < 0 ? text.length : end + 1;
}

/** Rewrites a page's links. As upstream, an unterminated tag is dropped. */
export function rewritePage(text: string, rewrite: (url: string) => string): string {
  const result: string[] = [];
  let position = 0;
  for (let match = matchAt(MARKUP, text, 0); match; match = matchAt(MARKUP, text, position)) {
    const start = match.index;
    const isEndTag = /[A-Za-z]/.test(text[start + 2] ?? "") && text[start + 1] === "/";
    const isStartTag = /[A-Za-z]/.test(text[start + 1] ?? "");
    result.push(text.slice(position, start));
    if (!isStartTag && !isEndTag) {
      position = findCommentEnd(text, start);
      result.push(text.slice(start, position));
      continue;
    }
    const tag = parseTag(text, start + (isEndTag ? 2 : 1));
    if (!tag) return result.join("");
    position = tag.end;
    result.push(isEndTag ? text.slice(start, position) : formatTag(tag, rewrite));
    if (isEndTag) continue;
    let end = position;
    if (tag.name === "plaintext") end = text.length;
    else if (RAW_TEXT_ELEMENTS.has(tag.name)) end = findRawTextEnd(text, tag.name, position);
    result.push(text.slice(position, end));
    position = end;
  }
  result.push(text.slice(position));
  return result.join("");
}
