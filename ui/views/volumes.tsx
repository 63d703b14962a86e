import { type ComponentChild, Fragment } from "preact";
import { usePaging } from "../components/paging.js";
import { type ClaimSummary, keyOf, parseSummaryKey, summaryKey, type VolumeSummary } from "../history/summary.js";
import { hidesCauses } from "../model/causes.js";
import { listProblemsOf, problemWithFactsOf } from "../model/problems.js";
import type { ViewModel } from "../model/view-model.js";
import {
  type ClaimModel,
  claimStateLabel,
  formatPercent,
  type MeasuredVolume,
  type UnboundVolume,
} from "../model/volumes.js";
import { namespaceToDisplay, type PageState } from "../state/page-state.js";
import type { Texts } from "../texts/index.js";
import { ObjectButton } from "./object-button.js";
import { Reason } from "./reason.js";
import { isGeneratedVolumeName } from "./short-name.js";

const PAGE_SIZE = 100;
/** The maximum number of pods to name for a claim. */
const MAX_LISTED_PODS = 8;
/** `pvc-` and the first group of the UID. */
const SHORT_NAME_LENGTH = 12;

/** A longer name may be broken anywhere, so that it cannot push other columns off the screen. */
const MAX_UNBROKEN_LENGTH = 20;

const nameClassOf = (name = ""): string => (name.length > MAX_UNBROKEN_LENGTH ? "long" : "unbroken");

interface RowProps<Model> {
  readonly of: Model;
  readonly state: PageState;
  readonly storage: StorageView;
}

interface StorageView extends Pick<ViewModel, "snapshot" | "problems"> {
  /** By the name of the volume. Undefined until the server has answered. */
  readonly usage: ReadonlyMap<string, MeasuredVolume> | undefined;
  readonly isPast: boolean;
  readonly texts: Texts;
}

/** The CSS classes of the statuses of claims and volumes that stand out. */
export const STATUS_CSS_CLASSES: Readonly<Partial<Record<string, string>>> = {
  Lost: "failing",
  Failed: "failing",
  Terminating: "leaving",
};

/** A generated name is long, and its start is enough to tell it from others. Screen readers get the whole name. */
function VolumeName({ name }: { readonly name: string }) {
  if (!isGeneratedVolumeName(name)) return <>{name}</>;
  return (
    <>
      <span aria-hidden="true">{name.slice(0, SHORT_NAME_LENGTH)}…</span>
      <span class="said">{name}</span>
    </>
  );
}

/** Says how full a volume is, or why that is not known. */
function describeUsage(volume: VolumeSummary, { usage, problems, isPast, texts }: StorageView): string | undefined {
  if (isPast) return texts.unmeasured.past;
  const used = usage?.get(volume.name);
  if (!used) return usage && texts.unmeasured[volume.unmeasured ?? "other"];
  const percent = formatPercent(used.usedBytes, used.capacityBytes);
  const isOverflowing = used.usedBytes > used.capacityBytes && problems?.get(summaryKey(volume))?.condition !== "full";
  return isOverflowing ? `${percent} (${texts.notEnforced})` : percent;
}

/** Renders a volume's reclaim policy and its usage. Where the columns have no headings, the cells name themselves. */
function VolumeCells({ name = "", storage }: { readonly name: string | undefined; readonly storage: StorageView }) {
  const { snapshot, texts } = storage;
  const object = snapshot.get(keyOf("PersistentVolume", "", name));
  const volume = object?.kind === "PersistentVolume" ? object : undefined;
  return (
    <>
      <LabelledCell label={texts.reclaimPolicy} value={volume?.reclaimPolicy} />
      <LabelledCell label={texts.usage} value={volume && describeUsage(volume, storage)} />
    </>
  );
}

const LabelledCell = ({ label, value }: { readonly label: string; readonly value: string | undefined }) => (
  <td>
    {value && <span class="cell-label">{label}: </span>}
    {value}{" "}
  </td>
);

