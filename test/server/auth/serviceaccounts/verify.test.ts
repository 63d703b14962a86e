import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { ObjectFinder } from "../../../../server/auth/serviceaccounts/claims.js";
import { generateSigningKey, parseSigningKey, type SigningKey } from "../../../../server/auth/serviceaccounts/keys.js";
import { serviceAccountTokenAuthenticator } from "../../../../server/auth/serviceaccounts/verify.js";
import type { Fixture } from "../../../support/fixture.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const AT = NOW / 1000;
const [key, other] = [generateSigningKey(), generateSigningKey()].map(parseSigningKey) as [SigningKey, SigningKey];
const encoded = (part: unknown): string =>
  Buffer.from(typeof part === "string" ? part : JSON.stringify(part)).toString("base64url");
const HEADER = { alg: "ES256", kid: key.id };
const BOUND = { namespace: "shop", serviceaccount: { name: "robot", uid: "u1" } };
const CLAIMS = {
  aud: ["api"],
  exp: AT + 600,
  iat: AT,
  iss: "us",
  jti: "7",
  "kubernetes.io": BOUND,
  nbf: AT,
  sub: "system:serviceaccount:shop:robot",
};

function token(claims: object | string = {}, header: object = HEADER, by = key): string {
  const text = `${encoded(header)}.${encoded(typeof claims === "string" ? claims : { ...CLAIMS, ...claims })}`;
  return `${text}.${by.sign(text).toString("base64url")}`;
}
const bound = (more: object) => token({ "kubernetes.io": { ...BOUND, ...more } });

/** `objects` maps paths such as `pods/shop/web` to a UID or to metadata. */
function createVerifier(objects: Record<string, string | KubeObject["metadata"]> = {}) {
  const there = new Map<string, string | KubeObject["metadata"]>(
    Object.entries({ "serviceaccounts/shop/robot": "u1", ...objects }),
  );
  const time = { now: NOW };
  const find: ObjectFinder = (resource, namespace, name): Fixture => {
    const found = there.get([resource, namespace, name].filter(Boolean).join("/"));
    return found === undefined ? undefined : { metadata: typeof found === "string" ? { uid: found } : found };
  };
  const knows = serviceAccountTokenAuthenticator({
    issuers: ["us", "we"],
    audiences: ["api"],
    keys: () => [other, key],
    find,
    now: () => time.now,
  });
  return { there, time, knows };
}
const PREFIX = "authentication.kubernetes.io/";
const user = (extra: Record<string, string> = {}) => ({
  name: "system:serviceaccount:shop:robot",
  uid: "u1",
  groups: ["system:serviceaccounts", "system:serviceaccounts:shop"],
  extra: Object.fromEntries(
    Object.entries({ "credential-id": "JTI=7", ...extra }).map(([name, value]) => [PREFIX + name, [value]]),
  ),
});

