/**
 * Decides what the end of a resumed real container means. On a node, it would have kept running. So an exit that the resume
 * may have caused, such as that of an app whose database is not back yet, must cost neither the pod nor its image's VOLUMEs.
 * All times are real, in milliseconds.
 */
import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";

/** How long a process without a readiness probe may take to serve, or to find that another does not. */
const SETTLING_MS = 10_000;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 5000;

export interface EndedRun {
  readonly exitCode: number;
  /** "other" is a fault, an annotation, an OOM kill, or a change of the pod. */
  readonly endedBy: "program" | "probe" | "other";
  /** Undefined if its process could not start. */
  readonly ranMs: number | undefined;
  /** Undefined without a readiness probe. */
  readonly hasPassedReadiness: boolean | undefined;
  readonly hasClients: boolean;
  /** Whether the attempt before could not start either. */
  readonly hasFailedToStart: boolean;
  /** Whether the status has counted a restart since the resume. */
  readonly isRestart: boolean;
  /** Whether another pod is still on its way back. */
  readonly isOtherReturning: boolean;
  /** How long before this run began everything else was back. Negative if that was later. */
  readonly undisturbedMs: number;
}

/**
 * - "repeat": the exit is not recorded, and the container is resumed again.
 * - "keepVolumes": the exit is recorded, but a restart gets the same VOLUMEs.
 * - "ordinary": the resume was over.
 */
type Verdict = "repeat" | "keepVolumes" | "ordinary";

export function judgeEndedRun(run: EndedRun): Verdict {
  const { exitCode, endedBy, ranMs } = run;
  if (endedBy === "other" || (endedBy === "program" && exitCode === SIGKILL_EXIT_CODE)) return "ordinary";
  // The second attempt comes after a pull, so it shows whether an image was missing.
  if (ranMs === undefined) return run.isRestart || run.hasFailedToStart ? "keepVolumes" : "repeat";

  const hasSettled = run.hasClients || (run.hasPassedReadiness ?? ranMs >= SETTLING_MS);
  if (hasSettled && !run.isOtherReturning) return "ordinary";
  const mayRepeat = endedBy === "program" && exitCode !== 0 && !run.isRestart;
  return mayRepeat && run.undisturbedMs < SETTLING_MS ? "repeat" : "keepVolumes";
}

export const retryDelayMs = (failures: number): number => Math.min(FIRST_RETRY_MS * 2 ** (failures - 1), MAX_RETRY_MS);
