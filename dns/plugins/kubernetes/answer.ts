/**
 * Answers DNS questions about Services and pods. `matchZone` splits the name at its zone, `lookup` finds the addresses
 * or aliases behind it, and one function per record type builds the records. Throughout, undefined means that the name
 * does not exist (NXDOMAIN), and an empty list that it has no such records (NODATA).
 */
import { type DnsAddress, parseAddress, parseReverseName } from "../../wire/address.js";
import {
  type DnsAnswer,
  type DnsQuestion,
  emptyAnswer,
  joinLabels,
  RCODE,
  type RecordData,
  type ResourceRecord,
  TYPE,
} from "../../wire/records.js";
import type { ZonePort, ZoneView } from "./zone.js";

/**
 * The settings for answers, as in CoreDNS's `kubernetes cluster.local in-addr.arpa ip6.arpa { pods insecure; ttl 5 }`.
 */
export interface AnswerOptions {
  /**
   * The zones to serve, in lower case without the trailing dot. PTR records point into the first zone that is not a
   * reverse zone.
   */
  readonly zones: readonly string[];
  /** The record TTL in seconds. */
  readonly ttl: number;
  /** How names such as `10-0-0-1.<namespace>.pod` are answered: always, only for existing pods, or never. */
  readonly pods: PodsMode;
}

export const PODS_MODES = ["insecure", "verified", "disabled"] as const;
export type PodsMode = (typeof PODS_MODES)[number];

export const DEFAULT_OPTIONS: AnswerOptions = {
  zones: ["cluster.local", "in-addr.arpa", "ip6.arpa"],
  ttl: 5,
  pods: "insecure",
};

/** The version of the Kubernetes DNS specification, and the TTL of the `dns-version` TXT record that reports it. */
const DNS_VERSION = "1.1.0";
const DNS_VERSION_TTL = 28800;
/** How many CNAME records are followed. */
const MAX_CNAME_CHAIN = 10;
/** The port number of a target without ports. */
const NO_PORT = -1;

/** The target of a name: either an IP address, with a host and port for SRV records, or a CNAME target. */
type NameTarget =
  | { readonly address: DnsAddress; readonly host: string; readonly port: number; readonly alias?: undefined }
  | { readonly alias: string; readonly address?: undefined };

/** The result for NXDOMAIN, which means that neither the name nor any name below it exists. */
type NoSuchName = undefined;

/** A query name split at its zone. */
interface ZoneQuery {
  readonly name: string;
  /** The labels before the zone, in lower case. */
  readonly base: readonly string[];
  /** The zone, in the client's casing. */
  readonly zone: string;
  /** All labels of a name under in-addr.arpa or ip6.arpa. Undefined for other names. */
  readonly reverseLabels: readonly string[] | undefined;
}

interface AnswerRecords {
  readonly answers: readonly ResourceRecord[];
  readonly additionals?: readonly ResourceRecord[];
}

const lower = (labels: readonly string[]): string[] => labels.map((l) => l.toLowerCase());

/** Whether the labels end with `tail`. */
export function endsWith(labels: readonly string[], tail: readonly string[]): boolean {
  const from = labels.length - tail.length;
  return from >= 0 && tail.every((l, i) => labels[from + i] === l);
}

const labelsOf = (zone: string): readonly string[] => (zone === "" ? [] : zone.split("."));

/** Whether a zone is a reverse zone. */
export const isReverse = (zone: string): boolean => /(^|\.)(in-addr|ip6)\.arpa$/.test(zone);

/** Finds the longest zone that contains the question. Source: CoreDNS plugin.Zones.Matches. */
function matchZone(labels: readonly string[], options: AnswerOptions): ZoneQuery | undefined {
  const lowerLabels = lower(labels);
  let zoneLabelCount = -1;
  for (const zone of options.zones) {
    const tail = labelsOf(zone);
    if (tail.length > zoneLabelCount && endsWith(lowerLabels, tail)) zoneLabelCount = tail.length;
  }
  if (zoneLabelCount < 0) return undefined;

  const isReverseName = lowerLabels.length > 2 && /^(?:in-addr|ip6)\.arpa$/.test(lowerLabels.slice(-2).join("."));
  const zoneStart = labels.length - zoneLabelCount;
  return {
    name: joinLabels(labels),
    base: lowerLabels.slice(0, zoneStart),
    zone: joinLabels(labels.slice(zoneStart)),
    reverseLabels: isReverseName ? lowerLabels : undefined,
  };
}

/** The zone into which PTR records point. */
const primaryZone = (options: AnswerOptions): string => options.zones.find((zone) => !isReverse(zone)) ?? "";

