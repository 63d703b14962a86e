import { tryCall } from "../../../errors.js";
import type { Child } from "../../../kernel/child.js";
import type { Process } from "../../../kernel/program.js";
import type { ByteSource, Descriptor } from "../../../kernel/streams/descriptor.js";
import { pipe } from "../../../kernel/streams/pipe.js";
import { BufferedOutput, fromBinaryString } from "../../../lib/io/bytes.js";
import { openInput, openOutputFile, toProgramInput } from "../../../lib/io/streams.js";
import type { AwkDialect } from "./dialect.js";
import { RecordReader } from "./reader.js";

interface OpenStream<T> {
  /** The reader or writer through which awk uses the stream. */
  readonly handle: T;
  /** Resolves to the command's exit code, or to 0 for a file. */
  close(): Promise<number>;
}

/** The open files and commands of a program, by name. They stay open until the program closes them or ends. */
export class AwkStreams {
  readonly stdout: BufferedOutput;
  private readonly outputs = new Map<string, OpenStream<BufferedOutput>>();
  private readonly inputs = new Map<string, OpenStream<RecordReader>>();
  private readonly unreadable = new Set<string>();

  constructor(
    private readonly process: Process,
    private readonly dialect: AwkDialect,
  ) {
    this.stdout = new BufferedOutput(process.stdout);
  }

  /** Returns the writer for a redirection of `print`, and opens the file or command on first use. */
  openOutput(operator: ">" | ">>" | "|", name: string): BufferedOutput {
    if (operator !== "|" && (name === "/dev/stdout" || name === "-")) return this.stdout;
    const stream = this.outputs.getOrInsertComputed(name, () =>
      operator === "|" ? this.openPipeToCommand(name) : this.openFileForWriting(name, operator === ">>"),
    );
    return stream.handle;
  }

  /** Opens a file or command for reading. Returns undefined if the file cannot be read. */
  openInput(kind: "file" | "command", name: string): RecordReader | undefined {
    const stream =
      this.inputs.get(name) ??
      tryCall(() => (kind === "file" ? this.openFileForReading(name) : this.openPipeFromCommand(name)));
    if (stream) this.inputs.set(name, stream);
    else this.unreadable.add(name);
    return stream?.handle;
  }

  /** Closes a stream and returns its exit code, or -1 if no stream has this name. */
  async close(name: string): Promise<number> {
    let code = this.unreadable.delete(name) && this.dialect.isBusybox ? 0 : -1;
    for (const streams of [this.outputs, this.inputs]) {
      const stream = streams.get(name);
      streams.delete(name);
      if (stream) code = await stream.close();
    }
    // BusyBox returns the wait status.
    return this.dialect.isBusybox && code > 0 ? code << 8 : code;
  }

  async flush(): Promise<void> {
    await this.stdout.flush();
    for (const { handle } of this.outputs.values()) await handle.flush();
  }

  /** What awk has printed comes before the output of a command that has yet to start. */
  flushBeforeStart(command: string): Promise<void> | undefined {
    return this.outputs.has(command) ? undefined : this.flush();
  }

  async closeAll(): Promise<void> {
    await this.stdout.flush();
    for (const name of [...this.outputs.keys(), ...this.inputs.keys()]) await this.close(name);
  }

  /** Runs a command to its end. */
  async run(command: string): Promise<number> {
    await this.flush();
    return this.process.until(this.start(command, {}).exited);
  }

  /** Starts a shell command. It inherits awk's file descriptors, except for those in `replaced`. */
  private start(command: string, replaced: Readonly<Record<number, Descriptor>>): Child {
    const descriptors = new Map(this.process.descriptors);
    for (const [fd, descriptor] of Object.entries(replaced)) descriptors.set(Number(fd), descriptor);
    return this.process.run({ args: ["sh", "-c", fromBinaryString(command)], descriptors });
  }

  private openFileForWriting(name: string, appends: boolean): OpenStream<BufferedOutput> {
    const file = openOutputFile(this.process, fromBinaryString(name), appends);
    const writer = new BufferedOutput(file);
    return {
      handle: writer,
      async close() {
        await writer.flush();
        file.close();
        return 0;
      },
    };
  }

  private openFileForReading(name: string): OpenStream<RecordReader> {
    const file = openInput(this.process, fromBinaryString(name));
    return {
      handle: new RecordReader(this.process, file, this.dialect),
      async close() {
        file.close();
        return 0;
      },
    };
  }

  private openPipeToCommand(command: string): OpenStream<BufferedOutput> {
    const { reader, writer: pipeEnd } = pipe();
    pipeEnd.retain();
    const child = this.start(command, { 0: reader });
    const writer = new BufferedOutput({ write: (data) => this.writeToPipe(pipeEnd, data) });
    return {
      handle: writer,
      close: async () => {
        await writer.flush();
        pipeEnd.release();
        return this.process.until(child.exited);
      },
    };
  }

  private openPipeFromCommand(command: string): OpenStream<RecordReader> {
    const { reader: pipeEnd, writer } = pipe();
    pipeEnd.retain();
    const child = this.start(command, { 1: writer });
    return {
      handle: new RecordReader(this.process, toProgramInput(this.process, pipeEnd.source as ByteSource), this.dialect),
      close: async () => {
        pipeEnd.release();
        return this.process.until(child.exited);
      },
    };
  }

  private async writeToPipe(pipeEnd: Descriptor, data: string | Uint8Array): Promise<void> {
    const bytes = typeof data === "string" ? Buffer.from(data) : data;
    // Ignore a failed write: output to a command that has exited is discarded.
    await this.process.until(new Promise<boolean>((resolve) => pipeEnd.sink?.write(bytes, resolve)));
  }
}
