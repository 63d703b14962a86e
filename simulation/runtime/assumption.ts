/** Decides whether the success of a container's command rests on a result that mockube does not know. Pure. */
import { posix } from "node:path";
import type { Assumption } from "../../containers/contract/index.js";
import { describeRequest, type Gap, type Supervisor } from "../kernel/supervision/supervisor.js";

const SHELLS = ["sh", "ash", "bash", "dash"];

/** How a command has ended. */
interface CommandEnd {
  readonly args: readonly string[];
  /** The last gap that was reported. */
  readonly gap: Gap | undefined;
  /** False if the command has exited with 0 by itself. */
  readonly isAbandoned: boolean;
  readonly supervisor: Pick<
    Supervisor,
    "answeredPort" | "testedProgram" | "irrelevantProgram" | "dependsOnResponse" | "refusedRequest"
  >;
}

/** Whether the missing part is the command itself, so that no script has needed a result. */
function isWholeCommand({ name, isMainProcess }: Gap, [program = "", ...args]: readonly string[]): boolean {
  const script = args.find((arg) => !arg.startsWith("-"));
  return isMainProcess === true || (SHELLS.includes(posix.basename(program)) && name === script);
}

function describeGap({ kind, name }: Gap): string {
  if (kind === "program") return `it needs the result of ${name}, which is not simulated`;
  if (kind === "content") return `it needs ${name}, which only the real container may have`;
  return name.startsWith("/") ? `it reads ${name}, whose real content is unknown` : `${name} has an unknown result`;
}

const isRequest = ({ name }: Gap): boolean => name.startsWith(describeRequest(""));

/** Explains a failure for which no missing program or file is an excuse. */
function findFailure({ supervisor }: CommandEnd, answer: string | undefined): Assumption | undefined {
  const { irrelevantProgram, dependsOnResponse } = supervisor;
  if (irrelevantProgram !== undefined) {
    const reason = `its script fails whatever ${irrelevantProgram} does, which is not simulated`;
    return { kind: "failed", reason, isAboutServer: false };
  }
  if (!answer || !dependsOnResponse) return undefined;
  return { kind: "rejected", reason: `${answer}, and its script did not succeed with that`, isAboutServer: true };
}

function findNeededResult(end: CommandEnd, answer: string | undefined): Assumption | undefined {
  const { args, gap: lastGap, isAbandoned, supervisor } = end;
  const { answeredPort, testedProgram } = supervisor;
  const tested: Gap | undefined = testedProgram === undefined ? undefined : { kind: "program", name: testedProgram };
  const gap =
    isAbandoned && lastGap && !isWholeCommand(lastGap, args) ? lastGap : (tested ?? supervisor.refusedRequest);
  if (!gap) return answer ? { kind: "accepted", reason: answer, isAboutServer: true } : undefined;
  const isAnswer = answer !== undefined && gap.name === describeRequest(answeredPort ?? "");
  return {
    kind: "unknown",
    reason: isAnswer ? answer : describeGap(gap),
    isAboutServer: isRequest(gap),
    ...(gap.server && { server: gap.server }),
  };
}

function findSkipped({ gap, isAbandoned }: CommandEnd): Assumption | undefined {
  if (!gap)
    return isAbandoned ? { kind: "skipped", reason: "its command is not simulated", isAboutServer: false } : undefined;
  let reason = describeGap(gap);
  if (gap.kind === "program") reason = `${gap.name} did not run, because it is not simulated`;
  else if (gap.kind === "content" && !isAbandoned)
    reason = `it went on without ${gap.name}, which the real container may have`;
  return { kind: "skipped", reason, isAboutServer: isRequest(gap) };
}

/** Lists the most telling assumption first. The list is empty if the result is known. */
export function findAssumptions(end: CommandEnd): Assumption[] {
  const { answeredPort } = end.supervisor;
  const answer = answeredPort === undefined ? undefined : `a placeholder answered its request to port ${answeredPort}`;
  const failure = end.isAbandoned ? findFailure(end, answer) : undefined;
  return [failure, findNeededResult(end, answer), findSkipped(end)].filter((found) => found !== undefined);
}
