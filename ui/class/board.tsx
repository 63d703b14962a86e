/** Starts the teacher's board, which polls the class's progress. */

import { confirmInDialog } from "../components/dialog.js";
import { PolledPage } from "../polled-page.js";
import type { Board, LearnerRow, ResultsFile } from "../protocol/class.js";
import type { PageApi } from "../requests/api.js";
import { textsFor } from "../texts/class.js";
import { saveFile } from "./save-file.js";
import { isFinished } from "./stuck.js";
import { type BoardActions, BoardPage, type BoardState } from "./view.js";

/** Says where the teacher has seen a learner, so that the server can refuse if the learner has moved on. */
const asSeen = ({ id, run, step }: LearnerRow): Record<string, string> => ({
  learner: id,
  step: String(step),
  ...(run && { run }),
});

/** Runs the teacher's board until the signal is aborted. */
export function startBoard(root: HTMLElement, server: PageApi, signal = new AbortController().signal): void {
  const page = new PolledPage<BoardState>(
    root,
    { texts: textsFor(navigator.language), board: undefined, problem: undefined },
    (state) => <BoardPage {...state} actions={actions} />,
    () => server.request<Board>("/board").then((board) => ({ board, texts: textsFor(board.language) })),
  );
  const post = (path: string, query: Record<string, string>): void =>
    void page.runAction(server.request(`${path}?${new URLSearchParams(query)}`, {}));

  const actions: BoardActions = {
    async reset(learner) {
      const { id, name, step, stepTitle = "" } = learner;
      if (!(await confirmInDialog(page.state.texts.sure(name, step + 1, stepTitle.replaceAll("`", ""))))) return;
      const board = page.state.board as Board;
      const learners = board.learners.map((row) => (row.id === id ? { ...row, isResetting: true } : row));
      page.setState({ board: { ...board, learners } });
      post("/board/reset", asSeen(learner));
    },
    async skip(learner) {
      if (await confirmInDialog(page.state.texts.sureToSkip(learner.name, learner.step + 1)))
        post("/board/skip", asSeen(learner));
    },
    addTime: ({ id }, minutes) => post("/board/time", { learner: id, minutes: String(minutes) }),
    async retake(learner) {
      if (await confirmInDialog(page.state.texts.sureToRetake(learner.name))) post("/board/retake", asSeen(learner));
    },
    withhold(change) {
      page.setState({ board: { ...(page.state.board as Board), ...change } });
      const { isExamWithheld: exam, areSolutionsWithheld: solutions } = change;
      post("/board/withhold", exam === undefined ? { solutions: String(solutions) } : { exam: String(exam) });
    },
    async start({ id, title }) {
      const board = page.state.board as Board;
      const unfinished = board.learners.filter((learner) => learner.hasOpenedPage && !isFinished(learner, board));
      const endsExams = unfinished.some(({ ownLab }) => (ownLab ?? board).isExam);
      if (!(await confirmInDialog(page.state.texts.sureToStart(title, unfinished.length, endsExams)))) return;
      page.setState({ board: { ...(page.state.board as Board), isStarting: true } });
      post("/board/start", { lab: id, round: String(board.round) });
    },
    setSelfPaced(isSelfPaced) {
      page.setState({ board: { ...(page.state.board as Board), isSelfPaced } });
      post("/board/pace", { own: String(isSelfPaced) });
    },
    retry: () => void page.runAction(server.request("/board/retry", {})),
    async endExams() {
      const { learners, round } = page.state.board as Board;
      const running = learners.filter(({ clock }) => clock?.state === "running");
      if (await confirmInDialog(page.state.texts.sureToEnd(running.length)))
        post("/board/end", { round: String(round) });
    },
    download(isDetailed) {
      const [query, file] = isDetailed ? ["?detailed=true", "results-detailed.csv"] : ["", "results.csv"];
      void page.runAction(server.request<ResultsFile>(`/board/results${query}`).then(({ csv }) => saveFile(file, csv)));
    },
  };
  void page.poll(signal);
}
