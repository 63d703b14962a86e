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
    // the button disappears after the last page, so the focus moves to the item before it
    const buttons = [...((currentTarget as Element).closest(".view")?.querySelectorAll("button") ?? [])];
    buttons[buttons.indexOf(currentTarget as HTMLButtonElement) - 1]?.focus();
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
