import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { advance, apply, canFollowAdvice, remove, shell } from "./advice/follow.js";
import { manifest, pod, problems, script, service, start, statefulSet } from "./support.js";

const HEADLESS = service({}, { clusterIP: "None" });
const annotated = <T extends { metadata: object }>(object: T, annotations: object): T => ({
  ...object,
  metadata: { ...object.metadata, annotations },
});

describe("a Helm release", () => {
  const encode = (description: string): string =>
    gzipSync(JSON.stringify({ info: { description } })).toString("base64");
  const revision = (version: number, status: string, release = encode("done"), kind = "Secret") => ({
    ...manifest("v1", kind, "", { [kind === "Secret" ? "stringData" : "data"]: { release } }),
    metadata: { name: `shop.v${version}`, labels: { owner: "helm", name: "shop", version: `${version}`, status } },
  });

  it.each(["Secret", "ConfigMap"])("is an error while its latest revision in a %s has failed", async (kind) => {
    const cluster = await start();
    const login = manifest("v1", "Secret", "login", { stringData: { key: "hunter-two" } });
    await cluster.apply([
      annotated(login, { "meta.helm.sh/release-name": "shop" }),
      revision(9, "deployed", undefined, kind),
      revision(10, "failed", encode(`cannot patch\nhunter-two ${btoa("hunter-two")}`), kind),
    ]);
    const message = "revision 10 of Helm release shop has failed: cannot patch *** ***";
    expect(await problems(cluster)).toMatchObject([
      { severity: "error", code: "HelmReleaseFailed", message: `${message}\nthe last successful revision is 9` },
    ]);
    expect((await cluster.why(`${kind}/shop.v10`)).text).toContain(message);
    await cluster.apply(revision(11, "deployed", undefined, kind));
    expect(await problems(cluster)).toEqual([]);
  });

  it("leads with the resource that Helm waited for", async () => {
    const cluster = await start();
    const description =
      'Upgrade "shop" failed: resource StatefulSet/default/shop-db not ready. status: InProgress, message: Ready: 0/1 context deadline exceeded';
    await cluster.apply(revision(1, "failed", encode(description)));
    const [{ message }] = await problems(cluster);
    expect(message.split("\n")).toEqual([
      expect.stringMatching(/StatefulSet\/default\/shop-db not ready$/),
      "status: InProgress, message: Ready: 0/1 context deadline exceeded",
    ]);
  });

  it.each([
    ["damaged", () => "?"],
    ["huge", () => encode("x".repeat(20_000_000))],
  ])("has an unknown cause if its record is %s", async (_title, record) => {
    const cluster = await start();
    await cluster.apply(revision(1, "failed", record()));
    expect(await problems(cluster)).toMatchObject([{ message: expect.stringContaining("the cause is unknown") }]);
  });

  it("warns about a test that only a placeholder answered, also after the test was deleted", async () => {
    const cluster = await start({ dnsPort: 0 });
    await cluster.apply([{ ...pod("shop"), metadata: { name: "shop", labels: { app: "shop" } } }, service()]);
    await cluster.wait("pod/shop", "ready");
    const client = (name: string) => pod(name, script("wget -qO- shop"), { restartPolicy: "Never" });
    await cluster.apply([client("plain"), annotated(client("test"), { "helm.sh/hook": "test" })]);
    await cluster.wait("pod/test", ({ status }) => status?.phase === "Succeeded");
    const message = expect.stringContaining("a placeholder answered it on port 80");
    const expected = [
      { code: "HelmTestNotRun", object: { name: "test" }, message },
      { code: "Assumed", severity: "note", object: { name: "plain" }, message },
      { object: { name: "shop" } },
    ];
    expect((await cluster.check()).findings).toMatchObject(expected);
    await cluster.delete("pod/test");
    expect((await cluster.check()).findings).toMatchObject(expected);
  });
});