describe("service account token authentication", () => {
  it.each<[string, string, Record<string, string>, object]>([
    ["without a bound object", token(), {}, user()],
    ["from a previous issuer", token({ iss: "we" }), {}, user()],
    ["without a key ID", token({}, { alg: "ES256" }), {}, user()],
    [
      "bound to a pod",
      bound({ pod: { name: "web", uid: "u2" } }),
      { "pods/shop/web": "u2" },
      user({ "pod-name": "web", "pod-uid": "u2" }),
    ],
    [
      "bound to a pod whose node was deleted",
      bound({ pod: { name: "web", uid: "u2" }, node: { name: "n", uid: "u3" } }),
      { "pods/shop/web": "u2" },
      user({ "node-name": "n", "node-uid": "u3", "pod-name": "web", "pod-uid": "u2" }),
    ],
    ["bound to a secret", bound({ secret: { name: "s", uid: "u4" } }), { "secrets/shop/s": "u4" }, user()],
    [
      "bound to a node",
      bound({ node: { name: "n", uid: "u3" } }),
      { "nodes/n": "u3" },
      user({ "node-name": "n", "node-uid": "u3" }),
    ],
  ])("accepts a token %s", async (_name, text, objects, expected) => {
    const { knows } = createVerifier(objects);
    const owner = { user: expected, audiences: ["api"] };
    expect(await knows(text, ["api"])).toEqual(owner);
    // cached, so the result is synchronous
    expect(knows(text, ["api"])).toEqual(owner);
  });
  it("intersects audiences, and defaults to the API audience", async () => {
    const { knows } = createVerifier();
    expect((await knows(token({ aud: ["a", "b", "api"] }), ["c", "b", "a"]))?.audiences).toEqual(["b", "a"]);
    expect((await knows(token({ aud: [] }), ["api"]))?.audiences).toEqual(["api"]);
    expect((await knows(token({ aud: "a" }), ["a"]))?.audiences).toEqual(["a"]);
  });

  const [head, body, signature] = token().split(".") as [string, string, string];
  it.each([
    ["from another issuer", token({ iss: "them" })],
    ["that is not a JWT", "secret"],
    ["without a signature", `${head}.${body}`],
    ["that is encrypted", `${head}.${body}.${signature}.a.b`],
    ["with a signature that is not base64url", `${head}.${body}.!`],
    ["with a non-object payload", `${head}.${encoded("[]")}.${signature}`],
    ["with a number as its algorithm", `${encoded({ alg: 5 })}.${body}.${signature}`],
  ])("passes a token %s on to the next authenticator", async (_name, text) =>
    expect(await createVerifier().knows(text, ["api"])).toBeUndefined(),
  );

  const BROKEN = "go-jose/go-jose: error in cryptographic primitive";
  const PRIMITIVE = [
    ["that is unsigned", `${encoded({ alg: "none" })}.${body}.`],
    ["signed with the public key as a secret", token({}, { alg: "HS256", kid: key.id })],
    ["with a tampered payload", `${head}.${encoded({ ...CLAIMS, sub: "root" })}.${signature}`],
    ["signed with another key", token({}, HEADER, other)],
    ["with an unknown critical header", token({}, { ...HEADER, crit: ["x"], x: 1 })],
  ].map(([name, text]) => [name, text, BROKEN] as [string, string, string]);
  const gone = "service account token has been invalidated";
  it.each<[string, string, string, Record<string, string | object>?]>([
    ...PRIMITIVE,
    ["with an unknown key ID", token({}, { ...HEADER, kid: "x" }), "invalid signature, no keys found"],
    [
      "for other audiences",
      token({ aud: ["a", "b"] }),
      'token audiences ["a" "b"] is invalid for the target audiences ["api"]',
    ],
    ["that has expired", token({ exp: AT - 61 }), "service account token has expired"],
    ["that is not valid yet", token({ nbf: AT + 61 }), "service account token is not valid yet"],
    ["issued in the future", token({ iat: AT + 61 }), "service account token is issued in the future"],
    [
      "with a malformed exp claim",
      token({ exp: "soon" }),
      "go-jose/go-jose/jwt: expected number value to unmarshal NumericDate",
    ],
    [
      "with a malformed aud claim",
      token({ aud: [5] }),
      "go-jose/go-jose/jwt: expected string or array value to unmarshal to Audience",
    ],
    ["with a malformed jti claim", token({ jti: 5 }), "json: cannot unmarshal number into Go value of type string"],
    [
      "with a malformed serviceaccount claim",
      bound({ serviceaccount: [] }),
      "json: cannot unmarshal array into Go value of type serviceaccount.ref",
    ],
    ["without a service account", token({ "kubernetes.io": null }), "resource name may not be empty"],
    ["of a deleted service account", bound({ serviceaccount: { name: "x" } }), 'serviceaccounts "x" not found'],
    [
      "of a recreated service account",
      token(),
      "service account UID (u9) does not match claim (u1)",
      { "serviceaccounts/shop/robot": "u9" },
    ],
    ["bound to a deleted pod", bound({ pod: { name: "web", uid: "u2" } }), gone],
    [
      "bound to a recreated pod",
      bound({ pod: { name: "web", uid: "u2" } }),
      "pod UID (u9) does not match service account pod ref claim (u2)",
      { "pods/shop/web": "u9" },
    ],
    ["bound to a deleted Secret", bound({ secret: { name: "s", uid: "u2" } }), gone],
    ["bound to a deleted node", bound({ node: { name: "n", uid: "u2" } }), gone],
  ])("rejects a token %s", async (_name, text, message, objects = {}) => {
    await expect(async () => createVerifier(objects as Record<string, string>).knows(text, ["api"])).rejects.toThrow(
      message,
    );
  });

  it("rejects a cached token one minute after it expires or its bound object is deleted", async () => {
    const { knows, time, there } = createVerifier({ "pods/shop/web": "u2" });
    const text = bound({ pod: { name: "web", uid: "u2" } });
    await knows(text, ["api"]);
    there.set("pods/shop/web", { uid: "u2", deletionTimestamp: "2026-01-02T03:04:35Z" });
    time.now = NOW + 90_000;
    expect(knows(text, ["api"])).toBeDefined();
    time.now = NOW + 90_001;
    expect(() => knows(text, ["api"])).toThrow(gone);
    there.set("pods/shop/web", "u2");
    time.now = NOW + 660_000;
    expect(knows(text, ["api"])).toBeDefined();
    time.now = NOW + 661_000;
    expect(() => knows(text, ["api"])).toThrow("service account token has expired");
  });
  it("adds the stale-token audit annotation after warnafter", async () => {
    const { knows, time } = createVerifier();
    const text = bound({ warnafter: AT + 60 });
    const notes: string[][] = [];
    const show = () => knows(text, ["api"], (...note) => notes.push(note));
    await show();
    time.now = NOW + 90_000;
    await show();
    expect(notes).toEqual([
      [
        "authentication.k8s.io/stale-token",
        "subject: system:serviceaccount:shop:robot, seconds after warning threshold: 30",
      ],
    ]);
  });
  it("keeps recently used tokens cached and evicts the others", async () => {
    const { knows } = createVerifier();
    const used = token();
    await knows(used, ["api"]);
    const show = (from: number, to: number) =>
      Promise.all(Array.from({ length: to - from }, (_, i) => knows(token({ jti: `${from + i}` }), ["api"])));
    for (const [from, to] of [
      [0, 550],
      [550, 1100],
    ] as const) {
      await show(from, to);
      expect(knows(used, ["api"])).not.toBeInstanceOf(Promise);
    }
    expect(knows(token({ jti: "0" }), ["api"])).toBeInstanceOf(Promise);
  });
});
