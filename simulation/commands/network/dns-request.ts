/** Helpers for `nslookup` and `dig`: argument parsing, choosing the name server, and formatting records. */

import { isLoopback } from "../../kernel/loopback.js";
import type { Process } from "../../kernel/program.js";
import { notSimulatedMessage, unsimulatedOrUnknown, warnOfIgnored } from "../../kernel/unsimulated.js";
import { UsageError } from "../../lib/command-line/options.js";
import { type DnsRecord, RECORD_TYPES, type RecordType } from "../../lib/dns/message.js";
import { resolveAddresses, resolverConfig } from "../../lib/dns/resolver.js";

const DNS_PORT = 53;
const SOA_FIELD_NAMES = ["origin", "mail addr", "serial", "refresh", "retry", "expire", "minimum"];

const RECORD_FORMATS: Readonly<Record<string, (fields: readonly string[]) => string>> = {
  CNAME: ([name]) => `\tcanonical name = ${name}`,
  NS: ([name]) => `\tnameserver = ${name}`,
  PTR: ([name]) => `\tname = ${name}`,
  MX: (fields) => `\tmail exchanger = ${fields.join(" ")}`,
  SRV: (fields) => `\tservice = ${fields.join(" ")}`,
  TXT: (fields) => `\ttext = ${fields.map((text) => `"${text}"`).join(" ")}`,
  SOA: (fields) => fields.map((field, i) => `\n\t${SOA_FIELD_NAMES[i]} = ${field}`).join(""),
};

export function recordText({ name, type, fields }: DnsRecord): string {
  if (type === "A" || type === "AAAA") return `Name:\t${name}\nAddress: ${fields[0]}\n`;
  return Object.hasOwn(RECORD_FORMATS, type) ? `${name}${RECORD_FORMATS[type](fields)}\n` : "";
}

export interface LookupRequest {
  readonly name: string;
  readonly server: string | undefined;
  readonly types: readonly RecordType[];
}

/** Options that are accepted, but have no effect. */
const IGNORED_OPTIONS = /^-+(?:(?:timeout|retry|r)=.*|class=(?:in|IN|any|ANY)|norecurse|search|p(?:ort)?=53)$/;

/** nslookup's timeout and retries matter only if no server has answered. */
export function warnOfIgnoredTiming(process: Process): Promise<void> {
  const options = process.args.filter((arg) => /^-+(?:timeout|retry|r)=/.test(arg));
  return warnOfIgnored(process, options);
}

/** Parses a comma-separated list of record types. Throws UsageError. */
function parseQueryTypes(value: string): RecordType[] {
  const names = value.toUpperCase().split(",");
  return names.map((type) => {
    if (!Object.hasOwn(RECORD_TYPES, type)) throw new UsageError(`invalid query type "${value}"`);
    return type as RecordType;
  });
}

/** Parses nslookup's arguments. Only the query type (`-type=srv`, `-q=a,aaaa`) has an effect. Throws UsageError. */
export function parseNslookupArgs(args: readonly string[]): LookupRequest {
  let types: readonly RecordType[] = [];
  const words: string[] = [];
  for (const word of args.slice(1)) {
    const [, key, value = ""] = /^-{1,2}(\w+)(?:=(.*))?$/.exec(word) ?? [];
    if (key === undefined) words.push(word);
    else if (/^(t|type|q|query|querytype)$/.test(key)) types = types.concat(parseQueryTypes(value));
    else if (!IGNORED_OPTIONS.test(word)) throw new UsageError(unsimulatedOrUnknown(`option ${word}`));
  }
  const [name, server] = words;
  if (name === undefined) throw new UsageError(notSimulatedMessage("the interactive mode"));
  if (words.length > 2) throw new UsageError("usage: nslookup [-type=QUERY_TYPE] HOST [DNS_SERVER]");
  return { name, server, types };
}

/** Returns the first of the pod's name servers that can answer, because these programs go on to the next. */
async function chooseDefaultServer(process: Process, servers: readonly string[]): Promise<string | undefined> {
  const { network } = process.machine;
  for (const address of servers.slice(0, -1)) {
    const isOwn = isLoopback(address) && (await process.until(network.findNameServer(address))) === "pod";
    if (!isOwn || (await process.until(network.ports())).udp.includes(DNS_PORT)) return address;
  }
  return servers.at(-1);
}

/**
 * The address of the server to query, or undefined if it is unreachable. A pod can reach only its configured name
 * servers and those in the cluster.
 */
export async function resolveNameServer(process: Process, server: string | undefined): Promise<string | undefined> {
  const { servers } = resolverConfig(process.files);
  if (server === undefined) return chooseDefaultServer(process, servers);
  for (const address of await resolveAddresses(process, server)) {
    const kind = await process.until(process.machine.network.findNameServer(address));
    if (kind !== "other" || servers.includes(address)) return address;
  }
  return undefined;
}
