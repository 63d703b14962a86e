import { type ComponentChild, h, render } from "preact";
import { describe, expect, it } from "vitest";
import { KitView } from "../../../ui/class/kit.js";
import { isStuck } from "../../../ui/class/stuck.js";
import { BoardPage } from "../../../ui/class/view.js";
import type { LearnerRow } from "../../../ui/protocol/class.js";
import {
  boardToken,
  hasKit,
  isBoardToken,
  learnerToken,
  teacherVisitToken,
} from "../../../ui/protocol/class-tokens.js";
import { textsFor } from "../../../ui/texts/class.js";
import { openBrowser } from "../browser.js";
import { boardWith, row } from "./samples.js";

const MINUTE = 60_000;
const lab = { steps: 3, minutes: 15 };

/** Renders a view into a new page. */
function show(view: ComponentChild): HTMLElement {
  const page = openBrowser();
  render(view, page);
  return page;
}
const press = (page: HTMLElement, label: string): void =>
  [...page.querySelectorAll("button")].find((button) => button.textContent === label)?.click();

describe("isStuck", () => {
  it.each<[string, Partial<LearnerRow>, boolean]>([
    ["is false after two failed checks", { vain: 2, missing: ["a"] }, false],
    ["is true after three failed checks", { vain: 3, missing: ["a"] }, true],
    ["is false after the time planned for two steps", { quietMs: 10 * MINUTE }, false],
    ["is true after more than the time planned for two steps", { quietMs: 10 * MINUTE + 1 }, true],
    ["is false for a learner who has not opened the page", { quietMs: 99 * MINUTE, hasOpenedPage: false }, false],
    ["is false when the step is done", { quietMs: 99 * MINUTE, missing: [] }, false],
    ["is false when the exam is finished", { quietMs: 99 * MINUTE, exam: { points: 1, all: 2, passed: false } }, false],
    ["is false when all steps are done", { quietMs: 99 * MINUTE, step: 3 }, false],
  ])("%s", (_, learner, stuck) => {
    expect(isStuck(row(learner), lab)).toBe(stuck);
  });
});

describe("the board", () => {
  const learners = [
    row({ step: 1, vain: 3, missing: ["The Pod `web` is not there."], quietMs: 4 * MINUTE, hints: 2, solutions: 1 }),
    row({ id: "ben", name: "<b>Ben</b>", step: 3 }),
    row({ id: "eve", name: "Eve", hasOpenedPage: false }),
  ];
  const board = boardWith({ learners });
  const reset: string[] = [];
  const boardIn = (language: string): HTMLElement =>
    show(
      h(BoardPage, {
        texts: textsFor(language),
        board,
        problem: undefined,
        actions: {
          reset: ({ id }: LearnerRow) => reset.push(id),
          addTime() {},
          retake() {},
          withhold() {},
          skip() {},
          start() {},
          setSelfPaced() {},
          retry() {},
          download() {},
          endExams() {},
        },
      }),
    );

  it("shows each learner's step, and marks those who are stuck", () => {
    const page = boardIn("en");
    expect(page.textContent).toContain("3 learners, 1 done, 1 stuck");
    expect(
      [...page.querySelectorAll("tbody tr")].map(({ children }) => [...children].map((cell) => cell.textContent)),
    ).toEqual([
      [
        "Ana abc-def ▲ stuck",
        " 2 of 3",
        "The Pod web is not there.",
        "2 hints, 1 solution",
        "4 min",
        "ViewResetSkip step",
      ],
      ["<b>Ben</b> abc-def", " ✓ all done", "", "", "", "View"],
      ["Eve abc-def", " 1 of 3", "has not opened the page yet", "", "", "ViewResetSkip step"],
    ]);
  });
  it("links to a learner's page, and resets a step", () => {
    const page = boardIn("en");
    expect(page.querySelector("a")?.outerHTML).toContain('href="/#x"');
    expect(page.querySelector("a")?.getAttribute("aria-label")).toBe("View Ana's page");
    press(page, "Reset");
    expect(reset).toEqual(["ana"]);
  });
  it("is translated into Korean", () => {
    expect(boardIn("ko-KR").textContent).toContain("막힘 1명");
  });
});

describe("the panel for a learner's own kubectl", () => {
  it("downloads the kubeconfig and the lab files", () => {
    const saved: string[] = [];
    const kit = {
      learner: "Ana",
      kubeconfig: "kind: Config",
      files: [{ name: "web.yaml", text: "kind: Pod" }],
      language: "en",
      terminal: false,
    };
    const page = show(h(KitView, { of: kit, isKnown: false, save: (name, text) => saved.push(name, text) }));
    expect(page.textContent).toContain("Instead of running mockube why, click the object's name on this page");
    press(page, "⤓ kubeconfig");
    press(page, "⤓ web.yaml");
    expect(saved).toEqual(["kubeconfig", "kind: Config", "web.yaml", "kind: Pod"]);
  });
});

describe("token routing in a class", () => {
  it.each([
    ["opens the board for the teacher's token", boardToken("x"), true, false],
    ["opens a learner's page for a visit token", teacherVisitToken(boardToken("x"), "김민수"), false, true],
    ["opens a learner's page for a learner's token", learnerToken("x"), false, true],
    ["opens neither for a single cluster's token", "of-one-cluster", false, false],
  ])("%s", (_name, token, board, kit) => {
    expect([isBoardToken(token), hasKit(token)]).toEqual([board, kit]);
    // browsers allow only these characters in a header
    expect(token).toMatch(/^[\x21-\x7e]+$/);
  });
});
