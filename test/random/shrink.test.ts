import { describe, expect, it } from "vitest";
import { generate, type Sequence } from "./generate.js";
import { report, shrink } from "./shrink.js";
import { Violation } from "./violation.js";

const settings = { seed: 7, environment: "kind", pace: "instant" } as const;
const steps = [
  "cordon node-0",
  "write 1 a; snapshot; rest",
  "fork",
  "advance 3",
  "scale 0 1; restart 0; rest",
  "restore 0",
];

/** Fails at a restart: with lost files after a write, otherwise with another violation. */
async function run({ steps }: Sequence) {
  const step = steps.findIndex((actions) => actions.includes("restart"));
  if (step < 0) return undefined;
  const hasWritten = steps.slice(0, step).some((actions) => actions.includes("write"));
  return { step, violation: new Violation(hasWritten ? "files stay" : "something else", "detail") };
}
const failure = { step: 4, violation: new Violation("files stay", "detail") };

describe("a failing sequence", () => {
  it("is shortened to the steps and actions that violate the same invariant", async () => {
    expect((await shrink({ settings, steps }, failure, run)).steps).toEqual(["write 1 a", "restart 0"]);
  });
  it("is reported with its seed, the violation and the shortened steps", async () => {
    const text = await report({ settings, steps }, failure, run);
    for (const part of ["MOCKUBE_SEED=7", "files stay: detail", '"write 1 a",\n  "restart 0"'])
      expect(text).toContain(part);
  });
  it("can be generated again from its seed", () => {
    expect(generate(7, 40)).toEqual(generate(7, 40));
    expect(generate(7, 40).steps).not.toEqual(generate(8, 40).steps);
  });
});
