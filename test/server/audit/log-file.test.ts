import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type LogFileOptions, openLogFile } from "../../../server/audit/log-file.js";
import { pollUntil } from "../../support/cluster.js";

let home: string;
beforeAll(() => {
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-audit-"));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

const options = (name: string, more: Partial<LogFileOptions> = {}): LogFileOptions => ({
  path: path.join(home, name, "audit.log"),
  mode: "batch",
  maxSize: 0,
  maxBackup: 0,
  maxAge: 0,
  onError: (error) => expect.unreachable(String(error)),
  ...more,
});

describe("audit log file", () => {
  it("appends to an existing file and flushes on close", async () => {
    const settings = options("added");
    for (const line of ["first\n", "second\n"]) {
      const log = await openLogFile(settings);
      log.write(line);
      await log.close();
    }
    expect(readFileSync(settings.path, "utf8")).toBe("first\nsecond\n");
  });

  it("writes each line immediately in blocking mode", async () => {
    const settings = options("blocking", { mode: "blocking" });
    const log = await openLogFile(settings);
    log.write("now\n");
    expect(readFileSync(settings.path, "utf8")).toBe("now\n");
    await log.close();
  });

  it("rotates at maxSize and keeps at most maxBackup old files", async () => {
    const settings = options("long", { maxSize: 1, maxBackup: 1 });
    const folder = path.dirname(settings.path);
    const log = await openLogFile(settings);
    const [old, notes] = ["audit-2020-01-01T00-00-00.000.log", "audit-notes.log"];
    for (const name of [old, notes]) writeFileSync(path.join(folder, name), "");
    const line = `${"x".repeat(1024 * 1024)}\n`;
    log.write(line);
    const names = await pollUntil(
      () => readdirSync(folder),
      (all) => !all.includes(old) && all.includes("audit.log"),
    );
    log.write("next\n");
    await log.close();
    expect(names).toEqual([
      expect.stringMatching(/^audit-20\d\d-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}\.log$/),
      notes,
      "audit.log",
    ]);
    expect(readFileSync(path.join(folder, names[0] as string), "utf8")).toBe(line);
    expect(readFileSync(settings.path, "utf8")).toBe("next\n");
  });

  it("fails to open if the path is not writable", async () => {
    writeFileSync(path.join(home, "file"), "");
    await expect(openLogFile(options("file"))).rejects.toThrow(/EEXIST|ENOTDIR/);
  });
});
