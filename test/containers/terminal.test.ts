import { PassThrough, Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import type { Execution, ProcessStreams, RunningContainer, WindowSize } from "../../containers/container.js";
import { readBuffered } from "../support/streams.js";
import { cluster } from "./containers.js";

const SIZE: WindowSize = { columns: 80, rows: 24 };
const container = (config: object = {}): RunningContainer =>
  cluster().start({ command: ["sleep", "3600"], ...config }).container;

/**
 * Types one after the other, each when all programs wait for it. Returns what is seen, and the exit code; undefined
 * where it still runs.
 */
async function converse(
  inside: RunningContainer,
  start: (streams: ProcessStreams) => Execution,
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
    await inside.rest();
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
  it.each<[string, string[], (string | WindowSize)[], string, number | undefined]>([
    [
      "lines are read when they are finished, and ^D ends them",
      ["cat"],
      ["one\r", "two\n", "\x04"],
      "one\r\none\r\ntwo\r\ntwo\r\n",
      0,
    ],
    ["^D in a line sends what there is of it", ["cat"], ["one\x04", "\x04"], "oneone", 0],
    ["what is erased is not read", ["cat"], ["a\x7f한\x7f글\r", "\x04"], "a\b \b한\b \b글\r\n글\r\n", 0],
    [
      "a word can be erased at once, or all",
      ["cat"],
      ["a b\x17c\r", "xy\x15z\r", "\x04"],
      "a b\b \bc\r\na c\r\nxy\b \b\b \bz\r\nz\r\n",
      0,
    ],
    ["^C ends what runs", ["cat"], ["some\x03"], "some^C", 130],
    ["^\\ does too", ["sleep", "60"], ["\x1c"], "^\\", 131],
    ["^C reaches a program while it does not read", ["sleep", "60"], ["typed ahead", "\x03"], "typed ahead^C", 130],
    ["output brings the cursor back", ["sh", "-c", "echo a; echo b >&2; exit 3"], [], "a\r\nb\r\n", 3],
    ["it has a size", ["stty", "size"], [], "24 80\r\n", 0],
    [
      "and another one later",
      ["sh", "-c", "read x; stty size"],
      [{ columns: 132, rows: 50 }, "\r"],
      "\r\n50 132\r\n",
      0,
    ],
    [
      "a program hears of that",
      ["sh", "-c", "trap 'echo wide; exit 4' WINCH; read x"],
      [{ columns: 132, rows: 50 }],
      "wide\r\n",
      4,
    ],
    [
      "a shell draws its line again",
      ["sh"],
      ["ec", { columns: 79, rows: 24 }, "ho a\r"],
      "/ # ec\r/ # ec\x1b[Jho a\r\na\r\n/ # ",
      undefined,
    ],
    ["it is a terminal", ["sh", "-c", "test -t 0 && test -t 1 && test -t 2 && tty"], [], "/dev/pts/0\r\n", 0],
  ])("%s", async (_what, command, keys, seen, code) => {
    const inside = container();
    expect(await converse(inside, (streams) => inside.exec(command, streams, SIZE), keys)).toEqual([seen, code]);
  });

  it("a program ends with its client", async () => {
    const inside = container();
    const session = inside.exec(["cat"], { stdin: new PassThrough() }, SIZE);
    session.end();
    expect(await session.exited).toBe(129);
  });
});

const cat = { command: ["sh", "-c", "echo ready; printf '> '; cat; echo bye"], stdin: true };

describe("attach: what stands for a program that we do not have", () => {
  const TOLD = "mockube simulates this container: python\nthe command is not simulated by mockube, and was skipped\n";
  const python = { image: "docker.io/library/python:3.13", command: ["python"], stdin: true };
  it.each<[string, object, string, string, number]>([
    ["^C", { tty: true }, "\x03", `${TOLD.replaceAll("\n", "\r\n")}^C`, 130],
    ["^D", { tty: true }, "1 + 1\r\x04", `${TOLD.replaceAll("\n", "\r\n")}1 + 1\r\n`, 0],
  ])("ends with %s", async (_what, config, keys, seen, code) => {
    const inside = container({ ...python, ...config });
    expect(await converse(inside, (streams) => inside.attach(streams), [keys])).toEqual([seen, code]);
  });

  it("ends with its input, and goes on where it has none", async () => {
    const inside = container({ ...python, stdinOnce: true });
    inside.attach({ stdin: Readable.from(["print(1)"]) });
    expect(await inside.exited).toBe(0);
    const alone = container({ ...python, stdin: false });
    await alone.rest();
    expect(alone.minds("TERM")).toBe(true);
  });
});

describe("attach: a container's own program", () => {
  it("ends the loop of an interactive shell with ^C", async () => {
    const inside = container({ command: ["sh", "-ic", "while true; do sleep 2; done"], stdin: true, tty: true });
    expect(await converse(inside, (streams) => inside.attach(streams), ["\x03"])).toEqual(["^C", 130]);
  });

  it("the first sees how it began, and the next one what comes then", async () => {
    const inside = container(cat);
    await inside.rest();
    const attach = (streams: ProcessStreams): Execution => inside.attach(streams);
    expect(await converse(inside, attach, ["one\n"])).toEqual(["ready\n> one\n", undefined]);
    expect(await converse(inside, attach, ["two\n"])).toEqual(["two\n", undefined]);
  });

  it("where the log has been read, only what it does not have is seen again: the line that is not finished", async () => {
    const inside = container(cat);
    await inside.rest();
    inside.heard();
    expect(await converse(inside, (streams) => inside.attach(streams), [])).toEqual(["> ", undefined]);
  });

  it.each([
    ["leaves when he is done, and the program goes on", {}, "ready\n> typed", false],
    ["ends the input where it is for one only, and hears the rest", { stdinOnce: true }, "ready\n> typedbye\n", true],
  ])("whoever attaches %s", async (_what, config, seen, isOver) => {
    const inside = container({ ...cat, ...config });
    const [stdin, stdout] = [new PassThrough(), new PassThrough()];
    const { exited } = inside.attach({ stdin, stdout });
    stdin.end("typed");
    expect([await exited, String(readBuffered(stdout))]).toEqual([0, seen]);
    expect(await Promise.race([inside.exited.then(() => true), inside.rest().then(() => false)])).toBe(isOver);
  });
});
