import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../cluster/index.js";

it("a cluster that restarts with the same seed does not repeat UIDs", async () => {
  const state = mkdtempSync(path.join(os.tmpdir(), "mockube-seed-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  const uids = new Set();
  for (const name of ["a", "b", "c"]) {
    const cluster = await startCluster({ state, seed: 1, controllers: false, dnsPort: false });
    const [created] = await cluster
      .apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } })
      .finally(() => cluster.stop());
    uids.add(created.metadata.uid);
  }
  expect(uids.size).toBe(3);
});
