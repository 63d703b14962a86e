import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { locateOnPath } from "../../../cli/process/find-program.js";

it("skips folders and files that are not executable on the PATH", async () => {
  const root = realpathSync(mkdtempSync(path.join(os.tmpdir(), "path-")));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  for (const name of ["folder/tool", "text", "real"]) mkdirSync(path.join(root, name), { recursive: true });
  writeFileSync(`${root}/text/tool`, "");
  writeFileSync(`${root}/real/tool`, "", { mode: 0o755 });
  vi.stubEnv("PATH", `${root}/folder:${root}/text:${path.relative(".", root)}/real`);
  expect([await locateOnPath("tool"), await locateOnPath("other")]).toEqual([`${root}/real/tool`, undefined]);
});
