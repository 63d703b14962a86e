import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  unlink,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { copyPodData } from "../../../cluster/state/pod-data.js";

let home: string;
beforeEach(() => {
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-folder-"));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

it("copies pod files while others are being deleted", async () => {
  for (let round = 0; round < 10; round++) {
    const [from, to] = [path.join(home, `from-${round}`), path.join(home, `to-${round}`)];
    const logs = path.join(from, "logs");
    mkdirSync(logs, { recursive: true });
    writeFileSync(path.join(logs, "stays"), "a");
    const ended = Array.from({ length: 500 }, (_, i) => path.join(logs, `ended-${i}`));
    for (const file of ended) writeFileSync(file, "a");
    const removed = ended.map((file) => promisify(unlink)(file));
    copyPodData(from, to);
    await Promise.all(removed);
    expect(readdirSync(path.join(to, "logs"))).toContain("stays");
  }
});

it("skips a missing source and throws on an unwritable target", () => {
  copyPodData(path.join(home, "missing"), path.join(home, "copy"));
  expect(readdirSync(home)).toEqual([]);
  mkdirSync(path.join(home, "from/logs/pod"), { recursive: true });
  writeFileSync(path.join(home, "file"), "");
  expect(() => copyPodData(path.join(home, "from"), path.join(home, "file"))).toThrow(/ENOTDIR|EEXIST/);
});

it("skips named pipes and sockets without the tools, and keeps links, modes and times", async () => {
  const [from, to] = ["from", "to"].map((name) => (file: string) => path.join(home, name, "volumes", file));
  mkdirSync(from(""), { recursive: true });
  writeFileSync(from("file"), "text", { mode: 0o700 });
  utimesSync(from("file"), 1000, 2000);
  linkSync(from("file"), from("hard"));
  symlinkSync("../nowhere", from("dangling"));
  symlinkSync("pipe", from("to-pipe"));
  execFileSync("mkfifo", [from("pipe")]);
  const server = createServer().listen(from("s"));
  await once(server, "listening");
  try {
    copyPodData(path.join(home, "from"), path.join(home, "to"));
  } finally {
    server.close();
  }
  expect(readdirSync(to(""))).toEqual(["dangling", "file", "hard", "to-pipe"]);
  expect(readlinkSync(to("dangling"))).toBe("../nowhere");
  expect(statSync(to("file"))).toMatchObject({
    mode: 0o100700,
    mtimeMs: 2_000_000,
    ino: statSync(to("hard")).ino,
    nlink: 2,
  });
});

// other systems refuse such names
it.runIf(process.platform === "linux")("copies a file whose name is not UTF-8", () => {
  const [from, to] = ["from", "to"].map((name) =>
    Buffer.concat([Buffer.from(path.join(home, name, "volumes/caf")), Buffer.of(0xe9)]),
  );
  mkdirSync(path.join(home, "from/volumes"), { recursive: true });
  writeFileSync(from, "text");
  copyPodData(path.join(home, "from"), path.join(home, "to"));
  expect(readFileSync(to, "utf8")).toBe("text");
});

it.each(["file", "folder"])("neither replaces nor merges a %s whose name is taken in the target", (kind) => {
  const [from, to] = [path.join(home, "from"), path.join(home, "to")];
  const file = kind === "file" ? "volumes/x" : "volumes/x/file";
  for (const root of [from, to]) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), root);
  }
  expect(() => copyPodData(from, to)).toThrow(`${path.join(to, "volumes/x")} already exists`);
  expect(readFileSync(path.join(to, file), "utf8")).toBe(to);
});
