/** Estimates when and how a simple script ends, such as `sleep 5 && exit 3`. */
import {
  type CommandList,
  type Pipeline,
  parseScript,
  type ShellCommand,
} from "../../simulation/shell/syntax/index.js";

/** How a command or script ends. */
export interface ScriptOutcome {
  readonly exitCode: number;
  /** The running time, or Infinity if the command never exits. */
  readonly seconds: number;
  /** Part of the script could not be analysed, and is assumed to succeed immediately. */
  readonly unknown?: boolean;
  /** The command exits the script. */
  readonly exitsScript?: boolean;
  /** The command runs until SIGTERM, then exits successfully. */
  readonly isServer?: true;
}

export const SUCCESS_OUTCOME: ScriptOutcome = { exitCode: 0, seconds: 0 };
export const UNKNOWN_OUTCOME: ScriptOutcome = { exitCode: 0, seconds: 0, unknown: true };

/** Predicts one simple command. */
type CommandPredictor = (words: readonly string[]) => ScriptOutcome;

const ALWAYS_TRUE = /^(?:true|:|\[ 1 \]|\[ true \])$/;
/** Matches `break`, `exit`, `return` or `exec` as a whole shell word. */
const LOOP_EXIT = /(?<![^\s;&|(])(?:break|exit|return|exec)(?![^\s;&|)])/;

/** The words of a simple command. A word that needs expansion becomes "$". */
const wordsOf = (command: ShellCommand): string[] =>
  command.kind === "simple" ? command.words.map(({ plain }) => plain ?? "$") : [];

function commandOutcome(command: ShellCommand, predictCommand: CommandPredictor): ScriptOutcome {
  if (command.redirections.some(({ operator }) => operator.startsWith("<<"))) return UNKNOWN_OUTCOME;
  switch (command.kind) {
    case "simple":
      return predictCommand(wordsOf(command));
    case "group":
      return listOutcome(command.body, predictCommand);
    case "subshell":
      return { ...listOutcome(command.body, predictCommand), exitsScript: false };
    case "while": {
      const { isUntil, test, body } = command;
      const isEndless =
        !isUntil &&
        test.every(({ text }) => ALWAYS_TRUE.test(text.trim())) &&
        !body.some(({ text }) => LOOP_EXIT.test(text));
      return isEndless ? { exitCode: 0, seconds: Number.POSITIVE_INFINITY } : UNKNOWN_OUTCOME;
    }
    case "for": {
      const { words, body } = command;
      if (!words?.every(({ plain }) => plain !== undefined)) return UNKNOWN_OUTCOME;
      const iteration = listOutcome(body, predictCommand);
      if (words.length === 0) return SUCCESS_OUTCOME;
      const iterations = iteration.exitsScript ? 1 : words.length;
      return { ...iteration, seconds: iteration.seconds * iterations };
    }
    default:
      return UNKNOWN_OUTCOME;
  }
}

/** A pipeline takes as long as its slowest command, and has the exit code of the last one. */
function pipelineOutcome({ commands, isNegated }: Pipeline, predictCommand: CommandPredictor): ScriptOutcome {
  const outcomes = commands.map((command) => commandOutcome(command, predictCommand));
  const last = outcomes.at(-1) ?? SUCCESS_OUTCOME;
  const seconds = Math.max(0, ...outcomes.map((outcome) => outcome.seconds));
  if (isNegated) return { ...UNKNOWN_OUTCOME, seconds };
  return outcomes.length < 2
    ? last
    : { exitCode: last.exitCode, seconds, unknown: outcomes.some(({ unknown }) => unknown) };
}

/** Adds up the outcomes of a list's commands in order. */
class ListOutcomeBuilder {
  /** The outcome of the commands so far. Once `exitsScript` is set, no further command runs. */
  total = SUCCESS_OUTCOME;
  /** The time at which the last background command ends, in seconds from the start of the list. */
  private backgroundEndSeconds = 0;

  constructor(
    private readonly predictCommand: CommandPredictor,
    private stopsAtFailure: boolean,
  ) {}

  /** Adds pipelines that are joined by `&&` or `||`. */
  addChain({ first, rest, isBackground }: CommandList[number]): void {
    this.addPipeline(first, { isBackground, isLast: rest.length === 0 });
    for (const [i, { pipeline, isAnd }] of rest.entries()) {
      if (this.total.exitsScript) return;
      // Skip the right side of `&&` after a failure, and that of `||` after a success.
      const isSkipped = isAnd ? this.total.exitCode !== 0 : this.total.exitCode === 0;
      if (!isSkipped) this.addPipeline(pipeline, { isBackground, isLast: i === rest.length - 1 });
    }
  }

  private addPipeline(pipeline: Pipeline, { isBackground, isLast }: { isBackground?: boolean; isLast: boolean }): void {
    const { total, backgroundEndSeconds, predictCommand } = this;
    const [name, option = ""] = pipeline.commands.slice(0, 1).flatMap(wordsOf);
    const enablesErrexit = name === "set" && /^-[a-z]*e/.test(option);
    if (enablesErrexit) this.stopsAtFailure = true;

    const outcome =
      name === "wait"
        ? { ...SUCCESS_OUTCOME, seconds: Math.max(0, backgroundEndSeconds - total.seconds) }
        : pipelineOutcome(pipeline, predictCommand);
    const seconds = total.seconds + outcome.seconds;
    const unknown = total.unknown || outcome.unknown;
    if (isBackground) {
      this.backgroundEndSeconds = Math.max(backgroundEndSeconds, seconds);
      this.total = { ...total, unknown };
      return;
    }

    this.total = { ...outcome, seconds, unknown };
    // `set -e` applies only to the last pipeline of an `&&` or `||` chain.
    const hasFailed = this.stopsAtFailure && outcome.exitCode !== 0 && isLast;
    if (hasFailed || seconds === Number.POSITIVE_INFINITY) this.total = { ...this.total, exitsScript: true };
  }
}

function listOutcome(list: CommandList, predictCommand: CommandPredictor, hasErrexit = false): ScriptOutcome {
  const builder = new ListOutcomeBuilder(predictCommand, hasErrexit);
  for (const chain of list) {
    builder.addChain(chain);
    if (builder.total.exitsScript) break;
  }
  return builder.total;
}

/** Predicts a script's outcome. With `hasErrexit` (`sh -e`), the first failure ends the script. */
export function predictScript(
  text: string,
  isBash: boolean,
  predictCommand: CommandPredictor,
  hasErrexit: boolean,
): ScriptOutcome {
  const script = parseScript(text, isBash);
  return script ? listOutcome(script, predictCommand, hasErrexit) : UNKNOWN_OUTCOME;
}
