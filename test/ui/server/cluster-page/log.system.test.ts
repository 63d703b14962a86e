import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { CHROMIUM } from "../../../../scripts/bench/browser.js";
import { accessibilityViolations } from "../../../support/chromium.js";
import { objectIn, pod, shell, useServedCluster, waitForText } from "./page.js";

describe.runIf(CHROMIUM)("a pod's log in a browser", () => {
  const served = useServedCluster();
  const logOf = (page: Page) => page.getByRole("log");
  const linesOf = async (page: Page): Promise<string[]> =>
    ((await logOf(page).textContent()) ?? "").trimEnd().split("\n");
  const numbers = (first: number, last: number): string[] =>
    Array.from({ length: last - first + 1 }, (_, i) => String(first + i));

  async function openLog(name: string, spec: object): Promise<Page> {
    // The kubelet refuses the log of a container that has not started.
    served.browser.allowErrors(/status of 400.*\/log\?/);
    await served.cluster.apply(pod(name, spec));
    const page = await served.open();
    await page.getByRole("searchbox").fill(name);
    await objectIn(page, `Pod/default/${name}`).click();
    return page;
  }
  const openScript = (name: string, script: string): Promise<Page> =>
    openLog(name, { restartPolicy: "Never", containers: [shell("app", script)] });

  it("shows nothing for a silent container beside a talkative one", async () => {
    const containers = [shell("talks", "echo hello; sleep infinity"), shell("silent", "sleep infinity")];
    const page = await openLog("two", { containers });
    await waitForText(logOf(page), "hello");
    await page.getByRole("combobox", { name: "Container" }).selectOption("silent");
    await expect.poll(() => linesOf(page), { timeout: 30_000 }).toEqual(["Nothing yet."]);
  });

  it("shows a last line that has no newline", async () => {
    const page = await openScript("unterminated", "echo first; printf result=42");
    await waitForText(logOf(page), "result=42");
    expect(await linesOf(page)).toEqual(["first", "result=42"]);
  });

  it("shows all of a log of a few hundred lines", async () => {
    const page = await openScript("short", "seq 303");
    await waitForText(logOf(page), "303");
    expect(await linesOf(page)).toEqual(numbers(1, 303));
    expect(await page.locator(".log-note").count()).toBe(0);
  });

  it("marks a long log as cut, and loads the rest", async () => {
    const page = await openScript("long", "seq 1001");
    await waitForText(logOf(page), "1001");
    await waitForText(page.locator(".log-note"), "Only the last 1,000 lines are shown.");
    expect(await linesOf(page)).toEqual(numbers(2, 1001));
    await page.getByRole("button", { name: "Show earlier lines" }).click();
    await page.locator(".log-note").waitFor({ state: "detached" });
    expect(await linesOf(page)).toEqual(numbers(1, 1001));
  });

  it("keeps the reader's place while the log grows, and when it loads earlier lines", async () => {
    const next = (file: string) => `until test -e ${file}; do sleep 0.1; done`;
    const script = `seq 3000; ${next("/first")}; seq 3001 3100; ${next("/second")}; seq 3101 3200; sleep infinity`;
    const page = await openScript("place", script);
    await waitForText(logOf(page), "3000");
    await served.cluster.exec("pod/place", ["touch", "/first"]);
    await waitForText(logOf(page), "3100");
    const firstVisibleLine = (): Promise<string> =>
      page.evaluate(`[...document.querySelectorAll(".log > span")]
        .find((line) => line.getBoundingClientRect().top >= line.parentElement.getBoundingClientRect().top).textContent`);
    await logOf(page).evaluate(
      (log) =>
        new Promise((resolve) => {
          log.onscroll = () => log.scrollTop < log.scrollHeight * 0.6 && resolve(undefined);
          log.scrollTop = log.scrollHeight / 2;
        }),
    );
    const place = await firstVisibleLine();
    await served.cluster.exec("pod/place", ["touch", "/second"]);
    await waitForText(logOf(page), "3200");
    expect(await firstVisibleLine()).toBe(place);
    await page.getByRole("button", { name: "Show earlier lines" }).click();
    await expect.poll(async () => (await linesOf(page)).length).toBe(3200);
    expect(await firstVisibleLine()).toBe(place);
  });

  it("resumes after the server was away, without repeating a line", async () => {
    const script = "echo before; until test -e /go; do sleep 1; done; echo after; sleep infinity";
    const page = await openScript("resumes", script);
    await waitForText(logOf(page), "before");
    const resume = served.interrupt();
    await waitForText(page.locator(".log-note"), "interrupted");
    await served.cluster.exec("pod/resumes", ["touch", "/go"]);
    await resume();
    await waitForText(logOf(page), "after");
    expect(await linesOf(page)).toEqual(["before", "after"]);
    expect(await page.locator(".log-note").count()).toBe(0);
  });

  it.each([
    ["an init container", { initContainers: [shell("ok", "true"), shell("broken", "echo no database; exit 1")] }],
    ["a second container", { containers: [shell("ok", "sleep infinity"), shell("broken", "echo no database; false")] }],
  ])("opens the log of %s that fails", async (what, spec) => {
    const page = await openLog(what.replaceAll(" ", "-"), { containers: [shell("app", "sleep infinity")], ...spec });
    await waitForText(logOf(page), "no database");
    expect(await page.getByRole("combobox", { name: "Container" }).inputValue()).toBe("broken");
  });

  it("leaves the output of an earlier run to Previous run", async () => {
    const script = "test -e /state/ran && sleep infinity; touch /state/ran; echo first run; exit 1";
    const page = await openLog("restarts", {
      containers: [{ ...shell("app", script), volumeMounts: [{ name: "state", mountPath: "/state" }] }],
      volumes: [{ name: "state", emptyDir: {} }],
    });
    await waitForText(page.locator(".pod-facts"), /Running and ready\s*Restarts\s*1/);
    await waitForText(logOf(page), "Nothing yet.");
    await page.getByRole("checkbox", { name: "Previous run" }).check();
    await waitForText(logOf(page), "first run");
  });

  it("interprets colour codes", async () => {
    const page = await openScript("colours", String.raw`printf '\033[1;31mERROR\033[0m plain\033[K\n'`);
    await waitForText(logOf(page), "plain");
    expect(await linesOf(page)).toEqual(["ERROR plain"]);
    const colourOf = (selector: string) =>
      page.evaluate(`getComputedStyle(document.querySelector("${selector}")).color`);
    expect(await colourOf(".log .red")).not.toBe(await colourOf(".log"));
    expect(await accessibilityViolations(page)).toEqual([]);
  });
});
