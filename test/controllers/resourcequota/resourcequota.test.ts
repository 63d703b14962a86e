import { describe, expect, it } from "vitest";
import { KINDS } from "../../../api/kinds/registry.js";
import type { ResourceQuota } from "../../../client/api.js";
import type { Controller } from "../../../client/controller/types.js";
import { createResourceQuotaController } from "../../../controllers/resourcequota/index.js";
import { hasUsageForAllLimits, plan } from "../../../controllers/resourcequota/plan.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const controller = createResourceQuotaController({ list: () => KINDS.filter((k) => !k.storedAs) });
const pod = (spec: object = {}) => ({
  spec: { containers: [{ name: "c", image: "i", resources: { requests: { cpu: "100m" } } }], ...spec },
});
const status = (pipeline: ControllerHarness, name = "q") => pipeline.get(`resourcequotas/${name}`).status;
const quota = (spec: object, status: object = {}): ResourceQuota =>
  ({ metadata: { name: "q", namespace: "ns" }, spec, status }) as ResourceQuota;

describe("ResourceQuota status planning", () => {
  it("copies spec.hard, updates measured usage, keeps unmeasured usage and drops removed resources", () => {
    const now = quota(
      { hard: { pods: "2", "example.com/x": "1" } },
      { hard: { secrets: "1" }, used: { secrets: "1", "example.com/x": "7" } },
    );
    expect(plan(now, { pods: "1", secrets: "3" })).toEqual({
      hard: { pods: "2", "example.com/x": "1" },
      used: { pods: "1", "example.com/x": "7" },
    });
  });

  it("skips the update when quantities are equal but formatted differently", () => {
    expect(
      plan(
        quota(
          { hard: { "requests.memory": "1Gi" } },
          { hard: { "requests.memory": "1024Mi" }, used: { "requests.memory": "0" } },
        ),
        {
          "requests.memory": "0",
        },
      ),
    ).toBeUndefined();
    expect(plan(quota({}), {})).toBeUndefined();
  });

  it("treats a status as complete only if it has current limits and all usage", () => {
    expect(hasUsageForAllLimits(quota({ hard: { pods: "1" } }, { hard: { pods: "1" }, used: { pods: "0" } }))).toBe(
      true,
    );
    expect(hasUsageForAllLimits(quota({ hard: { pods: "1" } }, { hard: { pods: "1" } }))).toBe(false);
    expect(hasUsageForAllLimits(quota({ hard: { pods: "2" } }, { hard: { pods: "1" }, used: { pods: "0" } }))).toBe(
      false,
    );
  });
});

