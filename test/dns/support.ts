import { isDeepStrictEqual } from "node:util";
import { expect } from "vitest";
import { type DnsAddress, formatAddress } from "../../api/dns-wire/address.js";
import {
  type DnsQuestion,
  OPAQUE_TYPE,
  RCODE,
  type RecordData,
  type ResourceRecord,
  TYPE,
  typeOf,
} from "../../api/dns-wire/records.js";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Informer, InformerHandler, Informers, ResourceRef } from "../../client/client.js";
import { createMetrics } from "../../dns/metrics.js";
import { type AnswerOptions, answer, DEFAULT_OPTIONS } from "../../dns/plugins/kubernetes/answer.js";
import type { ClusterZone } from "../../dns/plugins/kubernetes/zone.js";
import type { DnsPlugin } from "../../dns/plugins/plugin.js";
import { ServerBlockRouter } from "../../dns/server/blocks.js";
import { createExchange, type DnsExchange } from "../../dns/server/exchange.js";
import type { Fixture } from "../support/fixture.js";

export const namespace = (name: string): KubeObject => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });

/** A service of namespace `default`, or of `name: "namespace/name"`. */
export function service(path: string, spec: object): KubeObject {
  const [name, ns = "default"] = path.split("/").reverse();
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace: ns }, spec };
}

/**
 * A slice; endpoints as "address", "address host" or "address host notready" ("-" for no host); ports as
 * "name:port/PROTOCOL".
 */
export function slice(
  name: string,
  of: string,
  endpoints: readonly string[],
  ports: readonly string[] = [],
): KubeObject {
  const [owner, ns = "default"] = of.split("/").reverse();
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name, namespace: ns, labels: { "kubernetes.io/service-name": owner } },
    addressType: endpoints[0]?.includes(":") ? "IPv6" : "IPv4",
    endpoints: endpoints.map((zoneFileLine) => {
      const [address, host = "-", ready] = zoneFileLine.split(" ");
      return {
        addresses: [address],
        ...(host === "-" ? {} : { hostname: host }),
        ...(ready ? { conditions: ready === "unknown" ? {} : { ready: ready === "ready" } } : {}),
      };
    }),
    ports: ports.map((p) => {
      const [, n, port, protocol] = /^(.*):(\d+)\/(\w+)$/.exec(p) ?? [];
      return { name: n, port: Number(port), protocol };
    }),
  };
}

const PUT = {
  Namespace: "putNamespace",
  Service: "putService",
  EndpointSlice: "putEndpointSlice",
  Pod: "putPod",
} as const;

export function addToZone(zone: ClusterZone, ...objects: readonly KubeObject[]): ClusterZone {
  for (const o of objects) zone[PUT[o.kind as keyof typeof PUT]](o as Fixture);
  return zone;
}

const typeName = (n: number): string => Object.entries(TYPE).find(([, v]) => v === n)?.[0] ?? `TYPE${n}`;

function formatData(data: RecordData): string {
  switch (data.type) {
    case TYPE.A:
    case TYPE.AAAA:
      return formatAddress(data.address as DnsAddress);
    case TYPE.SRV:
      return `${data.priority} ${data.weight} ${data.port} ${data.target}.`;
    case TYPE.TXT:
      return data.texts.map((t) => JSON.stringify(t)).join(" ");
    case TYPE.SOA:
      return `${data.primary}. ${data.mailbox}. ${data.serial} ${data.refresh} ${data.retry} ${data.expire} ${data.minimum}`;
    case TYPE.MX:
      return `${data.preference} ${data.target}.`;
    case OPAQUE_TYPE:
      return `\\# ${data.bytes.length} ${Buffer.from(data.bytes).toString("hex")}`;
    default:
      return `${data.target}.`;
  }
}

/** As a zone file has it. */
export const zoneFileLine = (r: ResourceRecord): string =>
  `${r.name}. ${r.ttl} ${typeName(typeOf(r.data))} ${formatData(r.data)}`;

