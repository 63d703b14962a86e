import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { removeTreeSync } from "../../../../host/files/remove-tree.js";
import type { LocalStart } from "../../../../runtimes/local/launcher/description.js";
import { namesProgram } from "../../../../runtimes/local/launcher/named-program.js";

const FILES: [name: string, text: string, mode: number][] = [
  ["project/entry", "#!/bin/sh", 0o755],
  ["project/server.js", "", 0o644],
  ["project/tidy.py", "", 0o644],
  ["project/tools/tidy", "#!/bin/sh", 0o644],
  ["project/out/tidy", "\x7fELF", 0o755],
  ["project/node_modules/.bin/rimraf", "", 0o755],
  ["project/settings.yaml", "", 0o755],
  ["project/serve/index.html", "", 0o644],
  ["volume/tidy.sh", "", 0o644],
  ["volume/store.conf", "", 0o755],
];

describe.skipIf(process.platform === "win32")("the arguments of a mapped program", () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), "arguments-"));
    for (const [name, text, mode] of FILES) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), text, { mode });
    }
  });
  afterAll(() => removeTreeSync(folder));

  function isProgram(args: string[], mapped = ["entry"]): boolean {
    const cwd = path.join(folder, "project");
    const argv = mapped.with(0, path.join(cwd, mapped[0]));
    const volumes = [{ path: "/conf", source: path.join(folder, "volume") }];
    const start = { argv, settings: { cwd }, volumes } as unknown as LocalStart;
    return namesProgram(start, { workingDir: "/app", hasWorkingDir: true }, args);
  }

  it.each([
    [["rm", "-rf", "uploads"]],
    [["/bin/rm", "uploads"]],
    [["rm -rf uploads"]],
    [["--wait", "db:5432", "--", "rm", "uploads"]],
    [["rimraf", "uploads"]],
    [["node", "server.js"]],
    [["tidy.py"]],
    [["./tools/tidy"]],
    [["/app/out/tidy"]],
    [["/conf/tidy.sh"]],
  ])("name a program in %j", (args) => expect(isProgram(args)).toBe(true));

  it.each([
    [[]],
    [[""]],
    [["--"]],
    [["--leader-elect"]],
    [["--cleaner", "rm"]],
    [["serve", "rm"]],
    [["settings.yaml"]],
    [["/conf/store.conf"]],
    [["dist/main.js"]],
    [["x".repeat(100_000)]],
  ])("name no program in %#", (args) => expect(isProgram(args)).toBe(false));

  it("may repeat the script of the user's command, but not add a program after it", () => {
    expect(isProgram(["server.js"], ["node", "server.js"])).toBe(false);
    expect(isProgram(["node", "server.js"], ["entry", "node", "server.js"])).toBe(false);
    expect(isProgram(["server.js", "rm"], ["node", "server.js"])).toBe(true);
  });
});
