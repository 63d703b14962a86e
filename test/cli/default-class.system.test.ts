import { execSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { deployment, service } from "../diagnosis/support.js";
import { hasTool } from "../support/tools.js";
import { type Ended, mockube, run } from "./mockube.js";

function createHome(): string {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-default-class-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  return home;
}

/** Starts a cluster, passes its summary to `use`, and stops it. */
async function withSummary(home: string, flags: readonly string[], use: (summary: string) => unknown): Promise<Ended> {
  const cluster = mockube(["up", "--port", "0", "--dns-port", "0", "--no-page", ...flags], { env: { HOME: home } });
  try {
    await cluster.shows(/export KUBECONFIG=/);
    await use(cluster.output());
  } finally {
    cluster.kill("SIGTERM");
    await cluster.ended;
  }
  return cluster.ended;
}

describe("the summary of `mockube up`", () => {
  it.skipIf(!hasTool("kubectl"))("reports a missing default StorageClass until its command has been run", async () => {
    const home = createHome();
    await withSummary(home, ["--environment", "eks"], (summary) =>
      expect(summary).toContain("no default StorageClass"),
    );
    await withSummary(home, [], (summary) => {
      const command = /no default StorageClass.*\n +(kubectl .*)/.exec(summary)?.[1] ?? "false";
      execSync(command, { env: { ...process.env, HOME: home, KUBECONFIG: path.join(home, ".mockube/kubeconfig") } });
    });
    await withSummary(home, [], (summary) => expect(summary).not.toContain("no default"));
  });

  it("omits the line without an environment, and says that eks comes too late for that cluster", async () => {
    const home = createHome();
    await withSummary(home, [], (summary) => expect(summary).not.toContain("no default"));
    await withSummary(home, [], (summary) => expect(summary).not.toMatch(/no default|--environment eks/));
    const { stderr } = await withSummary(home, ["--environment", "eks"], () => {});
    expect(stderr).toContain("--environment eks has no effect on storage classes");
  });

  it("suggests another environment if there is no class", () =>
    withSummary(createHome(), ["--environment", "none"], (summary) =>
      expect(summary).toMatch(/no default StorageClass.*\n +mockube up --environment kind/),
    ));
});

describe("`mockube up --environment local`", () => {
  it("is resumed by a plain start, with URLs that work", async () => {
    const home = createHome();
    const file = path.join(home, "shop.json");
    const items = [deployment({ image: "nginx" }), service({}, { type: "NodePort" })];
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await withSummary(home, ["--environment", "local", "--pace", "instant", "--from", file], (summary) =>
      expect(summary).toContain("1 node"),
    );
    await withSummary(home, ["--pace", "instant"], async (summary) => {
      expect(summary).toMatch(/ingress .*as it was, 1 node/s);
      const held = /127\.0\.0\.1:\d+ leads to service default\/shop/;
      expect(summary).toMatch(held);
      expect((await run(["status"], { env: { HOME: home } })).stdout).toMatch(held);
      const url = (object: string) => run(["url", object], { env: { HOME: home } });
      expect(await (await fetch((await url("service/shop")).stdout)).text()).toContain("Welcome to nginx");
      expect(await url("kubernetes")).toMatchObject({
        code: 1,
        stdout: "",
        stderr: expect.stringContaining("no node port"),
      });
    });
  });

  it("leaves a cluster of another environment as it is, and names a command for a separate cluster", async () => {
    const home = createHome();
    const flags = ["--name", "local", "--environment", "local"];
    await withSummary(home, [], (summary) => expect(summary).toContain(`mockube up ${flags.join(" ")}`));
    const { stderr } = await withSummary(home, ["--environment", "local"], async (summary) => {
      expect(summary).not.toContain("ingress");
      await withSummary(home, flags, (separate) => expect(separate).toContain("1 node (--environment local)"));
    });
    const KUBECONFIG = path.join(home, ".mockube/clusters/local/kubeconfig");
    expect((await run(["down"], { env: { HOME: home, KUBECONFIG } })).stderr).toContain("down --name local");
    expect(stderr).toContain(`To start a separate cluster, run: mockube up ${flags.join(" ")}`);
  });
});

describe("the command for a separate cluster", () => {
  it("keeps the user's flags, and runs beside the cluster that printed it", async () => {
    const home = createHome();
    await withSummary(home, ["--name", "kind", "--environment", "local"], () => {});
    const flags = ["--name", "kind", "--environment", "kind", "--nodes", "2", "--publish-ingress", "0"];
    const { stderr } = await withSummary(home, flags, async () => {
      const refusal = await run(["up", ...flags], { env: { HOME: home } });
      const advised = /run: mockube up (.*)/.exec(refusal.stderr)?.[1].split(" ") ?? [];
      await withSummary(home, advised, (summary) =>
        expect(summary).toMatch(/ingress .*kind-2.*2 nodes, storage classes of kind/s),
      );
    });
    expect(stderr).toContain("--nodes 2 has no effect");
  });
});
