/** The lines below the name of a pod. Pure. */

import { compareLabels, type LabelMatch } from "./services.js";
import type { ViewModel } from "./view-model.js";
import type { PodSlot } from "./workloads.js";

export interface PodNotes {
  readonly dnsNames: readonly string[];
  /** It is ready and has a subdomain, but DNS has no name for it. */
  readonly lacksDnsName: boolean;
  /** Compared with the selector of the selected Service. */
  readonly labels: readonly LabelMatch[];
}

/** The details panel lists all names. */
const MAX_DNS_NAMES = 2;

export function notesOf({ dnsNames, selected }: ViewModel, { key, look, pod }: PodSlot): PodNotes {
  const names = dnsNames.get(key) ?? [];
  return {
    dnsNames: names.slice(0, MAX_DNS_NAMES),
    lacksDnsName: look === "ready" && pod?.subdomain !== undefined && names.length === 0,
    labels: selected && pod ? compareLabels(selected, pod) : [],
  };
}
