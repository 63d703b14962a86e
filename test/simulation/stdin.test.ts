// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are shell scripts
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { CommandTransfer } from "../../simulation/kernel/checkpoint/transfer.js";
import { type ByteSource, DEV_NULL, readableDescriptor } from "../../simulation/kernel/streams/descriptor.js";
import { Pipe } from "../../simulation/kernel/streams/pipe.js";
import { createTerminal } from "../../simulation/kernel/streams/terminal.js";
import { ChunkBuffer } from "../../simulation/lib/io/chunk-buffer.js";
import { toProgramInput } from "../../simulation/lib/io/streams.js";
import { parseKey } from "../../simulation/lib/terminal/keys.js";
import { readBuffered } from "../support/streams.js";
import { type BootOptions, boot } from "./boot.js";
import { cluster, execute } from "./containers.js";

const MIB = 1024 * 1024;

function startIdle(image = "docker.io/library/debian:12") {
  const { clock, start } = cluster();
  const { container } = start({ image, command: ["sleep", "infinity"] });
  onTestFinished(() => container.kill());
  return { clock, container };
}

/** Like `kubectl exec -i`. `send` returns the output that its input has caused. */
function execWithInput(...command: string[]) {
  const { clock, container } = startIdle(command[0] === "ash" ? "docker.io/library/alpine:3" : undefined);
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  const { exited } = container.exec(command, { stdin, stdout, stderr: stdout });
  const send = async (...chunks: (string | Uint8Array)[]): Promise<string> => {
    for (const chunk of chunks) {
      stdin.write(chunk);
      await setImmediate();
      await container.whenIdle();
    }
    return String(readBuffered(stdout));
  };
  return { clock, stdin, stdout, exited, send };
}

describe.each(["bash", "dash", "ash"])("%s with a script on the standard input of exec", (shell) => {
  it.each(["echo hello\n", "echo hello"])("ends with the input %j", async (script) => {
    const { stdin, stdout, exited } = execWithInput(shell);
    stdin.end(script);
    expect([await exited, String(readBuffered(stdout))]).toEqual([0, "hello\n"]);
  });

  it("ends when the stream breaks in the middle of a command", async () => {
    const { stdin, exited, send } = execWithInput(shell);
    await send("if true; then\n");
    stdin.destroy();
    expect(await exited).toBe(2);
  });

  it("runs a command as soon as its last line has arrived", async () => {
    const { send } = execWithInput(shell);
    expect(await send("if true\n", "then\n", "echo a\n", "fi\n")).toBe("a\n");
    expect(await send("echo b\necho ")).toBe("b\n");
    expect(await send(...[...Buffer.from("한\n")].map((byte) => Uint8Array.of(byte)))).toBe("한\n");
  });

  it("runs a long command once the input pauses", async () => {
    const { clock, send } = execWithInput(shell);
    const lines = `${"x".repeat(99)}\n`.repeat(1000);
    const output = await send("wc -l <<END\n", ...Array.from({ length: 10 }, () => lines), "END\n");
    await clock.advance(1000);
    expect(output + (await send(":\n"))).toBe("10000\n");
  });
});

describe("input that a reader has not used", () => {
  it("is left by bash for the command that it has read", async () => {
    const { send } = execWithInput("bash");
    expect(await send("if true\nthen\nread a\nread b\nfi\none\ntw", "o\necho $a $b\n")).toBe("one two\n");
  });

  it.each([
    ["(printf '#%65534s\\n' ''; echo echo end) >/tmp/f; bash </tmp/f", "end\n"],
    ["trap 'echo trap' USR1; seq 2 >/tmp/f; { read a$(kill -USR1 $$); cat; } </tmp/f", "2\n"],
    ["mkfifo /tmp/p; exec 3>/tmp/p 4</tmp/p; read a <&4 & sleep 0; kill $!; wait; seq 2 >&3; head -1 <&4", "1\n"],
  ])("is not lost: %s", async (script, output) => {
    expect((await execute(startIdle().container, ["bash", "-c", script])).out).toContain(output);
  });

  it("is not repeated in a fork, even if it came in several chunks", () => {
    const transfer = new CommandTransfer();
    const source = new Pipe();
    for (const text of ["ab", "cd", "ef"]) transfer.onRead(source, Buffer.from(text));
    transfer.onUnread(source, 5);
    expect([transfer.input.map(({ bytes }) => String(bytes)), transfer.inputBytes]).toEqual([["a"], 1]);
  });
});

