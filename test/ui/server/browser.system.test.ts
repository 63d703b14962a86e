import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";

const labels = { app: "web" };
/** Counts the parts of lines on the map, and their ends that meet neither a card nor another part. */
const LOOSE_LINES = `(() => {
  const edges = [...document.querySelectorAll(".map .tile, .map .box")].map((card) => card.getBoundingClientRect());
  const isAtCard = ({ x, y }) =>
    edges.some(({ left, right, top, bottom }) => Math.min(Math.abs(x - left), Math.abs(x - right)) < 2 && y > top && y < bottom);
  const lines = [...document.querySelectorAll(".map .sheet .track path")];
  const ends = lines.flatMap((line) => [0, line.getTotalLength()].map((at) => line.getPointAtLength(at).matrixTransform(line.getScreenCTM())));
  const goesOn = (end) => ends.filter(({ x, y }) => Math.hypot(x - end.x, y - end.y) < 2).length > 1;
  return { lines: lines.length, loose: ends.filter((end) => !isAtCard(end) && !goesOn(end)).length };
})()`;

/** Its pods cannot start, because the StorageClass does not exist. */
const WEB = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "web", namespace: "default" },
  spec: {
    serviceName: "web",
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } },
    volumeClaimTemplates: [
      {
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], storageClassName: "slow", resources: { requests: { storage: "1Gi" } } },
      },
    ],
  },
};

/** An Ingress that leads to two pods. */
const FRONT = [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "front", namespace: "default" },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: "front" } },
      template: { metadata: { labels: { app: "front" } }, spec: { containers: [{ name: "web", image: "nginx" }] } },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "front", namespace: "default" },
    spec: { selector: { app: "front" }, ports: [{ port: 80 }] },
  },
  {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name: "door", namespace: "default" },
    spec: { defaultBackend: { service: { name: "front", port: { number: 80 } } } },
  },
];

describe.runIf(CHROMIUM)("the page in a browser", () => {
  let cluster: Cluster;
  let opened: ClusterPage;
  const browser = useChromium();
  beforeAll(async () => {
    cluster = await startCluster({ environment: "none", nodes: 1 });
    await cluster.apply(WEB);
    opened = await serveClusterPage(cluster, { port: 0 });
  });
  afterAll(async () => {
    opened.close();
    await cluster.stop();
  });

  it.each([
    ["a phone", 360, "light"],
    ["a phone in dark mode", 360, "dark"],
    ["a laptop", 1280, "light"],
    ["a wide screen in dark mode", 1920, "dark"],
  ] as const)("explains a missing pod on %s, without accessibility violations", async (_, width, colorScheme) => {
    const page = await browser.newPage({ viewport: { width, height: 800 }, colorScheme });
    await page.goto(opened.url);
    await page.getByText('storageclass.storage.k8s.io "slow" not found').first().waitFor();
    await page.getByRole("button", { name: "web-1 not created yet" }).click();
    await page.locator("aside", { hasText: "web-1 is not created: web-0 is not Ready" }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    // nothing is wider than the screen
    expect(await page.evaluate<number>("document.documentElement.scrollWidth")).toBe(width);
    await page.close();
  });
  it("connects lines to their cards at every width, and follows them with keys and hover", async () => {
    await cluster.apply(FRONT);
    await cluster.wait("deployment/front", "available");
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
    await page.goto(opened.url);
    // the Ingress's problem arrives after its card, and moves the cards and lines
    await page.locator(".map [data-choose='Ingress/default/door'] .problem").waitFor();
    for (const width of [1280, 800, 360, 1920]) {
      await page.setViewportSize({ width, height: 600 });
      await page.mouse.wheel(0, 100);
      // on a phone, the Ingress and the claim are rows without lines to the Service and the pod
      const lines = width === 360 ? 2 : 4;
      await expect.poll(() => page.evaluate(LOOSE_LINES)).toEqual({ lines, loose: 0 });
    }
    // the arrow keys follow the lines
    await page.locator(".map [data-choose='Ingress/default/door']").focus();
    for (const [key, kind] of [
      ["ArrowRight", "Service"],
      ["ArrowRight", "Pod"],
    ] as const) {
      await page.keyboard.press(key);
      expect(await page.evaluate<string>("document.activeElement.dataset.choose")).toMatch(`${kind}/`);
    }
    // hovering highlights the path from the Ingress to both pods, and the node
    await page.locator(".map [data-choose='Ingress/default/door']").hover();
    await page.locator(".map .lit-line").nth(2).waitFor();
    // the log and the replay have no accessibility violations either
    await page.locator(".map .tile.ready").first().click();
    await page.locator(".log", { hasText: "nginx" }).waitFor();
    await page.locator(".play").click();
    await page.locator(".story").waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.close();
  });
});
