import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { Duplex } from "node:stream";
import { describe, expect, it } from "vitest";
import { createRedisClient } from "../../../../runtimes/local/launcher/redis/client.js";
import { saveRedis } from "../../../../runtimes/local/launcher/redis/save.js";
import type { RunContainer } from "../../../../runtimes/local/messages.js";

const CONTAINER = { mounts: [{ kind: "folder", path: "/data", folder: tmpdir() }] } as unknown as RunContainer;

const bulk = (text: string): string => `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
const setting = (value: string): string => `*2\r\n${bulk("name")}${bulk(value)}`;
const UNKNOWN = "-ERR unknown command\r\n";
const DEFAULTS = { dir: setting("/data/차"), appendonly: setting("no"), save: setting("60 1"), SAVE: "+OK\r\n" };

/** Answers each command by its last word, a byte at a time. It closes the connection if the reply is null. */
async function ask(replies: Record<string, string | null>, takesSnapshots?: boolean) {
  const all: Record<string, string | null> = { ...DEFAULTS, ...replies };
  let wasSaved = false;
  const server = new Duplex({
    readableObjectMode: true,
    read() {},
    write(command: Buffer, _, done) {
      const word = command.toString().split("\r\n").at(-2)!;
      wasSaved ||= word === "SAVE";
      const reply = all[word];
      if (reply === null) this.push(null);
      else for (const byte of Buffer.from(reply)) this.push(Buffer.of(byte));
      done();
    },
  });
  const failure = await saveRedis(
    createRedisClient(server as Socket),
    { port: 6379, password: undefined, takesSnapshots },
    CONTAINER,
  );
  if (failure) return failure.wasNotAsked ? "not asked" : "failed";
  return wasSaved ? "saved" : "left alone";
}

describe("saveRedis", () => {
  const appends = (status: string) => ({
    appendonly: setting("yes"),
    persistence: bulk(`loading:0\r\naof_last_write_status:${status}\r\n`),
  });
  it.for<[string, Record<string, string | null>, boolean | undefined, string]>([
    ["save points", {}, undefined, "saved"],
    ["no save points", { save: setting("") }, true, "left alone"],
    ["a folder outside the volumes", { dir: setting("/database") }, true, "left alone"],
    ["a working append-only file", appends("ok"), false, "left alone"],
    ["a failing append-only file", appends("err"), false, "failed"],
    ["a failing save", { SAVE: "-ERR\r\n" }, true, "failed"],
    ["a script that blocks it", { dir: "-BUSY\r\n" }, undefined, "failed"],
    ["data that is still loading", { dir: "-LOADING\r\n" }, undefined, "left alone"],
    ["no CONFIG, but known save points", { dir: UNKNOWN }, true, "saved"],
    ["no CONFIG, and known to have none", { dir: UNKNOWN }, false, "left alone"],
    ["an unknown password", { dir: "-NOAUTH\r\n" }, undefined, "not asked"],
    ["an assumed port that hangs up", { dir: null }, undefined, "not asked"],
    ["a known port that hangs up", { dir: null }, true, "failed"],
  ])("handles a server with %s", async ([, replies, takesSnapshots, outcome]) => {
    expect(await ask(replies, takesSnapshots)).toBe(outcome);
  });
});
