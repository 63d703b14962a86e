/** Servers that cannot start: what is known of that before they run, and what they say when they do. */
import { describe, expect, it } from "vitest";
import type { ContainerConfig, Mount, ProgramActivity } from "../../../containers/container.js";
import { cluster } from "../containers.js";

const NGINX = "docker.io/library/nginx:1.27";
const UNPRIVILEGED = "docker.io/nginxinc/nginx-unprivileged:1.27";
const HTTPD = "docker.io/library/httpd:2.4";
const TAKEN = /Address (?:already )?in use/;

const written = (path: string, content: string): Mount => ({
  path: path.slice(0, path.lastIndexOf("/")),
  source: { kind: "files", files: () => [{ path: path.slice(path.lastIndexOf("/") + 1), content, mode: 0o644 }] },
});

describe("servers that may not write", () => {
  const { containers } = cluster();
  const natureOf = (
    image: string,
    uid: number | undefined,
    isRootReadOnly: boolean,
    open: readonly string[],
  ): ProgramActivity =>
    containers.classifyCommand(image, undefined, undefined, { restriction: { uid, isRootReadOnly, open } });
  it.each<[ProgramActivity, string, number | undefined, boolean, string[]]>([
    ["acts", NGINX, 1000, false, []],
    ["acts", NGINX, 101, false, []],
    ["waits", NGINX, 0, false, []],
    ["acts", NGINX, undefined, true, []],
    ["acts", NGINX, undefined, true, ["/var/cache/nginx"]],
    ["waits", NGINX, undefined, true, ["/var/cache/nginx", "/run"]],
    // a link to /run
    ["waits", NGINX, 101, true, ["/var/cache/nginx", "/var/run"]],
    // the new volume has no folder nginx
    ["acts", NGINX, 101, true, ["/var/cache", "/var/run"]],
    ["waits", UNPRIVILEGED, 1000, false, []],
    ["acts", UNPRIVILEGED, undefined, true, []],
    ["waits", UNPRIVILEGED, undefined, true, ["/tmp"]],
    ["acts", HTTPD, 1000, false, []],
    ["acts", HTTPD, undefined, true, []],
    ["waits", HTTPD, undefined, true, ["/usr/local/apache2/logs"]],
    ["waits", "docker.io/library/redis:7", 1000, true, []],
  ])("%s: %s as %s, read-only: %s, besides %j", (nature, image, uid, isRootReadOnly, open) =>
    expect(natureOf(image, uid, isRootReadOnly, open)).toBe(nature),
  );

  it.each<[string, Pick<ContainerConfig, "uid" | "isRootReadOnly">, string]>([
    [
      NGINX,
      { uid: 1000 },
      'nginx: [warn] the "user" directive makes sense only if the master process runs with super-user privileges, ignored in',
    ],
    [
      UNPRIVILEGED,
      { isRootReadOnly: true },
      'nginx: [emerg] mkdir() "/tmp/client_temp" failed (30: Read-only file system)\n',
    ],
    [
      HTTPD,
      { uid: 1000 },
      "(13)Permission denied: AH00100: httpd: could not log pid to file /usr/local/apache2/logs/httpd.pid\n",
    ],
    [
      HTTPD,
      { isRootReadOnly: true },
      "(30)Read-only file system: AH00099: could not create /usr/local/apache2/logs/httpd.pid.",
    ],
  ])("%s %j ends with its own words", async (image, settings, text) => {
    const { container, error } = cluster().start({ image, ...settings });
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(text);
  });
  it("nginx without root's rights works where its image is made for that", async () => {
    const { start, get } = cluster();
    const { container } = start({ image: UNPRIVILEGED, uid: 1000 });
    await container.rest();
    expect((await get("/", 8080)).status).toBe(200);
  });
});

describe("a port that another server of the pod has", () => {
  it.each([
    [
      "docker.io/library/httpd:2.4",
      "(98)Address already in use: AH00072: make_sock: could not bind to address 0.0.0.0:80\nno listening sockets available",
    ],
    [
      "docker.io/library/httpd:2.4-alpine",
      "(98)Address in use: AH00072: make_sock: could not bind to address 0.0.0.0:80\n",
    ],
    ["docker.io/library/postgres:17", 'could not bind IPv4 address "0.0.0.0": Address already in use\n'],
    [
      "docker.io/library/mysql:8.4",
      "[ERROR] [MY-010262] [Server] Can't start server: Bind on TCP/IP port: Address already in use\n",
    ],
    ["docker.io/library/mysql:5.7", "[ERROR] Do you already have another mysqld server running on port: 3306 ?\n"],
    [
      "docker.io/library/mariadb:11",
      "[ERROR] Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use\n",
    ],
  ])("%s ends", async (image, text) => {
    const { start } = cluster();
    const env = { POSTGRES_PASSWORD: "x", MYSQL_ROOT_PASSWORD: "x" };
    const first = start({ image, env });
    await first.container.rest();
    const second = start({ image, env });
    expect(await second.container.exited).toBe(1);
    expect(second.error.text).toContain(text);
    expect(first.error.text).not.toMatch(TAKEN);
  });
  it("nginx tries it five times", async () => {
    const { start, clock } = cluster();
    const first = start({ image: NGINX });
    await first.container.rest();
    const second = start({ image: NGINX });
    for (let i = 0; i < 5; i++) {
      await second.container.rest();
      clock.advance(500);
    }
    expect(await second.container.exited).toBe(1);
    const tries = second.error.text.match(
      /^nginx: \[emerg\] bind\(\) to (?:0\.0\.0\.0|\[::\]):80 failed \(98: Address already in use\)$/gm,
    );
    expect(tries).toHaveLength(10);
    expect(second.error.text).toMatch(/\nnginx: \[emerg\] still could not bind\(\)\n$/);
  });
  it("nginx starts when the port becomes free in time", async () => {
    const { start, clock, get } = cluster();
    const first = start({ image: HTTPD });
    await first.container.rest();
    const second = start({ image: NGINX });
    await second.container.rest();
    first.container.signal("TERM");
    await first.container.exited;
    clock.advance(500);
    await second.container.rest();
    expect((await get("/")).headers.server).toBe("nginx/1.27.5");
  });
});

