import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { PARTS } from "../../../cluster/fork/folder.js";
import { removeStaging, rollBackFiles, stageFiles } from "../../../cluster/snapshots/staging.js";
import { openStore } from "../../../storage/index.js";

it.each(Array.from({ length: 2 * PARTS.length + 1 }, (_, i) => i))("a swap that was interrupted after %i renames is rolled back", async (renames) => {
  const home = mkdtempSync(path.join(os.tmpdir(), "staging-"));
  const store = openStore({ file: ":memory:" });
  onTestFinished(async () => {
    await store.close();
    rmSync(home, { recursive: true });
  });
  const [current, saved] = ["current", "saved"].map((name) => {
    for (const part of PARTS) {
      mkdirSync(path.join(home, name, part), { recursive: true });
      writeFileSync(path.join(home, name, part, "file"), name);
    }
    return path.join(home, name);
  });
  stageFiles(current, saved);
  const [staging] = readdirSync(current).filter((name) => !PARTS.includes(name));
  const steps = PARTS.flatMap((part) => [
    [part, `${staging}/old/${part}`],
    [`${staging}/new/${part}`, part],
  ]);
  for (const [from, to] of steps.slice(0, renames)) renameSync(path.join(current, from), path.join(current, to));

  rollBackFiles(current, store);
  await removeStaging(current, store);
  expect(readdirSync(current)).toEqual(PARTS);
  for (const part of PARTS) expect(readFileSync(path.join(current, part, "file"), "utf8")).toBe("current");
});
