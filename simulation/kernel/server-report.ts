/** How a starting server reports its settings to `supervision/servers.ts`. */
import { posix } from "node:path";
import { tryCall } from "../errors.js";
import { runUnobserved } from "../files/observer.js";
import type { Process } from "./program.js";
import type { ServerReport } from "./supervision/servers.js";
import { warnOfIgnored } from "./unsimulated.js";

/** Whether a starting server has seen all of its settings, and no skipped step could have prepared its files. */
export function isConfigurationKnown({ trace }: Process, report: ServerReport): boolean {
  if (!trace) return true;
  const { servers } = trace.supervisor.options.knowledge;
  return !trace.supervisor.hasGap("program") && !servers.lacksInput && !servers.isIncomplete(report);
}

/** Logs what a starting server has ignored, and records its report if it is part of the container's command. */
export function reportServer(process: Process, report: ServerReport): Promise<void> {
  const { files, args, trace } = process;
  // A configuration file may be a symbolic link into a volume.
  const reads = report.reads?.flatMap((path) => [
    posix.resolve(files.folder, path),
    runUnobserved(files, () => tryCall(() => files.real(path))) ?? [],
  ]);
  trace?.supervisor.options.knowledge.servers.add(args[0], { ...report, reads: reads?.flat() ?? [] });
  return warnOfIgnored(process, report.ignored ?? []);
}
