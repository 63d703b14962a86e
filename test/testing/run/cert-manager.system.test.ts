import { describe, expect, it, onTestFinished } from "vitest";
import { mockube } from "../../cli/mockube.js";
import { deployment, manifest, start } from "../../diagnosis/support.js";
import { scratch } from "../../storage/helpers.js";

describe("the simulated cert-manager", () => {
  it("yields while the controller runs under mockube run", async () => {
    const folder = scratch();
    onTestFinished(() => folder.remove());
    const kubeconfig = folder.path("kubeconfig");
    const cluster = await start({ certManager: true, kubeconfig, clock: undefined });
    const controller = deployment({ image: "example.com/cert-manager-controller:1" });
    await cluster.apply(controller);
    const program = [process.execPath, "-e", "console.log('controller started'); setInterval(() => {}, 1000)"];
    const run = mockube([
      "run",
      "--kubeconfig",
      kubeconfig,
      `deployment/${controller.metadata.name}`,
      "--",
      ...program,
    ]);
    onTestFinished(() => void run.kill("SIGTERM"));
    await run.shows(/controller started/);

    await cluster.apply(manifest("cert-manager.io/v1", "Issuer", "self", { spec: { selfSigned: {} } }));
    await cluster.settle();
    expect((await cluster.get("issuer/self")).status?.conditions).toBeUndefined();

    run.kill("SIGTERM");
    await run.ended;
    await cluster.wait("issuer/self", "ready");
  });
});
