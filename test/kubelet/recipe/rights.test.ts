import { describe, expect, it } from "vitest";
import { rightsOf } from "../../../kubelet/inside/recipe/rights.js";

const profile = (type: string) => ({ seccompProfile: { type } });

describe("what the programs of a container may do", () => {
  it.each<[string, object | undefined, object | undefined, object]>([
    ["nothing is set: no seccomp profile filters system calls", undefined, undefined, {}],
    ["the pod has a profile", undefined, profile("RuntimeDefault"), { isFiltered: true }],
    ["the container's own profile counts first", profile("Unconfined"), profile("RuntimeDefault"), {}],
    ["a profile in a file", profile("Localhost"), profile("Unconfined"), { isFiltered: true }],
    [
      "a privileged container is never filtered",
      { privileged: true, ...profile("RuntimeDefault") },
      undefined,
      { isPrivileged: true },
    ],
    ["capabilities", { capabilities: { add: ["NET_ADMIN"] } }, undefined, { capabilities: { add: ["NET_ADMIN"] } }],
    [
      "restrictions",
      { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false },
      undefined,
      { isRootReadOnly: true, isBound: true },
    ],
  ])("%s", (_, securityContext, whole, expected) => {
    expect(rightsOf({ name: "c", ...(securityContext ? { securityContext } : {}) }, whole)).toEqual(expected);
  });
});
