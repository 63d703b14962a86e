import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { requireSupportedVitest } from "../../../testing/runners/vitest-version.js";
import { ROOT } from "../../repository/files.js";

function checkBeside(version: string): void {
  const project = mkdtempSync(path.join(os.tmpdir(), "mockube-vitest-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  mkdirSync(path.join(project, "node_modules/vitest"), { recursive: true });
  writeFileSync(path.join(project, "node_modules/vitest/package.json"), JSON.stringify({ version }));
  requireSupportedVitest(path.join(project, "node_modules/mockube/dist/runners/vitest.js"));
}

describe("the version of Vitest", () => {
  it("never blocks the installation", () => {
    expect(JSON.parse(readFileSync(path.join(ROOT, "package.json"), "utf8")).peerDependencies.vitest).toBe("*");
  });

  it.each(["2.1.9", "3.1.4"])("is refused by mockube/vitest if it is %s", (version) =>
    expect(() => checkBeside(version)).toThrow(`needs Vitest 3.2 or later, but found ${version}`),
  );

  it.each(["3.2.0", "3.10.1", "4.0.0", "5.0.0-beta.1", "10.0.0"])("may be %s", (version) =>
    expect(() => checkBeside(version)).not.toThrow(),
  );
});
