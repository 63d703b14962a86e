/** How streams are split into messages and closed, which Python's clients depend on. */
import { request } from "node:https";
import type { Duplex } from "node:stream";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import WebSocket from "ws";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { heard, POD } from "./served.js";

const PAYLOAD = "0123456789".repeat(20_000);
const V4 = "v4.channel.k8s.io";
/** A close frame with the status 1000. */
const CLOSE_FRAME = Buffer.of(0x88, 2, 0x03, 0xe8);
const EXEC = "site/exec?stdout=1&stderr=1&command=sh&command=-c&command=";

let cluster: Cluster;
async function startPod(name: string, container: object): Promise<void> {
  const spec = { restartPolicy: "Never", containers: [{ name: "main", ...container }] };
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec });
  await cluster.wait(`pod/${name}`, "ready");
}

beforeAll(async () => {
  cluster = await startCluster({
    nodes: 1,
    dnsPort: false,
    programs: {
      "example.com/site": { fetch: () => new Response(PAYLOAD) },
      "example.com/printer": async ({ stdin, stdout }) => {
        await stdin.read();
        await stdout.write(`${PAYLOAD}\n`);
      },
    },
  });
  await startPod("nginx", { image: "nginx" });
  await startPod("site", { image: "example.com/site", env: [{ name: "PAYLOAD", value: PAYLOAD.slice(0, 100_000) }] });
});
afterAll(() => cluster.stop());

/** The messages of a WebSocket until it closes. `input` is sent on channel 0. */
async function receive(path: string, protocol: string, input?: string): Promise<Buffer[]> {
  const headers = { authorization: `Bearer ${cluster.token}` };
  const socket = new WebSocket(`${cluster.url}${POD}/${path}`, protocol, { ca: cluster.ca, headers });
  if (input) socket.on("open", () => socket.send(Buffer.from(`\0${input}`)));
  return (await heard(socket)).messages;
}

const onChannel = (messages: readonly Buffer[], channel: number): Buffer[] =>
  messages.filter((message) => message[0] === channel).map((message) => message.subarray(1));
const largest = (messages: readonly Buffer[]): number => Math.max(...messages.map(({ length }) => length));

/** The TLS records that a client receives until the server hangs up, if it never sends a close frame. */
function receiveRecords(path: string, protocol: string): Promise<Buffer[]> {
  const headers = {
    authorization: `Bearer ${cluster.token}`,
    connection: "Upgrade",
    upgrade: "websocket",
    "sec-websocket-version": "13",
    "sec-websocket-key": Buffer.alloc(16).toString("base64"),
    "sec-websocket-protocol": protocol,
  };
  return new Promise((resolve, reject) => {
    request(`${cluster.url}${POD}/${path}`, { ca: cluster.ca, headers, agent: false })
      .on("upgrade", (_response, socket: Duplex, head) => {
        const records: Buffer[] = head.length > 0 ? [head] : [];
        socket.on("data", (record: Buffer) => records.push(record));
        socket.on("end", () => resolve(records)).on("error", reject);
      })
      .on("response", ({ statusCode }) => reject(new Error(`the upgrade was refused with ${statusCode}`)))
      .on("error", reject)
      .end();
  });
}

describe("WebSocket streams", () => {
  it("split a command's output into messages of 32 KiB", async () => {
    const output = onChannel(await receive(EXEC + encodeURIComponent("echo -n $PAYLOAD"), V4), 1);
    expect(largest(output)).toBe(32 * 1024);
    expect(output.join("")).toBe(PAYLOAD.slice(0, 100_000));
  });

  it("split a forwarded response into messages of 32 KiB", async () => {
    const response = onChannel(await receive("site/portforward?ports=80", V4, "GET / HTTP/1.0\r\n\r\n"), 0);
    expect(largest(response)).toBe(32 * 1024);
    expect(response.join("")).toContain(PAYLOAD);
  });

  it("split attached output into messages of 32 KiB, and its log into messages of 2 KiB", async () => {
    await startPod("printer", { image: "example.com/printer", stdin: true });
    const output = onChannel(await receive("printer/attach?stdin=1&stdout=1", V4, "\n"), 1);
    const log = await receive("printer/log", "binary.k8s.io");
    expect([largest(output), largest(log)]).toEqual([32 * 1024, 2048]);
    expect([output.join(""), log.join("")]).toEqual([`${PAYLOAD}\n`, `${PAYLOAD}\n`]);
  });

  it.each([
    ["a silent command", `${EXEC}true`, V4],
    ["a command with both outputs", EXEC + encodeURIComponent("echo a; echo b >&2; echo c"), "v5.channel.k8s.io"],
    ["closed ports", "nginx/portforward?ports=81,82", V4],
    ["a log", "site/log", "binary.k8s.io"],
  ])("send one frame per TLS record and then hang up, for %s", async (_name, path, protocol) => {
    // without its timer, ws would wait forever for the client's close frame, instead of 30 seconds
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const records = await receiveRecords(path, protocol);
    const frameLength = (frame: Buffer): number => (frame[1] === 126 ? 4 + frame.readUInt16BE(2) : 2 + frame[1]);
    expect(records.map(({ length }) => length)).toEqual(records.map(frameLength));
    expect(records.at(-1)).toEqual(CLOSE_FRAME);
  });
});
