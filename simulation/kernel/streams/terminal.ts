/** A terminal between the raw bytes of a client and the standard streams of a container. */

import { countWork, STEPS_PER_ITEM } from "../../../api/machinery/work.js";
import type { ByteSink, Signal, WindowSize } from "../../../containers/contract/index.js";
import { type ByteSource, type Descriptor, noop, refCounted, type Terminal } from "./descriptor.js";

interface TerminalOptions {
  /** The client's keyboard input. */
  readonly input: ByteSource;
  /** Shows output to the client. */
  readonly output: ByteSink;
  readonly size: WindowSize;
  /** Sends a signal to a process group. */
  signal(group: number, name: Signal): void;
}

export interface OpenTerminal {
  /**
   * The terminal's descriptor for stdin, stdout and stderr. The caller must set `terminal.foreground` to the first
   * program's process group.
   */
  readonly descriptor: Descriptor & { readonly terminal: Terminal };
  resize(size: WindowSize): void;
  /** Called when the client disconnects. */
  hangUp(): void;
}

/** The size of the input buffer. When it is full, the client is blocked. */
const INPUT_CAPACITY = 65_536;
/** Input also stops while this many echoes wait for the client. */
const MAX_WAITING_ECHOES = 4096;
/** The signals of Ctrl-C, Ctrl-\ and Ctrl-Z, by byte. */
const SIGNALS_BY_KEY: Readonly<Record<number, Signal>> = { 3: "INT", 28: "QUIT", 26: "TSTP" };
const CTRL_D = 4;
const BACKSPACE = 8;
const TAB = 9;
const NEWLINE = 10;
const RETURN = 13;
const KILL_LINE = 21;
const KILL_WORD = 23;
const SPACE = 32;
const DELETE = 127;

/** Shows a control character as `^` and a letter, such as `^C` for byte 3. */
const caretNotation = (byte: number): string => `^${String.fromCharCode(byte + 64)}`;

/** Converts LF to CRLF, like the ONLCR flag. */
function toCrlf(bytes: Uint8Array): Uint8Array {
  let count = 0;
  for (const byte of bytes) if (byte === NEWLINE) count++;
  if (count === 0) return bytes;
  const result = new Uint8Array(bytes.length + count);
  let offset = 0;
  for (const byte of bytes) {
    if (byte === NEWLINE) result[offset++] = RETURN;
    result[offset++] = byte;
  }
  return result;
}

/**
 * Processes typed input. By default, it echoes and edits a line, delivers it at Enter, and turns control keys into
 * signals. In raw mode, it passes all bytes through.
 */
class LineDiscipline implements Terminal, ByteSource, ByteSink {
  columns: number;
  rows: number;
  /** The foreground process group, or 0 if there is none. */
  foreground = 0;
  readonly groups = new Set<number>();
  stop: (() => void) | undefined;
  echo = true;
  redraw: (() => void) | undefined;
  private isRaw = false;
  /** Input that is ready to be read. An undefined entry is an EOF typed with ^D. */
  private inputQueue: (Uint8Array | undefined)[] = [];
  /** The number of bytes in `inputQueue`. An EOF counts as one. */
  private queuedBytes = 0;
  /** The characters of the line being typed. */
  private line: string[] = [];
  /** The first bytes of an incomplete character. */
  private partialChar: number[] = [];
  private readonly pendingReads = new Set<(bytes: Uint8Array | undefined) => void>();
  private isReading = false;
  private isPumping = false;
  private waitingEchoes = 0;
  private hasEnded = false;
  private cancelRead = noop;

  constructor(private readonly options: TerminalOptions) {
    this.columns = options.size.columns;
    this.rows = options.size.rows;
    this.pump();
  }

  get raw(): boolean {
    return this.isRaw;
  }

  /**
   * Switches between raw and line mode, and processes any unread input again in the new mode. That input is not echoed,
   * because a program in raw mode echoes input itself.
   */
  set raw(raw: boolean) {
    if (raw === this.isRaw) return;
    const unreadInput = this.inputQueue;
    this.inputQueue = [];
    this.queuedBytes = 0;
    if (raw && this.line.length > 0) unreadInput.push(Buffer.from(this.line.splice(0).join("")));
    this.isRaw = raw;
    const { echo } = this;
    this.echo = false;
    for (const bytes of unreadInput) this.receive(bytes ?? Uint8Array.of(CTRL_D));
    this.echo = echo;
  }

  read(done: (bytes: Uint8Array | undefined) => void): () => void {
    if (this.inputQueue.length > 0) {
      const bytes = this.inputQueue.shift();
      this.queuedBytes -= bytes?.length ?? 1;
      this.pump();
      done(bytes);
    } else if (this.hasEnded) done(undefined);
    else this.pendingReads.add(done);
    return () => this.pendingReads.delete(done);
  }

