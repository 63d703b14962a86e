import tls from "node:tls";
import { describe, expect, it } from "vitest";
import { CORE_DEFAULT, configMap, useTestServer } from "./support.js";

const server = useTestServer();
const { request, create } = server;

describe("Go client compatibility", () => {
  it("negotiates HTTP/1.1 with a client that also offers HTTP/2", async () => {
    const { url, ca } = server.cluster;
    const socket = tls.connect({
      host: "127.0.0.1",
      port: Number(new URL(url).port),
      ca,
      ALPNProtocols: ["h2", "http/1.1"],
    });
    await new Promise((resolve) => socket.once("secureConnect", resolve));
    expect(socket.alpnProtocol).toBe("http/1.1");
    socket.destroy();
  });

  it("accepts URLs up to the header size limit", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, configMap("picked", {}, { labels: { x: "v7" } }));
    const values = Array.from({ length: 100_000 }, (_, i) => `v${i}`).join(",");
    const { code, body } = await request(
      "get",
      `${CORE_DEFAULT}/configmaps?labelSelector=${encodeURIComponent("x in (")}${values})`,
    );
    expect([code, body.items.map((item: { metadata: { name: string } }) => item.metadata.name)]).toEqual([
      200,
      ["picked"],
    ]);
    expect((await request("get", `${CORE_DEFAULT}/configmaps?labelSelector=x%3D${"v".repeat(1_060_000)}`)).code).toBe(
      431,
    );
  });

  it("accepts 5,000 Impersonate-Group headers", async () => {
    const { url, ca, token } = server.cluster;
    const groups = Array.from({ length: 5000 }, (_, i) => `Impersonate-Group: g${i}\r\n`).join("");
    const socket = tls.connect({ host: "127.0.0.1", port: Number(new URL(url).port), ca });
    const body = JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" });
    socket.write(
      `POST /apis/authentication.k8s.io/v1/selfsubjectreviews HTTP/1.1\r\nHost: test\r\nConnection: close\r\nAuthorization: Bearer ${token}\r\n` +
        `Content-Type: application/json\r\nContent-Length: ${body.length}\r\nImpersonate-User: bob\r\n${groups}\r\n${body}`,
    );
    let text = "";
    for await (const piece of socket) text += piece;
    // the 5000 groups of the request, and system:authenticated
    expect(JSON.parse(text.slice(text.indexOf("\r\n\r\n"))).status.userInfo.groups).toHaveLength(5001);
  });
});
