import { List } from "../components/list.js";
import { keyOf, parseSummaryKey } from "../history/summary.js";
import type { PodNotes } from "../model/notes.js";
import { SYMBOLS } from "../model/pods.js";
import { statusOf } from "../model/volumes.js";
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

function claimText({ name, claim }: PodSlot["claims"][number]): string {
  const status = claim && statusOf(claim);
  const unusualStatus = status === "Bound" ? undefined : status;
  return [name, claim?.size, unusualStatus].filter(Boolean).join(", ");
}

interface CardProps {
  readonly of: PodSlot;
  readonly notes: PodNotes;
  readonly texts: Texts;
}

/** Renders a pod, or a placeholder for a missing one. */
export function PodCard({ of: slot, notes, texts }: CardProps) {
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
          <li key={claim.name}>
            PVC{" "}
            <ObjectButton objectKey={keyOf("PersistentVolumeClaim", namespace, claim.name)}>
              {claimText(claim)}
            </ObjectButton>
          </li>
        ))}
      </List>
    </li>
  );
}
