/** What is broken or does not go on, above maps that are too large to see it at once. */
import { parseSummaryKey } from "../../film/summary.js";
import type { ShownReason } from "../../film/told.js";
import { type FaultPicture, faultOf, kubeletMessage } from "../../picture/faults.js";
import { type PodLook, SIGNS } from "../../picture/pods.js";
import type { WorkloadPicture } from "../../picture/workloads.js";
import type { Words } from "../../words/index.js";
import { Choose } from "../choose.js";
import { List } from "../list.js";

/** The most workloads to name. */
const MOST = 3;

export const faultText = (fault: FaultPicture, reason: ShownReason | undefined, { faults }: Words): string =>
  fault.name ? faults[fault.name] : kubeletMessage(fault, reason?.short);

interface FaultsProps {
  readonly groups: readonly WorkloadPicture[];
  readonly waits: ReadonlyMap<string, ShownReason>;
  readonly showsNamespaces: boolean;
  readonly words: Words;
}

interface TroublePicture {
  readonly key: string;
  readonly look: PodLook;
  readonly text: string;
}

/** Pods without a workload are named one by one. */
const apart = (group: WorkloadPicture): readonly WorkloadPicture[] =>
  group.name === ""
    ? group.slots.filter(({ look }) => look !== "ready").map((slot) => ({ ...group, key: slot.key, slots: [slot] }))
    : [group];

/** What is broken comes first. */
function troublesIn({ groups, waits, words }: FaultsProps) {
  const broken: TroublePicture[] = [];
  const stuck: TroublePicture[] = [];
  for (const group of groups.flatMap(apart)) {
    const { key } = group;
    const fault = faultOf(group);
    const told = waits.get(key);
    const reason = told?.isOld ? undefined : told;
    if (fault) broken.push({ key, look: "failing", text: faultText(fault, reason, words) });
    else if (reason?.isStuck) stuck.push({ key, look: "starting", text: reason.short });
  }
  return [...broken, ...stuck];
}

export function Faults(props: FaultsProps) {
  const troubles = troublesIn(props);
  const nameOf = (key: string): string => {
    const { namespace, name } = parseSummaryKey(key);
    return props.showsNamespaces ? `${namespace}/${name}` : name;
  };
  return (
    <List class="faults">
      {troubles.slice(0, MOST).map(({ key, look, text }) => (
        <li key={key}>
          <Choose of={key} class={look}>
            <span aria-hidden="true">{SIGNS[look]}</span> <strong>{nameOf(key)}</strong>: {text}
          </Choose>
        </li>
      ))}
      {troubles.length > MOST && <li class="empty">{props.words.more(troubles.length - MOST)}</li>}
    </List>
  );
}
