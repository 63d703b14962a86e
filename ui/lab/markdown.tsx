/** Renders the Markdown of labs. Unknown syntax stays text. */
import type { ComponentChild, JSX } from "preact";

const PIECES = /`([^`]+)`|\*\*([^*]+)\*\*|\[([^\]]+)\]\((https:\/\/[^\s)]+)\)/g;

export function renderInline(text: string): ComponentChild[] {
  const pieces: ComponentChild[] = [];
  let from = 0;
  for (const found of text.matchAll(PIECES)) {
    const [whole, code, strong, label, link] = found;
    pieces.push(text.slice(from, found.index));
    if (code) pieces.push(<code>{code}</code>);
    else if (strong) pieces.push(<strong>{strong}</strong>);
    else
      pieces.push(
        <a href={link} rel="noopener noreferrer" target="_blank">
          {label}
        </a>,
      );
    from = found.index + whole.length;
  }
  return [...pieces, text.slice(from)];
}

/** Groups lines into list items. A line without a list marker continues the previous item. */
function parseListItems(lines: readonly string[]): string[] {
  const items: string[] = [];
  for (const line of lines) {
    const item = /^(?:[-*]|\d+\.) +(.*)$/.exec(line);
    if (item) items.push(item[1] ?? "");
    else items.push(`${items.pop() ?? ""} ${line.trim()}`);
  }
  return items;
}

/** The code block languages that contain shell commands. This includes blocks without a language. */
const COMMANDS = ["", "sh", "console"];

interface MarkdownProps {
  readonly text: string;
  /** Adds buttons to a block of commands. */
  readonly onCode?: (code: string) => ComponentChild;
}

export function Markdown({ text, onCode }: MarkdownProps) {
  const blocks: JSX.Element[] = [];
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i] ?? "";
    if (line.trim() === "") continue;
    if (line.startsWith("```")) {
      const end = lines.indexOf("```", i + 1);
      const code = lines.slice(i + 1, end < 0 ? undefined : end).join("\n");
      blocks.push(<Code text={code}>{COMMANDS.includes(line.slice(3).trim()) && onCode?.(code)}</Code>);
      i = end < 0 ? lines.length : end;
      continue;
    }
    const heading = /^#{1,6} +(.*)$/.exec(line);
    if (heading) {
      blocks.push(<h3>{renderInline(heading[1] ?? "")}</h3>);
      continue;
    }
    const mark = /^(?:([-*])|\d+\.) +/.exec(line);
    const from = i;
    while (i + 1 < lines.length && !/^$|^```|^#{1,6} /.test(lines[i + 1] ?? "")) i++;
    const block = lines.slice(from, i + 1);
    if (!mark) {
      blocks.push(<p>{renderInline(block.join(" "))}</p>);
      continue;
    }
    const items = parseListItems(block).map((item) => <li key={item}>{renderInline(item)}</li>);
    blocks.push(mark[1] ? <ul>{items}</ul> : <ol>{items}</ol>);
  }
  return <>{blocks}</>;
}

/** Renders a block of commands. */
export const Code = ({ text, children }: { readonly text: string; readonly children?: ComponentChild }) => (
  <div class="code">
    <pre>
      <code>{text}</code>
    </pre>
    {children}
  </div>
);
