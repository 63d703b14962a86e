import { rcodeName } from "../../api/dns-wire/rcodes.js";
import { CLASS_IN, type DnsAnswer, joinLabels, splitLabels } from "../../api/dns-wire/records.js";
import { formatRecord } from "../../api/dns-wire/text.js";
import { typeName, typeNumber } from "../../api/dns-wire/types.js";
import { NAME_SERVER } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES, PODS, type Pod, SERVICES } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { inEnglish } from "../../client/explanations/phrase.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { explainPodLookup } from "../../diagnosis/causes/host-connections.js";
import { explainPolicies } from "../../diagnosis/network/policies.js";
import { findIntendedName } from "../../dns/explain/intended-name.js";
import { explainAnswer, type ServiceTarget } from "../../dns/explain/rule.js";
import { type PodDns, podResolverConfig, type ResolverConfig } from "../../dns/explain/search.js";
import type { DnsResponder } from "../../dns/index.js";
import { toPodAnswer } from "../../dns/server/blocks.js";
import type { NameFault } from "../../dns/server/faults.js";
import { badRequest } from "../../server/errors.js";
import type { FaultPreview } from "../../server/faults/faults.js";
import { failureOf, isOutage, type QueryOutcome, searchName } from "../../simulation/lib/dns/search.js";
import type { PlaneWith } from "../plane/types.js";
import { readReader } from "./caller.js";

/** The response of `GET /mockube/dns/query`. */
export interface DnsQueryResult {
  /** The client on whose behalf the query was sent, and its resolver configuration. */
  readonly from: { readonly namespace: string; readonly pod?: string } & ResolverConfig;
  /** The names in the order in which they were tried, without the trailing dot. `TIMEOUT` stands for no response. */
  readonly tried: readonly { readonly name: string; readonly rcode: string; readonly records: number }[];
  readonly name: string;
  readonly type: string;
  readonly rcode: string;
  /** Records in the format of zone files. */
  readonly answers: readonly string[];
  readonly additionals: readonly string[];
  /** The Corefile plugin that answered. */
  readonly plugin: string | undefined;
  /** An explanation of why the name got this answer. */
  readonly rule: string;
  /** For a Service's name that does not exist, the cause in the objects, as `why` states it, and then its facts. */
  readonly cause: readonly string[];
  /** The objects that the answer was built from, such as `Service default/nginx (headless)`. */
  readonly objects: readonly string[];
  /** Why the Corefile in the ConfigMap was rejected. If set, the answer comes from an earlier or the default Corefile. */
  readonly corefileError?: string | undefined;
  /** The NetworkPolicies or the fault that drop all DNS queries of the pod, if any do. */
  readonly blockedBy?: string | undefined;
  /** How another lookup of the same name could end differently. */
  readonly warnings: readonly string[];
}

const RECURSION_DESIRED = 0x0100;
/**
 * The size of a DNS query, excluding the text of the name: 12 bytes of header, 2 that frame the name, and 4 for the
 * type and class.
 */
const QUERY_OVERHEAD_BYTES = 18;

function formatEndpoint({ addresses, hostname, conditions, targetRef }: Endpoint): string {
  const target = targetRef?.name ? `, ${targetRef.kind} ${targetRef.name}` : "";
  const hostnameSuffix = hostname ? ` ${hostname}` : "";
  const readiness = conditions?.ready === false ? "not ready" : "ready";
  return `${(addresses ?? []).join(" ")}${hostnameSuffix} ${readiness}${target}`;
}

/** Whether `name` is the endpoint's hostname, its target's name, or one of its IP addresses written with hyphens. */
const endpointHasName = ({ addresses, hostname, targetRef }: Endpoint, name: string): boolean =>
  hostname === name ||
  targetRef?.name === name ||
  (addresses ?? []).some((address) => address.replace(/[.:]/g, "-") === name);

function describeServiceType(service: Service): string {
  const { type, clusterIP, externalName } = service.spec;
  if (type === "ExternalName") return `ExternalName ${externalName}`;
  return clusterIP === "None" ? "headless" : `${clusterIP}`;
}

/** Describes each endpoint of a slice, or only the endpoints with the given name. */
function describeEndpoints(slice: EndpointSlice, endpointName: string | undefined): string[] {
  const endpoints = (slice.endpoints ?? []) as readonly Endpoint[];
  if (endpointName !== undefined)
    return endpoints.filter((endpoint) => endpointHasName(endpoint, endpointName)).map(formatEndpoint);
  return endpoints.length === 0 ? ["no endpoints"] : endpoints.map(formatEndpoint);
}

