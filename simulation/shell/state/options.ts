export type ShellOption =
  | "allexport"
  | "errexit"
  | "ignoreeof"
  | "monitor"
  | "noclobber"
  | "noexec"
  | "noglob"
  | "notify"
  | "nounset"
  | "pipefail"
  | "verbose"
  | "vi"
  | "xtrace";

export const OPTIONS_BY_LETTER: Readonly<Record<string, ShellOption>> = {
  a: "allexport",
  b: "notify",
  C: "noclobber",
  e: "errexit",
  f: "noglob",
  I: "ignoreeof",
  m: "monitor",
  n: "noexec",
  u: "nounset",
  v: "verbose",
  x: "xtrace",
};
