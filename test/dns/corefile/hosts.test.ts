import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import type { DnsAnswer } from "../../../api/dns-wire/records.js";
import { type HostsFile, hosts } from "../../../dns/plugins/hosts/serve.js";
import { parseHostsOptions, setup } from "../../../dns/plugins/hosts/setup.js";
import { firstDirective, formatAnswer, recordingLog, request, setupContext, setupError, stubNext } from "./support.js";

const FILE = `
127.0.0.1 localhost laptop.test # this machine
::1 localhost
10.0.0.1  a.example.org. A2.Example.Org
10.0.0.2	a.example.org
fe80::1%lo0 link.example.org
::ffff:10.0.0.9 mapped.example.org
10.0.0.3 *.wild.example.org
10.0.0.4 own.wild.example.org
2001:db8:0::5 own6.wild.example.org
010.0.0.1 octal.example.org
nonsense b.example.org
#10.0.0.5 c.example.org
10.0.0.6
`;

const never: HostsFile = { read: async () => undefined, setInterval: () => () => {}, notifyChanged: () => {} };

/** The plugin of the lines in braces, with the file above. */
async function started(lines = "", args = "/etc/hosts", file: Partial<HostsFile> = {}) {
  const options = parseHostsOptions(firstDirective(`. {\nhosts ${args} {\n${lines}\n}\n}`), [""], "/");
  const plugin = hosts(options, { ...never, read: async () => FILE, ...file });
  await plugin.start?.();
  return plugin;
}

/** What "name TYPE" is answered, by the plugin or by the next. */
async function query(text: string, lines?: string, args?: string): Promise<string[]> {
  const next = stubNext();
  const answer = (await (await started(lines, args)).serve(request(text), next)) as DnsAnswer;
  return next.asked.length > 0 ? ["next"] : formatAnswer(answer);
}

