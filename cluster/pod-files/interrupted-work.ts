/** Names what a copy or a stop interrupts: Jobs and init containers, whose commands run again. */
import { launcherSettings } from "../options/launcher-settings.js";
import type { PlaneWith } from "../plane/types.js";

const MAX_NAMES = 10;

export function formatNames(names: readonly string[], separator = ", "): string {
  const sorted = [...new Set(names)].sort();
  const more = sorted.length > MAX_NAMES ? ` and ${sorted.length - MAX_NAMES} more` : "";
  return sorted.slice(0, MAX_NAMES).join(separator) + more;
}

const accessOf = ({ config, components: { pods } }: PlaneWith<"config" | "components">) =>
  launcherSettings(config.options).omitsInterruptedWork ? undefined : pods?.kubelet.containerAccess;

/** `when` completes the sentence, as "in the fork" does. Returns one notice or none. */
export function describeInterruptedWork(
  plane: PlaneWith<"config" | "components">,
  when: string,
  isCopy = false,
): string[] {
  const names = accessOf(plane)?.listUnfinishedWork(isCopy) ?? [];
  return names.length > 0 ? [`unfinished work will run again from its beginning ${when}: ${formatNames(names)}`] : [];
}