  unread(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.inputQueue.unshift(bytes);
    this.queuedBytes += bytes.length;
  }

  write(bytes: Uint8Array, done: (isOpen: boolean) => void): () => void {
    return this.options.output.write(toCrlf(bytes), done);
  }

  resize({ columns, rows }: WindowSize): void {
    if (columns === this.columns && rows === this.rows) return;
    this.columns = columns;
    this.rows = rows;
    this.redraw?.();
    this.signal("WINCH");
  }

  close = (): void => {
    this.cancelRead();
    this.end();
  };

  signal(name: Signal): void {
    for (const group of [this.foreground, ...this.groups]) if (group !== 0) this.options.signal(group, name);
  }

  /**
   * Keeps reading the client's input even if no program is reading, so that keys such as ^C send their signals
   * immediately.
   */
  private pump(): void {
    if (this.isPumping) return;
    this.isPumping = true;
    while (
      !this.isReading &&
      !this.hasEnded &&
      this.queuedBytes < INPUT_CAPACITY &&
      this.waitingEchoes < MAX_WAITING_ECHOES
    ) {
      this.isReading = true;
      this.cancelRead = this.options.input.read((bytes) => {
        this.isReading = false;
        if (bytes) this.receive(bytes);
        else this.end();
        this.pump();
      });
    }
    this.isPumping = false;
  }

  private end(): void {
    this.hasEnded = true;
    for (const done of [...this.pendingReads]) done(undefined);
    this.pendingReads.clear();
  }

  private deliver(bytes: Uint8Array | undefined): void {
    const [pendingRead] = this.pendingReads;
    if (pendingRead) {
      this.pendingReads.delete(pendingRead);
      pendingRead(bytes);
    } else {
      this.inputQueue.push(bytes);
      this.queuedBytes += bytes?.length ?? 1;
    }
  }

  private receive(bytes: Uint8Array): void {
    if (this.isRaw) this.deliver(bytes);
    else for (const byte of bytes) this.handleTypedByte(byte);
  }

  private handleTypedByte(byte: number): void {
    countWork(STEPS_PER_ITEM);
    switch (byte) {
      case NEWLINE:
      case RETURN:
        this.echoText("\n");
        this.submitLine("\n");
        break;
      case CTRL_D:
        if (this.line.length > 0) this.submitLine("");
        else this.deliver(undefined);
        break;
      case DELETE:
      case BACKSPACE:
        this.erase(1);
        break;
      case KILL_LINE:
        this.erase(this.line.length);
        break;
      case KILL_WORD: {
        const end = this.line.findLastIndex((char) => /\S/.test(char));
        const start = this.line.findLastIndex((char, i) => i < end && /\s/.test(char)) + 1;
        this.erase(this.line.length - start);
        break;
      }
      default:
        if (byte in SIGNALS_BY_KEY) this.handleSignalKey(byte);
        else this.appendToLine(byte);
    }
  }

  /** Discards all unread input, and sends the key's signal. */
  private handleSignalKey(byte: number): void {
    this.line = [];
    this.inputQueue = [];
    this.queuedBytes = 0;
    this.echoText(caretNotation(byte));
    if (SIGNALS_BY_KEY[byte] === "TSTP" && this.stop) this.stop();
    else this.signal(SIGNALS_BY_KEY[byte]);
  }

  private appendToLine(byte: number): void {
    this.partialChar.push(byte);
    const text = Buffer.from(this.partialChar).toString();
    // Wait for the rest of a UTF-8 character, which has at most four bytes.
    if (byte >= 0x80 && text.includes("\ufffd") && this.partialChar.length < 4) return;
    this.partialChar = [];
    if (this.line.length >= INPUT_CAPACITY) return;
    this.line.push(text);
    this.echoText(byte < SPACE && byte !== TAB ? caretNotation(byte) : text);
  }

  private erase(count: number): void {
    const erased = this.line.splice(this.line.length - Math.min(count, this.line.length));
    this.echoText("\b \b".repeat(erased.length));
  }

  private submitLine(end: string): void {
    this.deliver(Buffer.from(this.line.join("") + end));
    this.line = [];
  }

  private echoText(text: string): void {
    if (!this.echo || text === "") return;
    this.waitingEchoes++;
    this.write(Buffer.from(text), () => {
      if (this.waitingEchoes-- === MAX_WAITING_ECHOES) this.pump();
    });
  }
}

export function createTerminal(options: TerminalOptions): OpenTerminal {
  const discipline = new LineDiscipline(options);
  return {
    descriptor: { source: discipline, sink: discipline, terminal: discipline, ...refCounted(discipline.close) },
    resize: (size) => discipline.resize(size),
    hangUp() {
      discipline.close();
      discipline.signal("HUP");
    },
  };
}
