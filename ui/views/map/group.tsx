/** Renders a workload's box on the map, with its pods. The CSS class `said` marks text that only screen readers get. */
import { useContext } from "preact/hooks";
import { Icon } from "../../components/icon.js";
import { List } from "../../components/list.js";
import { parseSummaryKey } from "../../history/summary.js";
import { findFaultOf } from "../../model/injected-faults.js";
import { LINE_HEIGHT } from "../../model/map/cards.js";
import type { MapGroup, MapSection, MapSlot } from "../../model/map/groups.js";
import { SYMBOLS } from "../../model/pods.js";
import type { ViewModel } from "../../model/view-model.js";
import type { Texts } from "../../texts/index.js";
import { podStateLabel } from "../card.js";
import { PodCounts, PodDots } from "../dots.js";
import { ShownFaults } from "../injected-faults.js";
import { Labels, Notes, PlaceholderMark } from "../notes.js";
import { ObjectButton } from "../object-button.js";
import { ShownCount } from "../shown-count.js";
import { faultText } from "./faults.js";
import { toCssLength } from "./units.js";

/** Renders the sentences about what NetworkPolicies leave open. A click on one opens the policy that says so. */
function Access({ of: { accessRows, accessHeight } }: Pick<GroupProps, "of">) {
  if (accessRows.length === 0) return null;
  return (
    <div class="access" style={{ height: toCssLength(accessHeight) }}>
      {accessRows.map(({ text, objectKey, direction, lineCount }) => (
        <ObjectButton
          key={text}
          objectKey={objectKey}
          class="reach"
          style={{ "--lines": lineCount }}
          title={direction && `NetworkPolicy ${parseSummaryKey(objectKey).name}: ${text}`}
        >
          <span>{text}</span>
        </ObjectButton>
      ))}
    </div>
  );
}

/** A phone has room for a name of this length. */
const MAX_PLAIN_NAME_LENGTH = 30;

/** The pods of a workload differ only in their ends, so a long name is shortened before its end. */
function PodName({ name }: { readonly name: string }) {
  const end = name.length > MAX_PLAIN_NAME_LENGTH && /-[^-]{1,5}$/.exec(name)?.[0];
  if (!end) return <strong class="pod-name">{name}</strong>;
  return (
    <strong class="pod-name numbered">
      <span>{name.slice(0, -end.length)}</span>
      {end}
    </strong>
  );
}

function Pod({ of: { slot, isKeptForClaims, notes }, texts }: { readonly of: MapSlot; readonly texts: Texts }) {
  const { key, name, look, pod, nodeTrouble } = slot;
  const faults = useContext(ShownFaults);
  const fault = pod && findFaultOf(faults, pod);
  return (
    <ObjectButton
      objectKey={key}
      class={`tile slot-tile ${look}${fault ? " faulted" : ""}`}
      title={fault?.text ?? name}
    >
      <span class="line">
        <span class="sign" aria-hidden="true">
          {fault ? "↯" : SYMBOLS[look]}
        </span>
        <PodName name={name} />{" "}
        {pod && pod.restarts > 0 && (
          <small class="restarts" title={texts.restarts(pod.restarts)}>
            ↻ {pod.restarts}{" "}
          </small>
        )}
        {pod?.node && (
          <small class={nodeTrouble ? "at lost" : "at"}>
            <span class="said">{texts.facts.node} </span>
            {nodeTrouble && "✕ "}
            {pod.node}{" "}
          </small>
        )}
      </span>
      <small class={look === "ready" ? "said" : "note status"}>
        {isKeptForClaims ? texts.scaledDown : podStateLabel(slot, texts)}
      </small>
      {notes && <Notes of={notes} texts={texts} />}
    </ObjectButton>
  );
}

interface GroupProps {
  readonly of: MapGroup;
  readonly model: ViewModel;
  readonly texts: Texts;
  /** Folds or unfolds the pods of the workload with this key. */
  readonly onToggle: (key: string) => void;
}

