import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PodLogOptions } from "../../../api/kinds/schema/api/core.v1.js";
import type { ByteSink } from "../../../containers/contract/index.js";
import { type ContainerLogs, createLogs, type LogChunks } from "../../../kubelet/logs/index.js";

const START = Date.parse("2026-01-02T03:04:05Z");
const ATTEMPT = { uid: "u1", container: "web", restartCount: 0 };

let folder: string;
let now: number;
let logs: ContainerLogs;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "logs-"));
  now = START;
  logs = createLogs({ folder, now: () => now });
});
afterEach(() => {
  logs.stop();
  rmSync(folder, { recursive: true });
});

const say = (sink: ByteSink, text: string): void => void sink.write(Buffer.from(text), () => {});
async function textOf(log: LogChunks): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const bytes of log) chunks.push(Buffer.from(bytes));
  return Buffer.concat(chunks).toString();
}
const read = (options: PodLogOptions = {}): Promise<string> => textOf(logs.read(ATTEMPT, options));

describe("container logs", () => {
  it("removes a deleted pod's logs synchronously, so that a restored snapshot can put them back", () => {
    say(logs.openWriter(ATTEMPT).stdout, "one\n");
    logs.forget(ATTEMPT.uid);
    expect(readdirSync(folder)).toEqual([]);
  });

  it("ends a read without follow even if the container writes faster", async () => {
    const { stdout } = logs.openWriter(ATTEMPT);
    const lines = `${"x".repeat(8191)}\n`.repeat(40);
    say(stdout, lines);
    let written = 1;
    for await (const _ of logs.read(ATTEMPT, {})) {
      if (written === 25) continue;
      say(stdout, lines);
      written++;
    }
    expect(written).toBeLessThan(25);
  });

  it("applies the tailLines, since, limitBytes, stream and timestamps options", async () => {
    const writer = logs.openWriter(ATTEMPT);
    const { stdout, stderr } = writer;
    say(stdout, "one\r\ntwo\nth");
    now += 1500;
    say(stderr, "oops\n");
    say(stdout, "ree\nlast");
    const cases: [PodLogOptions, string][] = [
      [{}, "one\ntwo\noops\nthree\n"],
      [{ tailLines: 2 }, "oops\nthree\n"],
      [{ tailLines: 0 }, ""],
      [{ tailLines: 99 }, "one\ntwo\noops\nthree\n"],
      [{ sinceSeconds: 1 }, "oops\nthree\n"],
      [{ sinceTime: "2026-01-02T03:04:06Z" }, "oops\nthree\n"],
      [{ limitBytes: 6 }, "one\ntw"],
      [{ stream: "Stderr" }, "oops\n"],
      [{ timestamps: true, tailLines: 1 }, "2026-01-02T03:04:06.500000000Z three\n"],
    ];
    for (const [options, text] of cases) expect(await read(options), JSON.stringify(options)).toBe(text);
    writer.end();
    // nothing is added to what was written
    expect(await read({ tailLines: 1 })).toBe("last");
    expect([logs.tail(ATTEMPT, 2, 7), logs.tail(ATTEMPT, 1, 99)]).toEqual(["ee\nlast", "last"]);
  });
  it("backdates the startup output of a lazily started container", async () => {
    now += 60_000;
    const writer = logs.openWriter(ATTEMPT, START);
    say(writer.stdout, "ready\n");
    writer.backdate(undefined);
    say(writer.stdout, "seen\n");
    expect(await read({ timestamps: true })).toBe(
      "2026-01-02T03:04:05.000000000Z ready\n2026-01-02T03:05:05.000000000Z seen\n",
    );
    expect(await read({ sinceSeconds: 10 })).toBe("seen\n");
  });
  it("returns no more than tailLines while the container keeps writing", async () => {
    const { stdout } = logs.openWriter(ATTEMPT);
    say(stdout, "one\ntwo\n".repeat(20_000));
    const texts: string[] = [];
    for await (const bytes of logs.read(ATTEMPT, { tailLines: 20_000 })) {
      texts.push(Buffer.from(bytes).toString());
      say(stdout, "late\n".repeat(100));
      logs.tail(ATTEMPT, 1, 1);
    }
    expect(texts.join("")).toBe("one\ntwo\n".repeat(10_000));
  });
  it("does not repeat startup output after a mockube restart", async () => {
    for (const text of ["before\n", "after\n"]) {
      const writer = createLogs({ folder, now: () => now }).openWriter(ATTEMPT, START);
      say(writer.stdout, "ready\n");
      writer.backdate(undefined);
      say(writer.stdout, text);
      writer.end();
    }
    expect(await read()).toBe("ready\nbefore\nafter\n");
  });
  it("stores the same lines regardless of chunk boundaries", async () => {
    const text = `a\n\nb\r\n\r\n${"c".repeat(20_000)}\n${"d".repeat(16_384)}\ne\rf\ng`;
    const expected = text.replaceAll("\r\n", "\n");
    for (const size of [1, 2, 3, 5, 1000, 16_383, 16_385, 50_000]) {
      const attempt = { ...ATTEMPT, container: `cut-${size}` };
      const writer = logs.openWriter(attempt);
      for (let at = 0; at < text.length; at += size) say(writer.stdout, text.slice(at, at + size));
      writer.end();
      expect([size, await textOf(logs.read(attempt, {}))]).toEqual([size, expected]);
    }
  });
  it("returns a very long line whole, with one timestamp", async () => {
    const line = "x".repeat(40_000);
    const writer = logs.openWriter(ATTEMPT);
    say(writer.stdout, `${line}\nnext\n`);
    writer.end();
    expect(await read()).toBe(`${line}\nnext\n`);
    expect(await read({ timestamps: true })).toBe(
      `2026-01-02T03:04:05.000000000Z ${line}\n2026-01-02T03:04:05.000000000Z next\n`,
    );
  });
  it("streams new lines to a follower until the container exits", async () => {
    const writer = logs.openWriter(ATTEMPT);
    say(writer.stdout, "before\n");
    const follower = logs.read(ATTEMPT, { follow: true });
    const chunks: string[] = [];
    const seen = (async () => {
      for await (const chunk of follower) {
        chunks.push(String(chunk));
        if (chunks.length === 1) say(writer.stdout, "after\n");
        else writer.end();
      }
    })();
    await seen;
    expect(chunks).toEqual(["before\n", "after\n"]);
  });
  it("ends a pending read when the follower disconnects", async () => {
    const writer = logs.openWriter(ATTEMPT);
    say(writer.stdout, "x\n");
    const follower = logs.read(ATTEMPT, { follow: true });
    const reader = follower[Symbol.asyncIterator]();
    expect(String((await reader.next()).value)).toBe("x\n");
    const next = reader.next();
    follower.end();
    expect((await next).done).toBe(true);
    writer.end();
  });
  it("rotates the log, keeping two files", async () => {
    const writer = logs.openWriter(ATTEMPT);
    const line = `${"y".repeat(1023)}\n`;
    for (let i = 0; i < 40; i++) say(writer.stdout, line.repeat(1024));
    writer.end();
    expect(readdirSync(path.join(folder, "u1", "web", "0"))).toEqual(["2.log", "3.log"]);
    expect(await read({ tailLines: 1 })).toBe(line);
  });
  it("keeps rotated files until a slow follower has read them", async () => {
    const writer = logs.openWriter(ATTEMPT);
    const text = logs.read(ATTEMPT, { follow: true });
    const chunk = `${"x".repeat(99)}\n`.repeat(10_000);
    for (let i = 0; i < 50; i++) say(writer.stdout, chunk);
    writer.end();
    let size = 0;
    for await (const bytes of text) size += bytes.length;
    expect(size).toBe(50 * chunk.length);
    expect(readdirSync(path.join(folder, "u1/web/0"))).toHaveLength(2);
  });
  it("appends to an existing log after a process restart", async () => {
    const first = logs.openWriter(ATTEMPT);
    say(first.stdout, "one\n");
    first.end();
    const later = createLogs({ folder, now: () => now });
    const second = later.openWriter(ATTEMPT);
    say(second.stdout, "two\n");
    second.end();
    expect(await read()).toBe("one\ntwo\n");
    expect(await textOf(logs.read({ ...ATTEMPT, uid: "other" }, {}))).toBe("");
  });
});
