import type { BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { type ClusterPage, serveClusterPage } from "../../../ui/server/index.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";
import { PHONE } from "./lab-page/page.js";

const MEBIBYTE = 1024 * 1024;
const CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "disk" },
  provisioner: "hostpath.csi.k8s.io",
  allowVolumeExpansion: true,
};

/** A StatefulSet whose pod is ready once it has tried to write `bytes` to its volume of 4Mi. */
const writer = (name: string, bytes: number) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name, namespace: "default" },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        containers: [
          {
            name: "writer",
            image: "busybox",
            command: ["sh", "-c", `head -c ${bytes} /dev/zero > /data/file; touch /done; sleep infinity`],
            readinessProbe: { exec: { command: ["test", "-e", "/done"] }, periodSeconds: 1 },
            volumeMounts: [{ name: "data", mountPath: "/data" }],
          },
        ],
      },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], storageClassName: "disk", resources: { requests: { storage: "4Mi" } } },
      },
    ],
  },
});

describe.runIf(CHROMIUM)("claims and volumes in a browser", () => {
  let cluster: Cluster;
  let opened: ClusterPage;
  const browser = useChromium();
  const volumeOf = async (claim: string) => (await cluster.get(`pvc/${claim}`)).spec.volumeName;

  beforeAll(async () => {
    cluster = await startCluster({ environment: "kind", nodes: 1, pace: "instant" });
    const sizes = { healthy: MEBIBYTE, full: 5 * MEBIBYTE, leaving: MEBIBYTE, orphan: MEBIBYTE };
    await cluster.apply([CLASS, ...Object.entries(sizes).map(([name, bytes]) => writer(name, bytes))]);
    for (const name of Object.keys(sizes)) await cluster.wait(`statefulset/${name}`, "ready");
    await cluster.delete("pvc/data-leaving-0", { wait: false });
    await cluster.delete(`pv/${await volumeOf("data-orphan-0")}`, { wait: false });
    opened = await serveClusterPage(cluster, { port: 0 });
  });
  afterAll(async () => {
    opened.close();
    await cluster.stop();
  });

  async function openVolumes(options?: BrowserContextOptions): Promise<Page> {
    const page = await browser.newPage(options);
    await page.goto(opened.url);
    await page.locator("#tab-volumes").click();
    return page;
  }
  const rowOf = (page: Page, claim: string) => page.getByRole("row").filter({ hasText: claim });
  /** A panel can also warn about the files of other claims. */
  const statementsAbout = (page: Page, claim: string) =>
    page.locator(".details .why", { hasText: claim }).allInnerTexts();

  async function inspect(page: Page, kind: "claim" | "volume", claim: string): Promise<void> {
    const key =
      kind === "claim" ? `PersistentVolumeClaim/default/${claim}` : `PersistentVolume//${await volumeOf(claim)}`;
    await page.locator(`.volumes [data-choose="${key}"]`).click();
    await page.locator(".storage-facts").waitFor();
  }

  it.each(["claim", "volume"] as const)("shows the users, place, usage and risks of a healthy %s", async (kind) => {
    const page = await openVolumes();
    await inspect(page, kind, "data-healthy-0");
    expect(await page.locator(".storage-facts li").allInnerTexts()).toEqual([
      expect.stringMatching(/healthy-0.* at \/data/),
      expect.stringMatching(/class disk.*node-0/),
      expect.stringMatching(/1Mi of 4Mi/),
      expect.stringMatching(/erased by deleting the claim/),
    ]);
    expect(await page.getByRole("meter", { name: "Usage" }).getAttribute("aria-valuetext")).toBe("25 %");
    expect(await statementsAbout(page, "data-healthy-0")).toEqual([]);
    await page.close();
  });
  it("lists each claim's volume, reclaim policy and usage, and has a word for a full claim on the map", async () => {
    const page = await openVolumes();
    await rowOf(page, "data-healthy-0")
      .filter({ hasText: /Bound\s+pvc-.*\s+Delete\s.*25 %/s })
      .waitFor();
    await page.locator("#tab-map").click();
    await page
      .locator('main [data-choose="PersistentVolumeClaim/default/data-full-0"]', { hasText: "Full" })
      .last()
      .waitFor();
    await page.close();
  });
  it("names a full claim in the list, and gives its fix once in the panel", async () => {
    const page = await openVolumes();
    await rowOf(page, "data-full-0").filter({ hasText: "is full" }).waitFor();
    expect(await rowOf(page, "data-healthy-0").locator(".why").count()).toBe(0);
    await inspect(page, "claim", "data-full-0");
    expect(await statementsAbout(page, "data-full-0")).toEqual([expect.stringMatching(/^claim data-full-0 is full/)]);
    expect((await page.locator(".details").innerText()).match(/kubectl --kubeconfig \S+ patch pvc/g)).toHaveLength(1);
    expect(await page.getByRole("meter").getAttribute("aria-valuetext")).toBe("100 %");
    await page.close();
  });
  it.each([
    ["claim", "data-leaving-0"],
    ["claim", "data-orphan-0"],
    ["volume", "data-orphan-0"],
  ] as const)("first says that a deletion erases the files, for the %s of %s", async (kind, claim) => {
    const page = await openVolumes();
    await rowOf(page, claim).filter({ hasText: "will be erased" }).waitFor();
    await inspect(page, kind, claim);
    const [first, ...others] = await statementsAbout(page, claim);
    expect(first).toMatch(/^[^\n]*its files will be erased.*mockube help deleted-/s);
    const lastChange = expect.stringMatching(/^last change before the failure: .* was deleted/);
    expect(others).toEqual(claim === "data-leaving-0" ? [lastChange] : []);
    await page.close();
  });
  it.each([
    ["en-US", "light", "Usage"],
    ["ko-KR", "dark", "사용량"],
  ] as const)("fits a phone in %s, without accessibility violations", async (locale, colorScheme, name) => {
    const page = await openVolumes({ viewport: PHONE, locale, colorScheme });
    await rowOf(page, "data-leaving-0").locator(".why").waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await inspect(page, "claim", "data-leaving-0");
    await page.getByRole("meter", { name }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(await page.evaluate<number>("document.documentElement.scrollWidth")).toBe(PHONE.width);
    await page.close();
  });
});
