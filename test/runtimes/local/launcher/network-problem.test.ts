import { describe, expect, it } from "vitest";
import type { MachineRestriction } from "../../../../runtimes/common/restrictions.js";
import { describeNetworkProblem, type NamespaceProblem } from "../../../../runtimes/local/launcher/network-problem.js";

const DENIED = { kind: "namespaces", error: "unshare: unshare failed: Operation not permitted" } as const;
const AT_LIMIT = { kind: "namespaces", error: "unshare: unshare failed: No space left on device" } as const;
const NO_VETH = { kind: "link", error: "Error: Unknown device type." } as const;

describe("the remedy for a machine without the pod's network", () => {
  const describeFor = (problem: NamespaceProblem, restriction?: MachineRestriction, isGitHubRunner = false) =>
    describeNetworkProblem(problem, { restriction, isGitHubRunner }, true);

  it.each<[string, NamespaceProblem, MachineRestriction | undefined]>([
    ["need Linux. With network: host", { kind: "platform" }, undefined],
    ["Install iproute2.", { kind: "tools", names: ["ip"] }, "docker"],
    ["Install util-linux and iproute2.", { kind: "tools", names: ["nsenter", "unshare", "ip"] }, undefined],
    ["sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0", DENIED, "apparmor"],
    ["--security-opt seccomp=unconfined", DENIED, "docker"],
    ["--security-opt seccomp=unconfined", DENIED, "podman"],
    ["--security-opt seccomp=unconfined", { ...DENIED, error: "unshare failed: Function not implemented" }, "podman"],
    ["no seccomp filter", DENIED, undefined],
    ["turned off. Run: sudo sysctl user.max_user_namespaces", AT_LIMIT, "disabled"],
    ["A limit in /proc/sys/user", AT_LIMIT, "docker"],
    ["modprobe veth", NO_VETH, "apparmor"],
  ])("has %j for %j with the restriction %s", (remedy, problem, restriction) => {
    expect(describeFor(problem, restriction)).toContain(remedy);
  });

  it("names the action's input only where that changes the restriction", () => {
    expect(describeFor(DENIED, "apparmor", true)).toContain("user-namespaces: true");
    expect(describeFor(DENIED, "apparmor")).not.toContain("user-namespaces");
    expect(describeFor(DENIED, "docker", true)).not.toContain("user-namespaces");
  });

  it("does not offer the host's network to a mapping without a command", () => {
    const machine = { restriction: undefined, isGitHubRunner: false };
    expect(describeNetworkProblem(DENIED, machine, false)).not.toContain("network: host");
  });
});
