/** Decides whether a real node would also refuse a change to a file, whatever the real image contains. */
import type { ProcessFiles } from "../../files/files.js";
import type { RefusedChange } from "../../files/observer.js";
import type { ContainerKnowledge } from "./knowledge.js";

/** A `likely` refusal is overridden like an `unknown` one, but the user is warned. */
type Certainty = "certain" | "likely" | "unknown";

/** Whether a command's text contains the start of an absolute path, which therefore does not come from a variable. */
export function spellsOutPath(commandText: string, path: string): boolean {
  return commandText
    .replace(/["']/g, "")
    .split(/[\s<>;&|]+/)
    .map((word) => word.split(/[$`*?[{]/, 1)[0])
    .some((prefix) => /^\/./.test(prefix) && (path.startsWith(prefix) || prefix.startsWith(`${path}/`)));
}

/** `isPathGuessed` means that a script may have built the path from a value that differs in the real container. */
export function judgeRefusal(
  knowledge: ContainerKnowledge,
  files: ProcessFiles,
  change: RefusedChange,
  isPathGuessed: boolean,
): Certainty {
  const { reason, isInImage } = change;
  // The real image's WORKDIR may be a writable volume.
  if (isInImage && change.isRelative && knowledge.isUnknownImage) return "unknown";
  if (reason === "new-owner" || reason === "new-group" || reason === "not-owner")
    return judgeOwnership(knowledge, change, isPathGuessed);
  if (reason === "read-only-entry" && knowledge.mayHaveFile(files, change)) return "unknown";
  // Whether /proc and /sys are writable depends on the runtime.
  if (!isInImage) return change.mount ? "certain" : "likely";
  if (isPathGuessed) return "unknown";
  // In the real image, the missing part of the path may be a symbolic link into a volume.
  const mayBeLink = reason === "missing" && knowledge.hasWritableVolume && knowledge.mayHaveFile(files, change);
  return mayBeLink ? "likely" : "certain";
}

function judgeOwnership(knowledge: ContainerKnowledge, change: RefusedChange, isPathGuessed: boolean): Certainty {
  const isOwnerUnknown = isPathGuessed || knowledge.isSubstitute(change);
  // The image's user may be the new owner, and may have created the file. A volume's root belongs to root.
  if (knowledge.isUnknownUser) return change.path === change.mount?.path && !isOwnerUnknown ? "likely" : "unknown";
  if (change.reason === "new-owner") return "certain";
  // The image's account files add to the user's groups.
  if (change.reason === "new-group" && knowledge.isUnknownImage) return "unknown";
  if (isOwnerUnknown) return "unknown";
  // A skipped container may have changed the owner.
  return knowledge.isForeign(change) ? "likely" : "certain";
}
