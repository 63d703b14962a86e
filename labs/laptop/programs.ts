/** The `kubectl` and `helm` commands of a learner's simulated shell, which run the real programs in the sandbox. */

import { posix } from "node:path";
import type { Readable } from "node:stream";
import type { ProcessFiles } from "../../simulation/files/files.js";
import type { Process, Program, ProgramOutput } from "../../simulation/kernel/program.js";
import type { Descriptor } from "../../simulation/kernel/streams/descriptor.js";
import {
  findFileArguments,
  findHelmPaths,
  findOperands,
  helmReadsInput,
  needsTerminal,
  readsInput,
} from "../sandbox/program-input.js";
import {
  type Sandbox,
  SandboxBusy,
  type SandboxedProcess,
  type SandboxedProgram,
  UNSHARED_FOLDERS,
} from "../sandbox/types.js";
import type { ProgramBridge } from "./bridge.js";
import type { LearnerQuota } from "./quota.js";
import { isPartOfCheck } from "./script.js";

/** How often the learner's files are measured while a program runs. */
const QUOTA_POLL_MS = 1000;

/** The part of a learner's machine that the real programs need. */
export interface SandboxHost {
  readonly quota: LearnerQuota;
  /** Lets kubectl start an editor or `diff` in the simulated shell. */
  readonly bridge: ProgramBridge;
  sandbox(): Promise<Sandbox>;
}

/** What a command line needs from the simulated shell. */
interface ProgramNeeds {
  readonly program: SandboxedProgram;
  readonly paths: readonly string[];
  readonly readsStdin: boolean;
  readonly errorExitCode?: number;
  readonly hasTerminal?: boolean;
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Pipes a descriptor into a program. Returns a function that stops piping and leaves unread input for the next reader.
 */
function pipeInput({ source }: Descriptor, child: SandboxedProcess): () => void {
  let isDone = false;
  let cancel = (): void => {};
  const readChunk = (): Promise<Uint8Array | undefined> =>
    new Promise((resolve) => {
      cancel = source?.read(resolve) ?? cancel;
    });
  const forwardChunks = async (): Promise<void> => {
    while (!isDone) {
      const bytes = await readChunk();
      if (isDone && bytes) {
        // Piping stopped during the wait, so push the bytes back for the next reader.
        source?.unread(bytes);
        return;
      }
      // At the end of the input, `bytes` is undefined, and writing that closes the program's stdin.
      const canWriteMore = child.write(bytes);
      if (!canWriteMore) await child.ready();
      if (!bytes) return;
    }
  };

  void forwardChunks();
  return () => {
    isDone = true;
    cancel();
  };
}

const MISSING_PLUGIN = /unknown command "[^"]*" for "(?:kubectl|helm)"/;

