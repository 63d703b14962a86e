import { mkdtempSync, renameSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { readLab } from "../../../labs/definition/format.js";
import { runLab } from "../../../labs/engine/start.js";
import { writeLabFiles } from "../course/own-labs.js";

it("keeps labs of one name apart, and follows a lab that is edited or moved", async () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "state-folder-"));
  vi.stubEnv("HOME", home);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true, force: true });
  });
  const write = (course: string, run: string) =>
    writeLabFiles(path.join(home, course, "lab1"), { steps: [{ checks: [{ name: "done", run }] }] });
  async function start(folder: string, options = {}): Promise<string> {
    const { progress, isNew, stop } = await runLab(
      await readLab(folder),
      { language: "en", executable: "", ...options },
      { url: () => undefined },
    );
    await stop();
    return `${isNew ? "new" : "resumed"} ${path.basename(path.dirname(progress.desk))}`;
  }

  expect(await start(write("spring", "a"))).toBe("new lab1");
  // Earlier releases did not write this file.
  const state = path.join(home, ".mockube/labs/lab1");
  rmSync(path.join(state, "lab.json"));
  expect(await start(write("autumn", "b"), { again: true })).toBe("new lab1.2");
  await expect(start(write("autumn", "b"), { state })).rejects.toThrow("has the work of");
  expect(await start(write("spring", "edited"))).toBe("resumed lab1");
  renameSync(path.join(home, "spring"), path.join(home, "archive"));
  expect(await start(write("winter", "c"))).toBe("new lab1.3");
  expect(await start(path.join(home, "archive/lab1"))).toBe("resumed lab1");
});
