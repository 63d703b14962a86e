/** Imitates the errors that libuv reports on Windows. */

import { ChildProcess } from "node:child_process";
import { Socket } from "node:dgram";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Server } from "node:net";
import path from "node:path";
import { afterEach, describe, expect, inject, it, vi } from "vitest";
import { forwardSignals } from "../../cli/process/forward-signals.js";
import { describeListenError } from "../../cluster/listeners/kind-ports.js";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import { moveTree } from "../../cluster/state/move-tree.js";
import { listen } from "../../dns/transports/responder.js";
import { renameWithRetries } from "../../host/files/rename.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { moveToTrash } from "../../host/files/trash.js";
import { describeError } from "../../host/user-error.js";
import { servePage } from "../../ui/server/index.js";

const systemError = (code: string): Error => Object.assign(new Error(code), { code });
const pretend = (platform: NodeJS.Platform) => vi.spyOn(process, "platform", "get").mockReturnValue(platform);

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

describe("a reserved port", () => {
  function refuse<T extends Socket | Server>(this: T): T {
    process.nextTick(() => this.emit("error", systemError("EACCES")));
    return this;
  }

  it("makes DNS choose another port itself, since the system's next one is in the same block", async () => {
    vi.spyOn(Socket.prototype, "bind").mockImplementationOnce(refuse);
    const listenTcp = vi.spyOn(Server.prototype, "listen");
    const { port, stop } = await listen("127.0.0.1", 0, () => undefined);
    await stop();
    expect(listenTcp).toHaveBeenCalledWith(port, "127.0.0.1");
  });

  it("moves the web UI from its default port", async () => {
    // If another cluster has the default port, the first call already asks for a free port.
    vi.spyOn(Server.prototype, "listen").mockImplementationOnce(function (this: Server, ...args) {
      if (args[0].port === 0) return this.listen(...args);
      refuse.call(this);
      return this;
    });
    const { url, close } = await servePage({}, "token", () => expect.fail("no request is sent"));
    close();
    expect(new URL(url).port).not.toBe("6480");
  });

  it("is not mistaken for a privileged one", () => {
    pretend("linux");
    expect(describeError({ code: "EACCES", port: 1023 })).toContain("choose one above 1023");
    expect(describeError({ code: "EACCES", port: 36165 })).toContain("may have reserved it");
  });

  it("is not blamed on the user's rights, since Windows has no privileged ports", () => {
    pretend("win32");
    const reason = "Windows has reserved it, or another program holds it exclusively";
    expect(describeError({ code: "EACCES", port: 80 })).toBe(`cannot listen on port 80: ${reason}, so choose another`);
    expect(describeListenError({ code: "EACCES" }, 30080)).toBe(reason);
  });
});

describe("a rename of a file that a virus scanner has open", () => {
  function failRenames(times: number, code = "EPERM") {
    vi.spyOn(Atomics, "wait").mockReturnValue("timed-out");
    const rename = vi.spyOn(fs, "renameSync");
    for (let i = 0; i < times; i++)
      rename.mockImplementationOnce(() => {
        throw systemError(code);
      });
    syncBuiltinESMExports();
    return rename;
  }

  it.each<[string, (from: string, to: string) => unknown]>([
    ["moveTree", moveTree],
    ["moveToTrash", moveToTrash],
    ["replaceFileSync", (_, to) => replaceFileSync(to, "text")],
    ["writeFileAtomic", (_, to) => writeFileAtomic(to, "text")],
  ])("is retried by %s", async (_, move) => {
    const folder = fs.mkdtempSync(path.join(inject("scratch"), "rename-"));
    const [from, to] = ["from", "to"].map((name) => path.join(folder, name));
    fs.writeFileSync(from, "text");
    pretend("win32");
    const rename = failRenames(2);
    await move(from, to);
    expect(rename).toHaveBeenCalledTimes(3);
    expect(fs.readFileSync(to, "utf8")).toBe("text");
  });

  it.each([
    ["win32", "EPERM", 9],
    ["win32", "ENOENT", 1],
    ["linux", "EPERM", 1],
  ] as const)("gives up on %s after a lasting %s", (platform, code, attempts) => {
    pretend(platform);
    const rename = failRenames(20, code);
    expect(() => renameWithRetries("from", "to")).toThrow(code);
    expect(rename).toHaveBeenCalledTimes(attempts);
  });
});

it.each([
  ["win32", 0],
  ["linux", 1],
] as const)("on %s, passes SIGINT to a command %i times", async (platform, times) => {
  const command = new ChildProcess();
  const kill = vi.spyOn(command, "kill").mockReturnValue(true);
  const stop = forwardSignals(command);
  pretend(platform);
  await process.listeners("SIGINT").at(-1)?.("SIGINT");
  stop();
  expect(kill).toHaveBeenCalledTimes(times);
});
