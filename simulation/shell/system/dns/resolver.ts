/**
 * Resolves names as a C library does: /etc/hosts first, then the name server with the search list of /etc/resolv.conf.
 */

import { countWork } from "../../../../api/machinery/work.js";
import { ProcessEnded } from "../../../errors.js";
import type { ProcessFiles } from "../../../files/files.js";
import { runUnobserved } from "../../../files/observer.js";
import type { NetworkRefusal } from "../../../kernel/attempts.js";
import { STEP_COSTS } from "../../../kernel/work-budget.js";
import type { Process } from "../../../program.js";
import {
  type DnsRecord,
  decodeAnswer,
  encodeQuestion,
  isIPv4,
  type LookupAnswer,
  type RecordType,
  reverseName,
} from "./message.js";

interface ResolvConfSettings {
  readonly servers: readonly string[];
  readonly search: readonly string[];
  readonly ndots: number;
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

/** Returns the names to query, in order. A name with at least `ndots` dots is tried before the search domains. */
export function searchCandidates(name: string, { search, ndots }: ResolvConfSettings): readonly string[] {
  if (name.endsWith(".")) return [name.slice(0, -1)];
  const withSearchDomains = search.map((domain) => `${name}.${domain.replace(/\.$/, "")}`);
  return name.split(".").length > ndots ? [name, ...withSearchDomains] : [...withSearchDomains, name];
}

/** How long a resolver waits for an answer, in milliseconds. */
const TIMEOUT_MS = 5000;
const DNS_PORT = 53;
const ANY_PORT = 0;
const RCODE_NOERROR = 0;

/** Sends a query to a DNS server in a pod. Resolves to undefined if there is no response. */
async function queryPod(process: Process, server: string, question: Uint8Array): Promise<Uint8Array | undefined> {
  const { network } = process.machine;
  let resolveReply: (answer?: Uint8Array) => void = () => {};
  const reply = new Promise<Uint8Array | undefined>((resolve) => (resolveReply = resolve));
  const socket = network.bind(ANY_PORT, (message) => resolveReply(message));
  const cancelTimeout = process.after(TIMEOUT_MS, () => resolveReply());
  const sending = socket.send(question, server, DNS_PORT).then((hasListener) => {
    // If nothing listens on the port, stop waiting at once.
    if (!hasListener) resolveReply();
  });
  process.background(sending);
  try {
    return await process.until(reply);
  } finally {
    cancelTimeout();
    socket.close();
  }
}

/**
 * Sends one query, by default to the pod's first name server. Resolves to undefined if there is no response. Throws
 * DnsError for an invalid name.
 */
export async function sendDnsQuery(
  process: Process,
  name: string,
  type: RecordType,
  server = resolverConfig(process.files).servers[0],
): Promise<LookupAnswer | undefined> {
  countWork(STEP_COSTS.packet);
  const queryId = process.random.below(65_536);
  const answer = await exchange(process, encodeQuestion(queryId, name, type), server);
  process.trace?.onDnsLookup(name, answer?.rcode === RCODE_NOERROR);
  return answer;
}

/** Sends a query to `server` if a pod serves that address, and otherwise to the cluster's DNS. */
async function exchange(
  process: Process,
  question: Uint8Array,
  server: string | undefined,
): Promise<LookupAnswer | undefined> {
  let refusal: NetworkRefusal = { reason: "noAnswer" };
  try {
    if (server !== undefined && (await process.until(process.machine.network.isPodServer(server)))) {
      const answer = await queryPod(process, server, question);
      process.reportAttempt(answer ? {} : { refusal });
      return answer && decodeAnswer(answer);
    }
    const answer = await process.until(process.machine.network.ask(question, (denial) => (refusal = denial)));
    process.reportAttempt(answer ? {} : { refusal });
    if (answer) return decodeAnswer(answer);
    await process.sleep(TIMEOUT_MS);
    return undefined;
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    return undefined;
  }
}

/** Reports the outcome of a lookup that the name server has answered. */
export const reportLookup = (process: Process, host: string, isFound: boolean): void =>
  process.reportAttempt({ host, refusal: isFound ? undefined : { reason: "noName" } });

/**
 * Looks a name up using the search list. Returns undefined if no candidate has records of this type. If the server does
 * not respond, gives up and returns an empty list of records.
 */
export async function searchRecords(
  process: Process,
  name: string,
  type: RecordType,
): Promise<{ readonly name: string; readonly records: readonly DnsRecord[] } | undefined> {
  for (const candidate of searchCandidates(name, resolverConfig(process.files))) {
    const answer = await sendDnsQuery(process, candidate, type);
    if (!answer) return { name, records: [] };
    const records = answer.answers.filter((record) => record.type === type);
    if (records.length > 0) return { name: candidate, records };
  }
  return undefined;
}

export const isAddress = (text: string): boolean => isIPv4(text) || reverseName(text) !== undefined;

/** Resolves a host name to its canonical name and addresses. */
export async function lookUpHost(
  process: Process,
  name: string,
): Promise<{ readonly name: string; readonly addresses: readonly string[] }> {
  if (isAddress(name)) return { name, addresses: [name] };
  const hostsEntries = readHostsFile(process.files).filter(([, ...names]) => names.includes(name));
  if (hostsEntries.length > 0) {
    const [, canonicalName] = hostsEntries[0];
    return { name: canonicalName, addresses: hostsEntries.map(([address]) => address) };
  }
  if (name === "localhost") return { name, addresses: ["127.0.0.1"] };

  const found = (await searchRecords(process, name, "A")) ?? (await searchRecords(process, name, "AAAA"));
  const records = found?.records ?? [];
  if (!found || records.length > 0) reportLookup(process, name, records.length > 0);
  const advice = !found && process.machine.network.explainFailure?.(name);
  if (advice) await process.stderr.write(advice);
  return { name: records[0]?.name ?? name, addresses: records.map(({ fields }) => fields[0]) };
}

const lastResolved = new WeakMap<Process, { readonly name: string; readonly addresses: readonly string[] }>();

/** Resolves a host name. Returns an empty list if it has no address. */
export async function resolveAddresses(process: Process, name: string): Promise<readonly string[]> {
  const { addresses } = await lookUpHost(process, name);
  lastResolved.set(process, { name, addresses });
  return addresses;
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
