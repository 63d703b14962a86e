import type { BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";
import { blocksOf } from "../../support/recipes.js";
import { PHONE } from "./lab-page/page.js";

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "app" },
  spec: {
    restartPolicy: "Never",
    containers: [
      {
        name: "app",
        image: "busybox",
        command: ["false"],
      },
    ],
  },
};

describe.runIf(CHROMIUM)("a help topic in a browser", () => {
  let cluster: Cluster;
  let opened: ClusterPage;
  const browser = useChromium();

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1, pace: "instant" });
    await cluster.apply(POD);
    await cluster.wait("pod/app", (pod) => pod.status?.phase === "Failed");
    opened = await serveClusterPage(cluster, { port: 0 });
  });
  afterAll(async () => {
    opened.close();
    await cluster.stop();
  });

  async function openTopic(within: Locator, topic: string): Promise<Locator> {
    await within
      .getByRole("button", { name: `mockube help ${topic}` })
      .first()
      .click();
    const dialog = within.page().getByRole("dialog", { name: topic });
    await dialog.waitFor();
    return dialog;
  }

  /** Adds a recipe to the pod's explanation, so that the test depends on the wording of no fix. */
  async function inspectPod(options?: BrowserContextOptions): Promise<Page> {
    const page = await browser.newPage(options);
    await page.route(/\/why/, async (route) => {
      const response = await route.fetch();
      const body = (await response.text()).replaceAll("(Error)", "(Error); see `mockube help deleted-claim`");
      await route.fulfill({ response, body });
    });
    await page.goto(opened.url);
    await page.locator('main [data-choose="Pod/default/app"]').first().click();
    return page;
  }

  it("opens from an explanation, copies a block, and opens another topic on top", async () => {
    const page = await inspectPod({ permissions: ["clipboard-read"] });
    const dialog = await openTopic(page.locator(".details"), "deleted-claim");
    // The text names no claim, so only the namespace is known.
    const blocks = blocksOf("deleted-claim").map(
      (block) =>
        `${block.includes("$NS") ? "NS=default\n" : ""}${block.trimEnd().replaceAll("kubectl ", `kubectl --kubeconfig ${cluster.kubeconfigFile} `)}`,
    );
    expect(await dialog.locator(".markdown p").first().innerText()).toMatch(
      /^These commands act on the cluster whose kubeconfig they name/,
    );
    expect(await dialog.locator("pre").allTextContents()).toEqual(blocks);
    await dialog.getByRole("button", { name: "Copy" }).first().click();
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe(blocks[0]);

    const second = await openTopic(dialog, "protect-volumes");
    await page.keyboard.press("Escape");
    await second.waitFor({ state: "detached" });
    await dialog.getByRole("button", { name: "Close" }).click();
    await dialog.waitFor({ state: "detached" });
    expect(await page.locator(".details").isVisible()).toBe(true);
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await page.close();
  });

  it("fits a phone, without accessibility violations", async () => {
    const page = await inspectPod({ viewport: PHONE, locale: "ko-KR", colorScheme: "dark" });
    const dialog = await openTopic(page.locator(".details"), "deleted-claim");
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(await dialog.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await page.close();
  });
});
