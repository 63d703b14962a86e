import { type ComponentChild, Fragment } from "preact";
import { type ClaimSummary, keyOf, parseSummaryKey, summaryKey, type VolumeSummary } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import type { ViewModel } from "../model/view-model.js";
import type { ClaimModel, UnboundVolume } from "../model/volumes.js";
import { namespaceToDisplay, type PageState } from "../state.js";
import type { Texts } from "../texts/index.js";
import { ObjectButton } from "./object-button.js";
import { usePaging } from "./paging.js";
import { Reason } from "./reason.js";
import { isGeneratedVolumeName } from "./short-name.js";

const PAGE_SIZE = 100;
/** The maximum number of pods to name for a claim. */
const MAX_LISTED_PODS = 8;

interface RowProps<Model> {
  readonly of: Model;
  readonly state: PageState;
}

/** The CSS classes of the statuses of claims and volumes that stand out. */
export const STATUS_CSS_CLASSES: Readonly<Partial<Record<string, string>>> = {
  Lost: "failing",
  Failed: "failing",
  Terminating: "leaving",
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

function Claim({ of: { claim, status, waitsForPod, pods }, state }: RowProps<ClaimModel>) {
  const { texts } = state;
  const { volume } = claim;
  const isBound = status === "Bound";
  return (
    <tr>
      <StorageCells of={claim} state={state} />
      <td>
        {!isBound && (
          <>
            <span class={`state ${STATUS_CSS_CLASSES[status] ?? "starting"}`}>
              {waitsForPod && !hidesCauses(state) ? texts.waitsForPod : status}
            </span>{" "}
          </>
        )}
        {volume && (
          <ObjectButton
            objectKey={keyOf("PersistentVolume", "", volume)}
            class={isBound ? "state ready" : undefined}
            title={volume}
          >
            {isBound ? <BoundTo volume={volume} texts={texts} /> : volume}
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

function describeStatus({ volume: { claim }, status }: UnboundVolume, { volumeStates }: Texts): string {
  const { name } = parseSummaryKey(claim ?? "");
  if (status === "Available") return claim ? volumeStates.reserved(name) : volumeStates.free;
  return status === "Released" || status === "Failed" ? volumeStates.released(status, name) : status;
}

function Volume({ of: unbound, state }: RowProps<UnboundVolume>) {
  const { volume, status } = unbound;
  const text = hidesCauses(state) ? status : describeStatus(unbound, state.texts);
  return (
    <tr>
      <StorageCells of={volume} state={state} />
      <td>{volume.claim ? <ObjectButton objectKey={volume.claim}>{text}</ObjectButton> : text}</td>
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

/** Renders the claims with their volumes, followed by the unbound volumes. A problem gets a row of its own. */
export function Volumes({ state, model }: { readonly state: PageState; readonly model: ViewModel }) {
  const { texts } = state;
  const { claims, unbound } = model.volumes;
  const [shown, showMoreButton] = usePaging([...claims, ...unbound], PAGE_SIZE, texts);
  const { mapColumns, storageColumns } = texts;
  const renderRows = (item: ClaimModel | UnboundVolume) => {
    const problem = model.problems?.get(item.key)?.message;
    return (
      <Fragment key={item.key}>
        {"claim" in item ? <Claim of={item} state={state} /> : <Volume of={item} state={state} />}
        {problem && (
          <tr class="diagnosis">
            <td colSpan={storageColumns.length + Number("claim" in item)}>
              <Reason text={problem} />
            </td>
          </tr>
        )}
      </Fragment>
    );
  };
  const claimRows = shown.filter((item) => "claim" in item).map(renderRows);
  const volumeRows = shown.filter((item) => !("claim" in item)).map(renderRows);
  return (
    <div class="volumes">
      <StorageTable title={mapColumns.claims} headings={[...storageColumns, mapColumns.pods]} rows={claimRows} />
      <StorageTable title={texts.unboundVolumes} headings={storageColumns} rows={volumeRows} />
      {showMoreButton}
    </div>
  );
}
