/** The cases of a copy's carryover that `generated.test.ts` cannot compare with an origin. */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../../cluster/index.js";
import { LAUNCHER_SETTINGS } from "../../../../cluster/options/launcher-settings.js";
import { issueCertificate } from "../../../support/pki.js";
import { createStateFolder } from "../../faults/machines.js";
import { libraryTarget, must } from "../../parity/target.js";
import { object, pod, script, sh, statusOf, storedPod } from "./support.js";

async function start(objects: readonly object[], options: ClusterOptions = {}) {
  const notices: string[] = [];
  const cluster = await startCluster({ clock: "manual", nodes: 1, onNotice: (text) => notices.push(text), ...options });
  onTestFinished(() => cluster.stop());
  if (objects.length > 0) await cluster.apply(objects);
  await cluster.time.advance(20_000);
  return { cluster, notices };
}

const BOX = pod("app", { image: "busybox:1.36", command: ["sleep", "inf"] });
const color = (COLOR: string) => object("Secret", "color", { stringData: { COLOR } });
const CACHE = [
  color("blue"),
  storedPod("app", { image: "redis:7", envFrom: [{ secretRef: { name: "color" } }] }, "/data"),
];
const MARKER = "only-in-memory";

async function changeCache(cluster: Cluster): Promise<void> {
  await cluster.apply(color("red"));
  await sh(cluster, "app", `echo ${MARKER} > /tmp/file; redis-cli config set masterauth ${MARKER}`);
}
const readCache = (cluster: Cluster) =>
  sh(cluster, "app", "echo $COLOR; cat /tmp/file 2>/dev/null; redis-cli config get masterauth");
const KEPT = `blue ${MARKER} masterauth ${MARKER}`;
const RESET = "red masterauth";

const save = (cluster: Cluster) => must(libraryTarget(cluster), "POST", "/mockube/snapshots?name=saved");
const restore = (cluster: Cluster) => must(libraryTarget(cluster), "POST", "/mockube/snapshots/restore?name=saved");

const findMarker = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => path.join(folder, name))
    .filter((file) => statSync(file).isFile() && readFileSync(file).includes(MARKER));

describe("the disk", () => {
  it("gets nothing from a fork or a stop, so a restart of mockube resets the container", async () => {
    const state = createStateFolder();
    const { cluster } = await start(CACHE, { state });
    await changeCache(cluster);
    await cluster.restore(await cluster.snapshot());
    expect(await readCache(await cluster.fork())).toBe(KEPT);
    await cluster.stop();

    expect(findMarker(state)).toEqual([]);
    expect(await readCache((await start([], { state })).cluster)).toBe(RESET);
  });

  it("gets one private file from a saved snapshot, which a later process restores", async () => {
    const state = createStateFolder();
    const { cluster } = await start(CACHE, { state });
    await changeCache(cluster);
    await save(cluster);
    await cluster.stop();

    const file = path.join(state, "snapshots/saved/containers.bin");
    expect(findMarker(state)).toEqual([file]);
    if (process.platform !== "win32") expect(statSync(file).mode & 0o777).toBe(0o600);
    const { cluster: later } = await start([], { state });
    await restore(later);
    expect(await readCache(later)).toBe(KEPT);
  });

  it("restores a snapshot of 1.10, which has no such file", async () => {
    const state = createStateFolder();
    const { cluster, notices } = await start(CACHE, { state });
    await changeCache(cluster);
    await save(cluster);
    const [file, summary] = ["containers.bin", "snapshot.json"].map((name) =>
      path.join(state, "snapshots/saved", name),
    );

    rmSync(file);
    const { revision, created } = JSON.parse(readFileSync(summary, "utf8"));
    writeFileSync(summary, JSON.stringify({ revision, created }));
    await restore(cluster);
    expect(await readCache(cluster)).toBe(RESET);
    expect(notices).toEqual([]);
  });

  it("gets no such file in a lab, whose copies keep only files", async () => {
    const state = createStateFolder();
    const options = { state, [LAUNCHER_SETTINGS]: { savesExecChanges: true } };
    const { cluster } = await start(CACHE, options);
    await changeCache(cluster);
    await save(cluster);
    await restore(cluster);
    expect(await readCache(cluster)).toBe(`red ${MARKER} masterauth`);
    expect(existsSync(path.join(state, "snapshots/saved/containers.bin"))).toBe(false);
  });

  it("keeps the certificate that nginx has loaded", async () => {
    const { key, cert } = issueCertificate("CN=app");
    const site =
      "server { listen 443 ssl; ssl_certificate conf.d/cert; ssl_certificate_key conf.d/key; return 200 ok; }";
    const config = object("ConfigMap", "app", { data: { key, cert, "default.conf": site } });
    const nginx = storedPod("app", { image: "nginx:1.27" }, "/data", "/etc/nginx/conf.d");
    const { cluster } = await start([config, nginx], { state: createStateFolder() });
    await cluster.apply(object("ConfigMap", "app", { data: { key: "broken", cert: "broken" } }));
    await save(cluster);
    await restore(cluster);
    expect(await sh(cluster, "app", "curl -sk https://localhost")).toBe("ok");
  });
});

