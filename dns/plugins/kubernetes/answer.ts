/**
 * Answers DNS questions about Services and pods.
 */

import { type DnsAddress, parseAddress, parseReverseName } from "../../../api/dns-wire/address.js";
import {
  type DnsAnswer,
  type DnsQuestion,
  emptyAnswer,
  joinLabels,
  RCODE,
  type RecordData,
  type ResourceRecord,
  TYPE,
  withoutTrailingDot,
} from "../../../api/dns-wire/records.js";
import { isInZone } from "../../corefile/zones.js";
import type { PodsMode, ZonePort, ZoneService, ZoneView } from "./zone.js";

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

export const DEFAULT_OPTIONS: AnswerOptions = {
  zones: ["cluster.local", "in-addr.arpa", "ip6.arpa"],
  ttl: 5,
  pods: "insecure",
};

/** The version of the Kubernetes DNS specification, and the TTL of the `dns-version` TXT record that reports it. */
const DNS_VERSION = "1.1.0";
const DNS_VERSION_TTL = 28800;
/** The port number of a target without ports. */
const NO_PORT = -1;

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

const REFUSED = emptyAnswer(RCODE.REFUSED);

/** What stays the same while a question is answered, even across aliases. */
interface ZoneLookup {
  readonly type: number;
  readonly zone: ZoneView;
  readonly options: AnswerOptions;
}

interface RecordSections {
  readonly answers: readonly ResourceRecord[];
  readonly additionals?: readonly ResourceRecord[];
}

type AddressEntry = { readonly address: DnsAddress; readonly host: string; readonly port: number };
/** One thing that a name stands for. A string is an alias, without its trailing dot. */
type NameEntry = AddressEntry | string;

const NO_RECORDS: RecordSections = { answers: [] };
const MAX_ALIAS_CHAIN = 11;

const matchesPortLabel = (label: string, value: string): boolean =>
  label === "_" || value === (label.startsWith("_") ? label.slice(1) : label);

/** The entries of a Service. The labels in front of its name select nothing, an endpoint, or a port and protocol. */
function serviceEntries(
  service: ZoneService,
  selector: readonly string[],
  origin: string,
  zone: ZoneView,
): NameEntry[] {
  const { namespace, name, kind, externalName, addresses } = service;
  if (kind === "ExternalName")
    return selector.length > 0 || parseAddress(externalName) ? [] : [withoutTrailingDot(externalName)];

  const host = `${name}.${namespace}.svc.${origin}`;
  const select = (ports: readonly ZonePort[]): readonly ZonePort[] =>
    selector.length < 2
      ? ports
      : ports.filter(
          (port) => matchesPortLabel(selector[0], port.name) && matchesPortLabel(selector[1], port.protocol),
        );
  const endpointName = selector.length === 1 ? selector[0] : undefined;
  if (kind === "ClusterIP" && endpointName === undefined)
    return select(service.ports).flatMap(({ port }) => addresses.map((address) => ({ address, host, port })));
  return zone
    .endpoints(namespace, name, endpointName)
    .flatMap((endpoint) =>
      select(endpoint.ports).map(({ port }) =>
        endpoint.address
          ? { address: endpoint.address, host: `${endpoint.host}.${host}`, port }
          : withoutTrailingDot(endpoint.alias),
      ),
    );
}

function podEntries(
  label: string,
  namespace: string,
  origin: string,
  { zone, options }: ZoneLookup,
): NameEntry[] | undefined {
  const address = parseAddress(label.replaceAll("-", ".")) ?? parseAddress(label.replaceAll("-", ":"));
  if (!address || (options.pods === "verified" && !zone.hasPod(namespace, address.text))) return undefined;
  return [{ address, host: `${label}.${namespace}.pod.${origin}`, port: 0 }];
}

/** What a name stands for, or undefined if it does not exist. Source: the Kubernetes DNS specification. */
function findEntries({ base, zone: origin, reverseLabels }: ZoneQuery, lookup: ZoneLookup): NameEntry[] | undefined {
  const { type, zone, options } = lookup;
  const [branch = "svc", namespace, name] = base.toReversed();
  if (branch !== "svc" && branch !== "pod") {
    const isNameServer = joinLabels(base) === "ns.dns" && origin === origin.toLowerCase() && type !== TYPE.PTR;
    return isNameServer ? [] : undefined;
  }
  if (namespace === undefined) return [];

  const selector = base.slice(0, -3);
  const isDisabled = branch === "pod" && options.pods === "disabled";
  if (isDisabled || reverseLabels || selector.length > 2 || !zone.hasNamespace(namespace)) return undefined;
  if (name === undefined) return [];
  if (branch === "pod") return podEntries(name, namespace, origin, lookup);
  const service = zone.service(namespace, name);
  const entries = service && serviceEntries(service, selector, origin, zone);
  return entries?.length ? entries : undefined;
}

/** Keeps the first item for each key, and all items without a key. */
function distinct<T>(items: readonly T[], keyOf: (item: T) => string | undefined): readonly T[] {
  if (items.length < 2) return items;
  const seen = new Set<string>();
  return items.filter((item) => {
    const key = keyOf(item);
    return key === undefined || (!seen.has(key) && seen.add(key));
  });
}

const addressData = (address: DnsAddress): RecordData => ({ type: address.family === 4 ? TYPE.A : TYPE.AAAA, address });

