import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { POD_DATA_FOLDERS } from "../../../../cluster/copies/fork/folder.js";
import { removeStaging, rollBackFiles, stageFiles } from "../../../../cluster/copies/snapshots/staging.js";
import { openStore } from "../../../../storage/index.js";

it.each(Array.from({ length: 2 * POD_DATA_FOLDERS.length + 1 }, (_, i) => i))(
  "a swap that was interrupted after %i renames is rolled back",
  async (renames) => {
    const home = mkdtempSync(path.join(os.tmpdir(), "staging-"));
    const store = openStore({ file: ":memory:" });
    onTestFinished(async () => {
      await store.close();
      rmSync(home, { recursive: true });
    });
    const [current, saved] = ["current", "saved"].map((name) => {
      for (const part of POD_DATA_FOLDERS) {
        mkdirSync(path.join(home, name, part), { recursive: true });
        writeFileSync(path.join(home, name, part, "file"), name);
      }
      return path.join(home, name);
    });
    stageFiles(current, saved);
    const [staging] = readdirSync(current).filter((name) => !POD_DATA_FOLDERS.includes(name));
    const steps = POD_DATA_FOLDERS.flatMap((part) => [
      [part, `${staging}/old/${part}`],
      [`${staging}/new/${part}`, part],
    ]);
    for (const [from, to] of steps.slice(0, renames)) renameSync(path.join(current, from), path.join(current, to));

    rollBackFiles(current, store);
    await removeStaging(current, store);
    expect(readdirSync(current)).toEqual(POD_DATA_FOLDERS);
    for (const part of POD_DATA_FOLDERS) expect(readFileSync(path.join(current, part, "file"), "utf8")).toBe("current");
  },
);
