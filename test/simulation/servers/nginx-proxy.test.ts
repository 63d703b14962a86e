import { describe, expect, it } from "vitest";
import { cluster, execute } from "../containers.js";

const BACKEND = `server {
  listen 8080;
  location /echo { return 200 "$request|$http_host|$http_connection|$http_x_forwarded_for|$http_x_own"; }
  location /moved { return 301 /api/there; }
  location /missing { return 404 "not mine"; }
}`;

/** An nginx in front of another one. */
async function pair(config: string, more = "") {
  const all = cluster();
  const start = (address: string, text: string) => {
    const source = { kind: "files", files: () => [{ path: "a.conf", content: text, mode: 0o644 }] } as const;
    return all.start({
      image: "docker.io/library/nginx:1.27",
      address,
      mounts: [{ path: "/etc/nginx/conf.d", source }],
    });
  };
  const back = start("10.244.1.3", BACKEND);
  await back.container.whenIdle();
  const front = start("10.244.1.2", `${more} server { listen 80; ${config} }`);
  await front.container.whenIdle();
  return { ...all, front, back };
}

describe("nginx proxy_pass", () => {
  it.each([
    [
      "keeps the request path",
      "location /echo { proxy_pass http://10.244.1.3:8080; }",
      "/echo/a%20b?c=1",
      "GET /echo/a%20b?c=1 HTTP/1.0|10.244.1.3:8080|close||",
    ],
    [
      "replaces the location prefix",
      "location /api/ { proxy_pass http://10.244.1.3:8080/echo/; }",
      "/api/a?c=1",
      "GET /echo/a?c=1 HTTP/1.0|10.244.1.3:8080|close||",
    ],
    [
      "applies proxy_set_header",
      'proxy_set_header Host $host; location / { proxy_http_version 1.1; proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Own ""; proxy_pass http://10.244.1.3:8080; }',
      "/echo",
      "GET /echo HTTP/1.1|10.244.1.3:8080|close|127.0.0.1|",
    ],
    [
      "routes to an upstream block",
      "location / { proxy_pass http://shop; }",
      "/echo",
      "GET /echo HTTP/1.0|shop|close||mine",
    ],
    [
      "expands variables",
      "set $there 10.244.1.3; location / { proxy_pass http://$there:8080; }",
      "/echo",
      "GET /echo HTTP/1.0|10.244.1.3:8080|close||mine",
    ],
  ])("%s", async (_, config, path, text) => {
    const { get } = await pair(config, "upstream shop { server 10.244.1.9:8080 down; server 10.244.1.3:8080; }");
    const headers: Record<string, string> = text.endsWith("mine") ? { "X-Own": "mine" } : {};
    expect((await get(path, 80, { headers })).body).toBe(text);
  });

  it("passes responses through and rewrites Location", async () => {
    const { get } = await pair("location / { proxy_pass http://10.244.1.3:8080; } error_page 404 /none;");
    expect(await get("/missing")).toMatchObject({ status: 404, body: "not mine", headers: { server: "nginx/1.27.5" } });
    expect((await get("/moved")).headers.location).toBe("http://10.244.1.2/api/there");
  });

  it("adds only the headers marked always to an error response", async () => {
    const { get } = await pair(
      "add_header X-Always a always; add_header X-Success b; location / { proxy_pass http://10.244.1.3:8080; }",
    );
    const { headers } = await get("/missing");
    expect([headers["x-always"], headers["x-success"]]).toEqual(["a", undefined]);
  });

  it("returns 502 and logs a refused connection", async () => {
    const { get, front } = await pair("location / { proxy_pass http://10.244.1.3:1/x/; }");
    expect((await get("/a")).body).toContain("<center><h1>502 Bad Gateway</h1></center>");
    expect(front.error.text).toContain(
      'connect() failed (111: Connection refused) while connecting to upstream, client: 127.0.0.1, server: , request: "GET /a HTTP/1.1", upstream: "http://10.244.1.3:1/x/a", host: "10.244.1.2:80"\n',
    );
  });

  it.each([
    [
      "an unknown host",
      "location / { proxy_pass http://nobody:80; }",
      "",
      'host not found in upstream "nobody" in /etc/nginx/conf.d/a.conf:1',
    ],
    [
      "an unknown upstream server",
      "",
      "upstream shop { server nobody:80; }",
      'host not found in upstream "nobody:80" in /etc/nginx/conf.d/a.conf:1',
    ],
    [
      "a URL without a scheme",
      "location / { proxy_pass nobody; }",
      "",
      "invalid URL prefix in /etc/nginx/conf.d/a.conf:1",
    ],
  ])("fails to start with %s", async (_name, config, more, text) => {
    const { front } = await pair(config, more);
    expect(await front.container.exited).toBe(1);
    expect(front.error.text).toContain(`nginx: [emerg] ${text}\n`);
  });
});

describe("nginx access_log", () => {
  it("writes to each file, and takes no syslog target for one", async () => {
    const logs = "access_log syslog:server=127.0.0.1:8514; access_log /tmp/a.log; access_log /tmp/b.log;";
    const { front, get } = await pair(`${logs} location / { return 200; }`);
    await get("/");
    const { out } = await execute(front.container, ["sh", "-c", "grep -c GET /tmp/?.log; ls / | grep syslog"]);
    expect(out).toBe("/tmp/a.log:1\n/tmp/b.log:1\n");
  });
});

describe("an nginx location", () => {
  it.each([
    ['^/t/(x)?(?<rest>.*)$ { return 200 "$1|$2x|$rest|$9|$21"; }', "/t/a%20b", "|a bx|a b||a b1"],
    ['^/t/(?P<rest>.*)$ { set $v $1; return 200 "$v $rest"; }', "/t/a%26b", "a%26b a&b"],
    ["^/t/(.*)$ { proxy_pass http://10.244.1.3:8080/echo/$1$is_args$args; }", "/t/a?q=%20&z", "GET /echo/a?q=%20&z "],
    ["^/.*/(.*)$ { alias /usr/share/nginx/html/$1; }", "/any/long/path/index.html", "Welcome to nginx"],
  ])("uses the captures of ~ %s", async (location, path, body) => {
    const { get } = await pair(`location ~ ${location}`);
    expect((await get(path)).body).toContain(body);
  });

  it("decodes the escapes of a quoted text", async () => {
    const { get } = await pair(String.raw`location / { return 200 "a\tb\\n\d\r\n"; }`);
    expect((await get("/")).body).toBe("a\tb\\n\\d\r\n");
  });

  it("closes the connection for return 444, unless it has a text", async () => {
    const { get, front } = await pair("location / { return 444; } location /text { return 444 no; }");
    await expect(get("/")).rejects.toThrow();
    expect(front.out.text).toContain('"GET / HTTP/1.1" 444 0');
    expect(await get("/text")).toMatchObject({ status: 444, body: "no" });
  });
});
