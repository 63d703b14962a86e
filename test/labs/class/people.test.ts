import { describe, expect, it } from "vitest";
import { decodeText } from "../../../api/kinds/text.js";
import { createLimiter } from "../../../client/limiter.js";
import { addressOf } from "../../../labs/class/address.js";
import { readClassList } from "../../../labs/class/list/index.js";
import { learnersOf, numbered } from "../../../labs/class/names.js";
import { emptyNotes, type LearnerNotes, recordCheck, recordStep, recordVisit } from "../../../labs/class/notes.js";

describe("who learns", () => {
  it("comes from a file as people save it", () => {
    const saved = Buffer.from("\ufeffAna García\r\n\r\n  김민수 \r\nO'Brien\n\n");
    expect(learnersOf(readClassList(decodeText(saved), "names.txt").names)).toEqual([
      { name: "Ana García", id: "ana-garcía" },
      { name: "김민수", id: "김민수" },
      { name: "O'Brien", id: "o-brien" },
    ]);
  });
  it("has names that can be files", () => {
    expect(learnersOf(["../../etc", "a/b", ".x"]).map(({ id }) => id)).toEqual(["etc", "a-b", "x"]);
  });
  it.each([
    [["..."], '"..." is not a valid name'],
    [["x".repeat(61)], "is too long for a name"],
    [["Ana", "ben", "ana "], '"Ana" and "ana " are too similar'],
  ])("refuses %j", (names, why) => {
    expect(() => learnersOf(names)).toThrow(why);
  });
  it("has a number where nobody gives names", () => {
    expect(numbered(2)).toEqual(["learner-1", "learner-2"]);
  });
});

describe("where a class listens", () => {
  it.each([
    ["127.0.0.1", "127.0.0.1"],
    ["192.0.2.7", "192.0.2.7"],
    // a router leads it here
    ["198.51.100.1", "0.0.0.0"],
    ["teacher.example", "0.0.0.0"],
    ["2001:db8::1", "::"],
  ])("%s: at %s", (host, listen) => {
    expect(addressOf(host, ["192.0.2.7"])).toEqual({ host, listen });
  });
  it("is an address that somebody else can open", () => {
    expect(() => addressOf("0.0.0.0", ["192.0.2.7"])).toThrow(
      "the links need an address at which learners can reach this machine: --host 192.0.2.7",
    );
  });
});

describe("what the board knows", () => {
  const notes: LearnerNotes = { ...emptyNotes(0, 100), step: 1, begun: 50, hasCome: true };
  it("to lack less is a step forward", () => {
    const first = recordCheck(notes, ["a", "b"], 200);
    expect(first).toEqual({ ...notes, missing: ["a", "b"], vain: 1 });
    expect(recordCheck(first, ["b", "c"], 300)).toMatchObject({ vain: 2, since: 100 });
    expect(recordCheck(first, ["b"], 300)).toMatchObject({ vain: 0, since: 300 });
    expect(recordCheck(first, [], 300)).toMatchObject({ missing: [], vain: 0, since: 300 });
  });
  it.each([
    ["a new step", { step: 2, begun: 250 }],
    ["a step that begins anew", { step: 1, begun: 250 }],
  ])("%s has not been checked", (_, now) => {
    expect(recordStep(recordCheck(notes, ["a"], 200), now, 300)).toEqual({
      ...notes,
      ...now,
      vain: 0,
      hasCome: true,
      since: 300,
    });
    expect(recordStep(notes, { step: 1, begun: 50 }, 300)).toBe(notes);
  });
  it("time begins when the learner comes", () => {
    expect(recordVisit({ ...notes, hasCome: false }, 300)).toEqual({ ...notes, since: 300 });
    expect(recordVisit(notes, 300)).toBe(notes);
  });
});

describe("commands of a class", () => {
  it("run two at a time, in the order in which they were asked for", async () => {
    const schedule = createLimiter(2);
    const [begun, ends]: [number[], (() => void)[]] = [[], []];
    const work = [0, 1, 2, 3].map((i) =>
      schedule(
        () =>
          new Promise<void>((resolve, reject) => {
            begun.push(i);
            ends.push(i === 1 ? () => reject(new Error("failed")) : resolve);
          }),
      ),
    );
    expect(begun).toEqual([0, 1]);
    ends[1]?.();
    await expect(work[1]).rejects.toThrow("failed");
    expect(begun).toEqual([0, 1, 2]);
    ends[0]?.();
    await work[0];
    expect(begun).toEqual([0, 1, 2, 3]);
    for (const end of ends) end();
    await Promise.all([work[2], work[3]]);
  });
});
