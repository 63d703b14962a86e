import { keyOf, parseSummaryKey } from "../film/summary.js";
import type { ScenePicture } from "../picture/picture.js";
import type { ClaimPicture, LooseVolume } from "../picture/volumes.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";
import { usePaging } from "./paging.js";
import { isGenerated } from "./short-name.js";

const PAGE = 100;
/** The most pods to name for a claim. */
const MOST_USERS = 8;

interface ClaimProps {
  readonly of: ClaimPicture;
  readonly state: PageState;
}

export const CLAIM_LOOKS: Readonly<Record<Exclude<ClaimPicture["condition"], "bound">, string>> = {
  lost: "failing",
  leaving: "leaving",
  waitsForPod: "starting",
  unbound: "starting",
};

/** A generated name is only for screen readers, because it says nothing. */
function BoundTo({ volume, words }: { readonly volume: string; readonly words: Words }) {
  if (!isGenerated(volume)) return <>{words.boundTo(volume)}</>;
  return (
    <>
      {words.bound}
      <span class="said"> {volume}</span>
    </>
  );
}

function Claim({ of: { key, claim, condition, pods }, state }: ClaimProps) {
  const { words } = state;
  const { name, namespace, size, storageClass, volume } = claim;
  return (
    <li>
      <Choose of={key} class="name">
        {name}
      </Choose>{" "}
      <small>{[namespaceShown(state, namespace), size, storageClass].filter(Boolean).join(" · ")}</small>{" "}
      <span>
        {condition !== "bound" && (
          <>
            <span class={`state ${CLAIM_LOOKS[condition]}`}>{words.claims[condition]}</span>{" "}
          </>
        )}
        {volume && (
          <Choose
            of={keyOf("PersistentVolume", "", volume)}
            class={condition === "bound" ? "state ready" : undefined}
            title={volume}
          >
            {condition === "bound" ? <BoundTo volume={volume} words={words} /> : volume}
          </Choose>
        )}
      </span>{" "}
      {condition !== "waitsForPod" && (
        <span class="users">
          {pods.length === 0 ? words.noUser : words.usedBy}{" "}
          {pods.slice(0, MOST_USERS).map((pod) => (
            <>
              <Choose of={pod}>{parseSummaryKey(pod).name}</Choose>{" "}
            </>
          ))}
          {pods.length > MOST_USERS && words.more(pods.length - MOST_USERS)}
        </span>
      )}
    </li>
  );
}

interface VolumeProps {
  readonly of: LooseVolume;
  readonly state: PageState;
}

function Volume({ of: { key, volume, condition }, state }: VolumeProps) {
  const { words } = state;
  const { name, size, storageClass, claim } = volume;
  const before = parseSummaryKey(claim ?? "");
  const text = words.volumeStates[condition](before.name);
  return (
    <li>
      <Choose of={key} class="name">
        {name}
      </Choose>{" "}
      <small>{[namespaceShown(state, before.namespace), size, storageClass].filter(Boolean).join(" · ")}</small>{" "}
      {claim ? <Choose of={claim}>{text}</Choose> : text}
    </li>
  );
}

/** The claims with their volumes, and below them the volumes that no claim has. */
export function Volumes({ state, picture }: { readonly state: PageState; readonly picture: ScenePicture }) {
  const { words } = state;
  const { claims, loose } = picture.volumes;
  const [shown, more] = usePaging([...claims, ...loose], PAGE, words);
  return (
    <div class="volumes">
      <List class="list rows">
        {shown.map((one) =>
          "claim" in one ? (
            <Claim key={one.key} of={one} state={state} />
          ) : (
            <Volume key={one.key} of={one} state={state} />
          ),
        )}
      </List>
      {more}
    </div>
  );
}
