/** The checks of a process's capabilities, whose refusals are reported as attempts. */
import { type Capability, includesCapability } from "../files/capabilities.js";
import type { Process } from "./program.js";

export function reportMissingCapability(process: Process, capability: Capability, action: string): void {
  const lacks = { capability, user: process.files.user.uid };
  process.reportAttempt({ kind: "capability", target: action, error: "denied", lacks });
}

/** Returns whether the process has a capability that `action` needs, and reports the refusal if not. */
export function checkCapability(process: Process, name: Capability, action: string): boolean {
  const isAllowed = process.files.user.uid === 0 && includesCapability(process.machine.capabilities, name);
  if (!isAllowed) reportMissingCapability(process, name, action);
  return isAllowed;
}
