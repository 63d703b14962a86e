/** A learner who takes labs in Chromium and never types a `mockube` command, alone and in a class. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Page } from "playwright-core";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import type { ResultsFile } from "../../../ui/protocol/class.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { mockube } from "../../cli/mockube.js";
import { accessibilityViolations, ENDED_RUN, type TestBrowser, useChromium } from "../../support/chromium.js";
import { hasTool } from "../../support/tools.js";
import { WAIT_MS } from "../../support/wait-for.js";
import { describeSandboxed, SANDBOX } from "../laptop/sandbox.js";

const THREE_LABS_MS = 600_000;

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true });
const shown = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
const onScreen = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator(".screen:not([hidden]) .xterm-rows", { hasText: text }).waitFor();
const atPrompt = (page: Page): Promise<void> => onScreen(page, /[$#]\s*$/);

let commandCount = 0;
/** Runs a command, or what was pasted, and waits for its end. */
async function run(page: Page, command = ""): Promise<void> {
  await page.locator(".screen:not([hidden]) textarea").focus();
  await page.keyboard.type(`${command}; echo ended-$((${++commandCount} * 7))\n`);
  await onScreen(page, `ended-${commandCount * 7}`);
}

async function runSolution(page: Page): Promise<void> {
  await atPrompt(page);
  await button(page, "Solution").click();
  const solution = page.locator(".checks .code").last();
  const lines = String(await solution.locator("pre").textContent())
    .trim()
    .split("\n");
  expect(lines.join()).not.toContain("mockube");
  await page.locator(".checks .use").last().click();
  await onScreen(page, String(lines.at(-1)).slice(0, 12));
  await page.keyboard.press("Enter");
  await run(page, ":");
}

async function replaceLine(page: Page, old: string, text: string): Promise<void> {
  await page.locator(".cm-line", { hasText: old }).click();
  await page.keyboard.press("End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.insertText(text);
  await button(page, "Save").click();
}

/** The steps of the lab `yaml` that are solved without their solution. */
const YAML_STEPS: Record<number, (page: Page) => Promise<void>> = {
  async 1(page) {
    await page.locator(".code", { hasText: "kubectl apply" }).getByRole("button", { name: "Run" }).click();
    await onScreen(page, "web created");
  },
  async 2(page) {
    await button(page, "web.yaml").first().click();
    await replaceLine(page, "replicas: 2", "replicas: three");
    await page.locator(".cm-line[data-problem]", { hasText: "three" }).waitFor();
    await replaceLine(page, "replicas: three", "replicas: 3");
    await shown(page, "A dry run found no errors.");
    await button(page, "Close the editor").click();
    await page.locator("#editor-button:focus").waitFor();
    await run(page, "k apply -f web.yaml");
  },
};

async function finishLab(page: Page, title: string, steps: number, own: typeof YAML_STEPS = {}): Promise<void> {
  await page.locator(".lab-heading", { hasText: title }).waitFor();
  await atPrompt(page);
  for (let step = 1; step <= steps; step++) {
    await shown(page, `Step ${step} of ${steps}`);
    await (own[step] ?? runSolution)(page);
    // A check waits only some seconds for the cluster. On a busy machine, the learner has to ask again.
    const done = page.getByText("✓ Done!").first();
    await vi.waitFor(async () => {
      if (!(await done.isVisible())) await button(page, "Check").click();
      await done.waitFor({ timeout: 8000 });
    }, WAIT_MS);
    if (step < steps) await button(page, "Next step").click();
  }
  await shown(page, "✓ All steps are done.");
}

/** Starts at the course page, and returns to it. */
async function takeThreeLabs(page: Page): Promise<void> {
  await shown(page, /^0 of \d+ labs finished/);
  expect(await accessibilityViolations(page)).toEqual([]);
  await button(page, "Start: Reach your pods through a Service").press("Enter");
  await finishLab(page, "Reach your pods through a Service", 3);
  expect(await accessibilityViolations(page)).toEqual([]);
  await button(page, "Next lab: Define objects in YAML").click();
  await finishLab(page, "Define objects in YAML", 5, YAML_STEPS);
  await button(page, /^Next lab/).click();
  await finishLab(page, "Configure pods with ConfigMaps and Secrets", 5);
  await page.getByRole("link", { name: "All labs" }).first().click();
  await shown(page, /^3 of \d+ labs finished/);
  expect(await accessibilityViolations(page)).toEqual([]);
}

async function openPage(browser: TestBrowser, url: string): Promise<Page> {
  browser.allowErrors(ENDED_RUN);
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  page.setDefaultTimeout(WAIT_MS);
  await page.addLocatorHandler(page.getByRole("dialog"), () => button(page, "OK").click());
  await page.goto(url);
  return page;
}

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "course-"));
  return () => rmSync(folder, { recursive: true, force: true });
});

