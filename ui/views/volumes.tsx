import { keyOf, parseSummaryKey } from "../film/summary.js";
import type { ScenePicture } from "../picture/picture.js";
import type { ClaimPicture, LooseVolume } from "../picture/volumes.js";
import { namespaceShown, type PageState } from "../state.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { List } from "./list.js";
import { isGenerated } from "./short-name.js";

/** The most claims, and the most volumes without a claim, that are shown one by one. */
const MOST = 200;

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
      )}{" "}
      {condition !== "waitsForPod" && (
        <span class="users">
          {pods.length === 0 ? words.noUser : words.usedBy}{" "}
          {pods.map((pod) => (
            <>
              <Choose of={pod}>{parseSummaryKey(pod).name}</Choose>{" "}
            </>
          ))}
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
  const hidden = Math.max(0, claims.length - MOST) + Math.max(0, loose.length - MOST);
  return (
    <section class="volumes" aria-labelledby="volumes">
      <h2 id="volumes">{words.volumes}</h2>
      {claims.length + loose.length === 0 && <p class="empty">{words.noVolumes}</p>}
      <List class="list">
        {claims.slice(0, MOST).map((one) => (
          <Claim key={one.key} of={one} state={state} />
        ))}
        {loose.slice(0, MOST).map((one) => (
          <Volume key={one.key} of={one} state={state} />
        ))}
      </List>
      {hidden > 0 && <p class="empty">{words.more(hidden)}</p>}
    </section>
  );
}
