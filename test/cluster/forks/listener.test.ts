import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import https from "node:https";
import { connect as connectPlainly } from "node:net";
import os from "node:os";
import path from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import WebSocket from "ws";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import type { KeyAndCert } from "../../../server/auth/certificate.js";
import { issueCa, issueCertificate } from "../../support/pki.js";
import { waitFor } from "../../support/wait-for.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-entrance-"));
const file = path.join(folder, "ca.crt");
const [first, second] = [issueCa("CN=first"), issueCa("CN=second")];
let origin: Cluster;
let forks: Cluster[];
beforeAll(async () => {
  writeFileSync(file, first.cert);
  origin = await startCluster({ controllers: false, nodes: 0, dnsPort: false, clientCaFile: file });
  forks = [await origin.fork(), await origin.fork()];
});
afterAll(async () => {
  for (const cluster of [...(forks ?? []), origin]) await cluster?.stop();
  rmSync(folder, { recursive: true });
});

/** The user name that a cluster authenticates on a new connection. */
const whoAmI = ({ url, ca }: Cluster, shown: Partial<KeyAndCert>): Promise<string | undefined> =>
  new Promise((resolve, reject) => {
    const options = { ...shown, method: "POST", ca, agent: false, headers: { "content-type": "application/json" } };
    const request = https.request(
      `${url}/apis/authentication.k8s.io/v1/selfsubjectreviews`,
      options,
      async (response) => {
        let text = "";
        for await (const piece of response) text += piece;
        resolve(JSON.parse(text).status.userInfo?.username);
      },
    );
    request.on("error", reject).end("{}");
  });

describe("the TLS server shared by forks", () => {
  it("routes concurrent requests to the right fork", async () => {
    const makes = forks.map(async (fork, i) => {
      const request = https.request(`${fork.url}/api/v1/namespaces/default/configmaps`, {
        method: "POST",
        ca: fork.ca,
        agent: false,
        headers: { authorization: `Bearer ${fork.token}`, "content-type": "application/json" },
      });
      request.end(JSON.stringify({ metadata: { name: `of-${i}` } }));
      await new Promise((resolve, reject) =>
        request.on("error", reject).on("response", (response) => response.resume().on("end", resolve)),
      );
    });
    await Promise.all(makes);
    const names = await Promise.all(
      forks.map(async (fork) => (await fork.list("configmaps")).map(({ metadata }) => metadata.name)),
    );
    expect(names.map((all) => all.filter((name) => name.startsWith("of-")))).toEqual([["of-0"], ["of-1"]]);
  });
  it("authenticates client certificates and reloads the client CA file", async () => {
    const [fork] = forks as [Cluster];
    const [jane, joe] = [issueCertificate("CN=jane", {}, first), issueCertificate("CN=joe", {}, second)];
    expect(await whoAmI(fork, fork.user({ name: "own" }))).toBe("own");
    expect(await whoAmI(fork, jane)).toBe("jane");
    expect(await whoAmI(fork, joe)).toBeUndefined();
    writeFileSync(file, second.cert);
    await waitFor(async () => expect(await whoAmI(fork, joe)).toBe("joe"));
    expect(await whoAmI(fork, jane)).toBeUndefined();
  });
  it("supports WebSocket upgrades", async () => {
    const [fork] = forks as [Cluster];
    const socket = new WebSocket(`${fork.url.replace("https", "wss")}/api/v1/namespaces?watch=true`, {
      ca: fork.ca,
      headers: { authorization: `Bearer ${fork.token}` },
      origin: "http://localhost",
    });
    const event = await new Promise<string>((resolve, reject) =>
      socket.on("error", reject).once("message", (data) => resolve(String(data))),
    );
    expect(JSON.parse(event)).toMatchObject({ type: "ADDED", object: { kind: "Namespace" } });
    socket.terminate();
  });
  it("survives clients that reset the connection immediately", async () => {
    const fork = await origin.fork();
    const leave = (): Promise<unknown> =>
      new Promise((resolve) => {
        const socket = connectPlainly(fork.port, "127.0.0.1", () => {
          socket.write("x");
          socket.resetAndDestroy();
        });
        socket.on("close", resolve);
      });
    await Promise.all([leave(), leave(), leave()]);
    expect(await whoAmI(fork, fork.user({ name: "own" }))).toBe("own");
    await leave();
    expect(await whoAmI(fork, fork.user({ name: "own" }))).toBe("own");
    await fork.stop();
  });
  it("answers malformed HTTP with 400, and closes a stopped fork's connections", async () => {
    const fork = await origin.fork();
    const open = (): Promise<ReturnType<typeof connect>> =>
      new Promise((resolve, reject) => {
        const socket = connect({ host: "127.0.0.1", port: fork.port, ca: fork.ca }, () => resolve(socket));
        socket.on("error", reject);
      });
    const [wrong, idle] = [await open(), await open()];
    const answer = new Promise((resolve) => wrong.once("data", (data) => resolve(String(data))));
    wrong.write("nonsense\r\n\r\n");
    expect(await answer).toMatch(/^HTTP\/1.1 400 Bad Request/);
    const closed = new Promise((resolve) => idle.on("close", resolve));
    idle
      .resume()
      .removeAllListeners("error")
      .on("error", () => {});
    await fork.stop();
    await closed;
    expect(idle.destroyed).toBe(true);
  });
});
