/** Names the changes that a process has made to its private view of the user's files, which end with its container. */
import { realpathSync } from "node:fs";
import { isWithin } from "../../../api/machinery/paths.js";
import type { LocalStart } from "./description.js";
import type { PrivateWrites } from "./private-writes.js";

const POLL_MS = 1000;
const MAX_NAMES = 5;

const ALLOW_WRITES =
  "set cwdAccess (--cwd-access) to write, which lets the commands of manifests change or delete anything in that folder";
export const MAKE_IT_OWN_COMMAND = "put the whole command into yours, and set args to false (--no-args)";

const formatFiles = (files: readonly string[]): string =>
  files.slice(0, MAX_NAMES).join(", ") + (files.length > MAX_NAMES ? ", …" : "");

/**
 * Reports the first changes at once. Call the returned function when the process has ended: it reports what has been
 * added since, such as the coverage that a program writes as it exits.
 */
export function reportDiscardedFiles({ container, settings }: LocalStart, writes: PrivateWrites): () => void {
  const project = realpathSync(settings.cwd);
  const isInProject = (file: string): boolean => isWithin(file, project) || isWithin(file, settings.cwd);
  const seen = new Set<string>();

  function report(files: readonly string[], remedy: string): void {
    if (files.length === 0) return;
    // The caches and logs of tools are in hidden folders, and must not crowd out the program's own output.
    const ordered = files.toSorted((a, b) => Number(a.includes("/.")) - Number(b.includes("/.")));
    const notice = `a command of pod ${container.pod} wrote to ${formatFiles(ordered)}. These changes are private, and end with its container. To keep them, ${remedy}`;
    settings.warn(notice);
    settings.onDiscard?.(notice);
  }

  function reportNewFiles(): void {
    const changes = writes.list().filter((change) => !seen.has(JSON.stringify(change)));
    const deleted = changes.filter(({ isDeletion }) => isDeletion).map(({ file }) => file);
    const written = changes.filter(({ isDeletion }) => !isDeletion).map(({ file }) => file);
    const inProject = written.filter(isInProject);
    const elsewhere = written.filter((file) => !isInProject(file));
    // A deletion gets no remedy, because following one would delete the user's files.
    if (deleted.length > 0)
      settings.warn(
        `a command of pod ${container.pod} deleted ${formatFiles(deleted)}, but only in its private view. Your files are unchanged`,
      );
    report(inProject, ALLOW_WRITES);
    report(elsewhere, `write to a volume, or ${MAKE_IT_OWN_COMMAND}`);
    for (const change of changes) seen.add(JSON.stringify(change));
  }

  const timer = setInterval(() => {
    reportNewFiles();
    if (seen.size > 0) clearInterval(timer);
  }, POLL_MS).unref();
  return () => {
    clearInterval(timer);
    reportNewFiles();
    writes.close();
  };
}
