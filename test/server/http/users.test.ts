import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import https from "node:https";
import os from "node:os";
import path from "node:path";
import type { TLSSocket } from "node:tls";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { manualClock } from "../../../client/clock/clock.js";
import type { KeyAndCert } from "../../../server/auth/certificate.js";
import { pollUntil, startTestServer, type TestServer } from "../../support/cluster.js";
import type { Json } from "../../support/http.js";
import { type CertificateOptions, certificateRequest, issueCa, issueCertificate } from "../../support/pki.js";

const HOUR = 3_600_000;
const NOW = Date.parse("2026-05-01T12:00:00Z");
const clock = manualClock(NOW);
const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-users-"));
const file = path.join(folder, "ca.crt");
const terms = (more: CertificateOptions = {}): CertificateOptions => ({
  from: NOW - HOUR,
  until: NOW + 24 * HOUR,
  ...more,
});
const root = issueCa("CN=root", terms({ until: NOW + 1000 * HOUR }));
const second = issueCa("CN=second", terms());

let server: TestServer;
beforeEach(async () => {
  writeFileSync(file, `for clients\n${root.cert}${second.cert}`);
  server = await startTestServer({
    controllers: ["certificatesigningrequest-signing-controller"],
    clock,
    clientCaFile: file,
  });
});
afterEach(() => server?.stop());
afterAll(() => rmSync(folder, { recursive: true }));

const REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

interface Asked {
  readonly code: number;
  readonly user: Json;
  readonly resumed: boolean;
}

/** Sends a SelfSubjectReview, on a new connection unless an agent is given. */
function whoAmI(shown: Partial<KeyAndCert>, token?: string, agent: https.Agent | false = false): Promise<Asked> {
  const headers = { "content-type": "application/json", ...(token ? { authorization: `Bearer ${token}` } : {}) };
  const url = `${server.cluster.url}/apis/authentication.k8s.io/v1/selfsubjectreviews`;
  return new Promise((resolve, reject) => {
    const request = https.request(
      url,
      { method: "POST", ...shown, ca: server.cluster.ca, headers, agent },
      (response) => {
        const resumed = (response.socket as TLSSocket).isSessionReused();
        let text = "";
        response.on("data", (piece) => {
          text += piece;
        });
        response.on("end", () =>
          resolve({ code: response.statusCode ?? 0, user: JSON.parse(text).status.userInfo, resumed }),
        );
      },
    );
    request.on("error", reject);
    request.end("{}");
  });
}

const both = (certificate: KeyAndCert, ...others: KeyAndCert[]): KeyAndCert => ({
  key: certificate.key,
  cert: [certificate, ...others].map((c) => c.cert).join(""),
});

describe("client certificates", () => {
  const jane = issueCertificate("CN=jane O=dev O=ops", terms(), root);
  const between = issueCa("CN=between", terms(), root);

  it.each<[string, KeyAndCert, Json]>([
    ["a name and groups", jane, { username: "jane", groups: ["dev", "ops", "system:authenticated"] }],
    [
      "the second CA in the file as issuer",
      issueCertificate("CN=till", terms(), second),
      { username: "till", groups: ["system:authenticated"] },
    ],
    [
      "a UID",
      issueCertificate("CN=eve UID=7", terms(), root),
      { username: "eve", uid: "7", groups: ["system:authenticated"] },
    ],
    [
      "several common names and special characters",
      issueCertificate('CN=a O=a"b,c O= CN=<x>_&', terms(), root),
      { username: "<x> &", groups: ['a"b,c', "", "system:authenticated"] },
    ],
    [
      "an intermediate CA",
      both(issueCertificate("CN=far", terms(), between), between),
      { username: "far", groups: ["system:authenticated"] },
    ],
    [
      "the group system:unauthenticated",
      issueCertificate("CN=x O=system:unauthenticated", terms(), root),
      { username: "x", groups: ["system:unauthenticated"] },
    ],
  ])("derives the user from a certificate with %s", async (_, certificate, user) => {
    const credential = {
      "authentication.kubernetes.io/credential-id": [expect.stringMatching(/^X509SHA256=[0-9a-f]{64}$/)],
    };
    const expected = user.groups.includes("system:unauthenticated")
      ? [403, undefined]
      : [201, { ...user, extra: credential }];
    const { code, user: found } = await whoAmI(certificate);
    expect([code, found]).toEqual(expected);
  });

  it.each<[string, KeyAndCert, number]>([
    ["without a common name", issueCertificate("O=dev", terms(), root), 403],
    ["from an unknown CA", issueCertificate("CN=jane", terms()), 401],
    ["from another CA with the same name", issueCertificate("CN=jane", terms(), issueCa("CN=root", terms())), 401],
    ["for server authentication only", issueCertificate("CN=jane", terms({ purposes: ["server"] }), root), 401],
    ["that has expired", issueCertificate("CN=jane", terms({ until: NOW - 1 }), root), 401],
    ["without its intermediate CA", issueCertificate("CN=far", terms(), between), 401],
    ["with two uids", issueCertificate("CN=eve UID=7 UID=8", terms(), root), 401],
    ["with an empty uid", issueCertificate("CN=eve UID=", terms(), root), 401],
  ])("does not authenticate a certificate %s", async (_, certificate, code) => {
    expect((await whoAmI(certificate)).code).toBe(code);
    // a valid token still authenticates the request
    expect(await whoAmI(certificate, server.cluster.token)).toMatchObject({ code: 201, user: { username: "admin" } });
  });

  it("takes precedence over a valid or invalid token", async () => {
    expect(await whoAmI(jane, server.cluster.token)).toMatchObject({ code: 201, user: { username: "jane" } });
    expect(await whoAmI(jane, "wrong")).toMatchObject({ code: 201, user: { username: "jane" } });
  });

  it.each<[string, KeyAndCert]>([
    ["a single certificate", jane],
    ["a certificate chain", both(issueCertificate("CN=jane", terms(), between), between)],
  ])("keeps the user of %s in a resumed TLS session", async (_, certificate) => {
    const agent = new https.Agent({ maxCachedSessions: 10 });
    const first = await whoAmI(certificate, undefined, agent);
    const then = await pollUntil(
      () => whoAmI(certificate, undefined, agent),
      ({ resumed }) => resumed,
    );
    expect(first).toMatchObject({ code: 201, user: { username: "jane" }, resumed: false });
    expect(then).toEqual({ ...first, resumed: true });
  });

  it("rejects a certificate that expires on an open connection", async () => {
    const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
    const short = issueCertificate("CN=short", terms({ until: clock.now() + HOUR }), root);
    expect((await whoAmI(short, undefined, agent)).code).toBe(201);
    clock.advance(HOUR + 1000);
    expect((await whoAmI(short, undefined, agent)).code).toBe(401);
    agent.destroy();
  });

  it("reloads the client CA file when it changes", async () => {
    const third = issueCa("CN=third", terms());
    const late = issueCertificate("CN=late", terms(), third);
    expect((await whoAmI(late)).code).toBe(401);
    writeFileSync(file, root.cert + third.cert);
    expect(
      await pollUntil(
        () => whoAmI(late),
        ({ code }) => code === 201,
      ),
    ).toMatchObject({ user: { username: "late" } });
    expect((await whoAmI(issueCertificate("CN=till", terms(), second))).code).toBe(401);
  });
});

