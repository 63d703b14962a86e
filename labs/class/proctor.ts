/**
 * Runs one learner's exam in a class. The clock and the result are in the learner's notes, because the learner can edit
 * the progress in the cluster. The clock runs from the first visit, and only while the class is served.
 */

import type { Cluster } from "../../cluster/index.js";
import { describeError } from "../../host/user-error.js";
import type { ExamClock } from "../../ui/protocol/class.js";
import type { Lab } from "../definition/format.js";
import { computeExamResult, timeLimitMs, toMinutes } from "../engine/exam.js";
import { gradeExam, lockCluster, RESUME_GRACE_MS } from "../engine/grading.js";
import { saveProgress, UNCHECKED } from "../engine/progress.js";
import type { LabSession } from "../engine/session.js";
import { phrasesFor } from "../text/phrases.js";
import { createUptimeMeter } from "./exam-clock.js";
import { hasNotBegun, type LearnerNotes, type Notebook, recordExam, recordVisit, type Sitting } from "./notes.js";

const TICK_MS = 250;
/** How often the clock is saved, and so the most time that a learner gains from a crash. */
const SAVE_MS = 5000;
const RETRY_MS = 5000;

export interface Proctor {
  /** Loads the session, with the time limit and the result from the notes. */
  loadSession(): Promise<LabSession>;
  clock(): ExamClock;
  /** Starts the clock, unless it has started already. */
  open(): Promise<void>;
  /** Ends the exam, and resolves when it is scored. The first result is final. */
  end(): Promise<void>;
  /** Like `end`, but leaves an exam alone that the learner has neither opened nor solved a task of with kubectl. */
  endIfBegun(): Promise<void>;
  /** Stops the clock. If the exam is being scored, that is repeated at the next start. */
  stop(): Promise<void>;
}

interface ProctorParts {
  readonly cluster: Cluster;
  readonly notebook: Notebook;
  /** Loads the session with the progress that the cluster stores. */
  loadSession(): Promise<LabSession>;
  /** Whether learners can reach their pages. */
  isServed(): boolean;
  /** Called with true when the exam ends, and with false when it has been scored. */
  onScoring(isScoring: boolean): void;
}

/** Returns the exam with the time that the teacher has added for this learner. */
export const withAddedTime = (lab: Lab, { addedMinutes = 0 }: LearnerNotes): Lab => ({
  ...lab,
  minutes: Number(lab.minutes) + addedMinutes,
});

/**
 * Completes notes that have no sitting: the exam is new, or only the cluster has its clock and score. The cluster does
 * not record how long a learner has worked, so an unfinished exam gets its whole time.
 */
function adoptExam(notes: LearnerNotes, { lab, progress }: LabSession): LearnerNotes {
  const usedMs = Math.max(progress.finished - progress.started, 0);
  // An exam that has ended without a stored score stays closed, and the proctor scores it.
  if (!progress.score && !notes.exam)
    return progress.finished > 0
      ? { ...notes, endedAt: progress.finished, sitting: { usedMs, isEnded: true } }
      : { ...notes, sitting: { usedMs: 0 } };
  const sitting = { usedMs, isEnded: true, score: progress.score ?? [] };
  return recordExam({ ...notes, sitting }, computeExamResult(lab, progress));
}

