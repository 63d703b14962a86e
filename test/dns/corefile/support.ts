import { type DnsAnswer, RCODE, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import type { CorefileDirective } from "../../../dns/corefile/directive.js";
import { parseCorefile } from "../../../dns/corefile/parse.js";
import { createMetrics } from "../../../dns/metrics.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import type { DnsHandler, DnsPlugin, DnsRequest, SetupContext } from "../../../dns/plugins/plugin.js";
import { buildBlocks } from "../../../dns/server/build.js";
import { question, zoneFileLine } from "../support.js";

/** The first directive of a Corefile. */
export const firstDirective = (text: string): CorefileDirective => parseCorefile(text, { env: {} })[0].directives[0];

/** A log that keeps its lines as "level message". */
export function recordingLog(lines: string[]): SetupContext["log"] {
  const at =
    (level: string) =>
    (_: object, message: string): void => {
      lines.push(`${level} ${message}`);
    };
  return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
}

/** A plugin setup context with a frozen clock. */
export function setupContext(overrides: Partial<SetupContext> = {}): Omit<SetupContext, "block"> {
  return {
    clusterZone: new ClusterZone(() => 0),
    clock: { now: () => 0, setTimeout: () => undefined, clearTimeout: () => undefined },
    random: () => 0,
    log: recordingLog([]),
    print: () => {},
    metrics: createMetrics(),
    serverLabel: "dns://:53",
    resolve: () => failed,
    watchPods: () => {},
    podsMode: undefined,
    folder: "/",
    ...overrides,
  };
}

/** The plugins of the first block of a Corefile. */
export const buildPlugins = async (
  text: string,
  overrides: Partial<SetupContext> = {},
): Promise<readonly DnsPlugin[]> =>
  (await buildBlocks(parseCorefile(text, { env: {} }), setupContext(overrides)))[0].plugins;

/** Builds the only plugin of a root zone block from its lines. */
export const buildPlugin = async (lines: string, overrides: Partial<SetupContext> = {}): Promise<DnsPlugin> =>
  (await buildPlugins(`. {\n${lines}\n}`, overrides))[0];

/** The error for these lines in a root zone block, without the `Corefile:` prefix. Lines count from 1. */
export const setupError = (lines: string): Promise<string> =>
  buildPlugins(`. {\n${lines}\n}`).then(
    () => "no error",
    (error: Error) => error.message.replace(/^Corefile:(\d+)/, (_, line: string) => `${Number(line) - 1}`),
  );

export const dnsAnswer = (overrides: Partial<DnsAnswer> = {}): DnsAnswer => ({
  rcode: RCODE.NOERROR,
  aa: false,
  answers: [],
  authorities: [],
  additionals: [],
  ...overrides,
});

const failed = dnsAnswer({ rcode: RCODE.SERVFAIL });

export function request(text: string, overrides: Partial<DnsRequest> = {}): DnsRequest {
  const asked = question(text);
  return {
    question: asked,
    name: asked.labels.join(".").toLowerCase(),
    id: 7,
    flags: 0x0100,
    edns: undefined,
    transport: "udp4",
    peer: { address: "127.0.0.1", port: 40000 },
    size: 40,
    depth: 0,
    ...overrides,
  };
}

/** A stub for the next plugin, which records queries and returns `answer`. */
export function stubNext(answer: DnsAnswer = failed): DnsHandler & { readonly asked: string[] } {
  const asked: string[] = [];
  const next = (r: DnsRequest): DnsAnswer => {
    asked.push(r.name);
    return answer;
  };
  return Object.assign(next, { asked });
}

export const addressRecord = (name: string, bytes: readonly number[]): ResourceRecord => ({
  name,
  ttl: 5,
  data: { type: TYPE.A, address: { family: 4, bytes: Uint8Array.from(bytes), text: bytes.join(".") } },
});

/** The answer's records in zone file format, or its rcode if it has none. */
export function formatAnswer({ rcode, answers }: DnsAnswer): string[] {
  if (answers.length > 0) return answers.map(zoneFileLine);
  return [
    rcode === RCODE.NOERROR
      ? "NODATA"
      : (Object.entries(RCODE).find(([, code]) => code === rcode)?.[0] ?? String(rcode)),
  ];
}
