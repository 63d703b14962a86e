/** The `kubectl` command of a learner's simulated shell, which runs the real kubectl in the sandbox. */
import type { Readable } from "node:stream";
import type { Descriptor } from "../../../containers/kernel/descriptor.js";
import type { Process, Program, ProgramOutput } from "../../../containers/program.js";
import { type Sandbox, SandboxBusy, type SandboxedProcess } from "../sandbox/types.js";
import { runDiff } from "./diff.js";
import type { EditorBridge } from "./editor.js";
import { findFileArguments, needsTerminal, readsInput } from "./input.js";

/** The part of a learner's machine that kubectl needs. */
export interface KubectlHost {
  /** The learner's home folder, which is the only folder shared with kubectl. */
  readonly home: string;
  readonly editors: EditorBridge;
  sandbox(): Promise<Sandbox>;
}

const isBelow = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);

/**
 * Pipes a descriptor into kubectl. Returns a function that stops piping and leaves unread input for the next reader.
 */
function pipeInput({ source }: Descriptor, child: SandboxedProcess): () => void {
  let isDone = false;
  let cancel = (): void => {};
  const readChunk = (): Promise<Uint8Array | undefined> =>
    new Promise((resolve) => {
      cancel = source?.read(resolve) ?? cancel;
    });
  void (async () => {
    while (!isDone) {
      const bytes = await readChunk();
      // If piping stopped during the wait, push the bytes back for the next reader.
      if (isDone && bytes) source?.unread(bytes);
      else if (!child.write(bytes)) await child.ready();
      if (!bytes) return;
    }
  })();
  return () => {
    isDone = true;
    cancel();
  };
}

async function copy(process: Process, from: Readable | undefined, to: ProgramOutput): Promise<void> {
  if (!from) return;
  const chunks = from[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  for (;;) {
    const { done, value } = await process.until(chunks.next());
    if (done) return;
    await to.write(value);
  }
}

/** Connects kubectl to the simulated process's streams and signals, and waits for it to exit. */
async function attach(process: Process, child: SandboxedProcess, hasTerminal: boolean): Promise<number> {
  const input = process.descriptors.get(0);
  const { terminal } = input ?? {};
  process.on("INT", () => child.signal("SIGINT"));
  process.on("TERM", () => child.signal("SIGTERM"));
  process.on("WINCH", () => terminal && hasTerminal && child.resize(terminal));
  const readsStdin = readsInput(process.args);
  const stopPiping = readsStdin && input ? pipeInput(input, child) : undefined;
  // Writing undefined closes kubectl's stdin.
  if (hasTerminal && terminal) terminal.raw = true;
  else if (!readsStdin) child.write(undefined);
  try {
    await Promise.all([copy(process, child.stdout, process.stdout), copy(process, child.stderr, process.stderr)]);
    return await process.until(child.exited);
  } finally {
    stopPiping?.();
    if (hasTerminal && terminal) terminal.raw = false;
  }
}

/** Whether a file is outside the home folder, where the sandbox cannot see it. */
const isOutside = ({ files }: Process, home: string, file: string): boolean =>
  files.kind(file) !== undefined && !isBelow(home, file.startsWith("/") ? file : files.folder);

async function fail({ stderr }: Process, message: string): Promise<number> {
  await stderr.write(`kubectl: ${message}\n`);
  return 1;
}

export const createKubectlProgram =
  (hostOf: (process: Process) => KubectlHost): Program =>
  async (process) => {
    const host = hostOf(process);
    const { home, editors } = host;
    const [, ...args] = process.args;
    if (findFileArguments(args).some((file) => isOutside(process, home, file)))
      return fail(process, `only files in ${home} can be used`);
    if (args[0] === "diff" && args.length > 1 && !args.some((arg) => /^(?:-h|--help)$/.test(arg)))
      return runDiff(process, args.slice(1));
    const { terminal } = process.descriptors.get(0) ?? {};
    const hasTerminal =
      terminal !== undefined && process.descriptors.get(1)?.terminal === terminal && needsTerminal(args);
    const editorSession = editors.open(process);
    const childPromise = host.sandbox().then((sandbox) =>
      sandbox.run({
        args,
        folder: isBelow(home, process.files.folder) ? process.files.folder : home,
        env: { ...Object.fromEntries(process.env), ...editorSession.env },
        ...(hasTerminal ? { terminal: { columns: terminal.columns, rows: terminal.rows } } : {}),
      }),
    );
    let hasExited = false;
    try {
      const child = await process.until(childPromise).catch(async (error: Error) => {
        if (error instanceof SandboxBusy) return error.message;
        throw error;
      });
      // `child` is an error message if the sandbox was too busy to start kubectl.
      if (typeof child === "string") return await fail(process, child);
      const code = await attach(process, child, hasTerminal);
      hasExited = true;
      return code;
    } finally {
      editorSession.close();
      // If the simulated process ended first, kill the real kubectl.
      if (!hasExited)
        childPromise.then(
          (child) => child.signal("SIGKILL"),
          () => {},
        );
    }
  };
