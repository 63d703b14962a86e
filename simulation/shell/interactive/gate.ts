/**
 * A job's access to the terminal. Simulated programs cannot be suspended, so a stopped job runs until it blocks on
 * input or output.
 */
import type { ByteSink } from "../../../containers/contract/index.js";
import type { ByteSource, Descriptor, Terminal } from "../../kernel/streams/descriptor.js";

export type OpenedTerminal = Descriptor & { readonly terminal: Terminal };

/** A read or write that has not finished yet. */
interface GateCall {
  readonly direction: "read" | "write";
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
    const { source, sink, terminal, retain, release } = inner;
    const gatedSource: ByteSource | undefined = source && {
      read: (done) =>
        this.whenAllowed("read", (onFinished) =>
          source.read((bytes) => {
            onFinished();
            done(bytes);
          }),
        ),
      unread: (bytes) => source.unread(bytes),
    };
    const gatedSink: ByteSink | undefined = sink && {
      write: (bytes, done) =>
        this.whenAllowed("write", (onFinished) =>
          sink.write(bytes, (isOpen) => {
            onFinished();
            done(isOpen);
          }),
        ),
    };
    this.descriptor = { source: gatedSource, sink: gatedSink, terminal, retain, release };
  }

  get isStopped(): boolean {
    return !this.canWrite;
  }

  /** Changes the job's state, and resumes or holds back its I/O. A background job can write but not read. */
  setState(state: "foreground" | "background" | "stopped"): void {
    this.canRead = state === "foreground";
    this.canWrite = state !== "stopped";
    for (const call of [...this.calls]) {
      if (!call.cancel && this.allows(call)) {
        call.begin();
      } else if (call.cancel && call.direction === "read" && !this.canRead) {
        // Cancel the read in progress. It restarts when the job returns to the foreground. Writes are never cancelled.
        call.cancel();
        call.cancel = undefined;
      }
    }
  }

  private allows({ direction }: GateCall): boolean {
    return direction === "read" ? this.canRead : this.canWrite;
  }

  /**
   * Performs a read or write once the job's state allows it. `start` must begin the operation, call `onFinished` when
   * it completes, and return a function that cancels it.
   */
  private whenAllowed(direction: GateCall["direction"], start: (onFinished: () => void) => () => void): () => void {
    const call: GateCall = {
      direction,
      cancel: undefined,
      begin: () => {
        call.cancel = start(() => this.calls.delete(call));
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
