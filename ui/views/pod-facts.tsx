import type { ClusterSnapshot } from "../history/history.js";
import { keyOf, type PodSummary, summaryKey } from "../history/summary.js";
import { displayStateOf, SYMBOLS } from "../model/pods.js";
import { buildServiceModels, collectDnsNames, hostnameProblem } from "../model/services.js";
import type { Texts } from "../texts/index.js";
import { podStateLabel } from "./card.js";
import { ObjectButton } from "./object-button.js";

interface PodFactsProps {
  readonly of: PodSummary;
  readonly snapshot: ClusterSnapshot;
  readonly texts: Texts;
  readonly hidesCauses: boolean;
}

/** Renders a pod's image, state, ports and addresses. */
export function PodFacts({ of: pod, snapshot, texts, hidesCauses }: PodFactsProps) {
  const { facts } = texts;
  const look = displayStateOf(pod);
  const isFine = look === "ready" && pod.status === "Running";
  const node = snapshot.get(keyOf("Node", "", pod.node ?? ""));
  const isUnconfirmed = look === "ready" && !hidesCauses && node?.kind === "Node" && node.stopped;
  const containers = pod.containers.filter(({ role }) => !role);
  const ports = [...new Set(containers.flatMap((container) => container.ports ?? []))];
  const services = buildServiceModels(snapshot, (namespace) => namespace === pod.namespace);
  const dnsNames = collectDnsNames(services).get(summaryKey(pod)) ?? [];
  const problem = hostnameProblem(pod, services);
  return (
    <dl class="pod-facts">
      <dt>{facts.image}</dt>
      <dd>
        {pod.containers.map(({ name, role, image }) => (
          <div key={name}>
            <span class="part-name">{role ? `${name} (${role})` : name}:</span> {image}
          </div>
        ))}
      </dd>
      <dt>{facts.state}</dt>
      <dd class={`state ${isUnconfirmed ? "starting" : look}`}>
        <span aria-hidden="true">{SYMBOLS[look]}</span>{" "}
        {isFine ? texts.runningAndReady : podStateLabel({ look, pod }, texts)}
        {isUnconfirmed && <small> ({texts.lastReported})</small>}
      </dd>
      <dt>{facts.restarts}</dt>
      <dd>{pod.restarts}</dd>
      <dt>{facts.ports}</dt>
      <dd>{ports.join(", ") || texts.noPorts}</dd>
      <dt>{facts.node}</dt>
      <dd>
        {pod.node ? <ObjectButton objectKey={keyOf("Node", "", pod.node)}>{pod.node}</ObjectButton> : texts.noNode}
      </dd>
      <dt>{facts.address}</dt>
      <dd>{pod.ip ?? "–"}</dd>
      {(dnsNames.length > 0 || problem) && (
        <>
          <dt>{texts.dnsName}</dt>
          <dd>
            {dnsNames.map((name) => (
              <div key={name}>
                <code>{name}</code>
              </div>
            ))}
            {problem && (
              <small>{hidesCauses ? texts.noDnsName : texts.hostnameProblems[problem](pod.subdomain ?? "")}</small>
            )}
          </dd>
        </>
      )}
    </dl>
  );
}