describe("DNS hosts plugin", () => {
  it.each<[string, string[]]>([
    ["localhost A", ["localhost. 3600 A 127.0.0.1"]],
    ["LOCALHOST AAAA", ["localhost. 3600 AAAA ::1"]],
    ["a.example.org A", ["a.example.org. 3600 A 10.0.0.1", "a.example.org. 3600 A 10.0.0.2"]],
    ["a2.example.org A", ["a2.example.org. 3600 A 10.0.0.1"]],
    ["link.example.org AAAA", ["link.example.org. 3600 AAAA fe80::1"]],
    ["mapped.example.org A", ["mapped.example.org. 3600 A 10.0.0.9"]],
    ["any.wild.example.org A", ["any.wild.example.org. 3600 A 10.0.0.3"]],
    ["deep.any.wild.example.org A", ["SERVFAIL"]],
    ["wild.example.org A", ["SERVFAIL"]],
    ["own.wild.example.org A", ["own.wild.example.org. 3600 A 10.0.0.4"]],
    // a missing address family falls back to the wildcard
    ["own6.wild.example.org A", ["own6.wild.example.org. 3600 A 10.0.0.3"]],
    ["a.example.org AAAA", ["NODATA"]],
    ["a.example.org TXT", ["NODATA"]],
    ["octal.example.org A", ["SERVFAIL"]],
    ["b.example.org A", ["SERVFAIL"]],
    ["c.example.org A", ["SERVFAIL"]],
    [
      "1.0.0.127.in-addr.arpa PTR",
      ["1.0.0.127.in-addr.arpa. 3600 PTR localhost.", "1.0.0.127.in-addr.arpa. 3600 PTR laptop.test."],
    ],
    ["9.0.0.10.in-addr.arpa PTR", ["9.0.0.10.in-addr.arpa. 3600 PTR mapped.example.org."]],
    [`${"1.".padEnd(64, "0.")}ip6.arpa PTR`, [`${"1.".padEnd(64, "0.")}ip6.arpa. 3600 PTR localhost.`]],
    // wildcards have no PTR records
    ["3.0.0.10.in-addr.arpa PTR", ["next"]],
    ["7.0.0.10.in-addr.arpa PTR", ["next"]],
    ["1.0.0.127.in-addr.arpa A", ["SERVFAIL"]],
    ["localhost PTR", ["next"]],
  ])("answers the query %s", async (text, expected) => expect(await query(text)).toEqual(expected));

  it.each<[string, string, string, string[]]>([
    [
      "lists inline entries after those of the file",
      "10.1.0.1 a.example.org",
      "a.example.org A",
      ["10.0.0.1", "10.0.0.2", "10.1.0.1"],
    ],
    ["resolves an inline entry", "10.1.0.1 x.org y.org", "y.org A", ["10.1.0.1"]],
    ["applies the ttl option", "ttl 7", "a2.example.org A", ["7 A"]],
    ["serves no PTR records with no_reverse", "no_reverse", "1.0.0.127.in-addr.arpa PTR", ["next"]],
    ["passes on unknown names with fallthrough", "fallthrough", "x.org A", ["next"]],
    ["returns NODATA for a known name despite fallthrough", "fallthrough", "a.example.org AAAA", ["NODATA"]],
    ["falls through inside the listed zone", "fallthrough example.org", "x.example.org A", ["next"]],
    ["does not fall through outside the listed zone", "fallthrough example.org", "x.org A", ["SERVFAIL"]],
    ["returns NODATA for an unsupported type", "fallthrough", "a.example.org TXT", ["NODATA"]],
    [
      "passes on an unsupported type with fallthrough_unsupported",
      "fallthrough\nfallthrough_unsupported",
      "a.example.org TXT",
      ["next"],
    ],
    [
      "returns NODATA for AAAA despite fallthrough_unsupported",
      "fallthrough\nfallthrough_unsupported",
      "a.example.org AAAA",
      ["NODATA"],
    ],
  ])("%s", async (_, lines, text, expected) => {
    const got = await query(text, lines);
    expect(got).toHaveLength(expected.length);
    for (const [i, part] of expected.entries()) expect(got[i]).toContain(part);
  });

  it("serves only names in its zones, and their PTR records", async () => {
    expect(await query("a.example.org A", "", "/etc/hosts example.org")).toHaveLength(2);
    expect(await query("localhost A", "", "/etc/hosts example.org")).toEqual(["next"]);
    expect(await query("1.0.0.10.in-addr.arpa PTR", "", "/etc/hosts example.org")).toHaveLength(2);
    expect(await query("1.0.0.127.in-addr.arpa PTR", "", "/etc/hosts example.org")).toEqual(["next"]);
  });

  it("reloads the file periodically, and signals changes", async () => {
    const texts: (string | undefined)[] = ["10.0.0.1 a.org", undefined, "10.0.0.2 a.org"];
    let [period, changes, ended, run] = [0, 0, 0, () => {}];
    const plugin = await started("reload 2s", "/etc/hosts", {
      read: async () => texts.shift(),
      setInterval(ms, again) {
        [period, run] = [ms, again];
        return () => ended++;
      },
      notifyChanged: () => changes++,
    });
    const addresses = (): string[] => formatAnswer(plugin.serve(request("a.org A"), stubNext()) as DnsAnswer);
    expect([addresses(), period, changes]).toEqual([["a.org. 3600 A 10.0.0.1"], 2000, 1]);
    run();
    await Promise.resolve();
    expect([addresses(), changes]).toEqual([["a.org. 3600 A 10.0.0.1"], 1]);
    run();
    await expect.poll(() => changes).toBe(2);
    expect(addresses()).toEqual(["a.org. 3600 A 10.0.0.2"]);
    await plugin.stop?.();
    expect(ended).toBe(1);
  });

  it("does not reload with 'reload 0s'", async () => {
    const plugin = await started("reload 0s", "/etc/hosts", {
      setInterval: () => {
        throw new Error("a timer");
      },
    });
    await plugin.stop?.();
  });

  const folders: string[] = [];
  afterEach(async () => {
    for (const folder of folders.splice(0)) await rm(folder, { recursive: true });
  });

  it("resolves the path relative to the Corefile, and picks up a file created later", async () => {
    const folder = await mkdtemp(path.join(tmpdir(), "hosts-"));
    folders.push(folder);
    const lines: string[] = [];
    const context = setupContext({ folder, log: recordingLog(lines) });
    const directive = firstDirective(". {\nhosts names {\nreload 1ms\n}\n}");
    const plugin = setup(directive, { ...context, block: { zones: [""], line: 1, directives: [] } }, [directive]);
    expect(lines).toEqual([`warn File does not exist: ${path.join(folder, "names")}`]);
    await plugin?.start?.();
    try {
      const generation = context.clusterZone.generation;
      await writeFile(path.join(folder, "names"), "10.0.0.1 a.org\n");
      await expect.poll(() => context.clusterZone.generation).toBeGreaterThan(generation);
      await expect
        .poll(() => formatAnswer(plugin?.serve(request("a.org A"), stubNext()) as DnsAnswer))
        .toEqual(["a.org. 3600 A 10.0.0.1"]);
    } finally {
      await plugin?.stop?.();
    }
  });

  it.each([
    ["2: plugin/hosts: this plugin can only be used once per Server Block", "hosts\nhosts"],
    ["2: plugin/hosts: ttl needs a time in second", "hosts {\n ttl\n}"],
    ["2: plugin/hosts: ttl needs a number of second", "hosts {\n ttl x\n}"],
    ["2: plugin/hosts: ttl provided is invalid", "hosts {\n ttl 0\n}"],
    ["2: plugin/hosts: ttl provided is invalid", "hosts {\n ttl 65536\n}"],
    ["2: plugin/hosts: reload needs a duration (zero seconds to disable)", "hosts {\n reload\n}"],
    ["2: plugin/hosts: invalid duration for reload 'x'", "hosts {\n reload x\n}"],
    ["2: plugin/hosts: invalid negative duration for reload '-5s'", "hosts {\n reload -5s\n}"],
    ["3: plugin/hosts: unknown property '10.0.0.1'", "hosts {\n fallthrough\n 10.0.0.1 a.org\n}"],
    ["1: plugin/hosts: fallthrough_unsupported requires fallthrough", "hosts {\n fallthrough_unsupported\n}"],
    [
      "2: plugin/hosts: Wrong argument count or unexpected line ending after 'x'",
      "hosts {\n fallthrough_unsupported x\n}",
    ],
  ])("reports the error at line %s", async (message, text) => expect(await setupError(text)).toBe(message));
});
