import { randomInt } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import request from "supertest";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { freePort } from "../../support/ports.js";
import { hasNamespaces } from "../../support/tools.js";
import {
  container,
  countProcesses,
  DATA_MOUNT,
  DATA_VOLUME,
  exitOf,
  ONCE,
  pod,
  probed,
  SERVER,
  script,
  start,
  startPod,
  statusOf,
  workload,
} from "../fixtures.js";

const ask = async (cluster: Cluster, url: string) =>
  (await (await cluster.fetch(url)).json()) as Record<string, string>;

describe.skipIf(!hasNamespaces())("a mapped image on the pod's network", () => {
  it("gives each pod a process with its name, address and log, and applies NetworkPolicies", async () => {
    const { cluster } = await start();
    const [first, second] = await Promise.all(
      ["first", "second"].map((name) =>
        startPod(cluster, name, { ...probed(), args: ["--name", name], imagePullPolicy: "Never" }),
      ),
    );
    const askSecond = () => ask(cluster, `http://${first}:8080/?get=http://${second}:8080`);
    await expect.poll(askSecond).toMatchObject({ host: "second", address: second, client: first });
    await expect.poll(() => cluster.logs("pod/first")).toBe("first listens with [--name,first]\n");

    await cluster.apply({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "closed" },
      spec: { podSelector: { matchLabels: { app: "second" } } },
    });
    expect(await askSecond()).toBe("failed");
  });

  it("is the default, with one notice, and a localhost that is not the machine", async () => {
    const machine = createServer((socket) => socket.end("HTTP/1.0 200 OK\r\n\r\n{}")).listen(0, "127.0.0.1");
    onTestFinished(() => void machine.close());
    await once(machine, "listening");
    const { port } = machine.address() as AddressInfo;
    const command = [process.execPath, "--inspect=127.0.0.1:9229", SERVER[1]];
    const { cluster, notices } = await start({ network: undefined, command });
    const address = await startPod(cluster, "app", probed());
    await using fork = await cluster.fork();

    expect(await ask(fork, `http://${address}:8080/?get=http://127.0.0.1:${port}`)).toBe("failed");
    expect(await ask(fork, `http://${address}:8080/?get=http://host.mockube.internal:${port}`)).toEqual({});
    const debuggerPort = await fork.portForward("pod/app", 9229);
    expect(await (await fetch(`http://127.0.0.1:${debuggerPort}/json/version`)).text()).toContain("node.js");
    expect(notices).toEqual([expect.stringMatching(/each replica and fork .*host.mockube.internal.*port-forward/)]);
    expect((await request(fork.app).post("/mockube/notices")).body).toEqual({ notices });
    expect((await request(cluster.app).post("/mockube/notices")).body).toEqual({ notices: [] });
  });

  it("forwards a mapped port, and forks without waiting for the pod's own", async () => {
    const { cluster, notices } = await start({ ports: { 80: 8080 } });
    const fields = { ...DATA_MOUNT, env: probed().env, ports: [{ containerPort: 80 }] };
    const address = await startPod(cluster, "app", fields, DATA_VOLUME);
    await using fork = await cluster.fork();
    expect(await ask(fork, `http://${address}`)).toMatchObject({ port: "8080" });
    expect(notices).toEqual([]);
  });

  it("shares localhost with the pod's local and simulated containers", async () => {
    const { cluster } = await start();
    const env = [
      { name: "PORT", value: "9090" },
      { name: "BIND", value: "127.0.0.1" },
    ];
    const containers = [container(probed()), container({ name: "side", env }), { name: "web", image: "nginx" }];
    const address = await startPod(cluster, "three", {}, { containers });
    const through = `http://${address}:8080/?get=http://127.0.0.1`;
    await expect.poll(() => ask(cluster, `${through}:9090`)).toMatchObject({ port: "9090", client: "127.0.0.1" });
    expect(await (await cluster.fetch(through)).text()).toContain("nginx");
    await expect(cluster.fetch(`http://${address}:9090`)).rejects.toThrow();
  });

  it("runs init containers first, as their user, and reports the exit code and termination message", async () => {
    const { cluster } = await start();
    const init = container({
      name: "init",
      ...DATA_MOUNT,
      workingDir: "/data",
      ...script("id -u >user; touch /tmp/mine"),
    });
    const main = script(
      "cat /data/user >/dev/stdout; id -un; test ! -e /tmp/mine; echo why >/dev/termination-log; exit 7",
    );
    await cluster.apply(
      pod(
        "once",
        { ...main, ...DATA_MOUNT },
        { ...ONCE, ...DATA_VOLUME, initContainers: [init], securityContext: { runAsUser: 1234 } },
      ),
    );
    expect(await exitOf(cluster, "once")).toMatchObject({ exitCode: 7, message: "why\n" });
    expect(await cluster.logs("pod/once")).toBe("1234\nuser1234\n");
  });

  it("starts a pod whose first name server has an IPv6 address", async () => {
    const { cluster } = await start();
    const dnsConfig = { nameservers: ["2001:db8::1", "10.96.0.10"] };
    await cluster.apply(pod("app", script("true"), { ...ONCE, dnsPolicy: "None", dnsConfig }));
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 0 });
  });

  it.each([
    { onTerm: "3", exitCode: 3, graceSeconds: 60 },
    { onTerm: "ignore", exitCode: 137, graceSeconds: 1 },
  ])("stops a process that exits with $exitCode", async ({ onTerm, exitCode, graceSeconds }) => {
    const { cluster } = await start();
    const marker = `marker-${randomInt(1e9)}`;
    const fields = { ...probed(), args: [marker], env: [{ name: "ON_TERM", value: onTerm }] };
    await startPod(cluster, "app", fields, { terminationGracePeriodSeconds: graceSeconds });
    await cluster.exec("pod/app", ["sh", "-c", "kill -HUP 1"]);
    await expect.poll(() => cluster.logs("pod/app")).toContain("reloading");

    await cluster.patch("pod/app", { metadata: { finalizers: ["example.com/keep"] } });
    await cluster.delete("pod/app", { wait: false });
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode });
    await expect.poll(() => countProcesses(marker)).toBe(0);
  });

  it("ends daemons with their container, and restarts it", async () => {
    const { cluster } = await start();
    const daemon = `sleep ${randomInt(1e8, 1e9)}`;
    const text = `test ! -e /data/ran || exit 0; touch /data/ran; (setsid ${daemon} &); exit 1`;
    await cluster.apply(pod("app", { ...script(text), ...DATA_MOUNT }, { restartPolicy: "OnFailure", ...DATA_VOLUME }));
    await expect
      .poll(() => statusOf(cluster, "app"))
      .toMatchObject({ restartCount: 1, state: { terminated: { exitCode: 0 } } });
    expect(countProcesses(daemon)).toBe(0);
  });

  it("pauses children in other sessions during a copy, and stops the process before a restore", async () => {
    const { cluster } = await start();
    // The files differ by at most one line at any moment. The filler between them makes the copy take a while.
    const text = `cd /data; if [ -e a ]; then echo "difference $(($(wc -l <a) - $(wc -l <z)))"; exec sleep 999; fi
      head -c 30000000 /dev/zero >m; touch a z; (setsid sh -c 'echo writing; while :; do echo >>a; echo >>z; done' &); exec sleep 999`;
    await startPod(cluster, "app", { ...script(text), ...DATA_MOUNT }, DATA_VOLUME);
    await expect.poll(() => cluster.logs("pod/app")).toContain("writing");
    const [fork, snapshot] = await Promise.all([cluster.fork(), cluster.snapshot()]);
    const size = async () => (await cluster.exec("pod/app", ["stat", "-c", "%s", "/data/a"])).stdout;
    await expect.poll(size).not.toBe(await size());

    await cluster.restore(snapshot);
    for (const copy of [fork, cluster]) {
      await expect.poll(() => copy.logs("pod/app")).toContain("difference");
      expect(await copy.logs("pod/app")).toMatch(/difference [01]\n/);
    }
  });

  it.each(["manual", "skipping"] as const)("gives a process real time to start with a %s clock", async (clock) => {
    const { cluster } = await start({}, { clock });
    const startupProbe = { tcpSocket: { port: 8080 }, periodSeconds: 10, failureThreshold: 6 };
    await startPod(cluster, "app", { ...probed(), startupProbe });
    expect(await statusOf(cluster, "app")).toMatchObject({ restartCount: 0 });
  });

  it("delivers a whole response after the client has closed its side", async () => {
    const { cluster } = await start({ command: [process.execPath, "-e"] });
    const echo = `net.createServer({ allowHalfOpen: true }, (s) => s.on("error", () => {}).resume().on("end", () => s.end(Buffer.alloc(5e6)))).listen(8080)`;
    const address = await startPod(cluster, "server", { ...probed(), ports: [{ containerPort: 8080 }], args: [echo] });
    const client = `let n = 0; net.connect(8080, "${address}").end("x").on("data", (b) => (n += b.length)).on("close", () => console.log(n))`;
    await cluster.apply(pod("client", { args: [client] }, ONCE));
    await exitOf(cluster, "client");
    expect(await cluster.logs("pod/client")).toBe("5000000\n");
  });

  describe("with a simulated exec probe", () => {
    const withProbe = (image: string, probe: string, port: number) => ({
      ...probed(port),
      ports: [{ containerPort: port }],
      image,
      readinessProbe: { exec: script(probe), periodSeconds: 1, timeoutSeconds: 30 },
    });

    it.each([
      { image: "busybox", probe: "cat /tmp/healthy", port: 8080 },
      { image: "busybox", probe: "pgrep node", port: 8080 },
      { image: "busybox", probe: "ps | grep -q [s]erver.mjs", port: 8080 },
      { image: "postgres", probe: "psql -h 127.0.0.1 -c 'select 1' | grep -q row", port: 5432 },
      { image: "postgres", probe: "pg_isready", port: 5433 },
      { image: "mongo", probe: "mongosh --eval 'db.hello()'", port: 27017 },
      { image: "redis", probe: "redis-cli -s /tmp/redis.sock ping", port: 6379 },
    ])("says that the result of `$probe` is unknown", async ({ image, probe, port }) => {
      const { cluster } = await start({ image, args: false });
      await startPod(cluster, "app", withProbe(image, probe, port));
      expect((await cluster.why("pod/app")).text).toMatch(/^app is ready.*not really run/s);
    });

    it("fails if the real server's answer fails it", async () => {
      const { cluster } = await start({ image: "busybox", args: false });
      await cluster.apply(
        pod("app", withProbe("busybox", "wget -O- localhost:8080 | tee /dev/stderr | grep absent", 8080)),
      );
      await expect.poll(async () => JSON.stringify(await cluster.events("pod/app"))).toMatch(/probe failed.*instance/);
      expect(await statusOf(cluster, "app")).toMatchObject({ ready: false });
    });

    it("fails if the port is closed, and claims nothing about the other ports", async () => {
      const { cluster } = await start({ image: "mysql", args: false });
      await cluster.apply(pod("app", withProbe("mysql", "mysqladmin ping -h 127.0.0.1", 3307)));
      await expect.poll(async () => JSON.stringify(await cluster.events("pod/app"))).toContain("probe failed");
      // While the program opens its own port, `why` may say only that the probe has not passed.
      const answer = async () => (await cluster.why("pod/app")).text;
      await expect.poll(answer).toContain("refused the connection to port 3306");
    });

    it("does not fail on a socket in a volume", async () => {
      const { cluster } = await start({
        command: [process.execPath, "-e", 'net.createServer().listen("/var/run/app/socket")'],
        args: false,
      });
      const readinessProbe = { exec: script("test -S /var/run/app/socket"), periodSeconds: 1 };
      await startPod(
        cluster,
        "app",
        { readinessProbe, volumeMounts: [{ name: "data", mountPath: "/var/run/app" }] },
        DATA_VOLUME,
      );
      expect((await cluster.why("pod/app")).text).toContain("not really run");
    });

    it("reads a private file that the process has written", async () => {
      const { cluster } = await start();
      const fields = {
        ...withProbe("app", "cat /data/key", 8080),
        ...script("umask 77; echo 1 >/data/key; exec sleep 999"),
      };
      await startPod(
        cluster,
        "app",
        { ...fields, ...DATA_MOUNT },
        { ...DATA_VOLUME, securityContext: { runAsUser: 1234 } },
      );
      expect((await cluster.exec("pod/app", ["stat", "-c", "%u %a", "/data/key"])).stdout).toBe("1234 600\n");
    });
  });
});

