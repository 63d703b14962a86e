/** The BIND tools `dig`, `host` and `nslookup`, with their common options. */

import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { refuse, UsageError } from "../../lib/command-line/options.js";
import {
  DnsError,
  type DnsRecord,
  type LookupAnswer,
  RECORD_TYPES,
  type RecordType,
  rcodeName,
  reverseName,
} from "../../lib/dns/message.js";
import { reportLookup, resolverConfig, sendDnsQuery } from "../../lib/dns/resolver.js";
import { failureOf, isOutage, type QueryOutcome, searchName } from "../../lib/dns/search.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { strftime } from "../../lib/text/dates.js";
import { parseNslookupArgs, recordText, resolveNameServer, warnOfIgnoredTiming } from "./dns-request.js";

const NO_ANSWER = ";; connection timed out; no servers could be reached\n";
const NO_REPLY_EXIT_CODE = 9;
const RCODE_NOERROR = 0;

const toFqdn = (name: string): string => (name.endsWith(".") ? name : `${name}.`);
/** For each record type, the indexes of the fields that hold domain names. */
const NAME_FIELDS: Readonly<Record<string, readonly number[]>> = {
  CNAME: [0],
  NS: [0],
  PTR: [0],
  MX: [1],
  SRV: [3],
  SOA: [0, 1],
};

const formatRecordData = ({ type, fields }: DnsRecord): string =>
  fields
    .map((field, i) => {
      if (type === "TXT") return `"${field}"`;
      return NAME_FIELDS[type]?.includes(i) ? toFqdn(field) : field;
    })
    .join(" ");
const formatRecord = (record: DnsRecord): string =>
  `${toFqdn(record.name)}\t${record.ttl}\tIN\t${record.type}\t${formatRecordData(record)}\n`;

const isRecordType = (word: string): word is RecordType => Object.hasOwn(RECORD_TYPES, word.toUpperCase());

interface BindOutcome extends QueryOutcome {
  readonly answer: LookupAnswer | undefined;
}

/** Returns the query that ends the search. A name with a trailing dot is not searched. Throws DnsError. */
async function queryWithSearch(
  process: Process,
  name: string,
  type: RecordType,
  server?: string,
): Promise<BindOutcome> {
  const { result } = await searchName("bind", name, resolverConfig(process.files), async (candidate) => {
    const answer = await sendDnsQuery(process, candidate, type, server);
    return { name: candidate, answer, failure: failureOf(answer) };
  });
  // If no search domain has the name, the message has it as it was typed.
  return result.failure === "NXDOMAIN" ? { ...result, name } : result;
}

/**
 * Looks up each type, as `host` and `nslookup` do. `first` is the outcome for the first type. If that is an error, the
 * other types are not queried.
 */
async function queryTypes(
  process: Process,
  name: string,
  [firstType, ...otherTypes]: readonly RecordType[],
  server?: string,
): Promise<{ readonly first: BindOutcome; readonly records: readonly DnsRecord[] }> {
  const first = await queryWithSearch(process, name, firstType, server);
  const records = [...(first.answer?.answers ?? [])];
  if (isOutage(first.failure) || first.failure === "NXDOMAIN") return { first, records };
  for (const type of otherTypes) {
    const { answer } = await queryWithSearch(process, toFqdn(first.name), type, server);
    records.push(...(answer?.answers ?? []));
  }
  return { first, records };
}

type DigQuery = readonly [name: string, type: RecordType];

interface DigOptions {
  readonly queries: DigQuery[];
  server?: string;
  /** The record type that the arguments name, if any. */
  type?: RecordType;
  /** The `+` options, without the plus sign. */
  readonly flags: Set<string>;
}

/** Matches the `+` options that are either implemented or irrelevant to the answer. */
const DIG_FLAGS =
  /^(?:short|search|noall|answer|(?:no)?(?:tcp|vc|cmd|recurse|edns|cookie)|nosearch|(?:time|timeout|tries|retry)=\d+)$/;
/** Matches those that change only what `+short` and `+noall` leave out. */
const LAYOUT_FLAGS = /^(?:no(?:comments|stats|question|authority|additional)|(?:no)?dnssec)$/;

