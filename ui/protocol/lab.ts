/** Types for the lab API's responses and the lab panel's state. */
import type { TerminalProblem } from "./terminal.js";

interface LabStep {
  readonly title: string;
  readonly text: string;
  /** The keys of the objects that the step is about, the most important first. */
  readonly subjects?: readonly string[];
  readonly hasNoCheck?: boolean;
  readonly hasNoSolution?: boolean;
}

/** A limit on a learner's files in a class, which is reached or nearly so. */
export interface FullStorage {
  readonly summary: string;
  /** Where the files are, the largest first. */
  readonly places: readonly string[];
  readonly advice: string;
  readonly adviceForTeacher: string;
}

/** The response to `GET lab`. */
export interface LabCourse {
  readonly name?: string;
  readonly title: string;
  readonly intro: string;
  /** The 0-based index of the current step. */
  readonly step: number;
  /** The number of steps whose check has passed; see `completionOf`. */
  readonly passedSteps?: number;
  /** The indexes of the steps that the teacher has moved the learner past. */
  readonly skippedSteps?: readonly number[];
  /**
   * When the step was last started or reset, in milliseconds since the epoch. Results from before that are out of date.
   */
  readonly begun: number;
  /** The total number of steps. */
  readonly steps: number;
  /** The current step. Absent once the learner has left the last step. */
  readonly now?: LabStep;
  /** The steps before the current one. Absent in an exam. */
  readonly earlier?: readonly (LabStep & { readonly why?: string })[];
  readonly exam?: {
    readonly minutesLeft: number;
    readonly finished: boolean;
    /** The titles of all tasks, which can be taken in any order. */
    readonly tasks: readonly string[];
    /** The indexes of the tasks that the learner has not opened, which get no points. */
    readonly unopened?: readonly number[];
    /** In a class: whether the exam has ended, but has no result yet. */
    readonly isScoring?: boolean;
    /** In a class: whether the teacher has yet to release the exam. It has no tasks until then. */
    readonly isWithheld?: boolean;
    /** In a class: whether the teacher has yet to release solutions, hints and what each task was missing. */
    readonly areSolutionsWithheld?: boolean;
  };
  /** Each step's title and explanation, once the lab is finished. */
  readonly recap?: readonly { readonly title: string; readonly why?: string }[];
  /** The next lab, once this one is finished. */
  readonly next?: { readonly name: string; readonly title: string };
  /**
   * How the learner starts another lab: with a command, on the page, or on the page of a class, where that deletes the
   * work in this lab. Absent if only the teacher starts labs.
   */
  readonly startedBy?: "command" | "page" | "classPage";
  /** The command that begins the lab again, if labs are started with a command. */
  readonly again?: string;
  /** Whether the learner may have mockube solve the step. */
  readonly canSkip?: boolean | undefined;
  /** Whether the page has a terminal. */
  readonly terminal: boolean;
  /** Set if the introduction was written for a page of its own. */
  readonly foldsLongIntro?: boolean;
  /** Whether a block needs `{{exec}}` to get a Run button. */
  readonly runsOnlyMarkedCode?: boolean;
  readonly terminalProblem?: TerminalProblem;
  /** Why the current step's setup failed, if the lab has gone on regardless. */
  readonly setupFailure?: string | undefined;
  readonly isKubectlMissing?: boolean;
  readonly fullStorage?: readonly FullStorage[] | undefined;
  /** Says in Markdown that the learner's context has another namespace than the lab's commands expect. */
  readonly otherNamespace?: string | undefined;
  /** The language of the texts. */
  readonly language: string;
  /** The languages that the lab is written in. */
  readonly languages?: readonly string[];
  /** Whether the language that the server uses by default was set with `--language`. */
  readonly isLanguageSet?: boolean;
  /** The result of the last check since the step began. */
  readonly checked?: CheckResult;
  /** The hints that were given since the step began. */
  readonly hints?: readonly string[];
  readonly hasNoMoreHints?: boolean;
  /** Whether the page must hide the causes of faults, now or as soon as the next step is being prepared. */
  readonly causes?: "hidden" | "hiddenNext" | undefined;
}

/** The response to a request that begins a step. */
export interface StepChange extends LabCourse {
  /** The commands with which mockube has solved a skipped step. */
  readonly executedCommands?: string | undefined;
}

/** The response to `GET lab` when no lab is running. */
export interface NoCourse {
  readonly title?: undefined;
}

/** A failed check. It has at most three lines of evidence, in either `found` or `why`. */
export interface CheckMessage {
  readonly text: string;
  /** An error message, or the expected and the actual output. */
  readonly found?: string;
  /** The reasons that the checked object is not ready, from `mockube why`. */
  readonly why?: string;
}

/** The response to `POST lab/check`. */
export interface CheckResult {
  readonly missing: readonly CheckMessage[];
  /** An explanation of the solution. Set only if all checks passed. */
  readonly why?: string;
}

/** The response to `GET lab/solution`. */
export interface ShownSolution {
  readonly commands: string;
  readonly note?: string | undefined;
}

/** The response to `POST lab/finish`. */
export interface ExamSummary {
  readonly passed: boolean;
  /** The percentage of points that is needed to pass. */
  readonly pass: number;
  readonly points: number;
  /** The maximum number of points. */
  readonly all: number;
  /** The minutes that the learner took. */
  readonly took: number;
  /** The time limit. */
  readonly minutes: number;
  /** Whether the time limit ended the exam. */
  readonly isTimeUp?: boolean;
  readonly steps: readonly {
    readonly title: string;
    readonly points: number;
    /** The maximum points for this task. */
    readonly of: number;
    readonly missing: readonly string[];
    readonly isNotBegun?: true;
    /** The lab that teaches what was missing. */
    readonly lesson?: string;
  }[];
}

/** The part of the page's state that the lab's actions change. */
export interface LabPanelState {
  readonly lab: LabState | undefined;
  /** Set while the lab loads or changes its step. The page does not know then whether it may show causes. */
  readonly isLabPending?: boolean;
}

export interface LabState extends Pick<StepChange, "executedCommands"> {
  readonly course: LabCourse;
  readonly isBusy: boolean;
  /** Whether the action that keeps the panel busy is a reset. */
  readonly isResetting?: boolean;
  /** The number of times Check was pressed. Each increment scrolls the result into view, even if it is unchanged. */
  readonly checkCount?: number;
  readonly solution?: string;
  readonly solutionNote?: string | undefined;
  readonly result?: ExamSummary;
  readonly problem?: string;
}
