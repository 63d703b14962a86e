import { describe, expect, it } from "vitest";
import { readRecording } from "../../../scripts/compare/recording.js";
import { generateCase } from "../../../scripts/nginx-compare/cases.js";
import { compareOutcomes, type RecordedCase } from "../../../scripts/nginx-compare/outcome.js";
import { runSimulated } from "../../../scripts/nginx-compare/simulated.js";

describe.each([
  ["nginx", 16],
  ["httpd", 30],
])("the simulated %s", (program, maxRefusals) => {
  it("gives the recorded results of the real program, or says what it ignores", async () => {
    const file = new URL(`../../../scripts/nginx-compare/${program}.jsonl`, import.meta.url);
    let refusals = 0;
    for (const { image, seed, results } of readRecording<RecordedCase>(file)) {
      const webCase = generateCase(image, seed);
      const compared = compareOutcomes(webCase, await runSimulated(image, webCase), results);
      expect(compared.differences, `seed ${seed}`).toEqual([]);
      refusals += compared.refusals;
    }
    expect(refusals).toBeLessThanOrEqual(maxRefusals);
  });
});
