import os from "node:os";
import { expect, it, vi } from "vitest";
import { noSpaceError } from "../../../host/files/disk-headroom.js";
import { checkPaths } from "../../../testing/check/index.js";
import { deployment } from "../../diagnosis/support.js";
import { OPTIONS } from "./rendering.js";
import { createProject } from "./support.js";

it("names the folder if the disk is full", async () => {
  const { folder } = createProject({ "app.yaml": deployment() });
  const onProgress = vi.fn().mockImplementation(() => {
    throw noSpaceError(folder);
  });
  await expect(checkPaths([folder], { ...OPTIONS, onProgress })).rejects.toThrow(`no space is left in ${os.tmpdir()}`);
});