describe("commands that the image does not have", () => {
  const places = [{ mountPath: "/scripts" }];
  it.each<[ProgramActivity, string, string[]]>([
    ["acts", NGINX, ["ngnix"]],
    ["acts", NGINX, ["/usr/sbin/ngnix", "-g", "daemon off;"]],
    ["acts", NGINX, ["ps"]],
    ["acts", "docker.io/library/alpine:3.20", ["/nope"]],
    ["acts", "docker.io/library/alpine:3.20", ["apt-get", "update"]],
    ["acts", "docker.io/library/nginx:1.27-alpine", ["bash", "-c", "ruby"]],
    ["acts", NGINX, ["/scripts/serve"]],
    // the real image has these
    ["none", NGINX, ["perl", "-e", "1"]],
    ["none", "docker.io/library/postgres:17", ["/usr/lib/postgresql/17/bin/pg_dump"]],
    ["none", "example.com/shop:2", ["shpo"]],
    ["none", "docker.io/library/python:3.13", ["gunicorn"]],
  ])("%s: %s %j", (nature, image, command) => {
    const { containers, start } = cluster();
    expect(containers.classifyCommand(image, command, undefined, { places })).toBe(nature);
    const run = () => start({ image, command, mounts: [written("/scripts/readme", "")] }).container;
    if (nature === "acts") expect(run).toThrow("No such file or directory");
    else run().kill();
  });
  it.each([
    [HTTPD, "/usr/local/apache2/bin/httpd"],
    ["docker.io/library/postgres:17", "/usr/lib/postgresql/17/bin/postgres"],
  ])("%s can have %s, although mockube's program is in another folder", async (image, program) => {
    const { container, out } = cluster().start({ image, command: [program] });
    await container.rest();
    expect(out.text).toContain(`mockube simulates this container: ${program}\n`);
    container.kill();
  });
});

describe("nginx's configuration", () => {
  const EVENTS = "events {}\n";
  it.each([
    [`${EVENTS}http { serverr { } }`, 'unknown directive "serverr" in /etc/nginx/nginx.conf:2'],
    ["server { listen 80; }", '"server" directive is not allowed here in /etc/nginx/nginx.conf:1'],
    [
      `${EVENTS}http {\n  server { location / { listen 80; } }\n}`,
      '"listen" directive is not allowed here in /etc/nginx/nginx.conf:3',
    ],
    [
      `${EVENTS}http { server { listen; } }`,
      'invalid number of arguments in "listen" directive in /etc/nginx/nginx.conf:2',
    ],
    [
      `${EVENTS}http { gzip yes; }`,
      'invalid value "yes" in "gzip" directive, it must be "on" or "off" in /etc/nginx/nginx.conf:2',
    ],
    [`${EVENTS}http;`, 'directive "http" has no opening "{" in /etc/nginx/nginx.conf:2'],
    [`${EVENTS}http { sendfile on { } }`, 'directive "sendfile" is not terminated by ";" in /etc/nginx/nginx.conf:2'],
    ["http { server { listen 80; } }", 'no "events" section in configuration'],
  ])("%j: %s", async (text, message) => {
    const { container, error } = cluster().start({
      image: NGINX,
      command: ["nginx", "-t"],
      mounts: [written("/etc/nginx/nginx.conf", text)],
    });
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(`nginx: [emerg] ${message}\n`);
  });
  it.each([
    `${EVENTS}http { map $host $name { hostnames; default 0; example.com 1; } types { text/html html; } upstream a { server b:80 backup; keepalive 8; } }`,
    `${EVENTS}http { server { if ($scheme = http) { return 301 https://$host; } location / { if ($arg_x) { add_header X-Y z always; } limit_except GET { deny all; } } } }`,
    `load_module modules/ngx_http_js_module.so;\n${EVENTS}http { js_import main from a.js; }`,
    `${EVENTS}stream { server { listen 53 udp; proxy_pass 127.0.0.1:53; } }`,
    `user nginx; pid /tmp/pid; ${EVENTS}http { client_body_temp_path /tmp/a 1 2; proxy_temp_path /tmp/b; }`,
  ])("takes %j", async (text) => {
    const mounts = [written("/etc/nginx/nginx.conf", text.replace("b:80", "127.0.0.1:80"))];
    const { container, error } = cluster().start({ image: NGINX, command: ["nginx", "-t"], mounts });
    expect([await container.exited, error.text]).toEqual([0, expect.stringContaining("test is successful\n")]);
  });
});
