import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { hasTool } from "../support/tools.js";
import { mockube } from "./mockube.js";

function createHome(): string {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-default-class-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  return home;
}

/** Starts a cluster, passes its summary to `use`, and stops it. */
async function withSummary(home: string, flags: readonly string[], use: (summary: string) => void): Promise<void> {
  const cluster = mockube(["up", "--port", "0", "--dns-port", "0", "--no-page", ...flags], { env: { HOME: home } });
  try {
    await cluster.shows(/export KUBECONFIG=/);
    use(cluster.output());
  } finally {
    cluster.kill("SIGTERM");
    await cluster.ended;
  }
}

describe("the summary of `mockube up`", () => {
  it.skipIf(!hasTool("kubectl"))("reports a missing default StorageClass until its command has been run", async () => {
    const home = createHome();
    await withSummary(home, [], (summary) => expect(summary).toContain("no default StorageClass"));
    await withSummary(home, [], (summary) => {
      const command = /no default StorageClass.*\n +(kubectl .*)/.exec(summary)?.[1] ?? "false";
      execSync(command, { env: { ...process.env, HOME: home, KUBECONFIG: path.join(home, ".mockube/kubeconfig") } });
    });
    await withSummary(home, [], (summary) => expect(summary).not.toContain("no default"));
  });

  it("omits the line in an environment with a default class", () =>
    withSummary(createHome(), ["--environment", "kind"], (summary) => expect(summary).not.toContain("no default")));

  it("suggests another environment if there is no class", () =>
    withSummary(createHome(), ["--environment", "none"], (summary) =>
      expect(summary).toMatch(/no default StorageClass.*\n +mockube up --environment kind/),
    ));
});
