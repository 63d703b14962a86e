/** Refuses input that would take minutes, or all of the memory. Pure. */
import { type DefinedObject, NoVerdictError } from "./types.js";

const MAX_FILE_MIB = 32;
const MAX_PODS = 5000;
const SCALED_KINDS = new Set(["Deployment", "StatefulSet", "ReplicaSet", "ReplicationController"]);

export function assertFileSize(name: string, bytes: number): void {
  if (bytes > MAX_FILE_MIB * 2 ** 20)
    throw new NoVerdictError(
      `${name} is larger than ${MAX_FILE_MIB} MiB\nDivide it, or keep it out of the check. A chart can list it in .helmignore`,
    );
}

function countPods({ object: { kind, spec = {} } }: DefinedObject): number {
  const { replicas, parallelism, completions }: Record<string, unknown> = { ...spec };
  if (kind === "Job") return Math.min(Number(parallelism ?? 1), Number(completions ?? Infinity)) || 0;
  return SCALED_KINDS.has(kind) ? Number(replicas ?? 1) || 0 : 0;
}

export function assertPodCount(objects: readonly DefinedObject[]): void {
  const total = objects.reduce((sum, item) => sum + Math.max(0, countPods(item)), 0);
  if (total <= MAX_PODS) return;
  const largest = objects.reduce((a, b) => (countPods(b) > countPods(a) ? b : a));
  const { kind, metadata } = largest.object;
  throw new NoVerdictError(
    `its workloads ask for ${total} pods, and the limit is ${MAX_PODS}\nThe largest is ${kind} ${metadata.name} in ${largest.file}. Check it with fewer replicas`,
  );
}
