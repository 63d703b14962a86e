import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { freePort } from "../../../support/ports.js";
import { run } from "../../mockube.js";

let home: string;
beforeAll(() => {
  home = mkdtempSync(path.join(os.tmpdir(), "lab-start-"));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

it("mockube lab start serves the web UI on --page-port, and says if kubectl is missing", async () => {
  const bin = path.join(home, "bin");
  mkdirSync(bin);
  symlinkSync(process.execPath, path.join(bin, "node"));
  const port = String(await freePort());
  const start = () =>
    run(["lab", "start", "first-pod", "--language", "en", "--page-port", port, "--", "node", "-v"], {
      env: { HOME: home, PATH: bin },
    });
  expect(await start()).toEqual({
    code: 0,
    stdout: expect.stringContaining(`http://127.0.0.1:${port}/#`),
    stderr: expect.stringContaining("kubectl is not on your PATH"),
  });
  writeFileSync(path.join(bin, "kubectl"), "", { mode: 0o755 });
  expect(await start()).toMatchObject({ code: 0, stderr: "" });
});

it("mockube lab list --json describes the labs", async () => {
  const { stdout } = await run(["lab", "list", "--json"], { env: { HOME: home } });
  expect(JSON.parse(stdout)).toContainEqual({
    name: "first-pod",
    title: expect.any(String),
    level: "beginner",
    minutes: expect.any(Number),
    done: false,
  });
});
