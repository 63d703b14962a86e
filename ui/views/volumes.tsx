import { keyOf, parseSummaryKey } from "../history/summary.js";
import type { ViewModel } from "../model/view-model.js";
import type { ClaimModel, UnboundVolume } from "../model/volumes.js";
import { namespaceToDisplay, type PageState } from "../state.js";
import type { Texts } from "../texts/index.js";
import { List } from "./list.js";
import { ObjectButton } from "./object-button.js";
import { usePaging } from "./paging.js";
import { isGeneratedVolumeName } from "./short-name.js";

const PAGE_SIZE = 100;
/** The maximum number of pods to name for a claim. */
const MAX_LISTED_PODS = 8;

interface ClaimProps {
  readonly of: ClaimModel;
  readonly state: PageState;
}

/** The CSS class for each condition of a claim that is not bound. */
export const CLAIM_CSS_CLASSES: Readonly<Record<Exclude<ClaimModel["condition"], "bound">, string>> = {
  lost: "failing",
  leaving: "leaving",
  waitsForPod: "starting",
  unbound: "starting",
};

/** Shows a claim's bound volume. A generated name is uninformative, so only screen readers get it. */
function BoundTo({ volume, texts }: { readonly volume: string; readonly texts: Texts }) {
  if (!isGeneratedVolumeName(volume)) return <>{texts.boundTo(volume)}</>;
  return (
    <>
      {texts.bound}
      <span class="said"> {volume}</span>
    </>
  );
}

function Claim({ of: { key, claim, condition, pods }, state }: ClaimProps) {
  const { texts } = state;
  const { name, namespace, size, storageClass, volume } = claim;
  return (
    <li>
      <ObjectButton objectKey={key} class="name">
        {name}
      </ObjectButton>{" "}
      <small>{[namespaceToDisplay(state, namespace), size, storageClass].filter(Boolean).join(" · ")}</small>{" "}
      <span>
        {condition !== "bound" && (
          <>
            <span class={`state ${CLAIM_CSS_CLASSES[condition]}`}>{texts.claims[condition]}</span>{" "}
          </>
        )}
        {volume && (
          <ObjectButton
            objectKey={keyOf("PersistentVolume", "", volume)}
            class={condition === "bound" ? "state ready" : undefined}
            title={volume}
          >
            {condition === "bound" ? <BoundTo volume={volume} texts={texts} /> : volume}
          </ObjectButton>
        )}
      </span>{" "}
      {condition !== "waitsForPod" && (
        <span class="users">
          {pods.length === 0 ? texts.noUser : texts.usedBy}{" "}
          {pods.slice(0, MAX_LISTED_PODS).map((pod) => (
            <>
              <ObjectButton objectKey={pod}>{parseSummaryKey(pod).name}</ObjectButton>{" "}
            </>
          ))}
          {pods.length > MAX_LISTED_PODS && texts.more(pods.length - MAX_LISTED_PODS)}
        </span>
      )}
    </li>
  );
}

interface VolumeProps {
  readonly of: UnboundVolume;
  readonly state: PageState;
}

function Volume({ of: { key, volume, condition }, state }: VolumeProps) {
  const { texts } = state;
  const { name, size, storageClass, claim } = volume;
  const claimRef = parseSummaryKey(claim ?? "");
  const text = texts.volumeStates[condition](claimRef.name);
  return (
    <li>
      <ObjectButton objectKey={key} class="name">
        {name}
      </ObjectButton>{" "}
      <small>{[namespaceToDisplay(state, claimRef.namespace), size, storageClass].filter(Boolean).join(" · ")}</small>{" "}
      {claim ? <ObjectButton objectKey={claim}>{text}</ObjectButton> : text}
    </li>
  );
}

/** Renders the claims with their volumes, followed by the unbound volumes. */
export function Volumes({ state, model }: { readonly state: PageState; readonly model: ViewModel }) {
  const { texts } = state;
  const { claims, unbound } = model.volumes;
  const [shown, showMoreButton] = usePaging([...claims, ...unbound], PAGE_SIZE, texts);
  return (
    <div class="volumes">
      <List class="list rows">
        {shown.map((item) =>
          "claim" in item ? (
            <Claim key={item.key} of={item} state={state} />
          ) : (
            <Volume key={item.key} of={item} state={state} />
          ),
        )}
      </List>
      {showMoreButton}
    </div>
  );
}
