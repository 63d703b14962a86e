/** Decides which capabilities a real container gets, and which of its added capabilities have no effect. Pure. */
import type { ContainerConfig } from "../../containers/contract/index.js";
import { computeCapabilities, listCapabilities } from "../../simulation/files/capabilities.js";

type Request = Pick<ContainerConfig, "isPrivileged" | "capabilities">;

/**
 * The kernel checks these capabilities only in the machine's own user namespace, in which no container runs. Source:
 * user_namespaces(7).
 */
const NEED_MACHINE = new Set([
  "AUDIT_CONTROL",
  "AUDIT_READ",
  "AUDIT_WRITE",
  "BLOCK_SUSPEND",
  "BPF",
  "IPC_LOCK",
  "LEASE",
  "LINUX_IMMUTABLE",
  "MAC_ADMIN",
  "MAC_OVERRIDE",
  "MKNOD",
  "PERFMON",
  "SYSLOG",
  "SYS_MODULE",
  "SYS_NICE",
  "SYS_PACCT",
  "SYS_RAWIO",
  "SYS_RESOURCE",
  "SYS_TIME",
  "SYS_TTY_CONFIG",
  "WAKE_ALARM",
]);

/** `privileged` adds no capabilities. As on a node, a privileged container ignores `capabilities.drop`. */
const listRequested = ({ isPrivileged, capabilities }: Request): string[] =>
  listCapabilities(computeCapabilities(false, isPrivileged ? { add: capabilities?.add } : capabilities));

/**
 * With SYS_ADMIN, a container could remove the mounts that protect /proc/sys. If mockube runs as the machine's root,
 * the container's root user owns the files in /proc/sys, and could then write to them.
 */
export function chooseCapabilities(request: Request, isMachineRoot: boolean): string[] {
  const withholdsSysAdmin = request.isPrivileged || isMachineRoot;
  return listRequested(request).filter((name) => name !== "SYS_ADMIN" || !withholdsSysAdmin);
}

/** Lists the capabilities that a container adds, but that have no effect. */
export function listIgnoredCapabilities(request: Request, isMachineRoot: boolean): string[] {
  const added = (request.capabilities?.add ?? []).map((name) => name.toUpperCase());
  const granted = chooseCapabilities(request, isMachineRoot);
  return listRequested(request)
    .filter((name) => added.includes(name) || added.includes("ALL"))
    .filter((name) => NEED_MACHINE.has(name) || !granted.includes(name));
}
