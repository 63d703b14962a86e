import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { checkHealth } from "../../../kubelet/prober/grpc.js";

it.each([
  [14, "Unavailable"],
  [16, "Unauthenticated"],
  [17, "Code(17)"],
])("reports gRPC status %i as %s", async (code, name) => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  server.on("stream", (stream: ServerHttp2Stream) => {
    // The probe drops the connection as soon as it has the status.
    stream.on("error", () => {});
    stream.respond({ "grpc-status": code, "grpc-message": "no" }, { endStream: true });
  });
  await once(server, "listening");
  const connection = connect((server.address() as AddressInfo).port, "127.0.0.1");
  expect(await checkHealth(connection, "", "test", new AbortController().signal)).toEqual({
    result: "failure",
    output: `error: health rpc probe failed: rpc error: code = ${name} desc = no`,
  });
});
