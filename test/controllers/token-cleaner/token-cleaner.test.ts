import { afterEach, describe, expect, it } from "vitest";
import { tokenCleanerController } from "../../../controllers/token-cleaner/index.js";
import { type Live, live } from "../support/live.js";

const until = (expiration: string, type = "bootstrap.kubernetes.io/token") => ({ type, stringData: { expiration } });

describe("bootstrap token cleaner", () => {
  let w: Live;
  afterEach(() => w.stop());
  it("deletes only bootstrap tokens in kube-system with a past or invalid expiration", async () => {
    w = await live(tokenCleanerController);
    await w.create("kube-system:secrets/past", until("2026-01-02T03:04:05Z"));
    await w.create("kube-system:secrets/none", until("soon"));
    await w.create("kube-system:secrets/soon", until("2026-01-02T03:05:05Z"));
    await w.create("kube-system:secrets/ever", until(""));
    await w.create("kube-system:secrets/other", until("2026-01-02T03:04:05Z", "Opaque"));
    await w.create("secrets/elsewhere", until("2026-01-02T03:04:05Z"));
    const left = (): string[] =>
      ["past", "none", "soon", "ever", "other"].filter((name) => w.has(`kube-system:secrets/${name}`));
    await w.settle();
    expect(left()).toEqual(["soon", "ever", "other"]);
    await w.clock.advance(60_000);
    await w.settle();
    expect(left()).toEqual(["ever", "other"]);
    expect(w.has("secrets/elsewhere")).toBe(true);
  });
});
