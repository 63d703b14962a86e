/** The sockets, lock files, PID files and temporary files that a database server creates when it starts. */
import { posix } from "node:path";
import type { Duplex } from "node:stream";
import { SystemError, tryCall } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { socketFilePort } from "../../kernel/unix-sockets.js";
import { acceptConnections } from "../../lib/net/listener.js";

export interface RuntimeFile {
  /** A temporary file is unlinked as soon as it exists. */
  readonly kind: "socket" | "file" | "temporary";
  readonly path: string;
  readonly mode: number;
  readonly content?: string;
  /** Logs the real server's error, and returns its exit code. Absent if the server can do without the file. */
  abort?(error: SystemError): number | Promise<number>;
}

export interface RuntimeFilePlan {
  readonly entries: readonly RuntimeFile[];
  /** Whether the real server would use these paths too. Otherwise, a failure is only a warning. */
  readonly isCertain: boolean;
}

/** Where the real images have folders that the simulated ones omit. */
const OMITTED_FOLDER = /^\/(?:opt\/|run\/lock\/|var\/(?:lock\/|log\/|lib\/mysql-))/;

function create({ files }: Process, { kind, path, mode, content = "" }: RuntimeFile): void {
  if (kind === "socket") {
    // A killed server leaves its socket behind, and so does a copy of a volume.
    tryCall(() => files.remove(path));
    files.makeSocket(path, mode);
    return;
  }
  files.write(path, content, { mode });
  if (kind === "temporary") files.remove(path);
}

/** Returns the exit code if the error stops the server. */
async function handleFailure(
  process: Process,
  { path, abort }: RuntimeFile,
  error: SystemError,
  isCertain: boolean,
): Promise<number | undefined> {
  if (!abort) return undefined;
  const { trace, files, stderr } = process;
  const problem = `${path}: ${error.message}`;
  // A skipped program in another container might have prepared the folder.
  const isInForeignVolume = trace?.supervisor.options.knowledge.isInForeignVolume(posix.resolve(files.folder, path));
  if (!isCertain || isInForeignVolume || (error.code === "ENOENT" && OMITTED_FOLDER.test(path))) {
    await stderr.write(`mockube: warning: continuing without a file that the real server may need: ${problem}\n`);
    return undefined;
  }
  const code = await abort(error);
  // Some servers log no path or no reason, and the diagnosis needs both.
  trace?.onLog(problem);
  return code;
}

/** Creates the files, and serves the sockets while `work` runs. Only a server that exits by itself removes them. */
export async function withRuntimeFiles(
  process: Process,
  { entries, isCertain }: RuntimeFilePlan,
  accept: (connection: Duplex) => void,
  work: () => Promise<number>,
): Promise<number> {
  const createdPaths: string[] = [];
  const listeners: (() => void)[] = [];
  const run = async (): Promise<number> => {
    for (const entry of entries.filter(({ path }) => path !== "" && path !== "/dev/null")) {
      try {
        create(process, entry);
        if (entry.kind !== "temporary") createdPaths.push(entry.path);
        if (entry.kind === "socket")
          listeners.push(acceptConnections(process, socketFilePort(process, entry.path), accept));
      } catch (error) {
        if (!(error instanceof SystemError)) throw error;
        const code = await handleFailure(process, entry, error, isCertain);
        if (code !== undefined) return code;
      }
    }
    return work();
  };
  try {
    const code = await run();
    for (const path of createdPaths) tryCall(() => process.files.remove(path));
    return code;
  } finally {
    for (const close of listeners) close();
  }
}
