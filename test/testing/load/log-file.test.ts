import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { describeError } from "../../../host/user-error.js";
import { sourceFromAuditLog } from "../../../testing/load/source.js";

let folder = "";
let file = "";
beforeAll(async () => {
  folder = await mkdtemp(path.join(os.tmpdir(), "audit-log-"));
  file = path.join(folder, "audit.log");
});
afterAll(() => rm(folder, { recursive: true }));

const event = (verb: string, text = "ä"): string =>
  JSON.stringify({
    kind: "Event",
    stage: "ResponseComplete",
    requestURI: "/api/v1/namespaces/default/configmaps",
    verb,
    user: { username: "jane" },
    objectRef: { resource: "configmaps", namespace: "default", name: "a" },
    requestObject: { data: { text } },
    requestReceivedTimestamp: "2026-01-01T00:00:00.000000Z",
  });
/** Longer than a chunk of a file stream, so that chunks end inside characters. */
const LONG = "한😀".repeat(30_000);
const LOG = `${event("create")}\n${event("list")}\n\n${event("create", LONG)}\n`;
const utf16 = (): Buffer => Buffer.from(`\ufeff${LOG.replaceAll("\n", "\r\n")}`, "utf16le");

async function read(content: string | Uint8Array | undefined, signal = new AbortController().signal) {
  if (content !== undefined) await writeFile(file, content);
  const source = sourceFromAuditLog(content === undefined ? folder : file, 1, {
    api: undefined as never,
    shouldCleanUp: false,
    signal,
  });
  const texts: string[] = [];
  for await (const { body = "" } of source.requests) texts.push(JSON.parse(body).data.text);
  return { texts, notes: source.notes() };
}

describe("the file of an audit log", () => {
  it.each<[string, string | Uint8Array]>([
    ["no final newline", LOG.trimEnd()],
    ["CR line endings", LOG.replaceAll("\n", "\r")],
    ["a byte order mark", `\ufeff${LOG}`],
    ["byte order marks where files were joined", `\ufeff${event("create")}\n\ufeff${event("create", LONG)}\n`],
    ["UTF-16LE", utf16()],
    ["UTF-16BE", utf16().swap16()],
    ["gzip", gzipSync(LOG)],
    ["UTF-16 in gzip", gzipSync(utf16())],
  ])("is read with %s", async (_, content) => expect(await read(content)).toEqual({ texts: ["ä", LONG], notes: [] }));

  it.each<[string, string | Uint8Array, string]>([
    ["truncated gzip", gzipSync(LOG).subarray(0, 100), ": cannot decompress this gzip file: unexpected end of file"],
    ["zstd", Buffer.from("28b52ffd0000", "hex"), ": this file is compressed with zstd"],
    ["UTF-16 without a byte order mark", Buffer.from(LOG, "utf16le"), ": this file contains NUL bytes"],
    ["other JSON lines", '{"level":"info"}\n', ": this file contains no audit events"],
    [
      "an overlong line",
      gzipSync(Buffer.alloc(33 << 20, "x"), { level: 1 }),
      ", line 1: this line has more than 32 million characters",
    ],
  ])("is refused with %s", async (_, content, message) =>
    expect(await read(content).catch(describeError)).toContain(file + message),
  );

  it("is refused by name if it is a folder", async () =>
    expect(await read(undefined).catch(describeError)).toBe(`${folder} is a folder`));

  it("may have a very long event that is not a write", async () => {
    expect((await read(`${event("list", "x".repeat(33_000_000))}\n${event("create")}\n`)).texts).toEqual(["ä"]);
  });

  it("has a note if there is nothing to replay", async () => {
    expect((await read(`${event("list")}\n`)).notes).toEqual([expect.stringContaining("no successful writes")]);
  });

  it("is not read to its end after Ctrl-C", async () => {
    expect(await read(`${event("list")}\nnot JSON\n`, AbortSignal.abort())).toEqual({ texts: [], notes: [] });
  });
});
