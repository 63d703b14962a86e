/** Implements both versions of busybox's `nslookup`: the current one (1.29 and later), and the one in older images. */
import type { Process, Program } from "../../kernel/program.js";
import { printErrorAndReturn } from "../../lib/command-line/complain.js";
import { DnsError, type LookupAnswer, type RecordType, rcodeName, reverseName } from "../../lib/dns/message.js";
import {
  isAddress,
  reportLookup,
  resolveAddresses,
  resolverConfig,
  reverseLookUp,
  sendDnsQuery,
} from "../../lib/dns/resolver.js";
import { failureOf } from "../../lib/dns/search.js";
import { writeAndReturn } from "../../lib/io/write.js";
import {
  type LookupRequest,
  parseNslookupArgs,
  recordText,
  resolveNameServer,
  warnOfIgnoredTiming,
} from "./dns-request.js";

interface NslookupQuery {
  readonly name: string;
  readonly type: RecordType;
}

/**
 * Lists the queries to send. Busybox applies the search list only to names without a dot, and then queries every
 * domain.
 */
function listQueries(process: Process, { name, types }: LookupRequest): readonly NslookupQuery[] {
  const reverse = reverseName(name);
  const defaultTypes: readonly RecordType[] = reverse ? ["PTR"] : ["A", "AAAA"];
  const recordTypes = types.length > 0 ? types : defaultTypes;
  const { search } = resolverConfig(process.files);
  return recordTypes.flatMap((type): readonly NslookupQuery[] => {
    if (type === "PTR") return [{ name: reverse ?? name, type }];
    if (name.includes(".") || search.length === 0) return [{ name, type }];
    return search.map((domain) => ({ name: `${name}.${domain}`, type }));
  });
}

function answerText(name: string, answer: LookupAnswer): string {
  if (answer.rcode !== 0) return `** server can't find ${name}: ${rcodeName(answer.rcode)}\n\n`;
  return `${answer.isAuthoritative ? "" : "Non-authoritative answer:\n"}${answer.answers.map(recordText).join("")}\n`;
}

export const nslookup: Program = async (process) => {
  const request = parseNslookupArgs(process.args);
  const address = await resolveNameServer(process, request.server);
  let queries: readonly (NslookupQuery & { readonly answer: LookupAnswer | undefined })[];
  try {
    // All queries are sent at once, and share one timeout.
    queries = await Promise.all(
      (address === undefined ? [] : listQueries(process, request)).map(async (query) => ({
        ...query,
        answer: await sendDnsQuery(process, query.name, query.type, address),
      })),
    );
  } catch (error) {
    if (!(error instanceof DnsError)) throw error;
    return printErrorAndReturn(process, `invalid name '${request.name}'`, 1);
  }
  const replies = queries.flatMap(({ name, answer }) => (answer ? { name, answer } : []));
  if (address === undefined || replies.length === 0) {
    await warnOfIgnoredTiming(process);
    return writeAndReturn(process.stdout, ";; connection timed out; no servers could be reached\n\n", 1);
  }

  const { name: host, types } = request;
  if (!isAddress(host) && types.every((type) => type === "A")) {
    const tried = queries.map(({ name, answer }) => ({ name, failure: failureOf(answer) }));
    reportLookup(process, host.includes(".") ? host.replace(/\.?$/, ".") : host, tried);
  }

  const unanswered = queries
    .flatMap(({ name, answer }) => (answer ? [] : `*** Can't find ${name}: No answer\n`))
    .join("");
  const text = replies.map(({ name, answer }) => answerText(name, answer)).join("") + (unanswered && `${unanswered}\n`);
  const serverHost = address.includes(":") ? `[${address}]` : address;
  await process.stdout.write(`Server:\t\t${request.server ?? address}\nAddress:\t${serverHost}:53\n\n${text}`);
  // Exit with 1 if any query failed, even if other queries found records.
  return replies.some(({ answer }) => answer.rcode !== 0) ? 1 : 0;
};

/** The nslookup of busybox 1.28 and earlier. It uses the normal resolver, and looks up each address in reverse. */
export const nslookup128: Program = async (process) => {
  const { name, server } = parseNslookupArgs(process.args);
  const address = await resolveNameServer(process, server);
  const formatAddress = async (ip: string, i: number): Promise<string> =>
    `Address ${i + 1}: ${[ip, await reverseLookUp(process, ip)].filter(Boolean).join(" ")}\n`;
  if (address === undefined) return printErrorAndReturn(process, `can't resolve '${server ?? "(null)"}'`, 1);
  await process.stdout.write(`Server:    ${server ?? address}\n${await formatAddress(address, 0)}\n`);

  const found = isAddress(name) ? [name] : await resolveAddresses(process, name);
  if (found.length === 0) {
    await warnOfIgnoredTiming(process);
    return printErrorAndReturn(process, `can't resolve '${name}'`, 1);
  }
  const lines: string[] = [];
  for (const [i, ip] of found.entries()) lines.push(await formatAddress(ip, i));
  return writeAndReturn(process.stdout, `Name:      ${name}\n${lines.join("")}`);
};
