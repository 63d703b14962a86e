import { expect, it } from "vitest";
import { validateSeccompProfile } from "../../kubelet/runtime-manager/seccomp.js";

const local = (localhostProfile: string) => ({ seccompProfile: { type: "Localhost", localhostProfile } });
const missing = (path: string): string =>
  `failed to create containerd container: cannot load seccomp profile "/var/lib/kubelet/seccomp/${path}": open /var/lib/kubelet/seccomp/${path}: no such file or directory`;

it.each<[string, object | undefined, object | undefined, string | undefined]>([
  ["accepts no profile", undefined, undefined, undefined],
  ["accepts RuntimeDefault", { seccompProfile: { type: "RuntimeDefault" } }, undefined, undefined],
  ["accepts a Localhost profile on the node", local("profiles/audit.json"), undefined, undefined],
  ["rejects a missing Localhost profile", local("profiles/none.json"), undefined, missing("profiles/none.json")],
  ["ignores the pod's profile if the container has one", local("none.json"), local("profiles/audit.json"), undefined],
  [
    "rejects a missing container profile despite a valid pod profile",
    local("profiles/audit.json"),
    local("none.json"),
    missing("none.json"),
  ],
  ["skips a privileged container", local("none.json"), { privileged: true }, undefined],
])("seccomp validation %s", (_what, ofPod, ofContainer, fault) => {
  const pod = { metadata: {}, spec: { containers: [], ...(ofPod ? { securityContext: ofPod } : {}) } };
  const container = { name: "c", ...(ofContainer ? { securityContext: ofContainer } : {}) };
  expect(
    validateSeccompProfile(pod, container, (path) => path === "/var/lib/kubelet/seccomp/profiles/audit.json"),
  ).toBe(fault);
});
