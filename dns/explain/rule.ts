import { endsWith } from "../plugins/kubernetes/answer.js";
import type { ZoneView } from "../plugins/kubernetes/zone.js";
import { type DnsAnswer, RCODE, splitLabels, TYPE } from "../wire/records.js";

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
  readonly place: ServiceTarget | undefined;
}

const withoutTarget = (rule: string): DnsExplanation => ({ rule, place: undefined });

/** The labels before the cluster's domain; undefined for names outside of it. */
function relativeLabels(name: string, domain: string): readonly string[] | undefined {
  const labels = splitLabels(name.toLowerCase());
  const zone = splitLabels(domain);
  return endsWith(labels, zone) ? labels.slice(0, labels.length - zone.length) : undefined;
}

function explainServiceName(base: readonly string[], answer: DnsAnswer, zone: ZoneView): DnsExplanation {
  const [service, namespace] = base.slice(-3, -1);
  const prefixLabels = base.slice(0, -3);
  const zoneService = zone.service(namespace, service);
  const place = { namespace, service };
  if (!zoneService) return { rule: `there is no service ${namespace}/${service}`, place };
  if (zoneService.kind === "ExternalName")
    return { rule: `an ExternalName service is an alias for another name: ${zoneService.externalName}`, place };
  const ready = zone.endpoints(namespace, service).length;
  const description = zoneService.kind === "Headless" ? "a headless service" : "a service with a cluster IP";
  if (prefixLabels.length === 1) {
    const exists = zone.endpoints(namespace, service, prefixLabels[0]).length > 0;
    if (!exists) return { rule: `none of the ${ready} published endpoints is named ${prefixLabels[0]}`, place };
    const rule = "one endpoint by its hostname, or by its address with dashes";
    return {
      rule: answer.answers.length > 0 ? rule : `${rule}: the name exists, but has no record of this type`,
      place: { ...place, endpoint: prefixLabels[0] },
    };
  }
  if (answer.rcode === RCODE.NXDOMAIN) {
    if (zoneService.kind === "Headless" && ready === 0)
      return { rule: "a headless service without published endpoints: its name does not exist", place };
    return { rule: `${description}, which has no such port`, place };
  }
  if (answer.answers.length === 0)
    return { rule: `${description}: the name exists, but has no record of this type`, place };
  return {
    rule:
      zoneService.kind === "Headless" ? "a headless service: one record per endpoint" : `${description}: that address`,
    place,
  };
}

function explainClusterName(base: readonly string[], answer: DnsAnswer, zone: ZoneView): DnsExplanation {
  const kind = base.at(-1);
  if (kind === undefined) return withoutTarget("the cluster's domain itself");
  if (base[0] === "dns-version" && base.length === 1) return withoutTarget("the version of the DNS specification");
  if (kind !== "svc" && kind !== "pod") return withoutTarget(`below the domain there are svc and pod, and no ${kind}`);
  if (base.length === 1)
    return withoutTarget("an intermediate level: it has names below it, but no records of its own");
  const namespace = base.length === 2 ? base[0] : base[base.length - 2];
  if (!zone.hasNamespace(namespace)) return withoutTarget(`there is no namespace ${namespace}`);
  if (base.length === 2) return withoutTarget("a namespace: it has names below it, but no records of its own");
  if (kind === "svc")
    return base.length > 5
      ? withoutTarget("no service name has that many labels")
      : explainServiceName(base, answer, zone);
  return withoutTarget(
    answer.answers.length > 0
      ? "a pod's name encodes its address"
      : "the name encodes no address, no pod has that address, or pod names are disabled",
  );
}

/** Explains a DNS answer, using only the data that produced it. `domain` must be lower case. */
export function explain(name: string, type: number, answer: DnsAnswer, zone: ZoneView, domain: string): DnsExplanation {
  if (answer.by === undefined)
    return withoutTarget(
      answer.rcode === RCODE.REFUSED
        ? "no server block in the Corefile matches this name"
        : (answer.error ?? "no plugin had an answer"),
    );
  if (answer.by !== "kubernetes")
    return withoutTarget(`the plugin ${answer.by} answered${answer.error ? `: ${answer.error}` : ""}`);
  const base = relativeLabels(name, domain);
  if (base) return explainClusterName(base, answer, zone);
  if (type !== TYPE.PTR) return withoutTarget("a reverse zone");
  const target = answer.answers[0]?.data;
  if (target?.type !== TYPE.PTR) return withoutTarget("no service and no endpoint has this address");
  const named = relativeLabels(target.target, domain) ?? [];
  const [service, namespace] = named.slice(-3, -1);
  return named.length > 3
    ? { rule: "the address of an endpoint", place: { namespace, service, endpoint: named[0] } }
    : { rule: "the address of a service", place: { namespace, service } };
}
