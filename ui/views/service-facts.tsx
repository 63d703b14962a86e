import { List } from "../components/list.js";
import type { ClusterSnapshot } from "../history/history.js";
import { parseSummaryKey, type ServiceSummary } from "../history/summary.js";
import {
  buildServiceModels,
  collectDnsNames,
  compareLabels,
  isHeadless,
  type LabelMatch,
  type ServiceModel,
  selectorOf,
} from "../model/services.js";
import type { Texts } from "../texts/index.js";
import { DnsName, Labels } from "./notes.js";
import { ObjectButton } from "./object-button.js";

/** The maximum number of pods to name in each list. */
const MAX_LISTED = 10;

interface ComparedPod {
  readonly key: string;
  readonly labels: readonly LabelMatch[];
  readonly dnsName: string | undefined;
}

function Pods({
  title,
  of: pods,
  texts,
}: {
  readonly title: string;
  readonly of: readonly ComparedPod[];
  readonly texts: Texts;
}) {
  if (pods.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <List class="list compared">
        {pods.slice(0, MAX_LISTED).map(({ key, labels, dnsName }) => (
          <li key={key}>
            <ObjectButton objectKey={key} class="pod-name">
              {parseSummaryKey(key).name}
            </ObjectButton>
            <Labels of={labels} texts={texts} /> {dnsName && <DnsName of={dnsName} />}
          </li>
        ))}
        {pods.length > MAX_LISTED && <li class="empty">{texts.more(pods.length - MAX_LISTED)}</li>}
      </List>
    </>
  );
}

/** Finds the pods that match a Service's selector, and those that almost match it. Both lists are sorted by key. */
function comparePods(
  serviceModel: ServiceModel,
  snapshot: ClusterSnapshot,
): { matching: ComparedPod[]; nearMisses: ComparedPod[] } {
  const dnsNames = collectDnsNames([serviceModel]);
  const matching: ComparedPod[] = [];
  const nearMisses: ComparedPod[] = [];
  for (const [key, pod] of snapshot) {
    const labels = pod.kind === "Pod" ? compareLabels(serviceModel, pod) : [];
    if (labels.length === 0) continue;
    const list = labels.every(({ isMatch }) => isMatch) ? matching : nearMisses;
    list.push({
      key,
      labels,
      dnsName: dnsNames.get(key)?.[0],
    });
  }
  for (const pods of [matching, nearMisses]) pods.sort((a, b) => (a.key < b.key ? -1 : 1));
  return { matching, nearMisses };
}

interface ServiceFactsProps {
  readonly of: ServiceSummary;
  readonly snapshot: ClusterSnapshot;
  readonly texts: Texts;
  readonly hidesCauses: boolean;
}

/** Renders a Service's addresses and the pods that its selector matches. */
export function ServiceFacts({ of: { name, namespace }, snapshot, texts, hidesCauses }: ServiceFactsProps) {
  const [serviceModel] = buildServiceModels(snapshot, (candidate) => candidate === namespace, name);
  if (!serviceModel) return null;
  const { service, condition } = serviceModel;
  const { matching, nearMisses } = comparePods(serviceModel, snapshot);
  const selector = selectorOf(service);
  return (
    <>
      <dl class="pod-facts">
        <dt>{texts.serviceFacts.selector}</dt>
        <dd>
          {selector.length === 0
            ? texts.noSelector
            : selector.map((pair) => (
                <div key={pair}>
                  <code class="label">{pair}</code>
                </div>
              ))}
        </dd>
        <dt>{texts.serviceFacts.type}</dt>
        <dd>{service.type}</dd>
        <dt>{texts.serviceFacts.clusterIp}</dt>
        <dd>{isHeadless(service) ? texts.noClusterIp : (service.ip ?? "–")}</dd>
        <dt>{texts.facts.ports}</dt>
        <dd>{service.ports.join(", ") || texts.noPorts}</dd>
        <dt>{texts.dnsName}</dt>
        <dd>
          <code>{service.dnsName}</code>
        </dd>
      </dl>
      {condition === "noMatch" && !hidesCauses && (
        <>
          <h3>{texts.matchingPods}</h3>
          <p>{texts.selectsNothing}</p>
        </>
      )}
      <Pods title={texts.matchingPods} of={matching} texts={texts} />
      {!hidesCauses && <Pods title={texts.nearMisses} of={nearMisses} texts={texts} />}
    </>
  );
}
