import { C_ESCAPE_SEQUENCES } from "../../../../api/machinery/escapes.js";
import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";
import type { Process, ProgramOutput } from "../../../kernel/program.js";
import { TextBuilder } from "../../../lib/io/builder.js";
import { BufferedOutput } from "../../../lib/io/bytes.js";
import { openOutputFile } from "../../../lib/io/streams.js";
import type { SedCommand } from "./script.js";

/** Writes sed's output. If the last input line has no newline, the newline is held back until more output follows. */
export class SedOutput {
  private readonly out: BufferedOutput;
  private hasPendingNewline = false;

  constructor(
    output: ProgramOutput,
    private readonly terminator: string,
  ) {
    this.out = new BufferedOutput(output);
  }

  async writeLine(text: string, lacksNewline: boolean): Promise<void> {
    await this.writeText(text);
    if (lacksNewline) this.hasPendingNewline = true;
    else await this.out.add(this.terminator);
  }

  async writeText(text: string): Promise<void> {
    if (this.hasPendingNewline) await this.out.add(this.terminator);
    this.hasPendingNewline = false;
    await this.out.add(text);
  }

  flush(): Promise<void> {
    return this.out.flush();
  }
}

/** Returns the file of a `w` command, or of the `w` flag of `s`. */
function outputPathOf({ action }: SedCommand): string | undefined {
  if (action.name === "w") return action.file;
  return action.name === "s" ? action.substitution.file : undefined;
}

/**
 * The files that a script writes with `w`. Each is truncated once at startup. `/dev/stdout` is excluded, so that it
 * stays in order with the normal output.
 */
export class SedFiles {
  private readonly files = new Map<string, { readonly output: SedOutput; close(): void }>();

  constructor(process: Process, commands: readonly SedCommand[]) {
    for (const path of commands.map(outputPathOf)) {
      if (path === undefined || path === "/dev/stdout" || this.files.has(path)) continue;
      const file = openOutputFile(process, path);
      this.files.set(path, { output: new SedOutput(file, "\n"), close: file.close });
    }
  }

  get(path: string): SedOutput | undefined {
    return this.files.get(path)?.output;
  }

  async close(): Promise<void> {
    for (const { output, close } of this.files.values()) {
      await output.flush();
      close();
    }
  }
}

/** `l`: makes all characters visible, in lines of 70 characters. */
export function* formatUnambiguous(text: string): Pausable<string> {
  const result = new TextBuilder();
  let width = 0;
  for (const char of text) {
    const visible =
      C_ESCAPE_SEQUENCES.get(char) ??
      (/[ -~]/.test(char) ? char : `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`);
    if (width + visible.length > 69) {
      result.add("\\\n");
      width = 0;
    }
    result.add(visible);
    width += visible.length;
    if (isYieldDue()) yield;
  }
  return `${result}$\n`;
}
