/**
 * Gives `kubectl exec -it` and its relatives a terminal, although kubectl runs with pipes. kubectl connects through a
 * relay, whose sessions the API server treats as having a terminal. Windows' pseudoconsole is avoided, because it repaints
 * a screen of its own, while kubectl shares the screen with the simulated shell.
 */
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { type ListeningPort, listenTcp } from "../../cluster/network/tcp-listener.js";
import type { WindowSize } from "../../containers/contract/index.js";
import { type LentTerminal, lendTerminal } from "../../server/streams/lent-terminals.js";

export const TERMINAL_COMMANDS = ["attach", "debug", "exec", "run"];
/** What kubectl prints because it does not know of the relay. */
export const NO_TTY_WARNING = "Unable to use a TTY - input is not a terminal or the right kind of file\n";

export class RelayedTerminal implements LentTerminal {
  onRawMode: ((isRaw: boolean) => void) | undefined;
  private onResize: ((size: WindowSize) => void) | undefined;

  constructor(private size: WindowSize) {}

  acquire(onResize: (size: WindowSize) => void): void {
    this.onResize = onResize;
    this.onRawMode?.(true);
    onResize(this.size);
  }

  release(): void {
    this.onResize = undefined;
    this.onRawMode?.(false);
  }

  resize(size: WindowSize): void {
    this.size = { columns: size.columns, rows: size.rows };
    this.onResize?.(this.size);
  }

  /** Opens the relay. TLS passes through it, so kubectl authenticates as usual. */
  listen(apiPort: number): Promise<ListeningPort> {
    return listenTcp("127.0.0.1", 0, (kubectl) => {
      const server = connect({ host: "127.0.0.1", port: apiPort, noDelay: true }, () => lendTerminal(server, this));
      pipeline(kubectl, server, kubectl, () => {});
    });
  }
}
