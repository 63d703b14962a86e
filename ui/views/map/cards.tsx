/** The cards beside the pods of a map. */

import { Icon } from "../../components/icon.js";
import { List } from "../../components/list.js";
import { parseSummaryKey } from "../../history/summary.js";
import { countProblemLines, GAP, type MapCard, type MapColumn } from "../../model/map/cards.js";
import { problemTextOf } from "../../model/problems.js";
import type { ViewModel } from "../../model/view-model.js";
import type { Texts } from "../../texts/index.js";
import { ObjectButton } from "../object-button.js";
import { ShortName, volumeFacts } from "../short-name.js";
import { type CardText, cardTextsOf, columnTitle } from "./texts.js";
import { toCssLength } from "./units.js";

interface CardsProps {
  readonly column: Exclude<MapColumn, "pods">;
  readonly cards: readonly MapCard[];
  readonly model: ViewModel;
  readonly texts: Texts;
}

/** Returns the card text for a claim that a pod references but that does not exist. */
const missingClaimText = ({ hidesCauses }: ViewModel, texts: Texts): CardText =>
  hidesCauses ? {} : { detail: texts.notThere, look: "failing" };

interface MapCardProps extends Pick<CardsProps, "model" | "texts"> {
  readonly objectKey: string;
  readonly text: CardText;
}

function Card({ objectKey, text, model, texts }: MapCardProps) {
  const { kind, namespace, name } = parseSummaryKey(objectKey);
  const { detail, look = "", icon = kind, ports, warning, selector, isForeign } = text;
  const isTall = ["Service", "Ingress", "HTTPRoute", "Gateway"].includes(kind);
  // The claims of replicas differ only in their ends.
  const ordinal = kind === "PersistentVolumeClaim" ? /-\d+$/.exec(name)?.[0] : undefined;
  const problem = problemTextOf(model, objectKey);
  // A flat card has no room for the text, which its workload shows.
  const isMarked = !isTall && problem !== "";
  return (
    <ObjectButton
      objectKey={objectKey}
      class={`tile ${isTall ? "tall" : "flat"} ${isMarked && !look ? "failing" : look}`}
      title={`${isForeign ? `${namespace}/` : ""}${name}${isMarked ? `: ${problem}` : ""}`}
    >
      <span class="line">
        <Icon of={icon} />
        <strong class={ordinal && "numbered"}>
          {ordinal ? (
            <>
              <span>{name.slice(0, -ordinal.length)}</span>
              {ordinal}
            </>
          ) : (
            <ShortName of={objectKey} snapshot={model.snapshot} />
          )}
          {isForeign && ` (${namespace})`}
        </strong>{" "}
        {!isTall && <small>{volumeFacts(model.snapshot, objectKey)?.storageClass ?? detail}</small>}
      </span>
      {isTall && kind !== "Service" && <small class="note">{kind} </small>}
      {isTall && (
        <small class="note">
          <span>{detail}</span>
          {ports && <span class="ports"> · {ports}</span>}
        </small>
      )}
      {warning && <small class="note lacks"> {warning}</small>}
      {isTall && problem && (
        <small class="problem" style={{ "--lines": countProblemLines(problem) }} title={problem}>
          {" "}
          {problem}
        </small>
      )}
      {selector?.length === 0 && <small class="note"> {texts.noSelector}</small>}
      {selector?.map((pair) => (
        <span key={pair} class="note">
          {" "}
          <code class="label" title={`${texts.serviceFacts.selector}: ${pair}`}>
            {pair}
          </code>
        </span>
      ))}
    </ObjectButton>
  );
}

interface FoldedCardProps extends Pick<CardsProps, "texts"> {
  readonly label: string;
  readonly problemCount: number;
}

const FoldedCard = ({ label, problemCount, texts }: FoldedCardProps) =>
  problemCount === 0 ? (
    <div class="tile">{label}</div>
  ) : (
    <div class="tile failing with-status" title={texts.withProblems(problemCount)}>
      <span class="line">
        {label} <small aria-hidden="true">✕ {problemCount}</small>
        <span class="said">{texts.withProblems(problemCount)}</span>
      </span>
    </div>
  );

/** Returns a function that renders one of a column's cards, without its position. */
export function createCardRenderer(column: CardsProps["column"], model: ViewModel, texts: Texts) {
  const textsByKey = cardTextsOf(column, model, texts);
  // A folded card stands for several claims or volumes, and shows only their number.
  const countText = column === "claims" ? texts.claimCount : texts.volumeCount;
  const formatCount = (count: number): string => (model.isFiltered ? texts.shown(countText(count)) : countText(count));
  const hasProblem = (key: string): boolean =>
    model.problems?.has(key) ||
    /failing|leaving/.test((textsByKey.get(key) ?? missingClaimText(model, texts)).look ?? "");
  return ({ key, folded }: MapCard) =>
    folded ? (
      <FoldedCard label={formatCount(folded.length)} problemCount={folded.filter(hasProblem).length} texts={texts} />
    ) : (
      <Card objectKey={key} text={textsByKey.get(key) ?? missingClaimText(model, texts)} model={model} texts={texts} />
    );
}

export function Cards({ column, cards, model, texts }: CardsProps) {
  const renderCard = createCardRenderer(column, model, texts);
  return (
    <List class="cards" label={columnTitle(column, model, texts)}>
      {cards.map((card) => (
        <li key={card.key} style={{ top: toCssLength(card.top), height: toCssLength(card.height - GAP) }}>
          {renderCard(card)}
        </li>
      ))}
    </List>
  );
}