describe.runIf(CHROMIUM && hasTool("kubectl"))("mockube course in Chromium", () => {
  const browser = useChromium();
  let command: ReturnType<typeof mockube>;
  let url: string;
  const pages: Page[] = [];
  beforeEach(async () => {
    command = mockube(["course", "--no-open", "--port", "0"], {
      env: { HOME: folder, SHELL: "bash", LANG: "C.UTF-8" },
    });
    url = await vi.waitUntil(() => /http\S+(?=\n)/.exec(command.output())?.[0], WAIT_MS);
  });
  afterEach(async () => {
    await Promise.all(pages.splice(0).map((page) => page.close()));
    command.kill("SIGINT");
    expect(await command.ended).toMatchObject({ code: 0, stderr: "" });
  });

  it(
    "takes a learner through three labs",
    async () => {
      pages.push(await openPage(browser, url));
      await takeThreeLabs(pages[0]);
    },
    THREE_LABS_MS,
  );

  it("explains a field that cannot change and another namespace, and then shows that lab in the list", async () => {
    const page = await openPage(browser, url);
    pages.push(page);
    await button(page, "Start: Keep and recover data with volumes").click();
    await atPrompt(page);
    await button(page, "claim.yaml").first().click();
    await replaceLine(page, "storageClassName: fast", "storageClassName: standard");
    await shown(page, "PersistentVolumeClaim diary, spec: the existing object does not accept this change");
    expect(await page.locator(".editor-foot .undone").count()).toBe(0);
    await button(page, "Close the editor").click();

    await run(page, "k config set-context --current --namespace=shop");
    await shown(page, "kubectl now uses the namespace");

    await page.getByRole("link", { name: "All labs" }).first().click();
    const suggested = page.locator(".lab-list li", { has: page.locator("button.main") });
    expect(await suggested.textContent()).toContain("volumes");
    await expect.poll(async () => (await suggested.boundingBox())?.y).toBeLessThan(768);
  });

  it("moves every open page to the lab that one of them starts, in the language of the list", async () => {
    const first = await openPage(browser, url);
    pages.push(first);
    await button(first, "Start: Your first pod").click();
    await atPrompt(first);
    await run(first, "k run old --image nginx; mockube lab start yaml");
    await onScreen(first, "this terminal belongs to a running lab");
    await first.locator('[data-choose="Pod/default/old"]').first().waitFor();

    const second = await openPage(browser, url);
    pages.push(second);
    await shown(second, "labs finished");
    await second.getByLabel("Language").selectOption("ko");
    await button(second, /^시작: .*YAML/).click();
    await second.locator(".lab-heading", { hasText: /YAML.*단계/ }).waitFor();
    await first.locator(".lab-heading", { hasText: "Define objects in YAML" }).waitFor();
    await atPrompt(first);
    await run(first, "k get pods; ls");
    await onScreen(first, /No resources found[\s\S]*web\.yaml/);
    expect(await first.locator('[data-choose="Pod/default/old"]').count()).toBe(0);
  });
});

