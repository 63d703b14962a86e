import { describe, expect, it } from "vitest";
import { withRefusalNote } from "../../simulation/servers/web/refusal.js";
import { runContainer, sh } from "./simulated-node.js";

const env = ["MYSQL_ROOT_PASSWORD", "POSTGRES_PASSWORD"].map((name) => ({ name, value: "secret" }));
const tcp = (port: number) => ({ tcpSocket: { port } });
const NGINX = 'exec /docker-entrypoint.sh nginx -g "daemon off;"';
const TEMPLATE = "/etc/nginx/templates/a.conf.template";
const withFile = (path: string, text: string, then: string) => ({
  command: sh(`mkdir -p $(dirname ${path}); printf '${text}\\n' > ${path}; ${then}`),
});
const pgConfig = (text: string) =>
  withFile("/tmp/pg.conf", text, "exec docker-entrypoint.sh postgres -c config_file=/tmp/pg.conf");
const REDIS_STDIN = { command: sh("echo port 6380 | redis-server -") };

describe("a probe of a closed port", () => {
  it.each<[string, string | undefined, number, object]>([
    ["nginx", withRefusalNote(`${TEMPLATE} (entry point)`), 8080, withFile(TEMPLATE, "", NGINX)],
    ["nginx", withRefusalNote("include"), 8080, { args: ["nginx", "-g", "daemon off; include /a.conf;"] }],
    ["httpd", withRefusalNote("-c"), 8080, { args: ["httpd-foreground", "-c", "Listen 8080"] }],
    ["redis", "standard input", 6380, REDIS_STDIN],
    ["mongo", "--configsvr", 27019, { args: ["--configsvr"] }],
    ["mongo", "--configExpand", 27000, { args: ["--configExpand", "rest"] }],
    ["mariadb:11.4", "extra_port", 3307, { args: ["--extra-port=3307"] }],
    ["postgres", "include", 5433, pgConfig("include \\047/usr/share/more\\047")],
    ["mysql:8.4", undefined, 33060, { args: ["--server-id=2"] }],
    ["registry.k8s.io/echoserver:1.10", undefined, 8443, {}],
  ])("is unknown for %s (ignored: %s) on port %d", async (image, ignored, port, fields) => {
    const node = await runContainer({ image, env, ...fields, readinessProbe: tcp(port) });
    await node.pass(15);
    expect([node.status().ready, node.skipped()]).toEqual([
      true,
      [...(ignored ? [{ source: "settings", missing: ignored }] : []), { source: "readinessProbe" }],
    ]);
  });

  it.each<[string, string | undefined, number, object]>([
    ["nginx", undefined, 8080, {}],
    ["nginx", "gzip", 8080, withFile("/etc/nginx/conf.d/a.conf", "gzip on;", NGINX)],
    ["redis", "io-threads", 6380, { args: ["--io-threads", "2"] }],
    ["mongo", "--configsvr", 27018, { args: ["--configsvr"] }],
    ["mongo", "--configsvr", 27019, { args: ["--configsvr", "--port", "27017"] }],
    ["mysql:8.4", "sync_binlog", 3307, { args: ["--sync-binlog=9"] }],
    ["mysql:5.7", undefined, 33060, {}],
    ["postgres", "work_mem", 5433, pgConfig("work_mem = 8MB")],
  ])("fails for %s (ignored: %s) on port %d, which nothing could open", async (image, ignored, port, fields) => {
    const node = await runContainer({ image, env, ...fields, readinessProbe: tcp(port) });
    await node.pass(15);
    expect([node.status().ready, node.status().restartCount, node.skipped()]).toEqual([
      false,
      0,
      ignored ? [{ source: "settings", missing: ignored }] : [],
    ]);
  });

  it.each<[string, string, boolean, object]>([
    ["nginx", "/srv/conference", false, {}],
    ["nginx", "/etc/shop", false, {}],
    ["nginx", "/etc/nginx/templates", true, {}],
    ["nginx", "/sites", true, withFile("/etc/nginx/conf.d/a.conf", "include /sites/*.conf;", NGINX)],
    ["nginx", "/out", true, { command: sh(`cp /out/a.conf /etc/nginx/conf.d; ${NGINX}`) }],
    ["httpd", "/usr/local/apache2/conf", true, {}],
    ["redis", "/out", true, withFile("/out/r.conf", "", "ln -s /out/r.conf /tmp/r.conf; redis-server /tmp/r.conf")],
    ["redis", "/etc/redis", false, {}],
    ["mysql:8.4", "/etc/mysql/conf.d", true, {}],
    ["mysql:8.4", "/var/lib/mysql", false, {}],
  ])(
    "depends on whether %s reads %s, which a skipped step can write: %s",
    async (image, mountPath, isReady, fields) => {
      const volumeMounts = [{ name: "v", mountPath }];
      const node = await runContainer(
        { image, env, ...fields, volumeMounts, readinessProbe: tcp(8080) },
        {
          initContainers: [{ name: "fetch", image: "example.com/fetch:1", volumeMounts }],
          volumes: [{ name: "v", emptyDir: {} }],
        },
      );
      await node.pass(15);
      expect([node.status().ready, node.status().restartCount]).toEqual([isReady, 0]);
    },
  );

  it("is unknown for a command too", async () => {
    const readinessProbe = { exec: { command: ["redis-cli", "-p", "6380", "ping"] } };
    const node = await runContainer({ image: "redis", ...REDIS_STDIN, readinessProbe });
    await node.pass(15);
    expect(node.status().ready).toBe(true);
    expect(node.skipped()).toContainEqual({ source: "readinessProbe", missing: "the request to port 6380" });
  });

  it("fails in strict mode, which still records what was ignored", async () => {
    const node = await runContainer(
      { image: "redis", ...REDIS_STDIN, readinessProbe: tcp(6380) },
      {},
      { strict: true },
    );
    await node.pass(15);
    expect([node.status().ready, node.skipped()]).toEqual([false, [{ source: "settings", missing: "standard input" }]]);
  });

  it("is still unknown after a restart of mockube, and recorded once", async () => {
    const node = await runContainer({ image: "redis", ...REDIS_STDIN, readinessProbe: tcp(6380) });
    await node.pass(15);
    await node.restart();
    await node.pass(60);
    expect([node.status().ready, node.skipped().length]).toEqual([true, 2]);
  });
});