/** Renders the cells that claims and volumes have in common. */
function StorageCells({ of: object, state }: { readonly of: ClaimSummary | VolumeSummary; readonly state: PageState }) {
  const { namespace } = object.kind === "PersistentVolume" ? parseSummaryKey(object.claim ?? "") : object;
  return (
    <>
      <th scope="row">
        <ObjectButton objectKey={summaryKey(object)} class={`name ${nameClassOf(object.name)}`}>
          {object.name}
        </ObjectButton>{" "}
        <small>{namespaceToDisplay(state, namespace)}</small>
      </th>
      <td>{object.size} </td>
      <td>{object.accessModes?.join(", ")} </td>
      <td>
        <span class={nameClassOf(object.storageClass)}>{object.storageClass}</span>{" "}
      </td>
    </>
  );
}

export function claimLook({ status, condition }: ClaimModel): string {
  if (status === "Bound") return condition ? "failing" : "ready";
  return STATUS_CSS_CLASSES[status] ?? "starting";
}

function Claim({ of: model, state, storage }: RowProps<ClaimModel>) {
  const { claim, waitsForPod, condition, pods } = model;
  const { texts } = state;
  const { volume } = claim;
  const statusText = waitsForPod && !hidesCauses(state) ? texts.waitsForPod : claimStateLabel(model, texts);
  // A node that is down may still have the volume mounted.
  const withoutPods = condition === "nodeDown" ? "" : texts.noUser;
  return (
    <tr>
      <StorageCells of={claim} state={state} />
      <td>
        <span class={`state ${claimLook(model)}`}>{statusText}</span>{" "}
      </td>
      <td>
        {volume && (
          <ObjectButton
            objectKey={keyOf("PersistentVolume", "", volume)}
            title={volume}
            class={isGeneratedVolumeName(volume) ? "unbroken" : nameClassOf(volume)}
          >
            <VolumeName name={volume} />
          </ObjectButton>
        )}{" "}
      </td>
      <VolumeCells name={volume} storage={storage} />
      <td class="users">
        {pods.length === 0 ? withoutPods : <span class="cell-label">{texts.usedBy}</span>}{" "}
        {pods.slice(0, MAX_LISTED_PODS).map((pod) => (
          <>
            <ObjectButton objectKey={pod} class={nameClassOf(parseSummaryKey(pod).name)}>
              {parseSummaryKey(pod).name}
            </ObjectButton>{" "}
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

function Volume({ of: unbound, state, storage }: RowProps<UnboundVolume>) {
  const { volume, status } = unbound;
  const text = hidesCauses(state) ? status : describeStatus(unbound, state.texts);
  return (
    <tr>
      <StorageCells of={volume} state={state} />
      <td>{volume.claim ? <ObjectButton objectKey={volume.claim}>{text}</ObjectButton> : text} </td>
      <VolumeCells name={volume.name} storage={storage} />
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
  const { mapColumns, storageColumns, volumeColumn, reclaimPolicy } = texts;
  const { snapshot, problems } = model;
  const usage = model.usage && new Map(model.usage.map((used) => [used.name, used]));
  const storage = { snapshot, problems, usage, isPast: state.moment !== undefined, texts };
  const claimHeadings = [...storageColumns, volumeColumn, reclaimPolicy, texts.usage, mapColumns.pods];
  const volumeHeadings = [...storageColumns, reclaimPolicy, texts.usage];
  const renderRows = (item: ClaimModel | UnboundVolume) => {
    const volumeKey = keyOf("PersistentVolume", "", ("claim" in item && item.claim.volume) || "");
    const messages = listProblemsOf(model, [item.key, volumeKey]).map(({ key }) => problemWithFactsOf(model, key));
    return (
      <Fragment key={item.key}>
        {"claim" in item ? (
          <Claim of={item} state={state} storage={storage} />
        ) : (
          <Volume of={item} state={state} storage={storage} />
        )}
        {messages.length > 0 && (
          <tr class="diagnosis">
            <td colSpan={("claim" in item ? claimHeadings : volumeHeadings).length}>
              {messages.map((text) => (
                <Reason key={text} text={text} />
              ))}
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
      <StorageTable title={mapColumns.claims} headings={claimHeadings} rows={claimRows} />
      <StorageTable title={texts.unboundVolumes} headings={volumeHeadings} rows={volumeRows} />
      {showMoreButton}
    </div>
  );
}
