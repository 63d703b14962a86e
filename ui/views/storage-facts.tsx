import { List } from "../components/list.js";
import { WithCode } from "../markdown/inline-code.js";
import type { StorageFacts as Facts } from "../model/reasons.js";
import { formatPercent } from "../model/volumes.js";
import type { Texts } from "../texts/index.js";

/** Renders who uses a claim or volume, where it is, how full it is, and what would erase it, in the words of `why`. */
export function StorageFacts({ of: facts, texts }: { readonly of: Facts; readonly texts: Texts }) {
  const { lines, usedBytes = 0, capacityBytes } = facts;
  const percent = capacityBytes ? formatPercent(usedBytes, capacityBytes) : undefined;
  return (
    <>
      {percent && (
        <p class={percent === "100 %" ? "usage full" : "usage"}>
          <label for="usage">{texts.usage}</label>
          <meter id="usage" value={usedBytes} max={capacityBytes} aria-valuetext={percent} />
          <span aria-hidden="true">{percent}</span>
        </p>
      )}
      <List class="storage-facts">
        {lines.map((line) => (
          <li key={line}>
            <WithCode text={line} />
          </li>
        ))}
      </List>
    </>
  );
}