describe("certificates that the cluster signs", () => {
  const signed = async (
    name: string,
    subject: string,
    signer: string,
    usages: string[],
    seconds?: number,
  ): Promise<KeyAndCert> => {
    const { key, request } = certificateRequest(subject);
    const spec = { request, signerName: `kubernetes.io/${signer}`, usages, expirationSeconds: seconds };
    const created = (await server.request("post", REQUESTS).send({ metadata: { name }, spec })).body;
    const approved = { ...created, status: { conditions: [{ type: "Approved", status: "True", reason: "Test" }] } };
    expect((await server.request("put", `${REQUESTS}/${name}/approval`).send(approved)).status).toBe(200);
    const { status } = await pollUntil(
      async () => (await server.request("get", `${REQUESTS}/${name}`)).body,
      ({ status }) => status.certificate,
    );
    return { key, cert: Buffer.from(status.certificate, "base64").toString() };
  };

  it("authenticates the user of an approved CSR until the certificate expires", async () => {
    const certificate = await signed("rose", "CN=rose O=gardeners", "kube-apiserver-client", ["client auth"], 3600);
    expect(await whoAmI(certificate)).toMatchObject({
      code: 201,
      user: { username: "rose", groups: ["gardeners", "system:authenticated"] },
    });
    clock.advance(2 * HOUR);
    expect((await whoAmI(certificate)).code).toBe(401);
  });
  it("authenticates a node with a kubelet client certificate", async () => {
    const certificate = await signed("n1", "O=system:nodes CN=system:node:n1", "kube-apiserver-client-kubelet", [
      "client auth",
      "digital signature",
    ]);
    expect(await whoAmI(certificate)).toMatchObject({
      code: 201,
      user: { username: "system:node:n1", groups: ["system:nodes", "system:authenticated"] },
    });
  });
  it("issues a certificate and kubeconfig with cluster.user()", async () => {
    const { kubeconfig, expires, ...jane } = server.cluster.user({
      name: "jane",
      groups: ["b", "a", "b"],
      seconds: 7200,
    });
    expect(await whoAmI(jane)).toMatchObject({
      code: 201,
      user: { username: "jane", groups: ["a", "b", "system:authenticated"] },
    });
    expect(Date.parse(expires) - clock.now()).toBeGreaterThan(7_199_000 - 1000);
    const { users, contexts, "current-context": current } = parse(kubeconfig);
    expect([current, contexts]).toEqual([
      "jane@mockube",
      [{ name: "jane@mockube", context: { cluster: "mockube", user: "jane" } }],
    ]);
    expect(Buffer.from(users[0].user["client-certificate-data"], "base64").toString()).toBe(jane.cert);
  });
  it("publishes the client CAs in extension-apiserver-authentication", async () => {
    const { data, metadata } = (
      await server.request("get", "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
    ).body;
    expect(data).toMatchObject({
      "requestheader-client-ca-file": server.cluster.ca,
      "client-ca-file": `${server.cluster.ca}${root.cert}${second.cert}`,
    });
    expect(metadata.managedFields).toMatchObject([
      { manager: "kube-apiserver", fieldsV1: { "f:data": { ".": {}, "f:client-ca-file": {} } } },
    ]);
  });
  it("restricts POST /mockube/users to administrators and validates its parameters", async () => {
    const make = (query: string) => server.request("post", `/mockube/users?${query}`);
    expect((await make("name=x").set("impersonate-user", "jane")).body.message).toBe(
      'forbidden: User "jane" cannot post path "/mockube/users"',
    );
    expect((await make("group=x")).body.message).toBe("parameter name is required");
    expect((await make("name=x&for=0s")).body.message).toBe("a certificate's lifetime must be greater than zero");
    expect((await make("name=x&for=1h&group=a&group=b")).body).toMatchObject({ name: "x", groups: ["a", "b"] });
  });
});
