import { countMatchSteps, failAtPatternLimit } from "../limit.js";

/** A step of a compiled pattern. It returns the next step, true at the end of a match, or false to backtrack. */
export type BacktrackingStep = (search: BacktrackingSearch) => BacktrackingStep | boolean;

interface ChoicePoint {
  readonly step: BacktrackingStep;
  readonly position: number;
  readonly registers: readonly number[];
}

/** Limits the memory of the choice points to about 64 MB. Sizes are in words. */
const MAX_STACK_SIZE = 8_000_000;
const CHOICE_POINT_SIZE = 12;

/** The state of a match. Its stack is on the heap, so a long text cannot overflow JavaScript's. */
export class BacktrackingSearch {
  private readonly choicePoints: ChoicePoint[] = [];
  position = 0;
  /** The start and end of each group, or -1, followed by the variables of groups and loops. */
  registers: readonly number[] = [];

  constructor(
    readonly text: string,
    private readonly isUnicode: boolean,
  ) {}

  /** Returns whether the steps match at the current position. A lookaround calls this again from within a step. */
  run(first: BacktrackingStep): boolean {
    const { choicePoints } = this;
    const outerCount = choicePoints.length;
    let step: BacktrackingStep | boolean = first;
    while (step !== true) {
      countMatchSteps(1);
      if (step === false) {
        const choice = choicePoints.length > outerCount && choicePoints.pop();
        if (!choice) return false;
        this.position = choice.position;
        this.registers = choice.registers;
        step = choice.step;
      }
      step = step(this);
    }
    choicePoints.length = outerCount;
    return true;
  }

  /** Returns `preferred`, and remembers to try `fallback` from the same state if that fails. */
  branch(preferred: BacktrackingStep, fallback: BacktrackingStep): BacktrackingStep {
    const { choicePoints, position, registers } = this;
    if (choicePoints.length * (CHOICE_POINT_SIZE + registers.length) > MAX_STACK_SIZE) failAtPatternLimit();
    choicePoints.push({ step: fallback, position, registers });
    return preferred;
  }

  /** Replaces the registers with a copy to write to, because choice points refer to the old ones. */
  editRegisters(): number[] {
    const copy = this.registers.slice();
    countMatchSteps(copy.length);
    this.registers = copy;
    return copy;
  }

  /** Moves over one character, and returns its code. Returns NaN beyond the ends of the text. */
  read(isBackward: boolean): number {
    const { text, position } = this;
    const codePoint = this.isUnicode ? (text.codePointAt(isBackward ? position - 2 : position) ?? 0) : 0;
    const width = codePoint > 0xffff ? 2 : 1;
    this.position += isBackward ? -width : width;
    return width === 2 ? codePoint : text.charCodeAt(isBackward ? position - 1 : position);
  }
}
