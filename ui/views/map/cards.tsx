/** The cards beside the pods of a map. */
import { parseSummaryKey } from "../../film/summary.js";
import type { MapCard, MapColumn } from "../../picture/map/cards.js";
import type { ScenePicture } from "../../picture/picture.js";
import type { Words } from "../../words/index.js";
import { Choose } from "../choose.js";
import { Icon } from "../icon.js";
import { List } from "../list.js";
import { ShortName, volumeFacts } from "../short-name.js";
import { textsOf } from "./texts.js";
import { lengthOf } from "./units.js";

interface CardsProps {
  readonly column: Exclude<MapColumn, "pods">;
  readonly cards: readonly MapCard[];
  readonly picture: ScenePicture;
  readonly words: Words;
}

export function Cards({ column, cards, picture, words }: CardsProps) {
  const texts = textsOf(column, picture, words);
  const count = column === "claims" ? words.claimCount : words.volumeCount;
  const size = column === "claims" || column === "volumes" ? "" : "tall";
  return (
    <List class="cards" label={words.mapColumns[column]}>
      {cards.map(({ key, top, folded }) => {
        // a pod can name a claim that is not there
        const { detail, look = "" } = texts.get(key) ?? { detail: words.notThere, look: "failing" };
        return (
          <li key={key} style={{ top: lengthOf(top) }}>
            {folded ? (
              <div class="tile">{count(folded.length)}</div>
            ) : (
              <Choose of={key} class={`tile ${size} ${look}`} title={parseSummaryKey(key).name}>
                {size !== "" && <Icon of={parseSummaryKey(key).kind} />}
                <strong>
                  <ShortName of={key} scene={picture.scene} />
                </strong>{" "}
                <small>{volumeFacts(picture.scene, key)?.storageClass ?? detail}</small>
              </Choose>
            )}
          </li>
        );
      })}
    </List>
  );
}