(CHROMIUM ? describeSandboxed : describe.runIf(false))("a class in Chromium", () => {
  const browser = useChromium();
  let opened: LabClass;
  let teacher: Page;
  let learner: Page;
  beforeEach(async () => {
    const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
    const settings = { folder, address, names: ["Ana"], port: 0, language: "en", openSandbox: SANDBOX };
    opened = await openClass({ ...settings, pace: "brisk" });
    teacher = await openPage(browser, opened.boardLink);
    learner = await openPage(browser, opened.learners[0].link);
  });
  afterEach(async () => {
    await Promise.all([teacher.close(), learner.close()]);
    await opened.stop();
  });
  const apiAt = (link: string) => createPageApi(link.split("/#")[1], link.split("/#")[0]);

  it(
    "takes a learner through three labs at their own pace, and the board follows",
    async () => {
      await shown(learner, "Step 1 of 4");
      expect(await learner.getByRole("link", { name: "All labs" }).count()).toBe(0);
      await teacher.getByRole("row", { name: /Ana.*1 of 4.*Start a pod/ }).waitFor();
      await teacher.getByLabel("Learners may go on at their own pace").click();
      await learner.getByRole("link", { name: "All labs" }).click();
      await takeThreeLabs(learner);

      await teacher.getByRole("row", { name: /Ana.*ConfigMaps and Secrets.*all done/ }).waitFor();
      expect(await accessibilityViolations(teacher)).toEqual([]);
      const { csv } = await apiAt(opened.boardLink).request<ResultsFile>("/board/results");
      expect(csv.match(/[\w-]+","(un)?finished/g)).toEqual([
        'first-pod","unfinished',
        'first-service","finished',
        'yaml","finished',
        'settings","finished',
      ]);
    },
    THREE_LABS_MS,
  );

  it("takes a learner who is looking at the list to the lab that the teacher starts", async () => {
    await learner.goto(opened.learners[0].link.replace("#", "?course#"));
    await shown(learner, "Your teacher starts the labs");
    await teacher.getByLabel("Next lab").selectOption("yaml");
    await button(teacher, "Start for everyone").click();
    await teacher.getByRole("dialog").waitFor({ state: "hidden" });
    await learner.locator(".lab-heading", { hasText: "Define objects in YAML" }).waitFor();
  });

  it("shows the learner's terminal only to the teacher, who cannot type into it, and keeps it off the disk", async () => {
    await shown(learner, "Your teacher can see your terminal.");
    await atPrompt(learner);
    await run(learner, "echo stuck-$((6 * 7))");
    await expect(apiAt(opened.learners[0].link).request("/mirror")).rejects.toMatchObject({ code: 404 });

    const link = await teacher.getByRole("link", { name: "View Ana's page" }).getAttribute("href");
    const visitLink = new URL(String(link), opened.url).href;
    await expect(apiAt(visitLink).request("/mirror", { keys: "ls\n" })).rejects.toMatchObject({ code: 404 });
    const visit = await openPage(browser, visitLink);
    const mirror = visit.getByRole("region", { name: "Ana's terminal (read-only)" });
    await mirror.getByText("stuck-42").waitFor();
    await mirror.locator(".mirrored").focus();
    await visit.keyboard.type("echo intruder\n");
    await atPrompt(visit);
    await run(visit, "echo teacher");
    await run(learner, "echo later-$((6 * 7))");
    await mirror.getByText("later-42").waitFor();
    expect(await mirror.locator(".mirrored").textContent()).not.toMatch(/intruder|teacher/);
    // A long line wraps at a phone's width, and no control sequence can keep the teacher's page busy.
    await visit.setViewportSize({ width: 390, height: 800 });
    await run(learner, "printf '\\033[2000000000S%0300d\\n' 7");
    const mirrored = mirror.getByText(/0{299}7/);
    expect(await mirrored.evaluate((view) => view.scrollWidth - view.clientWidth)).toBe(0);
    expect(await accessibilityViolations(visit)).toEqual([]);
    await Promise.all([visit.close(), learner.close(), teacher.close()]);

    await opened.stop();
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    expect(files.length).toBeGreaterThan(0);
    expect(
      files.filter(({ parentPath, name }) => readFileSync(path.join(parentPath, name)).includes("stuck-42")),
    ).toEqual([]);
  });
});
