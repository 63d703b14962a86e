import { spawnSync } from "node:child_process";
import { describe, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { read } from "../../repository/files.js";
import { freePort } from "../../support/ports.js";
import { hasTool } from "../../support/tools.js";
import { followExample } from "./terminals.js";

const canRunServers =
  hasTool("helm") &&
  hasTool("redis-server") &&
  hasTool("postgres") &&
  spawnSync("unshare", ["-rn", "true"]).status === 0;

describe.skipIf(!hasTool("kubectl"))("the examples of local programs", { timeout: 300_000 }, () => {
  it("runs a program in place of a Deployment's container", async () => {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const markdown = read("docs/local-programs.md").replaceAll("8080", String(await freePort()));
    await followExample(markdown, "local-program", { KUBECONFIG: cluster.kubeconfigFile });
  });

  it.skipIf(!canRunServers)("runs installed servers", async () => {
    await followExample(read("examples/real-servers/README.md"), "local-program");
  });
});
