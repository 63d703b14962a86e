import { afterEach, describe, expect, it } from "vitest";
import { tokenCleanerController } from "../../../controllers/token-cleaner/index.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const until = (expiration: string, type = "bootstrap.kubernetes.io/token") => ({ type, stringData: { expiration } });

describe("bootstrap token cleaner", () => {
  let pipeline: ControllerHarness;
  afterEach(() => pipeline.stop());
  it("deletes only bootstrap tokens in kube-system with a past or invalid expiration", async () => {
    pipeline = await startControllers(tokenCleanerController);
    await pipeline.create("kube-system:secrets/past", until("2026-01-02T03:04:05Z"));
    await pipeline.create("kube-system:secrets/none", until("soon"));
    await pipeline.create("kube-system:secrets/soon", until("2026-01-02T03:05:05Z"));
    await pipeline.create("kube-system:secrets/ever", until(""));
    await pipeline.create("kube-system:secrets/other", until("2026-01-02T03:04:05Z", "Opaque"));
    await pipeline.create("secrets/elsewhere", until("2026-01-02T03:04:05Z"));
    const left = (): string[] =>
      ["past", "none", "soon", "ever", "other"].filter((name) => pipeline.has(`kube-system:secrets/${name}`));
    await pipeline.settle();
    expect(left()).toEqual(["soon", "ever", "other"]);
    await pipeline.clock.advance(60_000);
    await pipeline.settle();
    expect(left()).toEqual(["ever", "other"]);
    expect(pipeline.has("secrets/elsewhere")).toBe(true);
  });
});
