import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";

const NEVER_READY = { readinessProbe: { exec: { command: ["false"] } } };
const workload = (kind: string, namespace: string, name: string, spec: object, container: object = {}) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name, namespace },
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name, image: "nginx", ...container }] } },
    ...spec,
  },
});
const service = (namespace: string, name: string, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, namespace },
  spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
});
const HEADLESS = { clusterIP: "None" };
const CLAIM = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const APPS = Array.from({ length: 20 }, (_, i) => `app-${i}`);
const OBJECTS = [
  ...["big", "names", "broken", "ports", "disks"].map((name) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name },
  })),
  ...APPS.flatMap((name) => [workload("Deployment", "big", name, { replicas: 15 }), service("big", name)]),
  workload("StatefulSet", "names", "db", { serviceName: "db" }),
  workload("StatefulSet", "names", "typo", { serviceName: "tpyo" }),
  workload("StatefulSet", "names", "late", { serviceName: "late" }, NEVER_READY),
  workload("StatefulSet", "names", "early", { serviceName: "early" }, NEVER_READY),
  ...["db", "typo", "late"].map((name) => service("names", name, HEADLESS)),
  service("names", "early", { ...HEADLESS, publishNotReadyAddresses: true }),
  workload("Deployment", "broken", "thumbnails", {}, { image: "nginx:9.99" }),
  workload("Deployment", "broken", "settings", {}, { envFrom: [{ configMapRef: { name: "missing" } }] }),
  service("broken", "thumbnails"),
  service("disks", "db", HEADLESS),
  workload("StatefulSet", "disks", "db", { serviceName: "db", volumeClaimTemplates: [CLAIM] }),
  {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "disk" },
    spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/disk" } },
  },
  workload("Deployment", "ports", "web", {}),
  service("ports", "web", { clusterIP: "10.96.200.200", ports: [{ port: 8080 }] }),
  {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name: "door", namespace: "broken" },
    spec: { defaultBackend: { service: { name: "thumbnails", port: { number: 80 } } } },
  },
];

const TAB_STOPS = `[...document.querySelectorAll("main :is(button, input, select)")].filter((element) => element.tabIndex >= 0).length`;
const HEIGHT = `document.querySelector("main").scrollHeight`;
/** The names, statuses and causes that are cut or beyond the edge of the screen. */
const CUT_TEXTS = `[...document.querySelectorAll(".map :is(.pod-name, .status, .cause span)")].filter((element) => {
  const text = document.createRange();
  text.selectNodeContents(element);
  const [inner, outer] = [text.getBoundingClientRect(), element.getBoundingClientRect()];
  return inner.right > Math.min(outer.right, innerWidth) + 1 || inner.bottom > outer.bottom + 3;
}).map((element) => element.textContent)`;
const CARDS_OFF_SCREEN = `[...document.querySelectorAll(".map .tile")].filter((element) => {
  const { left, right } = element.getBoundingClientRect();
  return left < 0 || right > innerWidth;
}).map((element) => element.title)`;

