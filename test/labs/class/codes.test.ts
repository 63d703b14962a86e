import { describe, expect, it } from "vitest";
import { codesOf, readCode } from "../../../labs/class/codes.js";
import { createCodeGuard } from "../../../labs/class/guard.js";

describe("the codes of learners", () => {
  const tokens = Array.from({ length: 200 }, (_, i) => `learner.${i}`);
  it("are short, different, and stay the same", () => {
    const codes = codesOf(tokens);
    expect(new Set(codes).size).toBe(200);
    for (const code of codes) expect(code).toMatch(/^[acdefhjkmnprtwxy34679]{3}-[acdefhjkmnprtwxy34679]{3}$/);
    expect(codesOf(tokens.slice(0, 3))).toEqual(codes.slice(0, 3));
  });
  it("differ for two learners with the same token", () => {
    expect(new Set(codesOf(["one", "one"])).size).toBe(2);
  });
  it.each(["ACD-346", " acd 346 ", "acd346"])("are understood as %j", (typed) =>
    expect(readCode(typed)).toBe("acd-346"),
  );
});

describe("who guesses codes", () => {
  it("waits after many wrong ones, and another address does not", () => {
    let now = 0;
    const guard = createCodeGuard(() => now);
    for (let i = 0; i < 99; i++) guard.recordFailure("a");
    expect(guard.waitFor("a")).toBe(0);
    guard.recordFailure("a");
    expect([guard.waitFor("a"), guard.waitFor("b")]).toEqual([2000, 0]);
    now += 2000;
    expect(guard.waitFor("a")).toBe(0);
    guard.recordFailure("a");
    expect(guard.waitFor("a")).toBe(2000);
  });
  it("does not get further with many addresses", () => {
    const guard = createCodeGuard(() => 0);
    for (let i = 0; i < 500; i++) guard.recordFailure(String(i));
    expect(guard.waitFor("new")).toBe(1000);
  });
});
