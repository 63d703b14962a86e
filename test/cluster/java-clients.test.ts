/**
 * Reproduces how the official Java client (io.kubernetes.client) and fabric8 stream to pods. Titles name their classes.
 */
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import { pollUntil, startTestServer, type TestServer } from "../support/cluster.js";

const POD = "/api/v1/namespaces/default/pods/web";
/** WebSockets.K8S_STREAM_PROTOCOL */
const OFFICIAL = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
const FABRIC8 = ["v4.channel.k8s.io"];
const CLOSE = 255;

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "kind", pace: "instant" });
  const body = { metadata: { name: "web" }, spec: { containers: [{ name: "nginx", image: "nginx:1.27" }] } };
  await server.api.request("POST", "/api/v1/namespaces/default/pods", { body });
  await pollUntil(
    async () => (await server.api.get(POD)).body,
    ({ status }) => status.phase === "Running",
  );
});
afterAll(() => server.stop());

interface Talk {
  readonly socket: WebSocket;
  readonly messages: Buffer[];
  readonly closed: Promise<number>;
  /** The data received on a channel so far. */
  on(channel: number): Buffer;
  send(channel: number, text: string | Buffer): void;
}

async function open(path: string, protocols: readonly string[]): Promise<Talk> {
  const { url, ca, token } = server.cluster;
  const socket = new WebSocket(url.replace("https", "wss") + POD + path, [...protocols], {
    ca,
    headers: { authorization: `Bearer ${token}` },
  });
  const messages: Buffer[] = [];
  socket.on("message", (message: Buffer) => messages.push(message));
  const closed = new Promise<number>((resolve) => socket.on("close", resolve));
  await new Promise((resolve, reject) => socket.on("open", resolve).on("error", reject));
  return {
    socket,
    messages,
    closed,
    on: (channel) =>
      Buffer.concat(messages.filter(([first]) => first === channel).map((message) => message.subarray(1))),
    send: (channel, text) => socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(text)])),
  };
}

const commandOf = (words: readonly string[]): string =>
  words.map((word) => `command=${encodeURIComponent(word)}`).join("&");

describe("the official Java client", () => {
  const exec = (script: string, more = "stdin=false&stdout=true&stderr=true&tty=false"): Promise<Talk> =>
    open(`/exec?${more}&container=nginx&${commandOf(["sh", "-c", script])}`, OFFICIAL);

  it("Exec: reads the exit code from the status", async () => {
    const talk = await exec("echo out; echo err >&2; exit 3");
    expect(await talk.closed).toBe(1000);
    expect([talk.socket.protocol, talk.on(1).toString(), talk.on(2).toString()]).toEqual([
      OFFICIAL[0],
      "out\n",
      "err\n",
    ]);
    expect(JSON.parse(talk.on(3).toString())).toMatchObject({
      reason: "NonZeroExitCode",
      details: { causes: [{ reason: "ExitCode", message: "3" }] },
    });
  });

  it("ExecProcess: resizes the terminal with lower-case JSON keys", async () => {
    const talk = await exec("read line; stty size", "stdin=true&stdout=true&stderr=true&tty=true");
    talk.send(4, '{ "width": 101, "height": 33 }\n');
    talk.send(0, "\n");
    await talk.closed;
    expect(talk.on(1).toString()).toBe("\r\n33 101\r\n");
  });

  it("Copy: downloads as base64 and uploads a tar by closing stdin", async () => {
    const from = async (script: string): Promise<Buffer> => {
      const talk = await exec(script);
      await talk.closed;
      return Buffer.from(talk.on(1).toString(), "base64");
    };
    const copied = gunzipSync(await from("tar cz - /usr/share/nginx/html | base64"));
    expect(copied.subarray(0, 100).toString()).toMatch(/^usr\/share\/nginx\/html\/\0/);
    const talk = await exec("tar -xmf - -C /tmp", "stdin=true&stdout=true&stderr=true&tty=false");
    talk.send(0, copied);
    talk.socket.send(Buffer.of(CLOSE, 0));
    await talk.closed;
    expect(JSON.parse(talk.on(3).toString()).status).toBe("Success");
    const page = "/usr/share/nginx/html/index.html";
    expect((await from(`cat /tmp${page} | base64`)).toString()).toBe((await from(`cat ${page} | base64`)).toString());
  });

  it("PortForward: offers the protocols of exec, and finds ports by the first two bytes", async () => {
    const talk = await open("/portforward?ports=80&ports=81", OFFICIAL);
    await pollUntil(
      () => talk.messages.length,
      (length) => length >= 4,
    );
    expect([talk.socket.protocol, ...[0, 1, 2, 3].map((channel) => talk.on(channel).readUInt16LE())]).toEqual([
      OFFICIAL[1],
      80,
      80,
      81,
      81,
    ]);
    talk.send(0, "GET / HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n");
    expect(await talk.closed).toBe(1000);
    expect([talk.on(0).toString("utf8", 2), talk.on(3).toString("utf8", 2)]).toEqual([
      expect.stringMatching(/^HTTP\/1.1 200 OK\r\n.*<\/html>\n$/s),
      expect.stringContaining("connection refused"),
    ]);
  });

  it("PodLogs: follows a log", async () => {
    const chunks: string[] = [];
    const query = "container=nginx&follow=true&pretty=false&previous=false&tailLines=1&timestamps=false";
    const { url, ca, token } = server.cluster;
    const { get } = await import("node:https");
    const asked = get(`${url}${POD}/log?${query}`, { ca, headers: { authorization: `Bearer ${token}` } }, (answer) =>
      answer.on("data", (chunk) => chunks.push(String(chunk))),
    );
    await pollUntil(
      () => chunks.join(""),
      (text) => /^127\.0\.0\.1 .* "GET \/ HTTP\/1\.1" 200 615 "-" "-" "-"\n$/.test(text),
    );
    asked.destroy();
  });
});

describe("fabric8's Java client", () => {
  const exec = (script: string, streams: string): Promise<Talk> =>
    open(`/exec?${commandOf(["sh", "-c", script])}&container=nginx&${streams}`, FABRIC8);

  it("PodUpload: closes the connection after the last byte, and compares the size", async () => {
    const talk = await exec("mkdir -p '/tmp/up/' && cat - > '/tmp/up/file' && echo $?", "stdin=true&stderr=true");
    const block = Buffer.alloc(8192, "x");
    for (let i = 0; i < 256; i++) talk.send(0, block);
    talk.socket.close(1000, "Closing...");
    await talk.closed;
    const count = await exec("wc -c < '/tmp/up/file'", "stdout=true");
    await count.closed;
    expect([count.on(1).toString().trim(), JSON.parse(count.on(3).toString()).status]).toEqual(["2097152", "Success"]);
  });

  it("PortForwarderWebsocket: receives only data-channel messages after the two port headers", async () => {
    const talk = await open("/portforward?ports=80", FABRIC8);
    talk.send(0, "GET / HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n");
    await talk.closed;
    const [, , ...data] = talk.messages;
    expect(new Set(data.map(([channel]) => channel))).toEqual(new Set([0]));
    expect(Buffer.concat(data.map((message) => message.subarray(1))).toString()).toMatch(/^HTTP\/1.1 200 OK\r\n/);
  });
});
