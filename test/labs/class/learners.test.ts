import { describe, expect, it } from "vitest";
import { decodeText } from "../../../api/kinds/text.js";
import { createLimiter } from "../../../client/helpers/limiter.js";
import { resolveClassAddress } from "../../../labs/class/address.js";
import { readClassList } from "../../../labs/class/list/index.js";
import { assignLearnerIds, numberedNames } from "../../../labs/class/names.js";
import { emptyNotes, type LearnerNotes, recordCheck, recordStep, recordVisit } from "../../../labs/class/notes.js";

describe("the learner list", () => {
  it("is read from a file with a byte order mark, CRLF and blank lines", () => {
    const saved = Buffer.from("\ufeffAna García\r\n\r\n  김민수 \r\nO'Brien\n\n");
    expect(assignLearnerIds(readClassList(decodeText(saved), "names.txt").names)).toEqual([
      { name: "Ana García", id: "ana-garcía" },
      { name: "김민수", id: "김민수" },
      { name: "O'Brien", id: "o-brien" },
    ]);
  });
  it("derives IDs that are safe as file names", () => {
    expect(assignLearnerIds(["../../etc", "a/b", ".x"]).map(({ id }) => id)).toEqual(["etc", "a-b", "x"]);
  });
  it.each([
    ["a name of only dots", ["..."], '"..." is not a valid name'],
    ["a name of 61 characters", ["x".repeat(61)], "is too long for a name"],
    ["two names with the same ID", ["Ana", "ben", "ana "], '"Ana" and "ana " are too similar'],
  ])("rejects %s", (_name, names, why) => {
    expect(() => assignLearnerIds(names)).toThrow(why);
  });
  it("numbers the learners if no names are given", () => {
    expect(numberedNames(2)).toEqual(["learner-1", "learner-2"]);
  });
});

describe("the address of a class", () => {
  it.each([
    ["127.0.0.1", "127.0.0.1"],
    ["192.0.2.7", "192.0.2.7"],
    // not a local address: a router forwards it
    ["198.51.100.1", "0.0.0.0"],
    ["teacher.example", "0.0.0.0"],
    ["2001:db8::1", "::"],
  ])("serves the host %s by listening on %s", (host, bindAddress) => {
    expect(resolveClassAddress(host, ["192.0.2.7"])).toEqual({ host, bindAddress });
  });
  it("rejects --host 0.0.0.0, and suggests a reachable address", () => {
    expect(() => resolveClassAddress("0.0.0.0", ["192.0.2.7"])).toThrow(
      "the links need an address at which learners can reach this machine: --host 192.0.2.7",
    );
  });
});

describe("a learner's progress record", () => {
  const notes: LearnerNotes = { ...emptyNotes(0, 100), step: 1, begun: 50, hasOpenedPage: true };
  it("counts fewer failed checks as progress", () => {
    const first = recordCheck(notes, ["a", "b"], 200);
    expect(first).toEqual({ ...notes, missing: ["a", "b"], vain: 1 });
    expect(recordCheck(first, ["b", "c"], 300)).toMatchObject({ vain: 2, since: 100 });
    expect(recordCheck(first, ["b"], 300)).toMatchObject({ vain: 0, since: 300 });
    expect(recordCheck(first, [], 300)).toMatchObject({ missing: [], vain: 0, since: 300 });
  });
  it.each([
    ["a new step", { step: 2, begun: 250 }],
    ["a restarted step", { step: 1, begun: 250 }],
  ])("clears the check results for %s", (_, now) => {
    expect(recordStep(recordCheck(notes, ["a"], 200), now, 300)).toEqual({
      ...notes,
      ...now,
      vain: 0,
      hasOpenedPage: true,
      since: 300,
    });
    expect(recordStep(notes, { step: 1, begun: 50 }, 300)).toBe(notes);
  });
  it("starts the timer at the learner's first visit", () => {
    expect(recordVisit({ ...notes, hasOpenedPage: false }, 300)).toEqual({ ...notes, since: 300, startedAt: 300 });
    expect(recordVisit(notes, 300)).toBe(notes);
  });
});

describe("createLimiter", () => {
  it("runs two commands at a time, in FIFO order", async () => {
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
