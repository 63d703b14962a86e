import { chmodSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { copyLabFiles, type Lab } from "../../../labs/definition/format.js";
import { project } from "../../packaging/packages.js";

it("gives the learner writable copies of a read-only lab's files", async () => {
  const folder = project({ "files/db.yaml": "", "files/cluster/class.yaml": "" });
  const names = ["cluster", path.join("cluster", "class.yaml"), "db.yaml"];
  const workDir = path.join(folder, "work");
  for (const name of names) chmodSync(path.join(folder, "files", name), 0o555);
  await copyLabFiles({ folder } as Lab, workDir);
  chmodSync(path.join(folder, "files/cluster"), 0o755);
  const isWritable = (name: string): boolean => (statSync(path.join(workDir, name)).mode & 0o200) !== 0;
  expect(readdirSync(workDir, { recursive: true, encoding: "utf8" }).filter(isWritable).sort()).toEqual(names);
});
