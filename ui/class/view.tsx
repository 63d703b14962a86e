/** The teacher's board, with a row for each learner. */
import { inline } from "../lab/markdown.js";
import { ThemeButton } from "../views/theme.js";
import type { Board, LearnerRow } from "./state.js";
import { isStuck } from "./stuck.js";
import type { BoardWords } from "./words.js";

const MINUTE_MS = 60_000;

interface LearnerProps {
  readonly of: LearnerRow;
  readonly board: Board;
  readonly words: BoardWords;
  readonly reset: (learner: LearnerRow) => void;
}

function LastCheck({ of: { step, missing, hasCome }, board: { steps }, words }: Omit<LearnerProps, "reset">) {
  if (step >= steps) return <td />;
  if (!missing) return <td class="quiet">{hasCome ? words.notChecked : words.notCome}</td>;
  if (missing.length === 0) return <td class="done">✓ {words.found}</td>;
  return (
    <td>
      <ul>
        {missing.map((one) => (
          <li key={one}>{inline(one)}</li>
        ))}
      </ul>
    </td>
  );
}

function Learner({ of, board, words, reset }: LearnerProps) {
  const { name, code, page, step, quietMs, hasCome } = of;
  const { steps } = board;
  const [isDone, stuck] = [step >= steps, isStuck(of, board)];
  return (
    <tr class={stuck ? "stuck" : isDone ? "finished" : undefined}>
      <th scope="row">
        {name} <code>{code}</code>
        {stuck && <span class="sign"> ▲ {words.stuck}</span>}
      </th>
      <td>
        <progress max={steps} value={step} aria-hidden="true" />{" "}
        {isDone ? <span class="done">✓ {words.finished}</span> : words.stepOf(step + 1, steps)}
      </td>
      <LastCheck of={of} board={board} words={words} />
      <td class="quiet">{!isDone && hasCome && words.minutes(Math.floor(quietMs / MINUTE_MS))}</td>
      <td>
        <div class="buttons">
          <a href={page} target="_blank" rel="noopener" aria-label={words.lookAt(name)}>
            {words.look}
          </a>
          {!isDone && (
            <button type="button" aria-label={words.resetOf(name)} onClick={() => reset(of)}>
              {words.reset}
            </button>
          )}
        </div>
      </td>
    </tr>
  );
}

export interface BoardState {
  readonly words: BoardWords;
  /** Undefined until the server has answered. */
  readonly board: Board | undefined;
  /** An error message. */
  readonly trouble: string | undefined;
}

export function BoardPage({ words, board, trouble, reset }: BoardState & Pick<LearnerProps, "reset">) {
  const learners = board?.learners ?? [];
  const done = learners.filter(({ step }) => step >= (board?.steps ?? 0)).length;
  const stuck = learners.filter((one) => board && isStuck(one, board)).length;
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
          <p>
            {words.join} <strong class="address">{board.url}</strong>
          </p>
        )}
        {board && (
          <table aria-label={words.board}>
            <thead>
              <tr>
                {[words.learner, words.step, words.lastCheck, words.quiet].map((title) => (
                  <th key={title} scope="col">
                    {title}
                  </th>
                ))}
                <td />
              </tr>
            </thead>
            <tbody>
              {learners.map((learner) => (
                <Learner key={learner.id} of={learner} board={board} words={words} reset={reset} />
              ))}
            </tbody>
          </table>
        )}
      </main>
    </>
  );
}
