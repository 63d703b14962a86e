import fs, { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { removeStaging, rollBackFiles, stageFiles } from "../../../cluster/state/staging.js";
import { openStore } from "../../../storage/index.js";

function interruptAfter(renames: number, action: () => void) {
  const rename = fs.renameSync;
  const spy = vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
    if (spy.mock.calls.length > renames) throw new Error("interrupted");
    rename(from, to);
  });
  syncBuiltinESMExports();
  try {
    action();
  } catch (error) {
    expect(error).toHaveProperty("message", "interrupted");
  } finally {
    spy.mockRestore();
    syncBuiltinESMExports();
  }
}

const pod = (digit: number) => `pods/00000000-0000-4000-8000-00000000000${digit}`;
const FILES = { current: [pod(1), pod(2), "pods/own.yaml"], saved: [pod(2), pod(3), "pods/own.yaml"] };

it.each([0, 1, 2, 3, 4, 5].flatMap((swapped) => [0, 1, 2].map((rolledBack) => [swapped, rolledBack])))(
  "rolls back a swap interrupted after %i renames, even if the rollback is interrupted after %i",
  async (swapped, rolledBack) => {
    const home = mkdtempSync(path.join(os.tmpdir(), "staging-"));
    const store = openStore({ file: ":memory:" });
    onTestFinished(async () => {
      await store.close();
      rmSync(home, { recursive: true });
    });
    const [current, saved] = Object.entries(FILES).map(([name, files]) => {
      mkdirSync(path.join(home, name, "pods"), { recursive: true });
      for (const file of files) writeFileSync(path.join(home, name, file), name);
      return { folder: path.join(home, name), store };
    });
    const { folder } = current;
    interruptAfter(swapped, stageFiles(current, saved).swap);
    expect(readdirSync(path.join(folder, "pods"))).toHaveLength([3, 2, 1, 1, 2, 3][swapped]);
    interruptAfter(rolledBack, () => rollBackFiles(folder, store));

    rollBackFiles(folder, store);
    await removeStaging(folder, store);
    expect(readdirSync(folder)).toEqual(["pods"]);
    expect(readdirSync(path.join(folder, "pods")).map((name) => `pods/${name}`)).toEqual(FILES.current);
    for (const file of FILES.current) expect(readFileSync(path.join(folder, file), "utf8")).toBe("current");
  },
);
