/** Finds the commands that are meant to run once, but start over after a fork, a restore or a restart of the cluster. */
import type { Pod } from "../../client/api.js";
import type { Clock } from "../../client/component/types.js";
import { type ContainerRecord, idleUntil, isRunning, type PodRecord } from "../pod/records.js";
import { isBatchPod } from "../pod/spec.js";

/** A placeholder, or a program that has only waited, has done nothing that it could do twice. */
export const isUnfinishedWork = (pod: Pod, container: ContainerRecord, clock: Clock): boolean =>
  isRunning(container) &&
  container.program?.runsCommand === true &&
  !container.externalProgram?.hold &&
  !(container.program.idle && clock.now() < idleUntil(container)) &&
  !pod.metadata.deletionTimestamp &&
  (container.role === "init" || (container.role === "main" && isBatchPod(pod)));

const continuesInCopy = ({ program, restore }: ContainerRecord): boolean =>
  (program?.simulation ? program.simulation.captureMemory() : restore?.run?.memory)?.processes !== undefined;

/** `isCopy` leaves out what a fork or a snapshot continues. */
export function nameUnfinishedWork(
  pod: Pod,
  { namespace, name, containers }: PodRecord,
  clock: Clock,
  isCopy: boolean,
): string[] {
  return containers
    .filter((container) => isUnfinishedWork(pod, container, clock) && !(isCopy && continuesInCopy(container)))
    .map(({ role, spec }) => {
      if (role === "init") return `init container ${spec.name} of pod ${namespace}/${name}`;
      const job = pod.metadata.ownerReferences?.find(({ kind }) => kind === "Job");
      return job ? `Job ${namespace}/${job.name}` : `pod ${namespace}/${name}`;
    });
}
