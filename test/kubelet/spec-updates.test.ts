import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Pace } from "../../kubelet/index.js";
import type { Fixture } from "../support/fixture.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, restartKubelet, statusOf } from "./one-pod.js";

const change = async (cluster: FakeControlPlane, spec: (old: KubeObject["spec"]) => object): Promise<void> => {
  await cluster.ctx.client
    .resource<Fixture>(PODS)
    .modify("default", "p", (pod) => ({ ...pod, spec: { ...pod.spec, ...spec(pod.spec) } }));
  await cluster.settle();
};
const setImage = (cluster: FakeControlPlane, image: string): Promise<void> =>
  change(cluster, ({ containers: [c, ...more] }) => ({ containers: [{ ...c, image }, ...more] }));
const runContainer = (pace: Pace, container: object, spec: object = {}): Promise<FakeControlPlane> =>
  onePod(pace, { containers: [{ name: "c", ...container }], ...spec }, {});
const now = (cluster: FakeControlPlane): unknown[] => {
  const { phase, containerStatuses } = statusOf(cluster);
  const { state, lastState, restartCount, image } = containerStatuses[0];
  return [phase, state.waiting?.reason ?? Object.keys(state)[0], lastState.terminated?.exitCode, restartCount, image];
};

describe("changing a container's image", () => {
  it.each(["Always", "OnFailure", "Never"])("restarts the container with restartPolicy %s", async (restartPolicy) => {
    const cluster = await runContainer("instant", { image: "nginx:1.25" }, { restartPolicy });
    await setImage(cluster, "nginx:1.27");
    expect(now(cluster)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
    expect(cluster.events.filter((e) => e.reason === "Killing").map((e) => e.message)).toEqual([
      "Container c definition changed, will be restarted",
    ]);
  });
  it("restarts the container after a delay at the brisk pace", async () => {
    const cluster = await runContainer("brisk", { image: "nginx:1.25" });
    await cluster.advance(5_000);
    await setImage(cluster, "nginx:1.27");
    expect(now(cluster)).toEqual(["Running", "running", undefined, 0, "docker.io/library/nginx:1.25"]);
    expect(statusOf(cluster).observedGeneration).toBe(2);
    await cluster.advance(1_000);
    expect(now(cluster)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
  });
  it("kills a process that ignores SIGTERM with exit code 137", async () => {
    const cluster = await runContainer("instant", { image: "busybox:1.36", command: ["sleep", "600"] });
    await setImage(cluster, "busybox:1.37");
    expect(now(cluster)).toEqual(["Running", "running", 137, 1, "docker.io/library/busybox:1.37"]);
  });
  it("stops the old container even if the new image cannot be pulled", async () => {
    const cluster = await runContainer("instant", { image: "nginx:1.25" });
    await setImage(cluster, "nginx:1.161");
    expect(now(cluster)).toEqual(["Running", "ImagePullBackOff", 0, 0, "docker.io/library/nginx:1.25"]);
    await setImage(cluster, "nginx:1.27");
    expect(now(cluster)).toEqual(["Running", "running", 0, 1, "docker.io/library/nginx:1.27"]);
  });
  it("completes the pod if the pull fails with restartPolicy Never", async () => {
    const cluster = await runContainer("instant", { image: "nginx:1.25" }, { restartPolicy: "Never" });
    await setImage(cluster, "nginx:1.161");
    expect(now(cluster).slice(0, 4)).toEqual(["Succeeded", "terminated", undefined, 0]);
  });
  it("resets CrashLoopBackOff", async () => {
    const cluster = await runContainer("instant", { image: "mysql:8.4" });
    expect(now(cluster).slice(1, 4)).toEqual(["CrashLoopBackOff", 1, 1]);
    await setImage(cluster, "nginx:1.27");
    expect(now(cluster)).toEqual(["Running", "running", 1, 2, "docker.io/library/nginx:1.27"]);
  });
});

describe("an ephemeral container", () => {
  const debug = (cluster: FakeControlPlane, container: object): Promise<void> =>
    change(cluster, ({ ephemeralContainers = [] }) => ({ ephemeralContainers: [...ephemeralContainers, container] }));
  const ephemeral = (cluster: FakeControlPlane) => statusOf(cluster).ephemeralContainerStatuses;
  it("starts with a status and Events, and is never restarted", async () => {
    const cluster = await runContainer("brisk", { image: "nginx:1.27" });
    await cluster.advance(5_000);
    const before = cluster.events.length;
    await debug(cluster, { name: "dbg", image: "busybox:1.36", command: ["sleep", "100"] });
    expect(ephemeral(cluster)).toMatchObject([
      { name: "dbg", state: { waiting: { reason: "ContainerCreating" } }, restartCount: 0 },
    ]);
    await cluster.advance(1_000);
    expect(ephemeral(cluster)).toMatchObject([
      { ready: false, image: "docker.io/library/busybox:1.36", state: { running: {} } },
    ]);
    expect(Object.keys(ephemeral(cluster)[0])).not.toContain("started");
    expect(cluster.events.slice(before).map((e) => [e.reason, e.fieldPath])).toEqual(
      ["Pulling", "Pulled", "Created", "Started"].map((reason) => [reason, "spec.ephemeralContainers{dbg}"]),
    );
    await cluster.advance(200_000);
    expect(ephemeral(cluster)).toMatchObject([
      { state: { terminated: { exitCode: 0, reason: "Completed" } }, restartCount: 0 },
    ]);
    expect(now(cluster).slice(0, 4)).toEqual(["Running", "running", undefined, 0]);
  });
  it("does not wait for init containers, and survives a kubelet restart", async () => {
    const cluster = await runContainer(
      "instant",
      { image: "nginx" },
      { initContainers: [{ name: "i", image: "busybox", command: ["sleep", "1000"] }] },
    );
    await debug(cluster, { name: "dbg", image: "busybox", stdin: true });
    expect(ephemeral(cluster)).toMatchObject([{ state: { running: {} } }]);
    await restartKubelet(cluster, "instant");
    await cluster.advance(2_000_000);
    expect(ephemeral(cluster)).toMatchObject([{ state: { running: {} }, restartCount: 0 }]);
    expect(statusOf(cluster).phase).toBe("Running");
  });
  it("does not affect others when its pull fails, and is stopped when the pod finishes", async () => {
    const cluster = await runContainer(
      "instant",
      { image: "busybox", command: ["sleep", "60"] },
      { restartPolicy: "Never" },
    );
    await debug(cluster, { name: "bad", image: "busybx" });
    await debug(cluster, { name: "dbg", image: "busybox", stdin: true });
    expect(ephemeral(cluster)).toMatchObject([
      { state: { waiting: { reason: "ImagePullBackOff" } } },
      { state: { running: {} } },
    ]);
    await cluster.advance(60_000);
    expect([statusOf(cluster).phase, Object.keys(ephemeral(cluster)[1].state)]).toEqual(["Succeeded", ["terminated"]]);
  });
});
