import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ROOT } from "./files.js";

it("formats only the changed files, and finds the type errors that they cause elsewhere", () => {
  const cwd = mkdtempSync(path.join(tmpdir(), "check-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const save = (file: string, text: string) => writeFileSync(path.join(cwd, file), text);
  const read = (file: string) => readFileSync(path.join(cwd, file), "utf8");
  const git = (...args: string[]) => spawnSync("git", args, { cwd, encoding: "utf8" }).stdout.trim();
  mkdirSync(path.join(cwd, "ui"));
  for (const folder of [".", "ui"]) save(`${folder}/tsconfig.json`, '{"compilerOptions":{"lib":["es5"]}}');
  save(".gitignore", "node_modules\n");
  save("count.ts", "export const count = 1;\n");
  const unchanged = 'import {count} from "../count.js"; count.toFixed()';
  save("ui/page.ts", unchanged);
  git("init");
  git("add", ".");
  const args = [path.join(ROOT, "scripts/check-changes.mjs"), git("write-tree")];
  const check = () => spawnSync(process.execPath, args, { cwd, encoding: "utf8" });

  save("new file.ts", "export const  a=1");
  expect(check().status).toBe(0);
  expect([read("new file.ts"), read("ui/page.ts")]).toEqual(["export const a = 1;\n", unchanged]);
  save("count.ts", "export const count = true;\n");
  expect(check()).toMatchObject({ status: 1, stdout: expect.stringContaining("page.ts") });
});
