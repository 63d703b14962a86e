import { expect, it } from "vitest";
import { describeAcceptance } from "../support/kubectl.js";

const review = (token: string, ...audiences: string[]): object => ({
  apiVersion: "authentication.k8s.io/v1",
  kind: "TokenReview",
  spec: { token, audiences },
});

describeAcceptance("kubectl: tokens of service accounts", (fresh) => {
  it("creates a token that a TokenReview authenticates for its audience", async () => {
    const kubectl = await fresh("tokens");
    await kubectl.runOrThrow("create serviceaccount robot");
    await kubectl.runOrThrow("create secret generic life");
    const token = await kubectl.runOrThrow(
      "create token robot --duration=20m --audience=vault --bound-object-kind=Secret --bound-object-name=life",
    );
    const known = async (...audiences: string[]) =>
      JSON.parse(await kubectl.runOrThrow("create -o json -f -", review(token, ...audiences))).status;
    expect(await known("vault", "bank")).toMatchObject({
      authenticated: true,
      audiences: ["vault"],
      user: { username: `system:serviceaccount:${kubectl.namespace}:robot` },
    });
    expect((await known("bank")).error).toContain(
      'token audiences ["vault"] is invalid for the target audiences ["bank"]',
    );
  });
  it("rejects a missing account, a short duration and a missing bound object", async () => {
    const kubectl = await fresh("no-tokens");
    await kubectl.runOrThrow("create serviceaccount robot");
    expect(await kubectl.runExpectingFailure("create token nobody")).toBe(
      'error: failed to create token: serviceaccounts "nobody" not found',
    );
    expect(await kubectl.runExpectingFailure("create token robot --duration=1m")).toContain(
      "may not specify a duration less than 10 minutes",
    );
    expect(
      await kubectl.runExpectingFailure("create token robot --bound-object-kind=Pod --bound-object-name=web"),
    ).toContain('pods "web" not found');
  });
  it("populates a token Secret and revokes it with its service account", async () => {
    const kubectl = await fresh("kept-tokens");
    await kubectl.runOrThrow("create serviceaccount robot");
    const metadata = { name: "key", annotations: { "kubernetes.io/service-account.name": "robot" } };
    await kubectl.runOrThrow("create -f -", {
      apiVersion: "v1",
      kind: "Secret",
      type: "kubernetes.io/service-account-token",
      metadata,
    });
    await kubectl.runOrThrow("wait secret/key --for=jsonpath={.data.token} --timeout=20s");
    const token = Buffer.from(await kubectl.output("get secret key -o jsonpath={.data.token}"), "base64").toString();
    expect(JSON.parse(await kubectl.runOrThrow("create -o json -f -", review(token))).status).toMatchObject({
      authenticated: true,
      user: { username: `system:serviceaccount:${kubectl.namespace}:robot` },
    });
    await kubectl.runOrThrow("delete serviceaccount robot");
    await kubectl.waitForDeletion("secret/key");
    expect(JSON.parse(await kubectl.runOrThrow("create -o json -f -", review(token))).status.error).toContain(
      "Token has been invalidated",
    );
  });
});