describe("a fork", () => {
  it("shares no later change with its origin or with another fork", async () => {
    const { cluster } = await start([BOX]);
    await sh(cluster, "app", "echo one > /tmp/file");
    const [first, second] = [await cluster.fork(), await cluster.fork()];
    await sh(cluster, "app", "echo two >> /tmp/file");
    await sh(first, "app", "echo three >> /tmp/file");
    const read = (copy: Cluster) => sh(copy, "app", "cat /tmp/file");
    expect(await Promise.all([first, second, await cluster.fork()].map(read))).toEqual(["one three", "one", "one two"]);
  });

  it("gets a client's file as the command has since left it", async () => {
    const { cluster } = await start([
      pod("app", script("until [ -f /tmp/a ]; do sleep 1; done; chmod 600 /tmp/a; sleep inf")),
    ]);
    await sh(cluster, "app", "touch /tmp/a");
    await cluster.fork();
    await cluster.time.advance(2000);
    expect(await sh(await cluster.fork(), "app", "stat -c %a /tmp/a")).toBe("600");
  });

  it("gets what a client wrote after a chroot", async () => {
    const { cluster } = await start([BOX]);
    const prepare = "mkdir -p /jail/bin; for name in sh mkdir mv; do ln /bin/$name /jail/bin/; done";
    expect(await sh(cluster, "app", `${prepare}; chroot /jail sh -c 'mkdir /a; echo kept > /a/b; mv /a/b /a/c'`)).toBe(
      "",
    );
    expect(await sh(await cluster.fork(), "app", "grep -r . /jail/a; test ! -e /a || echo misplaced")).toBe(
      "/jail/a/c:kept",
    );
  });

  it("gives a command the file for which it waited before it listened, and then the later page", async () => {
    const text = "until [ -f /tmp/go ]; do sleep 1; done; echo own > /tmp/index.html; exec httpd -f -h /tmp";
    const { cluster, notices } = await start([pod("app", script(text))]);
    await sh(cluster, "app", "touch /tmp/go");
    await cluster.time.advance(2000);
    await sh(cluster, "app", "echo client > /tmp/index.html");
    expect(await sh(await cluster.fork(), "app", "wget -qO- localhost")).toBe("client");
    expect(notices).toEqual([]);
  });

  it("restarts a container whose image the first write changes", async () => {
    const { cluster, notices } = await start(CACHE);
    await changeCache(cluster);
    const fork = await cluster.fork();
    await fork.patch("pod/app", { spec: { containers: [{ name: "main", image: "redis:8" }] } }, { type: "strategic" });
    await fork.time.advance(5000);
    expect((await statusOf(fork, "app")).restartCount).toBe(1);
    expect(await readCache(fork)).toBe(RESET);
    expect(notices).toEqual([]);
  });

  it("delays a volume's update as its origin does, at the pace real", async () => {
    const settings = (value: string) => object("ConfigMap", "app", { data: { value } });
    const app = storedPod("app", { image: "nginx:1.27" }, "/data", "/config");
    const { cluster } = await start([settings("old"), app], { pace: "real" });
    const edited = await cluster.fork();
    for (const copy of [edited, cluster]) await copy.apply(settings("new"));
    for (const copy of [edited, await cluster.fork(), cluster]) {
      expect(await sh(copy, "app", "cat /config/value")).toBe("old");
      await copy.time.advance(91_000);
      expect(await sh(copy, "app", "cat /config/value")).toBe("new");
    }
  });

  it("explains a crash loop that is still in its back-off", async () => {
    const { cluster } = await start([pod("app", script("wget -q no-such-service || exit 1"))]);
    const explain = async (copy: Cluster) =>
      JSON.stringify(await copy.why("pod/app"), (key, value) => (key === "since" ? undefined : value));
    const inFork = await explain(await cluster.fork());
    expect(inFork).toContain("no-such-service");
    expect(inFork).toBe(await explain(cluster));
  });

  it.each([
    ["date", "end=$(($(date +%s) + 10)); while [ $(date +%s) -lt $end ]; do sleep 1; done"],
    ["SECONDS", "while [ $SECONDS -lt 10 ]; do sleep 1; done"],
  ])("lets a start script reach a deadline that it computes with %s", async (_, wait) => {
    const command = ["bash", "-c", `${wait}; exec nginx -g 'daemon off;'`];
    const { cluster, notices } = await start([pod("app", { image: "nginx:1.27", command })]);
    const fork = await cluster.fork();
    const seconds = Math.floor(cluster.clock.now() / 1000);
    expect(await sh(fork, "app", "curl -so /dev/null localhost && date +%s")).toBe(String(seconds));
    expect(notices).toEqual([]);
  });
});

