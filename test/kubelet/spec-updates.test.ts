import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Pace } from "../../kubelet/index.js";
import type { Fixture } from "../support/fixture.js";
import { onePod, PODS, restartKubelet, statusOf } from "./one-pod.js";
import type { World } from "./world.js";

const change = async (w: World, spec: (old: KubeObject["spec"]) => object): Promise<void> => {
  await w.ctx.client
    .resource<Fixture>(PODS)
    .modify("default", "p", (pod) => ({ ...pod, spec: { ...pod.spec, ...spec(pod.spec) } }));
  await w.settle();
};
const setImage = (w: World, image: string): Promise<void> =>
  change(w, ({ containers: [c, ...more] }) => ({ containers: [{ ...c, image }, ...more] }));
const runContainer = (pace: Pace, container: object, spec: object = {}): Promise<World> =>
  onePod(pace, { containers: [{ name: "c", ...container }], ...spec }, {});
const now = (w: World): unknown[] => {
  const { phase, containerStatuses } = statusOf(w);
  const { state, lastState, restartCount, image } = containerStatuses[0];
  return [phase, state.waiting?.reason ?? Object.keys(state)[0], lastState.terminated?.exitCode, restartCount, image];
};

describe("changing a container's image", () => {
  it.each(["Always", "OnFailure", "Never"])("restarts the container with restartPolicy %s", async (restartPolicy) => {
    const w = await runContainer("instant", { image: "nginx:1.25" }, { restartPolicy });
    await setImage(w, "nginx:1.27");
    expect(now(w)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
    expect(w.events.filter((e) => e.reason === "Killing").map((e) => e.message)).toEqual([
      "Container c definition changed, will be restarted",
    ]);
  });
  it("restarts the container after a delay at the brisk pace", async () => {
    const w = await runContainer("brisk", { image: "nginx:1.25" });
    await w.pass(5_000);
    await setImage(w, "nginx:1.27");
    expect(now(w)).toEqual(["Running", "running", undefined, 0, "docker.io/library/nginx:1.25"]);
    expect(statusOf(w).observedGeneration).toBe(2);
    await w.pass(1_000);
    expect(now(w)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
  });
  it("kills a process that ignores SIGTERM with exit code 137", async () => {
    const w = await runContainer("instant", { image: "busybox:1.36", command: ["sleep", "600"] });
    await setImage(w, "busybox:1.37");
    expect(now(w)).toEqual(["Running", "running", 137, 1, "docker.io/library/busybox:1.37"]);
  });
  it("stops the old container even if the new image cannot be pulled", async () => {
    const w = await runContainer("instant", { image: "nginx:1.25" });
    await setImage(w, "nginx:1.161");
    expect(now(w)).toEqual(["Running", "ImagePullBackOff", 0, 0, "docker.io/library/nginx:1.25"]);
    await setImage(w, "nginx:1.27");
    expect(now(w)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
  });
  it("completes the pod if the pull fails with restartPolicy Never", async () => {
    const w = await runContainer("instant", { image: "nginx:1.25" }, { restartPolicy: "Never" });
    await setImage(w, "nginx:1.161");
    expect(now(w).slice(0, 4)).toEqual(["Succeeded", "terminated", undefined, 0]);
  });
  it("resets CrashLoopBackOff", async () => {
    const w = await runContainer("instant", { image: "mysql:8.4" });
    expect(now(w).slice(1, 4)).toEqual(["CrashLoopBackOff", 1, 1]);
    await setImage(w, "nginx:1.27");
    expect(now(w)).toEqual(["Running", "running", 1, 2, "docker.io/library/nginx:1.27"]);
  });
});

describe("an ephemeral container", () => {
  const debug = (w: World, container: object): Promise<void> =>
    change(w, ({ ephemeralContainers = [] }) => ({ ephemeralContainers: [...ephemeralContainers, container] }));
  const ephemeral = (w: World) => statusOf(w).ephemeralContainerStatuses;
  it("starts with a status and Events, and is never restarted", async () => {
    const w = await runContainer("brisk", { image: "nginx:1.27" });
    await w.pass(5_000);
    const before = w.events.length;
    await debug(w, { name: "dbg", image: "busybox:1.36", command: ["sleep", "100"] });
    expect(ephemeral(w)).toMatchObject([
      { name: "dbg", state: { waiting: { reason: "ContainerCreating" } }, restartCount: 0 },
    ]);
    await w.pass(1_000);
    expect(ephemeral(w)).toMatchObject([
      { ready: false, image: "docker.io/library/busybox:1.36", state: { running: {} } },
    ]);
    expect(Object.keys(ephemeral(w)[0])).not.toContain("started");
    expect(w.events.slice(before).map((e) => [e.reason, e.fieldPath])).toEqual(
      ["Pulling", "Pulled", "Created", "Started"].map((reason) => [reason, "spec.ephemeralContainers{dbg}"]),
    );
    await w.pass(200_000);
    expect(ephemeral(w)).toMatchObject([
      { state: { terminated: { exitCode: 0, reason: "Completed" } }, restartCount: 0 },
    ]);
    expect(now(w).slice(0, 4)).toEqual(["Running", "running", undefined, 0]);
  });
  it("does not wait for init containers, and survives a kubelet restart", async () => {
    const w = await runContainer(
      "instant",
      { image: "nginx" },
      { initContainers: [{ name: "i", image: "busybox", command: ["sleep", "1000"] }] },
    );
    await debug(w, { name: "dbg", image: "busybox", stdin: true });
    expect(ephemeral(w)).toMatchObject([{ state: { running: {} } }]);
    await restartKubelet(w, "instant");
    await w.pass(2_000_000);
    expect(ephemeral(w)).toMatchObject([{ state: { running: {} }, restartCount: 0 }]);
    expect(statusOf(w).phase).toBe("Running");
  });
  it("does not affect others when its pull fails, and is stopped when the pod finishes", async () => {
    const w = await runContainer("instant", { image: "busybox", command: ["sleep", "60"] }, { restartPolicy: "Never" });
    await debug(w, { name: "bad", image: "busybx" });
    await debug(w, { name: "dbg", image: "busybox", stdin: true });
    expect(ephemeral(w)).toMatchObject([
      { state: { waiting: { reason: "ImagePullBackOff" } } },
      { state: { running: {} } },
    ]);
    await w.pass(60_000);
    expect([statusOf(w).phase, Object.keys(ephemeral(w)[1].state)]).toEqual(["Succeeded", ["terminated"]]);
  });
});