export function question(text: string): DnsQuestion {
  const [name, type = "A"] = text.split(" ");
  return { labels: name.split(".").filter(Boolean), type: TYPE[type as keyof typeof TYPE] ?? Number(type), class: 1 };
}

/**
 * Asks "name TYPE" and gives lines as a zone file has them: answers, then additionals after "+", or the rcode with the
 * zone of the SOA: "NXDOMAIN cluster.local".
 */
export function queryZone(zone: ClusterZone, text: string, options: Partial<AnswerOptions> = {}): readonly string[] {
  const a = answer(question(text), zone, { ...DEFAULT_OPTIONS, ...options });
  const rcode = Object.entries(RCODE).find(([, v]) => v === a.rcode)?.[0];
  if (a.answers.length)
    return [...a.answers.map(zoneFileLine), ...a.additionals.map((r) => `+ ${zoneFileLine(r)}`)].sort();
  return [
    [
      rcode === "NOERROR" ? "NODATA" : rcode,
      ...a.authorities.map((r) => r.name),
      ...(a.aa ? [] : ["not authoritative"]),
    ].join(" "),
  ];
}

/** A server with one root zone block of these plugins. */
export function rootZoneExchange(
  zone: ClusterZone,
  plugins: readonly DnsPlugin[],
  random: () => number = () => 0,
): DnsExchange {
  const blocks = new ServerBlockRouter([{ zones: [""], plugins }]);
  return createExchange({
    blocks: () => blocks,
    generation: () => zone.generation,
    metrics: createMetrics(),
    serverLabel: "dns://:53",
    random,
  });
}

/** Answers what the zone says, and refuses the rest. */
export const zonePlugin = (zone: ClusterZone): DnsPlugin => ({
  name: "kubernetes",
  serve: ({ question }) => answer(question, zone),
});

/** Expects two equal values. Vitest sees only those that differ: one `expect` takes longer than a DNS query. */
export function expectSame(got: unknown, want: unknown, at: string): void {
  if (!isDeepStrictEqual(got, want)) expect(got, at).toEqual(want);
}

export const PEER = { address: "127.0.0.1", port: 40_000 };

/** Informers fed by hand. */
export class FakeInformers implements Informers {
  readonly #objects = new Map<string, Map<string, KubeObject>>();
  readonly #handlers = new Map<string, Set<InformerHandler<KubeObject>>>();

  put(resource: string, object: KubeObject): void {
    const all = this.#of(resource);
    const key = `${object.metadata.namespace ?? ""}/${object.metadata.name}`;
    const old = all.get(key);
    all.set(key, object);
    for (const h of this.#handlers.get(resource) ?? []) old ? h.update?.(object, old) : h.add?.(object);
  }

  remove(resource: string, object: KubeObject): void {
    this.#of(resource).delete(`${object.metadata.namespace ?? ""}/${object.metadata.name}`);
    for (const h of this.#handlers.get(resource) ?? []) h.delete?.(object);
  }

  handlers(): number {
    return [...this.#handlers.values()].reduce((n, set) => n + set.size, 0);
  }

  #of(resource: string): Map<string, KubeObject> {
    let all = this.#objects.get(resource);
    if (!all) {
      all = new Map();
      this.#objects.set(resource, all);
    }
    return all;
  }

  informer<T extends KubeObject>(ref: ResourceRef): Informer<T> {
    const all = this.#of(ref.resource);
    const mine = this.#handlers.get(ref.resource) ?? new Set();
    this.#handlers.set(ref.resource, mine);
    return {
      get: (ns, name) => all.get(`${ns}/${name}`) as T | undefined,
      list: () => [...all.values()] as T[],
      addIndex: () => {},
      byIndex: () => [],
      handle: (h) => {
        const handler = h as InformerHandler<KubeObject>;
        mine.add(handler);
        for (const o of all.values()) handler.add?.(o);
        return () => mine.delete(handler);
      },
    };
  }

  stop(): void {}
}
