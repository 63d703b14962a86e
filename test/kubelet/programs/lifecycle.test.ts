import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import type { Program } from "../../../simulation/kernel/program.js";
import type { Fixture } from "../../support/fixture.js";
import { PODS, statusOf } from "../one-pod.js";
import { type KubeletHarness, type KubeletHarnessOptions, startKubeletHarness } from "./harness.js";
import { PROGRAMS } from "./programs.js";

const NEVER = { restartPolicy: "Never" };
const OF_JOB = { ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "j", uid: "u", controller: true }] };

/** The pod `p` with one container, `c`. */
async function run(
  container: object,
  spec: object = {},
  options: Partial<KubeletHarnessOptions> = {},
  metadata: object = {},
): Promise<KubeletHarness> {
  const all = await startKubeletHarness({ programs: PROGRAMS, ...options });
  await all.addPod("p", { containers: [{ name: "c", image: "i:1", ...container }], ...spec }, metadata);
  return all;
}

/** The phase, and the container's state, exit code and restarts. */
const now = ({ cluster }: KubeletHarness): string => {
  const { phase, containerStatuses } = statusOf(cluster);
  const { state, lastState, restartCount } = containerStatuses[0];
  const { reason, exitCode } = state.terminated ?? state.waiting ?? { reason: "running" };
  return [phase, reason, exitCode ?? lastState.terminated?.exitCode, restartCount]
    .filter((part) => part !== undefined)
    .join(" ");
};
const statuses = ({ cluster }: KubeletHarness) =>
  cluster.writes.filter((x) => x.resource === "pods" && x.subresource === "status").map((x) => x.object?.status);
const events = ({ cluster }: KubeletHarness, ...reasons: string[]): string[] =>
  cluster.events.filter((e) => reasons.includes(e.reason)).map((e) => `${e.reason}: ${e.message}`);
const remove = async ({ cluster }: KubeletHarness, gracePeriodSeconds = 30): Promise<void> => {
  await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "p", { gracePeriodSeconds });
  await cluster.settle();
};

