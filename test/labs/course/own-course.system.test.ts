/** A teacher's folder of labs, in Chromium for one learner, and in a class that is resumed. */
import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { openClass } from "../../../labs/class/class.js";
import { openCourse as serveCourse } from "../../../labs/course/index.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import type { Board } from "../../../ui/protocol/class.js";
import type { LabRun } from "../../../ui/protocol/course.js";
import { tokenForRun } from "../../../ui/protocol/course-tokens.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { mockube } from "../../cli/mockube.js";
import { accessibilityViolations, ENDED_RUN, useChromium } from "../../support/chromium.js";
import { hasTool } from "../../support/tools.js";
import { WAIT_MS } from "../../support/wait-for.js";
import { writeLab } from "./own-labs.js";

const SVG = `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20" onload="top.ran = true">
<script>top.ran = true</script><rect width="40" height="20" fill="teal"/></svg>`;

let home: string;
let labs: string;
beforeEach(() => {
  home = mkdtempSync(path.join(os.tmpdir(), "own-"));
  labs = path.join(home, "my labs");
  const text = "![A box](box.svg) ![Lost](../box.svg)\n\n```sh\ncat note.txt\n```";
  const first = writeLab(labs, "1-hard", {
    fields: "level: advanced",
    text: `${text}\n### Missing: there\nNo.\n## Two`,
  });
  const checks = [{ name: "there", run: "cat note.txt", prints: "saved-42" }];
  const steps = [1, 2].map(() => ({ checks, solution: "true" }));
  writeFileSync(path.join(first, "lab.yaml"), JSON.stringify({ level: "advanced", minutes: 5, steps }));
  for (const folder of [first, labs]) writeFileSync(path.join(folder, "box.svg"), SVG);
  writeFileSync(path.join(first, "files/note.txt"), "saved-");
  writeLab(labs, "2-easy");
  writeLab(labs, "3-broken", { fields: "level: none" });
  return () => rmSync(home, { recursive: true, force: true });
});