describe("a database whose pod was replaced", () => {
  const secret = (password: string) => manifest("v1", "Secret", "login", { stringData: { password } });
  const database = (image: string, variable: string, container: object = {}, spec?: object) =>
    statefulSet(
      {
        image,
        env: [{ name: variable, valueFrom: { secretKeyRef: { name: "login", key: "password" } } }],
        volumeMounts: [
          { name: "data", mountPath: image.startsWith("p") ? "/var/lib/postgresql/data" : "/var/lib/mysql" },
        ],
        readinessProbe: { tcpSocket: { port: image.startsWith("p") ? 5432 : 3306 }, periodSeconds: 1 },
        ...container,
      },
      spec,
    );
  async function replacePod(cluster: Cluster, ...changes: ReturnType<typeof manifest>[]): Promise<void> {
    await cluster.check();
    for (const change of changes) await cluster.apply(change);
    await cluster.delete("pod/shop-0");
    await cluster.time?.advance(40_000);
  }

  it.each([
    ["postgres:17", "POSTGRES_PASSWORD", `psql -U postgres -c "ALTER USER postgres PASSWORD 'second-one'"`],
    ...[
      ["mysql:8.4", "MYSQL_ROOT_PASSWORD"],
      ["mariadb:10.11", "MARIADB_ROOT_PASSWORD"],
    ].map((row) => [
      ...row,
      `mysql -pfirst-one -e "ALTER USER root@'%' IDENTIFIED BY 'second-one'; ALTER USER root@localhost IDENTIFIED BY 'second-one'"`,
    ]),
  ])("reports that %s has kept its first password, until the account is changed", async (image, variable, alter) => {
    const cluster = await start();
    await cluster.apply([secret("first-one"), HEADLESS, database(image, variable)]);
    await replacePod(cluster);
    expect(await problems(cluster)).toEqual([]);
    await replacePod(cluster, secret("second-one"));
    const found = await problems(cluster);
    expect(found).toMatchObject([{ code: "StaleSecret", message: expect.stringContaining("claim data-shop-0") }]);
    expect(JSON.stringify(found)).not.toMatch(/(first|second)-one/);
    const fork = await cluster.fork();
    expect(await problems(fork, "within=20s&minUptime=2s")).toEqual(found);

    await cluster.exec("pod/shop-0", ["sh", "-c", alter]);
    expect(await problems(cluster)).toEqual([]);
    await replacePod(cluster);
    expect(await problems(cluster)).toEqual([]);
  });

  const probedWith = (text: string) =>
    database("mysql:8.4", "MYSQL_ROOT_PASSWORD", { readinessProbe: { exec: { command: ["sh", "-c", text] } } });

  it("blames the password for a kill by a liveness probe, without repeating it in a warning", async () => {
    const cluster = await start();
    const livenessProbe = { exec: { command: ["sh", "-c", "mysqladmin status -p$MYSQL_ROOT_PASSWORD"] } };
    await cluster.apply([
      secret("first-one"),
      HEADLESS,
      database("mysql:8.4", "MYSQL_ROOT_PASSWORD", { livenessProbe }),
    ]);
    await replacePod(cluster, secret("second-one"));
    await cluster.time?.advance(60_000);
    const found = await problems(cluster, "within=0");
    expect(found[0].message).toMatch(/keeps the password from its first start\n.*livenessProbe/s);
    expect(found.map(({ code }) => code)).not.toContain("StaleSecret");
  });

  it("does not blame the password for a probe that fails for another reason", async () => {
    const cluster = await start();
    await cluster.apply([secret("first-one"), HEADLESS, probedWith("test -f /ready")]);
    await replacePod(cluster, secret("second-one"));
    expect(await problems(cluster, "within=0")).toMatchObject([
      { code: "NotReady", message: expect.not.stringContaining("password") },
      { code: "StaleSecret" },
    ]);
  });

  it("still reports an init script that was skipped", async () => {
    const cluster = await start();
    const volumeMounts = [
      { name: "data", mountPath: "/var/lib/postgresql/data" },
      { name: "init", mountPath: "/docker-entrypoint-initdb.d" },
    ];
    await cluster.apply([
      secret("first-one"),
      HEADLESS,
      manifest("v1", "ConfigMap", "init", { data: { "a.sql": "CREATE EXTENSION postgis;" } }),
      database(
        "postgres:17",
        "POSTGRES_PASSWORD",
        { volumeMounts },
        { volumes: [{ name: "init", configMap: { name: "init" } }] },
      ),
    ]);
    await replacePod(cluster);
    expect((await cluster.check()).text).toMatch(/^note: statefulset\/shop: \S+a\.sql .* was not really run/);
  });
});

describe("a change of an immutable field", () => {
  it.runIf(canFollowAdvice)("gives the pods of a StatefulSet another serviceName", async () => {
    const cluster = await start();
    const set = statefulSet({ image: "nginx" });
    const namespace = { namespace: "store" };
    await cluster.apply(manifest("v1", "Namespace", "store"));
    await cluster.apply([set, { ...HEADLESS, metadata: { name: "peers" } }], namespace);
    const [{ code, message, fix }] = await problems(cluster);
    expect([code, message]).toEqual(["NoPodDNSNames", expect.stringContaining("select the pods: peers")]);
    const renamed = { ...set, spec: { ...Reflect.get(set, "spec"), serviceName: "peers" } };
    const steps = [shell("kubectl delete sts/shop -n store --cascade=orphan"), apply(renamed), remove("pod/shop-0")];
    for (const step of steps.flatMap((step) => [step, advance(40)])) await step(cluster, fix);
    expect(await problems(cluster)).toEqual([]);
    expect((await cluster.get("pod/shop-0", namespace)).spec.subdomain).toBe("peers");
  });
});

it("does not count ignored settings as skipped commands", async () => {
  const cluster = await start();
  const initContainers = [{ name: "setup", image: "example.com/setup:1" }];
  await cluster.apply(pod("db", { image: "mongo:7", args: ["--notablescan"] }, { initContainers }));
  await cluster.wait("pod/db", "ready");
  await cluster.exec("pod/db", ["true"]);
  expect((await cluster.check()).text).toMatch(
    /container setup .* not really run.*\n.* ignored .*--notablescan \[NotRun\]\n/,
  );
});
