import { parseReverseName } from "../../../api/dns-wire/address.js";
import { type DnsAnswer, RCODE, type RecordData, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { isInZone } from "../../corefile/zones.js";
import type { DnsPlugin, DnsRequest } from "../plugin.js";
import { EMPTY, findAddresses, type HostsTable, parseHosts } from "./table.js";

export interface HostsOptions {
  /** An absolute path. */
  readonly file: string;
  /** The zones to serve, in lower case without the trailing dot. */
  readonly zones: readonly string[];
  /** The hosts entries written inline in the Corefile. */
  readonly inline: string;
  /** The record TTL in seconds. */
  readonly ttl: number;
  /** Whether addresses are resolved to names. */
  readonly reverse: boolean;
  /** The interval at which the file is polled, in milliseconds. 0 disables polling. */
  readonly reloadIntervalMs: number;
  /** Unknown names in these zones go to the next plugin. */
  readonly fallthrough: readonly string[];
  /** Whether types other than A, AAAA and PTR fall through too. */
  readonly fallthroughUnsupported: boolean;
}

/** The plugin's access to its hosts file. */
export interface HostsFile {
  /** The text of the file; undefined if it has not changed or cannot be read. */
  read(): Promise<string | undefined>;
  /**
   * Calls `run` every `ms` milliseconds, and returns a function that cancels the timer. It uses real time, because the
   * hosts file is outside the cluster.
   */
  setInterval(ms: number, run: () => void): () => void;
  /** Reports that answers may have changed. */
  notifyChanged(): void;
}

/** Answers from a hosts file and from lines in the Corefile. Source: CoreDNS plugin/hosts. */
export function hosts(options: HostsOptions, file: HostsFile): DnsPlugin {
  const { zones, ttl, fallthrough } = options;
  const inline = parseHosts(options.inline, zones, options.reverse);
  /** The entries of the file, followed by the inline entries. */
  let tables: readonly HostsTable[] = [EMPTY, inline];
  let stopPolling: (() => void) | undefined;

  const reload = async (): Promise<void> => {
    const text = await file.read();
    if (text === undefined) return;
    tables = [parseHosts(text, zones, options.reverse), inline];
    file.notifyChanged();
  };

  const addressRecords = (name: string, family: 4 | 6): RecordData[] =>
    tables
      .flatMap((table) => findAddresses(table, name, family))
      .map((address) => ({ type: family === 4 ? TYPE.A : TYPE.AAAA, address }));
  const ptrRecords = (name: string): RecordData[] => {
    const address = parseReverseName(name.split("."));
    return address === undefined
      ? []
      : tables
          .flatMap((table) => table.namesByAddress.get(address) ?? [])
          .map((target) => ({ type: TYPE.PTR, target }));
  };
  const fallsThrough = (name: string): boolean => fallthrough.some((zone) => isInZone(name, zone));
  const buildAnswer = ({ name }: DnsRequest, rcode: number, found: readonly RecordData[] = []): DnsAnswer => ({
    rcode,
    aa: rcode === RCODE.NOERROR,
    answers: found.map((data): ResourceRecord => ({ name, ttl, data })),
    authorities: [],
    additionals: [],
    isCacheable: true,
    answeredBy: "hosts",
  });

  /** Answers a PTR query, even outside the configured zones. Returns undefined if the address is unknown. */
  function answerReverseQuery(request: DnsRequest): DnsAnswer | undefined {
    const found = ptrRecords(request.name);
    return found.length > 0 ? buildAnswer(request, RCODE.NOERROR, found) : undefined;
  }

  /** Answers a query of any type but PTR. Returns undefined if the query goes to the next plugin. */
  function answerForwardQuery(request: DnsRequest): DnsAnswer | undefined {
    const { name } = request;
    const { type } = request.question;
    if (!zones.some((zone) => isInZone(name, zone))) return undefined;
    const isAddressQuery = type === TYPE.A || type === TYPE.AAAA;
    if (!isAddressQuery && options.fallthroughUnsupported && fallsThrough(name)) return undefined;

    const ipv4 = addressRecords(name, 4);
    const ipv6 = addressRecords(name, 6);
    const requestedAddresses = type === TYPE.A ? ipv4 : ipv6;
    // A known name gets NOERROR, even if it has no record of the requested type.
    if (ipv4.length + ipv6.length > 0)
      return buildAnswer(request, RCODE.NOERROR, isAddressQuery ? requestedAddresses : []);
    // Answer SERVFAIL, because NXDOMAIN needs a SOA record and a hosts file has none.
    return fallsThrough(name) ? undefined : buildAnswer(request, RCODE.SERVFAIL);
  }

  return {
    name: "hosts",
    serve(request, next) {
      const answer = request.question.type === TYPE.PTR ? answerReverseQuery(request) : answerForwardQuery(request);
      return answer ?? next(request);
    },
    async start() {
      await reload();
      if (options.reloadIntervalMs > 0) stopPolling = file.setInterval(options.reloadIntervalMs, () => void reload());
    },
    async stop() {
      stopPolling?.();
    },
  };
}