/** The parts of a name under `svc`. `host`, `port` and `protocol` are empty if the name does not restrict them. */
interface ServiceNameParts {
  readonly service: string;
  readonly namespace: string;
  /** Whether any labels precede the Service's name. */
  readonly hasLeadingLabels: boolean;
  /** The host name of one endpoint. */
  readonly host: string;
  readonly port: string;
  readonly protocol: string;
}

const withoutUnderscore = (label: string): string => (label.startsWith("_") ? label.slice(1) : label);

function parseServiceName({ base }: ZoneQuery): ServiceNameParts {
  // The labels end with `<service>.<namespace>.svc`.
  const [service, namespace] = base.slice(-3, -1);
  const leadingLabels = base.slice(0, -3);
  // One label before the Service names an endpoint. Two labels name a port and a protocol, with optional underscores.
  const host = leadingLabels.length === 1 ? leadingLabels[0] : "";
  const [port, protocol] = leadingLabels.length === 2 ? leadingLabels.map(withoutUnderscore) : ["", ""];
  return { service, namespace, hasLeadingLabels: leadingLabels.length > 0, host, port, protocol };
}

const matchesPort = (candidate: ZonePort, { port, protocol }: ServiceNameParts): boolean =>
  (port === "" || port === candidate.name) && (protocol === "" || protocol === candidate.protocol);

function endpointTargets(parts: ServiceNameParts, zone: ZoneView, serviceDomain: string): NameTarget[] {
  const targets: NameTarget[] = [];
  for (const endpoint of zone.endpoints(parts.namespace, parts.service, parts.host)) {
    for (const endpointPort of endpoint.ports) {
      if (!matchesPort(endpointPort, parts)) continue;
      targets.push(
        endpoint.address
          ? { address: endpoint.address, host: `${endpoint.host}.${serviceDomain}`, port: endpointPort.port }
          : { alias: endpoint.alias },
      );
    }
  }
  return targets;
}

function clusterIpTargets(
  parts: ServiceNameParts,
  ports: readonly ZonePort[],
  addresses: readonly DnsAddress[],
  serviceDomain: string,
): NameTarget[] {
  const targets: NameTarget[] = [];
  for (const servicePort of ports) {
    if (!matchesPort(servicePort, parts)) continue;
    for (const address of addresses) targets.push({ address, host: serviceDomain, port: servicePort.port });
  }
  return targets;
}

function findServiceTargets(query: ZoneQuery, zone: ZoneView): readonly NameTarget[] | NoSuchName {
  const parts = parseServiceName(query);
  const found = zone.service(parts.namespace, parts.service);
  if (!found) return undefined;
  // An ExternalName Service has no endpoint or port names, and an IP address cannot be a CNAME target.
  if (found.kind === "ExternalName")
    return parts.hasLeadingLabels || parseAddress(found.externalName) ? undefined : [{ alias: found.externalName }];

  const serviceDomain = `${found.name}.${found.namespace}.svc.${query.zone}`;
  const targets =
    found.kind === "Headless" || parts.host !== ""
      ? endpointTargets(parts, zone, serviceDomain)
      : clusterIpTargets(parts, found.ports, found.addresses, serviceDomain);
  return targets.length ? targets : undefined;
}

function findPodTargets(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): readonly NameTarget[] | NoSuchName {
  if (options.pods === "disabled") return undefined;
  // The labels end with `<dashed IP>.<namespace>.pod`. Any labels before those are ignored.
  const [pod, namespace] = query.base.length === 2 ? ["", query.base[0]] : query.base.slice(-3, -1);
  if (pod === "") return [];
  // Dashes stand for the dots of an IPv4 address, or the colons of an IPv6 address.
  const isIPv4 = pod.split("-").length === 4 && !pod.includes("--");
  const address = parseAddress(pod.replaceAll("-", isIPv4 ? "." : ":"));
  if (!address) return undefined;
  if (options.pods === "verified" && !zone.hasPod(namespace, address.text)) return undefined;
  return [{ address, host: `${pod}.${namespace}.pod.${query.zone}`, port: 0 }];
}

/**
 * Looks up a name of the form [endpoint | port.protocol].service.namespace.(svc|pod). Returns an empty list if the name
 * exists but has no targets (NODATA), and undefined if it does not exist. Source: CoreDNS plugin/kubernetes parse.go
 * and kubernetes.go (Records, findServices, findPods).
 */
