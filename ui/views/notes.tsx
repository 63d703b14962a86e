/** The DNS names and labels of pods. */
import type { PodNotes } from "../model/notes.js";
import { type LabelMatch, shortDnsName } from "../model/services.js";
import type { Words } from "../texts/index.js";

/** The domain is left out where it does not fit, because the short name resolves, too. */
export function DnsName({ of }: { readonly of: string }) {
  const short = shortDnsName(of);
  return (
    <code class="note dns-name" title={of}>
      <span>{short}</span>
      <span class="domain">{of.slice(short.length)}</span>
    </code>
  );
}

export const Labels = ({ of, words }: { readonly of: readonly LabelMatch[]; readonly words: Words }) => (
  <>
    {of.map(({ text, isMatch }) => (
      <span key={text} class="note">
        {" "}
        <code class={isMatch ? "label" : "label differs"} title={text}>
          <span aria-hidden="true">{isMatch ? "✓" : "≠"} </span>
          {text}
        </code>
        <span class="said"> {isMatch ? words.matches : words.differs}</span>
      </span>
    ))}
  </>
);

export const Notes = ({ of, words }: { readonly of: PodNotes; readonly words: Words }) => (
  <>
    {of.dnsNames.map((name) => (
      <>
        {" "}
        <DnsName key={name} of={name} />
      </>
    ))}
    {of.lacksDnsName && <small class="note"> {words.noDnsName}</small>}
    <Labels of={of.labels} words={words} />
  </>
);
