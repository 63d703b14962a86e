import { describe, expect, it } from "vitest";
import { readCommand } from "../../kubelet/command.js";
import type { Pace } from "../../kubelet/index.js";
import type { Fixture } from "../support/fixture.js";
import { onePod, PODS, statusOf } from "./one-pod.js";
import type { World } from "./world.js";

const OF_JOB = { ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "j", uid: "u", controller: true }] };

describe("kubelet: what commands come to", () => {
  it.each<[string[], number, number]>([
    [[], 0, 0],
    [["echo", "hi"], 0, 0],
    [["true"], 0, 0],
    [["/bin/false"], 1, 0],
    [["sleep", "5"], 0, 5],
    [["sleep", "1m", "2.5"], 0, 62.5],
    [["sleep", "infinity"], 0, Number.POSITIVE_INFINITY],
    [["sh", "-c", "sleep 2; echo done"], 0, 2],
    [["/bin/bash", "-ec", "sleep 1 && exit 3\nsleep 100"], 3, 1],
    [["sh", "-ce", "sleep 2; false; sleep 5"], 1, 2],
    [["sh", "-c", "exit 256"], 0, 0],
    [["sh", "-c", "false; true"], 0, 0],
    [["sh", "-c"], 0, 0],
    [["sh", "-c", "false && exit 3"], 1, 0],
    [["sh", "-c", "false || sleep 3"], 0, 3],
    [["sh", "-c", 'echo "a; exit 3" && sleep 4 # exit 5'], 0, 4],
    [["sh", "-c", "for i in 1 2 3; do echo $i; sleep 2; done"], 0, 6],
    [["sh", "-c", "sleep 5 & sleep 9 & wait"], 0, 9],
    [["sh", "-c", "(sleep 3; exit 4); echo x > /dev/null 2>&1"], 0, 3],
    [["sh", "-c", "set -e; false; sleep 5"], 1, 0],
    [["sh", "-c", "while true; do date; sleep 1; done"], 0, Number.POSITIVE_INFINITY],
    [["sh", "-c", "while :; do sleep 1; break; done; exit 2"], 2, 0],
    [["tail", "-F", "/log"], 0, Number.POSITIVE_INFINITY],
    [["tail", "-n5f", "/log"], 0, Number.POSITIVE_INFINITY],
    [["tail", "-n", "5", "/log"], 0, 0],
    [["sleep", "soon"], 1, 0],
    [["sleep", ".5"], 0, 0.5],
    [["env", "A=1", "sleep", "3"], 0, 3],
    [["nginx", "-g", "daemon off;"], 0, Number.POSITIVE_INFINITY],
    [["nginx", "-t"], 0, 0],
  ])("%j: code %i after %d s", (words, exitCode, seconds) =>
    expect(readCommand(words)).toMatchObject({ exitCode, seconds }),
  );
  it.each([
    [["sh", "script.sh"]],
    [["./work"]],
    [["sh", "-c", "./work; exit 3"]],
    [["sh", "-c", "if [ -f x ]; then exit 1; fi"]],
    [["sh", "-c", "until nslookup db; do sleep 2; done"]],
    [["sh", "-c", "cat <<EOF > x\nhello\nEOF"]],
    [["sleep", "$(TIME)"]],
    [["nginx"]],
    [["env", "./serve"]],
  ])("%j: nobody knows", (words) => expect(readCommand(words).unknown).toBe(true));
  it("what is nested deeper than anybody writes is not read", () => {
    for (const words of [["sh", "-c", "(".repeat(10_000)], Array.from({ length: 100_000 }, () => "env")])
      expect(readCommand(words).unknown).toBe(true);
  });
});

const run = (pace: Pace, spec: object = {}, metadata: object = OF_JOB): Promise<World> =>
  onePod(pace, { restartPolicy: "Never", ...spec }, metadata);
const phases = (w: World): string[] =>
  w.writes.filter((x) => x.resource === "pods" && x.subresource === "status").map((x) => x.object?.status.phase);
const command = (...words: string[]) => ({ containers: [{ name: "c", image: "busybox:1", command: words }] });
const container = (w: World) => {
  const { state, lastState, restartCount, ready } = statusOf(w).containerStatuses[0];
  const { waiting, running, terminated } = state;
  return [
    waiting?.reason ?? (running ? "running" : terminated?.reason),
    terminated?.exitCode ?? lastState.terminated?.exitCode,
    restartCount,
    ready,
  ];
};

