/** Servers that cannot start: how they are classified in advance, and what they log. */
import { describe, expect, it } from "vitest";
import { toReference } from "../../../api/machinery/image-reference.js";
import type { ContainerConfig, Mount } from "../../../containers/contract/index.js";
import { cluster } from "../containers.js";
import { type StartTime, startTimeOf } from "../start-time.js";

const NGINX = "docker.io/library/nginx:1.27";
const UNPRIVILEGED = "docker.io/nginxinc/nginx-unprivileged:1.27";
const HTTPD = "docker.io/library/httpd:2.4";
const TAKEN = /Address (?:already )?in use/;

const written = (path: string, content: string): Mount => ({
  path: path.slice(0, path.lastIndexOf("/")),
  source: { kind: "files", files: () => [{ path: path.slice(path.lastIndexOf("/") + 1), content, mode: 0o644 }] },
});

describe("servers without write access", () => {
  const { containers } = cluster();
  const natureOf = (
    image: string,
    uid: number | undefined,
    isRootReadOnly: boolean,
    open: readonly string[],
  ): StartTime =>
    startTimeOf(
      containers.classifyCommand(toReference(image), undefined, undefined, {
        writeRestriction: { uid, isRootReadOnly, writablePaths: open },
      }),
    );
  it.each<[string, StartTime, string, number | undefined, boolean, string[]]>([
    ["starts nginx eagerly as a non-root user", "acts", NGINX, 1000, false, []],
    ["starts nginx eagerly as the nginx user", "acts", NGINX, 101, false, []],
    ["defers nginx as root", "waits", NGINX, 0, false, []],
    ["starts nginx eagerly on a read-only root", "acts", NGINX, undefined, true, []],
    ["starts nginx eagerly if only its cache is writable", "acts", NGINX, undefined, true, ["/var/cache/nginx"]],
    ["defers nginx with a writable cache and /run", "waits", NGINX, undefined, true, ["/var/cache/nginx", "/run"]],
    // a link to /run
    ["defers nginx with a writable cache and /var/run", "waits", NGINX, 101, true, ["/var/cache/nginx", "/var/run"]],
    // the new volume has no nginx directory
    [
      "starts nginx eagerly if a volume hides its cache directory",
      "acts",
      NGINX,
      101,
      true,
      ["/var/cache", "/var/run"],
    ],
    ["defers nginx-unprivileged as a non-root user", "waits", UNPRIVILEGED, 1000, false, []],
    ["starts nginx-unprivileged eagerly on a read-only root", "acts", UNPRIVILEGED, undefined, true, []],
    ["defers nginx-unprivileged with a writable /tmp", "waits", UNPRIVILEGED, undefined, true, ["/tmp"]],
    ["starts httpd eagerly as a non-root user", "acts", HTTPD, 1000, false, []],
    ["starts httpd eagerly on a read-only root", "acts", HTTPD, undefined, true, []],
    ["defers httpd with a writable logs directory", "waits", HTTPD, undefined, true, ["/usr/local/apache2/logs"]],
    ["starts redis eagerly if it cannot save its data", "acts", "docker.io/library/redis:7", 1000, true, []],
  ])("%s", (_name, nature, image, uid, isRootReadOnly, open) =>
    expect(natureOf(image, uid, isRootReadOnly, open)).toBe(nature),
  );

  it.each<[string, string, Pick<ContainerConfig, "uid" | "isRootReadOnly">, string]>([
    [
      "nginx as a non-root user",
      NGINX,
      { uid: 1000 },
      'nginx: [warn] the "user" directive makes sense only if the master process runs with super-user privileges, ignored in',
    ],
    [
      "nginx-unprivileged on a read-only root",
      UNPRIVILEGED,
      { isRootReadOnly: true },
      'nginx: [emerg] mkdir() "/tmp/client_temp" failed (30: Read-only file system)\n',
    ],
    [
      "httpd as a non-root user",
      HTTPD,
      { uid: 1000 },
      "(13)Permission denied: AH00100: httpd: could not log pid to file /usr/local/apache2/logs/httpd.pid\n",
    ],
    [
      "httpd on a read-only root",
      HTTPD,
      { isRootReadOnly: true },
      "(30)Read-only file system: AH00099: could not create /usr/local/apache2/logs/httpd.pid.",
    ],
  ])("exits with the real error for %s", async (_name, image, settings, text) => {
    const { container, error } = cluster().start({ image, ...settings });
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(text);
  });
  it("runs nginx-unprivileged as a non-root user", async () => {
    const { start, get } = cluster();
    const { container } = start({ image: UNPRIVILEGED, uid: 1000 });
    await container.whenIdle();
    expect((await get("/", 8080)).status).toBe(200);
  });
});

describe("a port conflict within a pod", () => {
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
  ])("makes %s exit with its bind error", async (image, text) => {
    const { start } = cluster();
    const env = { POSTGRES_PASSWORD: "x", MYSQL_ROOT_PASSWORD: "x" };
    const first = start({ image, env });
    await first.container.whenIdle();
    const second = start({ image, env });
    expect(await second.container.exited).toBe(1);
    expect(second.error.text).toContain(text);
    expect(first.error.text).not.toMatch(TAKEN);
  });
  it("makes nginx exit after five attempts", async () => {
    const { start, clock } = cluster();
    const first = start({ image: NGINX });
    await first.container.whenIdle();
    const second = start({ image: NGINX });
    for (let i = 0; i < 5; i++) {
      await second.container.whenIdle();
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
    await first.container.whenIdle();
    const second = start({ image: NGINX });
    await second.container.whenIdle();
    first.container.signal("TERM");
    await first.container.exited;
    clock.advance(500);
    await second.container.whenIdle();
    expect((await get("/")).headers.server).toBe("nginx/1.27.5");
  });
});