describe("ResourceQuota controller", () => {
  it("counts the usage of existing objects for a new quota", async () => {
    const pipeline = await startControllers(controller);
    await pipeline.create("pods/a", pod());
    await pipeline.create("secrets/s", {});
    await pipeline.create("resourcequotas/q", {
      spec: { hard: { pods: "4", "requests.cpu": "1", "count/secrets": "3", "count/nothings.example.com": "1" } },
    });
    await pipeline.settle();
    expect(status(pipeline)).toEqual({
      hard: { pods: "4", "requests.cpu": "1", "count/secrets": "3", "count/nothings.example.com": "1" },
      used: { pods: "1", "requests.cpu": "100m", "count/secrets": "1" },
    });
    pipeline.stop();
  });

  it("releases usage when objects are deleted, finish or need less", async () => {
    const pipeline = await startControllers(controller);
    await pipeline.create("resourcequotas/q", {
      spec: { hard: { pods: "4", configmaps: "2", "services.nodeports": "1" } },
    });
    await pipeline.settle();
    for (const name of ["a", "b"]) await pipeline.create(`pods/${name}`, pod());
    await pipeline.create("configmaps/c", {});
    const service = await pipeline.create("services/s", { spec: { type: "NodePort", ports: [{ port: 80 }] } });
    expect(status(pipeline).used).toEqual({ pods: "2", configmaps: "1", "services.nodeports": "1" });
    await pipeline.remove("pods/a", { gracePeriodSeconds: 0 });
    await pipeline.put("pods/b/status", { ...pipeline.get("pods/b"), status: { phase: "Succeeded" } });
    await pipeline.remove("configmaps/c");
    await pipeline.put("services/s", {
      ...service,
      spec: { ...service.spec, type: "ClusterIP", ports: [{ port: 80 }] },
    });
    await pipeline.settle();
    expect(status(pipeline).used).toEqual({ pods: "0", configmaps: "0", "services.nodeports": "0" });
    pipeline.stop();
  });

  it("applies new limits without losing concurrent usage, and skips no-op writes", async () => {
    const pipeline = await startControllers(controller);
    const created = await pipeline.create("resourcequotas/q", { spec: { hard: { pods: "9" } } });
    await pipeline.settle();
    await pipeline.put("resourcequotas/q", {
      ...created,
      metadata: { name: "q", namespace: "default" },
      spec: { hard: { pods: "8", secrets: "2" } },
    });
    await Promise.all([
      pipeline.create("pods/a", pod()),
      pipeline.create("secrets/s", {}),
      pipeline.create("pods/b", pod()),
    ]);
    await pipeline.settle();
    expect(status(pipeline)).toEqual({ hard: { pods: "8", secrets: "2" }, used: { pods: "2", secrets: "1" } });
    const { resourceVersion } = pipeline.get("resourcequotas/q").metadata;
    pipeline.clock.advance(11 * 60_000);
    await pipeline.settle();
    expect(pipeline.get("resourcequotas/q").metadata.resourceVersion).toBe(resourceVersion);
    pipeline.stop();
  });

  it("releases pods stuck past their grace period at the five-minute resync", async () => {
    const pipeline = await startControllers(controller);
    await pipeline.create("resourcequotas/q", { spec: { hard: { pods: "1" } } });
    await pipeline.settle();
    await pipeline.create("nodes/n", {});
    await pipeline.create("pods/a", pod({ nodeName: "n", terminationGracePeriodSeconds: 30 }));
    await pipeline.remove("pods/a");
    await pipeline.settle();
    expect(status(pipeline).used).toEqual({ pods: "1" });
    pipeline.clock.advance(5 * 60_000);
    await pipeline.settle();
    expect(status(pipeline).used).toEqual({ pods: "0" });
    expect(pipeline.has("pods/a")).toBe(true);
    pipeline.stop();
  });
});

describe("ResourceQuota controller in a busy cluster", () => {
  /** Two pods end together, and batched counts never get their turn. Returns the number of pods in the status. */
  async function usedAfterRelease(hard: object): Promise<string> {
    let isBusy = false;
    const batched: Controller = {
      name: controller.name,
      start(ctx) {
        const { activity } = ctx;
        const defer = activity.defer.bind(activity);
        activity.defer = (run, maxTasks) => (isBusy ? activity.end() : defer(run, maxTasks));
        return controller.start(ctx);
      },
    };
    const pipeline = await startControllers(batched);
    await pipeline.create("resourcequotas/q", { spec: { hard: { pods: "100", ...hard } } });
    await pipeline.settle();
    for (const name of ["a", "b"]) await pipeline.create(`pods/${name}`, pod());
    isBusy = true;
    await Promise.all(
      ["a", "b"].map((name) =>
        pipeline.put(`pods/${name}/status`, { ...pipeline.get(`pods/${name}`), status: { phase: "Failed" } }),
      ),
    );
    await pipeline.settle();
    pipeline.stop();
    return status(pipeline).used.pods;
  }

  it.each([
    ["is exactly full", { pods: "2" }],
    ["has room for only one of the replacements", { pods: "3" }],
    ["has less CPU left than a replacement needs", { "requests.cpu": "250m" }],
  ])("releases usage at once if the quota %s", async (_, hard) => {
    expect(await usedAfterRelease(hard)).toBe("0");
  });

  it("defers the recalculation if the replacement pods fit anyway", async () => {
    expect(await usedAfterRelease({ pods: "4", secrets: "0" })).toBe("2");
  });
});
