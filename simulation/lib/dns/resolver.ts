/**
 * Resolves names as a C library does: /etc/hosts first, then the name server with the search list of /etc/resolv.conf.
 */

import { countWork } from "../../../api/machinery/work.js";
import type { NetworkRefusal, NetworkStack, OnDenied } from "../../../containers/contract/index.js";
import { ProcessEnded } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import { STEP_COSTS } from "../../kernel/scheduling/work-budget.js";
import { NameResolutionError, resolverOf } from "./failures.js";
import {
  type DnsRecord,
  decodeAnswer,
  encodeQuestion,
  isIPv4,
  type LookupAnswer,
  type RecordType,
  reverseName,
} from "./message.js";
import { type DnsFailure, failureOf, isOutage, type QueryOutcome, type SearchList, searchName } from "./search.js";

interface ResolvConfSettings extends SearchList {
  readonly servers: readonly string[];
}

/** Returns the words of each line of a file, without comments. An unreadable file has no lines. */
function readConfigLines(files: ProcessFiles, path: string): readonly (readonly string[])[] {
  const isReadable = runUnobserved(files, () => files.may(path, "read"));
  if (!isReadable) return [];
  const lines = Buffer.from(files.read(path)).toString().split("\n");
  return lines.map((line) => line.replace(/[#;].*/, "")).map((line) => line.trim().split(/\s+/));
}

/** Parses /etc/hosts. Each entry holds an address, its canonical name, and any aliases. */
export const readHostsFile = (files: ProcessFiles): readonly (readonly string[])[] =>
  readConfigLines(files, "/etc/hosts");

export function resolverConfig(files: ProcessFiles): ResolvConfSettings {
  const lines = readConfigLines(files, "/etc/resolv.conf");
  const lastSetting = (key: string): readonly string[] => lines.findLast(([word]) => word === key)?.slice(1) ?? [];
  const options = lines.filter(([word]) => word === "options").flat();
  const ndotsOption = options.findLast((option) => /^ndots:(\d+)$/.test(option));
  const search = lastSetting("search");
  return {
    servers: lines.filter(([word]) => word === "nameserver").map(([, address]) => address),
    search: search.length > 0 ? search : lastSetting("domain"),
    ndots: ndotsOption ? Number(ndotsOption.slice("ndots:".length)) : 1,
  };
}

/** How long a resolver waits for an answer, in milliseconds. */
const TIMEOUT_MS = 5000;
const DNS_PORT = 53;
const MAX_SERVERS = 3;
const DEFAULT_SERVER = "127.0.0.1";
const ANY_PORT = 0;
const RCODE_NOERROR = 0;

/** Sends a query to a DNS server in a pod. Resolves to undefined if there is no response. */
async function queryPod(process: Process, server: string, question: Uint8Array): Promise<Uint8Array | undefined> {
  const { network } = process.machine;
  const { promise: reply, resolve: resolveReply } = Promise.withResolvers<Uint8Array | undefined>();
  const socket = network.bind(ANY_PORT, (message) => resolveReply(message));
  const cancelTimeout = process.after(TIMEOUT_MS, () => resolveReply(undefined));
  const sending = socket.send(question, server, DNS_PORT).then((hasListener) => {
    // If nothing listens on the port, stop waiting at once.
    if (!hasListener) resolveReply(undefined);
  });
  process.background(sending);
  try {
    return await process.until(reply);
  } finally {
    cancelTimeout();
    socket.close();
  }
}

interface NameServer {
  readonly address: string;
  readonly kind: Awaited<ReturnType<NetworkStack["findNameServer"]>>;
}

/** Lists the name servers of resolv.conf in the order in which their answers count. Source: resolv.conf(5). */
async function listNameServers(process: Process, addresses: readonly string[]): Promise<NameServer[]> {
  const servers: NameServer[] = [];
  for (const address of addresses.length > 0 ? addresses.slice(0, MAX_SERVERS) : [DEFAULT_SERVER])
    servers.push({ address, kind: await process.until(process.machine.network.findNameServer(address)) });
  if (servers.length === 1 || resolverOf(process) !== "musl") return servers;
  // musl asks all of them at once, and takes the first answer, which is that of the nearest.
  return servers.sort((a, b) => Number(a.kind === "other") - Number(b.kind === "other"));
}

/**
 * Sends one query, by default to each of the pod's name servers until one says whether the name exists. Resolves to
 * undefined if there is no response. Throws DnsError for an invalid name.
 */
export async function sendDnsQuery(
  process: Process,
  name: string,
  type: RecordType,
  server?: string,
): Promise<LookupAnswer | undefined> {
  countWork(STEP_COSTS.packet);
  const question = encodeQuestion(process.random.below(65_536), name, type);
  const addresses = server === undefined ? resolverConfig(process.files).servers : [server];
  let answer: LookupAnswer | undefined;
  for (const nameServer of await listNameServers(process, addresses)) {
    answer = (await exchange(process, question, nameServer)) ?? answer;
    if (!isOutage(failureOf(answer))) break;
  }
  process.trace?.onDnsLookup(name, answer?.rcode === RCODE_NOERROR);
  return answer;
}

async function exchange(
  process: Process,
  question: Uint8Array,
  { address, kind }: NameServer,
): Promise<LookupAnswer | undefined> {
  let refusal: NetworkRefusal = { reason: "noAnswer" };
  const onDenied: OnDenied = (denial) => (refusal = denial);
  try {
    const answer =
      kind === "pod"
        ? await queryPod(process, address, question)
        : await process.until(process.machine.network.ask(question, onDenied, kind === "other" ? address : undefined));
    process.reportAttempt(answer ? {} : { refusal });
    if (answer) return decodeAnswer(answer);
    if (kind !== "pod") await process.sleep(TIMEOUT_MS);
    return undefined;
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    return undefined;
  }
}

/**
 * Reports the outcome of a lookup from its queries. A resolver can hide an outage behind a later NXDOMAIN, but the outage
 * is the cause. If no query got a response, each has been reported already, with what has dropped it.
 */
export function reportLookup(process: Process, host: string, tried: readonly QueryOutcome[]): void {
  if (tried.some(({ failure }) => !failure)) process.reportAttempt({ host });
  else if (tried.every(({ name, failure }) => name === host && failure === "NXDOMAIN") && !host.endsWith("."))
    process.reportAttempt({ host, refusal: { reason: "noName", isUnsearched: true } });
  else if (tried.some(({ failure }) => failure !== "TIMEOUT"))
    process.reportAttempt({ host, refusal: toLookupRefusal(tried.find(({ failure }) => isOutage(failure))?.failure) });
}

/** Describes a failed lookup for `mockube why`. `outage` is absent if the name server has answered every query. */
export function toLookupRefusal(outage: DnsFailure | undefined): NetworkRefusal {
  if (!outage) return { reason: "noName" };
  return outage === "TIMEOUT" ? { reason: "noAnswer" } : { reason: "dnsError", rcode: outage };
}

interface QueryRecords extends QueryOutcome {
  readonly records: readonly DnsRecord[];
  /** Set if the answer has only aliases. */
  readonly isAlias?: boolean;
}

/** Queries one name, without the search list. */
export async function queryRecords(process: Process, name: string, type: RecordType): Promise<QueryRecords> {
  const answer = await sendDnsQuery(process, name, type);
  const records = answer?.answers.filter((record) => record.type === type) ?? [];
  if (records.length > 0) return { name, records };
  const failure = failureOf(answer);
  return failure ? { name, records, failure } : { name, records, failure: "NXDOMAIN", isAlias: true };
}

/** Queries the IPv4 addresses of one name, and the IPv6 addresses if the name may have only those. */
async function queryAddresses(process: Process, name: string): Promise<QueryRecords> {
  const answer = await queryRecords(process, name, "A");
  return answer.failure === "NODATA" || answer.isAlias ? queryRecords(process, name, "AAAA") : answer;
}

export const isAddress = (text: string): boolean => isIPv4(text) || reverseName(text) !== undefined;

interface HostLookup {
  /** The canonical name. */
  readonly name: string;
  readonly addresses: readonly string[];
  /** Why there are no addresses. */
  readonly failure?: DnsFailure | undefined;
}

/** Resolves a host name to its canonical name and addresses. */
export async function lookUpHost(process: Process, name: string): Promise<HostLookup> {
  if (isAddress(name)) return { name, addresses: [name] };
  const hostsEntries = readHostsFile(process.files).filter(([, ...names]) => names.includes(name));
  if (hostsEntries.length > 0) {
    const [, canonicalName] = hostsEntries[0];
    return { name: canonicalName, addresses: hostsEntries.map(([address]) => address) };
  }
  if (name === "localhost") return { name, addresses: ["127.0.0.1"] };

  const { tried, result } = await searchName(resolverOf(process), name, resolverConfig(process.files), (candidate) =>
    queryAddresses(process, candidate),
  );
  const { records, failure } = result;
  reportLookup(process, name, tried);
  const advice = failure && !isOutage(failure) && process.machine.network.explainFailure?.(name);
  if (advice) await process.stderr.write(advice);
  return { name: records[0]?.name ?? name, addresses: records.map(({ fields }) => fields[0]), failure };
}

const lastResolved = new WeakMap<Process, { readonly name: string; readonly addresses: readonly string[] }>();

/** Resolves a host name to at least one address, or returns the error that the program gets. */
export async function getAddressInfo(process: Process, name: string): Promise<readonly string[] | NameResolutionError> {
  const { addresses, failure } = await lookUpHost(process, name);
  lastResolved.set(process, { name, addresses });
  if (!failure) return addresses;
  return new NameResolutionError(process, name, failure, resolverConfig(process.files).servers[0]);
}

/** Resolves a host name to at least one address. Throws NameResolutionError. */
export async function requireAddresses(process: Process, name: string): Promise<readonly string[]> {
  const found = await getAddressInfo(process, name);
  if (found instanceof NameResolutionError) throw found;
  return found;
}

/** Resolves a host name for a program that words all failures alike. Returns an empty list if the lookup fails. */
export async function resolveAddresses(process: Process, name: string): Promise<readonly string[]> {
  const found = await getAddressInfo(process, name);
  return found instanceof NameResolutionError ? [] : found;
}

/** Returns the name from which a program has just got an address, so that a report can use it. */
export function resolvedNameOf(process: Process, address: string): string | undefined {
  const last = lastResolved.get(process);
  return last?.addresses.includes(address) && last.name !== address ? last.name : undefined;
}

export async function reverseLookUp(process: Process, address: string): Promise<string | undefined> {
  const hostsMatch = readHostsFile(process.files).find(([hostAddress]) => hostAddress === address);
  if (hostsMatch) return hostsMatch[1];
  const answer = await sendDnsQuery(process, reverseName(address) ?? address, "PTR");
  return answer?.answers.find(({ type }) => type === "PTR")?.fields[0];
}
