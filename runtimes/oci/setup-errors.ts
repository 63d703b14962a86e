/** Explains why a machine cannot run real images, and what to change. */
import { UserError } from "../../host/user-error.js";
import { APPARMOR_REMEDY } from "../common/apparmor.js";
import {
  ENABLE_NAMESPACES,
  explainsFailure,
  findRestriction,
  type MachineRestriction,
} from "../common/restrictions.js";
import type { ImageTools } from "./host.js";

const NAMESPACE_REMEDY =
  "Run mockube where no seccomp filter, security module or limit in /proc/sys/user prevents that";

/**
 * What each step of the start needs, and the remedy if the step fails. If a restriction of the machine explains the
 * failure, that restriction's remedy is given instead.
 */
const STEPS = {
  podmanUnshare: {
    problem: "real images need `podman unshare`, which failed",
    remedy:
      "Check that `podman unshare true` works. After a change of /etc/subuid or /etc/subgid, run `podman system migrate`",
  },
  store: {
    problem: "real images need Podman's store, which cannot be opened",
    remedy:
      "Check that `podman images` works. In a container, put its folder, such as /var/lib/containers, on a volume",
  },
  userNamespace: { problem: "real images need permission to create user namespaces", remedy: NAMESPACE_REMEDY },
  sandbox: { problem: "real images need permission to create a pod's namespaces and mounts", remedy: NAMESPACE_REMEDY },
  sharedProcesses: { problem: "real images need permission to change a pod's root", remedy: NAMESPACE_REMEDY },
  network: {
    problem: "real images need a network for pods, which cannot be set up",
    remedy: "It needs a writable /proc/sys, and a kernel with policy routing and veth: try `sudo modprobe veth`",
  },
  nftables: {
    problem: "real images need nftables, which refused the rules for pods",
    remedy: "The kernel must support them: try `sudo modprobe -a nf_tables nft_reject_ipv4`",
  },
  container: {
    problem: "real images need to start containers, and a trial container failed",
    remedy:
      "runc or crun must be able to call pivot_root, and to mount /proc and /sys, so no part of those may be masked. `--log-level debug` shows its command",
  },
} as const;

type SetupStep = keyof typeof STEPS;

type ImageToolName = Exclude<keyof ImageTools, "isCrun" | "runcFlags">;
type ToolPaths = Partial<Pick<ImageTools, ImageToolName>>;

/** The tools that do the work of each step. */
const TOOLS_OF_STEP: Readonly<Record<SetupStep, readonly ImageToolName[]>> = {
  podmanUnshare: ["podman"],
  store: ["podman"],
  userNamespace: ["unshare", "nsenter"],
  sandbox: ["unshare", "nsenter", "mount"],
  sharedProcesses: ["pivot_root"],
  network: ["ip"],
  nftables: ["nft"],
  container: ["runc", "perl"],
};

/**
 * Names the program that has failed by its path, because a machine can have several programs of one name. Most programs
 * begin an error message with their name.
 */
function nameFailedProgram(step: SetupStep, cause: string, tools: ToolPaths): string {
  const [, author = ""] = /^(?:\S*\/)?(\w+)(?::| run failed| ended with)/.exec(cause) ?? [];
  const named = Object.values(tools).filter((file) => typeof file === "string" && file.endsWith(`/${author}`));
  const suspects = named.length > 0 ? named : TOOLS_OF_STEP[step].flatMap((name) => tools[name] ?? []);
  return suspects.length > 0 ? `. The program that failed is ${suspects.join(" or ")}` : "";
}

const REMEDIES = {
  docker:
    "mockube runs in a container. Use mockube's docker/compose.real-images.yml, or run yours as root, with --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined. Both weaken Docker's isolation, so run only images that you trust",
  podman:
    "mockube runs in a Podman container. Run that as root, with --cap-add SYS_ADMIN --security-opt unmask=ALL, and without --network host",
  apparmor: `AppArmor restricts this, and ${APPARMOR_REMEDY}`,
  disabled: `User namespaces are turned off. Run: ${ENABLE_NAMESPACES}`,
} as const;

const remedyFor = (cause: string, restriction: MachineRestriction | undefined): string | undefined =>
  restriction && explainsFailure(restriction, cause) ? REMEDIES[restriction] : undefined;

export function describeSetupFailure(
  step: SetupStep,
  cause: string,
  restriction: MachineRestriction | undefined,
  tools: ToolPaths = {},
): string {
  const { problem, remedy } = STEPS[step];
  // Keep only the first line, because nft goes on to quote each rule.
  const [firstLine] = cause.trim().split("\n");
  const program = nameFailedProgram(step, firstLine, tools);
  return `${problem}: ${firstLine.replace(/\.$/, "")}${program}. ${remedyFor(cause, restriction) ?? remedy}`;
}

/** Adds the remedy to a failure of `work`. */
export const requireStep = <T>(step: SetupStep, work: Promise<T>, tools: ToolPaths): Promise<T> =>
  work.catch(({ message }: Error) => {
    throw new UserError(describeSetupFailure(step, message, findRestriction(), tools));
  });

/**
 * Adds the remedy for the machine's restriction to an error, because the error's own remedy does not help on such a
 * machine.
 */
export function addRestrictionRemedy({ message }: Error): UserError {
  const remedy = remedyFor(message, findRestriction());
  return new UserError(remedy ? `${message}. ${remedy}` : message);
}
