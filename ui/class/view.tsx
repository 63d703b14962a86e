/** The teacher's board, with a row for each learner. */
import { useState } from "preact/hooks";
import { inline } from "../lab/markdown.js";
import { ThemeButton } from "../views/theme.js";
import type { Board, LearnerRow } from "./state.js";
import { isFinished, isStuck } from "./stuck.js";
import type { BoardWords } from "./texts.js";

const MINUTE_MS = 60_000;

export interface BoardActions {
  reset(learner: LearnerRow): void;
  start(lab: Board["labs"][number]): void;
  retry(): void;
  download(): void;
}

interface LearnerProps {
  readonly of: LearnerRow;
  readonly board: Board;
  readonly words: BoardWords;
  readonly actions: BoardActions;
}

function Step({ of, board, words }: Omit<LearnerProps, "actions">) {
  const { step, exam, isStarting, error } = of;
  if (isStarting || error) return <td class="quiet">{isStarting && words.starting}</td>;
  if (exam)
    return <td class={exam.passed ? "step done" : "step"}>{words.score(exam.points, exam.all, exam.passed)}</td>;
  return (
    <td class="step">
      <progress max={board.steps} value={step} aria-hidden="true" />{" "}
      {isFinished(of, board) ? <span class="done">✓ {words.finished}</span> : words.stepOf(step + 1, board.steps)}
    </td>
  );
}

function LastCheck({ of, board, words }: Omit<LearnerProps, "actions">) {
  const { missing, hasCome, isStarting, error } = of;
  if (error) return <td class="undone">{error}</td>;
  if (isStarting || isFinished(of, board)) return <td />;
  if (!missing) return <td class="quiet">{hasCome ? words.notChecked : words.notCome}</td>;
  if (missing.length === 0) return <td class="done">✓ {words.found}</td>;
  return (
    <td>
      <ul>
        {missing.map((message) => (
          <li key={message}>{inline(message)}</li>
        ))}
      </ul>
    </td>
  );
}

function Learner({ of, board, words, actions }: LearnerProps) {
  const { name, code, page, quietMs, hasCome, hints, solutions, isStarting, error } = of;
  const [isDone, stuck] = [isFinished(of, board), isStuck(of, board)];
  const help = [hints > 0 && words.hints(hints), solutions > 0 && words.solutions(solutions)].filter(Boolean);
  return (
    <tr class={stuck ? "stuck" : isDone ? "finished" : undefined}>
      <th scope="row">
        {name} <code>{code}</code>
        {stuck && <span class="sign"> ▲ {words.stuck}</span>}
      </th>
      <Step of={of} board={board} words={words} />
      <LastCheck of={of} board={board} words={words} />
      {!board.isExam && <td class="short">{help.join(", ") || undefined}</td>}
      <td class="short quiet" data-label={words.quiet}>
        {!isDone && hasCome && words.minutes(Math.floor(quietMs / MINUTE_MS))}
      </td>
      <td>
        <div class="buttons">
          <a href={page} target="_blank" rel="noopener" aria-label={words.lookAt(name)}>
            {words.look}
          </a>
          {!isDone && !isStarting && !error && (
            <button type="button" aria-label={words.resetOf(name)} onClick={() => actions.reset(of)}>
              {words.reset}
            </button>
          )}
        </div>
      </td>
    </tr>
  );
}

/** Starts another lab, by default the next of the course, and downloads the results. */
function ClassControls({ board, words, actions }: Omit<LearnerProps, "of">) {
  const { labs, isStarting } = board;
  const [chosen, choose] = useState<string>();
  const following = labs[(labs.findIndex(({ id }) => id === board.lab) + 1) % labs.length];
  const next = labs.find(({ id }) => id === chosen) ?? following;
  return (
    <div class="buttons">
      <label for="next-lab">{words.nextLab}</label>
      <select id="next-lab" value={next.id} onChange={({ currentTarget }) => choose(currentTarget.value)}>
        {labs.map(({ id, title }) => (
          <option key={id} value={id}>
            {title}
          </option>
        ))}
      </select>
      <button type="button" aria-disabled={isStarting || undefined} onClick={() => isStarting || actions.start(next)}>
        {isStarting ? words.starting : words.start}
      </button>
      <button type="button" onClick={actions.download}>
        {words.download}
      </button>
    </div>
  );
}

function Failures({ board, words, actions }: Omit<LearnerProps, "of">) {
  const names = board.learners.filter(({ error }) => error).map(({ name }) => name);
  if (names.length === 0 || board.isStarting) return null;
  return (
    <p role="alert" class="undone">
      {words.notStarted(names)}{" "}
      <button type="button" onClick={actions.retry}>
        {words.retry}
      </button>
    </p>
  );
}

export interface BoardState {
  readonly words: BoardWords;
  /** Undefined until the server has answered. */
  readonly board: Board | undefined;
  /** An error message. */
  readonly trouble: string | undefined;
}

export function BoardPage({ words, board, trouble, actions }: BoardState & Pick<LearnerProps, "actions">) {
  const learners = board?.learners ?? [];
  const done = learners.filter((learner) => board && isFinished(learner, board)).length;
  const stuck = learners.filter((learner) => board && isStuck(learner, board)).length;
  return (
    <>
      <header>
        <h1>mockube</h1>
        <span>{board?.title ?? words.board}</span>
        <strong class="summary" role="status">
          {board && words.summary(learners.length, done, stuck)}
        </strong>
        <ThemeButton label={words.theme} />
        <p role="alert" class="trouble">
          {trouble}
        </p>
      </header>
      <main class="board">
        {board && (
          <div class="above">
            <p>
              {words.join} <strong class="address">{board.url}</strong>
            </p>
            <ClassControls key={board.round} board={board} words={words} actions={actions} />
          </div>
        )}
        {board && <Failures board={board} words={words} actions={actions} />}
        {board && (
          <table aria-label={words.board}>
            <thead>
              <tr>
                {[words.learner, words.step, words.lastCheck, ...(board.isExam ? [] : [words.help]), words.quiet].map(
                  (title) => (
                    <th key={title} scope="col" class={title === words.lastCheck ? "last-check" : undefined}>
                      {title}
                    </th>
                  ),
                )}
                <td />
              </tr>
            </thead>
            <tbody>
              {learners.map((learner) => (
                <Learner key={learner.id} of={learner} board={board} words={words} actions={actions} />
              ))}
            </tbody>
          </table>
        )}
      </main>
    </>
  );
}
