import { afterEach, describe, expect, it } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { STOPPED_ANNOTATION } from "../../../kubelet/node/status.js";
import { claim, pod, withClaim, workload } from "./support.js";

let cluster: Cluster;
afterEach(() => cluster.stop());

const WAITS_FOR_KUBELET = "a StatefulSet does not replace web-0 until the kubelet confirms the deletion";
const TIED = "the storage of claim data-web-0 is tied to";

/** Starts a StatefulSet with one pod and its claim. Returns the name of the pod's node. */
async function startSet(options: ClusterOptions = {}, spec: Record<string, unknown> = {}): Promise<string> {
  cluster = await startCluster({ clock: "manual", nodes: 3, dnsPort: false, ...options });
  const containers = [{ name: "app", image: "nginx", volumeMounts: [{ name: "data", mountPath: "/data" }] }];
  const set = workload(
    "StatefulSet",
    "web",
    { spec: { containers, ...spec } },
    { replicas: 1, volumeClaimTemplates: [claim("data")] },
  );
  await cluster.apply({ apiVersion: "apps/v1", ...set });
  await advance(30);
  return (await cluster.get("pod/web-0")).spec?.nodeName ?? "";
}

async function stopNode(name: string): Promise<void> {
  await cluster.patch(`node/${name}`, { metadata: { annotations: { [STOPPED_ANNOTATION]: "true" } } });
  await cluster.settle();
}

const advance = async (seconds: number) => cluster.time?.advance(seconds * 1000);
const causeOf = async (object: string) => (await cluster.why(object)).causes?.[0].message.split("\n") ?? [];
const forceDelete = (name: string) =>
  cluster.client
    .resource({ group: "", version: "v1", resource: "pods" })
    .delete("default", name, { gracePeriodSeconds: 0 });

describe("the explanation of a stopped node", () => {
  it("gives the same outlook for the node, the workload, the pod and the claim, and the eviction keeps to it", async () => {
    const node = await startSet();
    await stopNode(node);
    async function expectOutlook(...eviction: unknown[]): Promise<void> {
      const tie = expect.stringMatching(`^${TIED} zone local-., where no other node is Ready$`);
      for (const object of [`node/${node}`, "sts/web", "pod/web-0", "pvc/data-web-0"])
        expect((await causeOf(object)).slice(1), object).toEqual([...eviction, WAITS_FOR_KUBELET, tie]);
    }
    await expectOutlook("the eviction of web-0 is due 5 min after the node is tainted as unreachable");
    await advance(70);
    await expectOutlook("the eviction of web-0 is due in 4 min 45 s");
    await advance(284);
    await expectOutlook("the eviction of web-0 is due in 1 s");
    await advance(1);
    await expectOutlook();
    expect((await cluster.why("pvc/data-web-0")).storage?.lines[0]).toContain("web-0 (statefulset/web)");

    await forceDelete("web-0");
    await advance(5);
    expect((await causeOf("pvc/data-web-0"))[0]).toMatch(/^web-0 fits no node: claim data-web-0 is in zone/);
    await cluster.patch("sts/web", { spec: { replicas: 0 } });
    await advance(5);
    const { text, storage } = await cluster.why("pvc/data-web-0");
    expect(text).toMatch(/^node \S+ is not Ready/);
    expect(storage?.lines[0]).toBe(`its pod is gone, but the volume is still attached to node ${node}`);
  });

  it("does not call a claim unused while its deleted pod may still run", async () => {
    const node = await startSet({ environment: "kind" });
    await stopNode(node);
    await cluster.patch("sts/web", { spec: { replicas: 0 } });
    await forceDelete("web-0");
    await advance(5);
    const { storage } = await cluster.why("pvc/data-web-0");
    expect(storage?.lines[0]).toBe(`no pod names it, but node ${node} cannot report whether it is still mounted`);
  });

  const FOREVER = { tolerations: [{ operator: "Exists" }] };
  it.each([
    ["another node in the zone", { nodes: 6 }, {}, /tied to zone local-., so a new pod can run only there/],
    ["a local volume", { environment: "kind" }, {}, /tied to node node-., so a new pod can run only there/],
    ["the only node", { nodes: 1 }, {}, /^no pod is evicted while no node is Ready$/m],
    ["an endless toleration", {}, FOREVER, /^a toleration without a time limit prevents the eviction of web-0$/m],
  ] as const)("allows for %s", async (_, options, spec, expected) => {
    await stopNode(await startSet(options, spec));
    await advance(70);
    expect((await causeOf("sts/web")).join("\n")).toMatch(expected);
  });
});

describe("the explanation of a bound claim", () => {
  it("names the pod that it keeps off all nodes, until that pod runs", async () => {
    const node = await startSet();
    await cluster.patch(`node/${node}`, { spec: { unschedulable: true } });
    await forceDelete("web-0");
    await advance(5);
    expect((await causeOf("pvc/data-web-0"))[0]).toMatch(/^web-0 fits no node: .* is cordoned$/);
    await cluster.patch(`node/${node}`, { spec: { unschedulable: false } });
    await advance(30);
    expect((await cluster.why("pvc/data-web-0")).text).toMatch(/^claim data-web-0 is ready/m);
  });

  it("is not blamed for a pod that is Pending for another reason", async () => {
    await startSet();
    const spec = { ...withClaim("data-web-0"), nodeSelector: { disk: "none" } };
    await cluster.apply({ apiVersion: "v1", ...pod("picky", { spec }) });
    await advance(5);
    expect((await cluster.why("pvc/data-web-0")).text).toMatch(/^claim data-web-0 is ready/m);
  });
});
