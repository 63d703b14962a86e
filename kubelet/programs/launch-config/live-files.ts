import { isDeepStrictEqual } from "node:util";
import type { VolumeFile } from "../../../containers/container.js";

/** Calls `ask`, and remembers the answer. */
export type DependencyReader = <T>(get: () => T) => T;

/**
 * Updates the files of a volume when their sources change. `make` runs again only when one of its answers has changed.
 * Where it returns undefined, as when an object was deleted, the files stay as they are.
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