async function copyOutput(process: Process, from: Readable | undefined, to: ProgramOutput): Promise<void> {
  if (!from) return;
  const chunks = from[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  for (;;) {
    const { done, value } = await process.until(chunks.next());
    if (done) return;
    const [missingPlugin] = (to === process.stderr && MISSING_PLUGIN.exec(Buffer.from(value).toString())) || [];
    if (missingPlugin) process.onUnavailable?.(missingPlugin);
    await to.write(value);
  }
}

/** Connects a program to the simulated process's streams and signals, and waits for it to exit. */
async function attach(
  process: Process,
  child: SandboxedProcess,
  { hasTerminal, readsStdin }: ProgramNeeds,
): Promise<number> {
  const input = process.descriptors.get(0);
  const terminal = hasTerminal ? input?.terminal : undefined;
  process.on("INT", () => child.signal("SIGINT"));
  process.on("TERM", () => child.signal("SIGTERM"));
  process.on("WINCH", () => terminal && child.resize(terminal));

  const stopPiping = readsStdin && input ? pipeInput(input, child) : undefined;
  if (terminal) {
    terminal.raw = !child.onRawMode;
    child.onRawMode?.((isRaw) => {
      terminal.raw = isRaw;
    });
  } else if (!readsStdin) {
    // Writing undefined closes the program's stdin.
    child.write(undefined);
  }

  try {
    await Promise.all([
      copyOutput(process, child.stdout, process.stdout),
      copyOutput(process, child.stderr, process.stderr),
    ]);
    return await process.until(child.exited);
  } finally {
    stopPiping?.();
    child.onRawMode?.(undefined);
    if (terminal) terminal.raw = false;
  }
}

/** Returns the system folder in which a file is or would be created. The sandbox has other files there. */
function findUnsharedFolder(files: ProcessFiles, file: string): string | undefined {
  const existing = [file, posix.dirname(file)].find((path) => files.kind(path));
  if (!existing || file === "/dev/null") return undefined;
  const [, topFolder] = files.real(existing).split("/");
  return UNSHARED_FOLDERS.includes(topFolder) ? `/${topFolder}` : undefined;
}

/** Returns the real path at which a file is or would be created. */
function resolveLinks(files: ProcessFiles, file: string): string {
  if (files.kind(file)) return files.real(file);
  const { dir, base } = posix.parse(file);
  return dir && files.kind(dir) ? posix.join(files.real(dir), base) : file;
}

/** Runs the real program. Throws SandboxBusy if it cannot start, or exceeds the quota. */
async function runProgram(process: Process, host: SandboxHost, needs: ProgramNeeds): Promise<number> {
  const { quota } = host;
  // A full disk must not cost points.
  const isCheck = isPartOfCheck(process);
  const refusal = !isCheck && (await process.until(quota.findRefusal()));
  if (refusal) throw new SandboxBusy(refusal);

  const terminal = needs.hasTerminal ? process.descriptors.get(0)?.terminal : undefined;
  const started = host.sandbox().then((sandbox) =>
    sandbox.run({
      program: needs.program,
      args: process.args.slice(1),
      isCheck,
      cwd: process.files.folder,
      resolveLinks: (file) => resolveLinks(process.files, file),
      env: { ...Object.fromEntries(process.env), ...needs.env },
      terminal: terminal && { columns: terminal.columns, rows: terminal.rows },
    }),
  );
  // This goes on if the simulated process is stopped or killed.
  const finalExcess = started.then(
    (child) => watchQuota(child, quota, isCheck),
    () => undefined,
  );

  let code: number | undefined;
  try {
    code = await attach(process, await process.until(started), needs);
  } finally {
    // If the simulated process ended first, kill the real one.
    if (code === undefined)
      started.then(
        (child) => child.signal("SIGKILL"),
        () => {},
      );
  }
  const excess = await process.until(finalExcess);
  if (excess && !isCheck) throw new SandboxBusy(excess);
  return code;
}

/** Kills a learner's program when the quota is exceeded. Returns the result of measuring after its exit. */
async function watchQuota(child: SandboxedProcess, quota: LearnerQuota, isCheck: boolean): Promise<string | undefined> {
  let hasExited = false;
  const timer = setInterval(async () => {
    if (!isCheck && (await quota.measure()) && !hasExited) child.signal("SIGKILL");
  }, QUOTA_POLL_MS);
  await child.exited;
  hasExited = true;
  clearInterval(timer);
  return quota.measure();
}

async function runOrRefuse(process: Process, host: SandboxHost, needs: ProgramNeeds): Promise<number> {
  try {
    for (const file of needs.paths) {
      const folder = findUnsharedFolder(process.files, file);
      if (folder)
        throw new SandboxBusy(`${file}: files in ${folder} cannot be used here; use your home folder or /tmp`);
    }
    return await runProgram(process, host, needs);
  } catch (error) {
    if (!(error instanceof SandboxBusy)) throw error;
    const message = `${needs.program}: ${error.message}`;
    process.onUnavailable?.(message);
    await process.stderr.write(`${message}\n`);
    return needs.errorExitCode ?? 1;
  }
}

export const createKubectlProgram =
  (hostOf: (process: Process) => SandboxHost): Program =>
  async (process) => {
    const host = hostOf(process);
    const [, ...args] = process.args;

    // kubectl gets a terminal only if it needs one, and neither stdin nor stdout is redirected.
    const { terminal } = process.descriptors.get(0) ?? {};
    const hasTerminal =
      terminal !== undefined && process.descriptors.get(1)?.terminal === terminal && needsTerminal(args);
    // For `kubectl diff`, 1 means that there are differences.
    const errorExitCode = findOperands(args)[0] === "diff" ? 2 : 1;
    const needs = { paths: findFileArguments(args), readsStdin: readsInput(args), hasTerminal, errorExitCode };
    return host.bridge.run(process, (env) => runOrRefuse(process, host, { program: "kubectl", ...needs, env }));
  };

export const createHelmProgram =
  (hostOf: (process: Process) => SandboxHost): Program =>
  (process) => {
    const [, ...args] = process.args;
    return runOrRefuse(process, hostOf(process), {
      program: "helm",
      paths: findHelmPaths(args),
      readsStdin: helmReadsInput(args),
    });
  };
