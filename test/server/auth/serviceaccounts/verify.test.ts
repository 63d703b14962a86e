import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { ObjectFinder } from "../../../../server/auth/serviceaccounts/claims.js";
import { generateSigningKey, type SigningKey, signingKey } from "../../../../server/auth/serviceaccounts/keys.js";
import { serviceAccountTokenAuthenticator } from "../../../../server/auth/serviceaccounts/verify.js";
import type { Fixture } from "../../../support/fixture.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const AT = NOW / 1000;
const [key, other] = [generateSigningKey(), generateSigningKey()].map(signingKey) as [SigningKey, SigningKey];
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

/** What is there: `pods/shop/web`, and its UID. */
function world(objects: Record<string, string | KubeObject["metadata"]> = {}) {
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

describe("service account tokens: whose they are", () => {
  it.each<[string, string, Record<string, string>, object]>([
    ["an account's", token(), {}, user()],
    ["one of an issuer before", token({ iss: "we" }), {}, user()],
    ["one that names no key", token({}, { alg: "ES256" }), {}, user()],
    [
      "bound to a pod",
      bound({ pod: { name: "web", uid: "u2" } }),
      { "pods/shop/web": "u2" },
      user({ "pod-name": "web", "pod-uid": "u2" }),
    ],
    [
      "bound to a pod whose node has gone",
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
  ])("%s", async (_name, text, objects, expected) => {
    const { knows } = world(objects);
    const owner = { user: expected, audiences: ["api"] };
    expect(await knows(text, ["api"])).toEqual(owner);
    // known by now: nobody waits
    expect(knows(text, ["api"])).toEqual(owner);
  });
  it("for those audiences that both sides name; one that names none is the server's own", async () => {
    const { knows } = world();
    expect((await knows(token({ aud: ["a", "b", "api"] }), ["c", "b", "a"]))?.audiences).toEqual(["b", "a"]);
    expect((await knows(token({ aud: [] }), ["api"]))?.audiences).toEqual(["api"]);
    expect((await knows(token({ aud: "a" }), ["a"]))?.audiences).toEqual(["a"]);
  });

  const [head, body, signature] = token().split(".") as [string, string, string];
  it.each([
    ["of another issuer", token({ iss: "them" })],
    ["static", "secret"],
    ["without a signature", `${head}.${body}`],
    ["encrypted", `${head}.${body}.${signature}.a.b`],
    ["with a signature that is no text", `${head}.${body}.!`],
    ["with a payload that is no object", `${head}.${encoded("[]")}.${signature}`],
    ["with a number as its algorithm", `${encoded({ alg: 5 })}.${body}.${signature}`],
  ])("is somebody else's to know: %s", async (_name, text) =>
    expect(await world().knows(text, ["api"])).toBeUndefined(),
  );

  const BROKEN = "go-jose/go-jose: error in cryptographic primitive";
  const PRIMITIVE = [
    ["not signed", `${encoded({ alg: "none" })}.${body}.`],
    ["signed with the public key as a secret", token({}, { alg: "HS256", kid: key.id })],
    ["changed", `${head}.${encoded({ ...CLAIMS, sub: "root" })}.${signature}`],
    ["signed by another", token({}, HEADER, other)],
    ["with a header that is critical to somebody", token({}, { ...HEADER, crit: ["x"], x: 1 })],
  ].map(([name, text]) => [name, text, BROKEN] as [string, string, string]);
  const gone = "service account token has been invalidated";
  it.each<[string, string, string, Record<string, string | object>?]>([
    ...PRIMITIVE,
    ["a key that is not ours", token({}, { ...HEADER, kid: "x" }), "invalid signature, no keys found"],
    ["for others", token({ aud: ["a", "b"] }), 'token audiences ["a" "b"] is invalid for the target audiences ["api"]'],
    ["late", token({ exp: AT - 61 }), "service account token has expired"],
    ["early", token({ nbf: AT + 61 }), "service account token is not valid yet"],
    ["from the future", token({ iat: AT + 61 }), "service account token is issued in the future"],
    [
      "a time that is none",
      token({ exp: "soon" }),
      "go-jose/go-jose/jwt: expected number value to unmarshal NumericDate",
    ],
    [
      "an audience that is none",
      token({ aud: [5] }),
      "go-jose/go-jose/jwt: expected string or array value to unmarshal to Audience",
    ],
    ["an ID that is none", token({ jti: 5 }), "json: cannot unmarshal number into Go value of type string"],
    [
      "an account that is none",
      bound({ serviceaccount: [] }),
      "json: cannot unmarshal array into Go value of type serviceaccount.ref",
    ],
    ["of nobody", token({ "kubernetes.io": null }), "resource name may not be empty"],
    ["an account that has gone", bound({ serviceaccount: { name: "x" } }), 'serviceaccounts "x" not found'],
    [
      "an account made anew",
      token(),
      "service account UID (u9) does not match claim (u1)",
      { "serviceaccounts/shop/robot": "u9" },
    ],
    ["a pod that has gone", bound({ pod: { name: "web", uid: "u2" } }), gone],
    [
      "a pod made anew",
      bound({ pod: { name: "web", uid: "u2" } }),
      "pod UID (u9) does not match service account pod ref claim (u2)",
      { "pods/shop/web": "u9" },
    ],
    ["a secret that has gone", bound({ secret: { name: "s", uid: "u2" } }), gone],
    ["a node that has gone", bound({ node: { name: "n", uid: "u2" } }), gone],
  ])("is no good: %s", async (_name, text, message, objects = {}) => {
    await expect(async () => world(objects as Record<string, string>).knows(text, ["api"])).rejects.toThrow(message);
  });

  it("ends when its time is over, and a minute after what it is bound to is deleted", async () => {
    const { knows, time, there } = world({ "pods/shop/web": "u2" });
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
  it("tells the audit log where another should be used by now", async () => {
    const { knows, time } = world();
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
  it("of many, those that are in use are known at once", async () => {
    const { knows } = world();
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
