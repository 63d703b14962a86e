import { beforeAll, describe, expect, it } from "vitest";
import { served } from "../streams/served.js";
import { program } from "./program.js";

const server = served();
const inside = program(server);
const SERVICES = "/api/v1/namespaces/default/services";

beforeAll(async () => {
  const { pipeline } = server;
  await pipeline.patch("pods/web/status", { status: { podIPs: [{ ip: "10.244.0.5" }] } });
  const ports = [
    { name: "http", port: 80, targetPort: 8080 },
    { name: "admin", port: 81 },
  ];
  const target = { kind: "Pod", namespace: "default", name: "web" };
  const add = async (name: string, subsets: object[] | undefined, all: object[] = ports): Promise<void> => {
    await pipeline.create(`services/${name}`, { spec: { ports: all } });
    if (subsets) await pipeline.create(`endpoints/${name}`, { subsets });
  };
  const http = [{ name: "http", port: 8080 }];
  await add("web", [
    { addresses: [{ ip: "10.244.0.9", targetRef: target }], ports: http },
    { notReadyAddresses: [{ ip: "10.244.0.5", targetRef: target }], ports: http },
    { addresses: [{ ip: "10.244.0.8" }, { ip: "10.244.0.5", targetRef: target }], ports: http },
  ]);
  await add(
    "plain",
    [{ addresses: [{ ip: "10.244.0.5", targetRef: target }], ports: [{ port: 8080 }] }],
    [{ port: 80 }],
  );
  await add("new", undefined);
  await add("empty", []);
  await add("other", [{ addresses: [{ ip: "10.0.0.1" }], ports: http }]);
});

describe("Service proxy", () => {
  it.each(["web:http", "web:80", "http:web:80", "plain", "plain:80", "http:plain:"])(
    "routes %s to a ready endpoint",
    async (name) => {
      inside.says("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
      expect(await server.get(`${SERVICES}/${name}/proxy/`)).toMatchObject({ code: 200, text: "ok" });
    },
  );

  it.each([
    ["web", 503, 'no endpoints available for service "web"'],
    ["web:admin", 503, 'no endpoints available for service "web:admin"'],
    ["web:82", 503, 'no service port 82 found for service "web"'],
    ["empty:http", 503, 'no endpoints available for service "empty"'],
    ["other:http", 503, 'no endpoints available for service "other:http"'],
    ["new:http", 404, 'endpoints "new" not found'],
    ["none:80", 404, 'services "none" not found'],
    ["x:web:80", 400, 'invalid service request "x:web:80"'],
  ])("answers a request for %s with %i", async (name, code, message) => {
    const { body } = await server.get(`${SERVICES}/${name}/proxy/`);
    expect([body.code, body.message]).toEqual([code, message]);
  });
});