/**
 * Lists the objects behind a DNS name: the Service, its EndpointSlices and their targets. For an endpoint's name, lists
 * only the objects that contain that endpoint.
 */
async function describeBackingObjects(
  client: Client,
  { namespace, service, endpoint: endpointName }: ServiceTarget,
): Promise<string[]> {
  const { items: services } = await client
    .resource(SERVICES)
    .list(namespace, { fieldSelector: `metadata.name=${service}` });
  const slices = await client
    .resource(ENDPOINT_SLICES)
    .list(namespace, { labelSelector: `kubernetes.io/service-name=${service}` });
  return [
    ...services.map((object) => `Service ${namespace}/${service} (${describeServiceType(object)})`),
    ...slices.items.flatMap((slice) => {
      const name = `EndpointSlice ${namespace}/${slice.metadata.name}`;
      return describeEndpoints(slice, endpointName).map((description) => `${name}: ${description}`);
    }),
  ];
}

function parseQuestion(query: URLSearchParams): { name: string; type: number } {
  const name = query.get("name") ?? "";
  const type = typeNumber(query.get("type") ?? "A");
  if (name === "") throw badRequest("parameter name is required");
  if (type === undefined) throw badRequest(`unknown record type ${query.get("type")}`);
  // Reject a label that is too long or empty, and a name that is too long.
  if (splitLabels(name).some(({ length }) => length > 63) || /\.\.|^\../.test(name) || name.length > 254)
    throw badRequest(`${name} is not a valid DNS name`);
  return { name, type };
}

type QueryPlane = PlaneWith<"config" | "api" | "components" | "evidence">;

/** One query of the search. */
interface TriedName extends QueryOutcome {
  /** What the pod gets. */
  readonly rcode: string;
  /** The server's answer, or else what has kept the query from the server. */
  readonly answer: DnsAnswer | string;
  readonly faults: readonly FaultPreview<NameFault>[];
}

const recordsOf = ({ answer }: TriedName) => (typeof answer === "string" ? [] : answer.answers);

/** Explains why none of a pod's queries reach the name server, if that is so. */
function explainBlock({ api: { informers }, components }: QueryPlane, pod: Pod): string | undefined {
  const from = pod.status?.podIP ?? "";
  if (components.pods?.networkFaults.drops(from, NAME_SERVER.address))
    return "an injected fault, a partition or a power-off, cuts the pod off from the name server";
  const denial = explainPolicies({ informers }, { from, to: NAME_SERVER, protocol: "UDP" }, pod);
  return denial && [denial.because, ...(denial.facts ?? [])].map(inEnglish).join("; ");
}

const describeFault = ({ id, effect }: FaultPreview<NameFault>): string => `injected fault (${id}): dns=${effect}`;

/** Creates the function that tries one name. It meets the faults that a pod would meet, but does not use them up. */
function createQuerier(
  { api, config }: QueryPlane,
  dns: DnsResponder,
  type: number,
  blockedBy: string | undefined,
): (name: string) => Promise<TriedName> {
  const previewFaults = api.faults.dns.preview();
  return async (name) => {
    if (blockedBy) return { name, rcode: "TIMEOUT", failure: "TIMEOUT", answer: blockedBy, faults: [] };
    const faults = previewFaults(name.toLowerCase());
    const hit = faults.find(({ isHit }) => isHit);
    if (hit) {
      const failure = hit.effect === "silent" ? "TIMEOUT" : hit.effect;
      return { name, rcode: failure, failure, answer: describeFault(hit), faults };
    }
    const answer = await lookUp(dns, name, type);
    const seen = toPodAnswer(answer, name.toLowerCase(), config.clusterDomain);
    return { name, rcode: rcodeName(seen.rcode), failure: failureOf(seen), answer, faults };
  };
}

/** Chooses the query to explain: the one that has records, or else the one that is most likely to blame. */
function chooseReported(tried: readonly TriedName[], intendedName: string): TriedName | undefined {
  const found = tried.find(({ failure }) => !failure);
  const intended = tried.find(({ name }) => name === intendedName);
  // If the search has not reached the intended name, an outage may have ended it.
  return found ?? intended ?? tried.find(({ failure }) => isOutage(failure));
}

