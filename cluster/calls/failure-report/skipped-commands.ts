import { isAddon } from "../../../client/helpers/addons.js";
import type { CallContext } from "../context.js";
import { explainIfExists } from "../reasons.js";
import { resolveKind } from "../targets.js";

/**
 * Describes the container commands that were skipped because they cannot be simulated. Only one pod of each workload is
 * reported.
 */
export async function describeSkippedCommands(context: CallContext): Promise<string[]> {
  const kind = resolveKind(context.kinds, "pods");
  const byOwner = new Map<string | undefined, readonly string[]>();
  for (const { metadata } of context.informers.informer(kind).list()) {
    const { namespace = "", name = "", uid, ownerReferences = [] } = metadata;
    const owner = ownerReferences.find(({ controller }) => controller)?.uid ?? uid;
    if (byOwner.has(owner) || isAddon({ metadata })) continue;
    const explanation = await explainIfExists(context, { kind, namespace, name });
    // Leave out pods that are not ready, because the section on unready objects already lists their skipped commands.
    if (explanation?.skipped && explanation.reasons.length === 0) byOwner.set(owner, explanation.skipped);
  }
  return [...byOwner.values()].flat();
}
