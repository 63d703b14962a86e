import { describe, expect, it } from "vitest";
import { pollUntil } from "../../../support/cluster.js";
import { POD, served } from "../served.js";
import { SpdyClient, upgrade } from "./client.js";

const server = served();
const VERSION = "x-stream-protocol-version";

async function open(path: string, protocols = "v4.channel.k8s.io"): Promise<SpdyClient> {
  const { socket, text } = await upgrade(`${server.url}${POD}/${path}`, { [VERSION]: protocols });
  if (!socket) throw new Error(text);
  return new SpdyClient(socket);
}

const status = (fields: object): string => JSON.stringify({ metadata: {}, ...fields });

describe("exec: over SPDY", () => {
  it.each([
    ["v4.channel.k8s.io,v3.channel.k8s.io", "v4.channel.k8s.io"],
    ["v9.channel.k8s.io, v2.channel.k8s.io", "v2.channel.k8s.io"],
  ])("negotiates %s to %s", async (protocols, chosen) => {
    const { headers, socket } = await upgrade(`${server.url}${POD}/web/exec?command=echo&stdout=1`, {
      [VERSION]: protocols,
    });
    expect([headers[VERSION], headers.upgrade]).toEqual([chosen, "SPDY/3.1"]);
    socket?.destroy();
  });

  it.each([
    ["v4.channel.k8s.io", "0", status({ status: "Success" })],
    [
      "v4.channel.k8s.io",
      "7",
      status({
        status: "Failure",
        message: "command terminated with non-zero exit code: error executing command [exit 7], exit code 7",
        reason: "NonZeroExitCode",
        details: { causes: [{ reason: "ExitCode", message: "7" }] },
      }),
    ],
    ["v2.channel.k8s.io", "0", ""],
    [
      "v2.channel.k8s.io",
      "7",
      "command terminated with non-zero exit code: error executing command [exit 7], exit code 7",
    ],
  ])("uses the %s format to report exit code %s", async (protocol, code, text) => {
    const client = await open(`web/exec?command=exit&command=${code}&stdout=1`, protocol);
    const error = client.open({ streamtype: "error" }, true);
    client.open({ streamtype: "stdout" });
    await client.closed;
    expect(client.text(error)).toBe(text);
    expect(client.frames.map(({ type }) => type)).toEqual(["reply", "reply", "goaway"]);
  });

  it("forwards stdin and terminal resizes", async () => {
    const cat = await open("web/exec?command=cat&stdin=1&stdout=1");
    const [, input, output] = ["error", "stdin", "stdout"].map((streamtype) => cat.open({ streamtype }));
    cat.send(input, "one ");
    cat.send(input, "two", true);
    await cat.closed;
    expect([cat.text(output), cat.ended.has(output)]).toEqual(["one two", true]);

    const size = await open("web/exec?command=size&stdout=1&stderr=1&tty=1");
    const [, shown, resize] = ["error", "stdout", "resize"].map((streamtype) => size.open({ streamtype }));
    size.send(resize, '{"Width":0,"Height":40}\n{"Width":12');
    size.send(resize, '0,"Height":40}\n');
    await size.closed;
    expect(size.text(shown)).toBe("120x40");
  });

  it("answers pings, and stops the command when the client disconnects", async () => {
    const client = await open("web/exec?command=wait&stdout=1");
    for (const streamtype of ["error", "stdout"]) client.open({ streamtype });
    client.socket.write(Buffer.from("8003000600000004000000ff", "hex"));
    await pollUntil(
      () => client.frames,
      (frames) => frames.some((frame) => frame.type === "ping" && frame.id === 255),
    );
    client.socket.end();
    await pollUntil(
      () => server.pods.left,
      (left) => left.includes("wait"),
    );
  });

  it("sends GOAWAY on a protocol error", async () => {
    const client = await open("web/exec?command=wait&stdout=1");
    client.socket.write(Buffer.from("ffffffffffffffff", "hex"));
    await client.closed;
    expect(client.frames).toEqual([{ type: "goaway", last: 0, status: 1 }]);
  });

  it.each([
    [
      "a missing protocol header",
      "web/exec?command=ls&stdout=1",
      {},
      400,
      /^unable to upgrade: header X-Stream-Protocol-Version does not exist in request with \d+ headers\n$/,
    ],
    [
      "an unknown protocol",
      "web/exec?command=ls&stdout=1",
      { [VERSION]: "v5.channel.k8s.io" },
      403,
      "unable to upgrade: unable to negotiate protocol: client supports [v5.channel.k8s.io], " +
        "server accepts [v4.channel.k8s.io v3.channel.k8s.io v2.channel.k8s.io channel.k8s.io]\n",
    ],
    [
      "a request without streams",
      "web/exec?command=ls",
      { [VERSION]: "v4.channel.k8s.io" },
      400,
      "you must specify at least 1 of stdin, stdout, stderr",
    ],
    [
      "a container that does not run",
      "new/exec?command=ls&stdout=1",
      { [VERSION]: "v4.channel.k8s.io" },
      500,
      'container not found ("main")',
    ],
  ])("refuses %s", async (_what, path, headers, code, text) => {
    const refusal = await upgrade(`${server.url}${POD}/${path}`, headers);
    expect(refusal.code).toBe(code);
    expect(refusal.text).toEqual(typeof text === "string" ? text : expect.stringMatching(text));
  });
});
