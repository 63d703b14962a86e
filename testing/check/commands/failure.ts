/** Says why the command of `--prepare` or `--render` gives no verdict. Neither it nor its output is quoted. Pure. */
import { stripVTControlCharacters } from "node:util";
import { formatList } from "../../../diagnosis/findings/finding.js";
import { MAX_MINUTES, MAX_OUTPUT_MIB, type ShellEnd } from "./shell.js";

const MAX_LINES = 15;
const MAX_LENGTH = 2000;
/** A renderer that fails may print what it has rendered so far. */
const SECRET = /\bkind\\?["']?\s*:\s*\\?["']?Secret\b|\bstringData\b/;

export interface CommandFailure {
  readonly flag: string;
  readonly end: ShellEnd;
  readonly error: string;
  /** The folder in which it has run, and the one that was copied, as reports show them. */
  readonly folder: string;
  readonly top: string;
  /** Whether the copy lacks most of the files that Git ignores. */
  readonly isCommit: boolean;
  readonly withheld: readonly string[];
}

function describeEnd(end: ShellEnd): string {
  switch (end.type) {
    case "exit":
      return end.code === 0 ? "printed nothing" : `ended with exit code ${end.code}`;
    case "signal":
      return `was ended by ${end.signal}`;
    case "notStarted":
      return `could not be started (${end.message})`;
    case "timeout":
      return `was stopped after ${MAX_MINUTES} minutes`;
    case "overflow":
      return `printed more than ${MAX_OUTPUT_MIB} MiB`;
  }
}

function quoteError(error: string): string[] {
  const text = stripVTControlCharacters(error).replaceAll("\t", "  ").trim();
  if (SECRET.test(text)) return ["Its standard error is not shown, because it has a Secret"];
  const lines = text.slice(-MAX_LENGTH).split(/[\r\n]+/);
  return lines
    .filter((line) => line.trim())
    .slice(-MAX_LINES)
    .map((line) => `  ${line}`);
}

function advise({ end, top, isCommit, withheld }: CommandFailure): string {
  if (end.type === "timeout") return "Make sure that it waits for no input and no server, or give it less to do";
  if (end.type === "overflow") return "Render one cluster or one application at a time";
  if (end.type === "exit" && end.code === 0) return "Let it print the manifests to its standard output";
  if (withheld.length > 0)
    return `This revision asks for other packages than ${formatList(withheld)} has, so let the command install them first`;
  if (isCommit)
    return "This revision lacks most files that Git ignores, so let the command download or build what it needs";
  return `Try it there yourself. It has run without a cluster, in a copy of only ${top}`;
}

export function describeFailure(failure: CommandFailure): string {
  const { flag, end, error, folder } = failure;
  return [`the command of ${flag} ${describeEnd(end)} in ${folder}`, ...quoteError(error), advise(failure)].join("\n");
}