describe("a container that runs a simulated program", () => {
  it.each<[string, string[], object, string]>([
    ["completes when the program exits with 0", ["say", "hello"], NEVER, "Succeeded Completed 0 0"],
    ["fails with the program's exit code", ["nap", "0", "3"], NEVER, "Failed Error 3 0"],
    ["crash-loops with restartPolicy Always", ["nap", "0", "3"], {}, "Running CrashLoopBackOff 3 1"],
    ["is running while the program sleeps", ["nap", "9"], NEVER, "Running running 0"],
    ["is running if the program never exits", ["forever"], {}, "Running running 0"],
  ])("%s", async (_title, command, spec, state) => expect(now(await run({ command }, spec))).toBe(state));

  it("has one status update and a log if it exits immediately", async () => {
    const all = await run({ command: ["say", "hello"] }, NEVER);
    expect([statuses(all).length, all.logs]).toEqual([1, { "c/0": "hello\n" }]);
  });

  it.each(["instant", "brisk", "real"] as const)(
    "is never reported as Running if it exits immediately (pace %s)",
    async (pace) => {
      const all = await run({ command: ["say", "hello"] }, NEVER, { pace });
      await all.cluster.advance(60_000);
      expect(statuses(all).map(({ phase }) => phase)).not.toContain("Running");
      expect(now(all)).toBe("Succeeded Completed 0 0");
    },
  );

  it("is never reported as Running if it has stdin and exits after brief I/O", async () => {
    const client: Program = async (process) => {
      for (let turn = 0; turn < 20; turn++) await process.awaitHost(new Promise(setImmediate));
      return 0;
    };
    const all = await run({ command: ["ask"], stdin: true }, NEVER, { programs: { ask: client }, pace: "brisk" });
    await all.cluster.advance(60_000);
    expect([
      statuses(all)
        .map(({ phase }) => phase)
        .includes("Running"),
      now(all),
    ]).toEqual([false, "Succeeded Completed 0 0"]);
  });

  it("is restarted when the program exits, with its start and finish times in lastState", async () => {
    const all = await run({ command: ["nap", "5", "2"] });
    await all.cluster.advance(4_000);
    expect(now(all)).toBe("Running running 0");
    await all.cluster.advance(1_000);
    expect(now(all)).toBe("Running running 2 1");
    expect(statusOf(all.cluster).containerStatuses[0].lastState.terminated).toMatchObject({
      startedAt: "2025-01-01T00:00:00Z",
      finishedAt: "2025-01-01T00:00:05Z",
    });
  });

  it("starts after the init containers' programs have exited in order", async () => {
    const initContainers = [
      { name: "a", image: "i:1", command: ["nap", "3"] },
      { name: "b", image: "i:1", command: ["say", "b"] },
    ];
    const all = await run({ command: ["forever"] }, { initContainers });
    expect([statusOf(all.cluster).phase, all.logs]).toEqual(["Pending", {}]);
    await all.cluster.advance(3_000);
    expect([statusOf(all.cluster).phase, all.logs]).toEqual(["Running", { "b/0": "b\n" }]);
  });

  it("completes and logs the fallback output for an unsimulated image in a Job", async () => {
    const all = await run(
      { image: "other", command: ["say", "simulated"] },
      NEVER,
      { startTimes: { other: "none" } },
      OF_JOB,
    );
    expect([now(all), all.logs]).toEqual(["Succeeded Completed 0 0", { "c/0": "simulated\n" }]);
  });

  it("is restarted by a resize with the RestartContainer policy", async () => {
    const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
    const all = await run({ command: ["serve"], resources: { requests: { cpu: "1" } }, resizePolicy });
    const change = (pod: KubeObject): KubeObject => {
      const [container] = pod.spec.containers;
      return { ...pod, spec: { ...pod.spec, containers: [{ ...container, resources: { requests: { cpu: "2" } } }] } };
    };
    await all.cluster.ctx.client.resource<Fixture>(PODS).modify("default", "p", change);
    await all.cluster.advance(5_000);
    expect([now(all), all.containers.started.length]).toEqual(["Running running 0 1", 2]);
  });

  it("gets SIGTERM and is restarted when its image changes", async () => {
    const all = await run({ command: ["polite", "4", "2"] });
    const change = (pod: KubeObject): KubeObject => ({
      ...pod,
      spec: { ...pod.spec, containers: [{ ...pod.spec.containers[0], image: "i:2" }] },
    });
    await all.cluster.ctx.client.resource<Fixture>(PODS).modify("default", "p", change);
    await all.cluster.advance(1_000);
    expect(now(all)).toBe("Running running 0");
    await all.cluster.advance(2_000);
    expect([now(all), all.logs, events(all, "Killing").length]).toEqual([
      "Running running 4 1",
      { "c/0": "asked to go\n" },
      1,
    ]);
  });

  it.each([
    ["a server that no client has used", "waits", false],
    ["an unknown image", "none", false],
    ["an unknown image whose log was read", "none", true],
  ] as const)("keeps the previous log after an image change for %s", async (_what, nature, isRead) => {
    const programs: Record<string, Program> = {
      async greet(process) {
        await process.stdout.write("started\n");
        return PROGRAMS.polite(process);
      },
    };
    const all = await run({ command: ["greet"] }, {}, { programs, startTimes: { greet: nature } });
    if (isRead)
      await all.kubelet.containerAccess.container(all.cluster.store(PODS).get("default", "p")?.metadata.uid ?? "", "c");
    await all.cluster.ctx.client.resource<Fixture>(PODS).modify("default", "p", (pod) => ({
      ...pod,
      spec: { ...pod.spec, containers: [{ ...pod.spec.containers[0], image: "i:2" }] },
    }));
    await all.cluster.advance(1);
    const log = nature === "waits" ? "started\nasked to go\n" : "started\n";
    expect([now(all), all.logs]).toEqual(["Running running 0 1", { "c/0": log }]);
  });

  it("follows the exit annotation instead of the program", async () => {
    const all = await run(
      { command: ["say", "hello"] },
      NEVER,
      {},
      { annotations: { "simulate.mockube.dev/exit": "4 after 10s" } },
    );
    expect(now(all)).toBe("Running running 0");
    await all.cluster.advance(10_000);
    expect([now(all), all.logs]).toEqual(["Failed Error 4 0", { "c/0": "hello\n" }]);
  });

  it("fails with StartError if the image lacks the executable", async () => {
    const all = await run({ command: ["missing"] }, NEVER);
    expect(now(all)).toBe("Failed StartError 128 0");
    expect(statusOf(all.cluster).containerStatuses[0].state.terminated.message).toMatch(
      /: exec: "missing": executable file not found in \$PATH$/,
    );
  });

  it("reruns its program after a mockube restart without incrementing restartCount", async () => {
    const all = await run({ command: ["nap", "60", "1"] }, NEVER);
    await all.cluster.advance(20_000);
    await all.restartKubelet();
    expect([now(all), all.containers.started.length]).toEqual(["Running running 0", 2]);
    expect(all.containers.started.map((config) => config.startedAt)).toEqual([
      Date.parse("2025-01-01T00:00:00Z"),
      Date.parse("2025-01-01T00:00:20Z"),
    ]);
  });
});

