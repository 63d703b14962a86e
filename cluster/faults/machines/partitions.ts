/** Turns the names in a partition fault into its two sides. */
import { PODS } from "../../../client/api.js";
import { isSameObject, podRef } from "../../../client/explanations/journal.js";
import type { NamedObject } from "../../../client/explanations/phrase.js";
import type { PartitionSide } from "../../../kubelet/faults/partitions.js";
import { invalidFault } from "../../../server/faults/check.js";
import type { AppliedFault, MachineContext } from "./context.js";
import type { PartitionFault } from "./options.js";
import {
  listDeletedPodsOn,
  listLiveContainers,
  listPodsOn,
  parseTarget,
  refuseLocalPrograms,
  requireNode,
  requirePod,
} from "./targets.js";

interface NamedSide extends PartitionSide {
  readonly objects: readonly NamedObject[];
}

function resolveSide(context: MachineContext, options: PartitionFault, option: "partition" | "from"): NamedSide {
  const texts = new Set([options[option] ?? []].flat());
  const hasApiServer = option === "from" && texts.delete("apiserver");
  const targets = [...texts].map((text) => parseTarget(option, text));
  const nodes = targets.flatMap(({ kind, name }) => (kind === "node" ? name : []));
  const pods = targets.flatMap(({ kind, name }) =>
    kind === "pod" ? requirePod(context, name, options.namespace) : [],
  );

  for (const node of nodes) requireNode(context, node);
  for (const { metadata, spec } of pods)
    if (spec.hostNetwork)
      throw invalidFault(`pod ${metadata.name} uses the network of its node: name node/${spec.nodeName} instead`);
  for (const pod of [...pods, ...nodes.flatMap((node) => listPodsOn(context, node))])
    refuseLocalPrograms("partition", pod, listLiveContainers(context, pod));
  return {
    nodes,
    pods: pods.map(({ metadata }) => metadata.uid ?? ""),
    hasApiServer,
    objects: [...nodes.map((name) => ({ kind: "Node", name })), ...pods.map(podRef)],
  };
}

export async function partition(context: MachineContext, options: PartitionFault): Promise<AppliedFault> {
  if (!context.pods) throw invalidFault("partition: no kubelet runs in this cluster");
  const { networkFaults, kubelet } = context.pods;
  const near = resolveSide(context, options, "partition");
  const far = options.from === undefined ? undefined : resolveSide(context, options, "from");
  const shared = near.objects.find((object) => far?.objects.some((other) => isSameObject(object, other)));
  if (shared) throw invalidFault(`${shared.name} cannot be on both sides of a partition`);

  const sides = { near, far };
  networkFaults.add(sides);
  const exists = (uid: string): boolean =>
    kubelet.findPodRecord(uid) !== undefined ||
    context.informers
      .informer(PODS)
      .list(options.namespace ?? "default")
      .some(({ metadata }) => metadata.uid === uid);
  const isGone = (side: PartitionSide | undefined): boolean =>
    side?.nodes.length === 0 && !side.hasApiServer && !side.pods.some(exists);
  return {
    options,
    describe: () => ({
      type: "partition",
      targets: near.objects,
      from: far,
      deletedPods: near.nodes.flatMap((node) => listDeletedPodsOn(context, node)),
    }),
    isOver: () => !networkFaults.has(sides) || isGone(near) || isGone(far),
    end: async () => networkFaults.remove(sides),
  };
}
