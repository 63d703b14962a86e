import { describe, expect, it } from "vitest";
import { onceForAlike } from "../../../../api/kinds/core/pod/alike.js";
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
  const check = onceForAlike(() => {
    count++;
    return [...findings];
  });
  for (const pod of pods) expect(check(pod)).toEqual(findings);
  return count;
}

describe("checks of pods that are alike", () => {
  it("run once if only the random name of the token's volume differs", () => {
    expect(runs([podOf("kube-api-access-abcde"), podOf("kube-api-access-12345", {}, { name: "b" })])).toBe(1);
  });

  it.each<[what: string, pods: readonly Fixture[]]>([
    ["a field differs", [podOf("kube-api-access-abcde"), podOf("kube-api-access-abcde", { hostname: "a" })]],
    ["only one of them names its volume like that", [podOf("kube-api-access-abcde"), podOf("kube-api-access-")]],
    ["the user has named the volume", [podOf("a"), podOf("b")]],
    [
      "a mount names no volume",
      [
        podOf("kube-api-access-abcde"),
        podOf("kube-api-access-abcde", { volumes: [{ name: "kube-api-access-12345", emptyDir: {} }] }),
      ],
    ],
    ["there are annotations", [1, 2].map(() => podOf("a", {}, { annotations: { a: "b" } }))],
    ["claims are named after the pod", [1, 2].map(() => podOf("a", { volumes: [{ name: "a", ephemeral: {} }] }))],
    ["devices are claimed", [1, 2].map(() => podOf("a", { resourceClaims: [{ name: "a" }] }))],
  ])("run for each if %s", (_, pods) => {
    expect(runs(pods)).toBe(2);
  });

  it("run for a pod whose lists are null", () => {
    expect(runs([podOf("a", { containers: null, volumes: null })], ["wrong"])).toBe(1);
  });

  it("run for each in which something is found", () => {
    expect(runs([podOf("a"), podOf("a")], ["wrong"])).toBe(2);
  });
});
