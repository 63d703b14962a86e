import { describe, expect, it, onTestFinished } from "vitest";
import { inEnglish } from "../../../client/explanations/phrase.js";
import { startCluster } from "../../../cluster/index.js";
import { foldLines, foldPods } from "../../../diagnosis/findings/folding.js";
import { HttpClient } from "../../support/http.js";
import { pod, script } from "../support.js";

describe("a quoted log", () => {
  it("has one line for those that differ only in numbers, and says so", () => {
    const errors = [7, 8, 9].map((n) => `2027/01/01 10:00:0${n} [error] ${n}#${n}: *1${n} connect() failed`);
    const peers = ["07c37dfeb235213a", "e7d1eecce10fd6bb"].map((id) => `FAIL message about ${id}`);
    expect(foldLines(["started", ...errors, ...peers, "added"].join("\n")).split("\n")).toEqual([
      "started",
      `[3×, numbers vary] ${errors[2]}`,
      `[2×, numbers vary] ${peers[1]}`,
      "added",
    ]);
  });
});

describe("the findings of a workload", () => {
  const fold = (...blocks: string[][]) => foldPods(blocks, () => "web", inEnglish).flat();

  it.each([
    ["web-0", "web-11"],
    ["web-7d9c6b5f8d-x2x4q", "web-7d9c6b5f8d-bzk9p"],
    ["web-x2x4q", "web-bzk9p"],
  ])("are printed once for %s and %s", (...names) => {
    const blocks = names.map((name, i) => [`${name} cannot write to data-${name}`, `  | pid ${i}: denied`]);
    expect(fold(...blocks)).toEqual([...blocks[0], `  the same for ${names[1]}`]);
  });

  it.each([
    ["other objects", "web-config is missing", "web-secret is missing"],
    ["other numbers", "web-0 exited with code 1", "web-1 exited with code 2"],
    ["each other", "web-0 cannot reach web-1", "web-1 cannot reach web-0"],
    ["the pods of another workload", "my-web-0 is down", "my-web-1 is down"],
  ])("stay apart if they name %s", (_, ...lines) => expect(fold(...lines.map((line) => [line]))).toEqual(lines));
});

describe("a timeout", () => {
  it("says how its caller can raise it", async () => {
    const cluster = await startCluster({ nodes: 1, clock: "manual" });
    onTestFinished(() => cluster.stop());
    const initContainers = [{ name: "slow", ...script("sleep 99999") }];
    await cluster.apply([pod("app", script("sleep 1"), { initContainers })]);
    await using realTime = await startCluster({ nodes: 0 });
    await expect(realTime.wait("configmap/none", "created", { timeoutMs: 1 })).rejects.toThrow(
      /\nto raise the timeout, use \{ timeoutMs: 60_000 \}$/,
    );
    expect((await cluster.check({ timeoutMs: 1000 })).text).toContain(
      "timed out; to raise the timeout, use { timeoutMs",
    );

    // A manual clock could run out of timers first, and the wait would then say that instead.
    const [api, realTimeApi] = [cluster, realTime].map((target) => new HttpClient(target.url, target));
    onTestFinished(() => api.close());
    onTestFinished(() => realTimeApi.close());
    const waiting = await realTimeApi.request(
      "POST",
      "/mockube/wait?object=cm/none&for=created&waitTimeoutMs=1&caller=pytest",
    );
    expect(waiting.body.message).toContain("use within=60, or set MOCKUBE_WAIT_TIMEOUT_MS");
    const checking = await api.request("POST", "/mockube/check?within=1s");
    expect(checking.body.timeoutHint).toContain("use --timeout 60s");
  });
});
