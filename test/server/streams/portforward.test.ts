import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { createWebSocketStream, WebSocket } from "ws";
import { pollUntil } from "../../support/cluster.js";
import { heard, POD, served } from "./served.js";
import { SpdyClient, upgrade } from "./spdy/client.js";

const server = served();
const PATH = `${POD}/web/portforward`;
const TUNNEL = "SPDY/3.1+portforward.k8s.io";

async function direct(): Promise<SpdyClient> {
  const { socket, text } = await upgrade(server.url + PATH, { "x-stream-protocol-version": "portforward.k8s.io" });
  if (!socket) throw new Error(text);
  return new SpdyClient(socket);
}

async function tunnelled(): Promise<SpdyClient> {
  // ws rejects subprotocol names with a slash, in both request and response
  const socket = new WebSocket(`${server.url.replace("http", "ws")}${PATH}`, {
    headers: { "sec-websocket-protocol": TUNNEL },
  });
  let protocol: string | undefined;
  socket.on("upgrade", ({ headers }) => {
    protocol = headers["sec-websocket-protocol"];
    delete headers["sec-websocket-protocol"];
  });
  await new Promise((resolve, reject) => socket.on("open", resolve).on("error", reject));
  expect(protocol).toBe(TUNNEL);
  return new SpdyClient(createWebSocketStream(socket));
}

/** Makes the two streams of a connection to a port. */
function connect(client: SpdyClient, port: number, requestid: string): { error: number; data: number } {
  const error = client.open({ streamtype: "error", port: String(port), requestid }, true);
  return { error, data: client.open({ streamtype: "data", port: String(port), requestid }) };
}

describe.each([
  ["SPDY", direct],
  ["SPDY tunnelled in a WebSocket", tunnelled],
])("port-forward: over %s", (_what, open) => {
  it("multiplexes 50 connections", async () => {
    const client = await open();
    const all = Array.from({ length: 50 }, (_, i) => connect(client, 7, String(i)));
    for (const [i, { data }] of all.entries()) client.send(data, `message ${i}`, true);
    await pollUntil(
      () => all.filter(({ data, error }) => client.ended.has(data) && client.ended.has(error)).length,
      (count) => count === all.length,
    );
    expect(all.map(({ data, error }) => client.text(data) + client.text(error))).toEqual(
      all.map((_, i) => `message ${i}`),
    );
    client.socket.destroy();
  });

  it("ends the data stream when the pod closes the connection", async () => {
    const client = await open();
    const { data } = connect(client, 80, "0");
    client.send(data, "a question");
    await pollUntil(
      () => client.ended,
      (ended) => ended.has(data),
    );
    expect(client.text(data)).toBe("got a question");
    client.socket.destroy();
  });

  it("reports a refused port without affecting other streams", async () => {
    const client = await open();
    const [closed, fine] = [connect(client, 9, "0"), connect(client, 7, "1")];
    client.send(fine.data, "still here", true);
    await pollUntil(
      () => client.ended,
      (ended) => ended.has(closed.error) && ended.has(fine.data),
    );
    expect([client.text(closed.error), client.text(fine.data)]).toEqual(["connection refused", "still here"]);
    client.socket.destroy();
  });

  it("closes pod connections when the client disconnects", async () => {
    const client = await open();
    const { data } = connect(client, 7, "0");
    client.send(data, "x");
    await pollUntil(
      () => client.text(data),
      (text) => text === "x",
    );
    const before = server.pods.left.length;
    client.socket.destroy();
    await pollUntil(
      () => server.pods.left.slice(before),
      (left) => left.includes("port 7"),
    );
  });

  it("resets streams with an invalid port or type", async () => {
    const client = await open();
    for (const [streamtype, port] of [
      ["data", ""],
      ["data", "0"],
      ["data", "70000"],
      ["x", "80"],
    ])
      client.open({ requestid: "0", streamtype, port });
    await pollUntil(
      () => client.frames,
      (frames) => frames.length === 4,
    );
    expect(client.frames.map(({ type }) => type)).toEqual(["reset", "reset", "reset", "reset"]);
    client.socket.destroy();
  });
});

describe("port-forward: over WebSocket channels", () => {
  it("opens a data and an error channel per port, each prefixed with the port number", async () => {
    const socket = server.socket(`${PATH}?ports=80&ports=9`, ["v4.channel.k8s.io"]);
    socket.on("open", () => socket.send(Buffer.from("\0hello")));
    const { messages } = await heard(socket);
    const of = (channel: number): Buffer =>
      Buffer.concat(messages.filter(([first]) => first === channel).map((message) => message.subarray(1)));
    expect([of(0), of(1), of(2), of(3)].map((bytes) => [bytes.readUInt16LE(0), bytes.toString("utf8", 2)])).toEqual([
      [80, "got hello"],
      [80, ""],
      [9, ""],
      [9, "connection refused"],
    ]);
  });

  it.each([
    ["a request without a port", PATH, 400, 'query parameter "port" is required'],
    ["port 0", `${PATH}?ports=0`, 400, 'port "0" must be > 0'],
    ["a pod without a sandbox", `${POD}/new/portforward?ports=80`, 500, 'pod not found ("new_default")'],
  ])("refuses %s", async (_what, path, code, text) => {
    expect((await heard(server.socket(path, ["v4.channel.k8s.io"]))).refusal).toEqual({ code, text });
  });

  it("rejects a non-numeric port and a request without an upgrade", async () => {
    expect((await server.get(`${PATH}?ports=x`)).body.message).toBe(
      'cannot convert to []int32: strconv.ParseUint: parsing "x": invalid syntax',
    );
    expect((await server.get(PATH)).body.message).toBe("Upgrade request required");
  });
});

it("port-forward delivers the data that is still queued when the port closes", async () => {
  const port = new PassThrough();
  const lines = Array.from({ length: 100 }, (_, index) => `line ${index}\n`);
  for (const line of lines) port.write(line);
  port.end();
  const forward = vi.spyOn(server.pods, "portForward").mockResolvedValue(port);
  onTestFinished(() => forward.mockRestore());
  const { messages } = await heard(server.socket(`${PATH}?ports=80`, ["v4.channel.k8s.io"]));
  // both channels begin with the port number
  const data = messages.slice(2).map((message) => message.subarray(1));
  expect(data.join("")).toBe(lines.join(""));
});
