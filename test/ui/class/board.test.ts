import { afterEach, describe, expect, it } from "vitest";
import { startBoard } from "../../../ui/class/board.js";
import { type PageApi, PageRequestError } from "../../../ui/requests/api.js";
import { waitFor } from "../../support/wait-for.js";
import { answerDialog, openBrowser, readAloud } from "../browser.js";
import { boardWith, row } from "./samples.js";

const board = boardWith();
let end = new AbortController();
afterEach(() => {
  end.abort();
  end = new AbortController();
});

/** Opens the board against a fake server. Returns the page and the requested paths. */
function open(answer: (path: string) => unknown) {
  const asked: string[] = [];
  const page = openBrowser();
  const request = async (path: string): Promise<never> => {
    asked.push(path);
    return answer(path) as never;
  };
  startBoard(page, { request } as unknown as PageApi, end.signal);
  return { page, asked, shown: (text: string) => waitFor(() => expect(readAloud(page)).toContain(text)) };
}

describe("the board in a browser", () => {
  it("resets a step only after the teacher confirms", async () => {
    const { page, asked, shown } = open((path) => (path === "/board" ? board : {}));
    await shown("1 learner, 0 done, 0 stuck");
    const press = (): void => page.querySelector<HTMLElement>("td button")?.click();
    press();
    expect(answerDialog("Cancel")).toContain("to the start of step 1");
    press();
    expect(asked).toEqual(["/board"]);
    answerDialog("OK");
    await waitFor(() => expect(asked).toEqual(["/board", "/board/reset?learner=ana&step=0", "/board"]));
  });
  it("names the learners whose lab did not start, and keeps showing why a retry was refused", async () => {
    const { page, shown } = open((path) => {
      if (path === "/board/retry") throw new PageRequestError("a lab is already starting", 409);
      return boardWith({ learners: [row({ error: "the disk is full" })] });
    });
    await shown("The lab did not start for Ana.");
    await shown("the disk is full");
    page.querySelector<HTMLElement>("[role=alert] button")?.click();
    await shown("a lab is already starting");
  });
  it("reports an unreachable server and an invalid link", async () => {
    const lost = open(() => {
      throw new TypeError("fetch failed");
    });
    await lost.shown("The class server is not responding.");
    const wrong = open(() => {
      throw new PageRequestError("no", 401);
    });
    await wrong.shown("This page needs the link that mockube class prints.");
  });
});
