import { Icon } from "../components/icon.js";
import { List } from "../components/list.js";
import { usePaging } from "../components/paging.js";
import { summaryKey } from "../history/summary.js";
import { Mention } from "../markdown/inline-code.js";
import { findFailingPod } from "../model/faults.js";
import { countPods, isLarge } from "../model/map/groups.js";
import { buildPodNotes } from "../model/notes.js";
import { warningsOf } from "../model/problems.js";
import type { ViewModel } from "../model/view-model.js";
import type { ShownReason } from "../model/wait-reasons.js";
import { findWaitingKeys, type WorkloadModel } from "../model/workloads.js";
import { namespaceToDisplay, type PageState } from "../state/page-state.js";
import { PodCard } from "./card.js";
import { PodDotsOrCounts } from "./dots.js";
import { ObjectButton } from "./object-button.js";
import { Reason } from "./reason.js";
import { ShownCount } from "./shown-count.js";

/** The maximum number of pods that are shown as cards; more are shown as dots. */
const MAX_CARDS = 24;
const PAGE_SIZE = 60;

interface WorkloadProps {
  readonly workload: WorkloadModel;
  readonly state: PageState;
  readonly model: ViewModel;
  /** A workload with more pods than this does not show them as cards. */
  readonly maxCards: number;
  /** The number of pods of all workloads in the view. */
  readonly podsInView: number;
  /** What each waiting object is waiting for, by its key. */
  readonly waitReasons: ReadonlyMap<string, ShownReason>;
}

function Title({
  workload: { key, kind, name, namespace, ready, wanted },
  state,
  countClass,
}: Pick<WorkloadProps, "workload" | "state"> & { readonly countClass: string }) {
  const { texts } = state;
  const shownNamespace = namespaceToDisplay(state, namespace);
  const isStandalonePods = name === "";
  if (isStandalonePods) return <h3>{[texts.loosePods, shownNamespace].filter(Boolean).join(" · ")}</h3>;
  return (
    <h3>
      <Icon of={kind} /> <ObjectButton objectKey={key}>{name}</ObjectButton>{" "}
      <small>{[kind, shownNamespace].filter(Boolean).join(" · ")}</small>{" "}
      {kind !== "CronJob" && (
        <span class={`count ${countClass}`}>
          {kind === "Job" ? texts.doneOf(ready, wanted) : texts.readyOf(ready, wanted)}
        </span>
      )}
    </h3>
  );
}

/** Chooses the CSS class that highlights a workload's ready count. */
function readyCountClass(isFault: boolean, isIncomplete: boolean): string {
  if (isFault) return "lost";
  return isIncomplete ? "lacks" : "";
}

function Workload({ workload, state, model, maxCards, podsInView, waitReasons }: WorkloadProps) {
  const { kind, slots, wanted, ready, retainedClaims } = workload;
  const { texts } = state;
  const isFault = findFailingPod(workload) !== undefined;
  const reasons = findWaitingKeys([workload]).flatMap((waiting) => waitReasons.get(waiting) ?? []);
  const warnings = warningsOf(model, workload).filter((warning) => !reasons.some(({ text }) => text.includes(warning)));
  const isIncomplete = reasons.length + warnings.length > 0 || (wanted !== undefined && ready < wanted);
  return (
    <section class={`group ${kind}`}>
      <Title workload={workload} state={state} countClass={readyCountClass(isFault, isIncomplete)} />
      {warnings.map((text) => (
        <Reason key={text} text={text} />
      ))}
      {reasons.map(({ text, isOld }) => (
        <Mention.Provider key={text} value={{ snapshot: model.snapshot, objectKey: workload.key, text }}>
          <Reason text={text} isOld={isOld} isFault={isFault} />
        </Mention.Provider>
      ))}
      <ShownCount shown={slots.length} total={workload.unfilteredCount} texts={texts} />
      {slots.length > maxCards ? (
        <PodDotsOrCounts pods={slots} podsInView={podsInView} texts={texts} />
      ) : (
        <List as={kind === "StatefulSet" ? "ol" : "ul"} class="slots">
          {slots.map((slot) => (
            <PodCard
              key={slot.key}
              of={slot}
              notes={buildPodNotes(model, slot)}
              problems={model.problems}
              texts={texts}
            />
          ))}
        </List>
      )}
      {retainedClaims.length > 0 && (
        <p class="kept">
          {texts.keptClaims}:{" "}
          {retainedClaims.map((claim) => (
            <>
              <ObjectButton objectKey={summaryKey(claim)}>{claim.name}</ObjectButton>{" "}
            </>
          ))}
        </p>
      )}
    </section>
  );
}

export function Workloads({ state, model, waitReasons }: Omit<WorkloadProps, "workload" | "maxCards" | "podsInView">) {
  const { groups } = model;
  const [shown, showMoreButton] = usePaging(groups, PAGE_SIZE, state.texts);
  const isCrowded = groups.length > 1 && isLarge(groups);
  const podsInView = countPods(groups);
  const maxCards = isCrowded ? 0 : MAX_CARDS;
  return (
    <>
      <div class={isCrowded ? "workloads crowded" : "workloads"}>
        {shown.map((group) => (
          <Workload
            key={group.key}
            workload={group}
            state={state}
            model={model}
            maxCards={maxCards}
            podsInView={podsInView}
            waitReasons={waitReasons}
          />
        ))}
      </div>
      {showMoreButton}
    </>
  );
}
