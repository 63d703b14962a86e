import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { openInBrowser } from "../../cli/commands/ui.js";
import { mockubeHome } from "../../host/named-clusters.js";
import { describeError } from "../../host/user-error.js";
import { scratch } from "../storage/helpers.js";

const folder = scratch();
afterAll(() => folder.remove());
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  syncBuiltinESMExports();
});

describe("a user without a home folder", () => {
  it("gets an error that names HOME only when a file cannot be written there", () => {
    vi.spyOn(os, "homedir").mockImplementation(() => {
      throw new Error("uv_os_homedir returned ENOENT");
    });
    syncBuiltinESMExports();
    expect(describeError({ code: "EACCES", path: mockubeHome() })).toContain("HOME must name a writable folder");
    expect(describeError({ code: "EACCES", path: "/srv/state" })).toBe("cannot write /srv/state: permission denied");
  });
});

describe("opening a browser on Linux without xdg-open", () => {
  function open(browser: string): void {
    vi.spyOn(process, "platform", "get").mockReturnValue("linux");
    vi.stubEnv("PATH", folder.path("empty")).stubEnv("BROWSER", browser);
    openInBrowser("http://127.0.0.1:1/");
  }

  it("uses BROWSER", async () => {
    writeFileSync(folder.path("browser"), '#!/bin/sh\necho "$1" >"$0.url"\n', { mode: 0o755 });
    open(folder.path("browser"));
    const opened = folder.path("browser.url");
    await expect.poll(() => existsSync(opened) && readFileSync(opened, "utf8")).toBe("http://127.0.0.1:1/\n");
  });

  it("says so if there is no other program", async () => {
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    open("");
    await expect.poll(() => write.mock.calls.join()).toContain("cannot open a browser");
  });
});
