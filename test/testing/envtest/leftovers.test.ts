import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { removeLeftovers } from "../../../testing/envtest/leftovers.js";
import { findServingCertFolders } from "../../../testing/envtest/serving-certs.js";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-leftovers-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

describe("finding envtest's webhook certificate folder", () => {
  const SEEN = 1_000_000;
  it.each([
    [
      "picks the folder that was created when the suite started",
      { "envtest-serving-certs-1": 30, "envtest-serving-certs-2": -5000 },
      60_000,
      ["envtest-serving-certs-1"],
    ],
    [
      "picks none if two are candidates",
      { "envtest-serving-certs-1": 30, "envtest-serving-certs-2": 200, k8s_test_framework_8: 0 },
      60_000,
      [],
    ],
    ["ignores folders with other names", { "serving-certs-1": 30, "envtest-serving-certs-mine": 30 }, 60_000, []],
    ["picks none while another suite is starting", { "envtest-serving-certs-1": 30, k8s_test_framework_8: 0 }, 40, []],
    [
      "picks a new folder if no other suite is starting",
      { "envtest-serving-certs-1": 30, k8s_test_framework_7: 0 },
      40,
      ["envtest-serving-certs-1"],
    ],
  ])("%s", async (_, folders, age, expected) => {
    for (const [name, after] of Object.entries(folders)) {
      mkdirSync(path.join(dir, name));
      utimesSync(path.join(dir, name), new Date(SEEN + after), new Date(SEEN + after));
    }
    expect(
      (await findServingCertFolders(SEEN, SEEN + age, [path.join(dir, "k8s_test_framework_7")], dir)).map((folder) =>
        path.basename(folder),
      ),
    ).toEqual(expected);
  });
});

describe("removeLeftovers", () => {
  it("removes only envtest's own folders in the temporary directory", async () => {
    const [own, chosen, elsewhere] = [`k8s_test_framework_${process.pid}`, "certificates", "k8s_test_framework_1"];
    const folder = path.join(os.tmpdir(), own);
    mkdirSync(path.join(folder, "below"), { recursive: true });
    for (const name of [chosen, elsewhere]) mkdirSync(path.join(dir, name));
    await removeLeftovers([folder, folder, path.join(dir, chosen), path.join(dir, elsewhere), path.join(dir, "gone")]);
    expect(readdirSync(dir).sort()).toEqual([chosen, elsewhere].sort());
    expect(readdirSync(os.tmpdir())).not.toContain(own);
  });
});
