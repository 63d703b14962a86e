/** The learners of a class. Pure. */
import { UserError } from "../../client/user-error.js";

export interface LearnerName {
  readonly name: string;
  /** The name in a form that is safe for file names and URLs. */
  readonly id: string;
}

const MAX_NAME_LENGTH = 60;

export const numberedNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `learner-${i + 1}`);

const slugify = (name: string): string =>
  name
    .normalize("NFC")
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, "-")
    .replace(/^-|-$/g, "");

/** Derives an ID for each name. Throws UserError if a name is invalid or two names have the same ID. */
export function assignLearnerIds(names: readonly string[]): readonly LearnerName[] {
  const namesById = new Map<string, string>();
  return names.map((name) => {
    const id = slugify(name);
    if (id === "") throw new UserError(`${JSON.stringify(name)} is not a valid name: it needs a letter or a digit`);
    if ([...name].length > MAX_NAME_LENGTH)
      throw new UserError(`${JSON.stringify(name)} is too long for a name: the limit is ${MAX_NAME_LENGTH} characters`);
    const other = namesById.get(id);
    if (other !== undefined)
      throw new UserError(
        `${JSON.stringify(other)} and ${JSON.stringify(name)} are too similar: each learner needs a distinct name`,
      );
    namesById.set(id, name);
    return { name, id };
  });
}
