import type { Board, LearnerRow } from "../../../ui/protocol/class.js";

export const row = (change: Partial<LearnerRow> = {}): LearnerRow => ({
  ...{ id: "ana", name: "Ana", page: "/#x", code: "abc-def", step: 0, vain: 0, quietMs: 0, hasOpenedPage: true },
  ...{ hints: 0, solutions: 0 },
  ...change,
});

export const boardWith = (change: Partial<Board> = {}): Board => ({
  ...{ title: "Pods", steps: 3, minutes: 15, isExam: false, language: "en", url: "http://class/", learners: [row()] },
  ...{ lab: "pods", round: 0, isStarting: false },
  labs: [
    { id: "pods", title: "Pods" },
    { id: "jobs", title: "Jobs" },
  ],
  ...change,
});