/** Applies an option such as `-t`, taking its value from `remaining`. Throws UsageError for an unsupported option. */
function applyDashOption(options: DigOptions, word: string, remaining: string[]): void {
  if (word === "-x") options.queries.push([reverseName(remaining.shift() ?? "") ?? "", "PTR"]);
  else if (word === "-t") options.type = remaining.shift()?.toUpperCase() as RecordType;
  // Skip the timeout, and a port that is the default anyway.
  else if (word === "-W" || (word === "-p" && remaining[0] === "53")) remaining.shift();
  else if (word !== "-4") throw new UsageError(unsimulatedOrUnknown(`option ${word}`));
}

function parseDigArguments(args: readonly string[]): DigOptions {
  const options: DigOptions = { queries: [], flags: new Set() };
  const remaining = args.slice(1);
  for (let word = remaining.shift(); word !== undefined; word = remaining.shift()) {
    if (word.startsWith("@")) options.server = word.slice(1);
    else if (word.startsWith("+")) options.flags.add(word.slice(1));
    else if (word.startsWith("-")) applyDashOption(options, word, remaining);
    else if (isRecordType(word)) options.type = word.toUpperCase() as RecordType;
    else if (word.toUpperCase() !== "IN") options.queries.push([word, "A"]);
  }
  if (options.queries.length === 0) options.queries.push([".", "NS"]);

  // An explicit type applies to every query except a reverse lookup.
  const queries = options.queries.map(
    ([name, defaultType]): DigQuery => [name, defaultType === "PTR" ? defaultType : (options.type ?? defaultType)],
  );
  return { ...options, queries };
}

function formatSection(title: string, records: readonly DnsRecord[]): string {
  return records.length === 0 ? "" : `;; ${title} SECTION:\n${records.map(formatRecord).join("")}\n`;
}

function formatDigOutput(process: Process, [name, type]: DigQuery, answer: LookupAnswer, server: string): string {
  const counts = `QUERY: 1, ANSWER: ${answer.answers.length}, AUTHORITY: ${answer.authorities.length}, ADDITIONAL: ${answer.additional.length}`;
  return [
    `\n; <<>> DiG 9.18 <<>> ${process.args.slice(1).join(" ")}\n;; global options: +cmd\n;; Got answer:\n`,
    `;; ->>HEADER<<- opcode: QUERY, status: ${rcodeName(answer.rcode)}, id: ${answer.id}\n;; flags: ${answer.flags.join(" ")}; ${counts}\n\n`,
    `;; QUESTION SECTION:\n;${toFqdn(name)}\t\tIN\t${type}\n\n`,
    formatSection("ANSWER", answer.answers),
    formatSection("AUTHORITY", answer.authorities),
    formatSection("ADDITIONAL", answer.additional),
    `;; Query time: 0 msec\n;; SERVER: ${server}#53(${server}) (UDP)\n;; WHEN: ${strftime("%a %b %d %H:%M:%S %Z %Y", process.now())}\n\n`,
  ].join("");
}

function formatBriefly(flags: ReadonlySet<string>, { answers }: LookupAnswer): string | undefined {
  if (flags.has("short")) return answers.map((record) => `${formatRecordData(record)}\n`).join("");
  if (!flags.has("noall")) return undefined;
  return flags.has("answer") ? answers.map(formatRecord).join("") : "";
}

function checkFlags(flags: ReadonlySet<string>): void {
  const isBrief = flags.has("short") || flags.has("noall");
  for (const flag of flags)
    if (!DIG_FLAGS.test(flag) && !(isBrief && LAYOUT_FLAGS.test(flag))) refuse(`option +${flag}`);
}

export const dig: Program = async (process) => {
  const { queries, server, flags } = parseDigArguments(process.args);
  checkFlags(flags);
  const address = await resolveNameServer(process, server);
  for (const [name, type] of queries) {
    const asked = flags.has("search") ? name : toFqdn(name);
    const found = address === undefined ? undefined : await queryWithSearch(process, asked, type, address);
    if (!found?.answer || address === undefined) return writeAndReturn(process.stdout, NO_ANSWER, NO_REPLY_EXIT_CODE);
    const { answer } = found;
    if (type === "A") reportLookup(process, asked, [found]);
    await process.stdout.write(
      formatBriefly(flags, answer) ?? formatDigOutput(process, [found.name, type], answer, address),
    );
  }
  return 0;
};