describe("a mapped image on the host's network", () => {
  const ON_HOST = { network: "host", mounts: false } as const;

  async function expectStartError(cluster: Cluster, name: string, text: string): Promise<void> {
    expect(await exitOf(cluster, name)).toMatchObject({ reason: "StartError", message: expect.stringContaining(text) });
    expect((await cluster.why(`pod/${name}`)).text).toContain(text);
  }

  it("lets a workload's replicas share a process through a rollout, and leaves it out of forks", async () => {
    const { cluster, notices } = await start(ON_HOST);
    const port = await freePort();
    const instances = async (args: string[]) => {
      await cluster.apply(workload("Deployment", "web", { ...probed(port), args }));
      await cluster.wait("deployment/web", "local-ready");
      const pods = (await cluster.list("pods")).filter(({ metadata }) => !metadata.deletionTimestamp);
      return Promise.all(
        pods.map(async ({ status }) => (await ask(cluster, `http://${status?.podIP}:${port}`)).instance),
      );
    };
    const [before, after] = [await instances(["old"]), await instances(["new"])];
    expect([before[1], after[1]]).toEqual([before[0], after[0]]);
    expect(after[0]).not.toBe(before[0]);

    await cluster.fork();
    expect((await request(cluster.app).post("/mockube/forks")).body.notices).toEqual([notices[1]]);
    expect(notices).toEqual([
      expect.stringContaining("the replicas of deployment/web share one process"),
      expect.stringContaining("will not start in forks, because image app"),
    ]);
  });

  it("cannot know the result of a probe at a port that is not declared", async () => {
    const { cluster, notices } = await start({ ...ON_HOST, image: "busybox" });
    const port = await freePort();
    const readinessProbe = { exec: script(`wget -O- localhost:${port}`) };
    await startPod(cluster, "app", { ...probed(port), image: "busybox", readinessProbe });
    expect((await cluster.why("pod/app")).text).toContain("not really run");
    expect(notices).toEqual([expect.stringContaining(`port ${port} of container main is not forwarded`)]);
  });

  it("ends a container although an escaped daemon keeps its output open", async () => {
    const daemon =
      'child_process.spawn("sh", ["-c", "while echo; do sleep 1; done"], { detached: true, stdio: "inherit" }).unref()';
    const { cluster } = await start({ ...ON_HOST, command: [process.execPath, "-e", daemon] });
    await cluster.apply(pod("app", {}, ONCE));
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 0 });
  });

  it("rewrites a script's volume paths next to operators and double quotes", async () => {
    const { cluster } = await start({ ...ON_HOST, cwdAccess: "write" });
    const text = `cd /absent; echo absent >/absent/a; (cd /absent)&&cat "/absent/a" "$MOCKUBE_ROOT"/absent/a; sed '/absent/d' a`;
    const volumeMounts = [{ name: "data", mountPath: "/absent" }];
    await cluster.apply(pod("app", { ...script(text), volumeMounts }, { ...ONCE, ...DATA_VOLUME }));
    await exitOf(cluster, "app");
    expect(await cluster.logs("pod/app")).toBe("absent\nabsent\n");
  });

  it("names CRLF line endings as the reason why a script cannot start", async () => {
    const { cluster } = await start(ON_HOST);
    const data = { "start.sh": "#!/bin/sh\r\ntrue\r\n" };
    const volumes = [{ name: "data", configMap: { name: "scripts", defaultMode: 0o755 } }];
    await cluster.apply([
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "scripts" }, data },
      pod("app", { command: ["/data/start.sh"], ...DATA_MOUNT }, { ...ONCE, volumes }),
    ]);
    await expectStartError(cluster, "app", "/data/start.sh has CRLF line endings");
  });

  it("fails a second replica with its own claim", async () => {
    const { cluster } = await start(ON_HOST);
    const claim = {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    };
    await cluster.apply(
      workload("StatefulSet", "db", { ...probed(await freePort()), ...DATA_MOUNT }, { volumeClaimTemplates: [claim] }),
    );
    await expectStartError(cluster, "db-1", "its own claim data-db-1");
    expect(await statusOf(cluster, "db-0")).toMatchObject({ ready: true, restartCount: 0 });
  });

  it("fails a container whose port another program or pod has", async () => {
    const { cluster } = await start(ON_HOST);
    const [foreignPort, podPort] = [await freePort(), await freePort()];
    const foreign = createServer((socket) => socket.destroy()).listen(foreignPort, "127.0.0.1");
    onTestFinished(() => void foreign.close());
    await once(foreign, "listening");
    await startPod(cluster, "first", probed(podPort));
    await cluster.apply([pod("foreign", probed(foreignPort)), pod("second", probed(podPort))]);
    await expectStartError(cluster, "foreign", `port ${foreignPort} is in use`);
    await expectStartError(cluster, "second", "belongs to pod default/first");
  });

  it("runs a Job that declares the port of a server, before or after that has started", async () => {
    const port = await freePort();
    const { cluster, notices } = await start({ ...ON_HOST, cwdAccess: "write" });
    const fields = { ports: [{ containerPort: port }], command: ["sleep", "999"] };
    const job = (name: string) => ({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name },
      spec: { template: { metadata: { labels: { app: name } }, spec: pod(name, fields, ONCE).spec } },
    });
    await cluster.apply(job("before"));
    await cluster.wait("pods", "ready", { labels: { app: "before" } });
    await startPod(cluster, "server", probed(port));
    await cluster.apply(job("after"));
    await cluster.wait("pods", "ready", { labels: { app: "after" } });
    expect(notices).toEqual([]);
  });

  it.each([
    { mapping: { command: ["absent-server"] }, fields: {}, text: "absent-server: command not found" },
    { mapping: { cwd: "/absent" }, fields: {}, text: "the folder /absent does not exist" },
    { mapping: {}, fields: { command: ["absent-tool"] }, text: "the container runs absent-tool" },
  ])("never reports a pod as ready if $text", async ({ mapping, fields, text }) => {
    const { cluster } = await start({ ...ON_HOST, ...mapping });
    await cluster.apply(pod("app", fields, ONCE));
    const seen = await cluster.wait(
      "pod/app",
      ({ status }) => status?.phase === "Failed" || !!status?.containerStatuses?.[0].ready,
    );
    expect(seen.status?.phase).toBe("Failed");
    await expectStartError(cluster, "app", text);
  });

  it("fails the container that exceeds the limit, and leaves no process when the cluster stops", async () => {
    const seconds = String(randomInt(1e8, 1e9));
    const { cluster } = await start({ ...ON_HOST, command: ["sleep", seconds] });
    await Promise.all(Array.from({ length: 50 }, (_, i) => startPod(cluster, `app-${i}`)));
    await cluster.apply(pod("extra"));
    await expectStartError(cluster, "extra", "already runs 50 local processes");
    expect(countProcesses(seconds)).toBe(50);
    await cluster.stop();
    expect(countProcesses(seconds)).toBe(0);
  });
});
