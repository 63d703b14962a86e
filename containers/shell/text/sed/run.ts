import { OutOfMemory, SystemError } from "../../../errors.js";
import type { Process } from "../../../program.js";
import { STRING_OVERHEAD, textSize, VariableMemory } from "../../memory.js";
import { CommandError } from "../../options.js";
import { openInput } from "../../streams.js";
import { eachLine, MAX_VALUE_LENGTH, toBinaryString } from "../bytes.js";
import type { Regex } from "../regex.js";
import type { LineSource } from "./lines.js";
import { formatUnambiguous, type SedFiles, type SedOutput } from "./output.js";
import { replace } from "./replace.js";
import type { FileAction, SedAddress, SedCommand, Substitution, TextAction } from "./script.js";

function joinLines(left: string, right: string): string {
  if (left.length + right.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
  return `${left}\n${right}`;
}

/** Commands that only change the pattern space and the hold space. */
const SPACE_COMMANDS: Readonly<
  Record<"g" | "G" | "h" | "H" | "x" | "z", (pattern: string, hold: string) => readonly [pattern: string, hold: string]>
> = {
  g: (_, hold) => [hold, hold],
  G: (pattern, hold) => [joinLines(pattern, hold), hold],
  h: (pattern) => [pattern, pattern],
  H: (pattern, hold) => [pattern, joinLines(hold, pattern)],
  x: (pattern, hold) => [hold, pattern],
  z: (_, hold) => ["", hold],
};

/** One run of a script over some lines. */
export class Sed {
  private pattern = "";
  private hold = "";
  /** The combined length of the pattern and hold spaces before the last command. */
  private length = 0;
  private readonly memory: VariableMemory;
  /** Output for the end of the cycle, from `a` and `r`. */
  private appendQueue: (TextAction | FileAction)[] = [];
  private lastRegex: Regex | undefined;
  /**
   * The address ranges that have started but not ended. Each maps a command's index to the range's last line number, or
   * to undefined if that is not known in advance.
   */
  private readonly ranges = new Map<number, number | undefined>();

  constructor(
    private readonly process: Process,
    /** The parsed script. `isSilent` is set by `-n`. */
    private readonly script: { readonly commands: readonly SedCommand[]; readonly isSilent: boolean },
    private readonly source: LineSource,
    private readonly files: SedFiles,
    private readonly output: SedOutput,
  ) {
    this.memory = new VariableMemory(process, () => textSize(this.pattern) + textSize(this.hold));
    // The range `0,/regex/` is active from the start, so it can end on the first line.
    for (const { from, index, to } of script.commands)
      if (from?.kind === "line" && from.line === 0 && to?.kind === "regex") this.ranges.set(index, undefined);
  }

  private recordMemoryGrowth(): void {
    const length = this.pattern.length + this.hold.length;
    if (length > this.length) this.memory.recordWrite(STRING_OVERHEAD + length - this.length);
    this.length = length;
  }

  /** Runs the script on each input line. Returns the exit code of `q` or `Q`, or undefined if the input ended first. */
  async run(): Promise<number | undefined> {
    let reusesPatternSpace = false;
    let code: number | undefined;
    while (code === undefined) {
      if (!reusesPatternSpace) {
        const line = await this.source.next();
        if (line === undefined) break;
        this.pattern = line;
      }
      const outcome = await this.cycle();
      if ((outcome === "over" || (typeof outcome === "object" && outcome.prints)) && !this.script.isSilent)
        await this.print(this.pattern);
      await this.printQueue();
      reusesPatternSpace = outcome === "again";
      if (typeof outcome === "object") code = outcome.code;
      // Flush before waiting for more input, so that the next command in a pipeline gets its lines without delay.
      if (this.source.needsInput) await this.output.flush();
    }
    await this.output.flush();
    return code;
  }

  /**
   * Runs the script on the pattern space. Returns "over" at the script's end, "deleted" if automatic printing is
   * skipped, "again" to restart without reading a line (`D`), or the exit code of `q` or `Q`.
   */
  private async cycle(): Promise<"over" | "deleted" | "again" | { readonly code: number; readonly prints: boolean }> {
    const { source } = this;
    const { commands } = this.script;
    let hasReplaced = false;
    for (let index = 0; index < commands.length; index++) {
      this.recordMemoryGrowth();
      const command = commands[index];
      const { action } = command;
      const isAddressed = command.from ? await this.appliesToLine(command) : true;
      const shouldRun = command.isInverse ? !isAddressed : isAddressed;
      if (!shouldRun) {
        if (action.name === "{") index = action.to;
        continue;
      }
      switch (action.name) {
        case "b":
        case "t":
        case "T":
          // `b` always jumps, `t` only after a substitution, and `T` only without one.
          if (action.name === "b" || (action.name === "t" ? hasReplaced : !hasReplaced)) index = action.to - 1;
          if (action.name !== "b") hasReplaced = false;
          await this.process.turn();
          break;
        case "=":
          await this.output.text(`${source.lineNumber}\n`);
          break;
        case "F":
          await this.output.text(`${toBinaryString(source.path)}\n`);
          break;
        case "a":
        case "r":
          this.appendQueue.push(action);
          break;
        case "i":
          await this.output.text(action.text);
          break;
        case "c":
          // For a range, the text is printed only at its last line.
          if (command.isInverse || !this.ranges.has(command.index)) await this.output.text(action.text);
          return "deleted";
        case "d":
          return "deleted";
        case "D": {
          const end = this.pattern.indexOf("\n");
          if (end < 0) return "deleted";
          this.pattern = this.pattern.slice(end + 1);
          return "again";
        }
        case "l":
          await this.output.text(formatUnambiguous(this.pattern));
          break;
        case "n": {
          if (await source.isLast()) return "over";
          if (!this.script.isSilent) await this.print(this.pattern);
          await this.printQueue();
          this.pattern = (await source.next()) ?? "";
          break;
        }
        case "N": {
          if (await source.isLast()) return "over";
          await this.printQueue();
          this.pattern = joinLines(this.pattern, (await source.next()) ?? "");
          break;
        }
        case "p":
          await this.print(this.pattern);
          break;
        case "P":
          if (this.pattern.includes("\n")) await this.output.text(`${this.pattern.split("\n", 1)[0]}\n`);
          else await this.print(this.pattern);
          break;
        case "q":
        case "Q":
          return { code: action.code, prints: action.name === "q" };
        case "w":
          await this.writeTo(action.file);
          break;
        case "y":
          this.pattern = this.pattern.replace(/[\s\S]/g, (char) => action.map.get(char) ?? char);
          break;
        case "s":
          hasReplaced = (await this.substitute(action.substitution)) || hasReplaced;
          break;
        case "{":
        case "}":
          break;
        default:
          [this.pattern, this.hold] = SPACE_COMMANDS[action.name](this.pattern, this.hold);
      }
    }
    return "over";
  }

  private async substitute(substitution: Substitution): Promise<boolean> {
    const result = replace(this.pattern, this.resolveRegex(substitution.regex), substitution)?.text;
    if (result === undefined) return false;
    if (result.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
    this.pattern = result;
    if (substitution.prints) await this.print(result);
    if (substitution.file !== undefined) await this.writeTo(substitution.file);
    return true;
  }

  private resolveRegex(regex: Regex | undefined): Regex {
    const resolved = regex ?? this.lastRegex;
    if (!resolved) throw new CommandError("no previous regexp");
    this.lastRegex = resolved;
    return resolved;
  }

  private async matchesAddress(address: SedAddress): Promise<boolean> {
    const { lineNumber } = this.source;
    if (address.kind === "line") return lineNumber === address.line;
    if (address.kind === "last") return this.source.isLast();
    if (address.kind === "regex") return this.resolveRegex(address.regex).test(this.pattern);
    if (address.kind === "step")
      return address.step > 0
        ? lineNumber >= address.first && (lineNumber - address.first) % address.step === 0
        : lineNumber === address.first;
    return false;
  }

  /** Whether a command's address selects the current line. Also starts and ends the command's range. */
  private async appliesToLine({ from, to, index }: SedCommand): Promise<boolean> {
    if (!from || !to) return !from || this.matchesAddress(from);
    const { lineNumber } = this.source;
    if (this.ranges.has(index)) {
      const end = this.ranges.get(index);
      if (end !== undefined ? lineNumber >= end : await this.matchesAddress(to)) this.ranges.delete(index);
      return end === undefined || lineNumber <= end;
    }
    if (!(await this.matchesAddress(from))) return false;
    let end: number | undefined;
    if (to.kind === "line") end = to.line;
    if (to.kind === "more") end = lineNumber + to.lines;
    if (to.kind === "multiple") end = to.of > 0 ? Math.ceil(lineNumber / to.of) * to.of : lineNumber;
    const continuesAfterThisLine =
      end !== undefined ? end > lineNumber : to.kind !== "last" || !(await this.source.isLast());
    if (continuesAfterThisLine) this.ranges.set(index, end);
    return true;
  }

  private print(text: string): Promise<void> {
    return this.output.line(text, this.source.lacksNewline);
  }

  private writeTo(path: string): Promise<void> {
    return (this.files.get(path) ?? this.output).line(this.pattern, this.source.lacksNewline);
  }

  private async printQueue(): Promise<void> {
    for (const action of this.appendQueue.splice(0)) {
      if ("text" in action) await this.output.text(action.text);
      else
        try {
          for await (const line of eachLine(this.process, openInput(this.process, action.file)))
            await this.output.text(`${line}\n`);
        } catch (error) {
          // a missing file counts as empty
          if (!(error instanceof SystemError)) throw error;
        }
    }
  }
}
