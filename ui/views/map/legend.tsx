/** Explains each style of line and border that a map contains. */
import type { MapSheet } from "../../model/map/map.js";
import { isHeadless } from "../../model/services.js";
import type { Texts } from "../../texts/index.js";

interface LegendProps {
  readonly of: readonly MapSheet[];
  readonly hasSelection: boolean;
  readonly texts: Texts;
}

const hasDashedCard = ({ groups, model: { volumes } }: MapSheet): boolean =>
  volumes.unbound.length > 0 ||
  volumes.claims.some(({ condition }) => condition === "leaving") ||
  groups.some(({ sections }) =>
    sections.some(({ slots }) =>
      slots.some(({ slot: { look }, notes }) => notes && (look === "missing" || look === "leaving")),
    ),
  );

export function Legend({ of, hasSelection, texts }: LegendProps) {
  const lines = of.flatMap(({ tracks }) => tracks.flat()).map(({ line }) => line);
  const styles = [
    {
      look: "solid",
      text: texts.connected,
      isThere: lines.some(({ isUnready, isPolicy }) => !isUnready && !isPolicy),
    },
    { look: "silent", text: texts.interrupted, isThere: lines.some(({ isUnready }) => isUnready) },
    { look: "allowed", text: texts.mayReach, isThere: lines.some(({ isPolicy }) => isPolicy) },
    { look: "lit-line", text: texts.highlighted, isThere: hasSelection && lines.length > 0 },
  ].filter(({ isThere }) => isThere);
  const hasHeadless = of.some(({ model }) => model.services.some(({ service }) => isHeadless(service)));
  return (
    <p class="legend">
      {styles.map(({ look, text }) => (
        <span key={look}>
          <svg class="track" viewBox="0 0 32 8" aria-hidden="true">
            <path class={look} d={look === "allowed" ? "M1 4H25" : "M1 4H31"} />
            {look === "allowed" && <path class="tip" d="M32 4L25 0V8Z" />}
          </svg>
          {text}{" "}
        </span>
      ))}
      {hasHeadless && (
        <span>
          <span class="sample headless" />
          {texts.headlessLegend}{" "}
        </span>
      )}
      {of.some(hasDashedCard) && (
        <span>
          <span class="sample missing" />
          {texts.absent}
        </span>
      )}
    </p>
  );
}
