import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { LabCourse } from "../../protocol/lab.js";

/** Scrolls an object into view, together with its whole workload if that fits. */
function reveal(button: Element): void {
  // On a phone the whole page would scroll, away from the lesson and the terminal.
  const pane = button.closest("main");
  if (pane && getComputedStyle(pane).overflowY === "visible") return;
  button.closest(".boxes > li")?.scrollIntoView({ block: "nearest", inline: "nearest" });
  button.scrollIntoView({ block: "nearest", inline: "nearest" });
}

/**
 * Scrolls the map in `panel` to the object or namespace that the lab's step is about. It scrolls again only when a more important
 * object appears, so that the learner is free to look elsewhere.
 */
export function useRevealSubject(panel: RefObject<HTMLElement | null>, course: LabCourse | undefined): void {
  // The keys of the objects that the current step is about, most important first.
  const subjects = course?.now?.subjects ?? [];
  /** The keys that can still trigger a scroll. After scrolling to an object, only the more important keys remain. */
  const pendingKeys = useRef(subjects);
  const shownMap = useRef<Element | null | undefined>(undefined);

  // Start over whenever a step begins.
  useEffect(() => {
    pendingKeys.current = subjects;
  }, [course?.begun]);

  useEffect(() => {
    const map = panel.current?.querySelector(".map .lands");
    // A new map element means that the learner has returned from another view. The scroll position is lost, so start
    // over.
    if (map !== shownMap.current) pendingKeys.current = subjects;
    shownMap.current = map;

    for (const [i, key] of pendingKeys.current.entries()) {
      const button = map?.querySelector(
        `[data-choose="${key}"]:not(.reach), .land[data-key="${key}"]:not(:only-child)`,
      );
      if (!button) continue;
      reveal(button);
      pendingKeys.current = pendingKeys.current.slice(0, i);
      return;
    }
  });
}
