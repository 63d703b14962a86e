import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { compareWithCoreDns } from "../../../scripts/bench/compare/coredns.js";
import { namesOf } from "../../../scripts/bench/compare/names.js";

describe("the comparison with CoreDNS", () => {
  it("generates the same queries from the same seed, for all Service types", () => {
    const names = namesOf(seededRandom(1), 200);
    expect(namesOf(seededRandom(1), 200)).toEqual(names);
    const specs = names.services.map(
      ({ body }) => (body as { readonly spec: { readonly type?: string; readonly clusterIP?: string } }).spec,
    );
    expect(new Set(specs.map(({ type, clusterIP }) => type ?? clusterIP ?? "address"))).toEqual(
      new Set(["ExternalName", "None", "address"]),
    );
    expect(names.slices.length).toBeGreaterThan(5);
    expect(new Set(names.questions.map(({ type }) => type)).size).toBe(10);
  });

  it.each([
    ["a missing binary", "/nowhere/coredns", "/nowhere/coredns is not there, or no program"],
    ["a binary that is not CoreDNS", process.execPath, /does not answer with "pods insecure"$/],
  ])("fails with a clear error for %s", async (_name, program, message) => {
    await expect(compareWithCoreDns({ program, questions: 1, seed: 1 })).rejects.toThrow(message);
  });
});
