/**
 * Knows whether a process *spins*, which means that it repeats work that cannot end or pause by itself. A container that
 * only spins need not prove at length that it is endless (work.ts). Anything in doubt does not spin.
 */
import type { Descriptor } from "../streams/descriptor.js";

const ENDLESS_INPUT = /^(?:if=)?\/dev\/(?:zero|u?random)$/;
const READS_TO_THE_END = /^(?:cat|md5sum|sha\d+sum)$/;

/** Whether a command is one of the usual ways to burn CPU, such as `yes` or `dd if=/dev/zero of=/dev/null`. */
function isEndlessCommand(args: readonly string[]): boolean {
  const name = args[0]?.slice(args[0].lastIndexOf("/") + 1);
  if (name === "yes") return true;
  if (name !== "dd") return args.length === 2 && ENDLESS_INPUT.test(args[1]) && READS_TO_THE_END.test(name);
  const operands = args.slice(1).filter((operand) => operand !== "of=/dev/null" && !operand.startsWith("bs="));
  return operands.length === 1 && ENDLESS_INPUT.test(operands[0]);
}

export class SpinDetector {
  private runsEndlessCommand = false;
  /** The container's `stretch` at the start of the loop's current round. */
  private roundStartedIn: number | undefined;
  /** The `stretch` in which the loop has done a whole round. A loop that waits in each round never has one. */
  private spinsIn: number | undefined;

  constructor(
    private readonly container: { readonly stretch: number },
    private readonly descriptors: ReadonlyMap<number, Descriptor>,
  ) {}

  get isSpinning(): boolean {
    return this.spinsIn === this.container.stretch || (this.runsEndlessCommand && this.hasUnlimitedOutput);
  }

  /** A writer to a pipe or a file ends when the reader has had enough, or the volume is full. */
  private get hasUnlimitedOutput(): boolean {
    return this.descriptors.get(1)?.isUnlimited === true && this.descriptors.get(2)?.isUnlimited === true;
  }

  onProgramStart(args: readonly string[]): void {
    this.runsEndlessCommand = isEndlessCommand(args);
  }

  /** The commands of a loop's round are part of the loop. */
  inheritFrom(parent: SpinDetector): void {
    this.spinsIn = parent.spinsIn;
  }

  /** Reports the start of a round of a loop that has no way out. */
  onRound(): void {
    const { stretch } = this.container;
    if (this.roundStartedIn === stretch && this.hasUnlimitedOutput) this.spinsIn = stretch;
    this.roundStartedIn = stretch;
  }

  /** Reports that the process does something else after all, because of an error or a signal. */
  reset(): void {
    this.roundStartedIn = undefined;
    this.spinsIn = undefined;
  }
}