describe("commands that the image does not have", () => {
  const places = [{ mountPath: "/scripts" }];
  it.each<[string, StartTime, string, string[]]>([
    ["fails for a misspelt command", "acts", NGINX, ["ngnix"]],
    ["fails for a misspelt path", "acts", NGINX, ["/usr/sbin/ngnix", "-g", "daemon off;"]],
    ["fails for ps in nginx", "acts", NGINX, ["ps"]],
    ["fails for a missing path in alpine", "acts", "docker.io/library/alpine:3.20", ["/nope"]],
    ["fails for apt-get in alpine", "acts", "docker.io/library/alpine:3.20", ["apt-get", "update"]],
    ["fails for bash in nginx:alpine", "acts", "docker.io/library/nginx:1.27-alpine", ["bash", "-c", "ruby"]],
    ["fails for a script that its volume lacks", "acts", NGINX, ["/scripts/serve"]],
    ["fails for a shell in httpd's own folder", "acts", HTTPD, ["/usr/local/apache2/bin/sh"]],
    [
      "fails for ls in postgres's own folder",
      "acts",
      "docker.io/library/postgres:17",
      ["/usr/lib/postgresql/17/bin/ls"],
    ],
    // the real image has these
    ["simulates perl in nginx", "none", NGINX, ["perl", "-e", "1"]],
    ["simulates pg_dump in postgres", "none", "docker.io/library/postgres:17", ["/usr/lib/postgresql/17/bin/pg_dump"]],
    ["simulates any command in an unknown image", "none", "example.com/shop:2", ["shpo"]],
    ["simulates gunicorn in python", "none", "docker.io/library/python:3.13", ["gunicorn"]],
  ])("%s", (_name, nature, image, command) => {
    const { containers, start } = cluster();
    expect(
      startTimeOf(containers.classifyCommand(toReference(image), command, undefined, { volumeMounts: places })),
    ).toBe(nature);
    const run = () => start({ image, command, mounts: [written("/scripts/readme", "")] }).container;
    if (nature === "acts") expect(run).toThrow("No such file or directory");
    else run().kill();
  });
  it.each([
    [HTTPD, "/usr/local/apache2/bin/apachectl"],
    ["docker.io/library/postgres:17", "/usr/lib/postgresql/17/bin/pg_ctl"],
  ])("accepts in %s the real image's path %s", async (image, program) => {
    const { container, out } = cluster().start({ image, command: [program] });
    await container.whenIdle();
    expect(out.text).toContain(`mockube simulates this container: ${program}\n`);
    container.kill();
  });
});

describe("nginx's configuration", () => {
  const EVENTS = "events {}\n";
  it.each([
    ["an unknown directive", `${EVENTS}http { serverr { } }`, 'unknown directive "serverr" in /etc/nginx/nginx.conf:2'],
    [
      "a top-level server block",
      "server { listen 80; }",
      '"server" directive is not allowed here in /etc/nginx/nginx.conf:1',
    ],
    [
      "listen inside a location",
      `${EVENTS}http {\n  server { location / { listen 80; } }\n}`,
      '"listen" directive is not allowed here in /etc/nginx/nginx.conf:3',
    ],
    [
      "a missing argument",
      `${EVENTS}http { server { listen; } }`,
      'invalid number of arguments in "listen" directive in /etc/nginx/nginx.conf:2',
    ],
    [
      "an invalid on/off value",
      `${EVENTS}http { gzip yes; }`,
      'invalid value "yes" in "gzip" directive, it must be "on" or "off" in /etc/nginx/nginx.conf:2',
    ],
    [
      "a block directive without a block",
      `${EVENTS}http;`,
      'directive "http" has no opening "{" in /etc/nginx/nginx.conf:2',
    ],
    [
      "a simple directive with a block",
      `${EVENTS}http { sendfile on { } }`,
      'directive "sendfile" is not terminated by ";" in /etc/nginx/nginx.conf:2',
    ],
    ["a missing events section", "http { server { listen 80; } }", 'no "events" section in configuration'],
  ])("rejects %s", async (_name, text, message) => {
    const { container, error } = cluster().start({
      image: NGINX,
      command: ["nginx", "-t"],
      mounts: [written("/etc/nginx/nginx.conf", text)],
    });
    expect(await container.exited).toBe(1);
    expect(error.text).toContain(`nginx: [emerg] ${message}\n`);
  });
  it.each([
    [
      "map, types and upstream",
      `${EVENTS}http { map $host $name { hostnames; default 0; example.com 1; } types { text/html html; } upstream a { server 127.0.0.1:81; server b:80 backup; keepalive 8; } }`,
    ],
    [
      "if and limit_except",
      `${EVENTS}http { server { if ($scheme = http) { return 301 https://$host; } location / { if ($arg_x) { add_header X-Y z always; } limit_except GET { deny all; } } } }`,
    ],
    [
      "directives of a loaded module",
      `load_module modules/ngx_http_js_module.so;\n${EVENTS}http { js_import main from a.js; }`,
    ],
    ["a stream block", `${EVENTS}stream { server { listen 53 udp; proxy_pass 127.0.0.1:53; } }`],
    [
      "user, pid and temp paths",
      `user nginx; pid /tmp/pid; ${EVENTS}http { client_body_temp_path /tmp/a 1 2; proxy_temp_path /tmp/b; }`,
    ],
  ])("accepts %s", async (_name, text) => {
    const mounts = [written("/etc/nginx/nginx.conf", text.replace("b:80", "127.0.0.1:80"))];
    const { container, error } = cluster().start({ image: NGINX, command: ["nginx", "-t"], mounts });
    expect([await container.exited, error.text]).toEqual([0, expect.stringContaining("test is successful\n")]);
  });
});
