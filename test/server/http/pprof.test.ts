import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { type CpuProfile, toPprof } from "../../../server/http/pprof/profile.js";
import { createApp, createPipeline } from "../pipeline/test-pipeline.js";

const frame = (functionName: string) => ({ functionName, url: "file:///x.js", lineNumber: 9 });
const PROFILE: CpuProfile = {
  nodes: [
    { id: 1, callFrame: frame("(root)"), children: [2, 4] },
    { id: 2, callFrame: frame("outer"), children: [3] },
    { id: 3, callFrame: frame("inner") },
    { id: 4, callFrame: frame("(idle)") },
  ],
  startTime: 0,
  endTime: 50_000,
  samples: [3, 4, 3, 2],
  timeDeltas: [10_000, 10_000, 20_000, 5_000],
};

/** Fields of a message by number: numbers, or the bytes of what has a length. */
function fields(bytes: Buffer): Map<number, (number | Buffer)[]> {
  const out = new Map<number, (number | Buffer)[]>();
  let i = 0;
  const varint = (): number => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[i++] as number;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  while (i < bytes.length) {
    const tag = varint();
    const value = varint();
    out.set(tag >> 3, [...(out.get(tag >> 3) ?? []), tag % 8 === 0 ? value : bytes.subarray(i, i + value)]);
    if (tag % 8 === 2) i += value;
  }
  return out;
}
const messages = (bytes: Buffer, field: number) => (fields(bytes).get(field) as Buffer[]).map(fields);

describe("/debug/pprof", () => {
  it("converts a V8 profile to leaf-first stacks without idle samples", () => {
    const bytes = toPprof(PROFILE);
    expect(messages(bytes, 2).map((sample) => [sample.get(1), sample.get(2)])).toEqual([
      [
        [3, 2],
        [2, 30_000_000],
      ],
      [[2], [1, 5_000_000]],
    ]);
    const strings = (fields(bytes).get(6) as Buffer[]).map(String);
    expect(messages(bytes, 5).map((fn) => strings[fn.get(2)![0] as number])).toEqual([
      "(root)",
      "outer",
      "inner",
      "(idle)",
    ]);
  });

  it("serves one CPU profile at a time, and returns 404 for other profile types", async () => {
    let finish = (_: CpuProfile): void => {};
    const { app } = createApp(await createPipeline(), { recorder: () => new Promise((resolve) => (finish = resolve)) });
    // inject sends nothing before somebody waits for it
    const first = app.inject("/debug/pprof/profile?seconds=5").then((response) => response);
    const second = await app.inject("/debug/pprof/profile");
    expect([second.statusCode, second.body]).toEqual([
      500,
      "Could not enable CPU profiling: cpu profiling already in use\n",
    ]);
    finish(PROFILE);
    const { headers, rawPayload } = await first;
    expect(headers["content-disposition"]).toBe('attachment; filename="profile"');
    expect(gunzipSync(rawPayload)).toEqual(toPprof(PROFILE));
    expect((await app.inject("/debug/pprof")).headers.location).toBe("/debug/pprof/");
    expect((await app.inject("/debug/pprof/")).body).toContain("<a href='profile'>profile</a>");
    const heap = await app.inject("/debug/pprof/heap");
    expect([heap.statusCode, heap.headers["x-go-pprof"], heap.body]).toEqual([404, "1", "Unknown profile\n"]);
  });
});
