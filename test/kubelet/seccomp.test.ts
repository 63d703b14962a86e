import { expect, it } from "vitest";
import { validateSeccompProfile } from "../../kubelet/runtime-manager/seccomp.js";

const local = (localhostProfile: string) => ({ seccompProfile: { type: "Localhost", localhostProfile } });
const missing = (path: string): string =>
  `failed to create containerd container: cannot load seccomp profile "/var/lib/kubelet/seccomp/${path}": open /var/lib/kubelet/seccomp/${path}: no such file or directory`;

it.each<[string, object | undefined, object | undefined, string | undefined]>([
  ["no profile", undefined, undefined, undefined],
  ["the runtime's own", { seccompProfile: { type: "RuntimeDefault" } }, undefined, undefined],
  ["one that the node has", local("profiles/audit.json"), undefined, undefined],
  ["one that the node lacks", local("profiles/none.json"), undefined, missing("profiles/none.json")],
  ["the container's comes first", local("none.json"), local("profiles/audit.json"), undefined],
  [
    "the container's comes first, also where it is missing",
    local("profiles/audit.json"),
    local("none.json"),
    missing("none.json"),
  ],
  ["a privileged container has none", local("none.json"), { privileged: true }, undefined],
])("seccomp profile: %s", (_what, ofPod, ofContainer, fault) => {
  const pod = { metadata: {}, spec: { containers: [], ...(ofPod ? { securityContext: ofPod } : {}) } };
  const container = { name: "c", ...(ofContainer ? { securityContext: ofContainer } : {}) };
  expect(
    validateSeccompProfile(pod, container, (path) => path === "/var/lib/kubelet/seccomp/profiles/audit.json"),
  ).toBe(fault);
});
