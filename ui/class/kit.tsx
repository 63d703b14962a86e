/** Explains how a learner uses kubectl on their own machine. */
import { useState } from "preact/hooks";
import { Code, Markdown } from "../markdown/markdown.js";
import type { Kit } from "../protocol/class.js";
import { textsFor } from "../texts/class.js";

export const KUBECONFIG = "kubeconfig";

interface KitProps {
  readonly of: Kit;
  /** Whether the learner already knows the setup instructions, which then start collapsed. */
  readonly isKnown: boolean;
  /** Saves a file with the given name and content. */
  readonly save: (name: string, text: string) => void;
}

export function KitView({ of: { learner, kubeconfig, files, language, terminal }, isKnown, save }: KitProps) {
  const texts = textsFor(language);
  const [isOpen, setOpen] = useState(!isKnown && !terminal);
  return (
    <details class="kit" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{texts.kit(learner, terminal)}</summary>
      <ol>
        <li>
          {texts.save}{" "}
          {[{ name: KUBECONFIG, text: kubeconfig }, ...files].map(({ name, text }) => (
            <>
              <button type="button" onClick={() => save(name, text)}>
                ⤓ {name}
              </button>{" "}
            </>
          ))}
        </li>
        <li>
          {texts.terminal}
          <Code text={`export KUBECONFIG="$PWD/${KUBECONFIG}"`} />
          {texts.windows}
          <Code text={`$env:KUBECONFIG = "$PWD\\${KUBECONFIG}"`} />
        </li>
        <li>
          {texts.tryIt}
          <Code text="kubectl get nodes" />
        </li>
      </ol>
      <Markdown text={`${texts.install}\n\n${texts.instead}`} />
    </details>
  );
}
