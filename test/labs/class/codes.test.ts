import { describe, expect, it } from "vitest";
import { createCodeLimiter } from "../../../labs/class/code-limiter.js";
import { deriveJoinCodes, normalizeCode } from "../../../labs/class/codes.js";

describe("a learner's login code", () => {
  const tokens = Array.from({ length: 200 }, (_, i) => `learner.${i}`);
  it("is short, unique and deterministic", () => {
    const codes = deriveJoinCodes(tokens);
    expect(new Set(codes).size).toBe(200);
    for (const code of codes) expect(code).toMatch(/^[acdefhjkmnprtwxy34679]{3}-[acdefhjkmnprtwxy34679]{3}$/);
    expect(deriveJoinCodes(tokens.slice(0, 3))).toEqual(codes.slice(0, 3));
  });
  it("differs between two learners with the same token", () => {
    expect(new Set(deriveJoinCodes(["one", "one"])).size).toBe(2);
  });
  it.each([
    ["in upper case", "ACD-346"],
    ["with spaces", " acd 346 "],
    ["without the hyphen", "acd346"],
  ])("is accepted %s", (_name, typed) => expect(normalizeCode(typed)).toBe("acd-346"));
});

describe("the rate limit for login codes", () => {
  it("delays an address after 100 wrong codes, but not other addresses", () => {
    let now = 0;
    const guard = createCodeLimiter(() => now);
    for (let i = 0; i < 99; i++) guard.recordFailure("a");
    expect(guard.requiredWaitMs("a")).toBe(0);
    guard.recordFailure("a");
    expect([guard.requiredWaitMs("a"), guard.requiredWaitMs("b")]).toEqual([2000, 0]);
    now += 2000;
    expect(guard.requiredWaitMs("a")).toBe(0);
    guard.recordFailure("a");
    expect(guard.requiredWaitMs("a")).toBe(2000);
  });
  it("delays everyone after many wrong codes from different addresses", () => {
    const guard = createCodeLimiter(() => 0);
    for (let i = 0; i < 500; i++) guard.recordFailure(String(i));
    expect(guard.requiredWaitMs("new")).toBe(1000);
  });
});