describe("lazy program start", () => {
  it.each<[string, object]>([
    ["an unsimulated image", { image: "other", command: ["say"] }],
    ["an unused server", { image: "server" }],
  ])("runs no program for %s", async (_what, container) => {
    const all = await run(container, {}, { startTimes: { other: "none", server: "waits" } });
    await all.cluster.advance(600_000);
    expect([now(all), all.containers.started, statuses(all).length]).toEqual(["Running running 0", [], 1]);
  });

  it("starts the program on first access, backdated to the container's start", async () => {
    const all = await run({ image: "server", command: ["polite", "3"] }, NEVER, { startTimes: { server: "waits" } });
    await all.cluster.advance(60_000);
    const uid = all.cluster.store(PODS).get("default", "p")?.metadata.uid ?? "";
    const container = await all.kubelet.containerAccess.container(uid, "c");
    expect(all.containers.started[0].startedAt).toBe(Date.parse("2025-01-01T00:00:00Z"));
    expect(await all.kubelet.containerAccess.container(uid, "c")).toBe(container);
    container?.signal("TERM");
    await all.cluster.settle();
    expect([now(all), await all.kubelet.containerAccess.container(uid, "c")]).toEqual(["Failed Error 3 0", undefined]);
  });

  it("starts a server on the first connection to its IP", async () => {
    const all = await run({ image: "server", command: ["serve"] }, {}, { startTimes: { server: "waits" } });
    await expect(all.containers.connect("10.244.0.2", 81)).rejects.toThrow("Connection refused");
    await expect(all.containers.connect("10.244.9.9", 80)).rejects.toThrow("Host is unreachable");
    expect((await all.containers.connect("10.244.0.2", 80)).writable).toBe(true);
  });

  it("accepts concurrent connections while the server starts", async () => {
    const all = await run({ image: "server", command: ["serve"] }, {}, { startTimes: { server: "waits" } });
    const connections = await Promise.all([1, 2, 3].map(() => all.containers.connect("10.244.0.2", 80)));
    expect(connections.map(({ writable }) => writable)).toEqual([true, true, true]);
  });
});

describe("graceful termination", () => {
  const last = (all: KubeletHarness) => {
    const { phase, containerStatuses } = statuses(all).at(-1) ?? {};
    return [phase, containerStatuses[0].state.terminated?.exitCode];
  };
  it.each<[string, string[], string, number]>([
    ["reports Succeeded if the program exits with 0 on SIGTERM", ["polite", "0"], "Succeeded", 0],
    ["reports Failed with the program's exit code", ["polite", "7"], "Failed", 7],
    ["reports exit code 137 if the program ignores SIGTERM", ["forever"], "Failed", 137],
  ])("%s", async (_title, command, phase, code) => {
    const all = await run({ command });
    await remove(all);
    expect([all.cluster.store(PODS).get("default", "p"), ...last(all)]).toEqual([undefined, phase, code]);
  });

  it("waits for a slow shutdown, up to the grace period", async () => {
    const all = await run({ command: ["polite", "0", "20"] });
    await remove(all);
    await all.cluster.advance(19_000);
    expect(all.cluster.store(PODS).get("default", "p")).toBeDefined();
    await all.cluster.advance(1_000);
    expect([all.cluster.store(PODS).get("default", "p"), ...last(all)]).toEqual([undefined, "Succeeded", 0]);
    const short = await run({ command: ["polite", "0", "20"] });
    await remove(short, 5);
    await short.cluster.advance(5_000);
    expect([short.cluster.store(PODS).get("default", "p"), ...last(short)]).toEqual([undefined, "Failed", 137]);
  });

  it("signals sidecars after the main containers have exited", async () => {
    const initContainers = [{ name: "side", image: "i:1", restartPolicy: "Always", command: ["polite"] }];
    const all = await run({ command: ["polite", "0", "3"] }, { initContainers });
    await remove(all);
    expect(all.logs).toEqual({ "c/0": "asked to go\n" });
    await all.cluster.advance(3_000);
    expect([all.logs["side/0"], all.cluster.store(PODS).get("default", "p")]).toEqual(["asked to go\n", undefined]);
  });
});

