import { summaryKey } from "../history/summary.js";
import type { ShownReason } from "../history/wait-reasons.js";
import { findFailingPod } from "../model/faults.js";
import { countPods, isLarge } from "../model/map/groups.js";
import { buildPodNotes } from "../model/notes.js";
import type { ViewModel } from "../model/view-model.js";
import { findWaitingKeys, type WorkloadModel } from "../model/workloads.js";
import { namespaceShown, type PageState } from "../state.js";
import { Card } from "./card.js";
import { ManyPods } from "./dots.js";
import { Icon } from "./icon.js";
import { List } from "./list.js";
import { ObjectButton } from "./object-button.js";
import { usePaging } from "./paging.js";
import { Reason } from "./reason.js";

/** The maximum number of pods that are shown as cards; more are shown as dots. */
const MAX_CARDS = 24;
const PAGE = 60;

interface WorkloadProps {
  readonly of: WorkloadModel;
  readonly state: PageState;
  readonly model: ViewModel;
  readonly maxCards: number;
  readonly podsInView: number;
  readonly waits: ReadonlyMap<string, ShownReason>;
}

function Title({
  of: { key, kind, name, namespace, ready, wanted },
  state,
  look,
}: Pick<WorkloadProps, "of" | "state"> & { readonly look: string }) {
  const { texts } = state;
  const shownNamespace = namespaceShown(state, namespace);
  if (name === "") return <h3>{[texts.loosePods, shownNamespace].filter(Boolean).join(" · ")}</h3>;
  return (
    <h3>
      <Icon of={kind} /> <ObjectButton of={key}>{name}</ObjectButton>{" "}
      <small>{[kind, shownNamespace].filter(Boolean).join(" · ")}</small>{" "}
      {kind !== "CronJob" && (
        <span class={`count ${look}`}>
          {kind === "Job" ? texts.doneOf(ready, wanted) : texts.readyOf(ready, wanted)}
        </span>
      )}
    </h3>
  );
}

function Workload({ of, state, model, maxCards, podsInView, waits }: WorkloadProps) {
  const { kind, slots, wanted, ready, retainedClaims } = of;
  const { texts } = state;
  const isFault = findFailingPod(of) !== undefined;
  const reasons = findWaitingKeys([of]).flatMap((waiting) => waits.get(waiting) ?? []);
  return (
    <section class={`group ${kind}`}>
      <Title
        of={of}
        state={state}
        look={isFault ? "lost" : reasons.length > 0 || (wanted !== undefined && ready < wanted) ? "lacks" : ""}
      />
      {reasons.map(({ text, isOld }) => (
        <Reason key={text} text={text} isOld={isOld} isFault={isFault} />
      ))}
      {slots.length > maxCards ? (
        <ManyPods pods={slots} podsInView={podsInView} texts={texts} />
      ) : (
        <List as={kind === "StatefulSet" ? "ol" : "ul"} class="slots">
          {slots.map((slot) => (
            <Card key={slot.key} of={slot} notes={buildPodNotes(model, slot)} texts={texts} />
          ))}
        </List>
      )}
      {retainedClaims.length > 0 && (
        <p class="kept">
          {texts.keptClaims}:{" "}
          {retainedClaims.map((claim) => (
            <>
              <ObjectButton of={summaryKey(claim)}>{claim.name}</ObjectButton>{" "}
            </>
          ))}
        </p>
      )}
    </section>
  );
}

export function Workloads({ state, model, waits }: Omit<WorkloadProps, "of" | "maxCards" | "podsInView">) {
  const { groups } = model;
  const [shown, more] = usePaging(groups, PAGE, state.texts);
  const isCrowded = groups.length > 1 && isLarge(groups);
  const podsInView = countPods(groups);
  const maxCards = isCrowded ? 0 : MAX_CARDS;
  return (
    <>
      <div class={isCrowded ? "workloads crowded" : "workloads"}>
        {shown.map((group) => (
          <Workload
            key={group.key}
            of={group}
            state={state}
            model={model}
            maxCards={maxCards}
            podsInView={podsInView}
            waits={waits}
          />
        ))}
      </div>
      {more}
    </>
  );
}
