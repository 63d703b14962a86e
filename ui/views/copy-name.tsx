import { useRef, useState } from "preact/hooks";
import type { Texts } from "../texts/index.js";
import { Icon } from "./icon.js";

/** Renders the name of an object, with a button that copies it. */
export function CopyName({ name, texts }: { readonly name: string; readonly texts: Texts }) {
  const text = useRef<HTMLSpanElement>(null);
  const [isCopied, setCopied] = useState(false);
  // Use execCommand, because navigator.clipboard requires HTTPS and classroom pages are served over HTTP. If copying
  // fails, the name stays selected, so the user can copy it manually.
  const copy = (): void => {
    if (text.current) document.getSelection()?.selectAllChildren(text.current);
    setCopied(document.execCommand("copy"));
  };
  return (
    <>
      <span ref={text} class="object-name">
        {name}
      </span>{" "}
      <button
        type="button"
        class="copy-name"
        aria-label={isCopied ? texts.copied : texts.copyName}
        title={texts.copyName}
        onClick={copy}
        onBlur={() => setCopied(false)}
      >
        <Icon of={isCopied ? "Copied" : "Copy"} />
      </button>
    </>
  );
}
