/** Says why a machine cannot give a local program the pod's network, and what to change. Pure. */
import { APPARMOR_REMEDY } from "../../common/apparmor.js";
import { ENABLE_NAMESPACES, explainsFailure, type MachineRestriction } from "../../common/restrictions.js";

export type NamespaceProblem =
  | { readonly kind: "platform" }
  | { readonly kind: "tools"; readonly names: readonly string[] }
  /** `error` is the output of the tool that has failed. */
  | { readonly kind: "namespaces" | "link"; readonly error: string };

export interface MachineFacts {
  readonly restriction: MachineRestriction | undefined;
  readonly isGitHubRunner: boolean;
}

const CONTAINER_OPTIONS = "--security-opt seccomp=unconfined --security-opt apparmor=unconfined";
const IN_CONTAINER = `mockube runs in a container. Start that with ${CONTAINER_OPTIONS}, which weakens its isolation`;

const REMEDIES: Readonly<Record<MachineRestriction, string>> = {
  disabled: `User namespaces are turned off. Run: ${ENABLE_NAMESPACES}`,
  docker: IN_CONTAINER,
  podman: IN_CONTAINER,
  apparmor: `AppArmor restricts user namespaces, and ${APPARMOR_REMEDY}`,
};

const USE_HOST_NETWORK =
  "With network: host (--network host), the program runs without the pod's network. Its localhost is then this machine, it cannot reach Services, and forks cannot run it";
const SERVER_NEEDS_POD_NETWORK = "A mapping without a command has no other network";

/** Source: unshare(2), which fails with ENOSPC at a limit in /proc/sys/user. */
const LIMIT_REACHED = /^unshare: .*No space left on device/;
/** Podman's seccomp profiles answer a call that they do not allow with ENOSYS. */
const FILTERED_CALL = /Function not implemented/;

export function describeCause(problem: NamespaceProblem): string {
  if (problem.kind === "platform") return "namespaces need Linux";
  if (problem.kind === "tools") return `${problem.names.join(", ")} is missing, or is only BusyBox's`;
  if (problem.kind === "link") return `a pod's link cannot be created (${problem.error})`;
  return `it does not allow you to create namespaces (${problem.error})`;
}

function findRemedy(problem: NamespaceProblem, { restriction, isGitHubRunner }: MachineFacts): string | undefined {
  if (problem.kind === "platform") return undefined;
  if (problem.kind === "tools") {
    const packages = new Set(problem.names.map((name) => (name === "ip" ? "iproute2" : "util-linux")));
    return `Install ${[...packages].join(" and ")}`;
  }
  if (restriction && explainsFailure(restriction, problem.error)) {
    const canUseAction = restriction === "apparmor" && isGitHubRunner;
    return REMEDIES[restriction] + (canUseAction ? ". mockube's action does that with user-namespaces: true" : "");
  }
  if ((restriction === "podman" || restriction === "docker") && FILTERED_CALL.test(problem.error)) return IN_CONTAINER;
  if (LIMIT_REACHED.test(problem.error))
    return `A limit in /proc/sys/user has been reached. If it is that of user namespaces, run: ${ENABLE_NAMESPACES}`;
  return problem.kind === "link"
    ? "The kernel must support veth: try `sudo modprobe veth`"
    : "Run mockube where no seccomp filter or security module prevents that";
}

export function describeNetworkProblem(problem: NamespaceProblem, machine: MachineFacts, hasCommand: boolean): string {
  const alternative = hasCommand ? USE_HOST_NETWORK : SERVER_NEEDS_POD_NETWORK;
  return [describeCause(problem), findRemedy(problem, machine), alternative].filter(Boolean).join(". ");
}
