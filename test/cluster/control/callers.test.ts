import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startTestServer, type TestServer } from "../../support/cluster.js";

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "none", clock: "manual", dnsPort: 0 });
  await server.cluster.apply(`
{ apiVersion: v1, kind: Pod, metadata: { name: far, annotations: { simulate.mockube.dev/ready: 100h } }, spec: { containers: [{ name: c, image: nginx }] } }`);
  await server.cluster.settle();
});
afterAll(() => server.stop());
const post = (path: string) => server.api.request("POST", `/mockube/${path}`);

describe("the caller parameter", () => {
  it.each([
    ["", "mockube clock advance --kubeconfig /a Ns"],
    ["javascript", "await cluster.time.advance(N_000)"],
    ["python", "cluster.clock.advance(N)"],
    ["go", "cluster.Advance(N * time.Second)"],
    ["java", "cluster.advance(Duration.ofSeconds(N))"],
  ])("words the advice for %j in waits, explanations and reports", async (caller, advice) => {
    const query = `object=pod/far&caller=${caller}&kubeconfig=/a`;
    const texts = [
      (await post(`wait?${query}&for=ready&within=1ms`)).body.message,
      (await post(`diagnose?${query}`)).body.text,
      (await post(`why?${query}&language=ko`)).body.clockHint,
    ];
    expect(texts.map((text) => text.replace(/\b3\d{5}/g, "N"))).toEqual([
      expect.stringContaining(`: ${advice}`),
      expect.stringContaining(`: ${advice}`),
      `이 클러스터의 시간은 멈춰 있습니다: ${advice}`,
    ]);
  });
  it("rejects an unknown caller", async () => {
    expect((await post("check?caller=cobol")).body).toMatchObject({
      code: 400,
      message: expect.stringContaining("one of cli, javascript"),
    });
  });
});
