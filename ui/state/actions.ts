import type { LogRequest } from "../log/follow.js";
import type { ViewFilter } from "../model/filter.js";
import type { ShownFault } from "../model/injected-faults.js";
import type { MeasuredVolume } from "../model/volumes.js";
import type { PodWithPlaceholders, ReportedProblem } from "../protocol/problems.js";

export type MaximizablePane = "editor" | "terminal" | "map";

/** The operations that the web UI's components can trigger. */
export interface Actions {
  /** Shows the details of an object; undefined closes them. */
  select(key: string | undefined): void;
  showNamespace(namespace: string): void;
  /** Keeps the search for the next time that the tab is loaded. */
  saveFilter(filter: ViewFilter): void;

  /** Shows the cluster at a past time, or live if `moment` is undefined. */
  goToMoment(moment: number | undefined): void;
  play(): void;
  pause(): void;
  setSpeed(speed: number): void;

  /** Streams a container's log. Returns a function that stops the stream. */
  followLog(request: LogRequest): () => void;
  loadUsage(): Promise<readonly MeasuredVolume[]>;
  loadProblems(): Promise<readonly ReportedProblem[]>;
  loadPlaceholders(): Promise<readonly PodWithPlaceholders[]>;
  loadFaults(): Promise<readonly ShownFault[]>;
  queryDns(name: string, from: string, type: string): void;

  /** Runs the checks of the lab's current step. */
  checkStep(): void;
  /** Shows the step's next hint. */
  showHint(): void;
  /** Shows the causes that a step about finding a fault hides. Counts as a hint. */
  revealCause(): void;
  /** Shows the step's solution. */
  showSolution(): void;
  /** Goes to the next step. */
  nextStep(): void;
  /** Has mockube solve the step, and goes to the next. */
  skipStep(): void;
  /** Goes to a task of an exam, counted from 1. */
  goToTask(number: number): void;
  /** Restarts the current step. */
  resetStep(): void;
  /** Ends an exam. */
  finishExam(): void;
  /** Leaves this lab for another one. */
  startLab(id: string): void;
  setLanguage(language: string): void;

  /** Renders the terminal of tab `id` inside `container`. Returns a function that closes the terminal. */
  openTerminal(id: number, container: HTMLElement): () => void;
  /** Adds a tab with a new shell, and puts the commands at its prompt without running them. */
  addTerminal(commands?: string): void;
  /** Shows the learner's terminal to the teacher inside `container`. Returns a function that stops. */
  mirrorTerminal(container: HTMLElement): () => void;
  showTerminal(id: number): void;
  closeTerminal(id: number): void;
  /** Pastes commands into the visible terminal. If that terminal is running a program, opens a new one instead. */
  paste(commands: string): void;
  /** Runs commands in the visible terminal if it waits at an empty prompt, and otherwise in a new one. */
  run(commands: string): void;

  refreshFiles(): Promise<void>;
  /** Shows a file of the lab in the editor; by default, the one that was shown last. */
  openEditor(name?: string, takesFocus?: boolean): void;
  closeEditor(): void;
  maximize(pane: MaximizablePane | undefined): void;
}
