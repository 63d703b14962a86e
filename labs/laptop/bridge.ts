/**
 * Lets kubectl start an editor or `diff`, although the sandbox contains neither. KUBE_EDITOR and KUBECTL_EXTERNAL_DIFF
 * name a second kubectl, which sends a request to this server. The server runs the program in the learner's simulated
 * shell, and responds when it exits. Source: kubectl pkg/cmd/util/editor/editor.go and pkg/cmd/diff/diff.go.
 */
import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { posix } from "node:path";
import type { Duplex } from "node:stream";
import { tryCall } from "../../simulation/errors.js";
import type { Process } from "../../simulation/kernel/program.js";
import { BRIDGE_PORT, DIFF_LAUNCHER } from "../sandbox/types.js";

/** One run of kubectl. */
class BridgeSession {
  readonly id = randomUUID();
  /** The exit code of the diff program. The second kubectl could not pass it on without printing an error. */
  diffExitCode = 0;
  /** Where kubectl writes its temporary files. */
  private readonly folder: string;

  constructor(
    private readonly process: Process,
    private readonly sharedFolder: string,
  ) {
    // The request for a diff does not name the folders to compare, so no other run may have its own beside them.
    this.folder = process.args.includes("diff") ? `${sharedFolder}/${this.id.slice(0, 8)}` : sharedFolder;
    for (const folder of [posix.dirname(sharedFolder), sharedFolder, this.folder])
      if (!process.files.kind(folder)) process.files.makeFolder(folder);
  }

  /** The variables to add to kubectl's environment. It sends the value of `--as` in the Impersonate-User header. */
  get env(): Readonly<Record<string, string>> {
    return {
      // The second kubectl must not depend on the learner's current context, which may be broken.
      KUBE_EDITOR: `kubectl --kubeconfig=/dev/null --server=http://127.0.0.1:${BRIDGE_PORT} --as=${this.id} get --raw`,
      KUBECTL_EXTERNAL_DIFF: `${DIFF_LAUNCHER} --filename=- --as=${this.id}`,
      TMPDIR: this.folder,
      // An unconfined kubectl has another launcher, which sends the same requests.
      MOCKUBE_BRIDGE_SESSION: this.id,
    };
  }

  /** Runs the program that a request's path stands for, and returns the response's status. */
  async serve(path: string): Promise<number> {
    if (path === DIFF_LAUNCHER) {
      // This code stays if the program cannot start. 1 would mean that there are differences.
      this.diffExitCode = 2;
      this.diffExitCode = await this.run(this.diffCommand());
      return 200;
    }
    // Some versions of kubectl first ask for the server's version.
    if (!path.startsWith(`${this.folder}/`)) return 404;
    return (await this.run(this.editorCommand(path))) === 0 ? 200 : 500;
  }

  removeFolder(): void {
    if (this.folder !== this.sharedFolder) tryCall(() => this.process.files.removeFolder(this.folder));
  }

  /** Does not use `process.until`, because kubectl may end before the program does. */
  private async run(args: readonly string[]): Promise<number> {
    try {
      return await this.process.run({ args }).exited;
    } catch (error) {
      throw new Error(`${args[0]}: ${(error as Error).message}`);
    }
  }

  private diffCommand(): string[] {
    const { env, files } = this.process;
    const names = files.names(this.folder).filter((name) => /^(?:LIVE|MERGED)-/.test(name));
    const folders = names.sort().map((name) => `${this.folder}/${name}`);
    const [program, ...options] = env.get("KUBECTL_EXTERNAL_DIFF")?.split(" ") ?? [];
    return program ? [program, ...folders, ...options.filter(Boolean)] : ["diff", "-u", "-N", ...folders];
  }

  private editorCommand(file: string): string[] {
    const { env } = this.process;
    const editor = env.get("KUBE_EDITOR") || env.get("EDITOR") || "vi";
    // kubectl leaves a command with quotes or backslashes to the shell.
    return /["'\\]/.test(editor) ? ["bash", "-c", `${editor} "$0"`, file] : [...editor.split(" "), file];
  }
}

export interface ProgramBridge {
  /** Takes a connection from the sandbox. */
  accept(connection: Duplex): void;
  /** Calls `kubectl` with the variables that let it start programs as children of `process`. Returns the exit code. */
  run(process: Process, kubectl: (env: BridgeSession["env"]) => Promise<number>): Promise<number>;
  close(): void;
}

/** kubectl writes its temporary files into `folder`, which the shell can also access. */
export function createProgramBridge(folder: string): ProgramBridge {
  const sessions = new Map<string, BridgeSession>();
  const serve = async ({ headers, url = "" }: IncomingMessage): Promise<number> =>
    sessions.get(String(headers["impersonate-user"]))?.serve(decodeURI(url)) ?? 404;
  const server = createServer((request, response) => {
    serve(request).then(
      (status) => response.writeHead(status).end(),
      ({ message }: Error) => response.writeHead(500).end(message),
    );
  });
  // Editing can take any amount of time.
  server.requestTimeout = 0;

  return {
    accept: (connection) => void server.emit("connection", connection),
    async run(process, kubectl) {
      const session = new BridgeSession(process, folder);
      sessions.set(session.id, session);
      try {
        const exitCode = await kubectl(session.env);
        return session.diffExitCode || exitCode;
      } finally {
        sessions.delete(session.id);
        session.removeFolder();
      }
    },
    close: () => void server.closeAllConnections(),
  };
}
