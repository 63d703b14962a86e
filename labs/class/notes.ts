/** What the board shows of a learner. Pure, apart from the file that keeps it. */
import { readFile } from "node:fs/promises";
import { createLimiter } from "../../client/limiter.js";
import { writeFileAtomic } from "../../cluster/state/atomic-write.js";
import type { LearnerRow } from "../../ui/class/state.js";

export interface LearnerNotes extends Pick<LearnerRow, "step" | "missing" | "vain" | "hasCome"> {
  /** When the step began last. */
  readonly begun: number;
  /** The time of the last progress, in milliseconds since the epoch. */
  readonly since: number;
}

const nothing = (now: number): LearnerNotes => ({ step: 0, begun: 0, vain: 0, hasCome: false, since: now });

/** The learner has opened the page. */
export const recordVisit = (notes: LearnerNotes, now: number): LearnerNotes =>
  notes.hasCome ? notes : { ...notes, hasCome: true, since: now };

/** The next step has begun, or the same step again. */
export const recordStep = (
  notes: LearnerNotes,
  { step, begun }: Pick<LearnerNotes, "step" | "begun">,
  now: number,
): LearnerNotes =>
  step === notes.step && begun === notes.begun ? notes : { step, begun, vain: 0, hasCome: notes.hasCome, since: now };

/** Fewer missing things than at the last check count as progress, too. */
export function recordCheck(notes: LearnerNotes, missing: readonly string[], now: number): LearnerNotes {
  const isForward = missing.length === 0 || missing.length < (notes.missing?.length ?? 0);
  return { ...notes, missing, ...(isForward ? { vain: 0, since: now } : { vain: notes.vain + 1 }) };
}

interface Notebook {
  readonly now: LearnerNotes;
  change(change: (notes: LearnerNotes, now: number) => LearnerNotes): void;
  /** Resolves when all notes are in the file. */
  close(): Promise<void>;
}

/** Time in which the class did not run does not count as a learner's delay. */
export async function openNotebook(file: string): Promise<Notebook> {
  const inTurn = createLimiter();
  const kept = await readFile(file, "utf8")
    .then((text) => JSON.parse(text) as LearnerNotes)
    .catch(() => undefined);
  let notes: LearnerNotes = kept ? { ...kept, since: Date.now() } : nothing(Date.now());
  let last = Promise.resolve();
  return {
    get now() {
      return notes;
    },
    change(change) {
      const next = change(notes, Date.now());
      if (next === notes) return;
      notes = next;
      // the board works without the file
      last = inTurn(() => writeFileAtomic(file, JSON.stringify(next))).catch(() => {});
    },
    close: () => last,
  };
}
