import { type NodePicture, nodeProblem } from "../model/nodes.js";
import type { ScenePicture } from "../model/view-model.js";
import type { Words } from "../texts/index.js";
import { ManyPods } from "./dots.js";
import { List } from "./list.js";
import { ObjectButton } from "./object-button.js";
import { usePaging } from "./paging.js";

const PAGE = 36;

interface NodeProps {
  readonly of: NodePicture;
  readonly podsInView: number;
  readonly words: Words;
}

function Node({ of: { key, name, node, pods }, podsInView, words }: NodeProps) {
  const trouble = node && nodeProblem(node);
  return (
    <li class={(node && !trouble) || name === "" ? "machine" : "machine down"}>
      <h3>
        {name === "" ? words.noNode : <ObjectButton of={key}>{name}</ObjectButton>}{" "}
        <small>{words.podCount(pods.length)}</small>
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
        {shown.map((node) => (
          <Node key={node.key} of={node} podsInView={podsInView} words={words} />
        ))}
      </List>
      {more}
    </div>
  );
}
