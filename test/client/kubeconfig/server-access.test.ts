import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readKubeconfig, type ServerAccess } from "../../../client/kubeconfig/server-access.js";

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-access-"));
  writeFileSync(path.join(dir, "token"), "from-file\n");
  writeFileSync(path.join(dir, "empty"), "\n");
  writeFileSync(path.join(dir, "ca"), "authority");
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

let count = 0;
function file(text: string | Buffer, folder = dir): string {
  const name = path.join(folder, `config-${count++}`);
  writeFileSync(name, text);
  return name;
}
const CONTEXT =
  "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: k, user: u}}]\n";
const config = ({ cluster = "server: https://h:1", user = "token: t" }): string =>
  `${CONTEXT}clusters: [{name: k, cluster: {${cluster}}}]\nusers: [{name: u, user: {${user}}}]\n`;
/** Returns the parsed server access, or the error message. */
async function read(text: string | Buffer, context?: string): Promise<unknown> {
  const name = file(text);
  const all = await readKubeconfig(name, context).catch(({ message }: Error) =>
    message.replaceAll(`"${name}"`, "FILE").replaceAll(dir, "DIR"),
  );
  if (typeof all === "string") return all;
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined && value !== false));
}
const ACCESS: Partial<ServerAccess> = { url: "https://h:1", token: "t" };
const EXEC = "command: x, apiVersion: client.authentication.k8s.io";

