/** Starts the teacher's board, and follows the class. */
import { render } from "preact";
import { type PageApi, PageRefusal } from "../api.js";
import { Notice } from "../views/notice.js";
import type { Board, LearnerRow } from "./state.js";
import { BoardPage, type BoardState } from "./view.js";
import { wordsFor } from "./words.js";

const PAUSE_MS = 2000;

/** Runs until the signal is aborted. */
export function startBoard(root: HTMLElement, server: PageApi, signal = new AbortController().signal): void {
  let state: BoardState = { words: wordsFor(navigator.language), board: undefined, trouble: undefined };
  const set = (change: Partial<BoardState>): void => {
    state = { ...state, ...change };
    document.documentElement.lang = state.words.language;
    render(<BoardPage {...state} reset={reset} />, root);
  };

  /** False if the token is invalid. */
  async function look(): Promise<boolean> {
    try {
      const board = await server.ask<Board>("/board");
      set({ board, words: wordsFor(board.language), trouble: undefined });
    } catch (error) {
      if (error instanceof PageRefusal && error.code === 401) {
        render(<Notice text={state.words.refused} />, root);
        return false;
      }
      set({ trouble: state.words.lost });
    }
    return true;
  }
  async function reset({ id, name }: LearnerRow): Promise<void> {
    if (!confirm(state.words.sure(name))) return;
    await server
      .ask(`/board/reset?${new URLSearchParams({ learner: id })}`, {})
      .catch((error: Error) => set({ trouble: error.message }));
    await look();
  }
  async function follow(): Promise<void> {
    while (!signal.aborted && (document.hidden || (await look())))
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  void follow();
}
