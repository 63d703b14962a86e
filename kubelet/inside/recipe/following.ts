import { isDeepStrictEqual } from "node:util";
import type { VolumeFile } from "../../../containers/container.js";

/** Calls `ask`, and remembers the answer. */
export type DependencyReader = <T>(ask: () => T) => T;

/**
 * Updates the files of a volume when their sources change. `make` runs again only when one of its answers has changed.
 * Where it returns undefined, as when an object was deleted, the files stay as they are.
 */
export function following(
  make: (read: DependencyReader) => readonly VolumeFile[] | undefined,
  beginning: () => readonly VolumeFile[] | undefined,
): () => readonly VolumeFile[] {
  let files: readonly VolumeFile[] | undefined;
  let answers: { ask(): unknown; readonly answer: unknown }[] | undefined;
  return () => {
    if (files && answers?.every(({ ask, answer }) => ask() === answer)) return files;
    const asked: typeof answers = [];
    const made = make((ask) => {
      const answer = ask();
      asked.push({ ask, answer });
      return answer;
    });
    answers = asked;
    if (!made) files ??= beginning() ?? [];
    else if (!isDeepStrictEqual(made, files)) files = made;
    return files as readonly VolumeFile[];
  };
}
