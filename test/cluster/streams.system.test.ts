/** Runs the same exec and attach sessions over every streaming protocol. */
import { createHash, randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { SpdyClient, upgrade } from "../server/streams/spdy/client.js";
import { pollUntil, startTestServer, type TestServer } from "../support/cluster.js";

const PODS = "/api/v1/namespaces/default/pods";
const CHANNELS = ["stdin", "stdout", "stderr", "error", "resize"] as const;
type Channel = (typeof CHANNELS)[number];

/** The client side of a session. */
interface Talk {
  text(channel: Channel): string;
  send(channel: Channel, text: string | Buffer): void;
  /** Closes stdin. WebSocket protocols before v5 cannot, so they close the connection. */
  end(): void;
  /** Stops reading. */
  pause(): void;
  /** Drops the connection without a close handshake. */
  vanish(): void;
  readonly closed: Promise<unknown>;
}

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "kind", pace: "instant" });
  const container = { name: "main", image: "busybox:1.36", command: ["sh", "-c", "echo ready; exec cat"], stdin: true };
  await server.api.request("POST", PODS, { body: { metadata: { name: "web" }, spec: { containers: [container] } } });
  await pollUntil(
    async () => (await server.api.get(`${PODS}/web`)).body,
    ({ status }) => status.phase === "Running",
  );
});
afterAll(() => server.stop());

async function bySocket(path: string, protocol: string): Promise<Talk> {
  const { url, ca, token } = server.cluster;
  const socket = new WebSocket(url.replace("https", "wss") + path, [protocol], {
    ca,
    headers: { authorization: `Bearer ${token}` },
  });
  const isBase64 = protocol.includes("base64");
  const heard = new Map<number, Buffer[]>();
  socket.on("message", (message: Buffer) => {
    const channel = isBase64 ? message[0] - 48 : message[0];
    const bytes = isBase64 ? Buffer.from(message.toString("latin1", 1), "base64") : message.subarray(1);
    heard.set(channel, [...(heard.get(channel) ?? []), bytes]);
  });
  const closed = new Promise((resolve) => socket.on("close", resolve));
  await new Promise((resolve, reject) => socket.on("open", resolve).on("error", reject));
  return {
    closed,
    text: (channel) => Buffer.concat(heard.get(CHANNELS.indexOf(channel)) ?? []).toString(),
    send(channel, text) {
      const number = CHANNELS.indexOf(channel);
      socket.send(
        isBase64
          ? `${number}${Buffer.from(text).toString("base64")}`
          : Buffer.concat([Buffer.of(number), Buffer.from(text)]),
      );
    },
    end: () => (protocol.startsWith("v5") ? socket.send(Buffer.of(255, 0)) : socket.close()),
    pause: () => socket.pause(),
    vanish: () => socket.terminate(),
  };
}

async function bySpdy(path: string, protocol: string): Promise<Talk> {
  const { url, ca, token } = server.cluster;
  const { socket, text } = await upgrade(
    url + path,
    { "x-stream-protocol-version": protocol, authorization: `Bearer ${token}` },
    ca,
  );
  if (!socket) throw new Error(text);
  const client = new SpdyClient(socket);
  const { searchParams } = new URL(url + path);
  const isWanted = (name: Channel): boolean => name === "error" || searchParams.has(name === "resize" ? "tty" : name);
  const streams = new Map(CHANNELS.filter(isWanted).map((streamtype) => [streamtype, client.open({ streamtype })]));
  const idOf = (channel: Channel): number => streams.get(channel) ?? 0;
  return {
    closed: client.closed,
    text: (channel) => client.text(idOf(channel)),
    send: (channel, bytes) => client.send(idOf(channel), bytes),
    end: () => client.send(idOf("stdin"), "", true),
    pause: () => void socket.pause(),
    vanish: () => void socket.destroy(),
  };
}

describe.each([
  ["WebSocket", "v5.channel.k8s.io", bySocket],
  ["WebSocket", "v4.channel.k8s.io", bySocket],
  ["WebSocket", "v4.base64.channel.k8s.io", bySocket],
  ["SPDY", "v4.channel.k8s.io", bySpdy],
  ["SPDY", "v3.channel.k8s.io", bySpdy],
])("streams: over %s, %s", (carrier, protocol, open) => {
  const exec = (script: string, streams: string): Promise<Talk> =>
    open(
      `${PODS}/web/exec?${["sh", "-c", script].map((word) => `command=${encodeURIComponent(word)}`).join("&")}&${streams}`,
      protocol,
    );

  it.each([0, 1, 42, 126, 127, 130, 255])("reports exit code %d", async (code) => {
    const talk = await exec(`echo out; echo err >&2; exit ${code}`, "stdout=1&stderr=1");
    await talk.closed;
    expect([talk.text("stdout"), talk.text("stderr")]).toEqual(["out\n", "err\n"]);
    const errorText = talk.text("error");
    if (protocol.startsWith("v3"))
      expect(errorText).toEqual(code === 0 ? "" : expect.stringContaining(`exit code ${code}`));
    else expect(JSON.parse(errorText).details?.causes[0].message).toBe(code === 0 ? undefined : String(code));
  });

  it("delivers 3 MB of stdin intact", async () => {
    const bytes = randomBytes(3_000_000);
    const talk = await exec(`head -c ${bytes.length} | sha256sum`, "stdin=1&stdout=1");
    for (let at = 0; at < bytes.length; at += 100_000) talk.send("stdin", bytes.subarray(at, at + 100_000));
    await talk.closed;
    expect(talk.text("stdout")).toBe(`${createHash("sha256").update(bytes).digest("hex")}  -\n`);
  });

  it("resizes the terminal and interrupts the command on ^C", async () => {
    // On a busy machine, the command can start before the size arrives.
    const waitForSize = 'while [ "$(stty size)" = "24 80" ]; do sleep 0.01; done';
    const talk = await exec(`${waitForSize}; stty size; sleep 3600`, "stdin=1&stdout=1&tty=1");
    talk.send("resize", '{"Width":132,"Height":43}\n');
    await pollUntil(
      () => talk.text("stdout"),
      (text) => text === "43 132\r\n",
    );
    talk.send("stdin", "\x03");
    await talk.closed;
    expect([talk.text("stdout"), talk.text("error")]).toEqual(["43 132\r\n^C", expect.stringContaining("exit code")]);
  });

  it("does not block others on a slow reader, and stops its command on disconnect", async () => {
    const slow = await exec("exec cat /dev/zero", "stdout=1");
    slow.pause();
    const processes = async (): Promise<string> => {
      const talk = await exec("ps", "stdout=1");
      await talk.closed;
      return talk.text("stdout");
    };
    expect(await processes()).toContain("cat /dev/zero");
    slow.vanish();
    await pollUntil(processes, (text) => !text.includes("cat /dev/zero"));
  });

  it("attaches to the container's main process", async () => {
    const talk = await open(`${PODS}/web/attach?stdin=1&stdout=1`, protocol);
    talk.send("stdin", `over ${carrier} ${protocol}\n`);
    await pollUntil(
      () => talk.text("stdout"),
      (text) => text.endsWith(`over ${carrier} ${protocol}\n`),
    );
    // the process keeps running after the client detaches
    talk.end();
    await talk.closed;
    expect((await server.api.get(`${PODS}/web`)).body.status.containerStatuses[0].restartCount).toBe(0);
  });
});
