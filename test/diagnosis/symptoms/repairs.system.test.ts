/**
 * Plants each mistake in a namespace of its own, waits for its Warning Event, and repairs it in place. No warning may
 * remain. MOCKUBE_SEED=7 chooses another order.
 */
import { expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { listAll } from "../../random/state.js";
import type { Json } from "../../support/http.js";
import {
  claim,
  deployment,
  type Manifest,
  manifest,
  pod,
  script,
  secretVariable,
  start,
  statefulSet,
} from "../support.js";

type Action = (cluster: Cluster, scope: { namespace: string }) => Promise<unknown>;

const apply =
  (...objects: Manifest[]): Action =>
  (cluster, scope) =>
    cluster.apply(objects, scope);
const run =
  (text: string): Action =>
  (cluster, scope) =>
    cluster.exec("pod/shop", ["sh", "-c", text], scope);
const ready =
  (object: string): Action =>
  (cluster, scope) =>
    cluster.wait(object, "ready", { ...scope, timeoutMs: 60_000 });

/** The probe fails three times in a row, which is below its threshold. */
const failingProbe = (field: string) => ({
  reason: "Unhealthy",
  count: 3,
  plant: [
    apply(
      pod("shop", {
        ...script("sleep 99999"),
        [field]: { exec: { command: ["test", "!", "-e", "/tmp/down"] }, periodSeconds: 1, failureThreshold: 900 },
      }),
    ),
    ready("pod/shop"),
    run("touch /tmp/down"),
  ],
  repair: run("rm /tmp/down"),
});
const mounting = (source: object) =>
  deployment({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, { volumes: [{ name: "data", ...source }] });
const BUDGET = manifest("policy/v1", "PodDisruptionBudget", "shop", {
  spec: { maxUnavailable: 1, selector: { matchLabels: { app: "shop" } } },
});

const MISTAKES: Readonly<Record<string, { reason: string; count?: number; plant: Action[]; repair: Action }>> = {
  readiness: failingProbe("readinessProbe"),
  liveness: failingProbe("livenessProbe"),
  account: {
    reason: "FailedCreate",
    plant: [apply(statefulSet({}, { serviceAccountName: "shop" }))],
    repair: apply(manifest("v1", "ServiceAccount", "shop")),
  },
  secret: {
    reason: "Failed",
    plant: [apply(deployment(secretVariable("login", "token")))],
    repair: apply(manifest("v1", "Secret", "login", { stringData: { token: "swordfish" } })),
  },
  config: {
    reason: "FailedMount",
    plant: [apply(mounting({ configMap: { name: "settings" } }))],
    repair: apply(manifest("v1", "ConfigMap", "settings")),
  },
  claim: {
    reason: "FailedScheduling",
    plant: [apply(mounting({ persistentVolumeClaim: { claimName: "data" } }))],
    repair: apply(claim()),
  },
  image: {
    reason: "Failed",
    plant: [apply(pod("shop", { image: "nginx:9.99" }))],
    repair: apply(pod("shop", { image: "nginx:1.27" })),
  },
  orphans: {
    reason: "UnmanagedPods",
    plant: [
      apply(statefulSet(), BUDGET),
      ready("sts/shop"),
      (cluster, scope) => cluster.delete("sts/shop", { ...scope, cascade: "orphan", timeoutMs: 60_000 }),
    ],
    repair: apply(statefulSet()),
  },
};

it.each(["manual", "real"] as const)(
  "is quiet after repairs, with the %s clock",
  { timeout: 180_000 },
  async (clock) => {
    const cluster = await start({ clock, pace: "instant" });
    const random = seededRandom(Number(process.env.MOCKUBE_SEED ?? 1));
    const mistakes = Object.entries(MISTAKES)
      .map(([namespace, mistake]) => ({ ...mistake, namespace, rank: random() }))
      .sort((a, b) => a.rank - b.rank);
    const poll = (read: () => Promise<string[]>) =>
      expect.poll(
        async () => {
          if (clock === "manual") await cluster.time.advance(1000);
          return read();
        },
        { timeout: 60_000, interval: clock === "manual" ? 1 : 250 },
      );

    for (const { namespace, plant } of mistakes) {
      await cluster.apply(manifest("v1", "Namespace", namespace));
      for (const action of plant) await action(cluster, { namespace });
    }
    await poll(async () => {
      const events: readonly Json[] = await listAll(cluster, "events");
      const unseen = mistakes.filter(
        ({ namespace, reason, count = 1 }) =>
          !events.some(
            (event) => event.metadata.namespace === namespace && event.reason === reason && (event.count ?? 1) >= count,
          ),
      );
      return unseen.map(({ namespace }) => namespace);
    }).toEqual([]);

    for (const { namespace, repair } of mistakes) await repair(cluster, { namespace });
    // An Event that has only grown old would stay as a note, so waiting cannot make this pass.
    const deadline = cluster.clock.now() + 120_000;
    await poll(async () => {
      const { findings } = await cluster.check({ timeoutMs: 0 });
      return findings
        .filter(({ severity, code }) => severity !== "note" || code === "WarningEvent")
        .map(({ object, message }) => `${object.namespace}: ${message}`);
    }).toEqual([]);
    expect(cluster.clock.now()).toBeLessThan(deadline);
  },
);
