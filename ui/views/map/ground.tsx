/** The nodes, once for all maps. The row of each pod names its node. */
import { type NodePicture, troubleOf } from "../../picture/nodes.js";
import type { Words } from "../../words/index.js";
import { Choose } from "../choose.js";
import { Icon } from "../icon.js";
import { List } from "../list.js";

/** All nodes are shown if there are few, or else only those with pods, up to a limit. */
const FEW = 6;
const MOST = 12;

export function Ground({ machines, words }: { readonly machines: readonly NodePicture[]; readonly words: Words }) {
  const nodes = machines.filter(({ name }) => name !== "");
  const shown = (
    nodes.length > FEW ? nodes.filter(({ node, pods }) => pods.length > 0 || !node || troubleOf(node)) : nodes
  ).slice(0, MOST);
  return (
    <List class="ground" label={words.nodes}>
      {shown.map(({ key, name, node, pods }) => {
        const trouble = node ? troubleOf(node) : "notReady";
        return (
          <li key={key}>
            <Choose of={key} class={trouble ? "tile failing" : "tile"}>
              <Icon of="Node" />
              <strong>{name}</strong> <small>{trouble ? `✕ ${words[trouble]}` : words.podCount(pods.length)}</small>
            </Choose>
          </li>
        );
      })}
      {nodes.length > shown.length && <li class="empty">{words.more(nodes.length - shown.length)}</li>}
    </List>
  );
}
