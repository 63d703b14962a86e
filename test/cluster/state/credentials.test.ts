import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import https from "node:https";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { normalizeHost, serverNames, urlHost } from "../../../cluster/identity/certificate-names.js";
import { startCluster } from "../../../cluster/index.js";
import * as credentials from "../../../cluster/state/credentials.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const DAY = 24 * 3600_000;
const YEAR = 365 * DAY;
const OWN = [
  "localhost",
  "kubernetes",
  "kubernetes.default",
  "kubernetes.default.svc",
  "kubernetes.default.svc.cluster.local",
];
const machine = () => ["box", "192.0.2.7", "2001:db8::7"];
const loopback = serverNames("127.0.0.1");

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-credentials-"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));
const folder = (): string => mkdtempSync(path.join(dir, "state-"));
async function loadCredentials(
  ...args: Parameters<typeof credentials.loadCredentials>
): Promise<credentials.Credentials> {
  const loaded = await credentials.loadCredentials(...args);
  await loaded.saved;
  return loaded.credentials;
}
const fileIn = (state: string): string => path.join(state, "credentials.json");

describe("the server's names", () => {
  it.each([
    ["127.0.0.1", [], [], []],
    ["::1", [], [], []],
    ["192.0.2.1", [], [], ["192.0.2.1"]],
    ["fe80::1%eth0", [], [], ["fe80::1"]],
    ["box.example", [], ["box.example"], []],
    ["127.0.0.1", ["mockube", "192.0.2.9", "*.test", "0::9"], ["mockube", "*.test"], ["192.0.2.9", "::9"]],
    [
      "0.0.0.0",
      ["mockube"],
      ["mockube", "box", "host.docker.internal", "host.containers.internal"],
      ["192.0.2.7", "2001:db8::7"],
    ],
    ["::", [], ["box", "host.docker.internal", "host.containers.internal"], ["192.0.2.7", "2001:db8::7"]],
  ])("of one that listens at %s, with --san %j", (host, more, names, addresses) => {
    expect(serverNames(normalizeHost(host), more, machine)).toEqual({
      names: [...OWN, ...names],
      addresses: ["127.0.0.1", "::1", ...addresses],
    });
  });
  it("include those of this machine, whatever it is called", () => {
    expect(serverNames("0.0.0.0").names).toContain("host.docker.internal");
  });
  it.each([
    ["[::1]", "::1"],
    ["0:0::0", "::"],
    ["0", "0.0.0.0"],
    ["LOCALHOST", "localhost"],
    ["my_host.local", "my_host.local"],
    ["bücher.example", "xn--bcher-kva.example"],
  ])("%s is written %s", (text, host) => expect(normalizeHost(text)).toBe(host));
  it.each(["", "http://localhost", "localhost:6443", "a b", "1.2.3.4.5", "-x", "a..b", "a/b", "[::1]:6443"])(
    "%j is none",
    (text) => expect(() => normalizeHost(text)).toThrow(`"${text}" is neither an IP address nor a host name`),
  );
  it.each([
    ["0.0.0.0", "127.0.0.1"],
    ["::", "[::1]"],
    ["2001:db8::7", "[2001:db8::7]"],
    ["box", "box"],
  ])("of a URL for one that listens at %s", (host, url) => expect(urlHost(host)).toBe(url));
});

describe("credentials of a state folder", () => {
  it("have the authority's certificate and key where docs/access-control.md finds them", async () => {
    const state = folder();
    await loadCredentials(state, loopback, NOW);
    const { cert, key } = JSON.parse(readFileSync(fileIn(state), "utf8")).certificates.ca;
    expect(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))).toBe(true);
  });
});

