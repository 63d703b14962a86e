/** The views that replace an exam's tasks: before its release, while it is scored, and its result. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { renderInline } from "../markdown/markdown.js";
import type { ExamSummary, LabCourse } from "../protocol/lab.js";
import type { Texts } from "../texts/index.js";
import { AllLabs } from "./recap.js";

interface ExamProps {
  readonly course: LabCourse;
  readonly texts: Texts;
}

interface PanelProps extends Pick<ExamProps, "course"> {
  readonly heading: string;
  readonly tone?: "done" | "undone";
  readonly children: ComponentChildren;
}

/** The heading takes the focus, so that a learner who is typing, or who uses a screen reader, notices the change. */
function ExamPanel({ course, heading, tone, children }: PanelProps) {
  const headingElement = useRef<HTMLHeadingElement>(null);
  useEffect(() => headingElement.current?.focus(), [tone]);
  return (
    <section class="lab" aria-labelledby="lab">
      <div class="lab-heading">
        <p class="course">{renderInline(course.title)}</p>
        <h2 id="lab" class={tone} ref={headingElement} tabIndex={-1}>
          {heading}
        </h2>
      </div>
      <div class="lab-text">{children}</div>
    </section>
  );
}

export function ExamNotice({ course, texts }: ExamProps) {
  const { withheld, withheldText, scoring, scoringText } = texts.exam;
  const [heading, text] = course.exam?.isWithheld ? [withheld, withheldText] : [scoring, scoringText];
  return (
    <ExamPanel course={course} heading={heading}>
      <p>{text}</p>
    </ExamPanel>
  );
}

interface ResultProps extends ExamProps {
  readonly summary: ExamSummary;
  /** Opens a task, counted from 1. */
  onReview(task: number): void;
}

/** Renders the result of an exam that has ended: the points of each task, and what was missing. */
export function Result({ course, summary, texts, onReview }: ResultProps) {
  const { steps, points, all: maxPoints, passed, pass, took, minutes, isTimeUp } = summary;
  const { again: restartCommand, exam } = course;
  const words = texts.exam;
  const figures = [
    [words.points, `${points} / ${maxPoints}`],
    [words.passMark, `${pass}%`],
    [words.minutes, `${took} / ${Math.ceil(minutes)}`],
  ];
  const heading = passed ? `✓ ${words.passed}` : `✕ ${words.notPassed}`;
  return (
    <ExamPanel course={course} heading={heading} tone={passed ? "done" : "undone"}>
      <dl class="figures">
        {figures.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p>
        {isTimeUp && words.timeIsUp} {took > Math.ceil(minutes) && words.wasLate} {texts.resultStays}{" "}
        {exam?.areSolutionsWithheld && words.solutionsWithheld}
      </p>
      <ol class="task-results" aria-label={texts.tasks}>
        {steps.map(({ title, points: reached, of: taskMaxPoints, missing, isNotBegun, lesson }, i) => (
          <li key={title}>
            <span class={reached > 0 ? "done" : "undone"}>{reached > 0 ? "✓" : "✕"}</span>
            <button type="button" class="file-link" onClick={() => onReview(i + 1)}>
              {i + 1}. {renderInline(title)}
            </button>
            <span>
              {reached}/{taskMaxPoints}
            </span>
            {(isNotBegun ? [texts.notBegun] : missing).map((message) => (
              <p key={message}>{renderInline(message)}</p>
            ))}
            {lesson && (
              <p>
                {texts.practise} <code>{restartCommand ? `mockube lab start ${lesson}` : lesson}</code>
              </p>
            )}
          </li>
        ))}
      </ol>
      {restartCommand && <p>{renderInline(texts.examAgain(restartCommand))}</p>}
      <p>
        <AllLabs course={course} texts={texts} />
      </p>
    </ExamPanel>
  );
}
