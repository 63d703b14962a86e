import type { ComponentChildren, TargetedPointerEvent } from "preact";
import { useRef, useState } from "preact/hooks";
import { loadPreference, savePreference } from "../browser/storage.js";
import type { MaximizablePane } from "../state/actions.js";
import type { PageProps } from "../state/page-state.js";

/** For each pane: the edge of its parent that it is attached to, and its sizes in percent of the parent. */
const PANES = {
  lesson: { edge: "left", initial: 32, min: 22, max: 55 },
  editor: { edge: "left", initial: 31, min: 22, max: 55 },
  details: { edge: "right", initial: 36, min: 20, max: 70 },
  terminal: { edge: "bottom", initial: 38, min: 18, max: 80 },
} as const;

/** The keys that shrink and grow a pane. They move the separator in the direction of the arrow. */
const ARROWS = {
  left: { shrink: "ArrowLeft", grow: "ArrowRight" },
  right: { shrink: "ArrowRight", grow: "ArrowLeft" },
  bottom: { shrink: "ArrowDown", grow: "ArrowUp" },
} as const;
const KEY_STEP_PERCENT = 3;

interface PaneProps {
  readonly name: keyof typeof PANES;
  /** The accessible name of the separator. */
  readonly label: string;
  readonly children: ComponentChildren;
}

/** Renders a pane with a separator that resizes it. Source: WAI-ARIA Authoring Practices, "Window Splitter". */
export function Pane({ name, label, children }: PaneProps) {
  const { edge, initial, min, max } = PANES[name];
  const id = `${name}-pane`;
  /** Rounds a size to one decimal place, and limits it to the pane's range. */
  const clamp = (percent: number): number => Math.min(Math.max(Math.round(percent * 10) / 10, min), max);
  const [size, setSize] = useState(() => clamp(Number(loadPreference("localStorage", id)) || initial));
  /** The pointer's position and the size when the drag began. */
  const dragStart = useRef({ position: 0, size });

  function resize(percent: number): void {
    setSize(clamp(percent));
    savePreference("localStorage", id, clamp(percent));
  }

  /** Returns the pointer's position as a percentage of the parent, measured in the direction that the pane grows. */
  function positionOf({ currentTarget, clientX, clientY }: TargetedPointerEvent<HTMLElement>): number {
    const { width, height } = (currentTarget.parentElement as HTMLElement).getBoundingClientRect();
    const fractionByEdge = { left: clientX / width, right: -clientX / width, bottom: -clientY / height };
    return 100 * fractionByEdge[edge];
  }

  function onKeyDown(event: KeyboardEvent): void {
    const { shrink, grow } = ARROWS[edge];
    const sizeByKey: Record<string, number | undefined> = {
      [shrink]: size - KEY_STEP_PERCENT,
      [grow]: size + KEY_STEP_PERCENT,
      Home: min,
      End: max,
      Enter: initial,
    };
    const newSize = sizeByKey[event.key];
    if (newSize === undefined) return;
    event.preventDefault();
    resize(newSize);
  }

  const separator = (
    // biome-ignore lint/a11y/useSemanticElements: an <hr> is not interactive
    <div
      role="separator"
      class="separator"
      tabIndex={0}
      aria-label={label}
      aria-controls={id}
      aria-orientation={edge === "bottom" ? "horizontal" : "vertical"}
      aria-valuenow={size}
      aria-valuemin={min}
      aria-valuemax={max}
      onKeyDown={onKeyDown}
      onDblClick={() => resize(initial)}
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        dragStart.current = { position: positionOf(event), size };
      }}
      onPointerMove={(event) => {
        if (event.currentTarget.hasPointerCapture(event.pointerId))
          resize(dragStart.current.size + positionOf(event) - dragStart.current.position);
      }}
    />
  );
  return (
    <>
      {edge !== "left" && separator}
      <div id={id} class="pane" style={{ "--size": `${size}%` }}>
        {children}
      </div>
      {edge === "left" && separator}
    </>
  );
}

/** Renders the button that gives a pane the whole page, or brings the others back. */
export function MaximizeButton({ pane, state, actions }: PageProps & { readonly pane: MaximizablePane }) {
  const isMaximized = state.maximized === pane;
  const label = state.texts.panes[isMaximized ? "restore" : pane];
  const toggle = (): void => actions.maximize(isMaximized ? undefined : pane);
  return (
    <button type="button" class="tool" aria-label={label} title={label} onClick={toggle}>
      <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
        <path d={isMaximized ? "M6 2v4H2M10 2v4h4M6 14v-4H2M10 14v-4h4" : "M2 6V2h4M14 6V2h-4M2 10v4h4M14 10v4h-4"} />
      </svg>
    </button>
  );
}
