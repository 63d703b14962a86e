/** Chooses the lab that the course page highlights. Pure. */
import type { ListedLab } from "../protocol/course.js";

type SuggestibleLab = Pick<ListedLab, "status" | "isCurrent" | "lastUsed" | "steps" | "stepsDone">;

/** A finished lab stays finished while it is repeated. */
export const isUnderWay = ({ stepsDone, steps }: SuggestibleLab): boolean =>
  stepsDone !== undefined && stepsDone < steps;

/** Prefers the lab that the learner was last in, unless they have come to its end. */
export function suggestLab<T extends SuggestibleLab>(labs: readonly T[]): T | undefined {
  const [lastUsed] = labs.filter((lab) => lab.lastUsed).toSorted((a, b) => Number(b.lastUsed) - Number(a.lastUsed));
  const last = labs.find(({ isCurrent }) => isCurrent) ?? lastUsed;
  if (last && (last.status !== "finished" || isUnderWay(last))) return last;
  return labs.find(({ status }) => status !== "finished");
}
