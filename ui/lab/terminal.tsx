import type { RenderableProps } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Actions } from "../state/actions.js";
import type { TerminalTabs } from "../state/page-state.js";
import type { Texts } from "../texts/index.js";

interface ScreenProps {
  readonly id: number;
  readonly isShown: boolean;
  readonly open: Actions["openTerminal"];
}

function Screen({ id, isShown, open }: ScreenProps) {
  const container = useRef<HTMLDivElement>(null);
  useEffect(() => open(id, container.current as HTMLElement), [id, open]);
  return <div ref={container} class="screen" hidden={!isShown} />;
}

interface TerminalProps {
  readonly tabs: TerminalTabs;
  readonly texts: Texts;
  readonly actions: Actions;
}

export function Terminal({ tabs: { ids, activeId }, texts, actions, children }: RenderableProps<TerminalProps>) {
  return (
    <section class="terminals" aria-label={texts.terminal}>
      <div class="terminal-tabs">
        {ids.map((id, i) => (
          <span key={id}>
            <button type="button" aria-current={id === activeId || undefined} onClick={() => actions.showTerminal(id)}>
              {texts.terminal} {i + 1}
            </button>
            {ids.length > 1 && (
              <button type="button" aria-label={texts.closeTerminal(i + 1)} onClick={() => actions.closeTerminal(id)}>
                ✕
              </button>
            )}
          </span>
        ))}
        <button
          type="button"
          aria-label={texts.newTerminal}
          title={texts.newTerminal}
          onClick={() => actions.addTerminal()}
        >
          +
        </button>
        {children}
      </div>
      <div class="terminal">
        {ids.map((id) => (
          <Screen key={id} id={id} isShown={id === activeId} open={actions.openTerminal} />
        ))}
      </div>
    </section>
  );
}
