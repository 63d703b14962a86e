import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import type { Texts } from "../texts/index.js";

interface ShowMoreProps {
  /** How many items are not shown yet. */
  readonly left: number;
  readonly texts: Texts;
  readonly onMore: () => void;
}

export function ShowMore({ left, texts, onMore }: ShowMoreProps) {
  const showMore = ({ currentTarget }: Event): void => {
    // This button disappears once all items are shown, so move the focus to the button before it.
    const button = currentTarget as HTMLButtonElement;
    const buttons = [...(button.closest(".view")?.querySelectorAll("button") ?? [])];
    const previousButton = buttons[buttons.indexOf(button) - 1];
    previousButton?.focus();
    onMore();
  };
  return (
    left > 0 && (
      <button type="button" class="show-more" tabIndex={-1} onClick={showMore}>
        {texts.showMore(left)}
      </button>
    )
  );
}

/** Paginates a list. Returns the visible items and a "Show more" button. */
export function usePaging<T>(all: readonly T[], size: number, texts: Texts): readonly [readonly T[], ComponentChild] {
  const [limit, setLimit] = useState(size);
  const more = <ShowMore left={all.length - limit} texts={texts} onMore={() => setLimit(limit + size)} />;
  return [all.slice(0, limit), more];
}