it("signals sidecars at the end of the grace period even if main containers still run", async () => {
  const initContainers = [{ name: "side", image: "i:1", restartPolicy: "Always", command: ["polite", "0", "1"] }];
  const all = await run({ command: ["polite", "0", "60"] }, { initContainers });
  await remove(all, 5);
  await all.cluster.advance(4_900);
  expect(all.logs).toEqual({ "c/0": "asked to go\n" });
  await all.cluster.advance(2_100);
  const { initContainerStatuses, containerStatuses } = statuses(all).at(-1) ?? {};
  const codes = [initContainerStatuses, containerStatuses].map(([{ state }]) => state.terminated.exitCode);
  expect([all.logs["side/0"], all.cluster.store(PODS).get("default", "p"), codes]).toEqual([
    "asked to go\n",
    undefined,
    [0, 137],
  ]);
});

describe("the termination message", () => {
  const path = "/tmp/words";
  it.each<[string, object, string | undefined]>([
    ["is read from terminationMessagePath", { command: ["write", path, "bye"], terminationMessagePath: path }, "bye"],
    [
      "is limited to 4096 bytes",
      { command: ["write", path, "x".repeat(5000)], terminationMessagePath: path },
      "x".repeat(4096),
    ],
    [
      "is empty after a success with FallbackToLogsOnError",
      { command: ["say", "hello"], terminationMessagePolicy: "FallbackToLogsOnError" },
      undefined,
    ],
    [
      "falls back to the log after an error",
      { command: ["cat", "/missing"], terminationMessagePolicy: "FallbackToLogsOnError" },
      "cat: can't open '/missing': No such file or directory\n",
    ],
    [
      "prefers the file to the log after an error",
      {
        command: ["write", path, "bye", "1"],
        terminationMessagePath: path,
        terminationMessagePolicy: "FallbackToLogsOnError",
      },
      "bye",
    ],
  ])("%s", async (_what, container, message) => {
    const all = await run(container, NEVER);
    expect(statusOf(all.cluster).containerStatuses[0].state.terminated.message).toBe(message);
  });
});

