import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { Copyable } from "../components/copyable.js";
import { KubeconfigFlag } from "../components/kubeconfig-flag.js";
import { findHelpTopic, type HelpTopic } from "../help/topics.js";
import type { RecipeMention } from "../help/variables.js";
import type { Texts } from "../texts/index.js";

/** Each word gets an element, because a browser would break the line after its hyphens and slashes. */
const Words = ({ text }: { readonly text: string }) => (
  <code>{text.split(/(\S+)/).map((part, i) => (i % 2 === 1 ? <span class="word">{part}</span> : part))}</code>
);

const helpTopicOf = (command: string): HelpTopic | undefined =>
  findHelpTopic(/^mockube help (\S+)(?: --kubeconfig .+)?$/.exec(command)?.[1]);

/** Provides the text around a link to a recipe, if that text is about an object. */
export const Mention = createContext<RecipeMention | undefined>(undefined);

function HelpLink({ topic, text }: { readonly topic: HelpTopic; readonly text: string }) {
  const mention = useContext(Mention);
  // The flag in the text is not used, because a message can quote anyone's text.
  const flag = useContext(KubeconfigFlag) ?? "";
  const show = async () => (await import("./help-dialog.js")).showHelpTopic(topic, mention, flag);
  return (
    <button type="button" class="help-link" aria-haspopup="dialog" onClick={() => void show()}>
      <code>{text}</code>
    </button>
  );
}

/** Renders code. The command `mockube help TOPIC` becomes a button that shows the topic. */
export function InlineCode({ text }: { readonly text: string }) {
  const topic = helpTopicOf(text);
  return topic ? <HelpLink topic={topic} text={text} /> : <Words text={text} />;
}

/** Matches a whole word, without the punctuation after it, so that `http://127.0.0.1:80@example.com` is no match. */
const LOOPBACK_URL =
  /(?<![^\s(])(https?:\/\/(?:127\.0\.0\.1|(?:[a-z\d-]+\.)*localhost)(?::\d+)?(?:\/\S*?)?)(?=[.,;:)]{0,2}(?:\s|$))/;

/** Messages quote users' text, so only a URL on this machine becomes a link. */
const linkLoopbackUrls = (text: string) =>
  text.split(LOOPBACK_URL).map((part, i) =>
    i % 2 === 1 ? (
      <a href={part} target="_blank" rel="noreferrer">
        {part}
      </a>
    ) : (
      part
    ),
  );

const COMMAND = /\b(?:kubectl|helm|mockube) /;

interface WithCodeProps {
  readonly text: string;
  readonly hasLinks?: boolean;
  /** If set, commands get a copy button. */
  readonly copyTexts?: Texts;
}

/** Renders a message of mockube, which has commands in backticks. It is not Markdown: `*` and `_` are plain text. */
export function WithCode({ text, hasLinks, copyTexts }: WithCodeProps) {
  const renderCode = (code: string) =>
    copyTexts && COMMAND.test(code) && !helpTopicOf(code) ? (
      <Copyable kind="command" texts={copyTexts}>
        <InlineCode text={code} />
      </Copyable>
    ) : (
      <InlineCode text={code} />
    );
  const renderProse = (part: string) => (hasLinks ? linkLoopbackUrls(part) : part);
  return <>{text.split(/`([^`\n]+)`/).map((part, i) => (i % 2 === 1 ? renderCode(part) : renderProse(part)))}</>;
}
