import type { ComponentChild } from "preact";
import { type ClaimSummary, keyOf, parseSummaryKey, summaryKey, type VolumeSummary } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import type { ViewModel } from "../model/view-model.js";
import type { ClaimModel, UnboundVolume } from "../model/volumes.js";
import { namespaceToDisplay, type PageState } from "../state.js";
import type { Texts } from "../texts/index.js";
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

/** Renders the cells that claims and volumes have in common. */
function StorageCells({ of: object, state }: { readonly of: ClaimSummary | VolumeSummary; readonly state: PageState }) {
  const { namespace } = object.kind === "PersistentVolume" ? parseSummaryKey(object.claim ?? "") : object;
  return (
    <>
      <th scope="row">
        <ObjectButton objectKey={summaryKey(object)} class="name">
          {object.name}
        </ObjectButton>{" "}
        <small>{namespaceToDisplay(state, namespace)}</small>
      </th>
      <td>{object.size} </td>
      <td>{object.accessModes?.join(", ")} </td>
      <td>{object.storageClass} </td>
    </>
  );
}

function Claim({ of: { claim, condition, pods }, state }: ClaimProps) {
  const { texts } = state;
  const { volume } = claim;
  const status = claim.deleting ? "Terminating" : claim.status;
  return (
    <tr>
      <StorageCells of={claim} state={state} />
      <td>
        {condition !== "bound" && (
          <>
            <span class={`state ${CLAIM_CSS_CLASSES[condition]}`}>
              {hidesCauses(state) ? status : texts.claims[condition]}
            </span>{" "}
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
        )}{" "}
      </td>
      <td class="users">
        {pods.length === 0 ? texts.noUser : <span class="used-by">{texts.usedBy}</span>}{" "}
        {pods.slice(0, MAX_LISTED_PODS).map((pod) => (
          <>
            <ObjectButton objectKey={pod}>{parseSummaryKey(pod).name}</ObjectButton>{" "}
          </>
        ))}
        {pods.length > MAX_LISTED_PODS && texts.more(pods.length - MAX_LISTED_PODS)}
      </td>
    </tr>
  );
}

function Volume({ of: { volume, condition }, state }: { readonly of: UnboundVolume; readonly state: PageState }) {
  const { claim } = volume;
  const claimRef = parseSummaryKey(claim ?? "");
  const text = hidesCauses(state) ? volume.status : state.texts.volumeStates[condition](claimRef.name);
  return (
    <tr>
      <StorageCells of={volume} state={state} />
      <td>{claim ? <ObjectButton objectKey={claim}>{text}</ObjectButton> : text}</td>
    </tr>
  );
}

interface StorageTableProps {
  readonly title: string;
  readonly headings: readonly string[];
  readonly rows: readonly ComponentChild[];
}

const StorageTable = ({ title, headings, rows }: StorageTableProps) =>
  rows.length > 0 && (
    <>
      <h3>{title}</h3>
      <table aria-label={title}>
        <thead>
          <tr>
            {headings.map((heading) => (
              <th key={heading} scope="col">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{rows}</tbody>
      </table>
    </>
  );

/** Renders the claims with their volumes, followed by the unbound volumes. */
export function Volumes({ state, model }: { readonly state: PageState; readonly model: ViewModel }) {
  const { texts } = state;
  const { claims, unbound } = model.volumes;
  const [shown, showMoreButton] = usePaging([...claims, ...unbound], PAGE_SIZE, texts);
  const { mapColumns, storageColumns } = texts;
  const claimRows = shown.flatMap((item) => ("claim" in item ? <Claim key={item.key} of={item} state={state} /> : []));
  const volumeRows = shown.flatMap((item) =>
    "claim" in item ? [] : <Volume key={item.key} of={item} state={state} />,
  );
  return (
    <div class="volumes">
      <StorageTable title={mapColumns.claims} headings={[...storageColumns, mapColumns.pods]} rows={claimRows} />
      <StorageTable title={texts.unboundVolumes} headings={storageColumns} rows={volumeRows} />
      {showMoreButton}
    </div>
  );
}
