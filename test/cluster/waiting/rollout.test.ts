import { describe, expect, inject, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { manifest, problems, start } from "../../diagnosis/support.js";
import { random } from "../../simulation/random.js";
import { longRunCount } from "../../support/long.js";
import { sampled } from "../../support/sampled.js";

const labels = { app: "shop" };
const template = (version: number) => ({
  metadata: { labels },
  spec: {
    terminationGracePeriodSeconds: 3,
    containers: [
      {
        name: "main",
        image: `example.com/shop:${version}`,
        readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 1, periodSeconds: 1 },
        lifecycle: { preStop: { sleep: { seconds: 2 } } },
      },
    ],
  },
});
const workload = (kind: string, spec: object) =>
  manifest("apps/v1", kind, "shop", { spec: { selector: { matchLabels: labels }, template: template(0), ...spec } });

const isReportedReady = async (cluster: Cluster): Promise<boolean> =>
  (await problems(cluster, "within=0s")).every(({ severity }) => severity !== "error");

/** Judges by the pods' images, so that it shares nothing with the revision hashes that the product uses. */
async function expectRolledOut(cluster: Cluster, kind: string, history: string[]): Promise<void> {
  const { spec } = await cluster.get(`${kind}/shop`);
  const pods = await cluster.list("pods");
  const ordinal = (pod: (typeof pods)[number]) =>
    kind === "StatefulSet" ? Number(`${pod.metadata.name}`.split("-")[1]) : 0;
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const outdated = pods
    .filter((pod) => pod.spec.containers[0].image !== spec.template.spec.containers[0].image)
    .filter((pod) => type !== "OnDelete" && ordinal(pod) >= (rollingUpdate?.partition ?? 0))
    .filter((pod) => !(kind === "Deployment" && pod.metadata.deletionTimestamp));
  const desired = spec.replicas ?? 3;
  const serving = pods.filter(
    (pod) => !pod.metadata.deletionTimestamp && pod.status?.containerStatuses?.[0].ready && ordinal(pod) < desired,
  );
  expect(
    outdated.map(({ metadata }) => metadata.name),
    history.join("\n"),
  ).toEqual([]);
  expect(serving.length, history.join("\n")).toBeGreaterThanOrEqual(desired);
}

const SURGE = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const VARIANTS: [string, object][] = [
  ["StatefulSet", { replicas: 3 }],
  ["StatefulSet", { replicas: 3, podManagementPolicy: "Parallel" }],
  ["Deployment", { replicas: 3 }],
  ["Deployment", { replicas: 3, strategy: { type: "Recreate" } }],
  ["DaemonSet", {}],
  ["DaemonSet", { updateStrategy: SURGE }],
];

function randomChange(kind: string, draw: (below: number) => number): object {
  const choice = draw(6);
  if (choice === 0 && kind !== "DaemonSet") return { replicas: draw(5) };
  if (choice !== 1 || kind === "Deployment") return { template: template(draw(3)) };
  if (draw(4) === 0) return { updateStrategy: { type: "OnDelete", rollingUpdate: null } };
  const rollingUpdate = kind === "StatefulSet" ? { partition: draw(3) } : {};
  return { updateStrategy: { type: "RollingUpdate", rollingUpdate } };
}

describe("the readiness of a rollout", () => {
  const seeds = Array.from({ length: longRunCount(600) || 12 }, (_, i) => i + 1);
  it.each(sampled(seeds, 2))(
    "is never reported while a pod must be replaced, and always afterwards (seed %i)",
    async (seed) => {
      const draw = random(seed * 7919);
      const [kind, initialSpec] = VARIANTS[seed % VARIANTS.length];
      const target = `${kind}/shop`;
      const cluster = await start({ nodes: 3, pace: "real" });
      await cluster.apply(workload(kind, initialSpec));
      const history = [kind];
      for (let step = 0; step < 12; step++) {
        const change = randomChange(kind, draw);
        const isRecreated = draw(8) === 0;
        history.push(isRecreated ? "orphan and recreate" : JSON.stringify(change));
        if (isRecreated) {
          const { spec } = await cluster.get(target);
          await cluster.delete(target, { cascade: "orphan" });
          // As upstream, a DaemonSet takes an adopted pod for updated if its template generation happens to be identical.
          const metadata = {
            name: "shop",
            annotations: { "deprecated.daemonset.template.generation": `${100 * (step + 1)}` },
          };
          await cluster.apply({ ...workload(kind, { ...spec, template: template(draw(3)) }), metadata });
        } else await cluster.patch(target, { spec: change }, { type: "merge" });

        for (let ticks = draw(4); ticks >= 0; ticks--) {
          if (await isReportedReady(cluster)) await expectRolledOut(cluster, kind, history);
          await cluster.time.advance(draw(3000));
        }
        if (draw(3) > 0) continue;
        await cluster.wait(target, "ready");
        await expectRolledOut(cluster, kind, history);
      }
    },
  );

  // these are not random, so `npm test` has run them
  if (inject("cases") === "rest") return;

  it("does not count pods below the partition as updated after a rollback", async () => {
    const cluster = await start({ pace: "real" });
    await cluster.apply(workload("StatefulSet", { replicas: 4, updateStrategy: { rollingUpdate: { partition: 2 } } }));
    for (const version of [0, 1, 0]) {
      await cluster.patch("statefulset/shop", { spec: { template: template(version) } });
      await cluster.wait("statefulset/shop", "ready");
      await expectRolledOut(cluster, "StatefulSet", []);
    }
  });

  it("trusts a status that a test writes when no controller runs", async () => {
    const cluster = await start({ controllers: false });
    await cluster.apply(workload("StatefulSet", { replicas: 2 }));
    const status = { observedGeneration: 1, replicas: 2, readyReplicas: 2 };
    await cluster.patch("statefulset/shop", { status }, { subresource: "status" });
    expect(await cluster.wait("statefulset/shop", "ready")).toMatchObject({ status });
  });
});
