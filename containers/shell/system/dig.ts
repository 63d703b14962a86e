/** The BIND tools `dig`, `host` and `nslookup`, with their common options. */
import { unsimulatedOrUnknown, warnOfIgnored } from "../../kernel/unsimulated.js";
import type { Process, Program } from "../../program.js";
import { strftime } from "../dates.js";
import { UsageError } from "../options.js";
import {
  DnsError,
  type DnsRecord,
  type LookupAnswer,
  type RecordType,
  rcodeName,
  reverseName,
  TYPES,
} from "./dns/message.js";
import { readRequest, recordText, serverFor } from "./dns/request.js";
import { query, resolverConfig, searchCandidates } from "./dns/resolver.js";

const NO_ANSWER = ";; connection timed out; no servers could be reached\n";
const NO_REPLY_EXIT_CODE = 9;
const RCODE_SERVFAIL = 2;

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

const isRecordType = (word: string): word is RecordType => Object.hasOwn(TYPES, word.toUpperCase());

/**
 * Queries the name with each search domain, and returns the first response that has records. If none has any, returns
 * the first response. Throws DnsError.
 */
async function queryWithSearch(
  process: Process,
  name: string,
  type: RecordType,
  server?: string,
): Promise<{ readonly name: string; readonly answer: LookupAnswer } | undefined> {
  let first: { readonly name: string; readonly answer: LookupAnswer } | undefined;
  for (const candidate of searchCandidates(name, resolverConfig(process.files))) {
    const answer = await query(process, candidate, type, server);
    if (!answer) return first;
    if (answer.answers.length > 0) return { name: candidate, answer };
    first ??= { name: candidate, answer };
  }
  // Return the name as typed, without a search domain, for the error message.
  return first && { ...first, name };
}

interface DigOptions {
  readonly names: readonly (readonly [string, RecordType])[];
  readonly server: string | undefined;
  readonly flags: ReadonlySet<string>;
  readonly ignored: readonly string[];
}

/** Matches the `+` options that are either implemented or irrelevant to the answer. Others cause a warning. */
const DIG_FLAGS =
  /^\+(?:short|search|noall|answer|(?:no)?(?:tcp|vc|cmd|recurse|edns|cookie)|nosearch|(?:time|timeout|tries|retry)=\d+)$/;

function parseDigArguments(args: readonly string[]): DigOptions {
  const names: (readonly [string, RecordType])[] = [];
  const flags = new Set<string>();
  const ignored: string[] = [];
  let server: string | undefined;
  let type: RecordType | undefined;
  for (let i = 1; i < args.length; i++) {
    const word = args[i];
    if (word.startsWith("@")) server = word.slice(1);
    else if (DIG_FLAGS.test(word)) flags.add(word.slice(1));
    else if (word === "-x") names.push([reverseName(args[++i] ?? "") ?? "", "PTR"]);
    else if (word === "-t") type = args[++i]?.toUpperCase() as RecordType;
    // Skip the timeout, and a port that is the default anyway.
    else if (word === "-W" || (word === "-p" && args[i + 1] === "53")) i++;
    else if (word.startsWith("+")) ignored.push(word);
    else if (word.startsWith("-") && word !== "-4") throw new UsageError(unsimulatedOrUnknown(`option ${word}`));
    else if (isRecordType(word)) type = word.toUpperCase() as RecordType;
    else if (!word.startsWith("-") && word.toUpperCase() !== "IN") names.push([word, "A"]);
  }
  const queries = names.length > 0 ? names : ([[".", "NS"]] as const);
  return {
    names: queries.map(([name, defaultType]) => [name, defaultType === "PTR" ? defaultType : (type ?? defaultType)]),
    server,
    flags,
    ignored,
  };
}

function formatSection(title: string, records: readonly DnsRecord[]): string {
  return records.length === 0 ? "" : `;; ${title} SECTION:\n${records.map(formatRecord).join("")}\n`;
}