function listWarnings(tried: readonly TriedName[], reported: TriedName): string[] {
  const warnings = tried.flatMap((query) =>
    query.faults.flatMap((fault) => {
      if (!fault.isHit) return `${describeFault(fault)} matches ${query.name}, and may hit another query`;
      return query === reported ? [] : `${describeFault(fault)} hits ${query.name}`;
    }),
  );
  const outage = tried.find(({ failure }) => isOutage(failure));
  if (outage && !reported.failure)
    warnings.push(`with musl, as in Alpine images, the lookup fails at ${outage.name}, which gets ${outage.rcode}`);
  return warnings;
}

/**
 * Looks a name up as a pod with glibc would, and explains the answer. Throws 400 for an invalid query, and 404 for a pod
 * that does not exist.
 */
export async function runDnsQuery(
  query: URLSearchParams,
  dns: DnsResponder,
  plane: QueryPlane,
): Promise<DnsQueryResult> {
  const { client } = plane.api;
  const domain = plane.config.clusterDomain;
  const { name, type } = parseQuestion(query);
  const [namespace, pod] = (query.get("from") || "default").split("/");
  const source = pod ? await client.resource(PODS).get(namespace, pod) : undefined;
  const podDns = source?.spec as PodDns | undefined;
  const byPolicy = podResolverConfig(namespace, domain, podDns);
  const [ownServer] = podDns?.dnsPolicy === "None" ? (podDns.dnsConfig?.nameservers ?? []) : [];
  const namesClusterDns =
    ownServer !== undefined && ownServer === dns.zone.service("kube-system", "kube-dns")?.addresses[0]?.text;
  const resolverConfig = { ...byPolicy, cluster: byPolicy.cluster || namesClusterDns };
  const unanswered = {
    from: { namespace, pod, ...resolverConfig },
    tried: [],
    name,
    type: typeName(type),
    rcode: "",
    answers: [],
    additionals: [],
    plugin: undefined,
    cause: [],
    objects: [],
    warnings: [],
  };
  if (!resolverConfig.cluster)
    return {
      ...unanswered,
      rule: "this pod asks its node's resolver or its own name server (dnsPolicy), not the cluster DNS",
    };

  const blockedBy = source && explainBlock(plane, source);
  const tryName = createQuerier(plane, dns, type, blockedBy);
  const { tried } = await searchName("glibc", name, resolverConfig, tryName);
  const intended = findIntendedName(name, namespace, domain, dns.zone);
  const reported = chooseReported(tried, intended.name) ?? (await tryName(intended.name));
  const result = {
    ...unanswered,
    tried: tried.map((attempt) => ({ name: attempt.name, rcode: attempt.rcode, records: recordsOf(attempt).length })),
    name: reported.name,
    rcode: reported.rcode,
    corefileError: dns.corefileError(),
    blockedBy,
    warnings: listWarnings(tried, reported),
  };
  const { answer } = reported;
  if (typeof answer === "string") return { ...result, rule: answer };

  const { rule, target: serviceTarget } = explainAnswer(reported.name, type, answer, dns.zone, domain);
  const { checkContext } = plane.evidence;
  const asker: Pod = source ?? { metadata: { namespace }, spec: { containers: [] } };
  const whyExternal = answer.answers.length === 0 && reported.name === intended.name ? intended.whyExternal : undefined;
  return {
    ...result,
    answers: answer.answers.map(formatRecord),
    additionals: answer.additionals.map(formatRecord),
    plugin: answer.answeredBy,
    rule: whyExternal ? `${whyExternal}; as an external name, ${rule}` : rule,
    cause:
      serviceTarget && reported.rcode === "NXDOMAIN"
        ? explainPodLookup(checkContext, name, asker, translatorFor(readReader(query, checkContext)))
        : [],
    objects: serviceTarget ? await describeBackingObjects(client, serviceTarget) : [],
  };
}

async function lookUp(dns: DnsResponder, name: string, type: number): Promise<DnsAnswer> {
  const labels = splitLabels(name);
  const question = { labels, type, class: CLASS_IN };
  return dns.resolve({
    question,
    name: joinLabels(labels).toLowerCase(),
    id: 0,
    flags: RECURSION_DESIRED,
    edns: undefined,
    transport: "tcp",
    peer: { address: "127.0.0.1", port: 0 },
    size: name.length + QUERY_OVERHEAD_BYTES,
    depth: 0,
    isReadOnly: true,
  });
}
