import { type NodePicture, troubleOf } from "../picture/nodes.js";
import type { ScenePicture } from "../picture/picture.js";
import type { Words } from "../words/index.js";
import { Choose } from "./choose.js";
import { ManyPods } from "./dots.js";
import { List } from "./list.js";
import { usePaging } from "./paging.js";

const PAGE = 36;

interface NodeProps {
  readonly of: NodePicture;
  readonly podsInView: number;
  readonly words: Words;
}

function Node({ of: { key, name, node, pods }, podsInView, words }: NodeProps) {
  const trouble = node && troubleOf(node);
  return (
    <li class={(node && !trouble) || name === "" ? "machine" : "machine down"}>
      <h3>
        {name === "" ? words.noNode : <Choose of={key}>{name}</Choose>} <small>{words.podCount(pods.length)}</small>
      </h3>
      {trouble && <span class="state">✕ {words[trouble]}</span>}
      {node?.stopped && node.ready && <p class="empty">{words.notNoticed}</p>}
      {node?.cordoned && <span class="state">{words.cordoned}</span>}
      <ManyPods pods={pods} podsInView={podsInView} words={words} />
    </li>
  );
}

export function Nodes({ picture: { machines }, words }: { readonly picture: ScenePicture; readonly words: Words }) {
  const [shown, more] = usePaging(machines, PAGE, words);
  const podsInView = machines.reduce((sum, { pods }) => sum + pods.length, 0);
  return (
    <div class="nodes">
      <List class="machines">
        {shown.map((one) => (
          <Node key={one.key} of={one} podsInView={podsInView} words={words} />
        ))}
      </List>
      {more}
    </div>
  );
}
