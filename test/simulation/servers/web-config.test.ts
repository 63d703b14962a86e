import { describe, expect, it } from "vitest";
import { runSimulated } from "../../../scripts/nginx-compare/simulated.js";
import { withRefusalNote } from "../../../simulation/servers/web/refusal.js";
import { cluster, execute } from "../containers.js";

const SITE = "/etc/nginx/conf.d/default.conf";
const MAIN = "/etc/nginx/nginx.conf";
const site = (directives: string) => ({ [SITE]: `server { ${directives} }` });

async function startNginx(files: Record<string, string>, tag = "1.27") {
  const [step] = await runSimulated(`nginx:${tag}`, { files, requests: [] });
  return step;
}

describe("nginx at startup", () => {
  it.each([
    [site("return 200 $GREETING;"), 'unknown "greeting" variable'],
    [site("location / {} location / {}"), `duplicate location "/" in ${SITE}:1`],
    [site("root /a; root /b;"), `"root" directive is duplicate in ${SITE}:1`],
    [site("location ~ a { proxy_pass http://127.0.0.1/b; }"), '"proxy_pass" cannot have URI part'],
    [site("listen 80\nroot /a;"), `invalid parameter "root" in ${SITE}:2`],
    [site("access_log /none/a;"), 'open() "/none/a" failed (2: No such file or directory)'],
    [site(`return 200 "${"a".repeat(5000)}";`), "too long parameter"],
    [{ [SITE]: "proxy_cache_path /none/a keys_zone=a:1m;" }, 'mkdir() "/none/a" failed'],
    [site("deny everyone;"), 'invalid parameter "everyone"'],
    [{ [MAIN]: "daemon off; events {}" }, '"daemon" directive is duplicate'],
    [{ [MAIN]: "user 101; events {}" }, 'getpwnam("101") failed'],
  ])("exits on mistake %#", async (files, message) => {
    expect((await startNginx(files)).result).toContain(`exited: ${message}`);
  });

  it.each([
    ["http2 on;", "1.24", false],
    ["http2 on;", "1.25", true],
    ["max_headers 9;", "1.29.4", false],
    ["max_headers 9;", "1.29", true],
    ["max_headers 9;", "latest", true],
    ["ssl off;", "latest", false],
    ["ssl off;", "bullseye", true],
    ["from_the_future on;", "1.40", true],
  ])("judges %s by the versions that the tag %s can have", async (directive, tag, starts) => {
    expect((await startNginx(site(directive), tag)).result).toContain(starts ? "started" : "unknown directive");
  });

  it.each([
    [
      ["/etc/nginx/templates/a.conf.template (entry point)", "return ($own)"],
      { ...site("return 200 $own;"), "/etc/nginx/templates/a.conf.template": "" },
    ],
    [
      ["/docker-entrypoint.d/40-port.sh (entry point)", "listen (validity unknown)"],
      { ...site("listen $PORT;"), "/docker-entrypoint.d/40-port.sh": "" },
    ],
    [["include", "return ($own)"], site("include /a/*/b.conf; return 200 $own;")],
    [["location (pattern)"], site("location ~ (?i)a++ { }")],
    [["listen (proxy_protocol)"], site("listen 80 proxy_protocol;")],
    [["listen (ipv6only)"], site("listen [::]:80;")],
    [["fastcgi_pass"], site("location / { include fastcgi_params; fastcgi_pass 127.0.0.1:9000; }")],
  ])("starts, and says that it refuses the requests of %s", async (names, files) => {
    expect(await startNginx(files)).toEqual({ result: "started", ignored: [names.map(withRefusalNote).join(", ")] });
  });

  it.each(["nginx", "nginx -s reload"])("fails `%s` on a mistake, and keeps serving", async (command) => {
    const { start, get } = cluster();
    const { container } = start({ image: "docker.io/library/nginx:1.27" });
    await container.whenIdle();
    const { code, error } = await execute(container, ["sh", "-c", `echo 'sendfile on;' > ${SITE}; ${command}`]);
    expect([code, error, (await get("/")).status]).toEqual([1, expect.stringContaining("is duplicate"), 200]);
    container.kill();
  });
});

describe("httpd with a document root that no Directory section opens", () => {
  it.each([
    ["", 403],
    ["Include conf/extra/own.conf", 501],
    ["<Location />\nRequire all granted\n</Location>", 200],
  ])("denies access unless other lines grant it, or might: %j", async (lines, status) => {
    const { start, get } = cluster();
    const script = `echo a > /tmp/a; echo 'DocumentRoot /tmp\n${lines}' >> conf/httpd.conf; httpd-foreground`;
    const { container } = start({ image: "docker.io/library/httpd:2.4", command: ["sh", "-c", script] });
    await container.whenIdle();
    expect((await get("/a")).status).toBe(status);
    container.kill();
  });
});
