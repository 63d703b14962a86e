import type { Sequence } from "./generate.js";
import type { Failure } from "./runner.js";

type Run = (sequence: Sequence) => Promise<Failure | undefined>;

/**
 * After this time the shortest sequence so far is reported, so that the test fails with a report and not with a
 * timeout.
 */
const BUDGET_MS = 240_000;

/** Removes the items that `stillFails` does not need: half of them at first, one by one in the end. */
async function withoutNeedless<T>(
  items: readonly T[],
  stillFails: (items: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let kept = items;
  for (let size = kept.length >> 1; size >= 1; size >>= 1)
    for (let at = 0; at < kept.length;) {
      const rest = kept.toSpliced(at, size);
      if (await stillFails(rest)) kept = rest;
      else at += size;
    }
  return kept;
}

/** Shortens a failing sequence to one that violates the same invariant. */
export async function shrink(sequence: Sequence, failure: Failure, run: Run): Promise<Sequence> {
  const deadline = performance.now() + BUDGET_MS;
  const stillFails = async (steps: readonly string[]): Promise<boolean> =>
    performance.now() < deadline &&
    (await run({ ...sequence, steps }))?.violation.invariant === failure.violation.invariant;
  let steps = await withoutNeedless(sequence.steps.slice(0, failure.step + 1), stillFails);
  for (const [index, step] of steps.entries()) {
    const replaced = (actions: readonly string[]): string[] => steps.with(index, actions.join("; "));
    steps = replaced(
      await withoutNeedless(step.split("; "), async (actions) => actions.length > 0 && stillFails(replaced(actions))),
    );
  }
  return { ...sequence, steps: await withoutNeedless(steps, stillFails) };
}

/** The message of a failed test. Its steps can be pasted into sequences.system.test.ts. */
export async function report(sequence: Sequence, failure: Failure, run: Run): Promise<string> {
  const { settings, steps } = await shrink(sequence, failure, run);
  return [
    `step ${failure.step} (${sequence.steps[failure.step]}): ${failure.violation.message}`,
    `replay: MOCKUBE_SEED=${settings.seed} npx vitest run test/random/random.test.ts`,
    `settings: ${JSON.stringify(settings)}`,
    `shortened steps: ${JSON.stringify(steps, undefined, 2)}`,
  ].join("\n");
}
