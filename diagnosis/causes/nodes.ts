import type { Node } from "../../client/api.js";
import { command } from "../../client/component/commands.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { isStopped } from "../../kubelet/node/status.js";

export const acceptsPods = (node: Node): boolean => isNodeReady(node) && !node.spec?.unschedulable;

/** Says how to make a node accept pods again. */
export function restoreNode(node: Node): Phrase {
  const { name = "" } = node.metadata;
  if (isStopped(node)) return say`start node ${name}: ${command("mockube", "node", "start", name)}`;
  if (node.spec?.unschedulable) return say`uncordon node ${name}: ${command("kubectl", "uncordon", name)}`;
  return say`make node ${name} Ready again`;
}
