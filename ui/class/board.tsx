/** Starts the teacher's board, which polls the class's progress. */
import { render } from "preact";
import { type PageApi, PageRequestError } from "../api.js";
import { Notice } from "../views/notice.js";
import { saveFile } from "./save-file.js";
import type { Board, ResultsFile } from "./state.js";
import { isFinished } from "./stuck.js";
import { textsFor } from "./texts.js";
import { type BoardActions, BoardPage, type BoardState } from "./view.js";

const POLL_MS = 2000;

/** Runs the teacher's board until the signal is aborted. */
export function startBoard(root: HTMLElement, server: PageApi, signal = new AbortController().signal): void {
  let state: BoardState = { texts: textsFor(navigator.language), board: undefined, problem: undefined };
  /** The last action's error message, shown until the next action. */
  let actionError: string | undefined;
  const setState = (change: Partial<BoardState>): void => {
    state = { ...state, ...change };
    document.documentElement.lang = state.texts.language;
    render(<BoardPage {...state} actions={actions} />, root);
  };

  /** Reloads the board. Returns false if the token is invalid. */
  async function refresh(): Promise<boolean> {
    try {
      const board = await server.request<Board>("/board");
      setState({ board, texts: textsFor(board.language), problem: actionError });
    } catch (error) {
      if (error instanceof PageRequestError && error.code === 401) {
        render(<Notice text={state.texts.refused} />, root);
        return false;
      }
      setState({ problem: state.texts.lost });
    }
    return true;
  }

  /** Waits for a teacher's action to finish, then reloads the board and shows any error. */
  async function runAction(request: Promise<unknown>): Promise<void> {
    actionError = undefined;
    await request.catch((error: Error) => {
      actionError = error.message;
    });
    await refresh();
  }

  const actions: BoardActions = {
    reset({ id, name }) {
      if (confirm(state.texts.sure(name)))
        void runAction(server.request(`/board/reset?${new URLSearchParams({ learner: id })}`, {}));
    },
    start({ id, title }) {
      const board = state.board as Board;
      const unfinished = board.learners.filter((learner) => learner.hasCome && !isFinished(learner, board));
      const endsExams = unfinished.some(({ ownLab }) => (ownLab ?? board).isExam);
      if (!confirm(state.texts.sureToStart(title, unfinished.length, endsExams))) return;
      setState({ board: { ...board, isStarting: true } });
      void runAction(
        server.request(`/board/start?${new URLSearchParams({ lab: id, round: String(board.round) })}`, {}),
      );
    },
    setSelfPaced(isSelfPaced) {
      setState({ board: { ...(state.board as Board), isSelfPaced } });
      void runAction(server.request(`/board/pace?own=${isSelfPaced}`, {}));
    },
    retry: () => void runAction(server.request("/board/retry", {})),
    download: () =>
      void runAction(server.request<ResultsFile>("/board/results").then(({ csv }) => saveFile("results.csv", csv))),
  };

  async function poll(): Promise<void> {
    while (!signal.aborted) {
      if (!document.hidden) {
        const isTokenValid = await refresh();
        if (!isTokenValid) return;
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }
  void poll();
}
