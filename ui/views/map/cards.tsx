/** The cards beside the pods of a map. */
import { parseSummaryKey } from "../../history/summary.js";
import { GAP, type MapCard, type MapColumn } from "../../model/map/cards.js";
import type { ScenePicture } from "../../model/view-model.js";
import type { Words } from "../../texts/index.js";
import { Icon } from "../icon.js";
import { List } from "../list.js";
import { ObjectButton } from "../object-button.js";
import { ShortName, volumeFacts } from "../short-name.js";
import { type CardText, textsOf } from "./texts.js";
import { lengthOf } from "./units.js";

interface CardsProps {
  readonly column: Exclude<MapColumn, "pods">;
  readonly cards: readonly MapCard[];
  readonly picture: ScenePicture;
  readonly words: Words;
}

/** A pod can name a claim that does not exist. */
const missing = (words: Words): CardText => ({ detail: words.notThere, look: "failing" });

function Card({
  of,
  text,
  picture,
  words,
}: { readonly of: string; readonly text: CardText } & Pick<CardsProps, "picture" | "words">) {
  const { kind, name } = parseSummaryKey(of);
  const { detail, look = "", icon = kind, ports, warning, selector } = text;
  const isTall = kind === "Service" || kind === "Ingress";
  return (
    <ObjectButton of={of} class={`tile ${isTall ? "tall" : "flat"} ${look}`} title={name}>
      <span class="line">
        <Icon of={icon} />
        <strong>
          <ShortName of={of} scene={picture.scene} />
        </strong>{" "}
        {!isTall && <small>{volumeFacts(picture.scene, of)?.storageClass ?? detail}</small>}
      </span>
      {isTall && (
        <small class="note">
          <span>{detail}</span>
          {ports && <span class="ports"> · {ports}</span>}
        </small>
      )}
      {warning && <small class="note lacks"> {warning}</small>}
      {selector?.length === 0 && <small class="note"> {words.noSelector}</small>}
      {selector?.map((pair) => (
        <span key={pair} class="note">
          {" "}
          <code class="label" title={`${words.serviceFacts.selector}: ${pair}`}>
            {pair}
          </code>
        </span>
      ))}
    </ObjectButton>
  );
}

export function Cards({ column, cards, picture, words }: CardsProps) {
  const texts = textsOf(column, picture, words);
  const count = column === "claims" ? words.claimCount : words.volumeCount;
  return (
    <List class="cards" label={words.mapColumns[column]}>
      {cards.map(({ key, top, height, folded }) => (
        <li key={key} style={{ top: lengthOf(top), height: lengthOf(height - GAP) }}>
          {folded ? (
            <div class="tile">{count(folded.length)}</div>
          ) : (
            <Card of={key} text={texts.get(key) ?? missing(words)} picture={picture} words={words} />
          )}
        </li>
      ))}
    </List>
  );
}
