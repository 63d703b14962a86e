/** The lines between two columns of a map. */
import { useContext } from "preact/hooks";
import type { MapAnchor, MapStroke } from "../../model/map/lines.js";
import { RelatedKeys } from "../object-button.js";
import { toCssLength } from "./units.js";

const classesOf = (isEnabledByClass: Readonly<Record<string, boolean>>): string | undefined =>
  Object.keys(isEnabledByClass)
    .filter((name) => isEnabledByClass[name])
    .join(" ") || undefined;

interface TrackProps {
  readonly strokes: readonly MapStroke[];
  readonly height: number;
}

export function ConnectorLines({ strokes, height }: TrackProps) {
  const related = useContext(RelatedKeys);
  const isAnchorHighlighted = ({ keys }: MapAnchor): boolean => keys.some((key) => related.has(key));
  const isLit = ({ line: { from, to } }: MapStroke): boolean =>
    related.size > 0 && isAnchorHighlighted(from) && isAnchorHighlighted(to);

  // Each target of a NetworkPolicy line gets one arrowhead, which is highlighted if any of its lines is. Arrowheads are
  // HTML elements, because the stretched SVG would distort them.
  const arrowheads = new Map<string, { readonly top: number; readonly isLit: boolean }>();
  for (const stroke of strokes) {
    const { to, isPolicy } = stroke.line;
    if (!isPolicy) continue;
    const wasLit = arrowheads.get(to.id)?.isLit === true;
    arrowheads.set(to.id, { top: to.middle, isLit: isLit(stroke) || wasLit });
  }
  return (
    <div class="between">
      <svg class="track" viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden="true">
        {strokes.map((stroke) => (
          <path
            key={stroke.id}
            d={stroke.path}
            class={classesOf({
              silent: stroke.line.isUnready,
              allowed: stroke.line.isPolicy === true,
              "lit-line": isLit(stroke),
            })}
          />
        ))}
      </svg>
      {[...arrowheads].map(([id, arrowhead]) => (
        <span key={id} class={arrowhead.isLit ? "tip lit-tip" : "tip"} style={{ top: toCssLength(arrowhead.top) }} />
      ))}
    </div>
  );
}
