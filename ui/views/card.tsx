import { List } from "../components/list.js";
import { keyOf, parseSummaryKey } from "../history/summary.js";
import type { PodNotes } from "../model/notes.js";
import { SYMBOLS } from "../model/pods.js";
import type { ViewModel } from "../model/view-model.js";
import { claimStateLabel, statusOf } from "../model/volumes.js";
import type { PodSlot } from "../model/workloads.js";
import type { Texts } from "../texts/index.js";
import { Notes } from "./notes.js";
import { ObjectButton } from "./object-button.js";

/** Returns a short label for a pod's state, or kubectl's status if the pod has a problem. */
export function podStateLabel({ look, pod }: Pick<PodSlot, "look" | "pod">, texts: Texts): string {
  if (look === "failing" || look === "starting")
    return pod?.status === "Running" ? texts.notReady : (pod?.status ?? "");
  return texts.looks[look];
}

interface ClaimChipProps extends Pick<CardProps, "problems" | "texts"> {
  readonly of: PodSlot["claims"][number];
  readonly namespace: string;
}

function ClaimChip({ of: { name, claim }, namespace, problems, texts }: ClaimChipProps) {
  const key = keyOf("PersistentVolumeClaim", namespace, name);
  const condition = problems?.get(key)?.condition;
  const status = claim && statusOf(claim);
  const unusualState = status && (condition || status !== "Bound") && claimStateLabel({ status, condition }, texts);
  return (
    <li class={condition && "lost"}>
      PVC <ObjectButton objectKey={key}>{[name, claim?.size, unusualState].filter(Boolean).join(", ")}</ObjectButton>
    </li>
  );
}

interface CardProps {
  readonly of: PodSlot;
  readonly notes: PodNotes;
  readonly problems: ViewModel["problems"];
  readonly texts: Texts;
}

/** Renders a pod, or a placeholder for a missing one. */
export function PodCard({ of: slot, notes, problems, texts }: CardProps) {
  const { key, name, look, pod, claims, nodeTrouble } = slot;
  const { namespace } = parseSummaryKey(key);
  return (
    <li class={`slot ${look}`}>
      <ObjectButton objectKey={key} class="pod">
        <span class="sign" aria-hidden="true">
          {SYMBOLS[look]}
        </span>
        <strong class="pod-name">{name}</strong> <span class="state">{podStateLabel(slot, texts)}</span>
      </ObjectButton>
      <Notes of={notes} texts={texts} />
      <List class="facts">
        {pod && pod.restarts > 0 && <li class="restarts">{texts.restarts(pod.restarts)}</li>}
        {pod && (
          <li class={nodeTrouble ? "lost" : undefined}>
            {pod.node ? texts.onNode(pod.node) : texts.noNode}
            {nodeTrouble && ` (${texts[nodeTrouble]})`}
          </li>
        )}
        {claims.map((claim) => (
          <ClaimChip key={claim.name} of={claim} namespace={namespace} problems={problems} texts={texts} />
        ))}
      </List>
    </li>
  );
}
