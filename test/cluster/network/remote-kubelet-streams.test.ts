import { connect } from "node:net";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { execOverWebSocket } from "../../../cluster/network/remote-kubelets/streams.js";
import { collectOutput } from "../../../server/streams/output.js";
import { POD, served } from "../../server/streams/served.js";

const server = served();

describe("exec on a remote kubelet", () => {
  it("closes stdin only after all queued input", async () => {
    const lines = Array.from({ length: 100 }, (_, index) => `line ${index}\n`);
    const output = collectOutput(10_000);
    const path = `${POD}/web/exec?command=cat&stdin=1&stdout=1`;
    const streams = { stdin: Readable.from(lines), stdout: output.stream };
    const session = await execOverWebSocket(connect(server.port, "127.0.0.1"), path, streams);
    expect([await session.exited, String(output.bytes())]).toEqual([0, lines.join("")]);
  });
});
