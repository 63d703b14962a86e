/** Implements a roving tabindex: each view is one tab stop, and the arrow keys move between its buttons. */
import { createContext, type RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

/** Whether descendant buttons take part in a roving tabindex. */
export const RovingTabIndexContext = createContext(false);

const ITEM_SELECTOR = "button[tabindex]";
const DIRECTIONS: Readonly<Record<string, readonly [x: number, y: number]>> = {
  ArrowRight: [1, 0],
  ArrowLeft: [-1, 0],
  ArrowDown: [0, 1],
  ArrowUp: [0, -1],
};
/**
 * The factor by which sideways distance is multiplied, so that an arrow key prefers a button straight ahead to a closer
 * one off to the side.
 */
const OFF_AXIS_PENALTY = 8;
/** Buttons within this distance count as being in the same row or column. */
const ALIGNMENT_PX = 12;

function positionOf(element: Element): readonly [x: number, y: number] {
  const { left, top, height } = element.getBoundingClientRect();
  return [left, top + height / 2];
}

/** Returns the closest item in the direction of the unit vector `[dx, dy]`. */
function nearestInDirection(from: Element, items: readonly HTMLElement[], [dx, dy]: readonly [number, number]) {
  const [x, y] = positionOf(from);
  let best: { readonly to: HTMLElement; readonly distance: number } | undefined;
  for (const to of items) {
    const [itemX, itemY] = positionOf(to);
    const ahead = (itemX - x) * dx + (itemY - y) * dy;
    const sideways = Math.abs((itemX - x) * dy + (itemY - y) * dx);
    const distance = ahead + OFF_AXIS_PENALTY * sideways;
    if (ahead > ALIGNMENT_PX && distance < (best?.distance ?? Number.POSITIVE_INFINITY)) best = { to, distance };
  }
  return best?.to;
}

/** Returns the button that a key press moves the focus to, if any. */
function findFocusTarget(key: string, from: HTMLElement, items: readonly HTMLElement[]): HTMLElement | undefined {
  if (key === "Home" || key === "End") return items.at(key === "Home" ? 0 : -1);
  const direction = DIRECTIONS[key];
  if (!direction) return undefined;
  const [dx, dy] = direction;
  // `dx + dy` is 1 for Right and Down, and -1 for Left and Up.
  const adjacentItem = items[items.indexOf(from) + dx + dy];
  // In a map, Left and Right move to the nearest button in that direction. Elsewhere they follow the reading order.
  const isHorizontal = dx !== 0;
  if (isHorizontal && !from.closest(".sheet")) return adjacentItem;
  return nearestInDirection(from, items, direction) ?? adjacentItem;
}

/**
 * Makes the buttons in `container` a single tab stop with arrow key navigation. Returns the event listeners to attach
 * to the container.
 */
export function useRovingFocus(container: RefObject<HTMLElement | null>) {
  const tabStop = useRef<HTMLElement | null>(null);
  const setTabStop = (item: HTMLElement | null): void => {
    tabStop.current?.setAttribute("tabindex", "-1");
    item?.setAttribute("tabindex", "0");
    tabStop.current = item;
  };
  useLayoutEffect(() => {
    if (!tabStop.current?.isConnected) setTabStop(container.current?.querySelector(ITEM_SELECTOR) ?? null);
  });
  return {
    onFocusIn({ target }: FocusEvent): void {
      if ((target as Element).matches(ITEM_SELECTOR)) setTabStop(target as HTMLElement);
    },
    onKeyDown(event: KeyboardEvent): void {
      const from = event.target as HTMLElement;
      if (!from.matches(ITEM_SELECTOR) || event.altKey || event.ctrlKey || event.metaKey) return;
      const items = [...(container.current?.querySelectorAll<HTMLElement>(ITEM_SELECTOR) ?? [])];
      const to = findFocusTarget(event.key, from, items);
      if (!to) return;
      event.preventDefault();
      to.focus();
    },
  };
}
