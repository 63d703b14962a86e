/**
 * Makes `kubectl edit` work in the sandbox. kubectl runs `$KUBE_EDITOR FILE`, but the sandbox contains no editor. So
 * KUBE_EDITOR is set to `kubectl get --raw`, which sends the file's path to this server. The server opens an editor in
 * the learner's simulated shell, and responds when it exits. Source: kubectl pkg/cmd/util/editor/editor.go Launch.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import path from "node:path";
import type { Duplex } from "node:stream";
import type { Process } from "../../../containers/program.js";

interface EditorSession {
  /** The variables to add to kubectl's environment. */
  readonly env: Readonly<Record<string, string>>;
  close(): void;
}

export interface EditorBridge {
  /** The port at which kubectl reaches this bridge from inside the sandbox. */
  readonly port: number;
  /** Takes a connection from the sandbox. */
  accept(connection: Duplex): void;
  /** Lets kubectl open editors on the terminal of a process. */
  open(process: Process): EditorSession;
  close(): void;
}

/** Creates the editor bridge. kubectl writes the files to edit into `folder`, which the shell can also access. */
export function createEditorBridge(port: number, folder: string): EditorBridge {
  const processesBySession = new Map<string, Process>();
  let lastSessionId = 0;

  async function edit(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const file = decodeURI(request.url ?? "");
    // KUBE_EDITOR passes the session's ID with `--as`, which kubectl sends as the Impersonate-User header.
    const process = processesBySession.get(String(request.headers["impersonate-user"]));
    // Reject requests that are not for a file to edit. Some versions of kubectl first ask for the server's version.
    if (!process || !file.startsWith(`${folder}/`)) {
      response.writeHead(404).end();
      return;
    }

    const editor = process.env.get("KUBE_EDITOR") || process.env.get("EDITOR") || "vi";
    // Do not use `process.until` here, because the kubectl process may end before the editor does.
    const code = await process.run({ args: [...editor.split(" "), file] }).exited;
    response.writeHead(code === 0 ? 200 : 500).end();
  }
  const server = createServer((request, response) => {
    edit(request, response).catch(({ message }: Error) => response.writeHead(500).end(message));
  });
  // Editing can take any amount of time.
  server.requestTimeout = 0;

  return {
    port,
    accept: (connection) => void server.emit("connection", connection),
    open(process) {
      const id = String(++lastSessionId);
      const { files } = process;
      for (const directory of [path.posix.dirname(folder), folder])
        if (!files.kind(directory)) files.makeFolder(directory);
      processesBySession.set(id, process);
      return {
        env: { KUBE_EDITOR: `kubectl --server=http://127.0.0.1:${port} --as=${id} get --raw`, TMPDIR: folder },
        close: () => void processesBySession.delete(id),
      };
    },
    close: () => void server.closeAllConnections(),
  };
}
