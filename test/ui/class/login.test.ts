import { afterEach, expect, it, vi } from "vitest";
import { showJoinPage } from "../../../ui/class/join.js";
import type { JoinResponse } from "../../../ui/protocol/class.js";
import type { PageApi } from "../../../ui/requests/api.js";
import { openBrowser, readAloud } from "../browser.js";

afterEach(() => void vi.useRealTimers());

it("rejects a wrong login code, and retries a rate-limited one after the delay", async () => {
  vi.useFakeTimers();
  const answers: JoinResponse[] = [{}, { waitMs: 5000 }, { token: "learner.x" }];
  const [asked, opened]: [string[], string[]] = [[], []];
  const request = async (path: string): Promise<never> => {
    asked.push(path);
    return answers.shift() as never;
  };
  const page = openBrowser();
  showJoinPage(page, { request } as unknown as PageApi, (token) => void opened.push(token));
  const type = async (code: string): Promise<void> => {
    (page.querySelector("input") as HTMLInputElement).value = code;
    page.querySelector("button")?.click();
    await vi.advanceTimersByTimeAsync(0);
  };
  await type("abc def");
  expect(readAloud(page)).toContain("That code is not valid.");
  await type("acd-346");
  expect(readAloud(page)).toContain("Too many wrong codes were entered.");
  await vi.advanceTimersByTimeAsync(4999);
  expect(opened).toEqual([]);
  await vi.advanceTimersByTimeAsync(1);
  expect(opened).toEqual(["learner.x"]);
  expect(asked).toEqual(["/door?code=abc+def", "/door?code=acd-346", "/door?code=acd-346"]);
});
