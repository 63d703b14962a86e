/** Applies the faults of nodes, containers and the network. */

import { checkOptionNames, checkStrings, invalidFault } from "../../../server/faults/check.js";
import { freeze, kill } from "./containers.js";
import type { AppliedFault, MachineContext } from "./context.js";
import { powerOff, stopKubelet } from "./nodes.js";
import { MACHINE_FAULT_OPTIONS, type MachineFault, machineTypesOf } from "./options.js";
import { partition } from "./partitions.js";

const LIST_OPTIONS = ["partition", "from"];

export function checkMachineFault(fault: MachineFault): void {
  const [type, other] = machineTypesOf(fault);
  if (other) throw invalidFault(`${type} and ${other} cannot be used together`);
  const options = checkOptionNames(fault, [type, ...MACHINE_FAULT_OPTIONS[type]]);
  checkStrings(options, LIST_OPTIONS);
  for (const [name, value] of Object.entries(options)) {
    if (LIST_OPTIONS.includes(name) || (typeof value === "string" && value !== "")) continue;
    throw invalidFault(name === "node" ? "node must be the name of a node" : `${name} must be one name`);
  }
}

function apply(context: MachineContext, options: MachineFault): Promise<AppliedFault> {
  if (options.node !== undefined) return stopKubelet(context, options.node);
  if (options.powerOff !== undefined) return powerOff(context, options);
  if (options.partition !== undefined) return partition(context, options);
  if (options.freeze !== undefined) return freeze(context, options);
  return kill(context, options);
}

/** Lets the kubelet report a change, so that a `wait` which follows does not see the status from before it. */
async function awaitReaction({ activity, pods }: MachineContext, options: MachineFault): Promise<void> {
  if (options.node !== undefined) return;
  await pods?.realRuntime?.applyNetworkFaults();
  await activity.whenIdleWithin({ ignoresLongWork: true });
}

export async function applyMachineFault(context: MachineContext, options: MachineFault): Promise<AppliedFault> {
  // A fork's containers must run before they can fail.
  await context.callOrder.run(() => context.startupGate.waitForServers());
  const fault = await apply(context, options);
  await awaitReaction(context, options).catch(async (error) => {
    await fault.end();
    throw error;
  });
  return fault;
}

export async function endMachineFault(context: MachineContext, fault: AppliedFault): Promise<void> {
  await context.startupGate.wait();
  await fault.end();
  await awaitReaction(context, fault.options);
}
