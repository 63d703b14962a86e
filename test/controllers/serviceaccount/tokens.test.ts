import { afterEach, describe, expect, it } from "vitest";
import { createTokenController } from "../../../controllers/serviceaccount/tokens.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const encoded = (text: string): string => Buffer.from(text).toString("base64");
const FOR = "kubernetes.io/service-account.name";
const secretFor = (account: string, more: object = {}) => ({
  type: "kubernetes.io/service-account-token",
  ...more,
  metadata: { annotations: { [FOR]: account } },
});
const controller = createTokenController({
  caCert: "CA",
  issueToken: (account, { metadata }) => `${account.metadata.name} ${metadata.name}`,
});

describe("ServiceAccount token controller", () => {
  let pipeline: ControllerHarness;
  afterEach(() => pipeline.stop());
  const left = (...names: string[]): string[] => names.filter((name) => pipeline.has(`secrets/${name}`));

  it("populates token Secrets, keeping an existing token and extra keys", async () => {
    pipeline = await startControllers(controller);
    const { metadata } = await pipeline.create("serviceaccounts/robot", {});
    await pipeline.create("secrets/key", secretFor("robot"));
    await pipeline.settle();
    const data = { "ca.crt": encoded("CA"), namespace: encoded("default"), token: encoded("robot key") };
    expect(pipeline.get("secrets/key")).toMatchObject({
      metadata: { annotations: { [FOR]: "robot", "kubernetes.io/service-account.uid": metadata.uid } },
      data,
    });

    await pipeline.create(
      "secrets/own",
      secretFor("robot", { data: { token: encoded("mine"), "ca.crt": encoded("old"), more: encoded("x") } }),
    );
    await pipeline.settle();
    expect(pipeline.get("secrets/own").data).toEqual({ ...data, token: encoded("mine"), more: encoded("x") });
  });
  it("deletes only the token Secrets of a missing or deleted ServiceAccount", async () => {
    pipeline = await startControllers(controller);
    await pipeline.create("serviceaccounts/robot", {});
    await pipeline.create("serviceaccounts/other", {});
    await pipeline.create("secrets/a", secretFor("robot"));
    await pipeline.create("secrets/b", secretFor("other"));
    await pipeline.create("secrets/c", {});
    await pipeline.create("secrets/nobodys", secretFor("nobody"));
    await pipeline.settle();
    expect(left("a", "b", "c", "nobodys")).toEqual(["a", "b", "c"]);
    await pipeline.remove("serviceaccounts/robot");
    await pipeline.settle();
    expect(left("a", "b", "c")).toEqual(["b", "c"]);
  });
  it("removes a deleted Secret from its ServiceAccount's secrets", async () => {
    pipeline = await startControllers(controller);
    await pipeline.create("serviceaccounts/robot", { secrets: [{ name: "key" }, { name: "more" }] });
    await pipeline.create("secrets/key", secretFor("robot"));
    await pipeline.settle();
    await pipeline.remove("secrets/key");
    await pipeline.settle();
    expect(pipeline.get("serviceaccounts/robot").secrets).toEqual([{ name: "more" }]);
  });
});
