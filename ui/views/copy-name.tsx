import { useRef, useState } from "preact/hooks";
import type { Words } from "../texts/index.js";
import { Icon } from "./icon.js";

/** The name of an object, with a button that copies it. */
export function CopyName({ name, words }: { readonly name: string; readonly words: Words }) {
  const text = useRef<HTMLSpanElement>(null);
  const [isCopied, setCopied] = useState(false);
  // navigator.clipboard is missing on pages without TLS, such as those of a class. If this fails, the name stays
  // selected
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
        aria-label={isCopied ? words.copied : words.copyName}
        title={words.copyName}
        onClick={copy}
        onBlur={() => setCopied(false)}
      >
        <Icon of={isCopied ? "Copied" : "Copy"} />
      </button>
    </>
  );
}
