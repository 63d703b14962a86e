/** The lab panel: the current step and the progress. */

import type { ComponentChild, ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { CodeButton } from "../markdown/code-button.js";
import { InlineCode, WithCode } from "../markdown/inline-code.js";
import { Code, InlineCodeRenderer, Markdown, renderInline } from "../markdown/markdown.js";
import type { CodeUse } from "../markdown/shell-block.js";
import { completionOf } from "../protocol/completion.js";
import type { FileList } from "../protocol/editor.js";
import type { LabCourse, LabState } from "../protocol/lab.js";
import type { Actions } from "../state/actions.js";
import { textsFor as classTextsFor } from "../texts/class.js";
import type { Texts } from "../texts/index.js";
import { EarlierSteps } from "./earlier.js";
import { isFileName } from "./files.js";
import { Intro } from "./intro.js";
import { KubectlNotice } from "./kubectl-notice.js";
import { Recap } from "./recap.js";
import { ExamNotice, Result } from "./result.js";

interface ButtonProps {
  readonly label: string;
  readonly onClick: () => void;
  readonly isBusy: boolean;
  readonly variant?: "main";
}

/**
 * A button that uses `aria-disabled` while busy, because `disabled` would drop the focus. Clicks are ignored while an
 * action runs.
 */
const Button = ({ label, onClick, isBusy, variant }: ButtonProps) => (
  <button type="button" class={variant} aria-disabled={isBusy || undefined} onClick={onClick}>
    {label}
  </button>
);

interface LabProps {
  readonly state: LabState;
  readonly texts: Texts;
  readonly actions: Actions;
  /** Absent if the page has no editor. */
  readonly files?: FileList;
}

/** An imported lab is finished at its last check, but its closing pages are still to be read. */
const showsEnd = (course: LabCourse): boolean =>
  completionOf(course, course.steps).isFinished && course.step + 1 >= course.steps;

/** Skipping is for a learner who is stuck, so it is offered after a failed check. */
const offersSkip = (course: LabCourse): boolean =>
  course.canSkip === true && Boolean(course.checked?.missing.length) && !showsEnd(course);

/** Renders the buttons of a step; an exam offers no help until it is over. */
function Buttons({ state: { course, isBusy, isResetting }, texts, actions }: LabProps) {
  const { exam, step: stepIndex, steps: stepCount, checked: lastCheck, hasNoMoreHints } = course;
  const hasNextStep = stepIndex + 1 < stepCount;
  const resetLabel = isResetting ? classTextsFor(texts.language).resetting : texts.reset;
  if (exam && !exam.finished)
    return (
      <div class="buttons">
        {hasNextStep && <Button label={texts.nextTask} onClick={actions.nextStep} isBusy={isBusy} variant="main" />}
        <Button label={resetLabel} onClick={actions.resetStep} isBusy={isBusy} />
        <Button label={texts.finish} onClick={actions.finishExam} isBusy={isBusy} />
      </div>
    );
  if (exam?.areSolutionsWithheld) return <p>{texts.exam.solutionsWithheld}</p>;
  const isPassed = lastCheck?.missing.length === 0;
  const { hasNoCheck, hasNoSolution } = course.now ?? {};
  const canGoOn = (isPassed || hasNoCheck) && hasNextStep;
  const checkLabel = hasNoCheck ? texts.finishLab : texts.check;
  const canCheck = !hasNoCheck || (!hasNextStep && !isPassed && !showsEnd(course));
  return (
    <div class="buttons">
      {canCheck && (
        <Button
          label={isBusy && !isResetting ? texts.checking : checkLabel}
          onClick={actions.checkStep}
          isBusy={isBusy}
          variant={isPassed ? undefined : "main"}
        />
      )}
      {canGoOn && (
        <Button label={exam ? texts.nextTask : texts.next} onClick={actions.nextStep} isBusy={isBusy} variant="main" />
      )}
      {!hasNoMoreHints && !isPassed && <Button label={texts.hint} onClick={actions.showHint} isBusy={isBusy} />}
      {!hasNoSolution && <Button label={texts.solution} onClick={actions.showSolution} isBusy={isBusy} />}
      <Button label={resetLabel} onClick={actions.resetStep} isBusy={isBusy} />
      {offersSkip(course) && <Button label={texts.skip} onClick={actions.skipStep} isBusy={isBusy} />}
    </div>
  );
}

/** Renders the tasks of an exam, which can be taken in any order, and the way back to its result. */
function Tasks({ state: { course, isBusy, result }, texts, actions, onResult }: LabProps & { onResult(): void }) {
  const unopened = (!course.exam?.finished && course.exam?.unopened) || [];
  return (
    <nav class="buttons" aria-label={texts.tasks}>
      {result && <Button label={texts.exam.result} onClick={onResult} isBusy={false} />}
      {course.exam?.tasks.map((title, i) => {
        const isUnopened = unopened.includes(i);
        const label = isUnopened ? `${title} (${texts.unopened})` : title;
        return (
          <button
            key={title}
            type="button"
            class={isUnopened ? "task unopened" : "task"}
            title={label}
            aria-label={`${i + 1}: ${label}`}
            aria-current={i === course.step ? "step" : undefined}
            aria-disabled={isBusy || undefined}
            onClick={() => actions.goToTask(i + 1)}
          >
            {i + 1}
          </button>
        );
      })}
      {unopened.length > 0 && (
        <small class="unopened" aria-hidden="true">
          {texts.unopened}
        </small>
      )}
    </nav>
  );
}

type CodeButtonRenderer = (code: string, use: CodeUse, isInferred?: boolean) => ComponentChild;

interface StepFeedbackProps extends Omit<LabProps, "actions"> {
  readonly renderCodeButton: CodeButtonRenderer;
}

/** Scrolls its content into view when it appears, and whenever `version` changes. */
function ScrollIntoView({ version, children }: { readonly version?: unknown; readonly children: ComponentChildren }) {
  const container = useRef<HTMLDivElement>(null);
  useEffect(() => container.current?.scrollIntoView({ block: "nearest" }), [version]);
  return <div ref={container}>{children}</div>;
}

/** Renders the hints, the solution and the result of the check. Screen readers read only what is new. */
function StepFeedback({
  state: { course, checkCount, solution, solutionNote, problem, isBusy },
  texts,
  renderCodeButton,
}: StepFeedbackProps) {
  const { checked: lastCheck, hints = [] } = course;
  return (
    <div role="status" aria-atomic={false} class={isBusy ? "checks outdated" : "checks"}>
      {hints.map((hint) => (
        <ScrollIntoView key={hint}>
          <div class="hint">
            <strong>{texts.hint}</strong>
            <Markdown text={hint} renderCodeButton={renderCodeButton} />
          </div>
        </ScrollIntoView>
      ))}
      {solution && (
        <ScrollIntoView>
          <strong>{texts.solution}</strong>
          <Code text={solution}>{renderCodeButton(solution, "paste")}</Code>
          <small>
            {solutionNote} {texts.solutionAfterReset}
          </small>
        </ScrollIntoView>
      )}
      {lastCheck && (
        <ScrollIntoView version={checkCount}>
          {lastCheck.missing.length === 0 && <p class="done">✓ {texts.done}</p>}
          {lastCheck.why && <Markdown text={lastCheck.why} renderCodeButton={renderCodeButton} />}
          {lastCheck.missing.map(({ text, found, why }) => (
            <div key={text} class="undone">
              <Markdown text={text} marker="✕" renderCodeButton={renderCodeButton} />
              {found && <pre>{found}</pre>}
              {why && (
                <p class="why">
                  <WithCode text={why} />
                </p>
              )}
            </div>
          ))}
        </ScrollIntoView>
      )}
      {problem && (
        <ScrollIntoView version={problem}>
          <p class="undone">{problem}</p>
        </ScrollIntoView>
      )}
    </div>
  );
}

/** Renders the lab's title, the progress and the title of the current step. */
function LabHeading({ state: { course }, texts, actions, files }: LabProps) {
  const { title, exam, now: currentStep, step: stepIndex, steps: stepCount } = course;
  const stepNumber = Math.min(stepIndex + 1, stepCount);
  const { stepsDone } = completionOf(course, stepCount);
  const endTitle = course.skippedSteps ? texts.atEnd : `✓ ${texts.finished}`;
  return (
    <div class="lab-heading">
      <p class="course" title={title}>
        {renderInline(title)}
      </p>
      <div class="lab-progress">
        {currentStep && <p>{texts.step(stepNumber, stepCount)}</p>}
        <progress
          max={stepCount}
          value={exam ? stepNumber : stepsDone}
          aria-label={texts.step(stepNumber, stepCount)}
        />
        {exam && <p role="timer">{exam.finished ? texts.examOver : texts.minutesLeft(exam.minutesLeft)}</p>}
        <button type="button" id="editor-button" hidden={!files} onClick={() => actions.openEditor()}>
          {texts.panes.openEditor}
        </button>
      </div>
      <h2 id="lab">{currentStep && !showsEnd(course) ? renderInline(currentStep.title) : endTitle}</h2>
    </div>
  );
}

const StepNotices = ({ state: { course, executedCommands }, texts }: Pick<LabProps, "state" | "texts">) => (
  <>
    {course.isKubectlMissing && <KubectlNotice texts={texts} />}
    {course.terminalProblem && (
      <div class="caution" role="note">
        <Markdown text={`${texts.terminalProblems[course.terminalProblem]} ${texts.useOwnTerminal}`} />
      </div>
    )}
    {course.setupFailure && (
      <details class="caution setup-failure">
        <summary>{texts.setupFailed}</summary>
        <samp>{course.setupFailure}</samp>
      </details>
    )}
    {course.otherNamespace && (
      <ScrollIntoView>
        <div class="caution other-namespace" role="note">
          <Markdown text={course.otherNamespace} />
        </div>
      </ScrollIntoView>
    )}
    {course.fullStorage?.map(({ summary, places, advice }, i) => (
      <ScrollIntoView key={i}>
        <div class="caution full-storage" role="note">
          <strong>{summary}</strong>
          <ul>
            {places.map((place) => (
              <li key={place}>{place}</li>
            ))}
          </ul>
          <p>{renderInline(advice)}</p>
        </div>
      </ScrollIntoView>
    ))}
    {course.skippedSteps?.includes(course.step - 1) && <p class="hint">{texts.wasMovedOn}</p>}
    {executedCommands && (
      <div class="hint">
        <p>{texts.solvedBy}</p>
        <Code text={executedCommands} />
      </div>
    )}
  </>
);

/** Renders the lab panel. Only its text scrolls, so the heading and buttons stay visible. */
export function Lab({ state, texts, actions, files }: LabProps) {
  const { course, result } = state;
  const { intro, exam, terminal: hasTerminal } = course;
  const { now: currentStep, step: stepIndex, begun: stepStartedAt } = course;
  const renderCodeButton: CodeButtonRenderer = (code, wanted, isInferred) => {
    const use = isInferred && course.runsOnlyMarkedCode ? "copy" : wanted;
    return (hasTerminal || use === "copy") && <CodeButton code={code} use={use} texts={texts} actions={actions} />;
  };
  const renderInlineCode = (text: string) => {
    if (!files || !isFileName(text, files)) return <InlineCode text={text} />;
    return (
      <button type="button" class="file-link" onClick={() => actions.openEditor(text)}>
        <code>{text}</code>
      </button>
    );
  };
  const recap = showsEnd(course) && !exam && <Recap course={course} texts={texts} actions={actions} />;
  const isOnClosingPage = currentStep?.hasNoCheck && !course.checked;
  // Whether the learner has gone from an exam's result to one of its tasks.
  const [isReviewing, setReviewing] = useState(false);
  const review = (task: number): void => {
    actions.goToTask(task);
    setReviewing(true);
    requestAnimationFrame(() =>
      document.querySelector<HTMLElement>(`.lab nav .task:nth-of-type(${task + 1})`)?.focus(),
    );
  };
  if (exam?.isWithheld || exam?.isScoring) return <ExamNotice course={course} texts={texts} />;
  if (result && !isReviewing) return <Result course={course} summary={result} texts={texts} onReview={review} />;
  return (
    <section class="lab" aria-labelledby="lab">
      <LabHeading state={state} texts={texts} actions={actions} files={files} />
      {/* The key changes when a step starts or is reset, which scrolls the text back to the top. */}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable with the keyboard */}
      <div key={stepStartedAt} class="lab-text" tabIndex={0}>
        <InlineCodeRenderer.Provider value={renderInlineCode}>
          <StepNotices state={state} texts={texts} />
          <EarlierSteps course={course} texts={texts} />
          {currentStep && stepIndex === 0 && intro && (
            <Intro course={course} texts={texts}>
              <Markdown text={intro} renderCodeButton={renderCodeButton} />
            </Intro>
          )}
          {currentStep && <Markdown text={currentStep.text} renderCodeButton={renderCodeButton} />}
          <StepFeedback state={state} texts={texts} renderCodeButton={renderCodeButton} />
        </InlineCodeRenderer.Provider>
        {recap && !isOnClosingPage ? <ScrollIntoView>{recap}</ScrollIntoView> : recap}
      </div>
      {(currentStep || exam) && (
        <div class="lab-actions">
          {exam && <Tasks state={state} texts={texts} actions={actions} onResult={() => setReviewing(false)} />}
          <Buttons state={state} texts={texts} actions={actions} />
        </div>
      )}
    </section>
  );
}
