/** Reports the pods whose programs could not save their data before the cluster was stopped or copied. */

import { bareInternalError } from "../../server/errors.js";
import { notify } from "../options/notify.js";
import type { PlaneWith } from "../plane/types.js";

const MAX_NAMED_PODS = 10;

interface UnsavedPod {
  readonly pod: string;
  readonly error: { readonly message: string };
}

/** Returns undefined if all data was saved. */
export function describeUnsavedData(unsaved: readonly UnsavedPod[] = []): string | undefined {
  const pods = [...new Set(unsaved.map(({ pod, error }) => `${pod} (${error.message})`))].sort();
  if (pods.length === 0) return undefined;
  const more = pods.length > MAX_NAMED_PODS ? ` and ${pods.length - MAX_NAMED_PODS} more` : "";
  const names = pods.slice(0, MAX_NAMED_PODS).join(", ") + more;
  return `the data of ${pods.length === 1 ? "pod" : "pods"} ${names} could not be saved`;
}

/**
 * Saves the data of pods before the library forks or snapshots a cluster. Throws if a disk is full. A pod that may not
 * write to its volume only causes a warning: tests fork clusters with such pods on purpose.
 */
export function savePodDataForCopy({ config, components: { pods } }: PlaneWith<"config" | "components">): void {
  const unsaved = pods?.flush() ?? [];
  const message = describeUnsavedData(unsaved);
  if (message === undefined) return;
  if (unsaved.some(({ error }) => error.code === "ENOSPC")) throw bareInternalError(message);
  notify(config.options, message);
}
