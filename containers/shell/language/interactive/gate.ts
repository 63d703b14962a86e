/**
 * A job's access to the terminal. Simulated programs cannot be suspended, so a stopped job runs until it blocks on
 * input or output.
 */
import type { ByteSink, ByteSource, Descriptor, Terminal } from "../../../kernel/descriptor.js";

export type OpenedTerminal = Descriptor & { readonly terminal: Terminal };

interface GateCall {
  readonly isRead: boolean;
  begin(): void;
  /** Cancels the call in progress. Undefined while the call is held back. */
  cancel: (() => void) | undefined;
}

export class TerminalGate {
  readonly descriptor: OpenedTerminal;
  private canRead = true;
  private canWrite = true;
  private readonly calls = new Set<GateCall>();

  constructor(inner: OpenedTerminal) {
    const { source, sink, terminal } = inner;
    const gatedSource: ByteSource | undefined = source && {
      read: (done) => this.call(true, (finish) => source.read((bytes) => finish(() => done(bytes)))),
      unread: (bytes) => source.unread(bytes),
    };
    const gatedSink: ByteSink | undefined = sink && {
      write: (bytes, done) => this.call(false, (finish) => sink.write(bytes, (isRead) => finish(() => done(isRead)))),
    };
    this.descriptor = {
      ...(gatedSource ? { source: gatedSource } : {}),
      ...(gatedSink ? { sink: gatedSink } : {}),
      terminal,
      retain: () => inner.retain(),
      release: () => inner.release(),
    };
  }

  get isStopped(): boolean {
    return !this.canWrite;
  }

  /** Changes the job's state, and resumes or holds back its I/O. A background job can write but not read. */
  setState(state: "foreground" | "background" | "stopped"): void {
    this.canRead = state === "foreground";
    this.canWrite = state !== "stopped";
    for (const call of [...this.calls]) {
      if (!call.cancel && this.allows(call)) call.begin();
      // Cancel a read in progress, and restart it when the job returns to the foreground. Writes in progress continue.
      else if (call.cancel && call.isRead && !this.canRead) {
        call.cancel();
        call.cancel = undefined;
      }
    }
  }

  private allows({ isRead }: GateCall): boolean {
    return isRead ? this.canRead : this.canWrite;
  }

  /**
   * Performs a read or write once the job's state allows it. `run` starts the operation, passes its completion to
   * `finish`, and returns a function that cancels it.
   */
  private call(isRead: boolean, run: (finish: (notify: () => void) => void) => () => void): () => void {
    const call: GateCall = {
      isRead,
      cancel: undefined,
      begin: () => {
        call.cancel = run((notify) => {
          this.calls.delete(call);
          notify();
        });
      },
    };
    this.calls.add(call);
    if (this.allows(call)) call.begin();
    return () => {
      this.calls.delete(call);
      call.cancel?.();
    };
  }
}
