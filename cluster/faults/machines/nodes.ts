/** Stops and powers off nodes. Both are annotations of the Node, so they persist, and any client can set them. */
import { NODES, type Node } from "../../../client/api.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import { POWERED_OFF_ANNOTATION, STOPPED_ANNOTATION } from "../../../kubelet/node/status.js";
import type { AppliedFault, MachineContext } from "./context.js";
import type { PowerOffFault } from "./options.js";
import {
  listDeletedPodsOn,
  listLiveContainers,
  listPodsOn,
  parseTarget,
  refuseLocalPrograms,
  requireNode,
  requirePod,
  wakePod,
} from "./targets.js";

const ANNOTATIONS = { stopped: STOPPED_ANNOTATION, "powered-off": POWERED_OFF_ANNOTATION } as const;
type NodeState = keyof typeof ANNOTATIONS;

const isIn = (state: NodeState, node: Node | undefined): boolean =>
  node?.metadata.annotations?.[ANNOTATIONS[state]] === "true";

async function annotate(
  { client }: MachineContext,
  name: string,
  state: NodeState,
  value: "true" | null,
): Promise<void> {
  const patch = { metadata: { annotations: { [ANNOTATIONS[state]]: value } } };
  await client.resource(NODES).patch("", name, "application/merge-patch+json", patch);
}

const toFault = (context: MachineContext, name: string, state: NodeState): AppliedFault => ({
  options: state === "stopped" ? { node: name } : { powerOff: name },
  isOver: () => !isIn(state, context.informers.informer(NODES).get("", name)),
  describe: () => ({
    type: state === "stopped" ? "node" : "powerOff",
    targets: [{ kind: "Node", name }],
    deletedPods: listDeletedPodsOn(context, name),
  }),
  async end() {
    await annotate(context, name, state, null).catch(ignoreErrors(isNotFound));
  },
});

export async function stopKubelet(context: MachineContext, name: string): Promise<AppliedFault> {
  await annotate(context, name, "stopped", "true");
  return toFault(context, name, "stopped");
}

export async function powerOff(context: MachineContext, options: PowerOffFault): Promise<AppliedFault> {
  const { kind, name } = parseTarget("powerOff", options.powerOff, "node");
  const node = kind === "node" ? name : (requirePod(context, name, options.namespace).spec.nodeName ?? "");
  requireNode(context, node);
  const pods = listPodsOn(context, node);
  for (const pod of pods) refuseLocalPrograms("powerOff", pod, listLiveContainers(context, pod));
  await Promise.all(pods.map((pod) => wakePod(context, pod)));

  const programs = pods.flatMap((pod) => listLiveContainers(context, pod)).map(({ program }) => program);
  await annotate(context, node, "powered-off", "true");
  await Promise.all(programs.map((program) => program?.hasExited && program.whenExited()));
  return toFault(context, node, "powered-off");
}

/** The faults that the Node objects record, by an ID that is the same after a restart and in a fork. */
export function listStoredFaults(context: MachineContext): Map<string, AppliedFault> {
  const faults = new Map<string, AppliedFault>();
  for (const node of context.informers.informer(NODES).list()) {
    const { name = "" } = node.metadata;
    for (const state of Object.keys(ANNOTATIONS) as NodeState[])
      if (isIn(state, node)) faults.set(`${name}-${state}`, toFault(context, name, state));
  }
  return faults;
}
