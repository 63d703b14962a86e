/** Kills and freezes containers. */

import { podRef } from "../../../client/explanations/journal.js";
import type { FaultFacts } from "../../../diagnosis/records/faults.js";
import { killByFault } from "../../../kubelet/faults/containers.js";
import type { ContainerRecord } from "../../../kubelet/pod/records.js";
import { invalidFault } from "../../../server/faults/check.js";
import { resolveContainer } from "../../../server/streams/location.js";
import type { AppliedFault, MachineContext } from "./context.js";
import type { FreezeFault, KillFault } from "./options.js";
import { listLiveContainers, parseTarget, refuseLocalPrograms, requirePod, wakePod } from "./targets.js";

async function selectContainers(
  context: MachineContext,
  type: "kill" | "freeze",
  target: string,
  { container, namespace }: Pick<KillFault, "container" | "namespace">,
): Promise<{ containers: ContainerRecord[]; describe(): FaultFacts }> {
  const { kind, name } = parseTarget(type, target, "pod");
  if (kind !== "pod") throw invalidFault(`${type} applies to a pod; for a node, use powerOff`);
  const pod = requirePod(context, name, namespace);
  if (container) resolveContainer(pod, container);
  await wakePod(context, pod);

  const selected = listLiveContainers(context, pod).filter(
    ({ spec, program }) => program?.isRunning && (!container || spec.name === container),
  );
  if (selected.length === 0)
    throw invalidFault(
      container ? `container ${container} of pod ${name} is not running` : `pod ${name} has no running container`,
    );
  refuseLocalPrograms(type, pod, selected);
  return { containers: selected, describe: () => ({ type, targets: [podRef(pod)], container }) };
}

export async function kill(context: MachineContext, options: KillFault): Promise<AppliedFault> {
  const { containers, describe } = await selectContainers(context, "kill", options.kill, options);
  const exits = containers.map(({ program }) => program?.whenExited());
  for (const container of containers) killByFault(container, "kill");
  await Promise.all(exits);
  // It stays in the list, like a request fault that has used up its `times`.
  return { options, describe, isOver: () => false, end: async () => {} };
}

export async function freeze(context: MachineContext, options: FreezeFault): Promise<AppliedFault> {
  const { containers, describe } = await selectContainers(context, "freeze", options.freeze, options);
  const programs = containers.flatMap(({ program }) => program ?? []);
  const setFrozen = async (isFrozen: boolean): Promise<void> => {
    await Promise.all(programs.map((program) => program.setFrozen(isFrozen)));
  };
  await setFrozen(true).catch(async (error) => {
    await setFrozen(false);
    throw error;
  });
  return { options, describe, isOver: () => programs.every(({ hasExited }) => hasExited), end: () => setFrozen(false) };
}
