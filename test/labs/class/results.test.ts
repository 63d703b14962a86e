import { parse } from "csv-parse/sync";
import { describe, expect, it } from "vitest";
import type { LabRecord } from "../../../labs/class/notes.js";
import { resultsCsv } from "../../../labs/class/results.js";
import { textsFor } from "../../../ui/texts/class.js";

const record: LabRecord = { lab: { name: "pods", steps: 3, isExam: false }, step: 1, hasOpenedPage: true, help: [] };
const cellOf = (name: string): string =>
  parse(resultsCsv([{ name, records: [record] }], textsFor("en")), { bom: true })[1][0];

describe("the results of a class as CSV", () => {
  it("has a row for each learner and lab, with exam scores", () => {
    const help = [{ step: 0, hint: 1 }, { step: 0, hint: 2 }, { step: 0 }];
    const exam = { ...record, lab: { name: "exam", steps: 8, isExam: true } };
    const learners = [
      {
        name: "Ana",
        records: [
          { ...record, step: 3, help },
          { ...exam, exam: { points: 0, all: 15, passed: false } },
        ],
      },
      { name: "Ben", records: [{ ...record, step: 0, hasOpenedPage: false }, exam] },
    ];
    expect(resultsCsv(learners, textsFor("en")).split("\r\n")).toEqual([
      '\ufeff"Name","Lab","Status","Steps done","Steps","Hints","Solutions","Points","Out of","Passed"',
      '"Ana","pods","finished",3,3,2,1,,,',
      '"Ana","exam","finished",,8,0,0,0,15,"no"',
      '"Ben","pods","not started",0,3,0,0,,,',
      '"Ben","exam","unfinished",,8,0,0,,,',
      "",
    ]);
  });
  it("has Korean headings in a Korean class", () => {
    expect(resultsCsv([], textsFor("ko"))).toMatch(/^\ufeff"이름","실습",/);
  });
  it.each([
    ...["=A1", "+a", "-a", "@SUM(A1)", "\ta", "\ra", "  =A1", "\u3000=A1", "\u200b=A1", "＝A1", "＋a", "－a", "＠a"],
    ...["007", "1e5", "3-1", "1/2", "12:30", ".5", "$5", "(5)", "０７", "3월 1일", "Mar 1", "june-5", "TRUE", "#N/A"],
  ])("escapes the name %o, which a spreadsheet would interpret", (name) => {
    expect(cellOf(name)).toBe(`'${name}`);
  });
  it.each(["김민수", "learner-1", "O'Brien", "May", "Mark 2", "Kim, Minsu", 'Ana "A" Lee', "a\n=1", 'a",=1', "a;=1"])(
    "keeps the name %o unchanged, in one cell",
    (name) => {
      expect(cellOf(name)).toBe(name);
    },
  );
});