describe("credentials of a state folder", () => {
  it("are kept as they are while they fit", async () => {
    const state = folder();
    const made = await loadCredentials(state, loopback, NOW);
    const { ino, mode } = statSync(fileIn(state));
    expect(mode & 0o777).toBe(0o600);
    expect(await loadCredentials(state, loopback, NOW + 9 * YEAR)).toEqual(made);
    expect(statSync(fileIn(state)).ino).toBe(ino);
    expect(readdirSync(state)).toEqual(["credentials.json"]);
  });
  it("get a server certificate with new names from the same authority; the token stays", async () => {
    const state = folder();
    const made = await loadCredentials(state, loopback, NOW);
    const wanted = serverNames("::", ["mockube"], machine);
    const now = await loadCredentials(state, wanted, NOW);
    expect({ ...now.certificates.ca, token: now.token }).toEqual({ ...made.certificates.ca, token: made.token });
    const [ca, server] = [now.certificates.ca, now.certificates.server].map(({ cert }) => new X509Certificate(cert));
    expect([
      server.checkIssued(ca),
      server.verify(ca.publicKey),
      server.checkHost("mockube"),
      server.checkIP("2001:db8::7"),
    ]).toEqual([true, true, "mockube", "2001:db8::7"]);
    expect(await loadCredentials(state, wanted, NOW)).toEqual(now);
    // fewer names are no reason
    expect(await loadCredentials(state, loopback, NOW)).toEqual(now);
  });
  it.each([
    ["near their end", 10 * YEAR - DAY],
    ["after it", 11 * YEAR],
    ["before they begin", -YEAR],
  ])(
    "get certificates that are valid, %s; clients that know the old authority accept the new server",
    async (_when, later) => {
      const state = folder();
      const made = await loadCredentials(state, loopback, NOW);
      const { certificates, token } = await loadCredentials(state, loopback, NOW + later);
      expect([token, certificates.ca.key]).toEqual([made.token, made.certificates.ca.key]);
      for (const { cert } of [certificates.ca, certificates.server]) {
        const { validFrom, validTo } = new X509Certificate(cert);
        expect([Date.parse(validFrom) < NOW + later, Date.parse(validTo) > NOW + later + 9 * YEAR]).toEqual([
          true,
          true,
        ]);
      }
      const server = new X509Certificate(certificates.server.cert);
      const old = new X509Certificate(made.certificates.ca.cert);
      expect([server.checkIssued(old), server.verify(old.publicKey)]).toEqual([true, true]);
    },
  );
  it.each(["", "\0\0\0"])("are made anew where a power cut left nothing of the file: %j", async (text) => {
    const state = folder();
    writeFileSync(fileIn(state), text);
    const made = await loadCredentials(state, loopback, NOW);
    expect(JSON.parse(readFileSync(fileIn(state), "utf8"))).toEqual(made);
  });
  it.each(["{", "{}", "null", '{"token":"x","certificates":{"ca":{"cert":"x","key":"y"}}}'])(
    "that are damaged are named and left alone: %s",
    async (text) => {
      const state = folder();
      writeFileSync(fileIn(state), text);
      await expect(loadCredentials(state, loopback, NOW)).rejects.toThrow(`${fileIn(state)} is damaged (`);
      expect(readFileSync(fileIn(state), "utf8")).toBe(text);
    },
  );
  it("of a version without service account tokens get a key for them, and stay otherwise", async () => {
    const state = folder();
    const { serviceAccountKey, ...old } = await loadCredentials(undefined, loopback, NOW);
    writeFileSync(fileIn(state), JSON.stringify(old));
    const now = await loadCredentials(state, loopback, NOW);
    expect(now).toEqual({ ...old, serviceAccountKey: expect.stringContaining("BEGIN PRIVATE KEY") });
    expect(now.serviceAccountKey).not.toBe(serviceAccountKey);
    expect(await loadCredentials(state, loopback, NOW)).toEqual(now);
  });
  it("that cannot be read are not replaced", async () => {
    const state = folder();
    mkdirSync(fileIn(state));
    await expect(loadCredentials(state, loopback, NOW)).rejects.toMatchObject({ code: "EISDIR" });
  });
});

it("a client that knows the server by another name is served after a restart with that name", async () => {
  const state = folder();
  const start = (san?: string[]) => startCluster({ state, san, dnsPort: false, nodes: 0 });
  const ask = (port: number, servername: string, ca: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const request = https.get(
        { host: "127.0.0.1", port, path: "/readyz", servername, ca, agent: false },
        (response) => resolve(response.resume().statusCode),
      );
      request.on("error", reject);
    });
  const first = await start();
  try {
    await expect(ask(first.port, "mockube", first.ca)).rejects.toMatchObject({ code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  } finally {
    await first.stop();
  }
  const second = await start(["mockube"]);
  try {
    expect(await ask(second.port, "mockube", first.ca)).toBe(200);
  } finally {
    await second.stop();
  }
});
