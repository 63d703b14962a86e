/** Opens the running lab of a course or class, after waiting for it to start. */
import { render } from "preact";
import { startApp } from "../app/index.js";
import { initialLanguage } from "../browser/language.js";
import { Notice } from "../markdown/notice.js";
import { hasKit } from "../protocol/class-tokens.js";
import type { LabRun } from "../protocol/course.js";
import { isCourseToken, tokenForRun } from "../protocol/course-tokens.js";
import { createPageApi, type PageApi, PageRequestError } from "../requests/api.js";
import { textsFor as classTextsFor } from "../texts/class.js";
import { textsFor } from "../texts/index.js";

const POLL_MS = 500;

export async function startCurrentLab(root: HTMLElement, server: PageApi, token: string): Promise<void> {
  const texts = textsFor(initialLanguage());
  document.documentElement.lang = texts.language;
  const show = (text: string): void => render(<Notice text={text} />, root);
  const refusal = hasKit(token) ? classTextsFor(texts.language).closedLink : texts.noToken;
  for (;;) {
    try {
      const { id, isStarting, error = "" } = await server.request<LabRun>("/run");
      if (id) {
        const runToken = tokenForRun(token, id);
        return startApp(root, createPageApi(runToken, location.origin), undefined, runToken);
      }
      if (!isStarting && isCourseToken(token)) return location.replace(`/?course${location.hash}`);
      show(isStarting ? texts.labIsStarting : classTextsFor(texts.language).askToRetry(error));
    } catch (error) {
      if (error instanceof PageRequestError) return show(error.code === 401 ? refusal : error.message);
      show(texts.lost);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
