/** Numbers of signals on Linux. */
export const SIGNALS = {
  HUP: 1,
  INT: 2,
  QUIT: 3,
  ILL: 4,
  TRAP: 5,
  ABRT: 6,
  BUS: 7,
  FPE: 8,
  KILL: 9,
  USR1: 10,
  SEGV: 11,
  USR2: 12,
  PIPE: 13,
  ALRM: 14,
  TERM: 15,
  CHLD: 17,
  CONT: 18,
  STOP: 19,
  TSTP: 20,
  TTIN: 21,
  TTOU: 22,
  URG: 23,
  WINCH: 28,
} as const;

export type Signal = keyof typeof SIGNALS;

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

/** Parses a signal name or number, such as `TERM`, `SIGTERM` or `15`. */
export function parseSignal(text: string): Signal | undefined {
  const name = text.toUpperCase().replace(/^SIG/, "");
  if (Object.hasOwn(SIGNALS, name)) return name as Signal;
  return (Object.keys(SIGNALS) as Signal[]).find((signal) => String(SIGNALS[signal]) === text);
}
