/** Finds what may keep this machine from creating namespaces. */
import { existsSync } from "node:fs";
import { readHead } from "../../host/files/read-head.js";
import { areUserNamespacesRestricted } from "./apparmor.js";

export type MachineRestriction = "disabled" | "podman" | "docker" | "apparmor";

export const ENABLE_NAMESPACES = "sudo sysctl user.max_user_namespaces=15000";

export function findRestriction(): MachineRestriction | undefined {
  if (readHead("/proc/sys/user/max_user_namespaces", 1) === "0") return "disabled";
  if (existsSync("/run/.containerenv")) return "podman";
  if (existsSync("/.dockerenv")) return "docker";
  return areUserNamespacesRestricted() ? "apparmor" : undefined;
}

const DENIAL = /not permitted|permission denied|read-only file system|must be superuser/i;

/** Returns false for a failure that the restriction cannot cause, such as a missing kernel module. */
export const explainsFailure = (restriction: MachineRestriction, cause: string): boolean =>
  restriction === "disabled" || DENIAL.test(cause);
