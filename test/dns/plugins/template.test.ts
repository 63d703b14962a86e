import { describe, expect, it } from "vitest";
import { RCODE, TYPE } from "../../../api/dns-wire/records.js";
import { parseRecord } from "../../../api/dns-wire/zone-file.js";
import { createMetrics } from "../../../dns/metrics.js";
import type { SetupContext } from "../../../dns/plugins/plugin.js";
import {
  addressRecord,
  buildPlugin,
  dnsAnswer,
  formatAnswer,
  request,
  setupError,
  stubNext,
} from "../corefile/support.js";
import { zoneFileLine } from "../support.js";

async function query(lines: string, text: string, more: Partial<SetupContext> = {}) {
  const plugin = await buildPlugin(lines, more);
  const next = stubNext(dnsAnswer({ rcode: RCODE.REFUSED }));
  return plugin.serve(request(text), next);
}

const BY_POSITION = `template IN A example.org {
  match ^(?P<rack>[0-9]+)u(?P<slot>[0-9]+)-vlan([0-9]+)-net(10|172)
  answer "{{ .Name }} 15 IN A {{ .Group.4 }}.{{ index .Match 3 }}.{{ .Group.rack }}.{{ index .Group \\"slot\\" }}"
  fallthrough
}`;

describe("DNS template plugin", () => {
  it("builds a cacheable answer from regex captures, and passes on other queries", async () => {
    const answer = await query(BY_POSITION, "4U17-vlan30-net10.example.org");
    expect(formatAnswer(answer)).toEqual(["4u17-vlan30-net10.example.org. 15 A 10.30.4.17"]);
    expect(answer).toMatchObject({ rcode: 0, aa: true, isCacheable: true, answeredBy: "template" });
    expect(formatAnswer(await query(BY_POSITION, "a.example.org"))).toEqual(["REFUSED"]);
    expect(formatAnswer(await query(BY_POSITION, "4u17-vlan30-net10.example.org AAAA"))).toEqual(["REFUSED"]);
    expect(formatAnswer(await query(BY_POSITION, "4u17-vlan30-net10.example.net"))).toEqual(["REFUSED"]);
  });

  it("returns SERVFAIL for no match without fallthrough, and for an invalid record", async () => {
    expect(await query("template IN A {\nmatch ^a\n}", "b.example.org")).toMatchObject({
      rcode: RCODE.SERVFAIL,
      error: undefined,
    });
    expect(await query('template IN A {\nanswer "{{ .Name }} 60 IN A {{ .Type }}"\n}', "a.example.org")).toMatchObject({
      rcode: RCODE.SERVFAIL,
      error: 'bad A A: "A"',
    });
    expect(
      await query('template IN A {\nanswer "{{ index .Match 1 }} 60 IN A 10.0.0.1"\n}', "a.example.org"),
    ).toMatchObject({ rcode: RCODE.SERVFAIL });
  });

  it("sets the rcode and the authority and additional sections", async () => {
    const answer = await query(
      'template ANY ANY test {\nrcode NXDOMAIN\nauthority "{{ .Zone }} 60 IN SOA ns.{{ .Zone }} root.{{ .Zone }} 1 60 60 60 60"\nadditional "x. IN TXT \\"{{ .Class }} {{ .Type }} {{ .Remote }}\\""\n}',
      "a.test MX",
    );
    expect(answer).toMatchObject({ rcode: RCODE.NXDOMAIN, aa: true, answers: [], isCacheable: false });
    expect([...answer.authorities, ...answer.additionals].map(zoneFileLine)).toEqual([
      "test. 60 SOA ns.test. root.test. 1 60 60 60 60",
      'x. 3600 TXT "IN MX 127.0.0.1"',
    ]);
    expect((await query("template ANY ANY {\nrcode SERVFAIL\n}", "a.test")).rcode).toBe(RCODE.SERVFAIL);
  });

  it("resolves a CNAME target only for address queries", async () => {
    const asked: string[] = [];
    const more: Partial<SetupContext> = {
      metrics: createMetrics(),
      resolve: ({ name, depth, question }) => {
        asked.push(`${name} ${question.type} ${depth}`);
        return dnsAnswer({ answers: [addressRecord(name, [10, 0, 0, 1])] });
      },
    };
    const lines =
      'template IN ANY {\nanswer "{{ .Question.Name }} 60 IN CNAME web.{{- /* at once */ -}} other.test"\n}';
    expect(formatAnswer(await query(lines, "a.test", more))).toEqual([
      "a.test. 60 CNAME web.other.test.",
      "web.other.test. 5 A 10.0.0.1",
    ]);
    expect(formatAnswer(await query(lines, "a.test TXT", more))).toEqual(["a.test. 60 CNAME web.other.test."]);
    expect(asked).toEqual(["web.other.test 1 1"]);
    expect(more.metrics?.text()).toContain(
      'coredns_template_matches_total{class="IN",server="dns://:53",type="A",view="",zone="."} 1',
    );
  });

  it.each([
    ["1: plugin/template: Wrong argument count or unexpected line ending after 'template'", "template"],
    ["1: plugin/template: invalid query class XX", "template XX A"],
    ["1: plugin/template: invalid RR class NOPE", "template IN NOPE"],
    [
      "2: plugin/template: could not parse regex: (, error parsing regexp: /(/: Unterminated group: `(`",
      "template IN A {\nmatch (\n}",
    ],
    [
      "2: plugin/template: could not compile template: {{ .Name, unclosed action",
      'template IN A {\nanswer "{{ .Name"\n}',
    ],
    [
      "2: plugin/template: could not compile template: {{ if .Name }}x{{ end }}, {{ if .Name }} is not supported; understood are .Name, .Zone, .Type, .Class, .Regex, .Remote, .Question.Name, .Group.NAME and index .Match NUMBER",
      'template IN A {\nanswer "{{ if .Name }}x{{ end }}"\n}',
    ],
    ["2: plugin/template: unknown rcode nope", "template IN A {\nrcode nope\n}"],
    ["2: plugin/template: ederror is not supported", "template IN A {\nederror 3\n}"],
    ["2: plugin/template: Wrong argument count or unexpected line ending after 'x'", "template IN A {\nreply x\n}"],
  ])("reports the error at line %s", async (message, lines) => {
    expect(await setupError(lines)).toBe(message);
  });
});

