import type { Signal } from "../../containers/contract/index.js";

/** The messages of strsignal for fatal signals. */
const SIGNAL_MESSAGES: Partial<Readonly<Record<Signal, string>>> = {
  HUP: "Hangup",
  QUIT: "Quit",
  ILL: "Illegal instruction",
  TRAP: "Trace/breakpoint trap",
  ABRT: "Aborted",
  BUS: "Bus error",
  FPE: "Floating point exception",
  KILL: "Killed",
  USR1: "User defined signal 1",
  SEGV: "Segmentation fault",
  USR2: "User defined signal 2",
  ALRM: "Alarm clock",
  TERM: "Terminated",
};
/** Returns the message for a fatal signal, or undefined if shells do not report the signal. */
export const describeSignal = (signal: Signal): string | undefined => SIGNAL_MESSAGES[signal];

/** Whether the signal's default action terminates the process. */
export const isFatalSignal = (signal: Signal): boolean =>
  signal in SIGNAL_MESSAGES || signal === "INT" || signal === "PIPE";

/** Whether Linux has a signal of this name or number that `SIGNALS` lacks. */
export const isUnsimulatedSignal = (text: string): boolean =>
  /^(?:SIG)?(?:STKFLT|XCPU|XFSZ|VTALRM|PROF|IO|PWR|SYS|RTM(?:IN|AX).*)$|^(?:16|2[4-79]|[3-5]\d|6[0-4])$/i.test(text);
