import { describe, expect, it } from "vitest";
import type { Mount } from "../../../containers/contract/index.js";
import { selfSignedIdentity } from "../../../simulation/servers/agnhost/self-signed.js";
import { DEFAULT_HTTPD_CONF } from "../../../simulation/servers/httpd/defaults.js";
import { cluster, execute } from "../containers.js";

const [ONE, OTHER] = [selfSignedIdentity(), selfSignedIdentity()];
const TLS = { "tls.crt": String(ONE.cert), "tls.key": String(ONE.key) };
const IDENTITY = "ssl_certificate /tls/tls.crt; ssl_certificate_key /tls/tls.key;";

const files = (all: Readonly<Record<string, string>>): Mount["source"] => ({
  kind: "files",
  files: () => Object.entries(all).map(([path, content]) => ({ path, content, mode: 0o644 })),
});

function nginx(config: string, tls: Readonly<Record<string, string>> = TLS) {
  const all = cluster();
  const mounts = [
    { path: "/etc/nginx/conf.d", source: files({ "a.conf": config }) },
    { path: "/tls", source: files(tls) },
  ];
  return { ...all, ...all.start({ image: "docker.io/library/nginx:1.27", mounts }) };
}

const curl = async ({ container }: ReturnType<typeof nginx>, ...words: readonly string[]): Promise<string> => {
  await container.whenIdle();
  const { out, error } = await execute(container, ["curl", "-s", ...words]);
  return out + error;
};

describe("nginx with TLS", () => {
  it("serves HTTPS and answers plain HTTP with 400", async () => {
    const all = nginx(
      `server { listen 443 ssl; ${IDENTITY} location / { root /usr/share/nginx/html; } location = /scheme { return 200 "$scheme $https"; } }`,
    );
    expect(await curl(all, "-k", "https://localhost")).toContain("<h1>Welcome to nginx!</h1>");
    expect(await curl(all, "-k", "https://localhost/scheme")).toBe("https on");
    expect(await curl(all, "--cacert", "/tls/tls.crt", "https://localhost/scheme")).toBe("https on");
    const { status, body } = await all.get("/", 443);
    expect([status, body]).toEqual([
      400,
      expect.stringContaining("<center>The plain HTTP request was sent to HTTPS port</center>"),
    ]);
    expect(all.out.text).toMatch(/"GET \/ HTTP\/1\.1" 400 \d+ "-" "-" "-"\n$/);
  });
  it("selects the certificate by SNI", async () => {
    const second =
      "server { listen 443 ssl; server_name localhost; ssl_certificate /tls/2.crt; ssl_certificate_key /tls/2.key; return 200 two; }";
    const tls = { ...TLS, "2.crt": String(OTHER.cert), "2.key": String(OTHER.key) };
    const all = nginx(`server { listen 443 ssl; ${IDENTITY} return 200 one; } ${second}`, tls);
    expect(await curl(all, "--cacert", "/tls/2.crt", "https://localhost")).toBe("two");
    expect(await curl(all, "--cacert", "/tls/tls.crt", "https://127.0.0.1")).toBe("one");
  });
  it.each([
    ["return 301 /b;", "-k https://localhost:8443/a", "https://localhost:8443/b"],
    ["error_page 497 https://$host:8443$request_uri;", "http://localhost:8443/a", "https://localhost:8443/a"],
    ["error_page 497 =301 https://$host$request_uri;", "http://localhost:8443/a", "https://localhost/a"],
    ["return 301 /b; port_in_redirect off;", "-k https://localhost:8443/a", "https://localhost/b"],
  ])("with '%s' redirects %s to %s", async (config, words, to) => {
    const all = nginx(`server { listen 8443 ssl; ${IDENTITY} ${config} }`);
    expect(await curl(all, "-o", "/dev/null", "-w", "%{redirect_url}", ...words.split(" "))).toBe(to);
  });
  it.each<[name: string, config: string, tls: Record<string, string>, text: string]>([
    [
      "a missing ssl_certificate directive",
      "",
      TLS,
      'no "ssl_certificate" is defined for the "listen ... ssl" directive in /etc/nginx/conf.d/a.conf:2',
    ],
    [
      "a missing ssl_certificate_key directive",
      "ssl_certificate /tls/tls.crt;",
      TLS,
      'no "ssl_certificate_key" is defined for certificate "/tls/tls.crt"',
    ],
    [
      "a missing certificate file",
      IDENTITY,
      {},
      'cannot load certificate "/tls/tls.crt": BIO_new_file() failed (SSL: error:80000002:system library::No such file or directory:calling fopen(/tls/tls.crt, r) error:10000080:BIO routines::no such file)',
    ],
    [
      "an invalid certificate",
      IDENTITY,
      { ...TLS, "tls.crt": "x" },
      'cannot load certificate "/tls/tls.crt": PEM_read_bio_X509_AUX() failed (SSL: error:0480006C:PEM routines::no start line:Expecting: TRUSTED CERTIFICATE)',
    ],
    [
      "an empty key",
      IDENTITY,
      { ...TLS, "tls.key": "" },
      'cannot load certificate key "/tls/tls.key": PEM_read_bio_PrivateKey() failed (SSL: error:1E08010C:DECODER routines::unsupported:No supported data to decode. Input type: PEM)',
    ],
    [
      "a mismatched key",
      IDENTITY,
      { ...TLS, "tls.key": String(OTHER.key) },
      'SSL_CTX_use_PrivateKey("/tls/tls.key") failed (SSL: error:05800074:x509 certificate routines::key values mismatch)',
    ],
  ])("exits on %s", async (_name, config, tls, text) => {
    const { container, error } = nginx(`\nserver { listen 443 ssl; ${config} }`, tls);
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(`nginx: [emerg] ${text}\n`);
  });
});

describe("httpd with TLS", () => {
  const HOST =
    'Listen 80\nListen 443\n<VirtualHost *:443>\nSSLEngine on\nSSLCertificateFile /tls/tls.crt\nSSLCertificateKeyFile "/tls/tls.key"\n</VirtualHost>\n' +
    DEFAULT_HTTPD_CONF.replace("Listen 80", "").replace("#LoadModule ssl", "LoadModule ssl");
  const start = (tls = TLS) => {
    const all = cluster();
    const mounts = [
      { path: "/usr/local/apache2/conf", source: files({ "httpd.conf": HOST }) },
      { path: "/tls", source: files(tls) },
    ];
    return { ...all, ...all.start({ image: "docker.io/library/httpd:2.4", mounts }) };
  };
  it("serves both HTTP and HTTPS", async () => {
    const { container, get, start: more } = start();
    await container.whenIdle();
    const beside = more({ image: "docker.io/nicolaka/netshoot:v0.13", command: ["sleep", "infinity"] });
    expect((await execute(beside.container, ["curl", "-sk", "https://localhost"])).out).toContain("It works!");
    expect((await get("/")).status).toBe(200);
    expect((await get("/", 443)).body).toContain(
      "Reason: You're speaking plain HTTP to an SSL-enabled server port.<br />\n",
    );
  });
  it("exits on an empty certificate file", async () => {
    const { container, error } = start({ ...TLS, "tls.crt": "" });
    expect(await container.exited).toBe(1);
    expect(error.text).toBe(
      "AH00526: Syntax error on line 5 of /usr/local/apache2/conf/httpd.conf:\nSSLCertificateFile: file '/tls/tls.crt' does not exist or is empty\n",
    );
  });
});
