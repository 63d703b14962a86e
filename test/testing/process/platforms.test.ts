import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { isOrphan } from "../../../testing/envtest/parent.js";
import { requirePosixShell } from "../../../testing/process/posix-shell.js";
import { quoteForHostShell, setVariableCommands } from "../../../testing/process/shell-quote.js";

describe("on Windows", () => {
  it.each([
    ["web", "web"],
    ["C:\\Users\\a b\\.mockube", '"C:\\Users\\a b\\.mockube"'],
    ["C:\\$it's", "'C:\\$it''s'"],
  ])("quotes %s as %s", (word, expected) => expect(quoteForHostShell(word, "win32")).toBe(expected));

  it("sets a variable in the syntax of the user's shell", () => {
    expect(setVariableCommands("K", "C:\\it's", { platform: "win32", env: {} })).toEqual([
      "PowerShell:  $env:K = 'C:\\it''s'",
      'cmd.exe:     set "K=C:\\it\'s"',
    ]);
    expect(setVariableCommands("K", "C:\\a", { platform: "win32", env: { MSYSTEM: "MINGW64" } })).toEqual([
      "export K='C:\\a'",
    ]);
    expect(setVariableCommands("K", "/a", { platform: "darwin", env: {} })).toEqual(["export K=/a"]);
  });

  it("rejects a command that needs a POSIX shell", () => {
    expect(() => requirePosixShell("mockube class", "win32")).toThrow("mockube class does not work on Windows");
    expect(() => requirePosixShell("mockube class", "darwin")).not.toThrow();
  });

  it("detects an orphan by its parent's exit, regardless of ppid", () => {
    const { pid: ended } = spawnSync(process.execPath, ["--version"]);
    expect([isOrphan(process.pid, "win32"), isOrphan(ended, "win32")]).toEqual([false, true]);
  });
});