/** The A or AAAA records of a name. `chain` has the aliases that led to it. */
function addressRecords(
  owner: ZoneQuery,
  entries: readonly NameEntry[],
  lookup: ZoneLookup,
  chain: readonly string[],
): ResourceRecord[] {
  return distinct(entries, (entry) => (typeof entry === "string" ? undefined : entry.address.text)).flatMap((entry) => {
    if (typeof entry === "string") return aliasRecords(owner, entry, lookup, chain);
    const data = addressData(entry.address);
    return data.type === lookup.type ? { name: owner.name, ttl: lookup.options.ttl, data } : [];
  });
}

/** A CNAME record, followed by the target's addresses if it is in the same zone. A loop or a dead end gives nothing. */
function aliasRecords(
  owner: ZoneQuery,
  target: string,
  lookup: ZoneLookup,
  chain: readonly string[],
): ResourceRecord[] {
  const isLoop = chain.includes(target) || isInZone(target.toLowerCase(), owner.name.toLowerCase());
  if (isLoop || chain.length === MAX_ALIAS_CHAIN) return [];

  const alias: ResourceRecord = { name: owner.name, ttl: lookup.options.ttl, data: { type: TYPE.CNAME, target } };
  const query = matchZone(target.split("."), lookup.options);
  if (query?.zone.toLowerCase() !== owner.zone.toLowerCase()) return [alias];
  const records = addressRecords(query, findEntries(query, lookup) ?? [], lookup, [...chain, target]);
  return records.length > 0 ? [alias, ...records] : [];
}

function srvRecords(name: string, entries: readonly NameEntry[], ttl: number): RecordSections {
  const addressed = entries.filter((entry) => typeof entry !== "string");
  const weight = Math.max(Math.floor(100 / addressed.length), 1);
  const targets = addressed.filter(({ port }) => port !== NO_PORT);
  const ports = distinct(targets, ({ host, port }) => `${host} ${port}`);
  const addresses = distinct(targets, ({ host, address }) => `${host} ${address.text}`);
  return {
    answers: ports.map(({ host, port }) => ({
      name,
      ttl,
      data: { type: TYPE.SRV, priority: 0, weight, port, target: host },
    })),
    additionals: addresses.map(({ host, address }) => ({ name: host, ttl, data: addressData(address) })),
  };
}

/** Points to the Service that has the address, or else to all endpoints that have it. */
function pointerRecords(name: string, address: string, { zone, options }: ZoneLookup): RecordSections | undefined {
  const [owner] = zone.servicesAt(address);
  const hosts = owner
    ? [`${owner.name}.${owner.namespace}`]
    : zone.endpointsAt(address).map(({ host, service, namespace }) => `${host}.${service}.${namespace}`);
  if (hosts.length === 0) return undefined;
  const suffix = withoutTrailingDot(`.svc.${primaryZone(options)}`);
  return {
    answers: [...new Set(hosts)].map((host) => ({
      name,
      ttl: options.ttl,
      data: { type: TYPE.PTR, target: host + suffix },
    })),
  };
}

/** The records of the requested type, or undefined if the name does not exist. */
function findRecords(query: ZoneQuery, lookup: ZoneLookup): RecordSections | undefined {
  const { name, base, reverseLabels } = query;
  const { type, zone, options } = lookup;
  if (type === TYPE.SOA) return base.length === 0 ? { answers: [soaRecord(query, zone, options)] } : NO_RECORDS;
  if (type === TYPE.TXT && joinLabels(base) === "dns-version")
    return { answers: [{ name, ttl: DNS_VERSION_TTL, data: { type, texts: [DNS_VERSION] } }] };
  const address = type === TYPE.PTR && reverseLabels && parseReverseName(reverseLabels);
  if (address) return pointerRecords(name, address, lookup);

  const entries = findEntries(query, lookup);
  if (!entries || (type === TYPE.TXT && entries.length === 0)) return undefined;
  if (type === TYPE.A || type === TYPE.AAAA) return { answers: addressRecords(query, entries, lookup, []) };
  if (type === TYPE.SRV) return srvRecords(name, entries, options.ttl);
  const [target] = entries;
  if (type === TYPE.CNAME && typeof target === "string")
    return { answers: [{ name, ttl: options.ttl, data: { type, target } }] };
  return NO_RECORDS;
}

/**
 * Answers a question of class IN, like the kubernetes plugin of CoreDNS 1.15. Returns undefined for names outside the
 * served zones, and REFUSED for zone transfers. Has no side effects.
 */
export function answerFromZone(question: DnsQuestion, zone: ZoneView, options: AnswerOptions): DnsAnswer | undefined {
  const query = matchZone(question.labels, options);
  if (!query) return undefined;
  if (question.type === TYPE.AXFR || question.type === TYPE.IXFR) return REFUSED;

  const sections = findRecords(query, { type: question.type, zone, options });
  if (sections?.answers.length) return emptyAnswer(RCODE.NOERROR, { aa: true, ...sections });
  return emptyAnswer(sections ? RCODE.NOERROR : RCODE.NXDOMAIN, {
    aa: true,
    authorities: [soaRecord(query, zone, options)],
  });
}

/** Like `answerFromZone`, but refuses names outside the zones. */
export const answer = (question: DnsQuestion, zone: ZoneView, options: AnswerOptions = DEFAULT_OPTIONS): DnsAnswer =>
  answerFromZone(question, zone, options) ?? REFUSED;
