/**
 * A shell that creates Linux namespaces and keeps them alive. It waits for a pipe to close, so it also exits when
 * mockube is killed.
 */
import { once } from "node:events";
import { killGroup } from "../../host/processes/kill-group.js";
import { COMMAND_TIMEOUT_MS, type HostCommandOptions, startCommand } from "./commands.js";

export interface NamespaceHolder {
  /** The first line that the script has printed. */
  readonly firstOutputLine: string;
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

export interface FolderHolder extends Pick<NamespaceHolder, "close"> {
  readonly folder: string;
}

/**
 * Precedes a command that must outlast SIGTERM and SIGHUP. systemd sends them to all processes of a service or session at
 * once, and servers need mockube's helpers while they save their data. The command's children inherit the setting.
 */
export const IGNORE_STOP_SIGNALS = ["/bin/sh", "-c", `trap '' HUP TERM; exec "$@"`, "sh"];

/**
 * Starts the holder's command, and resolves once it has printed a line. Rejects with its error output if it exits
 * first, as it does on a machine that forbids these namespaces.
 */
export async function startNamespaceHolder(
  argv: readonly string[],
  options: HostCommandOptions = {},
): Promise<NamespaceHolder> {
  const { child, readErrors } = startCommand([...IGNORE_STOP_SIGNALS, ...argv], options);
  const ended = once(child, "exit").then(() => {});
  let timeoutError: string | undefined;
  const withDeadline = <T>(work: Promise<T>): Promise<T> => {
    const timer = setTimeout(() => {
      timeoutError = `a helper process did not respond in ${COMMAND_TIMEOUT_MS / 1000} s`;
      killGroup(child);
    }, COMMAND_TIMEOUT_MS);
    return work.finally(() => clearTimeout(timer));
  };

  const errorsRead = new Promise<void>((resolve) => child.stderr.on("close", () => resolve()));
  const firstOutputLine = await withDeadline(
    Promise.race([once(child.stdout, "data").then(String), ended.then(() => errorsRead)]),
  );
  if (firstOutputLine === undefined)
    throw new Error(timeoutError ?? (readErrors().split("\n")[0] || "the namespaces ended at once"));
  return {
    firstOutputLine,
    ended,
    async close() {
      child.stdin.end();
      await withDeadline(ended);
      const error = timeoutError ?? (child.exitCode !== 0 && readErrors());
      if (error) options.log?.warn({ commandPid: child.pid, error }, "a helper process failed to clean up");
    },
  };
}

/**
 * Starts a holder that creates a folder, prints its path, and removes it in the end. If the holder is killed, its command
 * is run again with that path as a further argument, and must then take the folder over.
 */
export async function startFolderHolder(argv: readonly string[], options: HostCommandOptions): Promise<FolderHolder> {
  let isClosed = false;
  let holder: Promise<NamespaceHolder | undefined> = startNamespaceHolder(argv, options);
  const folder = (await holder)?.firstOutputLine.replace(/\n$/, "") ?? "";
  const replaceWhenEnded = async (): Promise<void> => {
    for (let current = await holder; current; current = await holder) {
      await current.ended;
      if (isClosed) return;
      holder = startNamespaceHolder([...argv, folder], options).catch(({ message }: Error) => {
        options.log?.warn({ folder, error: message }, "a helper process has ended, and cannot be replaced");
        return undefined;
      });
    }
  };
  void replaceWhenEnded();
  return {
    folder,
    async close() {
      isClosed = true;
      await (await holder)?.close();
    },
  };
}