describe.runIf(CHROMIUM && hasTool("kubectl"))("a teacher's folder in Chromium", () => {
  const browser = useChromium();
  async function openCourse(env = {}) {
    const command = mockube(["course", "--no-open", "--port", "0", "--labs", labs, "yaml"], {
      env: { HOME: home, SHELL: "bash", LANG: "C.UTF-8", ...env },
    });
    const url = await vi.waitUntil(() => /http\S+(?=\n)/.exec(command.output())?.[0], WAIT_MS);
    // 409 is the response for the image outside the lab's folder.
    browser.allowErrors(new RegExp(`${ENDED_RUN.source}|status of 409`));
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(url);
    const stop = async () => {
      await page.close();
      command.kill("SIGINT");
      return command.ended;
    };
    return { page, stop, press: (name: string) => page.getByRole("button", { name, exact: true }).click() };
  }

  it("is served in the teacher's order, with images, earlier steps and unsaved edits", async () => {
    const { page, press, stop } = await openCourse();
    await page.getByText(/3-broken is not a valid lab/).waitFor();
    expect(await page.locator(".lab-list h3").allTextContents()).toEqual([
      "Lab 1-hard",
      "Lab 2-easy",
      "Define objects in YAML",
    ]);
    await page.getByText("It is about a.yaml.").first().waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);

    await press("Start: Lab 1-hard");
    const image = page.getByRole("img", { name: "A box" });
    await expect.poll(() => image.evaluate((element) => element.naturalWidth)).toBe(40);
    expect(await page.evaluate("window.ran")).toBeUndefined();
    await page.getByText("Lost (the image ../box.svg is not in the lab's folder)").waitFor();

    await press("Editor");
    await page.getByLabel("File").selectOption("note.txt");
    await page.locator(".cm-line", { hasText: "saved-" }).click();
    await page.keyboard.press("End");
    await page.keyboard.type("42");
    await press("Check");
    await page.getByRole("dialog", { name: /unsaved changes in note.txt/ }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.keyboard.press("Escape");
    expect(readFileSync(path.join(home, ".mockube/labs/1-hard/files/note.txt"), "utf8")).toBe("saved-");
    // The edits are noticed after a reload too, when the editor has not been loaded.
    await press("Close the editor");
    await page.reload();
    await page.locator(".xterm-rows", { hasText: /[$#]\s*$/ }).waitFor();
    await press("Run");
    await press("OK");
    await page.locator(".xterm-rows", { hasText: "saved-42" }).waitFor();
    await press("Check");
    await press("Next step");

    await page.getByText("Earlier steps").click();
    await page.locator(".earlier").getByText("One").click();
    await page.locator(".earlier").getByRole("img", { name: "A box" }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await press("Check");
    await press("Next lab: Lab 2-easy");
    await page.locator(".lab-heading", { hasText: "Lab 2-easy" }).waitFor();
    expect(await stop()).toMatchObject({ code: 0, stderr: expect.stringContaining("3-broken is not a valid lab") });
  });

  // Only Linux has a second loopback address by default.
  it.runIf(process.platform === "linux")("listens on --host, and still requires its token", async () => {
    const args = ["course", "--no-open", "--host", "127.0.0.2", "--port", "0", "--labs", labs];
    const command = mockube(args, { env: { HOME: home } });
    const [, origin, token] = await command.shows(/(http:\/\/127\.0\.0\.2:\d+)\S+#(\S+)\n/);
    const status = async (authorization: string): Promise<number> =>
      (await fetch(`${origin}/course`, { headers: { authorization } })).status;
    expect([await status(""), await status(`Bearer ${token}`)]).toEqual([401, 200]);
    command.kill("SIGTERM");
    expect((await command.ended).code).toBe(0);
  });

  it("says how to install kubectl, until it is on the PATH", async () => {
    symlinkSync(process.execPath, path.join(home, "node"));
    const { page, stop } = await openCourse({ PATH: home });
    const guide = page.getByRole("link", { name: "installation guide" });
    await guide.waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    symlinkSync(process.execPath, path.join(home, "kubectl"));
    await guide.waitFor({ state: "hidden" });
    await stop();
  });
});

it("serves a lab whose name could not be sent in a header", async () => {
  vi.stubEnv("HOME", home);
  const lab = writeLab(home, "설정@1");
  const course = await serveCourse({ labs: [lab], port: 0, language: "en", executable: "mockube" });
  onTestFinished(() => course.stop().finally(() => vi.unstubAllEnvs()));
  const { origin, hash } = new URL(course.url);
  const token = hash.slice(1);
  const { id = "" } = await createPageApi(token, origin).request<LabRun>(`/course/start?lab=${encodeURI(lab)}`, {});
  expect(await createPageApi(tokenForRun(token, id), origin).request("/lab")).toMatchObject({ name: "설정@1" });
  await course.stop();
});

it("says how to install kubectl when a lab cannot start without it", async () => {
  vi.stubEnv("HOME", home);
  const lab = writeLab(home, "mine");
  appendFileSync(path.join(lab, "lab.yaml"), "  before: exit 127\n");
  const options = { labs: [lab], port: 0, language: "en", executable: "mockube", isKubectlMissing: async () => true };
  const course = await serveCourse(options);
  onTestFinished(() => course.stop().finally(() => vi.unstubAllEnvs()));
  const { origin, hash } = new URL(course.url);
  const run = await createPageApi(hash.slice(1), origin).request<LabRun>(`/course/start?lab=${encodeURI(lab)}`, {});
  expect(run.error).toMatch(/could not be prepared.*Install it/);
});

describe("a class with a teacher's labs", () => {
  async function run(settings: object, act: (board: Board, start: (lab: string) => Promise<Board>) => unknown) {
    const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
    const folder = path.join(home, "class");
    const opened = await openClass({ folder, address, port: 0, language: "en", pace: "instant", ...settings });
    onTestFinished(() => opened.stop());
    const [origin, token] = opened.boardLink.split("/#");
    const api = createPageApi(token, origin);
    const board = await api.request<Board>("/board");
    await act(board, (lab) => api.request(`/board/start?lab=${encodeURIComponent(lab)}&round=${board.round}`, {}));
    await opened.stop();
    return opened;
  }
  const titlesOf = ({ labs }: Board) => labs.map(({ title }) => title);

  it("starts with the first, starts no unlisted path, and keeps the list when it resumes", async () => {
    const expected = ["Lab 1-hard", "Lab 2-easy", "Your first pod"];
    const { problems } = await run(
      { names: ["Ana"], labs: [path.relative(".", labs), "first-pod"] },
      async (board, start) => {
        expect([board.title, titlesOf(board)]).toEqual(["Lab 1-hard", expected]);
        await expect(start(writeLab(home, "unlisted"))).rejects.toThrow("there is no such lab");
        await start("first-pod");
      },
    );
    expect(problems).toHaveLength(1);
    await run({}, (board) => expect([board.title, titlesOf(board)]).toEqual(["Your first pod", expected]));
    await run({ lab: "2-easy", again: true }, (board) => expect(board.title).toBe("Lab 2-easy"));
  });

  it("says what to do when its labs have moved, and then resumes without a new round", async () => {
    await run({ names: ["Ana"], labs: [labs] }, () => {});
    const moved = path.join(home, "moved");
    renameSync(labs, moved);
    await expect(run({}, () => {})).rejects.toThrow("pass --labs");
    await run({ labs: [moved] }, (board) => expect(board).toMatchObject({ title: "Lab 1-hard", round: 0 }));
  });

  it("keeps the lab that it opened with, and resumes when that has been deleted", async () => {
    const lab = path.join(labs, "2-easy");
    await run({ names: ["Ana"], lab }, (_, start) => start("first-pod"));
    await run({}, (board) => expect(titlesOf(board).slice(0, 2)).toEqual(["Lab 2-easy", "Your first pod"]));
    rmSync(lab, { recursive: true });
    const { problems } = await run({}, (board) => expect(titlesOf(board)[0]).toBe("Your first pod"));
    expect(problems).toEqual([[expect.stringContaining("2-easy")]]);
  });
});
