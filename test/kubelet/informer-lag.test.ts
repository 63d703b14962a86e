import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import { NODES, PODS } from "../../client/api.js";
import type { Informers, ResourceRef } from "../../client/client.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { createKubelet, defaultNodes } from "../../kubelet/index.js";
import { FakeControlPlane } from "./fake-control-plane.js";

const keyOf = ({ metadata: { namespace = "", name } }: KubeObject): string => `${namespace}/${name}`;

/** The delay of informer events, as on a slow connection. A pod changes state several times meanwhile. */
const LATE_MS = 700;

function lateInformers({ store, clock }: Pick<FakeControlPlane, "store" | "clock">): Informers {
  const seen = new FakeControlPlane();
  const followed = new Set<string>();
  const informer = (ref: ResourceRef) => {
    const late = seen.store(ref);
    if (followed.has(ref.resource)) return late;
    followed.add(ref.resource);
    const put = (object: KubeObject): void => void clock.setTimeout(() => late.put(keyOf(object), object), LATE_MS);
    store(ref).handle({
      add: put,
      update: put,
      delete: (object) => void clock.setTimeout(() => late.drop(keyOf(object)), LATE_MS),
    });
    return late;
  };
  return { informer: informer as unknown as Informers["informer"], stop() {} };
}

/** All of the kubelet's writes and Events for a pod, until it is deleted. */
async function lifeOf(spec: object, isLate: boolean): Promise<object> {
  const cluster = new FakeControlPlane();
  const ctx: ControllerContext = isLate
    ? { ...cluster.ctx, informers: lateInformers({ store: (ref) => cluster.store(ref), clock: cluster.clock }) }
    : cluster.ctx;
  const kubelet = createKubelet({ pace: "brisk" }).start(ctx);
  for (const node of defaultNodes(1)) await cluster.add(NODES, node);
  await cluster.advance(5000);
  const metadata = { name: "p", namespace: "default", uid: "u" };
  await cluster.add(PODS, {
    metadata,
    spec: { nodeName: "node-0", containers: [{ name: "c", image: "nginx" }], ...spec },
    status: { phase: "Pending" },
  });
  await cluster.advance(30_000);
  const { phase, reason } = cluster.store(PODS).get("default", "p")?.status ?? {};
  await cluster.ctx.client.resource(PODS).delete("default", "p");
  await cluster.advance(5000);
  kubelet.stop();
  const writes = cluster.writes
    .filter((w) => w.resource === "pods")
    .map(({ verb, user, subresource }) => `${user}: ${verb} ${subresource}`);
  const messages = cluster.events.filter(({ about }) => about === "Pod/p").map((event) => event.message);
  return { phase, reason, writes, said: messages, isGone: cluster.store(PODS).get("default", "p") === undefined };
}

describe("a kubelet with delayed informers", () => {
  it.each<[string, object, object]>([
    ["runs", {}, { phase: "Running" }],
    [
      "completes",
      { restartPolicy: "Never", containers: [{ name: "c", image: "busybox", command: ["true"] }] },
      { phase: "Succeeded" },
    ],
    ["crashes", { containers: [{ name: "c", image: "busybox", command: ["false"] }] }, { phase: "Running" }],
    ["has a nonexistent image", { containers: [{ name: "c", image: "nginx:no-such" }] }, { phase: "Pending" }],
    [
      "is too large",
      { containers: [{ name: "c", image: "nginx", resources: { requests: { cpu: "99" } } }] },
      { phase: "Failed", reason: "OutOfcpu" },
    ],
    [
      "exceeds its deadline while waiting for volumes",
      {
        activeDeadlineSeconds: 5,
        containers: [{ name: "c", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
        volumes: [{ name: "v", configMap: { name: "gone" } }],
      },
      { phase: "Failed", reason: "DeadlineExceeded" },
    ],
  ])("makes the same writes and Events as usual for a pod that %s", async (_, spec, expected) => {
    const [late, usual] = [await lifeOf(spec, true), await lifeOf(spec, false)];
    expect(late).toMatchObject({ ...expected, isGone: true });
    expect(late).toEqual(usual);
  });
});
