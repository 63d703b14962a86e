import type { Words } from "../texts/index.js";
import { inline } from "./markdown.js";
import type { ExamSummary as ExamSummary } from "./state.js";

interface ResultProps {
  readonly of: ExamSummary;
  /** The command that begins the exam again, if the learner can. */
  readonly again: string | undefined;
  readonly words: Words;
}

/** The result of an exam that has ended: the points of each task, and what was missing. */
export const Result = ({ of: { steps, points, all, passed, pass }, again, words }: ResultProps) => (
  <div class={passed ? "result passed" : "result"}>
    <p>
      <strong>
        {points} / {all} · {passed ? `✓ ${words.passed}` : `✕ ${words.notPassed(pass)}`}
      </strong>
    </p>
    <p>
      {words.resultStays} {again && inline(words.examAgain(again))}
    </p>
    <ol>
      {steps.map(({ title, points: reached, of, missing, isNotBegun, lesson }) => (
        <li key={title}>
          {title}: {reached}/{of}
          {isNotBegun && ` · ${words.notBegun}`}
          {missing.length > 0 && (
            <ul>
              {missing.map((message) => (
                <li key={message}>{inline(message)}</li>
              ))}
            </ul>
          )}
          {lesson && <div>{inline(`${words.practise} \`mockube lab start ${lesson}\``)}</div>}
        </li>
      ))}
    </ol>
  </div>
);
