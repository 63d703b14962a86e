/**
 * Lets the command that started a class resume it. `--lab` and `--withhold` say how a class begins, so repeating them
 * does not undo what the teacher has done on the board since. Pure.
 */
import { type Lab, labReference } from "../definition/format.js";
import type { Roster } from "./roster.js";

const ALL_WITHHELD = { isExamWithheld: true, areSolutionsWithheld: true };

/** Returns the request to save, the withholding to start with, and a notice for each flag that has no effect. */
export function resumeRequest(
  { again, withhold }: { readonly again?: boolean; readonly withhold?: boolean },
  { lab, requested }: { readonly lab: Lab; readonly requested: Lab | undefined },
  roster: Roster | undefined,
) {
  const earlier = again ? undefined : roster?.request;
  const request = { lab: requested ? labReference(requested) : earlier?.lab, withhold: withhold || earlier?.withhold };
  const { isExamWithheld = false, areSolutionsWithheld = false } =
    withhold && !earlier?.withhold ? ALL_WITHHELD : (roster ?? {});

  const notices: string[] = [];
  if (requested && requested.folder !== lab.folder)
    notices.push(`the class has moved on from ${requested.name}, and resumes with ${lab.name}`);
  if (withhold && !(isExamWithheld && areSolutionsWithheld))
    notices.push("what you have released on the board stays released. To withhold it again, use the board");
  return { request, withholding: { isExamWithheld, areSolutionsWithheld }, notices };
}
