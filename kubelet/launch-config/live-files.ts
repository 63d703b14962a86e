import { isDeepStrictEqual } from "node:util";
import type { VolumeFile } from "../../containers/contract/index.js";

/**
 * Calls `get` and returns its result. The result is also recorded, so that the volume's files are rebuilt when it
 * changes.
 */
export type DependencyReader = <T>(get: () => T) => T;

/**
 * Returns a getter for a volume's files, which calls `build` again only when a dependency has changed. If `build`
 * returns undefined, for example after an object was deleted, the previous files stay. If there are no previous files,
 * `initial` supplies them.
 */
export function liveFiles(
  build: (read: DependencyReader) => readonly VolumeFile[] | undefined,
  initial: () => readonly VolumeFile[] | undefined,
): () => readonly VolumeFile[] {
  let files: readonly VolumeFile[] | undefined;
  let dependencies: { get(): unknown; readonly value: unknown }[] | undefined;
  return () => {
    if (files && dependencies?.every(({ get, value }) => get() === value)) return files;

    const recorded: typeof dependencies = [];
    const built = build((get) => {
      const value = get();
      recorded.push({ get, value });
      return value;
    });
    dependencies = recorded;

    if (!built) files ??= initial() ?? [];
    else if (!isDeepStrictEqual(built, files)) files = built;
    return files as readonly VolumeFile[];
  };
}