describe("lifecycle hooks", () => {
  it("runs postStart in the container, and kills the container if it fails", async () => {
    const exec = (...command: string[]) => ({ lifecycle: { postStart: { exec: { command } } } });
    const well = await run({ command: ["forever"], ...exec("say", "hello") });
    expect([now(well), events(well, "FailedPostStartHook")]).toEqual(["Running running 0", []]);
    const bad = await run({ command: ["forever"], ...exec("cat", "/missing") }, NEVER);
    expect(now(bad)).toBe("Failed Error 137 0");
    expect(events(bad, "FailedPostStartHook", "Killing")).toEqual([
      "FailedPostStartHook: PostStartHook failed",
      "Killing: FailedPostStartHook",
    ]);
  });

  it("keeps the container waiting until postStart returns", async () => {
    const all = await run({ command: ["forever"], lifecycle: { postStart: { exec: { command: ["nap", "5"] } } } });
    expect(statusOf(all.cluster).containerStatuses[0]).toMatchObject({
      started: false,
      ready: false,
      state: { waiting: { reason: "ContainerCreating" } },
    });
    await all.cluster.advance(5_000);
    expect(statusOf(all.cluster).containerStatuses[0]).toMatchObject({
      started: true,
      ready: true,
      state: { running: {} },
    });
  });

  it("runs preStop before SIGTERM, and continues if it fails", async () => {
    const all = await run({ command: ["polite"], lifecycle: { preStop: { exec: { command: ["nap", "4", "1"] } } } });
    await remove(all);
    await all.cluster.advance(3_000);
    expect(all.logs).toEqual({});
    await all.cluster.advance(1_000);
    expect([all.logs, events(all, "FailedPreStopHook")]).toEqual([
      { "c/0": "asked to go\n" },
      ["FailedPreStopHook: PreStopHook failed"],
    ]);
    expect(all.cluster.store(PODS).get("default", "p")).toBeUndefined();
  });

  it.each<[string, string[], number, [string | undefined, string, number]]>([
    ["ends at once", ["polite"], 0, ["asked to go\n", "Succeeded", 0]],
    ["needs 1 s to exit", ["polite", "0", "1"], 1_000, ["asked to go\n", "Succeeded", 0]],
    ["needs 9 s to exit", ["polite", "0", "9"], 2_000, ["asked to go\n", "Failed", 137]],
    ["ignores TERM", ["forever"], 0, [undefined, "Failed", 137]],
  ])(
    "a program that %s is stopped within 2 s after its preStop hook uses up the grace period",
    async (_what, command, ms, expected) => {
      const all = await run({ command, lifecycle: { preStop: { exec: { command: ["nap", "60"] } } } });
      await remove(all, 3);
      await all.cluster.advance(2_900);
      expect(all.logs).toEqual({});
      await all.cluster.advance(100 + ms - 1);
      if (ms > 0) expect(all.cluster.store(PODS).get("default", "p")).toBeDefined();
      await all.cluster.advance(1);
      const { phase, containerStatuses } = statuses(all).at(-1) ?? {};
      expect([
        all.cluster.store(PODS).get("default", "p"),
        all.logs["c/0"],
        phase,
        containerStatuses[0].state.terminated.exitCode,
      ]).toEqual([undefined, ...expected]);
    },
  );

  it("sends httpGet hooks to another pod", async () => {
    const natures = { server: "waits" } as const;
    const all = await startKubeletHarness({ programs: PROGRAMS, startTimes: natures });
    const hook = (path: string) => ({ httpGet: { host: "10.244.0.2", port: 80, path } });
    await all.addPod("other", { containers: [{ name: "s", image: "server", command: ["serve"] }] });
    await all.addPod("p", {
      containers: [
        { name: "c", image: "server", lifecycle: { postStart: hook("/begun?a=1"), preStop: hook("/over") } },
      ],
    });
    await remove(all);
    expect([all.logs["s/0"], events(all, "FailedPostStartHook", "FailedPreStopHook")]).toEqual([
      "GET /begun?a=1\nGET /over\n",
      [],
    ]);
  });

  it.each([
    ["a name, which the node cannot resolve", "registry.invalid"],
    ["an address that no pod has", "10.244.9.9"],
    ["localhost, which is the node", "localhost"],
  ])("kills the container when a postStart httpGet targets %s", async (_what, host) => {
    const lifecycle = { postStart: { httpGet: { host, port: 80 } } };
    const all = await run({ image: "server", lifecycle }, NEVER, { startTimes: { server: "waits" } });
    await all.cluster.advance(1);
    expect([now(all), events(all, "FailedPostStartHook")]).toEqual([
      "Succeeded Completed 0 0",
      ["FailedPostStartHook: PostStartHook failed"],
    ]);
  });

  it("reaches a hostNetwork pod with httpGet to localhost", async () => {
    const lifecycle = { postStart: { httpGet: { host: "localhost", port: 80, path: "/begun" } } };
    const all = await run({ command: ["serve"], lifecycle }, { hostNetwork: true });
    expect([all.logs["c/0"], events(all, "FailedPostStartHook")]).toEqual(["GET /begun\n", []]);
  });

  it("falls back from HTTPS to HTTP, with an Event", async () => {
    const postStart = { httpGet: { port: 80, path: "/begun", scheme: "HTTPS" } };
    const all = await run({ command: ["serve"], lifecycle: { postStart } });
    const message = "request to HTTPS lifecycle hook 10.244.0.2:80 got HTTP response, retry with HTTP succeeded";
    expect([all.logs["c/0"], events(all, "FailedPostStartHook", "LifecycleHTTPFallback")]).toEqual([
      "GET /begun\n",
      [`LifecycleHTTPFallback: ${message}`],
    ]);
  });
});

describe("setHostnameAsFQDN", () => {
  const DOMAIN = ".db.default.svc.cluster.local";
  const spec = (length: number) => ({
    hostname: "h".repeat(length - DOMAIN.length),
    subdomain: "db",
    setHostnameAsFQDN: true,
  });

  it("prevents the sandbox if the name has more than 64 characters", async () => {
    const all = await run({ command: ["forever"] }, spec(65));
    const message = `failed to construct FQDN from pod hostname and cluster domain, FQDN ${spec(65).hostname}${DOMAIN} is too long (64 characters is the max, 65 characters requested)`;
    expect([now(all), statusOf(all.cluster).podIP, events(all, "FailedCreatePodSandBox")]).toEqual([
      "Pending ContainerCreating 0",
      undefined,
      [`FailedCreatePodSandBox: Failed to create pod sandbox: ${message}`],
    ]);
    expect(
      JSON.stringify(all.cluster.ctx.journal.decisionsAbout({ kind: "Pod", namespace: "default", name: "p" })),
    ).toContain(message);
  });

  it.each([
    ["64 characters", spec(64)],
    ["hostNetwork", { ...spec(65), hostNetwork: true }],
  ])("lets a pod with %s start", async (_what, given) => {
    expect(now(await run({ command: ["forever"] }, given))).toBe("Running running 0");
  });
});
