/** Remembers what kept failing in deleted pods. They were Ready, so their past would suggest that they worked. */
import { PODS, type Pod } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { CHANGES_ONLY, type Informers } from "../../client/index.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import type { ContainerAccess } from "../../kubelet/containers/container-access.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { isRepeating } from "./attempts.js";

export type FailingOperation = Pick<RefusalEntry, "since" | "hasWorked">;

interface FormerFailureDeps extends Pick<ContainerAccess, "refusals"> {
  readonly informers: Informers;
  readonly formerFailures: Map<string, FailingOperation>;
  now(): number;
}

/** Lists what the commands of a pod were refused, and have not achieved since. Scripts look for files all the time. */
export const listFailedOperations = ({ refusals }: Pick<FormerFailureDeps, "refusals">, pod: Pod): RefusalEntry[] =>
  pod.spec.containers
    .flatMap(({ name }) => refusals(pod.metadata.uid ?? "", name))
    .filter(({ source, kind }) => source === "command" && kind !== "file");

/** Selects the first failure, preferring those of operations that had worked, because programs also try optional ones. */
export function firstFailureOf(entries: readonly RefusalEntry[]): FailingOperation | undefined {
  const [first] = entries.toSorted((a, b) => Number(b.hasWorked) - Number(a.hasWorked) || a.since - b.since);
  return first && { since: first.since, hasWorked: first.hasWorked };
}

export const rememberFormerFailures = (deps: FormerFailureDeps): Controller => ({
  name: "former-failures",
  start() {
    // Restoring a snapshot may have brought the pods back.
    deps.formerFailures.clear();
    const remember = (pod: Pod): void => {
      const failure = firstFailureOf(listFailedOperations(deps, pod).filter((entry) => isRepeating(deps, entry, 1)));
      if (failure) deps.formerFailures.set(pod.metadata.uid ?? "", failure);
    };
    const update = (pod: Pod, old: Pod): void => {
      if (pod.metadata.deletionTimestamp && !old.metadata.deletionTimestamp) remember(pod);
    };
    const onDelete = (pod: Pod): void => {
      if (!deps.formerFailures.has(pod.metadata.uid ?? "")) remember(pod);
    };
    return toRunningController(deps.informers.informer(PODS).handle({ update, delete: onDelete }, CHANGES_ONLY));
  },
});