export async function startProctor({
  cluster,
  notebook,
  isServed,
  onScoring,
  ...parts
}: ProctorParts): Promise<Proctor> {
  const first = await parts.loadSession();
  const isResumed = notebook.current.hasOpenedPage || notebook.current.sitting !== undefined;
  if (!notebook.current.sitting) await notebook.save((notes) => adoptExam(notes, first));
  const sitting = (): Sitting => notebook.current.sitting as Sitting;
  const lab = (): Lab => withAddedTime(first.lab, notebook.current);
  const retryDeadline = isResumed ? performance.now() + RESUME_GRACE_MS : 0;
  const stopped = new AbortController();
  const readUptime = createUptimeMeter();
  let { usedMs } = sitting();
  let unlock: (() => Promise<unknown>) | undefined;
  let scoring: Promise<void> | undefined;
  let failure: { readonly message: string; readonly at: number } | undefined;

  const saveClock = (change?: Partial<Sitting>): Promise<void> =>
    notebook.change((notes) => ({ ...notes, sitting: { ...sitting(), usedMs, ...change } }));

  async function loadSession(): Promise<LabSession> {
    const session = await parts.loadSession();
    // JSON has null in place of the tasks that were not started.
    const score = sitting().score?.map((failed) => failed ?? undefined);
    const finished = score ? session.progress.started + Math.max(usedMs, 1) : 0;
    return { ...session, lab: lab(), progress: { ...session.progress, score, finished } };
  }

  async function score(): Promise<void> {
    // The cluster stays locked if scoring fails, until a later attempt succeeds.
    unlock ??= lockCluster(cluster, first.progress.language);
    onScoring(true);
    void notebook.change((notes, now) => ({ ...notes, endedAt: notes.endedAt ?? now }));
    await saveClock({ isEnded: true });
    const session = await loadSession();
    const score = await gradeExam(cluster, session, { signal: stopped.signal, retryDeadline });
    const result = computeExamResult(lab(), { ...session.progress, started: 0, finished: usedMs, score });
    await notebook.change((notes) => recordExam({ ...notes, sitting: { ...sitting(), score } }, result));
    await unlock();
    onScoring(false);
    // This copy is only for `mockube lab` on the learner's own machine.
    await loadSession()
      .then(({ api, progress }) => saveProgress(api, progress))
      .catch(() => {});
  }

  function end(): Promise<void> {
    if (sitting().score) return scoring ?? Promise.resolve();
    scoring ??= score().catch((error: unknown) => {
      scoring = undefined;
      failure = { message: describeError(error), at: performance.now() };
      throw error;
    });
    return scoring;
  }

  async function endIfBegun(): Promise<void> {
    const trial = hasNotBegun(notebook.current)
      ? await gradeExam(cluster, await loadSession(), { signal: stopped.signal, retryDeadline })
      : [];
    if (!hasNotBegun(notebook.current) || trial.some((failed) => failed?.length === 0)) await end();
  }

  if (sitting().score) {
    const { progress } = await loadSession();
    await notebook.change((notes) => recordExam(notes, computeExamResult(lab(), progress)));
  }

  function tick(): void {
    const elapsedMs = readUptime();
    const { isEnded, usedMs: savedMs } = sitting();
    const limitMs = timeLimitMs(lab());
    if (!isEnded && notebook.current.hasOpenedPage && isServed()) usedMs = Math.min(usedMs + elapsedMs, limitMs);
    if (usedMs - savedMs >= SAVE_MS) void saveClock();
    const hasJustFailed = failure !== undefined && performance.now() - failure.at < RETRY_MS;
    if ((isEnded || usedMs >= limitMs) && !hasJustFailed) end().catch(() => {});
  }
  const timer = setInterval(tick, TICK_MS);
  tick();

  function describeUnchecked(): string | undefined {
    const tasks = sitting().score?.flatMap((failed, i) => (failed?.includes(UNCHECKED) ? i + 1 : [])) ?? [];
    return tasks.length > 0 ? phrasesFor(first.progress).uncheckedTasks(tasks.join(", ")) : undefined;
  }

  function state(): ExamClock["state"] {
    if (sitting().score) return "over";
    if (sitting().isEnded) return "scoring";
    return notebook.current.hasOpenedPage ? "running" : "unopened";
  }

  return {
    loadSession,
    clock: () => ({
      state: state(),
      minutesLeft: toMinutes(timeLimitMs(lab()) - usedMs),
      addedMinutes: notebook.current.addedMinutes,
      problem: state() === "scoring" ? failure?.message : describeUnchecked(),
    }),
    open: () => notebook.change(recordVisit),
    end,
    endIfBegun,
    async stop() {
      clearInterval(timer);
      stopped.abort();
      await scoring?.catch(() => {});
      await saveClock();
    },
  };
}