describe("a reader that makes no progress", () => {
  /** The source ends after so many reads, so that a reader which never yields fails the test instead of freezing it. */
  const MAX_READS = 50_000;
  const programs: BootOptions["programs"] = {
    async peek(process) {
      const input = toProgramInput(process, process.descriptors.get(0)?.source as ByteSource);
      for (let bytes = await input.read(); bytes; bytes = await input.read()) input.unread(bytes);
      return 0;
    },
  };

  /** No source of mockube returns empty chunks. This one stands for the next mistake. */
  function startOnEmptyChunks(script: string, memoryLimitBytes?: number) {
    let reads = 0;
    const source: ByteSource = {
      read(done) {
        done(++reads < MAX_READS ? new Uint8Array() : undefined);
        return () => {};
      },
      unread() {},
    };
    const { start, kernel } = boot({ programs, memoryLimitBytes });
    const child = start(["bash", "-c", script], readableDescriptor(source), DEV_NULL, DEV_NULL);
    return { child, kernel, countReads: () => reads };
  }

  const COLLECTORS = ["bash", "dash", "read x", "mapfile", ". /dev/stdin", "grep x", "tail", "head -n -1", "dd"];

  it.each([...COLLECTORS, "peek"])("is charged for its reads, yields, and can be killed: %s", async (script) => {
    const { child, kernel, countReads } = startOnEmptyChunks(script);
    while (countReads() < 1000) await setImmediate();
    expect(kernel.work.totalSteps).toBeGreaterThan(100 * countReads());
    kernel.kill();
    expect(await child.exited).toBe(137);
  });

  it.each(COLLECTORS)("is OOMKilled: %s", async (script) => {
    const { child, kernel } = startOnEmptyChunks(script, MIB);
    expect([await child.exited, kernel.isOomKilled]).toEqual([137, true]);
  });
});

describe("input in tiny pieces", () => {
  it("costs a reader about as much memory as its bytes", () => {
    let allocated = 0;
    const allocate = (bytes: number): void => {
      allocated += bytes;
    };
    const buffer = new ChunkBuffer({ allocate });
    const bytes = Buffer.from(Array.from({ length: 16_384 }, (_, i) => i % 251));
    for (const byte of bytes) buffer.add(Uint8Array.of(byte));
    expect(allocated / bytes.length).toBeCloseTo(1, 1);
    expect([buffer.take().equals(bytes), allocated]).toEqual([true, 0]);
  });

  it("takes few chunks in a pipe", () => {
    const pipe = new Pipe();
    const bytes = Buffer.from(Array.from({ length: 10_000 }, (_, i) => i % 251));
    for (const byte of bytes) pipe.write(Uint8Array.of(byte), () => {});
    expect(pipe.listUnread().length).toBeLessThan(100);
    expect(Buffer.concat(pipe.listUnread()).equals(bytes)).toBe(true);
  });
});

describe("endless input", () => {
  it.each(["yes 'a\\' | xargs", "head -c 1000000 /dev/zero | tr '\\0' a | xargs"])("is refused: %s", async (script) => {
    expect((await execute(startIdle().container, ["sh", "-c", script])).error).toBe("xargs: argument line too long\n");
  });

  it("fills a terminal even if it is only ^D", () => {
    let reads = 0;
    const input: ByteSource = {
      read(done) {
        if (++reads < 100) done(Buffer.alloc(4096, 4));
        return () => {};
      },
      unread() {},
    };
    createTerminal({ input, output: new Pipe(), size: { columns: 80, rows: 24 }, signal() {} });
    expect(reads).toBe(16);
  });

  it("does not keep an escape sequence open", () => {
    expect(parseKey(Buffer.from(`\x1b[${"1".repeat(20)}`))).toBeDefined();
  });

  it("is run line by line by mongosh", async () => {
    const { container } = cluster(undefined, { memoryLimitBytes: 8 * MIB }).start({
      image: "docker.io/library/mongo:8",
    });
    onTestFinished(() => container.kill());
    await container.whenIdle();
    expect((await execute(container, ["sh", "-c", "yes 'print(7)' | mongosh | head -1"])).out).toBe("7\n");
  });
});
