/** The lab next to the picture: the current step and the progress. */
import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Actions } from "../actions.js";
import type { Words } from "../words/index.js";
import { Code, inline, Markdown } from "./markdown.js";
import { Result } from "./result.js";
import type { LabState } from "./state.js";

interface ButtonProps {
  readonly label: string;
  readonly onClick: () => void;
  readonly isBusy: boolean;
  readonly look?: "main";
}

/** These buttons only look disabled, because a disabled button loses the focus. Actions wait for each other anyway. */
const Button = ({ label, onClick, isBusy, look }: ButtonProps) => (
  <button type="button" class={look} aria-disabled={isBusy || undefined} onClick={onClick}>
    {label}
  </button>
);

interface LabProps {
  readonly of: LabState;
  readonly words: Words;
  readonly actions: Actions;
}

/** The buttons of a step; an exam offers no help until it is over. */
function Buttons({ of: { course, isBusy, checked, hasNoMoreHints }, words, actions }: LabProps) {
  const { exam, step, steps } = course;
  if (exam && !exam.finished)
    return (
      <div class="buttons">
        {step + 1 < steps && <Button label={words.nextTask} onClick={actions.next} isBusy={isBusy} />}
        <Button label={words.reset} onClick={actions.reset} isBusy={isBusy} />
        <Button label={words.finish} onClick={actions.finish} isBusy={isBusy} look="main" />
      </div>
    );
  const isDone = checked?.missing.length === 0;
  const hasNext = !exam || step + 1 < steps;
  return (
    <div class="buttons">
      {isDone && hasNext ? (
        <Button label={exam ? words.nextTask : words.next} onClick={actions.next} isBusy={isBusy} look="main" />
      ) : (
        <Button label={isBusy ? words.checking : words.check} onClick={actions.check} isBusy={isBusy} look="main" />
      )}
      {!hasNoMoreHints && <Button label={words.hint} onClick={actions.hint} isBusy={isBusy} />}
      <Button label={words.solution} onClick={actions.solution} isBusy={isBusy} />
      <Button label={words.reset} onClick={actions.reset} isBusy={isBusy} />
    </div>
  );
}

/** The tasks of an exam, which can be taken in any order. */
const Tasks = ({ of: { course, isBusy }, words, actions }: LabProps) => (
  <nav class="buttons" aria-label={words.tasks}>
    {course.exam?.tasks.map((title, i) => (
      <button
        key={title}
        type="button"
        title={title}
        aria-label={`${i + 1}: ${title}`}
        aria-current={i === course.step ? "step" : undefined}
        aria-disabled={isBusy || undefined}
        onClick={() => actions.task(i + 1)}
      >
        {i + 1}
      </button>
    ))}
  </nav>
);

type OnCode = (code: string) => ComponentChild;

interface ChecksProps extends Omit<LabProps, "actions"> {
  readonly onCode: OnCode;
}

/** The results of checks and hints. A new hint is scrolled into view, and screen readers read only that. */
function Checks({ of: { checked, hints, solution, trouble }, words, onCode }: ChecksProps) {
  const place = useRef<HTMLDivElement>(null);
  useEffect(
    () => place.current?.lastElementChild?.scrollIntoView({ block: "nearest" }),
    [checked, hints.length, solution, trouble],
  );
  return (
    <div ref={place} role="status" aria-atomic={false} class="checks">
      {checked?.missing.length === 0 && <p class="done">✓ {words.done}</p>}
      {checked?.why && <Markdown text={checked.why} onCode={onCode} />}
      {checked?.missing.map(({ text, found, why }) => (
        <div key={text} class="undone">
          <Markdown text={`✕ ${text}`} />
          {found && <pre>{found}</pre>}
          {why && <p class="why">{why}</p>}
        </div>
      ))}
      {hints.map((hint) => (
        <div key={hint} class="hint">
          <strong>{words.hint}</strong>
          <Markdown text={hint} onCode={onCode} />
        </div>
      ))}
      {solution && <Code text={solution}>{onCode(solution)}</Code>}
      {trouble && <p class="undone">{trouble}</p>}
    </div>
  );
}

export function Lab({ of, words, actions }: LabProps) {
  const { course, result } = of;
  const { title, intro, step, steps, now, exam, terminal } = course;
  const onCode: OnCode = (code) =>
    terminal && (
      <button type="button" class="use" onClick={() => actions.type(code)}>
        {words.copyToTerminal}
      </button>
    );
  const at = Math.min(step + 1, steps);
  return (
    <section class="lab" aria-labelledby="lab">
      <p class="course">
        {title}
        {exam && ` · ${exam.finished ? words.examOver : words.minutesLeft(exam.minutesLeft)}`}
      </p>
      <progress max={steps} value={at} aria-label={words.step(at, steps)} />
      {exam && <Tasks of={of} words={words} actions={actions} />}
      {now && step === 0 && <Markdown text={intro} onCode={onCode} />}
      {now && <p class="place">{words.step(at, steps)}</p>}
      <h2 id="lab">{now ? inline(now.title) : `✓ ${words.finished}`}</h2>
      {now && <Markdown text={now.text} onCode={onCode} />}
      {(now || exam) && <Buttons of={of} words={words} actions={actions} />}
      {course.next && <p>{inline(words.nextLab(course.next))}</p>}
      <Checks of={of} words={words} onCode={onCode} />
      {result && <Result of={result} again={course.again} words={words} />}
    </section>
  );
}
