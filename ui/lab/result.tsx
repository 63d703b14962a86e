import type { Texts } from "../texts/index.js";
import { renderInline } from "./markdown.js";
import type { ExamSummary } from "./state.js";

interface ResultProps {
  readonly summary: ExamSummary;
  /** The command that restarts the exam. Undefined in a class, where only the teacher starts labs. */
  readonly restartCommand: string | undefined;
  readonly texts: Texts;
}

/** Renders the result of an exam that has ended: the points of each task, and what was missing. */
export const Result = ({
  summary: { steps, points, all: maxPoints, passed, pass },
  restartCommand,
  texts,
}: ResultProps) => (
  <div class={passed ? "result passed" : "result"}>
    <p>
      <strong>
        {points} / {maxPoints} · {passed ? `✓ ${texts.passed}` : `✕ ${texts.notPassed(pass)}`}
      </strong>
    </p>
    <p>
      {texts.resultStays} {restartCommand && renderInline(texts.examAgain(restartCommand))}
    </p>
    <ol>
      {steps.map(({ title, points: reached, of: taskMaxPoints, missing, isNotBegun, lesson }) => (
        <li key={title}>
          {renderInline(title)}: {reached}/{taskMaxPoints}
          {isNotBegun && ` · ${texts.notBegun}`}
          {missing.length > 0 && (
            <ul>
              {missing.map((message) => (
                <li key={message}>{renderInline(message)}</li>
              ))}
            </ul>
          )}
          {lesson && (
            <div>
              {texts.practise} <code>{restartCommand ? `mockube lab start ${lesson}` : lesson}</code>
            </div>
          )}
        </li>
      ))}
    </ol>
  </div>
);
