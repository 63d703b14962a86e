import type { Node } from "../../client/api.js";
import { command } from "../../client/explanations/commands.js";
import { advise, type Fix } from "../../client/explanations/phrase.js";
import { isStopped } from "../../kubelet/node/status.js";

/** Says how to make a node accept pods again. */
export function restoreNode(node: Node): Fix | undefined {
  const { name = "" } = node.metadata;
  if (isStopped(node)) return advise`start node ${name}: ${command("mockube", "node", "start", name)}`;
  return node.spec?.unschedulable ? advise`uncordon node ${name}: ${command("kubectl", "uncordon", name)}` : undefined;
}