describe("a server that could be deferred", () => {
  it("reports the templates that nginx ignores without a client", async () => {
    const downwardAPI = { items: [{ path: "a", fieldRef: { fieldPath: "metadata.name" } }] };
    const variables = [{ name: "NGINX_ENVSUBST_TEMPLATE_DIR", value: "/templates" }];
    const node = await runContainer(
      { image: "nginx", env: variables, volumeMounts: [{ name: "v", mountPath: "/templates" }] },
      { volumes: [{ name: "v", downwardAPI }] },
    );
    expect(node.skipped()).toEqual([{ source: "settings", missing: withRefusalNote("/templates/a (entry point)") }]);
  });
});

describe("nginx's workers", () => {
  it.each([
    ["chmod 644 index.html", undefined],
    ["chmod 600 index.html", 'open() "/usr/share/nginx/html/index.html" failed (13: Permission denied)'],
    ["chmod 750 .", '"/usr/share/nginx/html/index.html" is forbidden (13: Permission denied)'],
    ["chmod 600 index.html; chown nginx index.html", undefined],
    ["chmod 640 index.html; chgrp nginx index.html", undefined],
    ["chmod 600 index.html; sed -i 's/^user .*/user root;/' /etc/nginx/nginx.conf", undefined],
  ])("read a page as their own user after %s", async (change, error) => {
    const command = sh(`cd /usr/share/nginx/html; ${change}; ${NGINX}`);
    const node = await runContainer({ image: "nginx", command, readinessProbe: { httpGet: { port: 80 } } });
    await node.pass(15);
    expect(node.status().ready).toBe(error === undefined);
    expect(await node.log()).toContain(error ?? '" 200 ');
  });
});
