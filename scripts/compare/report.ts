/** Runs the cases of a comparison, and prints their differences and a summary. */

export interface ComparedCase {
  readonly steps: readonly string[];
  readonly differences: readonly string[];
  /** The number of steps that mockube answered with "not simulated". */
  readonly refusals: number;
}

export interface ComparisonRun<Case> {
  readonly title: string;
  /** Seeds or file names. */
  readonly cases: readonly Case[];
  /** How many cases run at once. */
  readonly jobs?: number;
  readonly verbose?: boolean | undefined;
  /** `job` counts from 0, so that each job can have its own port. */
  compare(input: Case, job: number): Promise<ComparedCase>;
}

export const seedRange = (first: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

export const describeDifference = (what: string, simulated: unknown, real: unknown): string =>
  `${what}\n  mockube: ${JSON.stringify(simulated)}\n  real:    ${JSON.stringify(real)}`;

/** Sets the exit code to 1 if a case differs. */
export async function reportComparison<Case extends number | string>(run: ComparisonRun<Case>): Promise<void> {
  const totals = { passed: 0, steps: 0, refusals: 0, casesWithRefusals: 0 };
  const pending = run.cases.values();
  async function runJob(job: number): Promise<void> {
    for (const input of pending) {
      const { steps, differences, refusals } = await run.compare(input, job);
      const label = typeof input === "number" ? `seed ${input}` : input;
      if (run.verbose) console.log(steps.join("\n"));
      for (const difference of differences) console.log(`${label}: ${difference}`);
      if (differences.length === 0) totals.passed++;
      if (refusals > 0) totals.casesWithRefusals++;
      totals.steps += steps.length;
      totals.refusals += refusals;
    }
  }
  await Promise.all(Array.from({ length: run.jobs ?? 1 }, (_, job) => runJob(job)));
  console.log(
    `${run.title}: ${totals.passed} of ${run.cases.length} cases passed. ` +
      `${totals.refusals} of ${totals.steps} steps, in ${totals.casesWithRefusals} cases, were not simulated.`,
  );
  if (totals.passed < run.cases.length) process.exitCode = 1;
}
