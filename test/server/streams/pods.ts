/** Fake pods for streaming protocol tests. Each command is a small function. */
import { Duplex, PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { PodLogOptions } from "../../../api/kinds/schema/api/core.v1.js";
import type {
  CommandStreams,
  ContainerReference,
  ContainerSession,
  LogStream,
  StreamingRuntime,
  TerminalSize,
} from "../../../server/transport/streaming-runtime.js";

interface Running extends CommandStreams {
  readonly args: readonly string[];
  /** The initial terminal size. */
  readonly first?: TerminalSize;
  /** The next size that the terminal gets. */
  size(): Promise<TerminalSize>;
}

const COMMANDS: Readonly<Record<string, (running: Running) => number | Promise<number>>> = {
  echo({ args, stdout }) {
    stdout?.write(`${args.join(" ")}\n`);
    return 0;
  },
  exit: ({ args }) => Number(args[0]),
  both({ stdout, stderr }) {
    stdout?.write("out");
    stderr?.write("err");
    return 0;
  },
  async cat({ stdin, stdout }) {
    for await (const bytes of stdin ?? [])
      if (stdout?.write(bytes) === false) await new Promise((resolve) => stdout.once("drain", resolve));
    return 0;
  },
  "first size"({ first, stdout }) {
    stdout?.write(`${first?.columns}x${first?.rows}`);
    return 0;
  },
  async size({ size, stdout }) {
    const { columns, rows } = await size();
    stdout?.write(`${columns}x${rows}`);
    return 0;
  },
  async flood({ args, stdout }) {
    const block = Buffer.alloc(1024 * 1024, "x");
    for (let left = Number(args[0]); left > 0; left--)
      if (stdout?.write(block) === false) await new Promise((resolve) => stdout.once("drain", resolve));
    return 0;
  },
  wait: () => new Promise(() => {}),
};

export class FakePods implements StreamingRuntime {
  /** The requests received, and the sessions, logs and connections that clients have closed. */
  readonly asked: unknown[] = [];
  readonly left: string[] = [];

  async logs(target: ContainerReference, options: PodLogOptions): Promise<LogStream> {
    this.asked.push([target.container, options]);
    const { tailLines = 0, follow } = options;
    if (tailLines === 404) throw Object.assign(new Error("no such container"), { status: 404 });
    if (tailLines === 500) throw new Error("the log is gone");
    const log = follow ? new PassThrough() : Readable.from([Buffer.from("one\n"), Buffer.from("two\n")]);
    if (log instanceof PassThrough) log.write("one\n");
    log.on("close", () => this.left.push("log"));
    return Object.assign(log, { end: () => void log.destroy() });
  }

  async exec(
    target: ContainerReference,
    command: readonly string[],
    streams: CommandStreams,
    terminal: TerminalSize | undefined,
  ): Promise<ContainerSession> {
    this.asked.push([
      target,
      command,
      Object.keys(streams).filter((name) => streams[name as keyof CommandStreams]),
      terminal,
    ]);
    const [name = "", ...args] = command;
    const program = COMMANDS[name];
    if (!program) throw new Error(`failed to exec in container: exec: "${name}": executable file not found in $PATH`);
    return this.session(name, (size) => program({ ...streams, args, first: terminal, size }));
  }

  async attach(_target: ContainerReference, { stdin, stdout }: CommandStreams): Promise<ContainerSession> {
    return this.session("attached", async () => {
      stdout?.write("hello ");
      stdout?.write(stdin ? await text(stdin) : "");
      return 3;
    });
  }

  /** 7 sends back what it gets; 80 answers the first message and closes; nobody listens on the others. */
  async portForward(_target: Omit<ContainerReference, "container">, port: number): Promise<Duplex> {
    if (port !== 7 && port !== 80) throw new Error("connection refused");
    const connection = port === 7 ? new PassThrough() : answering();
    return connection.on("close", () => this.left.push(`port ${port}`));
  }

  /** The same ports, whatever the address. */
  connect(_address: string, port: number): Promise<Duplex> {
    return this.portForward({ namespace: "default", pod: "web", uid: "1" }, port);
  }

  private session(
    name: string,
    start: (size: () => Promise<TerminalSize>) => number | Promise<number>,
  ): ContainerSession {
    let resize: (size: TerminalSize) => void = () => {};
    const size = new Promise<TerminalSize>((resolve) => {
      resize = resolve;
    });
    return {
      exited: Promise.resolve(start(() => size)),
      resize: (now) => resize(now),
      disconnect: () => void this.left.push(name),
    };
  }
}

function answering(): Duplex {
  const connection: Duplex = new Duplex({
    read() {},
    write(bytes, _encoding, done) {
      connection.push(`got ${bytes}`);
      connection.push(null);
      done();
    },
  });
  return connection;
}
