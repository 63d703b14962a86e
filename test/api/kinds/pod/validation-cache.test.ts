import { describe, expect, it } from "vitest";
import { cacheBySpec } from "../../../../api/kinds/core/pod/spec-cache.js";
import type { Fixture } from "../../../support/fixture.js";

const podOf = (token: string, spec: object = {}, metadata: object = {}): Fixture => ({
  metadata: { name: "a", ...metadata },
  spec: {
    containers: [{ name: "a", image: "a", volumeMounts: [{ name: token, mountPath: "/t" }] }],
    volumes: [{ name: token, emptyDir: {} }],
    ...spec,
  },
});

/** How often the check runs for these pods. */
function runs(pods: readonly Fixture[], findings: readonly string[] = []): number {
  let count = 0;
  const check = cacheBySpec(() => {
    count++;
    return [...findings];
  });
  for (const pod of pods) expect(check(pod)).toEqual(findings);
  return count;
}

describe("the validation cache for similar pods", () => {
  it("validates once if only the token volume's random name differs", () => {
    expect(runs([podOf("kube-api-access-abcde"), podOf("kube-api-access-12345", {}, { name: "b" })])).toBe(1);
  });

  it.each<[what: string, pods: readonly Fixture[]]>([
    ["a field differs", [podOf("kube-api-access-abcde"), podOf("kube-api-access-abcde", { hostname: "a" })]],
    ["only one volume name has the generated form", [podOf("kube-api-access-abcde"), podOf("kube-api-access-")]],
    ["user-defined volume names differ", [podOf("a"), podOf("b")]],
    [
      "a mount refers to a missing volume",
      [
        podOf("kube-api-access-abcde"),
        podOf("kube-api-access-abcde", { volumes: [{ name: "kube-api-access-12345", emptyDir: {} }] }),
      ],
    ],
    ["there are annotations", [1, 2].map(() => podOf("a", {}, { annotations: { a: "b" } }))],
    ["there are ephemeral volumes", [1, 2].map(() => podOf("a", { volumes: [{ name: "a", ephemeral: {} }] }))],
    ["there are resource claims", [1, 2].map(() => podOf("a", { resourceClaims: [{ name: "a" }] }))],
  ])("validates each pod if %s", (_, pods) => {
    expect(runs(pods)).toBe(2);
  });

  it("validates a pod whose lists are null", () => {
    expect(runs([podOf("a", { containers: null, volumes: null })], ["wrong"])).toBe(1);
  });

  it("does not cache a failed validation", () => {
    expect(runs([podOf("a"), podOf("a")], ["wrong"])).toBe(2);
  });
});
