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
const OWN = ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"];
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
  await loaded.whenSaved;
  return loaded.credentials;
}
const fileIn = (state: string): string => path.join(state, "credentials.json");

describe("server certificate names", () => {
  it.each([
    ["IPv4 loopback", "127.0.0.1", [], [], []],
    ["IPv6 loopback", "::1", [], [], []],
    ["a specific address", "192.0.2.1", [], [], ["192.0.2.1"]],
    ["a link-local address with a zone", "fe80::1%eth0", [], [], ["fe80::1"]],
    ["a host name", "box.example", [], ["box.example"], []],
    [
      "extra --san values",
      "127.0.0.1",
      ["mockube", "192.0.2.9", "*.test", "0::9"],
      ["mockube", "*.test"],
      ["192.0.2.9", "::9"],
    ],
    [
      "all IPv4 interfaces",
      "0.0.0.0",
      ["mockube"],
      ["mockube", "box", "host.docker.internal", "host.containers.internal"],
      ["192.0.2.7", "2001:db8::7"],
    ],
    [
      "all IPv6 interfaces",
      "::",
      [],
      ["box", "host.docker.internal", "host.containers.internal"],
      ["192.0.2.7", "2001:db8::7"],
    ],
  ])("derives the SANs for %s", (_name, host, more, names, addresses) => {
    expect(serverNames(normalizeHost(host), more, machine)).toEqual({
      dnsNames: [...OWN, ...names],
      addresses: ["127.0.0.1", "::1", ...addresses],
    });
  });
  it("includes host.docker.internal when listening on all interfaces", () => {
    expect(serverNames("0.0.0.0").dnsNames).toContain("host.docker.internal");
  });
  it.each([
    ["[::1]", "::1"],
    ["0:0::0", "::"],
    ["0", "0.0.0.0"],
    ["LOCALHOST", "localhost"],
    ["my_host.local", "my_host.local"],
    ["bücher.example", "xn--bcher-kva.example"],
  ])("normalizes %s to %s", (text, host) => expect(normalizeHost(text)).toBe(host));
  it.each(["", "http://localhost", "localhost:6443", "a b", "1.2.3.4.5", "-x", "a..b", "a/b", "[::1]:6443"])(
    "rejects the host '%s'",
    (text) => expect(() => normalizeHost(text)).toThrow(`"${text}" is neither an IP address nor a host name`),
  );
  it.each([
    ["0.0.0.0", "127.0.0.1"],
    ["::", "[::1]"],
    ["2001:db8::7", "[2001:db8::7]"],
    ["box", "box"],
  ])("turns the listen address %s into the URL host %s", (host, url) => expect(urlHost(host)).toBe(url));
});

