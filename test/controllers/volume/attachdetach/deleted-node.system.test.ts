import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { ClusterOptions } from "../../../../cluster/index.js";
import { claimOf, podOf, sized, usingClaim, VolumeScenario } from "../scenario.js";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
/** Two nodes in the same zone. */
const [LOST, SPARE] = ["node-0", "node-3"];
const PODS = { group: "", version: "v1", resource: "pods" };

const podOn = (name: string, node: string): object =>
  podOf(name, { nodeSelector: { "kubernetes.io/hostname": node } }, usingClaim("data"));

/** Starts a cluster in which the pod `old` has mounted a disk on the node `LOST`. */
async function start(pace: ClusterOptions["pace"], kubernetesVersion?: "1.38"): Promise<VolumeScenario> {
  const scenario = await VolumeScenario.start({ environment: "gke", nodes: 4, pace, kubernetesVersion });
  await scenario.apply(claimOf("data", "standard-rwo"), podOn("old", LOST));
  expect(await scenario.phase("pod/old")).toBe("Running");
  return scenario;
}

// `settle()` would run the clock to the end of the wait.
const advance = ({ cluster }: VolumeScenario, ms: number) => cluster.time.advance(ms);
const attachedNodes = async ({ cluster }: VolumeScenario): Promise<string[]> =>
  (await cluster.list("volumeattachments")).map(({ spec }) => spec.nodeName);
const forceDeleteOldPod = ({ cluster }: VolumeScenario) =>
  cluster.client.resource(PODS).delete("default", "old", { gracePeriodSeconds: 0 });

/** Deletes the node `LOST`. Returns a function that registers it again. */
async function deleteNode({ cluster }: VolumeScenario): Promise<() => Promise<unknown>> {
  const { name, labels, annotations } = (await cluster.get<KubeObject>(`node/${LOST}`)).metadata;
  await cluster.delete(`node/${LOST}`);
  return () => cluster.apply({ apiVersion: "v1", kind: "Node", metadata: { name, labels, annotations } });
}

describe("volumes of a deleted node", () => {
  it("keeps them attached for six minutes after their pod is gone at the real pace", async () => {
    const scenario = await start("real");
    await deleteNode(scenario);
    await advance(scenario, 35 * SECOND);
    await forceDeleteOldPod(scenario);
    await scenario.cluster.apply(podOn("new", SPARE) as KubeObject);
    await advance(scenario, 6 * MINUTE - SECOND);
    expect(await attachedNodes(scenario)).toEqual([LOST]);
    expect(await scenario.messages("pod/new", "FailedAttachVolume")).toEqual([expect.stringContaining("Multi-Attach")]);
    expect((await scenario.cluster.why("pod/new")).text).toContain("forced detach in 1 s");
    await advance(scenario, 20 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([SPARE]);
    expect(await scenario.phase("pod/new")).toBe("Running");
  });

  it.each([
    ["is gone", true],
    ["still exists", false],
  ])("detaches them 30 seconds after the deletion at the brisk pace if their pod %s", async (_, isPodDeleted) => {
    const scenario = await start("brisk");
    await deleteNode(scenario);
    await advance(scenario, 10 * SECOND);
    if (isPodDeleted) await forceDeleteOldPod(scenario);
    await advance(scenario, 19 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([LOST]);
    await advance(scenario, 2 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([]);
  });

  it("detaches them as soon as their pod is gone in 1.38", async () => {
    const scenario = await start("real", "1.38");
    await deleteNode(scenario);
    await scenario.cluster.apply(podOn("new", SPARE) as KubeObject);
    await advance(scenario, 10 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([LOST]);
    expect((await scenario.cluster.why("pod/new")).text).toContain("a pod on that node still needs it");
    await forceDeleteOldPod(scenario);
    await advance(scenario, 20 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([SPARE]);
  });

  it("detaches them at once at the instant pace", async () => {
    const scenario = await start("instant");
    await deleteNode(scenario);
    await advance(scenario, 0);
    expect(await attachedNodes(scenario)).toEqual([]);
  });

  it("counts the time that a stopped node had already been waited for", async () => {
    const scenario = await start("real");
    await scenario.cluster.fault({ node: LOST });
    await forceDeleteOldPod(scenario);
    await advance(scenario, 5 * MINUTE);
    await deleteNode(scenario);
    await advance(scenario, 59 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([LOST]);
    await advance(scenario, 2 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([]);
  });

  it("detaches them when the node registers again without their pod", async () => {
    const scenario = await start("real");
    const register = await deleteNode(scenario);
    await advance(scenario, 2 * MINUTE);
    expect(await attachedNodes(scenario)).toEqual([LOST]);
    await register();
    await advance(scenario, SECOND);
    expect(await attachedNodes(scenario)).toEqual([]);
  });

  it("lists them in the status of a node that registers again in time, without attaching them again", async () => {
    const scenario = await start("brisk");
    const register = await deleteNode(scenario);
    await advance(scenario, 10 * SECOND);
    await register();
    await advance(scenario, 10 * MINUTE);
    const { status } = await scenario.cluster.get<KubeObject>(`node/${LOST}`);
    expect([status.volumesAttached.length, status.volumesInUse.length]).toEqual([1, 1]);
    const events = (await scenario.cluster.events()).filter(({ reason }) => reason === "SuccessfulAttachVolume");
    expect(events.map(({ count }) => count)).toEqual([1]);
  });

  it("does not attach them to that node again after their VolumeAttachment is deleted", async () => {
    const scenario = await start("real");
    await deleteNode(scenario);
    await scenario.cluster.apply(podOn("new", SPARE) as KubeObject);
    await advance(scenario, 5 * SECOND);
    const [{ metadata }] = await scenario.cluster.list("volumeattachments");
    expect((await scenario.cluster.why("pod/new")).text).toContain("the node has not confirmed the unmount");
    await scenario.cluster.delete(`volumeattachment/${metadata.name}`);
    await advance(scenario, 15 * SECOND);
    expect(await attachedNodes(scenario)).toEqual([SPARE]);
    expect(await scenario.phase("pod/new")).toBe("Running");
  });

  it("detaches them in a fork, as a restarted controller does, and keeps waiting in the original", async () => {
    const scenario = await start("real");
    await deleteNode(scenario);
    await advance(scenario, 2 * MINUTE);
    const fork = new VolumeScenario(await scenario.cluster.fork());
    await advance(fork, SECOND);
    expect([await attachedNodes(scenario), await attachedNodes(fork)]).toEqual([[LOST], []]);
  });

  it.each(["instant", "real"] as const)(
    "finishes their expansion when the node returns at the %s pace",
    async (pace) => {
      const scenario = await start(pace);
      const register = await deleteNode(scenario);
      await scenario.cluster.patch("pvc/data", { spec: sized("2Gi") });
      await advance(scenario, 5 * SECOND);
      await register();
      await advance(scenario, 10 * SECOND);
      const { status } = await scenario.cluster.get<KubeObject>("pvc/data");
      expect([status.capacity.storage, status.conditions]).toEqual(["2Gi", undefined]);
    },
  );
});
