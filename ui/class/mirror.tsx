/** The pane in which the teacher sees a learner's terminal, and the notice that tells the learner. */
import { useEffect, useRef } from "preact/hooks";
import type { PageProps } from "../state/page-state.js";
import { textsFor } from "../texts/class.js";

export function Mirror({ state: { kit, language }, actions }: PageProps) {
  const container = useRef<HTMLDivElement>(null);
  useEffect(() => actions.mirrorTerminal(container.current as HTMLElement), [actions]);
  const title = textsFor(language).mirror(kit?.learner ?? "…");
  return (
    <section class="terminals mirror" aria-label={title}>
      <p class="terminal-tabs">
        <small>{title}</small>
      </p>
      <div class="terminal">
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable with the keyboard */}
        <div ref={container} class="mirrored" tabIndex={0} />
      </div>
    </section>
  );
}

export const MirrorNotice = ({ language }: { readonly language: string }) => (
  <small>{textsFor(language).isMirrored}</small>
);