// every case as client-go v0.36.3 answers it
describe("readKubeconfig", () => {
  it.each<[string, Parameters<typeof config>[0], unknown]>([
    [
      "reads tls-server-name and proxy-url",
      { cluster: "server: https://h, tls-server-name: sn, proxy-url: 'socks5://p:1'" },
      { url: "https://h", token: "t", servername: "sn", proxy: "socks5://p:1" },
    ],
    [
      "accepts YAML 1.1 booleans",
      { cluster: "server: https://h, insecure-skip-tls-verify: yes" },
      { url: "https://h", token: "t", insecure: true },
    ],
    [
      "keeps the server's path prefix",
      { cluster: "server: 'https://h/x/y/?a=b#c'" },
      { url: "https://h/x/y", token: "t" },
    ],
    ["accepts an IPv6 server", { cluster: "server: 'https://[::1]:1'" }, { url: "https://[::1]:1", token: "t" }],
    [
      "drops credentials for plain HTTP",
      { cluster: "server: 'http://h/'", user: "token: t, as: bob" },
      { url: "http://h", impersonate: { user: "bob", uid: "", groups: [], extra: {} } },
    ],
    ["defaults to HTTP without a scheme", { cluster: "server: 'h:80'" }, { url: "http://h" }],
    [
      "reads the impersonation fields",
      { user: "token: t, as: bob, as-uid: i, as-groups: [a, b], as-user-extra: {k: [v, w]}" },
      { ...ACCESS, impersonate: { user: "bob", uid: "i", groups: ["a", "b"], extra: { k: ["v", "w"] } } },
    ],
    [
      "reads basic auth",
      { user: "username: jane" },
      { url: "https://h:1", basicAuth: { username: "jane", password: "" } },
    ],
    [
      "resolves a relative tokenFile",
      { user: "tokenFile: token" },
      { url: "https://h:1", token: "from-file", tokenFile: expect.stringMatching(/\/token$/) },
    ],
    [
      "keeps the token if tokenFile is missing",
      { user: "token: t, tokenFile: nowhere" },
      { ...ACCESS, tokenFile: expect.stringMatching(/\/nowhere$/) },
    ],
    [
      "resolves a relative certificate-authority",
      { cluster: "server: 'https://h:1', certificate-authority: ca" },
      { ...ACCESS, ca: Buffer.from("authority") },
    ],
    [
      "reads a client certificate",
      { user: "client-certificate-data: QQ==, client-key-data: Qg==" },
      { url: "https://h:1", cert: Buffer.from("A"), key: Buffer.from("B") },
    ],
    ["ignores a client key without a certificate", { user: "client-key-data: QQ==" }, { url: "https://h:1" }],
    ["ignores exec when there is a token", { user: `token: t, exec: {${EXEC}/v1beta1}` }, ACCESS],
  ])("%s", async (_what, given, access) => expect(await read(config(given))).toEqual(access));

  it.each<[string, Parameters<typeof config>[0], string]>([
    [
      "a cluster without a server",
      { cluster: "insecure-skip-tls-verify: true" },
      'invalid configuration: no server found for cluster "k"',
    ],
    [
      "a CA with insecure-skip-tls-verify",
      { cluster: "server: https://h, insecure-skip-tls-verify: true, certificate-authority-data: QQ==" },
      "specifying a root certificates file with the insecure flag is not allowed",
    ],
    [
      "both CA data and a CA file",
      { cluster: "server: https://h, certificate-authority-data: QQ==, certificate-authority: nix" },
      "invalid configuration: [certificate-authority-data and certificate-authority are both specified for k. certificate-authority-data will override., unable to read certificate-authority DIR/nix for k due to open DIR/nix: no such file or directory]",
    ],
    [
      "invalid base64",
      { cluster: "server: https://h, certificate-authority-data: '!!'" },
      "error loading config file FILE: illegal base64 data at input byte 0",
    ],
    [
      "a string in a boolean field",
      { cluster: "server: https://h, insecure-skip-tls-verify: 'false'" },
      "error loading config file FILE: json: cannot unmarshal string into Go struct field Cluster.clusters.cluster.insecure-skip-tls-verify of type bool",
    ],
    [
      "an unsupported proxy scheme",
      { cluster: "server: https://h, proxy-url: 'ftp://x'" },
      `invalid configuration: invalid 'proxy-url' "ftp://x" for cluster "k": unsupported scheme "ftp", must be http, https, or socks5`,
    ],
    [
      "a proxy-url without a scheme",
      { cluster: "server: https://h, proxy-url: '127.0.0.1:1'" },
      `invalid configuration: invalid 'proxy-url' "127.0.0.1:1" for cluster "k": could not parse: 127.0.0.1:1`,
    ],
    ["a server path without a scheme", { cluster: "server: h/x" }, 'host must be a URL or a host:port pair: "h/x"'],
    [
      "an unsupported server scheme",
      { cluster: "server: 'ftp://h'" },
      'unsupported protocol scheme "ftp" of the server ftp://h',
    ],
    [
      "basic auth with a token",
      { user: "username: a, password: b, token: t" },
      "invalid configuration: more than one authentication method found for u; found [token basicAuth], only one is allowed",
    ],
    [
      "basic auth with a tokenFile",
      { user: "username: a, password: b, tokenFile: token" },
      "username/password or bearer token may be set, but not both",
    ],
    ["an empty tokenFile", { user: "tokenFile: empty" }, 'read empty token from file "DIR/empty"'],
    [
      "as-uid without a user",
      { user: "as-uid: a" },
      "invalid configuration: requesting uid, groups or user-extra for u without impersonating a user",
    ],
    [
      "a client certificate without a key",
      { user: "client-certificate-data: QQ==" },
      "invalid configuration: client-key-data or client-key must be specified for u to use the clientCert authentication method.",
    ],
    ["an auth-provider", { user: "auth-provider: {name: gcp}" }, 'no Auth Provider found for name "gcp"'],
    [
      "a numeric token",
      { user: "token: 0123" },
      "error loading config file FILE: json: cannot unmarshal number into Go struct field AuthInfo.users.user.token of type string",
    ],
    [
      "a scalar as-groups",
      { user: "as-groups: x" },
      "error loading config file FILE: json: cannot unmarshal string into Go struct field AuthInfo.users.user.as-groups of type []string",
    ],
    [
      "a scalar as-user-extra value",
      { user: "as-user-extra: {a: b}" },
      "error loading config file FILE: json: cannot unmarshal string into Go struct field AuthInfo.users.user.as-user-extra of type []string",
    ],
    [
      "a numeric exec argument",
      { user: "exec: {args: [1]}" },
      "error loading config file FILE: json: cannot unmarshal number into Go struct field ExecConfig.users.user.exec.args of type string",
    ],
    [
      "exec v1 without interactiveMode",
      { user: `exec: {${EXEC}/v1}` },
      "invalid configuration: interactiveMode must be specified for u to use exec authentication plugin",
    ],
    [
      "an invalid interactiveMode",
      { user: `exec: {${EXEC}/v1, interactiveMode: x}` },
      'invalid configuration: invalid interactiveMode for u: "x"',
    ],
    [
      "exec v1alpha1",
      { user: `exec: {${EXEC}/v1alpha1}` },
      'exec plugin: invalid apiVersion "client.authentication.k8s.io/v1alpha1"',
    ],
    [
      "exec without its required fields",
      { user: "exec: {env: [{value: x}]}" },
      `invalid configuration: [${["command", "apiVersion", "env variable name", "interactiveMode"].map((what) => `${what} must be specified for u to use exec authentication plugin`).join(", ")}]`,
    ],
  ])("rejects %s", async (_title, given, message) => expect(await read(config(given))).toBe(message));

  it.each([
    ["no content", "", "invalid configuration: no configuration has been provided"],
    ["only a comment", "# nothing", "invalid configuration: no configuration has been provided"],
    [
      "no current context",
      "clusters: [{name: k, cluster: {server: 'https://h'}}]",
      "no current context; choose one with `kubectl config use-context`",
    ],
    [
      "an unknown current context",
      "current-context: x\ncontexts: []",
      "invalid configuration: context was not found for specified context: x",
    ],
    ["a context for an unknown cluster", CONTEXT, 'invalid configuration: cluster "k" was not found for context "c"'],
    [
      "another kind",
      "apiVersion: v1\nkind: Pod",
      'error loading config file FILE: no kind "Pod" is registered for version "v1"',
    ],
    [
      "another apiVersion",
      "apiVersion: v2\nkind: Config",
      'error loading config file FILE: no kind "Config" is registered for version "v2"',
    ],
    ["a scalar", "hello", "error loading config file FILE: it contains a scalar, not a kubeconfig"],
    [
      "malformed YAML",
      "a: b: c",
      "error loading config file FILE: yaml: mapping values are not allowed in this context",
    ],
    [
      "a clusters field that is not a list",
      "clusters: prod",
      "error loading config file FILE: json: cannot unmarshal string into Go struct field Config.clusters of type []v1.NamedCluster",
    ],
    [
      "duplicate user names",
      "users: [{name: u}, {name: u}]",
      'error loading config file FILE: duplicate name "u" in users',
    ],
  ])("rejects a file with %s", async (_title, text, message) => expect(await read(text)).toBe(message));

  it("accepts a BOM, CRLF and UTF-16, and selects a named context", async () => {
    const text = config({});
    for (const saved of [`\ufeff${text}`, text.replaceAll("\n", "\r\n"), Buffer.from(`\ufeff${text}`, "utf16le")])
      expect(await read(saved)).toEqual(ACCESS);
    expect(await read(text, "x")).toBe('context "x" does not exist');
    expect(
      await read(
        `${CONTEXT.replace("name: c,", "name: d,").replace("user: u", "user: nobody, namespace: shop")}clusters: [{name: k, cluster: {server: 'https://h'}}]`,
        "d",
      ),
    ).toEqual({
      url: "https://h",
      namespace: "shop",
    });
  });
  it("merges files with the first name winning, and resolves paths relative to each file", async () => {
    const other = path.join(dir, "other");
    mkdirSync(other);
    writeFileSync(path.join(other, "token"), "of-other");
    const first = file("clusters: [{name: k, cluster: {server: 'https://one'}}]");
    const second = file(config({ cluster: "server: https://two", user: "tokenFile: token" }), other);
    expect(await readKubeconfig([path.join(dir, "nix"), first, second])).toMatchObject({
      url: "https://one",
      token: "of-other",
    });
    const broken = [file("a: b: c"), file("hello")];
    await expect(readKubeconfig([first, ...broken])).rejects.toThrow(
      `[error loading config file "${broken[0]}": yaml: mapping values are not allowed in this context, error loading config file "${broken[1]}": it contains`,
    );
  });
});