function lookup(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): readonly NameTarget[] | NoSuchName {
  const { base } = query;
  const kind = base.at(-1);
  if (kind === undefined) return [];
  if (kind !== "svc" && kind !== "pod") return undefined;
  if (base.length === 1) return [];
  // The longest form has five labels. The namespace is always second to last.
  if (base.length > 5 || query.reverseLabels || !zone.hasNamespace(base[base.length - 2])) return undefined;
  if (kind === "pod") return findPodTargets(query, zone, options);
  return base.length === 2 ? [] : findServiceTargets(query, zone);
}

/**
 * Whether the name is `ns.dns.<zone>`, the name server listed in the SOA record. mockube gives it no address. As in
 * CoreDNS, it matches only if the query has the zone in lower case.
 */
const isNameServer = (query: ZoneQuery): boolean =>
  query.base.length === 2 &&
  query.base[0] === "ns" &&
  query.base[1] === "dns" &&
  query.zone === query.zone.toLowerCase();

/** Like `lookup`, except that the zone's name server exists too, without any targets. */
const lookupIncludingNameServer = (
  query: ZoneQuery,
  zone: ZoneView,
  options: AnswerOptions,
): readonly NameTarget[] | NoSuchName => (isNameServer(query) ? [] : lookup(query, zone, options));

/** Builds the CNAME record for an alias, followed by the alias's own records if it is in the same zone. */
function followAlias(
  query: ZoneQuery,
  alias: string,
  options: AnswerOptions,
  resolve: (aliasQuery: ZoneQuery) => readonly ResourceRecord[] | NoSuchName,
): ResourceRecord[] {
  const labels = alias.split(".");
  // Skip a CNAME that points to the name itself or below it, because resolving it would loop.
  if (endsWith(lower(labels), lower(query.name.split(".")))) return [];

  const record: ResourceRecord = { name: query.name, ttl: options.ttl, data: { type: TYPE.CNAME, target: alias } };
  const aliasQuery = matchZone(labels, options);
  // A target outside the zone is not resolved here.
  if (!aliasQuery || aliasQuery.zone.toLowerCase() !== query.zone.toLowerCase()) return [record];
  const aliasRecords = resolve(aliasQuery);
  return aliasRecords?.length ? [record, ...aliasRecords] : [];
}

/**
 * Builds a name's A or AAAA records, following CNAMEs within the zone. A CNAME is omitted if its target is in the zone
 * but has no records. Source: CoreDNS plugin/backend_lookup.go A, AAAA.
 */
function addressRecords(
  query: ZoneQuery,
  family: 4 | 6,
  zone: ZoneView,
  options: AnswerOptions,
  followedAliases: readonly string[] = [],
): readonly ResourceRecord[] | NoSuchName {
  const targets = lookupIncludingNameServer(query, zone, options);
  if (!targets) return undefined;
  const records: ResourceRecord[] = [];
  const seen = new Set<string>();
  for (const target of targets) {
    if (target.address) {
      if (target.address.family !== family || seen.has(target.address.text)) continue;
      seen.add(target.address.text);
      records.push({
        name: query.name,
        ttl: options.ttl,
        data: { type: family === 4 ? TYPE.A : TYPE.AAAA, address: target.address },
      });
      continue;
    }

    const alias = target.alias.replace(/\.$/, "");
    if (followedAliases.length > MAX_CNAME_CHAIN || followedAliases.includes(alias)) continue;
    const aliasRecords = followAlias(query, alias, options, (aliasQuery) =>
      addressRecords(aliasQuery, family, zone, options, [...followedAliases, alias]),
    );
    records.push(...aliasRecords);
  }
  return records;
}

/**
 * Builds a name's SRV records, with their targets' addresses as additional records. The weights are computed over all
 * endpoint ports, before duplicates are removed. Source: CoreDNS plugin/backend_lookup.go SRV.
 */
function srvRecords(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): AnswerRecords | NoSuchName {
  const targets = lookupIncludingNameServer(query, zone, options)?.filter((target) => target.address !== undefined);
  if (!targets) return undefined;
  // Each target gets an equal share of 100, but at least 1.
  const weight = Math.floor((100 / (100 * targets.length)) * 100) || 1;
  const answers: ResourceRecord[] = [];
  const additionals: ResourceRecord[] = [];
  const seen = new Set<string>();
  /** Remembers a key, and returns whether it was new. */
  const addIfNew = (key: string): boolean => {
    if (seen.has(key)) return false;
    seen.add(key);
    return true;
  };
  for (const { address, host, port } of targets) {
    if (port === NO_PORT) continue;
    if (addIfNew(`${host} ${port}`))
      answers.push({
        name: query.name,
        ttl: options.ttl,
        data: { type: TYPE.SRV, priority: 0, weight, port, target: host },
      });
    if (addIfNew(`${host} @${address.text}`))
      additionals.push({
        name: host,
        ttl: options.ttl,
        data: { type: address.family === 4 ? TYPE.A : TYPE.AAAA, address },
      });
  }
  return { answers, additionals };
}

