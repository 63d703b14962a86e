import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createPipeline, podSpec, type TestPipeline } from "../../test-pipeline.js";
import { type Hooks, hooksOf, patchOf, type Request, rule } from "./hooks.js";

let pipeline: TestPipeline;
let hooks: Hooks;
beforeEach(async () => {
  pipeline = await createPipeline();
  hooks = await hooksOf(pipeline);
});
afterEach(async () => {
  await pipeline.server.stop();
  await hooks.stop();
  await pipeline.store.close();
});

/** Adds a label where there is none of that name. */
const label =
  (name: string) =>
  ({ object }: Request) => {
    const labels = object?.metadata.labels;
    if (labels?.[name]) return {};
    return patchOf(...(labels ? [] : [{ op: "add", path: "/metadata/labels", value: {} }]), {
      op: "add",
      path: `/metadata/labels/${name}`,
      value: "x",
    });
  };

describe("mutating webhook reinvocation", () => {
  const again = { reinvocationPolicy: "IfNeeded" };
  it.each<[string, object, object, string]>([
    ["reinvokes an earlier webhook with IfNeeded", again, {}, "aba"],
    ["does not reinvoke a webhook by default", {}, again, "ab"],
    [
      "does not call a webhook that did not match in the first pass",
      { ...again, objectSelector: { matchLabels: { b: "x" } } },
      again,
      "b",
    ],
  ])("%s", async (_, first, second, expected) => {
    await hooks.configure("mutating", "a", { path: "a", ...first }, { path: "b", ...second });
    hooks.on("a", label("a"));
    hooks.on("b", label("b"));
    await pipeline.create("configmaps/one", {});
    expect(hooks.asked.map(({ path }) => path).join("")).toBe(expected);
  });

  it.each([
    ["does not reinvoke without a patch", {}, "ab"],
    ["does not reinvoke after an empty patch", patchOf(), "ab"],
    // upstream sees a change, because its timestamps differ after a JSON round trip
    ["reinvokes after a no-op patch", patchOf({ op: "test", path: "/kind", value: "ConfigMap" }), "aba"],
  ])("%s", async (_, answer, expected) => {
    await hooks.configure("mutating", "a", { path: "a", ...again }, { path: "b", ...again });
    hooks.on("b", () => answer);
    await pipeline.create("configmaps/one", { data: { a: "b" } });
    expect(hooks.asked.map(({ path }) => path).join("")).toBe(expected);
  });

  it("applies defaults and built-in plugins to an injected container before reinvoking", async () => {
    await pipeline.create("limitranges/l", { spec: { limits: [{ type: "Container", default: { cpu: "1" } }] } });
    await hooks.configure("mutating", "a", { path: "side", rules: rule("pods"), ...again });
    hooks.on("side", ({ object }) =>
      object?.spec.containers.length > 1
        ? {}
        : patchOf({ op: "add", path: "/spec/containers/-", value: { name: "side", image: "busybox" } }),
    );
    const { spec } = await pipeline.create("pods/p", { spec: podSpec });
    const side = spec.containers[1];
    expect([side.resources.limits, side.terminationMessagePolicy, side.volumeMounts.length]).toEqual([
      { cpu: "1" },
      "File",
      1,
    ]);
    expect(hooks.asked.at(-1)?.request.object?.spec.containers[1].resources.limits).toEqual({ cpu: "1" });
  });
});

describe("validating webhooks", () => {
  it("calls all of them before the request completes", async () => {
    await hooks.configure("validating", "a", { path: "a" }, { path: "b" });
    let open = 0;
    let most = 0;
    const late: (() => void)[] = [];
    const wait = () => {
      most = Math.max(most, ++open);
      if (open === 2) for (const answer of late) answer();
      return {};
    };
    hooks.on("a", wait);
    hooks.on("b", wait);
    await pipeline.create("configmaps/one", {});
    expect(most).toBe(2);
  });
});

describe("request deadline", () => {
  it.each(["mutating", "validating"] as const)(
    "fails a request whose %s webhook hangs, even with failurePolicy Ignore",
    async (kind) => {
      await hooks.configure(kind, "a", { path: "silent", failurePolicy: "Ignore" });
      hooks.on("silent", () => ({ raw: undefined }));
      const over = () => new Error("too late");
      await expect(
        pipeline.create("configmaps/one", {}, { deadline: { expiresAt: performance.now() + 50, timeoutError: over } }),
      ).rejects.toThrow("too late");
      expect(pipeline.has("configmaps/one")).toBe(false);
    },
  );
});
