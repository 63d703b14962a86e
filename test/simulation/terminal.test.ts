import { PassThrough, Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import type { ProcessSession, ProcessStreams, RunningContainer, WindowSize } from "../../containers/contract/index.js";
import { readBuffered } from "../support/streams.js";
import { cluster } from "./containers.js";

const SIZE: WindowSize = { columns: 80, rows: 24 };
const container = (config: object = {}): RunningContainer =>
  cluster().start({ command: ["sleep", "3600"], ...config }).container;

/** Types each input once the container is idle. Returns the output, and the exit code if the session has ended. */
async function converse(
  inside: RunningContainer,
  start: (streams: ProcessStreams) => ProcessSession,
  keys: readonly (string | WindowSize)[],
): Promise<[string, number | undefined]> {
  const [stdin, stdout] = [new PassThrough(), new PassThrough({ highWaterMark: 1e8 })];
  const session = start({ stdin, stdout });
  let code: number | undefined;
  void session.exited.then((exitCode) => {
    code = exitCode;
  });
  const rest = async (): Promise<void> => {
    await new Promise(setImmediate);
    await inside.whenIdle();
  };
  await rest();
  for (const key of keys) {
    if (typeof key === "string") stdin.write(key);
    else session.resize(key);
    await rest();
  }
  return [String(readBuffered(stdout)), code];
}

describe("exec: on a terminal", () => {
  it("stops reading a paste while its echo waits, without a listener for each character", async () => {
    const inside = container();
    const [stdin, stdout] = [new PassThrough(), new PassThrough({ highWaterMark: 1 })];
    const session = inside.exec(["sh", "-c", "cat >/dev/null"], { stdin, stdout }, SIZE);
    await inside.whenIdle();
    stdin.write("line\r".repeat(1000));
    await expect.poll(() => stdin.readableLength).toBe(0);
    stdin.write("\x04");
    await new Promise(setImmediate);
    expect([stdin.readableLength, stdout.listenerCount("drain")]).toEqual([1, 1]);
    stdout.resume();
    expect(await session.exited).toBe(0);
  });
  it.each<[string, string[], (string | WindowSize)[], string, number | undefined]>([
    ["delivers complete lines and EOF on ^D", ["cat"], ["one\r", "two\n", "\x04"], "one\r\none\r\ntwo\r\ntwo\r\n", 0],
    ["flushes a partial line on ^D", ["cat"], ["one\x04", "\x04"], "oneone", 0],
    ["erases characters with Backspace", ["cat"], ["a\x7f한\x7f글\r", "\x04"], "a\b \b한\b \b글\r\n글\r\n", 0],
    [
      "erases a word with ^W and a line with ^U",
      ["cat"],
      ["a b\x17c\r", "xy\x15z\r", "\x04"],
      "a b\b \bc\r\na c\r\nxy\b \b\b \bz\r\nz\r\n",
      0,
    ],
    ["sends SIGINT on ^C", ["cat"], ["some\x03"], "some^C", 130],
    ["sends SIGQUIT on ^\\", ["sleep", "60"], ["\x1c"], "^\\", 131],
    ["delivers ^C to a program that is not reading", ["sleep", "60"], ["typed ahead", "\x03"], "typed ahead^C", 130],
    ["translates LF to CRLF", ["sh", "-c", "echo a; echo b >&2; exit 3"], [], "a\r\nb\r\n", 3],
    ["reports the window size", ["stty", "size"], [], "24 80\r\n", 0],
    [
      "reports the new size after a resize",
      ["sh", "-c", "read x; stty size"],
      [{ columns: 132, rows: 50 }, "\r"],
      "\r\n50 132\r\n",
      0,
    ],
    [
      "sends SIGWINCH on resize",
      ["sh", "-c", "trap 'echo wide; exit 4' WINCH; read x"],
      [{ columns: 132, rows: 50 }],
      "wide\r\n",
      4,
    ],
    [
      "redraws the shell's line on resize",
      ["sh"],
      ["ec", { columns: 79, rows: 24 }, "ho a\r"],
      "/ # ec\r/ # ec\x1b[Jho a\r\na\r\n/ # ",
      undefined,
    ],
    [
      "connects all three streams to /dev/pts/0",
      ["sh", "-c", "test -t 0 && test -t 1 && test -t 2 && tty"],
      [],
      "/dev/pts/0\r\n",
      0,
    ],
  ])("%s", async (_what, command, keys, seen, code) => {
    const inside = container();
    expect(await converse(inside, (streams) => inside.exec(command, streams, SIZE), keys)).toEqual([seen, code]);
  });

  it("sends SIGHUP when the client disconnects", async () => {
    const inside = container();
    const session = inside.exec(["cat"], { stdin: new PassThrough() }, SIZE);
    session.disconnect();
    expect(await session.exited).toBe(129);
  });
});

const cat = { command: ["sh", "-c", "echo ready; printf '> '; cat; echo bye"], stdin: true };

describe("attach: a placeholder process", () => {
  const TOLD = `mockube simulates this container: python
the command is not simulated by mockube, and was skipped
This is a placeholder for docker.io/library/python:3.13 in web-0: the image's program did not run, and its probes are assumed to pass.
To run it, start a cluster with \`mockube up --name real-python --environment local --real-images python\` (needs Linux and Podman), or see mockube run --help.
`;
  const python = { image: "docker.io/library/python:3.13", command: ["python"], stdin: true };
  it.each<[string, object, string, string, number]>([
    ["^C", { tty: true }, "\x03", `${TOLD.replaceAll("\n", "\r\n")}^C`, 130],
    ["^D", { tty: true }, "1 + 1\r\x04", `${TOLD.replaceAll("\n", "\r\n")}1 + 1\r\n`, 0],
  ])("exits on %s", async (_what, config, keys, seen, code) => {
    const inside = container({ ...python, ...config });
    expect(await converse(inside, (streams) => inside.attach(streams), [keys])).toEqual([seen, code]);
  });

  it("exits at EOF on stdin, and keeps running without stdin", async () => {
    const inside = container({ ...python, stdinOnce: true });
    inside.attach({ stdin: Readable.from(["print(1)"]) });
    expect(await inside.exited).toBe(0);
    const alone = container({ ...python, stdin: false });
    await alone.whenIdle();
    expect(alone.handlesSignal("TERM")).toBe(true);
  });
});

describe("attach: the main process", () => {
  it("ends the loop of an interactive shell with ^C", async () => {
    const inside = container({ command: ["sh", "-ic", "while true; do sleep 2; done"], stdin: true, tty: true });
    expect(await converse(inside, (streams) => inside.attach(streams), ["\x03"])).toEqual(["^C", 130]);
  });

  it.each<[string, string, string, number | undefined]>([
    ["ends a loop", "while true; do sleep 2; done", "^C", 130],
    ["runs the EXIT trap", "trap 'echo bye' EXIT; sleep 60; echo next", "^Cbye\r\n", 130],
    ["ends a script that has removed its trap", "trap : INT; trap - INT; sleep 60; sleep 60", "^C", 130],
    ["runs the script's own trap", "trap 'echo no' INT; while true; do sleep 2; done", "^Cno\r\n", undefined],
    ["does not end a program that has replaced the shell", "exec sleep 60", "^C", undefined],
  ])("%s when sh -c gets ^C as PID 1", async (_what, script, seen, code) => {
    const inside = container({ command: ["sh", "-c", script], stdin: true, tty: true });
    expect(await converse(inside, (streams) => inside.attach(streams), ["\x03"])).toEqual([seen, code]);
  });

  it("replays earlier output only to the first client", async () => {
    const inside = container(cat);
    await inside.whenIdle();
    const attach = (streams: ProcessStreams): ProcessSession => inside.attach(streams);
    expect(await converse(inside, attach, ["one\n"])).toEqual(["ready\n> one\n", undefined]);
    expect(await converse(inside, attach, ["two\n"])).toEqual(["two\n", undefined]);
  });

  it("replays only the unfinished line if the log was read", async () => {
    const inside = container(cat);
    await inside.whenIdle();
    inside.markLogRead();
    expect(await converse(inside, (streams) => inside.attach(streams), [])).toEqual(["> ", undefined]);
  });

  it.each([
    ["keeps the process running when the client closes stdin", {}, "ready\n> typed", false],
    [
      "closes the process's stdin with stdinOnce and sends the remaining output",
      { stdinOnce: true },
      "ready\n> typedbye\n",
      true,
    ],
  ])("%s", async (_what, config, seen, isOver) => {
    const inside = container({ ...cat, ...config });
    const [stdin, stdout] = [new PassThrough(), new PassThrough()];
    const { exited } = inside.attach({ stdin, stdout });
    stdin.end("typed");
    expect([await exited, String(readBuffered(stdout))]).toEqual([0, seen]);
    expect(await Promise.race([inside.exited.then(() => true), inside.whenIdle().then(() => false)])).toBe(isOver);
  });
});
