import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { STOPPED_ANNOTATION } from "../../../../kubelet/node/status.js";
import { CHROMIUM } from "../../../../scripts/bench/browser.js";
import { CLAIM_SPEC, mounting, objectIn, showView, useServedCluster, waitForText, workload } from "./page.js";

const PODS = { group: "", version: "v1", resource: "pods" };

describe.runIf(CHROMIUM)("a stopped node in a browser", () => {
  const served = useServedCluster({ environment: undefined, nodes: 3, clock: "manual" });
  const advance = async (seconds: number) => served.cluster.time?.advance(seconds * 1000);

  /** Waits until the element has each line of the cause that `why` gives for the object. Returns that cause. */
  async function waitForCause(page: Page, selector: string, object: string): Promise<string> {
    const [{ message = "" } = {}] = (await served.cluster.why(object)).causes ?? [];
    for (const line of message.split("\n")) await waitForText(page.locator(selector), line);
    return message;
  }

  it("says what `why` says of its pod and claim at each stage", async () => {
    const { cluster } = served;
    const spec = { replicas: 2, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM_SPEC }] };
    const podSpec = { containers: mounting("").containers, terminationGracePeriodSeconds: 30 };
    await cluster.apply(workload("StatefulSet", "default/web", podSpec, spec));
    await advance(60);
    const node = `node/${(await cluster.get("pod/web-1")).spec?.nodeName}`;
    const page = await served.open();

    await cluster.patch(node, { metadata: { annotations: { [STOPPED_ANNOTATION]: "true" } } });
    await cluster.settle();
    expect(await waitForCause(page, ".box", "sts/web")).toContain("the eviction of web-1 is due 5 min after");
    await waitForText(page.locator(".of-claims"), "Node down");

    await advance(70);
    await showView(page, "Nodes");
    expect(await waitForCause(page, ".machine.down", node)).toContain("the eviction of web-1 is due in 4 min");

    await advance(400);
    await showView(page, "Workloads");
    await waitForText(page.locator(".slot"), "terminating");
    expect(await waitForCause(page, ".group", "sts/web")).toMatch(/kubelet confirms the deletion\n.*tied to zone/);
    await showView(page, "Volumes");
    await page.getByRole("checkbox", { name: "Problems only" }).check();
    await waitForCause(page, ".volumes", "pvc/data-web-1");
    expect(await page.locator(".volumes .state").allInnerTexts()).toEqual(["Node down"]);
    await objectIn(page, "PersistentVolumeClaim/default/data-web-1").click();
    await waitForText(page.locator(".storage-facts"), "used by web-1");

    await cluster.client.resource(PODS).delete("default", "web-1", { gracePeriodSeconds: 0 });
    await advance(5);
    for (const selector of [".volumes", ".details"])
      expect(await waitForCause(page, selector, "pvc/data-web-1")).toContain("web-1 fits no node");
    expect(await page.locator(".volumes .state.ready").count()).toBe(0);
  });
});
