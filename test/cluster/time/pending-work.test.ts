import { readdir } from "node:fs/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { describeStatus } from "../../../cli/commands/lifecycle/status.js";
import { type Cluster, type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";
import { Throttle } from "../../../simulation/kernel/scheduling/throttle.js";
import { HttpClient } from "../../support/http.js";
import { onSlowMachine } from "../../support/slow-machine.js";

const NOTE = "stopped waiting for container main";
const count = (rounds: number): string => `i=0; while [ $i -lt ${rounds} ]; do i=$((i+1)); done`;
const pod = (name: string, script: string, container = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { name } },
  spec: { containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script], ...container }] },
});
const caller = (name: string, other: string) => [
  { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: { name }, ports: [{ port: 80 }] } },
  pod(name, `echo hello >/tmp/index.html; httpd -h /tmp; while true; do wget -qO /dev/null ${other}; done`),
];

async function start(options: ClusterOptions = {}) {
  const cluster = await startCluster({ clock: "manual", nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

describe("an endless program", () => {
  it.each([
    ["a busy loop", pod("a", "while true; do :; done", { livenessProbe: { exec: { command: ["ls"] } } })],
    ["a loop that sleeps for no time", pod("a", "while true; do sleep 0; done")],
    ["yes", pod("a", "yes")],
    ["two pods that call each other", [...caller("a", "b"), ...caller("b", "a")]],
  ])("becomes ready, lets the clock move and gets a note: %s", async (_, manifests) => {
    const cluster = await start();
    await cluster.apply(manifests);
    await cluster.wait("pod/a", "ready");
    await cluster.time.advance(40_000);
    expect((await cluster.get("pod/a")).status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect((await cluster.why("pod/a")).text).toContain(NOTE);
  });

  it("is throttled after its burst, and status names only its container", async () => {
    // The first slice of endless work uses up the burst, which would cost two seconds of CPU time.
    const { charge } = Throttle.prototype;
    const charging = vi.spyOn(Throttle.prototype, "charge").mockImplementation(function (this: Throttle, cpuMs) {
      charge.call(this, Math.max(cpuMs, 2000 - this.usedMs));
    });
    const pausing = vi.spyOn(Throttle.prototype, "afterPause");
    const cluster = await start({ lifecycle: { status: async () => ({ status: "running" }), stop: async () => {} } });
    const api = new HttpClient(cluster.url, cluster);
    onTestFinished(() => {
      charging.mockRestore();
      pausing.mockRestore();
      api.close();
    });
    const status = async () => describeStatus((await api.request("GET", "/mockube/status")).body).join("\n");

    await cluster.apply([pod("a", "cat /dev/zero >/dev/null"), pod("b", `${count(1000)}; sleep infinity`)]);
    await cluster.wait("pod/b", "ready");
    await expect.poll(status).toMatch(/throttled.* default\/a\/main \(computing without a pause\)$/);
    expect(await status()).not.toContain("default/b");
    await expect.poll(() => pausing.mock.contexts).toContain(charging.mock.contexts[0]);
    await cluster.delete("pod/a", { gracePeriodSeconds: 0 });
    await expect.poll(status).toBe("mockube is running");
  });

  it("sees the clock move, and so does its log", async () => {
    const cluster = await start({ clock: manualClock(Date.parse("2030-01-01T00:00:00Z")) });
    await cluster.apply(pod("a", "cat /dev/zero >/dev/null & sleep 60; date +%T; wait"));
    await cluster.time.advance(60_000);
    await expect
      .poll(() => cluster.logs("pod/a", { timestamps: true }))
      .toBe("2030-01-01T00:01:00.000000000Z 00:01:00\n");
  });

  it("is named if its Job misses a deadline, although its pod is gone", async () => {
    const cluster = await start();
    const template = { spec: { ...pod("a", "cat /dev/zero >/dev/null").spec, restartPolicy: "Never" } };
    await cluster.apply({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "a" },
      spec: { activeDeadlineSeconds: 5, template },
    });
    await cluster.time.advance(60_000);
    expect(await cluster.list("pods")).toEqual([]);
    expect((await cluster.why("job/a")).text).toContain(NOTE);
  });
});

describe("a program that ends its work", () => {
  it("gets a new budget for each round of a loop that sleeps", async () => {
    const cluster = await start();
    await cluster.apply(pod("a", "while true; do sleep 1; head -c 50000000 /dev/zero >/dev/null; echo done; done"));
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/a")).toBe("done\n".repeat(10));
    expect((await cluster.why("pod/a")).text).not.toContain(NOTE);
  });

  it("gets the API server's responses before the clock moves", async () => {
    const cluster = await start();
    const token = "$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)";
    const request = `curl -sk -m 1 -o /dev/null -w '%{http_code}\\n' -H "Authorization: Bearer ${token}" https://kubernetes/api`;
    await cluster.apply(pod("a", `while true; do sleep 1; ${request}; done`, { image: "nginx" }));
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/a")).toBe("200\n".repeat(10));
  });

  it.each(["manual", "real"] as const)(
    "is never ready if it crashes soon, on a slow machine with a %s clock",
    async (clock) => {
      const cluster = await start({ clock });
      const { status } = await onSlowMachine(async () => {
        await cluster.apply(pod("a", `${count(15_000)}; exit 1`));
        return cluster.wait("pod/a", ({ status }) => status?.containerStatuses?.some(({ containerID }) => containerID));
      });
      expect(status?.containerStatuses).toMatchObject([{ ready: false }]);
    },
  );
});

describe("a busy pod", () => {
  const LOOP = "while true; do head -c 10000000 /dev/zero >/dev/null; echo; done";
  const SERVE = "echo hello >/tmp/index.html; httpd -f -h /tmp";
  const [service] = caller("web", "");
  const get = async (cluster: Cluster): Promise<string> => (await cluster.fetch("http://web")).text();

  it("does not delay a request to another pod until it has proved endless", async () => {
    const cluster = await start({ clock: "real" });
    await cluster.apply([service, pod("web", SERVE)]);
    await cluster.wait("pod/web", "ready");
    await get(cluster);
    await cluster.why("pod/web");
    await cluster.apply(pod("a", LOOP));
    expect(await get(cluster)).toBe("hello\n");
    expect((await cluster.why("pod/a")).text).not.toContain(NOTE);
  });

  it("gets a request once it has opened its port", async () => {
    const cluster = await start({ clock: "real" });
    await cluster.apply([service, pod("web", `head -c 80000000 /dev/zero >/dev/null; ${SERVE}`)]);
    expect(await get(cluster)).toBe("hello\n");
  });

  it("is known to be endless in a fork, and in a fork of that fork", async () => {
    const cluster = await start();
    await cluster.apply(pod("a", `${LOOP} >/tmp/rounds`));
    await cluster.settle();
    const countRounds = async (copy: Cluster): Promise<number> =>
      (await copy.exec("pod/a", ["cat", "/tmp/rounds"])).stdout.length;
    const roundsOfBudget = await countRounds(cluster);
    const fork = await (await cluster.fork()).fork();
    await fork.settle();
    expect((await countRounds(fork)) - roundsOfBudget).toBeLessThan(roundsOfBudget / 2);
  });

  it("answers another pod before the clock moves, even if it is endless", async () => {
    const cluster = await start();
    await cluster.apply([service, pod("web", `cat /dev/zero >/dev/null & ${SERVE}`)]);
    await cluster.apply(pod("a", "while true; do sleep 1; wget -T 1 -qO- web; done"));
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/a")).toBe("hello\n".repeat(10));
  });

  it("is charged for its requests, and its server is not", async () => {
    const cluster = await start();
    await cluster.apply([service, pod("web", "nginx -g 'daemon off;'", { image: "nginx" })]);
    await cluster.apply(pod("a", "while true; do wget -qO /dev/null web; done"));
    await cluster.settle();
    expect((await cluster.why("pod/a")).text).toContain(NOTE);
    expect((await cluster.why("pod/web")).text).not.toContain(NOTE);
  });
});

describe("a passing probe during a long advance", () => {
  const probed = (script: string, probe: string, container = {}) =>
    pod("a", script, { livenessProbe: { exec: { command: ["sh", "-c", probe] }, periodSeconds: 2 }, ...container });
  const [service] = caller("b", "");
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  const withVolume = ({ spec, ...rest }: ReturnType<typeof pod>) => ({
    ...rest,
    spec: { ...spec, volumes: [{ name: "data", hostPath: { path: "/data", type: "DirectoryOrCreate" } }] },
  });
  const outage = (file: string): string => `sleep 100; rm ${file}; sleep 8; touch ${file}; sleep 9999`;

  it("is not repeated because another pod wakes up", async () => {
    const cluster = await start();
    await cluster.apply([
      probed("sleep infinity", "echo >>/tmp/probes"),
      pod("b", "while true; do date; sleep 5; done"),
    ]);
    await cluster.time.advance(600_000);
    expect((await cluster.exec("pod/a", ["cat", "/tmp/probes"])).stdout.length).toBeLessThan(100);
  });

  it.each([
    ["its own pod", [probed(`touch /tmp/ok; ${outage("/tmp/ok")}`, "ls /tmp/ok")]],
    [
      "a server in another pod",
      [
        service,
        pod("b", `touch /tmp/ok; httpd -h /tmp; ${outage("/tmp/ok")}`),
        probed("sleep infinity", "wget -qO- b/ok"),
      ],
    ],
    [
      "a file that another pod writes",
      [
        pod("b", `touch /data/ok; ${outage("/data/ok")}`, { volumeMounts }),
        probed("sleep infinity", "ls /data/ok", { volumeMounts }),
      ].map(withVolume),
    ],
  ])("notices a short failure of %s", async (_, manifests) => {
    const cluster = await start();
    await cluster.apply(manifests);
    await cluster.time.advance(300_000);
    expect((await cluster.get("pod/a")).status?.containerStatuses?.[0].restartCount).toBeGreaterThan(0);
  });
});

describe("a seeded run", () => {
  it("repeats if it imports objects at its start, and waits for a file between two calls", async () => {
    const play = async () => {
      const cluster = await start({ seed: 7, clock: manualClock(1.8e12), from: "examples/statefulset/web.yaml" });
      await cluster.scale("statefulset/web", 5);
      await readdir(import.meta.dirname);
      await cluster.apply(pod("a", "sleep 1000"));
      await cluster.settle();
      return cluster.list("pods");
    };
    expect(await onSlowMachine(play)).toEqual(await play());
  });
});