describe("a notice", () => {
  const privileged = pod("app", { ...script("sleep inf"), securityContext: { privileged: true } });

  it.each([
    [
      "a client's process",
      BOX,
      "sleep 999 >/dev/null 2>&1 &",
      /^the process sleep, .* pod default\/app, .* Start it again/,
    ],
    ["too many paths", BOX, "cd /tmp; seq 10001 | xargs touch", /more than 10,000 paths .* such as \/tmp\/10001,/],
    ["a huge file", BOX, "truncate -s 65M /tmp/huge", /or 64 MiB .* such as \/tmp\/huge, .* write them to a volume$/],
    ["a mount", privileged, "mount -t tmpfs none /tmp", /^the change that a client has made to \/tmp in/],
    ["a kernel setting", privileged, "sysctl -w net.core.somaxconn=99", /made to \/proc\/sys\/net\/core\/somaxconn in/],
  ])("names %s, once", async (_, app, text, notice) => {
    const { cluster, notices } = await start([app]);
    await sh(cluster, "app", text);
    await cluster.fork();
    await cluster.snapshot();
    expect(notices).toEqual([expect.stringMatching(notice)]);
  });

  it("leaves the smaller files in a fork that lacks a huge one", async () => {
    const { cluster } = await start([BOX]);
    await sh(cluster, "app", "truncate -s 65M /tmp/huge; touch /tmp/small");
    expect(await sh(await cluster.fork(), "app", "ls /tmp")).toBe("small");
  });

  it("names the faults that are in force, and that the copy will not have", async () => {
    const { cluster, notices } = await start([BOX]);
    await cluster.fault({ kill: "pod/app" });
    await cluster.time.advance(1000);
    await (await cluster.fault({ freeze: "pod/app" })).end();
    await cluster.fork();
    expect(notices).toEqual([]);

    cluster.fault({ dns: "SERVFAIL", name: "db" });
    await cluster.fault({ partition: "pod/app" });
    await cluster.snapshot();
    expect(notices.splice(0)).toEqual([expect.stringMatching(/"partition".* a restore will end it/)]);
    await cluster.fork();
    await cluster.fork();
    expect(notices).toEqual([
      expect.stringMatching(/"name":"db".* Add it again in the fork$/),
      expect.stringMatching(/"partition".* Add it again in the fork$/),
    ]);
  });
});
