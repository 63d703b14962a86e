/**
 * Migrates the learners that were saved without `isNameExact`. Such a name may come from only some of its columns or
 * from the wrong column, and from another Latin code page that was read as Windows-1252. Pure.
 */
import { UserError } from "../../host/user-error.js";
import type { NameCells } from "./list/index.js";
import { type KnownLearner, numberOf, slugify, slugOf } from "./names.js";

/** Central European, Turkish and Baltic. */
const MISREAD_CODE_PAGES = ["windows-1250", "windows-1254", "windows-1257"];

/** Returns the slug of a saved name, and those that it has if its bytes were in another code page. */
function possibleSlugs(learner: KnownLearner): string[] {
  const name = (learner.name ?? learner.id).replaceAll("’", "'");
  const bytes = Buffer.from(name, "latin1");
  const codePages = bytes.toString("latin1") === name ? MISREAD_CODE_PAGES : [];
  return [name, ...codePages.map((codePage) => new TextDecoder(codePage).decode(bytes))].map(slugify);
}

/** Returns what may have been read as a row's name: any one cell, or any selection of the name's parts. */
function possibleReadings({ parts, row }: NameCells): string[] {
  const selections = [""];
  for (const part of parts) selections.push(...selections.map((start) => `${start} ${part}`));
  return [...row, ...selections].map(slugify).filter(Boolean);
}

/**
 * Returns `known`, the most recent last, with the names that the list gives its learners. A learner with a student
 * number needs no migration. Throws UserError if a learner could be several of the list's entries.
 */
export function migrateNames(
  known: readonly KnownLearner[],
  names: readonly string[],
  cells: readonly NameCells[] = names.map((name) => ({ parts: [name], row: [] })),
): KnownLearner[] {
  const entries = names.map((name, i) => ({ name, slug: slugify(name), readings: possibleReadings(cells[i]) }));
  // A student can have two learners, because the reading changed with the list. The more recent has the link in use.
  const taken = new Set<string>();
  function migrate(learner: KnownLearner): KnownLearner {
    const isListed = entries.some(({ slug }) => slug === slugOf(learner));
    if (isListed || learner.isNameExact || numberOf(learner) !== undefined) return learner;
    const slugs = possibleSlugs(learner);
    const fitting = entries.filter(({ slug, readings }) => !taken.has(slug) && slugs.some((s) => readings.includes(s)));
    if (new Set(fitting.map(({ slug }) => slug)).size > 1)
      throw new UserError(
        `this class already has a ${JSON.stringify(learner.name ?? learner.id)}, who could be ${fitting.map(({ name }) => name).join(" or ")}: start it once with a list that has only that one of them, and then add the other`,
      );
    return fitting.length > 0 ? { ...learner, name: fitting[0].name, listed: undefined } : learner;
  }
  return known
    .toReversed()
    .map((learner) => {
      const migrated = migrate(learner);
      taken.add(slugOf(migrated));
      return migrated;
    })
    .toReversed();
}
