import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { WriteLoopDetector } from "../../../diagnosis/records/write-loops.js";
import type { StoredUpdate } from "../../../server/pipeline/contracts/types.js";
import { changedFields } from "../../../server/pipeline/write/update-report.js";
import { deployment, manifest, problems, start } from "../support.js";

describe("WriteLoopDetector", () => {
  const UPDATE: StoredUpdate = {
    group: "example.com",
    version: "v1",
    kind: "Shop",
    namespace: "default",
    name: "a",
    uid: "1",
    user: "admin",
    manager: "shop",
    isInProcess: false,
  };
  const BUILT_IN = { isInProcess: true, user: "system:kube-controller-manager" };
  const POD = { ...BUILT_IN, kind: "Pod", uid: "2", name: "p" };
  const ownedBy = (uid: string) => ({ ownerReferences: [{ apiVersion: "v1", kind: "Owner", name: "owner", uid }] });

  /** Repeats the updates every `periodMs` until `untilMs`, except during the stall, and looks for loops at 10 seconds. */
  async function simulate(
    updates: Partial<StoredUpdate>[],
    periodMs: number,
    untilMs = 20_000,
    afterFailure = false,
    [stallStart, stallEnd] = [0, 0],
  ) {
    let now = 0;
    const run = async (ms: number) => {
      for (const end = now + ms; now < end; now++) {
        if (now % periodMs === 0 && now < untilMs && (now < stallStart || now >= stallEnd))
          for (const update of updates) detector.observe({ ...UPDATE, ...update }, () => ["status.time"]);
      }
    };
    const detector: WriteLoopDetector = new WriteLoopDetector(() => now, run);
    await run(10_000);
    return detector.find(afterFailure);
  }

  it("reports a loop that client-go's rate limit slows to a read and a write every 400 ms", async () => {
    expect(await simulate([{}], 400)).toMatchObject([{ clients: ["shop (admin)"], fields: ["status.time"] }]);
  });

  it("keeps track of a loop while more objects change than it can track", async () => {
    let count = 0;
    const others = Array.from({ length: 600 }, () => ({
      get uid() {
        return `other-${count++}`;
      },
    }));
    expect(await simulate([{}, ...others], 400)).toMatchObject([{ object: { uid: "1" } }]);
  });

  it("reports a loop that a busy machine stalls while it is observed", async () => {
    expect(await simulate([{}], 5, 20_000, false, [9900, 11_500])).toHaveLength(1);
  });

  it.each<[string, Parameters<typeof simulate>]>([
    ["a heartbeat", [[{}], 500]],
    ["a burst that has just ended", [[{}], 5, 10_100]],
    ["a Lease", [[{ group: "coordination.k8s.io", kind: "Lease" }], 5]],
    ["an Event", [[{ group: "", kind: "Event" }], 5]],
    ["a built-in controller", [[BUILT_IN], 5]],
    ["a status that follows its pod", [[{ ...POD, ...ownedBy("1") }, {}], 5]],
    [
      "a status that follows the rollout of its Deployment",
      [
        [
          { ...BUILT_IN, uid: "d", ...ownedBy("1") },
          { ...BUILT_IN, uid: "r", ...ownedBy("d") },
          { ...POD, ...ownedBy("r") },
          {},
        ],
        5,
      ],
    ],
    ["a status that follows a pod that is labelled with its name", [[{ ...POD, labels: { shop: "a" } }, {}], 5]],
    ["a loop that ended long before a failure", [[{}], 5, 5000, true]],
    ["objects that were evicted by others", [Array.from({ length: 1001 }, (_, i) => ({ uid: `${i}` })), 200]],
  ])("ignores %s", async (_title, args) => {
    expect(await simulate(...args)).toEqual([]);
  });

  it.each<[string, Partial<StoredUpdate>[]]>([
    ["a pod without an owner", [POD, {}]],
    ["a pod whose owners form a cycle", [{ ...BUILT_IN, uid: "r", ...ownedBy("r") }, { ...POD, ...ownedBy("r") }, {}]],
    ["a pod of a namesake in another namespace", [{ ...POD, namespace: "other", labels: { shop: "a" } }, {}]],
    ["the looping pod itself", [{ kind: "Pod", labels: { run: "a" } }]],
  ])("reports a loop despite the changes of %s", async (_title, updates) => {
    expect(await simulate(updates, 5)).toHaveLength(1);
  });

  it("reports a loop that a failed test's cleanup has stopped", async () => {
    expect(await simulate([{}], 5, 9900, true)).toHaveLength(1);
  });
});

it.each([
  [{ list: [{ type: "Ready", at: 1 }] }, { list: [{ type: "Ready", at: 2 }] }, ["list[Ready].at"]],
  [{ env: [{ name: "a" }, { name: "b" }] }, { env: [{ name: "b" }, { name: "a" }] }, ["env"]],
  [{}, { data: { a: "1" } }, ["data.a", "data"]],
  [{}, { metadata: { managedFields: [{}] } }, ["metadata.managedFields"]],
])("names the changed fields between %j and %j", (before, after, fields) => {
  const metadata = { managedFields: [] };
  expect(changedFields({ metadata, ...before }, { metadata, ...after })).toEqual(fields);
});

describe("a write loop in a cluster", () => {
  function keepPatching(cluster: Cluster, target: string, patch: (i: number) => object): void {
    let isRunning = true;
    const loop = (async () => {
      for (let i = 0; isRunning; i++) await cluster.patch(target, patch(i));
    })();
    onTestFinished(() => {
      isRunning = false;
      return loop;
    });
  }

  it("is reported by check without values, until it is silenced", async () => {
    const cluster = await start();
    await cluster.apply(manifest("v1", "Secret", "login"));
    keepPatching(cluster, "secret/login", (i) => ({ stringData: { password: `value-${i}` } }));
    const message = expect.stringMatching(/^mockube \(admin\) keeps changing data.password \(\d+ changes in \d+ s\)$/);
    await expect.poll(() => problems(cluster)).toMatchObject([{ severity: "warning", code: "WriteLoop", message }]);
    expect(await problems(cluster, "namespace=kube-public")).toEqual([]);
    await cluster.patch("secret/login", { metadata: { annotations: { "mockube.dev/ignore-warnings": "WriteLoop" } } });
    expect(await problems(cluster)).toEqual([]);
  });

  it("names both sides when a client fights a built-in controller in a fork", async () => {
    const fork = await (await start({ clock: undefined })).fork();
    await fork.apply(deployment());
    await fork.wait("deployment/shop", "ready");
    keepPatching(fork, "deployment/shop", () => ({ metadata: { annotations: null } }));
    await expect
      .poll(() => fork.diagnose())
      .toMatch(
        /Write loops:\n.*overwriting metadata.annotations.deployment.kubernetes.io\/revision .*controller.*, mockube \(admin\)/,
      );
  });
});
