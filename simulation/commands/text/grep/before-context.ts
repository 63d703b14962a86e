import type { Process } from "../../../kernel/program.js";
import { Allocation, STRING_OVERHEAD } from "../../../lib/process/memory.js";

/** The most recent unprinted lines, which `grep -B` prints before a match. They count towards the process's memory. */
export class BeforeContext {
  readonly lines: string[] = [];
  private readonly memory: Allocation;

  constructor(
    process: Process,
    private readonly maxLines: number,
  ) {
    this.memory = new Allocation(process);
  }

  add(line: string): void {
    this.lines.push(line);
    this.memory.grow(line.length + STRING_OVERHEAD);
    if (this.lines.length > this.maxLines) {
      const oldest = this.lines.shift() as string;
      this.memory.grow(-(oldest.length + STRING_OVERHEAD));
    }
  }

  clear(): void {
    this.lines.length = 0;
    this.memory.free();
  }
}