function ptrRecords(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): AnswerRecords | NoSuchName {
  const address = query.reverseLabels && parseReverseName(query.reverseLabels);
  // A name that does not encode an IP address has no PTR record. Look it up only to choose between NODATA and NXDOMAIN.
  if (address === undefined) return lookup(query, zone, options) && { answers: [] };
  const [service] = zone.servicesAt(address);
  const names = service
    ? [`${service.name}.${service.namespace}`]
    : zone.endpointsAt(address).map((endpoint) => `${endpoint.host}.${endpoint.service}.${endpoint.namespace}`);
  if (names.length === 0) return undefined;
  return {
    answers: Array.from(new Set(names), (name) => {
      const data: RecordData = {
        type: TYPE.PTR,
        target: [name, "svc", primaryZone(options)].filter(Boolean).join("."),
      };
      return { name: query.name, ttl: options.ttl, data };
    }),
  };
}

function txtRecords(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): AnswerRecords | NoSuchName {
  if (query.base.length === 1 && query.base[0] === "dns-version") {
    return { answers: [{ name: query.name, ttl: DNS_VERSION_TTL, data: { type: TYPE.TXT, texts: [DNS_VERSION] } }] };
  }
  // For TXT only, an intermediate name such as a namespace gets NXDOMAIN instead of NODATA.
  return lookup(query, zone, options)?.length ? { answers: [] } : undefined;
}

function cnameRecords(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): AnswerRecords | NoSuchName {
  const targets = lookupIncludingNameServer(query, zone, options);
  if (!targets) return undefined;
  const alias = targets[0]?.alias?.replace(/\.$/, "");
  return {
    answers:
      alias === undefined ? [] : [{ name: query.name, ttl: options.ttl, data: { type: TYPE.CNAME, target: alias } }],
  };
}

function soaRecord(query: ZoneQuery, zone: ZoneView, options: AnswerOptions): ResourceRecord {
  const data: RecordData = {
    type: TYPE.SOA,
    primary: `ns.dns.${query.zone}`,
    mailbox: `hostmaster.${query.zone}`,
    serial: zone.serial,
    refresh: 7200,
    retry: 1800,
    expire: 86400,
    minimum: options.ttl,
  };
  return { name: query.zone, ttl: Math.min(options.ttl, 300), data };
}

function findRecords(
  type: number,
  query: ZoneQuery,
  zone: ZoneView,
  options: AnswerOptions,
): AnswerRecords | NoSuchName {
  switch (type) {
    case TYPE.A:
    case TYPE.AAAA: {
      const answers = addressRecords(query, type === TYPE.A ? 4 : 6, zone, options);
      return answers && { answers };
    }
    case TYPE.SRV:
      return srvRecords(query, zone, options);
    case TYPE.PTR:
      return ptrRecords(query, zone, options);
    case TYPE.TXT:
      return txtRecords(query, zone, options);
    case TYPE.CNAME:
      return cnameRecords(query, zone, options);
    case TYPE.SOA:
      // A SOA query never gets NXDOMAIN, so names below the apex need no lookup.
      return { answers: query.base.length === 0 ? [soaRecord(query, zone, options)] : [] };
    default:
      return lookupIncludingNameServer(query, zone, options) && { answers: [] };
  }
}

const REFUSED = emptyAnswer(RCODE.REFUSED);

/**
 * Answers a question of class IN, like the kubernetes plugin of CoreDNS 1.15. Returns undefined for names outside the
 * served zones, and REFUSED for zone transfers. Has no side effects.
 */
export function answerFromZone(question: DnsQuestion, zone: ZoneView, options: AnswerOptions): DnsAnswer | undefined {
  const query = matchZone(question.labels, options);
  if (!query) return undefined;
  if (question.type === TYPE.AXFR || question.type === TYPE.IXFR) return REFUSED;
  const found = findRecords(question.type, query, zone, options);
  if (found?.answers.length)
    return { ...emptyAnswer(RCODE.NOERROR), aa: true, answers: found.answers, additionals: found.additionals ?? [] };
  return {
    ...emptyAnswer(found ? RCODE.NOERROR : RCODE.NXDOMAIN),
    aa: true,
    authorities: [soaRecord(query, zone, options)],
  };
}

/** Like `answerFromZone`, but refuses names outside the zones. */
export const answer = (question: DnsQuestion, zone: ZoneView, options: AnswerOptions = DEFAULT_OPTIONS): DnsAnswer =>
  answerFromZone(question, zone, options) ?? REFUSED;
