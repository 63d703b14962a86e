import { List } from "../components/list.js";
import { usePaging } from "../components/paging.js";
import { type NodeModel, nodeProblem } from "../model/nodes.js";
import { problemWithFactsOf } from "../model/problems.js";
import type { ViewModel } from "../model/view-model.js";
import type { Texts } from "../texts/index.js";
import { PodDotsOrCounts } from "./dots.js";
import { ObjectButton } from "./object-button.js";
import { Reason } from "./reason.js";

const PAGE_SIZE = 36;

interface NodeProps {
  readonly of: NodeModel;
  /** What the diagnosis reports about the node, or "". */
  readonly warning: string;
  readonly podsInView: number;
  readonly texts: Texts;
}

/** Renders a node with its pods. An empty `name` stands for the pods that have no node. */
function Node({ of: { key, name, node, pods, unfilteredCount }, warning, podsInView, texts }: NodeProps) {
  const problem = node && nodeProblem(node);
  const isUnscheduledGroup = name === "";
  const isDown = !isUnscheduledGroup && (!node || problem !== undefined);
  const count =
    unfilteredCount === undefined ? texts.podCount(pods.length) : texts.shownOf(pods.length, unfilteredCount);
  return (
    <li class={isDown ? "machine down" : "machine"}>
      <h3>
        {isUnscheduledGroup ? texts.noNode : <ObjectButton objectKey={key}>{name}</ObjectButton>} <small>{count}</small>
      </h3>
      {problem && <span class="state">✕ {texts[problem]}</span>}
      {node?.stopped && node.ready && <p class="empty">{texts.notNoticed}</p>}
      {node?.cordoned && <span class="state">{texts.cordoned}</span>}
      {warning && <Reason text={warning} />}
      <PodDotsOrCounts pods={pods} podsInView={podsInView} texts={texts} />
    </li>
  );
}

export function Nodes({ model, texts }: { readonly model: ViewModel; readonly texts: Texts }) {
  const { nodes } = model;
  const [shown, showMoreButton] = usePaging(nodes, PAGE_SIZE, texts);
  const podsInView = nodes.reduce((sum, { pods }) => sum + pods.length, 0);
  return (
    <div class="nodes">
      <List class="machines">
        {shown.map((node) => (
          <Node
            key={node.key}
            of={node}
            warning={problemWithFactsOf(model, node.key)}
            podsInView={podsInView}
            texts={texts}
          />
        ))}
      </List>
      {showMoreButton}
    </div>
  );
}
