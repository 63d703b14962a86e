import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { loadTokenSettings, type ServiceAccountOptions } from "../../../cluster/identity/service-accounts.js";
import { generateSigningKey, parseSigningKey } from "../../../server/auth/serviceaccounts/keys.js";
import { tokenClaims } from "../../server/http/support.js";
import { startTestServer } from "../../support/cluster.js";
import { exec } from "../../support/exec.js";
import { HttpClient } from "../../support/http.js";

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-tokens-"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const OWN = generateSigningKey();
const PRIVATE = generateKeyPairSync("rsa", { modulusLength: 2048 })
  .privateKey.export({ format: "pem", type: "pkcs1" })
  .toString();
const PUBLIC = createPublicKey(generateSigningKey()).export({ format: "pem", type: "spki" }).toString();
const idOf = (pem: string): string => parseSigningKey(pem).id;
function fileWith(text: string): string {
  const file = path.join(mkdtempSync(path.join(dir, "key-")), "key.pem");
  writeFileSync(file, text);
  return file;
}

describe("settings of service account tokens", () => {
  const DEFAULT = "https://kubernetes.default.svc.cluster.local";
  it.each<[string, ServiceAccountOptions, object]>([
    ["defaults the issuer and audience", {}, { issuers: [DEFAULT], audiences: [DEFAULT] }],
    [
      "defaults the audiences to the issuers",
      { serviceAccountIssuer: ["a", "b"] },
      { issuers: ["a", "b"], audiences: ["a", "b"] },
    ],
    [
      "accepts explicit audiences",
      { serviceAccountIssuer: ["a"], apiAudiences: ["x", "y"] },
      { issuers: ["a"], audiences: ["x", "y"] },
    ],
  ])("%s", async (_name, options, expected) => expect(await loadTokenSettings(options, OWN)).toMatchObject(expected));

  it("verifies tokens with the signing key or the configured key files", async () => {
    const [signer, checker] = [fileWith(PRIVATE), fileWith(PUBLIC)];
    const ids = async (options: ServiceAccountOptions) => {
      const { keys } = await loadTokenSettings(options, OWN);
      return [keys.signing().id, keys.public().length, keys.public().some(({ id }) => id === keys.signing().id)];
    };
    expect(await ids({})).toEqual([idOf(OWN), 1, true]);
    expect(await ids({ serviceAccountKeyFile: [checker] })).toEqual([idOf(OWN), 2, true]);
    expect(await ids({ serviceAccountSigningKeyFile: signer })).toEqual([idOf(PRIVATE), 1, true]);
    expect(await ids({ serviceAccountSigningKeyFile: signer, serviceAccountKeyFile: [checker, signer] })).toEqual([
      idOf(PRIVATE),
      2,
      true,
    ]);
    expect(await ids({ serviceAccountSigningKeyFile: signer, serviceAccountKeyFile: [checker] })).toEqual([
      idOf(PRIVATE),
      1,
      false,
    ]);
  });
  it.each<[string, () => ServiceAccountOptions, string | RegExp]>([
    ["an empty issuer", () => ({ serviceAccountIssuer: [""] }), "service-account-issuer should not be an empty string"],
    [
      "a duplicate issuer",
      () => ({ serviceAccountIssuer: ["a", "a"] }),
      'service-account-issuer "a" is already specified',
    ],
    [
      "a JWKS URI without HTTPS",
      () => ({ serviceAccountJwksUri: "http://x" }),
      "service-account-jwks-uri requires https scheme, parsed as: http://x",
    ],
    ["a missing key file", () => ({ serviceAccountKeyFile: [path.join(dir, "none")] }), /ENOENT/],
    [
      "a public key as signing key",
      () => ({ serviceAccountSigningKeyFile: fileWith(PUBLIC) }),
      /^error reading private key file .+ a valid RSA or ECDSA private key$/,
    ],
    [
      "an empty key file",
      () => ({ serviceAccountKeyFile: [fileWith("")] }),
      /^error reading public key file .+ any valid RSA or ECDSA public keys$/,
    ],
  ])("rejects %s", async (_name, options, message) => {
    await expect(loadTokenSettings(options(), OWN)).rejects.toThrow(message);
  });
});

describe("a projected token", () => {
  it("is bound to its pod, rotates with the cluster clock and is revoked with the pod", async () => {
    const server = await startTestServer({ nodes: 1, environment: "none", clock: "manual" });
    try {
      const { api, cluster } = server;
      const source = { serviceAccountToken: { path: "vault", audience: "vault", expirationSeconds: 600 } };
      const spec = {
        containers: [{ name: "main", image: "nginx", volumeMounts: [{ name: "more", mountPath: "/more" }] }],
        volumes: [{ name: "more", projected: { sources: [source] } }],
      };
      const pods = "/api/v1/namespaces/default/pods";
      await api.request("POST", pods, { body: { metadata: { name: "web" }, spec } });
      await cluster.time?.settle();
      const read = async (file: string): Promise<string> => (await exec(cluster, "web", ["cat", file]).ended).text;
      const usual = "/var/run/secrets/kubernetes.io/serviceaccount/token";
      const [token, vault] = [await read(usual), await read("/more/vault")];
      const pod = (await api.get(`${pods}/web`)).body;
      expect(tokenClaims(token)["kubernetes.io"]).toMatchObject({
        serviceaccount: { name: "default" },
        pod: { name: "web", uid: pod.metadata.uid },
        node: { name: pod.spec.nodeName },
      });
      expect(tokenClaims(vault)).toMatchObject({ aud: ["vault"], exp: tokenClaims(vault).iat + 600 });

      await cluster.time?.advance(480_000);
      expect([await read(usual), await read("/more/vault")]).toEqual([token, vault]);
      await cluster.time?.advance(1000);
      expect(await read(usual)).toBe(token);
      expect(tokenClaims(await read("/more/vault")).iat - tokenClaims(vault).iat).toBe(481);

      const outside = new HttpClient(cluster.url, { ca: cluster.ca, token });
      const code = async () => (await outside.get(pods)).code;
      expect(await code()).toBe(403);
      await api.request("DELETE", `${pods}/web?gracePeriodSeconds=0`);
      expect(await code()).toBe(401);
      outside.close();
    } finally {
      await server.stop();
    }
  });
});