describe("kubelet: a container that crashes", () => {
  /** The state and restarts of the container after each status write, without repetitions. */
  const shown = (w: World): string[] =>
    w.writes
      .filter((x) => x.resource === "pods" && x.subresource === "status")
      .flatMap(({ object }) => object?.status.containerStatuses ?? [])
      .map(
        ({ state, restartCount }) =>
          `${state.terminated?.reason ?? state.waiting?.reason ?? "Running"} ${restartCount}`,
      )
      .filter((one, i, all) => one !== all[i - 1]);
  const again = (name: string): string[] => [
    "Running 0",
    `${name} 0`,
    "Running 1",
    `${name} 1`,
    "CrashLoopBackOff 1",
    "Running 2",
  ];
  it.each<[Pace, string, string]>([
    ["brisk", "exit 1", "Error"],
    ["brisk", "exit 0", "Completed"],
    ["real", "exit 1", "Error"],
  ])("at pace %s, after %s, shows its end before it is started again", async (pace, script, name) => {
    const w = await run(pace, { restartPolicy: "Always", ...command("sh", "-c", script) }, {});
    await w.pass(30_000);
    expect(shown(w).slice(0, 7)).toEqual(["ContainerCreating 0", ...again(name)]);
    expect(statusOf(w).phase).toBe("Running");
  });
  it("shows the end of an init container, too", async () => {
    const initContainers = [{ name: "i", image: "busybox:1", command: ["false"] }];
    const w = await run("brisk", { restartPolicy: "Always", initContainers }, {});
    const states = new Set<string>();
    for (let i = 0; i < 40; i++) {
      await w.pass(200);
      const { state } = statusOf(w).initContainerStatuses?.[0] ?? { state: {} };
      states.add(state.terminated?.reason ?? state.waiting?.reason ?? "Running");
    }
    expect([...states]).toEqual(["PodInitializing", "Running", "Error", "CrashLoopBackOff"]);
    expect(statusOf(w).phase).toBe("Pending");
  });
  it("starts at once with another image, whatever it waited for", async () => {
    const w = await run("real", { restartPolicy: "Always", ...command("false") }, {});
    await w.pass(16_000);
    expect(container(w)).toEqual(["Error", 1, 1, false]);
    const containers = [{ name: "c", image: "busybox:1.36", command: ["sleep", "3600"] }];
    await w.ctx.client
      .resource<Fixture>(PODS)
      .modify("default", "p", (pod) => ({ ...pod, spec: { ...pod.spec, containers } }));
    await w.pass(2_000);
    expect(container(w)).toEqual(["running", 1, 2, true]);
  });
});

describe("kubelet: pods of Jobs end", () => {
  it("well and at once where nothing takes time", async () => {
    const w = await run("instant");
    expect(phases(w)).toEqual(["Succeeded"]);
    expect(container(w)).toEqual(["Completed", 0, 0, false]);
    const conditions = Object.fromEntries(
      statusOf(w).conditions.map((c: { type: string; status: string; reason?: string }) => [
        c.type,
        `${c.status} ${c.reason ?? ""}`,
      ]),
    );
    expect(conditions).toMatchObject({
      PodReadyToStartContainers: "False ",
      Initialized: "True PodCompleted",
      Ready: "False PodCompleted",
    });
    expect(statusOf(w).podIP).toBe("10.244.0.2");
  });
  it("after a while at other paces", async () => {
    const w = await run("brisk");
    await w.pass(1500);
    expect(phases(w).at(-1)).toBe("Running");
    await w.pass(1_000);
    expect(phases(w).at(-1)).toBe("Succeeded");
  });
  it("when their command has taken its time, at any pace", async () => {
    const w = await run("instant", command("sleep", "30"));
    expect(container(w)).toEqual(["running", undefined, 0, true]);
    await w.pass(29_000);
    expect(statusOf(w).phase).toBe("Running");
    await w.pass(1_000);
    expect(statusOf(w).phase).toBe("Succeeded");
  });
  it("badly, for good", async () => {
    const w = await run("instant", command("sh", "-c", "exit 3"));
    expect([statusOf(w).phase, ...container(w)]).toEqual(["Failed", "Error", 3, 0, false]);
  });
  it("badly, and start again: the first time at once, then later and later", async () => {
    const w = await run("instant", { restartPolicy: "OnFailure", ...command("false") });
    expect([statusOf(w).phase, ...container(w)]).toEqual(["Running", "CrashLoopBackOff", 1, 1, false]);
    expect(statusOf(w).containerStatuses[0].state.waiting.message).toMatch(
      /^back-off 10s restarting failed container=c pod=p_default\(.+\)$/,
    );
    await w.pass(9_000);
    expect(container(w)[2]).toBe(1);
    await w.pass(1_000);
    expect(container(w)).toEqual(["CrashLoopBackOff", 1, 2, false]);
    expect(statusOf(w).containerStatuses[0].state.waiting.message).toContain("back-off 20s");
    expect(w.events.filter((e) => e.reason === "BackOff").map((e) => e.message.replace(/\(.*/, ""))).toEqual([
      "Back-off restarting failed container c in pod p_default",
      "Back-off restarting failed container c in pod p_default",
    ]);
  });
  it("when the last of their containers has, sidecars with them", async () => {
    const w = await run("instant", {
      initContainers: [{ name: "side", image: "i:1", restartPolicy: "Always" }],
      containers: [
        { name: "a", image: "i:1", command: ["sleep", "2"] },
        { name: "b", image: "i:1", command: ["sleep", "4"] },
      ],
    });
    await w.pass(2_000);
    const states = () => statusOf(w).containerStatuses.map((c: { state: object }) => Object.keys(c.state)[0]);
    expect([statusOf(w).phase, states()]).toEqual(["Running", ["terminated", "running"]]);
    await w.pass(2_000);
    expect([statusOf(w).phase, states(), Object.keys(statusOf(w).initContainerStatuses[0].state)]).toEqual([
      "Succeeded",
      ["terminated", "terminated"],
      ["terminated"],
    ]);
  });
  it("others whose command nobody knows run on", async () => {
    const w = await run("instant", command("./serve"), {});
    await w.pass(5_000);
    expect(statusOf(w).phase).toBe("Running");
  });
  it("go when they are deleted, also after their end", async () => {
    const w = await run("instant");
    await w.ctx.client.resource<Fixture>(PODS).delete("default", "p");
    await w.settle();
    expect(w.store(PODS).get("default", "p")).toBeUndefined();
  });
});