describe("zone file record parser", () => {
  it.each([
    ["an A record", "a.test. 60 IN A 10.0.0.1", "a.test. 60 A 10.0.0.1"],
    ["a TTL with units and a comment", "a.test IN 1m30s A 10.0.0.1 ; an address", "a.test. 90 A 10.0.0.1"],
    ["an AAAA record without a TTL", "a.test. AAAA 2001:DB8::1", "a.test. 3600 AAAA 2001:db8::1"],
    ["a lower-case class", "a.test. ch 7 TXT x", 'a.test. 7 TXT "x"'],
    ["a relative CNAME target", "a.test. CNAME b", "a.test. 3600 CNAME b."],
    ["a lower-case MX record", "a.test. mx 10 mail.test.", "a.test. 3600 MX 10 mail.test."],
    ["an SRV record", "_web._tcp.a.test. SRV 1 2 80 b.test.", "_web._tcp.a.test. 3600 SRV 1 2 80 b.test."],
    [
      "a SOA record with parentheses",
      "test. 60 IN SOA ns.test. root.test. (1 2 3 4 5)",
      "test. 60 SOA ns.test. root.test. 1 2 3 4 5",
    ],
    [
      "a multi-line SOA record",
      "test. SOA ns.test. root.test. (1 ; serial\n 2 3\n(4) 5 )",
      "test. 3600 SOA ns.test. root.test. 1 2 3 4 5",
    ],
    ["quoted and escaped parentheses", 'a.test. TXT "(" \\( (x)', 'a.test. 3600 TXT "(" "(" "x"'],
    [
      "several TXT strings with escapes",
      'a.test. TXT "one two" three "four\\"\\065"',
      'a.test. 3600 TXT "one two" "three" "four\\"A"',
    ],
  ])("parses %s", (_title, text, expected) => {
    expect(zoneFileLine(parseRecord(text))).toBe(expected);
  });

  it("splits TXT data into strings of 255 bytes", () => {
    const { data } = parseRecord(`a. TXT "${"x".repeat(600)}"`);
    expect(data.type === TYPE.TXT && data.texts.map(({ length }) => length)).toEqual([255, 255, 90]);
  });

  it.each([
    ["", "no record"],
    ["a.test. A (10.0.0.1", "unbalanced brace"],
    ["a.test. A 10.0.0.1)", "extra closing brace"],
    ["a.test. 60 IN", 'no type of record: "a.test. 60 IN"'],
    ["a.test. A 10.0.0", 'bad A A: "10.0.0"'],
    ["a.test. AAAA 10.0.0.1", 'bad AAAA AAAA: "10.0.0.1"'],
    ["a.test. SRV 1 2 80", "SRV needs 4 values, not 3"],
    ["a.test. MX x mail.test.", 'bad MX "x"'],
    ["a.test. NOPE x", 'unknown RR type "NOPE"'],
    ["a.test. CAA 0 issue x", "records of type CAA are not supported"],
  ])("rejects '%s' with: %s", (text, message) => {
    expect(() => parseRecord(text)).toThrow(message);
  });
});
