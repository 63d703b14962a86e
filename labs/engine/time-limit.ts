/** Ends a solo exam at its time limit. Its clock is the machine's, so it also runs while the lab is stopped. */
import type { Cluster } from "../../cluster/index.js";
import { saveExamScore } from "./course.js";
import { timeLimitMs } from "./exam.js";
import { gradeExam, lockCluster, RESUME_GRACE_MS } from "./grading.js";
import { watchProgress } from "./progress.js";
import type { LabSession } from "./session.js";

/** The time is polled, because a single timer would be late by as long as the machine has slept. */
const POLL_MS = 250;

interface TimeLimitOptions extends Pick<LabSession, "lab" | "progress"> {
  loadSession(): Promise<LabSession>;
  readonly signal: AbortSignal;
  /** Called when the exam has been scored at its limit, unless that had passed before it was resumed. */
  onTimeUp?(): void;
}

/** Watches the time until the signal is aborted. Returns a function that waits while the exam is being scored. */
export function enforceTimeLimit(
  cluster: Cluster,
  { lab, progress, loadSession, signal, onTimeUp }: TimeLimitOptions,
): () => Promise<void> {
  let scoring: Promise<void> | undefined;
  if (!lab.exam || progress.finished > 0) return async () => {};
  const finished = progress.started + timeLimitMs(lab);
  const isOverdue = Date.now() >= finished;
  const retryDeadline = isOverdue ? performance.now() + RESUME_GRACE_MS : 0;

  async function score(): Promise<void> {
    const unlock = lockCluster(cluster, progress.language);
    const grade = async () => gradeExam(cluster, await loadSession(), { signal, retryDeadline });
    const score = await grade().finally(() => signal.aborted || unlock());
    const save = async () => saveExamScore(await loadSession(), { finished, score });
    await save();
    // A command that began before the limit may still save the progress that it read then.
    watchProgress(cluster, ({ isExamOver }) => void (isExamOver || save().catch(() => {})));
    if (!isOverdue) onTimeUp?.();
  }

  function check(): void {
    if (Date.now() < finished) return;
    scoring ??= score().catch(() => {
      // The next poll tries again.
      scoring = undefined;
    });
  }

  const timer = setInterval(check, POLL_MS);
  signal.addEventListener("abort", () => clearInterval(timer));
  watchProgress(cluster, ({ isExamOver }) => isExamOver && clearInterval(timer));
  check();
  return async () => scoring;
}
