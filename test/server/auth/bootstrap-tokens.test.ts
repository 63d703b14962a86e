import { describe, expect, it } from "vitest";
import { bootstrapTokenAuthenticator } from "../../../server/auth/bootstrap-tokens.js";
import type { Fixture } from "../../support/fixture.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const TOKEN = "07401b.f395accd246ae52d";
const DATA = { "token-id": "07401b", "token-secret": "f395accd246ae52d", "usage-bootstrap-authentication": "true" };

function login(token: string, data: Record<string, string> = {}, more: object = {}, metadata: object = {}) {
  const encoded = Object.entries({ ...DATA, ...data }).map(([key, text]) => [
    key,
    Buffer.from(text).toString("base64"),
  ]);
  const secret = {
    type: "bootstrap.kubernetes.io/token",
    data: Object.fromEntries(encoded),
    metadata: { namespace: "kube-system", ...metadata },
    ...more,
  };
  const knows = bootstrapTokenAuthenticator(
    (resource, namespace, name): Fixture =>
      `${resource}/${namespace}/${name}` === "secrets/kube-system/bootstrap-token-07401b" ? secret : undefined,
    ["api"],
    () => NOW,
  );
  return knows(token, ["vault", "api"]);
}

describe("bootstrap tokens", () => {
  it.each<[string, Record<string, string>, string[]]>([
    ["no expiration", {}, ["system:bootstrappers"]],
    ["a future expiration", { expiration: "2026-01-02T04:04:06+01:00" }, ["system:bootstrappers"]],
    [
      "extra groups",
      { "auth-extra-groups": "system:bootstrappers:worker,system:bootstrappers:ci" },
      ["", ":ci", ":worker"].map((g) => `system:bootstrappers${g}`),
    ],
  ])("accepts a token with %s", (_name, data, groups) => {
    expect(login(TOKEN, data)).toEqual({ user: { name: "system:bootstrap:07401b", groups }, audiences: ["api"] });
  });
  it.each<[string, Parameters<typeof login>]>([
    ["the wrong secret", ["07401b.f395accd246ae52e"]],
    ["an unknown ID", ["07401c.f395accd246ae52d"]],
    ["an invalid format", ["07401b.F395accd246ae52d"]],
    ["a mismatched token-id", [TOKEN, { "token-id": "07401c" }]],
    ["a truncated token-secret", [TOKEN, { "token-secret": "f395" }]],
    ["a past expiration", [TOKEN, { expiration: "2026-01-02T03:04:05Z" }]],
    ["an unparsable expiration", [TOKEN, { expiration: "soon" }]],
    ["no authentication usage", [TOKEN, { "usage-bootstrap-authentication": "yes" }]],
    ["extra groups outside system:bootstrappers", [TOKEN, { "auth-extra-groups": "system:masters" }]],
    ["a Secret of the wrong type", [TOKEN, {}, { type: "Opaque" }]],
    ["a terminating Secret", [TOKEN, {}, {}, { deletionTimestamp: "2026-01-02T03:04:05Z" }]],
  ])("rejects a token with %s", (_name, args) => expect(login(...args)).toBeUndefined());
});
