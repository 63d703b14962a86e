import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Texts } from "../texts/index.js";
import { Icon } from "./icon.js";

interface CopyableProps {
  readonly children: ComponentChildren;
  readonly kind: "name" | "command";
  readonly texts: Texts;
}

/** Renders the name of an object or a command, with a button that copies it. */
export function Copyable({ children, kind, texts }: CopyableProps) {
  const label = kind === "name" ? texts.copyName : texts.copy;
  const text = useRef<HTMLSpanElement>(null);
  const [isCopied, setCopied] = useState(false);
  // Use execCommand, because navigator.clipboard requires HTTPS and classroom pages are served over HTTP. If copying
  // fails, the text stays selected, so the user can copy it manually.
  const copy = (): void => {
    if (text.current) document.getSelection()?.selectAllChildren(text.current);
    setCopied(document.execCommand("copy"));
  };
  return (
    <>
      <span ref={text} class={kind === "name" ? "object-name" : undefined}>
        {children}
      </span>
      {kind === "name" && " "}
      <button
        type="button"
        class={`copy-${kind}`}
        aria-label={isCopied ? texts.copied : label}
        title={label}
        onClick={copy}
        onBlur={() => setCopied(false)}
      >
        <Icon of={isCopied ? "Copied" : "Copy"} />
      </button>
    </>
  );
}