describe.runIf(CHROMIUM)("the cluster panel in a browser", () => {
  const browser = useChromium();
  let cluster: Cluster;
  let opened: ClusterPage;
  beforeAll(async () => {
    cluster = await startCluster({ environment: "none", nodes: 4 });
    await cluster.apply(OBJECTS);
    for (const name of APPS)
      await cluster.wait(`deployment/${name}`, "available", { namespace: "big", timeoutMs: 120_000 });
    opened = await serveClusterPage(cluster, { port: 0 });
  }, 180_000);
  afterAll(async () => {
    opened?.close();
    await cluster?.stop();
  });
  /** Opens the map of a namespace. The page gets no diagnosis until `diagnosed` resolves. */
  async function open(namespace: string, width: number, height: number, diagnosed?: Promise<void>): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height }, locale: "en", reducedMotion: "reduce" });
    if (diagnosed) await page.route(/\/mockube\/problems/, (route) => diagnosed.then(() => route.continue()));
    await page.goto(opened.url);
    await page.getByRole("combobox", { name: "Namespace" }).selectOption(namespace);
    await page.locator(".land h3").first().waitFor({ state: "detached" });
    return page;
  }

  it("fits 300 pods on two screens with a few tab stops, and finds one of them", async () => {
    const page = await open("big", 1440, 900);
    await expect.poll(() => page.locator(".map .dot").count()).toBe(300);
    const third = await page.locator(".map .box").nth(2).boundingBox();
    expect(third?.x).toBeGreaterThan(960);
    const key = (await page.locator(".map .dot").last().getAttribute("data-choose")) ?? "";
    for (const view of ["Workloads", "Services", "Volumes", "Nodes", "Map"]) {
      await page.getByRole("tab", { name: view }).click();
      expect(await page.evaluate(HEIGHT)).toBeLessThan(1800);
      expect(await page.evaluate(TAB_STOPS)).toBeLessThanOrEqual(8);
    }
    const name = key.split("/")[2] ?? "";
    await page.getByRole("searchbox").fill(name.slice(-5));
    await page.locator(".map .pod-name", { hasText: name }).click();
    await page.context().grantPermissions(["clipboard-read"]);
    await page.getByRole("button", { name: "Copy name" }).click();
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe(name);
    await page.getByRole("tab", { name: "Nodes" }).click();
    await page.reload();
    await page.getByRole("tab", { name: "Nodes", selected: true }).waitFor();
    await page.close();
  });

  it("shows exactly the DNS names that resolve", async () => {
    const page = await open("names", 1280, 720);
    const names = page.locator(".map .dns-name");
    await expect
      .poll(async () => (await names.allTextContents()).sort(), { timeout: 30_000 })
      .toEqual([
        expect.stringMatching(/^(\d+-){3}\d+\.typo\.names\.svc\.cluster\.local$/),
        "db-0.db.names.svc.cluster.local",
        "early-0.early.names.svc.cluster.local",
      ]);
    const { origin, hash } = new URL(opened.url);
    const rcodeOf = async (name: string): Promise<string> => {
      const headers = { authorization: `Bearer ${hash.slice(1)}` };
      const response = await fetch(`${origin}/mockube/dns/query?name=${name}&from=names`, { headers });
      return ((await response.json()) as { rcode: string }).rcode;
    };
    for (const name of await names.allTextContents()) expect(await rcodeOf(name), name).toBe("NOERROR");
    for (const name of ["late-0.late", "typo-0.typo", "typo-0.tpyo"])
      expect(await rcodeOf(name), name).toBe("NXDOMAIN");
    await page.locator('[data-choose="Service/names/db"]').click();
    await page.locator(".slot-tile .label", { hasText: "app=db" }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.close();
  });

  it("shows the port after a long cluster IP in a narrow map", async () => {
    const page = await open("ports", 640, 720);
    const [address, ports] = await Promise.all(
      ["10.96.200.200", "8080/TCP"].map((text) => page.locator(".tile").getByText(text).boundingBox()),
    );
    expect(ports?.y).toBe(address?.y);
    await page.close();
  });

  it("keeps claims, volumes and Ingresses on a phone's screen, and names what they belong to", async () => {
    const page = await open("disks", 844, 390);
    await page.locator('[data-choose="PersistentVolume//disk"]').waitFor();
    await page.setViewportSize({ width: 390, height: 844 });
    await expect.poll(() => page.evaluate(CARDS_OFF_SCREEN)).toEqual([]);
    expect(await page.locator(".storage-rows li").innerText()).toMatch(/db-0\s+data-db\s?-0.*disk/s);
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.getByRole("combobox", { name: "Namespace" }).selectOption("broken");
    await page.locator(".routing-rows", { hasText: "→ thumbnails" }).waitFor();
    expect(await page.evaluate(CARDS_OFF_SCREEN)).toEqual([]);
    await page.close();
  });

  it("truncates no name or status on a phone, and has no accessibility violations in any view", async () => {
    let diagnose = (): void => {};
    const diagnosed = new Promise<void>((resolve) => {
      diagnose = resolve;
    });
    const page = await open("broken", 390, 844, diagnosed);
    for (const status of [/ImagePull/, "CreateContainerConfigError"])
      await page.locator(".status", { hasText: status }).waitFor();
    await page.locator(".cause", { hasText: "does not exist" }).waitFor();
    expect(await page.evaluate(CUT_TEXTS)).toEqual([]);
    diagnose();
    await page.locator(".of-ingresses", { hasText: "no ingress controller" }).waitFor();
    await page.unrouteAll({ behavior: "wait" });
    expect(await page.evaluate(CUT_TEXTS)).toEqual([]);
    for (const view of ["Map", "Workloads", "Services", "Volumes", "Nodes", "Events"]) {
      await page.getByRole("tab", { name: view }).click();
      expect(await page.evaluate("document.documentElement.scrollWidth"), view).toBe(390);
      expect(await accessibilityViolations(page), view).toEqual([]);
    }
    await page.close();
  });
});
