import { afterEach, describe, expect, it } from "vitest";
import { createTokenController } from "../../../controllers/serviceaccount/tokens.js";
import { type Live, live } from "../support/live.js";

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
  let w: Live;
  afterEach(() => w.stop());
  const left = (...names: string[]): string[] => names.filter((name) => w.has(`secrets/${name}`));

  it("populates token Secrets, keeping an existing token and extra keys", async () => {
    w = await live(controller);
    const { metadata } = await w.create("serviceaccounts/robot", {});
    await w.create("secrets/key", secretFor("robot"));
    await w.settle();
    const data = { "ca.crt": encoded("CA"), namespace: encoded("default"), token: encoded("robot key") };
    expect(w.get("secrets/key")).toMatchObject({
      metadata: { annotations: { [FOR]: "robot", "kubernetes.io/service-account.uid": metadata.uid } },
      data,
    });

    await w.create(
      "secrets/own",
      secretFor("robot", { data: { token: encoded("mine"), "ca.crt": encoded("old"), more: encoded("x") } }),
    );
    await w.settle();
    expect(w.get("secrets/own").data).toEqual({ ...data, token: encoded("mine"), more: encoded("x") });
  });
  it("deletes only the token Secrets of a missing or deleted ServiceAccount", async () => {
    w = await live(controller);
    await w.create("serviceaccounts/robot", {});
    await w.create("serviceaccounts/other", {});
    await w.create("secrets/a", secretFor("robot"));
    await w.create("secrets/b", secretFor("other"));
    await w.create("secrets/c", {});
    await w.create("secrets/nobodys", secretFor("nobody"));
    await w.settle();
    expect(left("a", "b", "c", "nobodys")).toEqual(["a", "b", "c"]);
    await w.remove("serviceaccounts/robot");
    await w.settle();
    expect(left("a", "b", "c")).toEqual(["b", "c"]);
  });
  it("removes a deleted Secret from its ServiceAccount's secrets", async () => {
    w = await live(controller);
    await w.create("serviceaccounts/robot", { secrets: [{ name: "key" }, { name: "more" }] });
    await w.create("secrets/key", secretFor("robot"));
    await w.settle();
    await w.remove("secrets/key");
    await w.settle();
    expect(w.get("serviceaccounts/robot").secrets).toEqual([{ name: "more" }]);
  });
});