describe("credentials of a state folder", () => {
  it("stores the CA certificate and key where docs/access-control.md says", async () => {
    const state = folder();
    await loadCredentials(state, loopback, NOW);
    const { cert, key } = JSON.parse(readFileSync(fileIn(state), "utf8")).certificates.ca;
    expect(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))).toBe(true);
  });
  it("reuses valid credentials without rewriting the file", async () => {
    const state = folder();
    const credentials = await loadCredentials(state, loopback, NOW);
    const { ino, mode } = statSync(fileIn(state));
    expect(mode & 0o777).toBe(0o600);
    expect(await loadCredentials(state, loopback, NOW + 9 * YEAR)).toEqual(credentials);
    expect(statSync(fileIn(state)).ino).toBe(ino);
    expect(readdirSync(state)).toEqual(["credentials.json"]);
  });
  it("reissues the server certificate for new names, keeping the CA and token", async () => {
    const state = folder();
    const credentials = await loadCredentials(state, loopback, NOW);
    const wanted = serverNames("::", ["mockube"], machine);
    const now = await loadCredentials(state, wanted, NOW);
    expect({ ...now.certificates.ca, token: now.token }).toEqual({
      ...credentials.certificates.ca,
      token: credentials.token,
    });
    const [ca, server] = [now.certificates.ca, now.certificates.server].map(({ cert }) => new X509Certificate(cert));
    expect([
      server.checkIssued(ca),
      server.verify(ca.publicKey),
      server.checkHost("mockube"),
      server.checkIP("2001:db8::7"),
    ]).toEqual([true, true, "mockube", "2001:db8::7"]);
    expect(await loadCredentials(state, wanted, NOW)).toEqual(now);
    // fewer names do not trigger a reissue
    expect(await loadCredentials(state, loopback, NOW)).toEqual(now);
  });
  it.each([
    ["are about to expire", 10 * YEAR - DAY],
    ["have expired", 11 * YEAR],
    ["are not valid yet", -YEAR],
  ])("renews certificates that %s, keeping the CA key", async (_when, later) => {
    const state = folder();
    const credentials = await loadCredentials(state, loopback, NOW);
    const { certificates, token } = await loadCredentials(state, loopback, NOW + later);
    expect([token, certificates.ca.key]).toEqual([credentials.token, credentials.certificates.ca.key]);
    for (const { cert } of [certificates.ca, certificates.server]) {
      const { validFrom, validTo } = new X509Certificate(cert);
      expect([Date.parse(validFrom) < NOW + later, Date.parse(validTo) > NOW + later + 9 * YEAR]).toEqual([true, true]);
    }
    const server = new X509Certificate(certificates.server.cert);
    const old = new X509Certificate(credentials.certificates.ca.cert);
    expect([server.checkIssued(old), server.verify(old.publicKey)]).toEqual([true, true]);
  });
  it.each([
    ["empty", ""],
    ["filled with zeros", "\0\0\0"],
  ])("regenerates a file that a power cut left %s", async (_name, text) => {
    const state = folder();
    writeFileSync(fileIn(state), text);
    const credentials = await loadCredentials(state, loopback, NOW);
    expect(JSON.parse(readFileSync(fileIn(state), "utf8"))).toEqual(credentials);
  });
  it.each(["{", "{}", "null", '{"token":"x","certificates":{"ca":{"cert":"x","key":"y"}}}'])(
    "reports a damaged file and leaves it unchanged: %s",
    async (text) => {
      const state = folder();
      writeFileSync(fileIn(state), text);
      await expect(loadCredentials(state, loopback, NOW)).rejects.toThrow(`${fileIn(state)} is damaged (`);
      expect(readFileSync(fileIn(state), "utf8")).toBe(text);
    },
  );
  it("adds a missing service account key to an older file", async () => {
    const state = folder();
    const { serviceAccountKey, ...old } = await loadCredentials(undefined, loopback, NOW);
    writeFileSync(fileIn(state), JSON.stringify(old));
    const now = await loadCredentials(state, loopback, NOW);
    expect(now).toEqual({ ...old, serviceAccountKey: expect.stringContaining("BEGIN PRIVATE KEY") });
    expect(now.serviceAccountKey).not.toBe(serviceAccountKey);
    expect(await loadCredentials(state, loopback, NOW)).toEqual(now);
  });
  it("does not replace an unreadable file", async () => {
    const state = folder();
    mkdirSync(fileIn(state));
    await expect(loadCredentials(state, loopback, NOW)).rejects.toMatchObject({ code: "EISDIR" });
  });
});

it("serves a new --san after a restart, under the same CA", async () => {
  const state = folder();
  const start = (san?: string[]) => startCluster({ state, san, dnsPort: false, nodes: 0 });
  const request = (port: number, servername: string, ca: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const request = https.get(
        { host: "127.0.0.1", port, path: "/readyz", servername, ca, agent: false },
        (response) => resolve(response.resume().statusCode),
      );
      request.on("error", reject);
    });
  const first = await start();
  try {
    await expect(request(first.port, "mockube", first.ca)).rejects.toMatchObject({
      code: "ERR_TLS_CERT_ALTNAME_INVALID",
    });
  } finally {
    await first.stop();
  }
  const second = await start(["mockube"]);
  try {
    expect(await request(second.port, "mockube", first.ca)).toBe(200);
  } finally {
    await second.stop();
  }
});
