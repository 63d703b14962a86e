/** Lists failing and stuck workloads above maps that are too large to take in at a glance. */

import { List } from "../../components/list.js";
import { parseSummaryKey } from "../../history/summary.js";
import { WithCode } from "../../markdown/inline-code.js";
import { describeFault, type FaultModel, findFailingPod } from "../../model/faults.js";
import { type PodDisplayState, SYMBOLS } from "../../model/pods.js";
import { warningsOf } from "../../model/problems.js";
import type { ViewModel } from "../../model/view-model.js";
import type { ShownReason } from "../../model/wait-reasons.js";
import type { WorkloadModel } from "../../model/workloads.js";
import type { Texts } from "../../texts/index.js";
import { ObjectButton } from "../object-button.js";

const MAX_LISTED = 3;

export const faultText = (fault: FaultModel, reason: ShownReason | undefined, { faults }: Texts): string =>
  fault.category ? faults[fault.category] : describeFault(fault, reason?.short);

export interface FaultsProps {
  readonly model: ViewModel;
  readonly waitReasons: ReadonlyMap<string, ShownReason>;
  /** Whether there are several namespaces, even if a filter leaves only one. */
  readonly showsNamespaces: boolean;
  readonly texts: Texts;
}

interface ProblemItem {
  readonly key: string;
  readonly look: PodDisplayState;
  readonly text: string;
}

/**
 * Splits the unnamed group, which holds all pods that have no workload, into one group per pod. Any other group
 * is returned unchanged.
 */
const splitStandalonePods = (group: WorkloadModel): readonly WorkloadModel[] =>
  group.name === "" ? group.slots.map((slot) => ({ ...group, key: slot.key, slots: [slot] })) : [group];

/** Lists the failing workloads, followed by the stuck workloads. */
function listProblems({ model, waitReasons, texts }: FaultsProps) {
  const { groups, hidesCauses } = model;
  const broken: ProblemItem[] = [];
  const stuck: ProblemItem[] = [];
  for (const group of groups.flatMap(splitStandalonePods)) {
    const { key } = group;
    const fault = findFailingPod(group, hidesCauses);
    const recorded = waitReasons.get(key);
    const reason = recorded?.isOld ? undefined : recorded;
    const obstacle = reason?.isStuck ? reason.short : warningsOf(model, group).at(0);
    if (fault) broken.push({ key, look: "failing", text: faultText(fault, reason, texts) });
    else if (obstacle) stuck.push({ key, look: "starting", text: obstacle });
  }
  return [...broken, ...stuck];
}

export function Faults(props: FaultsProps) {
  const problems = listProblems(props);
  const nameOf = (key: string): string => {
    const { namespace, name } = parseSummaryKey(key);
    return props.showsNamespaces ? `${namespace}/${name}` : name;
  };
  return (
    <List class="faults">
      {problems.slice(0, MAX_LISTED).map(({ key, look, text }) => (
        <li key={key}>
          <ObjectButton objectKey={key} class={look}>
            <span aria-hidden="true">{SYMBOLS[look]}</span> <strong>{nameOf(key)}</strong>: <WithCode text={text} />
          </ObjectButton>
        </li>
      ))}
      {problems.length > MAX_LISTED && <li class="empty">{props.texts.more(problems.length - MAX_LISTED)}</li>}
    </List>
  );
}