const HOST_FORMATS: Readonly<Record<string, (data: string) => string>> = {
  A: (data) => `has address ${data}`,
  AAAA: (data) => `has IPv6 address ${data}`,
  CNAME: (data) => `is an alias for ${data}`,
  PTR: (data) => `domain name pointer ${data}`,
  SRV: (data) => `has SRV record ${data}`,
  TXT: (data) => `descriptive text ${data}`,
  NS: (data) => `name server ${data}`,
  MX: (data) => `mail is handled by ${data}`,
};

function formatHostRecord(record: DnsRecord): string {
  const data = formatRecordData(record);
  const description = HOST_FORMATS[record.type]?.(data) ?? `has ${record.type} record ${data}`;
  return `${record.name} ${description}\n`;
}

export const host: Program = async (process) => {
  const { queries } = parseDigArguments(process.args);
  // In `host NAME SERVER`, the operands after the first are servers, but the parser treats them as names.
  const [[name, type], [server] = []] = queries;
  const address = await resolveNameServer(process, server);
  if (server !== undefined && address === undefined) return writeAndReturn(process.stdout, NO_ANSWER, 1);

  const ptrName = reverseName(name);
  const forwardTypes: readonly RecordType[] = process.args.includes("-t") ? [type] : ["A", "AAAA"];
  const types: readonly RecordType[] = ptrName ? ["PTR"] : forwardTypes;
  const { first, records } = await queryTypes(process, ptrName ?? name, types, server && address);
  if (!first.answer) return writeAndReturn(process.stdout, NO_ANSWER, 1);
  if (types[0] === "A") reportLookup(process, name, [first]);

  const { rcode } = first.answer;
  const text = records.map(formatHostRecord).join("");
  const failure =
    rcode === RCODE_NOERROR
      ? `${name} has no ${types[0]} record\n`
      : `Host ${isOutage(first.failure) ? first.name : name} not found: ${rcode}(${rcodeName(rcode)})\n`;
  const heading = server ? `Using domain server:\nName: ${server}\nAddress: ${address}#53\nAliases: \n\n` : "";
  await process.stdout.write(heading + (text || failure));
  return text ? 0 : 1;
};

/** Formats the result of `nslookup`: the text of the records, or else the reason why there are none. */
function formatNslookupResult(name: string, records: string, { isAuthoritative, rcode }: LookupAnswer): string {
  if (records !== "") return isAuthoritative ? records : `Non-authoritative answer:\n${records}`;
  if (rcode === RCODE_NOERROR) return `*** Can't find ${name}: No answer\n`;
  return `** server can't find ${name}: ${rcodeName(rcode)}\n`;
}

/** BIND's `nslookup`, as found in Debian and in DNS debugging images. It uses the search list of /etc/resolv.conf. */
export async function bindNslookup(process: Process): Promise<number> {
  const { name, server, types } = parseNslookupArgs(process.args);
  const address = await resolveNameServer(process, server);
  const ptrName = reverseName(name);
  const defaultTypes: RecordType[] = ptrName ? ["PTR"] : ["A", "AAAA"];
  const askedTypes = types.length > 0 ? types : defaultTypes;
  let found: Awaited<ReturnType<typeof queryTypes>> | undefined;
  try {
    if (address !== undefined) found = await queryTypes(process, ptrName ?? name, askedTypes, address);
  } catch (error) {
    if (!(error instanceof DnsError)) throw error;
    return writeAndReturn(process.stdout, `nslookup: '${name}' is not a legal IDNA2008 name\n`, 1);
  }

  if (!found?.first.answer) {
    await warnOfIgnoredTiming(process);
    return writeAndReturn(process.stdout, NO_ANSWER, 1);
  }
  const { first, records } = found;
  if (askedTypes[0] === "A") reportLookup(process, name, [first]);

  const text = records.map(recordText).join("");
  const result = formatNslookupResult(isOutage(first.failure) ? first.name : name, text, found.first.answer);
  const notice = first.failure === "SERVFAIL" ? `;; Got SERVFAIL reply from ${address}\n` : "";
  await process.stdout.write(`${notice}Server:\t\t${address}\nAddress:\t${address}#53\n\n${result}\n`);
  return text ? 0 : 1;
}
