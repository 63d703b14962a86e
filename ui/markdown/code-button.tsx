import { useState } from "preact/hooks";
import type { Actions } from "../state/actions.js";
import type { Texts } from "../texts/index.js";
import type { CodeUse } from "./shell-block.js";

interface CodeButtonProps {
  readonly code: string;
  readonly use: CodeUse;
  readonly texts: Texts;
  /** Not needed to copy. */
  readonly actions?: Actions;
}

/** Uses execCommand, because navigator.clipboard requires HTTPS and a class is served over HTTP. */
function copy(code: string, button: HTMLElement): boolean {
  const onCopy = (event: ClipboardEvent): void => {
    event.clipboardData?.setData("text/plain", code);
    event.preventDefault();
  };
  // If copying fails, the code stays selected, so the learner can copy it.
  document.getSelection()?.selectAllChildren(button.previousElementSibling ?? button);
  document.addEventListener("copy", onCopy);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", onCopy);
  return isCopied;
}

/** The button that follows a piece of code. */
export function CodeButton({ code, use, texts, actions }: CodeButtonProps) {
  const [isCopied, setCopied] = useState(false);
  const labels = { run: texts.panes.run, paste: texts.copyToTerminal, copy: isCopied ? texts.copied : texts.copy };
  return (
    <button
      type="button"
      class="use"
      onBlur={() => setCopied(false)}
      onClick={({ detail, currentTarget }) => {
        // The second click of a double click must not run the commands again.
        if (detail > 1) return;
        if (use === "copy") setCopied(copy(code, currentTarget));
        else actions?.[use](code);
      }}
    >
      {labels[use]}
    </button>
  );
}