/** Renders the pods that have one owner, such as a ReplicaSet, inside their workload's box. */
function Section({
  of: section,
  group: box,
  model,
  texts,
}: { readonly of: MapSection; readonly group: MapGroup } & Pick<GroupProps, "model" | "texts">) {
  const { key, labelTop, top, form, slots, labels, placeholders } = section;
  const { kind, name } = parseSummaryKey(key);
  const owner = model.snapshot.get(key);
  const revision = owner && "revision" in owner ? owner.revision : undefined;
  // A ReplicaSet is labelled without its Deployment's name.
  const workloadPrefix = `${box.workload.name}-`;
  const shortName = name.startsWith(workloadPrefix) ? name.slice(workloadPrefix.length) : name;
  const positionAt = (absoluteTop: number) => ({ top: toCssLength(absoluteTop - box.top) });
  return (
    <>
      {labelTop !== undefined && (
        <ObjectButton objectKey={key} class="owner" style={positionAt(labelTop)}>
          <span class="kind">{kind} </span>
          <b>{shortName}</b>
          {revision !== undefined && ` · ${texts.revision(revision)}`}
        </ObjectButton>
      )}
      {form !== "names" && (
        <div class="many" style={positionAt(top)}>
          {form === "counts" ? (
            <PodCounts pods={slots.map(({ slot }) => slot)} texts={texts} />
          ) : (
            <PodDots pods={slots.map(({ slot }) => slot)} texts={texts} />
          )}
          {placeholders && <PlaceholderMark images={placeholders} texts={texts} />}
          <Labels of={labels} texts={texts} />
        </div>
      )}
      {form === "names" && (
        <List class="cards">
          {slots.map((entry) => (
            <li key={entry.slot.key} style={{ ...positionAt(entry.top), height: toCssLength(entry.height) }}>
              <Pod of={entry} texts={texts} />
            </li>
          ))}
        </List>
      )}
    </>
  );
}

/** Renders the workload's name, kind and ready count, and the button that folds its pods. */
function GroupTitle({
  of: { workload, reason, warnings, sections, canFold },
  texts,
  onToggle,
}: Omit<GroupProps, "model">) {
  const { key, kind, name, ready, wanted } = workload;
  const isStandalonePods = name === "";
  const isFolded = sections.some(({ form }) => form !== "names");
  const isDegraded = reason !== undefined || warnings.length > 0 || (wanted !== undefined && ready < wanted);
  return (
    <p class="title">
      <Icon of={kind} />
      {isStandalonePods ? <b>{texts.loosePods}</b> : <ObjectButton objectKey={key}>{name}</ObjectButton>}{" "}
      <small class="note">
        <span />
        <span>{!isStandalonePods && kind}</span>
      </small>
      {!isStandalonePods && kind !== "CronJob" && (
        <span class={isDegraded ? "count lacks" : "count"}>{wanted === undefined ? ready : `${ready}/${wanted}`}</span>
      )}
      {canFold && (
        <button
          type="button"
          class="fold"
          tabIndex={-1}
          aria-expanded={!isFolded}
          aria-label={isFolded ? texts.unfold : texts.fold}
          onClick={() => onToggle(key)}
        >
          {isFolded ? "▸" : "▾"}
        </button>
      )}
    </p>
  );
}

function boxClass({ fault, reason, warnings }: MapGroup): string {
  if (fault) return "box broken";
  return reason?.isStuck || warnings.length > 0 ? "box stuck" : "box";
}

const reserveLines = (count: number) => ({ height: toCssLength(count * LINE_HEIGHT), "--lines": count });

export function WorkloadGroup({ of: box, model, texts, onToggle }: GroupProps) {
  const { reason, fault, causeLineCount, warnings, top, height, sections } = box;
  return (
    <li class={boxClass(box)} style={{ top: toCssLength(top), height: toCssLength(height) }}>
      <GroupTitle of={box} texts={texts} onToggle={onToggle} />
      <Access of={box} />
      {(fault || reason) && (
        <p
          class={reason?.isOld && !fault?.category ? "cause old" : "cause"}
          style={reserveLines(causeLineCount)}
          title={reason?.text}
        >
          <span>{fault ? faultText(fault, reason, texts) : reason?.short}</span>
        </p>
      )}
      {warnings.map(({ text, lineCount }) => (
        <p key={text} class="cause reported" style={reserveLines(lineCount)} title={text}>
          <span>{text}</span>
        </p>
      ))}
      <ShownCount shown={box.workload.slots.length} total={box.workload.unfilteredCount} texts={texts} />
      {sections.map((section) => (
        <Section key={section.key} of={section} group={box} model={model} texts={texts} />
      ))}
    </li>
  );
}
