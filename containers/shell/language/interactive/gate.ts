/**
 * A terminal as one job sees it. Programs here cannot be halted, so a stopped job gets no input, and its output waits:
 * it goes on only as far as it needs neither.
 */
import type { ByteSink, ByteSource, Descriptor, Terminal } from "../../../kernel/descriptor.js";

export type OpenedTerminal = Descriptor & { readonly terminal: Terminal };

interface GateCall {
  readonly isRead: boolean;
  begin(): void;
  /** Takes back what has begun; undefined while it waits. */
  cancel: (() => void) | undefined;
}

export class TerminalGate {
  readonly descriptor: OpenedTerminal;
  private reads = true;
  private writes = true;
  private readonly calls = new Set<GateCall>();

  constructor(inner: OpenedTerminal) {
    const { source, sink, terminal } = inner;
    const taking: ByteSource | undefined = source && {
      take: (done) => this.call(true, (finish) => source.take((bytes) => finish(() => done(bytes)))),
      untake: (bytes) => source.untake(bytes),
    };
    const putting: ByteSink | undefined = sink && {
      put: (bytes, done) => this.call(false, (finish) => sink.put(bytes, (isRead) => finish(() => done(isRead)))),
    };
    this.descriptor = {
      ...(taking ? { source: taking } : {}),
      ...(putting ? { sink: putting } : {}),
      terminal,
      hold: () => inner.hold(),
      release: () => inner.release(),
    };
  }

  get isStopped(): boolean {
    return !this.writes;
  }

  /** In the background, a job writes and does not read. */
  set(state: "foreground" | "background" | "stopped"): void {
    this.reads = state === "foreground";
    this.writes = state !== "stopped";
    for (const call of [...this.calls]) {
      if (!call.cancel && this.allows(call)) call.begin();
      // what is being written cannot be taken back
      else if (call.cancel && call.isRead && !this.reads) {
        call.cancel();
        call.cancel = undefined;
      }
    }
  }

  private allows({ isRead }: GateCall): boolean {
    return isRead ? this.reads : this.writes;
  }

  /** `run` starts the real call, which ends with its argument, and returns what cancels it. */
  private call(isRead: boolean, run: (finish: (tell: () => void) => void) => () => void): () => void {
    const call: GateCall = {
      isRead,
      cancel: undefined,
      begin: () => {
        call.cancel = run((tell) => {
          this.calls.delete(call);
          tell();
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
