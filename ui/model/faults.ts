/** Finds the workloads that a broken pod blocks. Pure. */
import type { PodSlot, WorkloadModel } from "./workloads.js";

type FaultName = "image" | "imageName" | "crashes" | "memory" | "error";

/** A failing pod, and the category of its failure if it has one. */
export interface FaultModel {
  readonly slot: PodSlot;
  readonly category: FaultName | undefined;
}

const FAULTS_BY_STATUS: ReadonlyMap<string, FaultName> = new Map([
  ["ErrImagePull", "image"],
  ["ImagePullBackOff", "image"],
  ["InvalidImageName", "imageName"],
  ["CrashLoopBackOff", "crashes"],
  ["OOMKilled", "memory"],
  ["Error", "error"],
]);

/**
 * Finds a workload's first failing pod. Finished pods are ignored once the workload is complete, because Deployments
 * keep evicted pods and Jobs keep failed attempts. With `hidesCauses`, the failure gets no category.
 */
export function findFailingPod({ slots, wanted, ready }: WorkloadModel, hidesCauses = false): FaultModel | undefined {
  const isComplete = wanted !== undefined && ready >= wanted;
  const slot = slots.find(({ look, pod }) => look === "failing" && !(isComplete && pod?.ended));
  if (!slot) return undefined;
  // kubectl prefixes the status with `Init:` if it is that of an init container.
  const status = slot.pod?.status.replace("Init:", "") ?? "";
  return { slot, category: hidesCauses ? undefined : FAULTS_BY_STATUS.get(status) };
}

/** Says why a pod fails, if its failure has no category: in the words of the diagnosis, or else by its status. */
export const describeFault = ({ slot }: FaultModel, cause = ""): string => cause || (slot.pod?.status ?? "");
