import { type DnsAnswer, RCODE, splitLabels, TYPE } from "../../api/dns-wire/records.js";
import { endsWith } from "../plugins/kubernetes/answer.js";
import type { ZoneView } from "../plugins/kubernetes/zone.js";

/** The service that a name belongs to. */
export interface ServiceTarget {
  readonly namespace: string;
  readonly service: string;
  /** The endpoint's label in the name, which is its hostname, pod name or dashed IP address. */
  readonly endpoint?: string;
}

interface DnsExplanation {
  /** The reason for the answer, in words. */
  readonly rule: string;
  /** The service in the name, even if it does not exist. */
  readonly target: ServiceTarget | undefined;
}

const withoutTarget = (rule: string): DnsExplanation => ({ rule, target: undefined });

/** The labels before the cluster's domain; undefined for names outside of it. */
function relativeLabels(name: string, domain: string): readonly string[] | undefined {
  const labels = splitLabels(name.toLowerCase());
  const zone = splitLabels(domain);
  return endsWith(labels, zone) ? labels.slice(0, labels.length - zone.length) : undefined;
}

/** The number of labels in the longest service name, `_<port>._<protocol>.<service>.<namespace>.svc`. */
const MAX_SERVICE_LABELS = 5;

/** Splits the labels of `<service>.<namespace>.svc`, and returns any labels before them as `prefixLabels`. */
function splitServiceName(labels: readonly string[]): { target: ServiceTarget; prefixLabels: readonly string[] } {
  const [service, namespace] = labels.slice(-3, -1);
  return { target: { namespace, service }, prefixLabels: labels.slice(0, -3) };
}

function explainEndpointName(
  target: ServiceTarget,
  endpoint: string,
  answer: DnsAnswer,
  zone: ZoneView,
): DnsExplanation {
  const { namespace, service } = target;
  if (zone.endpoints(namespace, service, endpoint).length === 0) {
    const endpointCount = zone.endpoints(namespace, service).length;
    return { rule: `none of the ${endpointCount} published endpoints is named ${endpoint}`, target };
  }
  const rule = "one endpoint by its hostname, or by its address with dashes";
  return {
    rule: answer.answers.length > 0 ? rule : `${rule}: the name exists, but has no record of this type`,
    target: { ...target, endpoint },
  };
}

/**
 * Explains a name of the form `<service>.<namespace>.svc`, optionally preceded by `<endpoint>` or
 * `_<port>._<protocol>`.
 */
function explainServiceName(labels: readonly string[], answer: DnsAnswer, zone: ZoneView): DnsExplanation {
  const { target, prefixLabels } = splitServiceName(labels);
  const { namespace, service } = target;
  const zoneService = zone.service(namespace, service);
  if (!zoneService) return { rule: `there is no service ${namespace}/${service}`, target };
  if (zoneService.kind === "ExternalName")
    return { rule: `an ExternalName service is an alias for another name: ${zoneService.externalName}`, target };
  if (prefixLabels.length === 1) return explainEndpointName(target, prefixLabels[0], answer, zone);

  const isHeadless = zoneService.kind === "Headless";
  const description = isHeadless ? "a headless service" : "a service with a cluster IP";
  if (answer.rcode === RCODE.NXDOMAIN) {
    if (isHeadless && zone.endpoints(namespace, service).length === 0)
      return { rule: "a headless service without published endpoints: its name does not exist", target };
    return { rule: `${description}, which has no such port`, target };
  }
  if (answer.answers.length === 0)
    return { rule: `${description}: the name exists, but has no record of this type`, target };
  return { rule: isHeadless ? "a headless service: one record per endpoint" : `${description}: that address`, target };
}

function explainClusterName(labels: readonly string[], answer: DnsAnswer, zone: ZoneView): DnsExplanation {
  const kind = labels.at(-1);
  if (kind === undefined) return withoutTarget("the cluster's domain itself");
  if (labels[0] === "dns-version" && labels.length === 1) return withoutTarget("the version of the DNS specification");
  if (kind !== "svc" && kind !== "pod") return withoutTarget(`below the domain there are svc and pod, and no ${kind}`);
  if (labels.length === 1)
    return withoutTarget("an intermediate level: it has names below it, but no records of its own");

  const namespace = labels[labels.length - 2];
  if (!zone.hasNamespace(namespace)) return withoutTarget(`there is no namespace ${namespace}`);
  if (labels.length === 2) return withoutTarget("a namespace: it has names below it, but no records of its own");
  if (kind === "svc")
    return labels.length > MAX_SERVICE_LABELS
      ? withoutTarget("no service name has that many labels")
      : explainServiceName(labels, answer, zone);
  return withoutTarget(
    answer.answers.length > 0
      ? "a pod's name encodes its address"
      : "the name encodes no address, no pod has that address, or pod names are disabled",
  );
}

function explainReverseLookup(answer: DnsAnswer, domain: string): DnsExplanation {
  const record = answer.answers[0]?.data;
  if (record?.type !== TYPE.PTR) return withoutTarget("no service and no endpoint has this address");
  // The record points to a name of the form `[<endpoint>.]<service>.<namespace>.svc`.
  const { target, prefixLabels } = splitServiceName(relativeLabels(record.target, domain) ?? []);
  if (prefixLabels.length === 0) return { rule: "the address of a service", target };
  return { rule: "the address of an endpoint", target: { ...target, endpoint: prefixLabels[0] } };
}

/** Explains a DNS answer, using only the data that produced it. `domain` must be lower case. */
export function explainAnswer(
  name: string,
  type: number,
  answer: DnsAnswer,
  zone: ZoneView,
  domain: string,
): DnsExplanation {
  if (answer.answeredBy === undefined)
    return withoutTarget(
      answer.rcode === RCODE.REFUSED
        ? "nothing in the Corefile answers or forwards it"
        : (answer.error ?? "no plugin had an answer"),
    );
  if (answer.answeredBy === "hosts" && answer.rcode === RCODE.SERVFAIL)
    return withoutTarget("the hosts block lacks this name; add fallthrough to it, so that later plugins can answer");
  if (answer.answeredBy !== "kubernetes")
    return withoutTarget(`the plugin ${answer.answeredBy} answered${answer.error ? `: ${answer.error}` : ""}`);

  const labels = relativeLabels(name, domain);
  if (labels) return explainClusterName(labels, answer, zone);
  if (!relativeLabels(name, "arpa"))
    return withoutTarget("the Corefile maps this name into the cluster, with a rewrite rule or an additional zone");
  if (type !== TYPE.PTR) return withoutTarget("a reverse zone");
  return explainReverseLookup(answer, domain);
}