function formatDigOutput(
  process: Process,
  [name, type]: readonly [string, RecordType],
  answer: LookupAnswer,
  server: string,
): string {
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

export const dig: Program = async (process) => {
  const { names, server, flags, ignored } = parseDigArguments(process.args);
  await warnOfIgnored(process, ignored);
  const address = await serverFor(process, server);
  for (const [name, type] of names) {
    const found = flags.has("search") ? await queryWithSearch(process, name, type, address) : undefined;
    const answer = found?.answer ?? (address === undefined ? undefined : await query(process, name, type, address));
    if (!answer || address === undefined) {
      await process.stdout.write(NO_ANSWER);
      return NO_REPLY_EXIT_CODE;
    }
    let text: string;
    if (flags.has("short")) text = answer.answers.map((record) => `${formatRecordData(record)}\n`).join("");
    else if (flags.has("noall")) text = answer.answers.map(formatRecord).join("");
    else text = formatDigOutput(process, [found?.name ?? name, type], answer, address);
    await process.stdout.write(text);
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

export const host: Program = async (process) => {
  const { names } = parseDigArguments(process.args);
  // In `host NAME SERVER`, the operands after the first are servers, but the parser treats them as names.
  const [[name, type], ...servers] = names;
  await warnOfIgnored(
    process,
    servers.map(([server]) => `the server ${server}`),
  );
  const ptrName = reverseName(name);
  const hasExplicitType = process.args.includes("-t");
  const types: readonly RecordType[] = ptrName ? ["PTR"] : hasExplicitType ? [type] : ["A", "AAAA"];
  let text = "";
  let lastAnswer: LookupAnswer | undefined;
  for (const recordType of types) {
    const found = await queryWithSearch(process, ptrName ?? name, recordType);
    if (!found) {
      await process.stdout.write(NO_ANSWER);
      return 1;
    }
    lastAnswer = found.answer;
    text += found.answer.answers
      .map(
        (record) =>
          `${record.name} ${HOST_FORMATS[record.type]?.(formatRecordData(record)) ?? `has ${record.type} record ${formatRecordData(record)}`}\n`,
      )
      .join("");
  }
  const failure =
    lastAnswer?.rcode === 0
      ? `${name} has no ${types[0]} record\n`
      : `Host ${name} not found: ${lastAnswer?.rcode}(${rcodeName(lastAnswer?.rcode ?? RCODE_SERVFAIL)})\n`;
  await process.stdout.write(text || failure);
  return text ? 0 : 1;
};

/** BIND's `nslookup`, as found in Debian and in DNS debugging images. It uses the search list of /etc/resolv.conf. */
export async function bindNslookup(process: Process): Promise<number> {
  const { name, server, types } = readRequest(process.args);
  const address = await serverFor(process, server);
  const ptrName = reverseName(name);
  let text = "";
  let lastAnswer: LookupAnswer | undefined;
  try {
    const defaultTypes: RecordType[] = ptrName ? ["PTR"] : ["A", "AAAA"];
    for (const type of types.length > 0 ? types : defaultTypes) {
      const found = address === undefined ? undefined : await queryWithSearch(process, ptrName ?? name, type, address);
      lastAnswer = found?.answer ?? lastAnswer;
      text += found?.answer.answers.map(recordText).join("") ?? "";
    }
  } catch (error) {
    if (!(error instanceof DnsError)) throw error;
    await process.stdout.write(`nslookup: '${name}' is not a legal IDNA2008 name\n`);
    return 1;
  }
  if (!lastAnswer) {
    await process.stdout.write(NO_ANSWER);
    return 1;
  }
  const authority = lastAnswer.isAuthoritative || text === "" ? "" : "Non-authoritative answer:\n";
  const failure =
    lastAnswer.rcode === 0
      ? `*** Can't find ${name}: No answer\n`
      : `** server can't find ${name}: ${rcodeName(lastAnswer.rcode)}\n`;
  await process.stdout.write(`Server:\t\t${address}\nAddress:\t${address}#53\n\n${authority}${text || failure}\n`);
  return text ? 0 : 1;
}
