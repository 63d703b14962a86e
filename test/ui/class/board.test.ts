import { afterEach, describe, expect, it, vi } from "vitest";
import { type PageApi, PageRefusal } from "../../../ui/api.js";
import { startBoard } from "../../../ui/class/board.js";
import type { Board } from "../../../ui/class/state.js";
import { waitFor } from "../../support/wait-for.js";
import { openBrowser, readAloud } from "../browser.js";

const ana = { id: "ana", name: "Ana", page: "/#x", code: "abc-def", step: 0, vain: 0, quietMs: 0, hasCome: true };
const board: Board = { title: "Pods", steps: 2, minutes: 10, language: "en", url: "http://class/", learners: [ana] };
let end = new AbortController();
afterEach(() => {
  end.abort();
  end = new AbortController();
});

/** A server that answers with what `answer` says; returns the page, and what was asked. */
function open(answer: (path: string) => unknown) {
  const asked: string[] = [];
  const page = openBrowser();
  const ask = async (path: string): Promise<never> => {
    asked.push(path);
    return answer(path) as never;
  };
  startBoard(page, { ask } as unknown as PageApi, end.signal);
  return { page, asked, shown: (text: string) => waitFor(() => expect(readAloud(page)).toContain(text)) };
}

describe("the board in a browser", () => {
  it("resets a step when the teacher is sure", async () => {
    const { page, asked, shown } = open((path) => (path === "/board" ? board : {}));
    await shown("1 learner, 0 done, 0 stuck");
    const confirm = vi.fn().mockReturnValueOnce(false).mockReturnValue(true);
    vi.stubGlobal("confirm", confirm);
    const press = (): void => page.querySelector<HTMLElement>("td button")?.click();
    press();
    expect(asked).toEqual(["/board"]);
    press();
    await waitFor(() => expect(asked).toEqual(["/board", "/board/reset?learner=ana", "/board"]));
    expect(confirm).toHaveBeenLastCalledWith(
      expect.stringContaining("Everything Ana has done since then will be lost."),
    );
    vi.unstubAllGlobals();
  });
  it("says that nobody answers, and that a link is wrong", async () => {
    const lost = open(() => {
      throw new TypeError("fetch failed");
    });
    await lost.shown("The class server is not responding.");
    const wrong = open(() => {
      throw new PageRefusal("no", 401);
    });
    await wrong.shown("This page needs the link that mockube class prints.");
  });
});
