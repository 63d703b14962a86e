/** Fixed sequences, for situations that the few seeds of a normal test run may not reach. */
import { describe, expect, it } from "vitest";
import { run } from "./runner.js";
import type { Settings } from "./simulation.js";

async function expectInvariants(steps: string[], settings: Partial<Settings> = {}) {
  expect(
    await run({ settings: { seed: 1, environment: "kind", pace: "instant", ...settings }, steps }),
  ).toBeUndefined();
}

describe("a cluster under fixed action sequences", { timeout: 300_000 }, () => {
  it("keeps its invariants when it restarts with three pod subnets on a node, and scales up", () =>
    expectInvariants(["cordon node-1; cordon node-2; apply default web 520 nginx:1.27", "restart 0", "scale 0 530"]));
  it("keeps its invariants when forked before it has any files", () =>
    expectInvariants(["fork", "apply default web 1 nginx:1.27; rest", "write 0 a"]));
  it("keeps its invariants when files change after a snapshot, in a fork and across a restart", () =>
    expectInvariants([
      "apply default db 2 nginx:1.27; expose default db headless; rest",
      "write 0 a; save-snapshot",
      "fork; write 0 a; write 1 b",
      "switch 0; write 0 b; delete-claim 1; delete-pod 1; rest",
      "restart 0",
      "restore 0; rest",
    ]));
  it("keeps its invariants when a DaemonSet's node is deleted, and recreated in a fork", () =>
    expectInvariants(["apply default agent 1 nginx:1.27", "remove-node node-0", "fork", "repair-node node-0", "rest"]));
  it.each(["brisk", "real"] as const)("keeps its invariants when nodes with disks are deleted at the %s pace", (pace) =>
    expectInvariants(
      [
        "apply default db 3 nginx:1.27; rest",
        "write 0 a; remove-node node-0; rest",
        "repair-node node-0; rest",
        "save-snapshot; remove-node node-1; repair-node node-1; rest",
        "remove-node node-2; restart 0; repair-node node-2; rest",
        "remove-node node-0; restore 0; rest",
      ],
      { environment: "gke", pace },
    ),
  );
  it("keeps its invariants when the clock is set back while a pod starts", () =>
    expectInvariants(["apply default web 1 nginx:1.27", "set-clock -100000; rest"], { pace: "real" }));
  it("keeps its invariants when it restarts on an earlier clock while an init container runs", () =>
    expectInvariants(["apply default api 1 nginx:1.27", "restart -4000; rest"]));
  it.each(["counted", "uncounted"])("keeps its invariants across sleeps that are %s in monotonic time", (kind) =>
    expectInvariants(
      [
        `apply default db 2 nginx:1.27; sleep 100000 ${kind}; rest`,
        `write 0 a; delete-pod 0; sleep 4000 ${kind}`,
        `set-clock -4000; sleep 400 ${kind}; sleep 100000 ${kind}; rest`,
      ],
      { pace: "real" },
    ),
  );
});
