import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { createStateFolder } from "../../cluster/faults/machines.js";
import { waitFor } from "../../support/wait-for.js";
import { mockube } from "../mockube.js";

const LOAD = path.join(import.meta.dirname, "../../../examples/load/shop.yaml");

it("does not claim a deletion that an interrupted --clean has not seen end", async () => {
  const kubeconfig = path.join(createStateFolder(), "kubeconfig");
  // Without controllers, no namespace ends its deletion.
  const cluster = await startCluster({ kubeconfig, controllers: ["serviceaccount"] });
  onTestFinished(() => cluster.stop());
  const load = mockube(["load", LOAD, "--clean", "--kubeconfig", kubeconfig]);
  onTestFinished(() => load.kill("SIGKILL"));
  await waitFor(async () => expect((await cluster.get("namespace/shop-1")).status?.phase).toBe("Terminating"));
  load.kill("SIGINT");
  const { stderr } = await load.ended;
  expect(stderr).toContain("they may still exist");
  expect(stderr).not.toContain("deleted");
});
