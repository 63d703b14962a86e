import type { Scene } from "../film/film.js";
import { keyOf, type PodSummary, summaryKey } from "../film/summary.js";
import { lookOf, SIGNS } from "../picture/pods.js";
import { answeringIn, dnsNamesOf, hostnameProblem } from "../picture/services.js";
import type { PodContainer } from "../state.js";
import type { Words } from "../words/index.js";
import { stateText } from "./card.js";
import { Choose } from "./choose.js";

interface PodFactsProps {
  readonly of: PodSummary;
  /** Undefined until the server has answered. */
  readonly containers: readonly PodContainer[] | undefined;
  readonly scene: Scene;
  readonly words: Words;
}

/** What `docker ps` would say of the pod. */
export function PodFacts({ of: pod, containers, scene, words }: PodFactsProps) {
  const { facts } = words;
  const look = lookOf(pod);
  const isFine = look === "ready" && pod.status === "Running";
  const ports = [...new Set(containers?.flatMap((one) => one.ports))];
  const services = answeringIn(scene, (namespace) => namespace === pod.namespace);
  const dnsNames = dnsNamesOf(services).get(summaryKey(pod)) ?? [];
  const problem = hostnameProblem(pod, services);
  return (
    <dl class="pod-facts">
      <dt>{facts.image}</dt>
      <dd>
        {containers?.map(({ name, image }) => (
          <div key={name}>{image}</div>
        ))}
      </dd>
      <dt>{facts.state}</dt>
      <dd class={`state ${look}`}>
        <span aria-hidden="true">{SIGNS[look]}</span> {isFine ? words.runningAndReady : stateText({ look, pod }, words)}
      </dd>
      <dt>{facts.restarts}</dt>
      <dd>{pod.restarts}</dd>
      <dt>{facts.ports}</dt>
      <dd>{containers && (ports.join(", ") || words.noPorts)}</dd>
      <dt>{facts.node}</dt>
      <dd>{pod.node ? <Choose of={keyOf("Node", "", pod.node)}>{pod.node}</Choose> : words.noNode}</dd>
      <dt>{facts.address}</dt>
      <dd>{pod.ip ?? "–"}</dd>
      {(dnsNames.length > 0 || problem) && (
        <>
          <dt>{words.dnsName}</dt>
          <dd>
            {dnsNames.map((name) => (
              <div key={name}>
                <code>{name}</code>
              </div>
            ))}
            {problem && <small>{words.hostnameProblems[problem](pod.subdomain ?? "")}</small>}
          </dd>
        </>
      )}
    </dl>
  );
}
