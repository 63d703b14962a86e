/** Guards against slowdowns without timing anything. `scripts/count-work.mjs` has the scenarios. */
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { ROOT, read } from "../repository/files.js";
import { buildOnce } from "../support/build.js";

type Counts = Record<string, Record<"writes" | "calls", number>>;

const RECORD_FILE = "test/cost/recorded.json";
const MAX_RISE = 0.03;
/** A recorded value that is far too high would hide a later slowdown. */
const MAX_FALL = 0.1;
const HOW_TO_RECORD = `If that is intended, record new values, and say why in the commit: npm run build && node scripts/count-work.mjs > ${RECORD_FILE}`;

const recorded: Counts = JSON.parse(read(RECORD_FILE));
let counted: Counts;

beforeAll(async () => {
  const args = [path.join(ROOT, "scripts/count-work.mjs"), path.join(buildOnce(), "dist")];
  counted = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
});

it("has recorded values for every scenario", () => {
  expect(Object.keys(recorded), HOW_TO_RECORD).toEqual(Object.keys(counted));
});

describe.each(Object.keys(recorded))("%s", (scenario) => {
  it.each(["writes", "calls"] as const)("needs about as many %s as recorded", (unit) => {
    const [expected, actual] = [recorded[scenario][unit], counted[scenario][unit]];
    const message = `${scenario} needs ${actual} ${unit}, but ${expected} are recorded. ${HOW_TO_RECORD}`;
    expect(actual, message).toBeLessThanOrEqual(expected * (1 + MAX_RISE));
    expect(actual, message).toBeGreaterThanOrEqual(expected * (1 - MAX_FALL));
  });
});
