import { describe, expect, it } from "vitest";
import { type DnsAnswer, RCODE, TYPE } from "../../../api/dns-wire/records.js";
import { COMMON_LOG_FORMAT, formatLogLine } from "../../../dns/plugins/log/format.js";
import { classifyAnswer, log } from "../../../dns/plugins/log/serve.js";
import { setup } from "../../../dns/plugins/log/setup.js";
import {
  addressRecord,
  buildPlugin,
  dnsAnswer,
  firstDirective,
  request,
  setupContext,
  setupError,
} from "../corefile/support.js";

const found = dnsAnswer({ aa: true, isCacheable: true, answers: [addressRecord("a.example.org", [10, 0, 0, 1])] });
const denied = dnsAnswer({ rcode: RCODE.NXDOMAIN, aa: true });
const refused = dnsAnswer({ rcode: RCODE.REFUSED });

/** The lines that the plugin logs for a query with this answer. */
async function linesOf(lines: string, answer: DnsAnswer, text = "a.example.org A"): Promise<string[]> {
  const printed: string[] = [];
  const plugin = await buildPlugin(lines, { print: (level, line) => printed.push(`${level} ${line}`) });
  await plugin.serve(request(text), () => answer);
  return printed;
}

describe("DNS log plugin", () => {
  it("formats log lines as CoreDNS does", () => {
    const asked = request("a.example.org A", {
      id: 15389,
      size: 42,
      edns: { udpPayloadSize: 1232, ttl: 0 },
      peer: { address: "127.0.0.1", port: 42836 },
    });
    const exchanged = { request: asked, answer: found, durationMs: 0.1 };
    const common = '127.0.0.1:42836 - 15389 "A IN a.example.org. udp 42 false 1232" NOERROR qr,aa,rd 60 0.0001s';
    const printed: string[] = [];
    const times = [1, 1.1];
    log(
      [{ zone: "", format: COMMON_LOG_FORMAT, classes: ["all"] }],
      (_, line) => printed.push(line),
      () => times.shift() ?? 0,
    ).serve(asked, () => found);
    expect(printed).toEqual([common]);
    expect(
      formatLogLine("{proto} {>bufsize} {>do} {type} {remote} {>opcode} {local} {/a/b} {none} {}", {
        ...exchanged,
        request: { ...asked, transport: "tcp" },
      }),
    ).toBe("tcp 65535 false A 127.0.0.1 0 - - {none} {}");
    const cookie = { ...asked, size: 54, edns: { udpPayloadSize: 1232, ttl: 0, options: Buffer.alloc(12) } };
    expect(formatLogLine("{size}", { ...exchanged, request: cookie })).toBe("42");
    expect(
      formatLogLine("{size}", { ...exchanged, request: cookie, answer: dnsAnswer({ rcode: RCODE.SERVFAIL }) }),
    ).toBe("54");
    const other = request("a.example.org 4711", {
      peer: { address: "::1", port: 1 },
      edns: { udpPayloadSize: 4096, ttl: 0x8000 },
    });
    expect(
      formatLogLine("{remote}:{port} {type} {>do} {>bufsize} {rcode} {duration}", {
        request: other,
        answer: dnsAnswer({ rcode: 16 }),
        durationMs: 1500,
      }),
    ).toBe("[::1]:1 TYPE4711 true 4096 BADSIG 1.5s");
  });

  it.each([
    ["an answer as success", found, TYPE.A, "success"],
    ["NXDOMAIN as denial", denied, TYPE.A, "denial"],
    ["REFUSED as error", refused, TYPE.A, "error"],
    ["AXFR as error", found, TYPE.AXFR, "error"],
    [
      "NODATA as denial",
      dnsAnswer({
        authorities: [
          {
            name: "x",
            ttl: 5,
            data: { type: TYPE.SOA, primary: "", mailbox: "", serial: 1, refresh: 1, retry: 1, expire: 1, minimum: 1 },
          },
        ],
      }),
      TYPE.A,
      "denial",
    ],
  ] as const)("classifies %s", (_title, answer, type, expected) => {
    expect(classifyAnswer(answer, type)).toBe(expected);
  });

  it("applies the first rule that matches the name, filtered by response class", async () => {
    expect(await linesOf('log example.org "{name}"', found)).toEqual(["info a.example.org."]);
    expect(await linesOf('log example.net "{name}"', found)).toEqual([]);
    expect(await linesOf('log . "{rcode} {combined}" {\nclass denial error\n}', found)).toEqual([]);
    expect(await linesOf('log . "{rcode}" {\nclass denial error\n}', denied)).toEqual(["info NXDOMAIN"]);
    expect(await linesOf('log . "{rcode}" {\nclass denial\nclass error\n}', refused)).toEqual(["info REFUSED"]);
    expect(await linesOf('log example.org {\nclass error\n}\nlog . "{name}"', found)).toEqual([]);
  });

  it("bypasses the response cache, so that repeated queries are logged", async () => {
    const plugin = setup(
      firstDirective(". {\nlog\n}"),
      { ...setupContext(), block: { zones: [""], line: 1, directives: [] } },
      [firstDirective(". {\nlog\n}")],
    );
    expect(await plugin?.serve(request("a.example.org"), () => found)).toMatchObject({ isCacheable: false });
  });

  it.each([
    ["2: plugin/log: invalid Class: some", "log {\nclass some\n}"],
    ["2: plugin/log: Wrong argument count or unexpected line ending after 'class'", "log {\nclass\n}"],
    ["2: plugin/log: unknown property 'format'", "log {\nformat x\n}"],
  ])("reports the error at line %s", async (message, lines) => {
    expect(await setupError(lines)).toBe(message);
  });
});
