import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { CHROMIUM } from "../../../../scripts/bench/browser.js";
import { accessibilityViolations } from "../../../support/chromium.js";
import {
  CLAIM_SPEC,
  claim,
  LAPTOP,
  mounting,
  namespace,
  objectIn,
  pod,
  SMALL_PHONE,
  showNamespace,
  showView,
  useServedCluster,
  waitForText,
  workload,
} from "./page.js";

const VIEWS = ["Map", "Workloads", "Services", "Volumes", "Nodes", "Events"];
const OFF_SCREEN = `[...document.querySelectorAll(".view :is(td, th, li, .tile)")].filter((element) => {
  const { left, right } = element.getBoundingClientRect();
  return left < 0 || right > document.querySelector("main").getBoundingClientRect().right;
}).map((element) => element.textContent)`;
/** The texts on the map that lack their end. */
const CLIPPED = `[...document.querySelectorAll(".map :is(.cause span, .numbered > span)")]
  .filter((element) => element.scrollWidth > element.clientWidth || element.scrollHeight > element.clientHeight + 2)
  .map((element) => element.textContent)`;

describe.runIf(CHROMIUM)("the views in a browser", () => {
  const served = useServedCluster();

  async function openNamespace(name: string, objects: object[], viewport = LAPTOP): Promise<Page> {
    await served.cluster.apply([namespace(name), ...objects]);
    const page = await served.open({ viewport, permissions: ["clipboard-read"] });
    await showNamespace(page, name);
    return page;
  }

  it("gives each of many waiting workloads its cause and a yellow box", async () => {
    const waiting = Array.from({ length: 11 }, (_, i) =>
      workload("Deployment", `waiting/app-${i}`, {
        containers: [{ name: "app", image: "nginx", volumeMounts: [{ name: "settings", mountPath: "/settings" }] }],
        volumes: [{ name: "settings", configMap: { name: `settings-${i}` } }],
      }),
    );
    const page = await openNamespace("waiting", waiting);
    for (const i of waiting.keys())
      await waitForText(page.locator(".box.stuck .cause"), `settings-${i} does not exist`);
    await showView(page, "Workloads");
    for (const i of waiting.keys()) await waitForText(page.locator(".group .why"), `settings-${i} does not exist`);
  });

  it.each([
    ["ready", LAPTOP, "busybox"],
    ["failing", LAPTOP, "busybox:no-such-tag"],
    ["failing-phone", SMALL_PHONE, "busybox:no-such-tag"],
  ])("warns in every view about the files of a deleted claim, in namespace %s", async (name, viewport, image) => {
    const { cluster } = served;
    served.browser.allowErrors(/status of 400.*\/log\?/);
    const podSpec = { containers: [{ ...mounting("").containers[0], image }] };
    const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: CLAIM_SPEC }];
    const set = workload("StatefulSet", `${name}/store`, podSpec, { volumeClaimTemplates });
    const page = await openNamespace(name, [set], viewport);
    await waitForText(page.locator(".box"), name === "ready" ? "1/1" : "cannot pull its image");
    await cluster.delete("pvc/data-store-0", { namespace: name, wait: false });

    await waitForText(page.locator(".box .cause"), "will be erased");
    if (name !== "ready") await waitForText(page.locator(".box .cause"), "cannot pull its image");
    await waitForText(page.locator(".of-claims"), "Terminating");
    await expect.poll(() => page.evaluate(CLIPPED)).toEqual([]);
    for (const view of VIEWS) {
      await showView(page, view);
      await waitForText(page.locator(".view"), "will be erased");
    }
    expect(await accessibilityViolations(page)).toEqual([]);
    await showView(page, "Workloads");
    await waitForText(page.locator(".group"), "will be erased");
    for (const key of [`StatefulSet/${name}/store`, `Pod/${name}/store-0`]) {
      await objectIn(page, key).click();
      await waitForText(page.locator(".details .why"), "will be erased");
      await page.keyboard.press("Escape");
    }
  });

  it("copies a recipe with the namespace, claim and pod of the selected object", async () => {
    const page = await openNamespace("recipe", [claim("recipe", "files"), pod("app", mounting("files"), "recipe")]);
    await served.cluster.wait("pod/app", "ready", { namespace: "recipe" });
    await served.cluster.delete("pvc/files", { namespace: "recipe", wait: false });
    await objectIn(page, "PersistentVolumeClaim/recipe/files").click();
    await page.getByRole("button", { name: "mockube help deleted-claim" }).click();
    const dialog = page.getByRole("dialog");
    const copyFirstBlock = async (): Promise<string> => {
      await dialog.getByRole("button", { name: /^Cop/ }).first().click();
      return page.evaluate("navigator.clipboard.readText()");
    };
    expect(await copyFirstBlock()).toMatch(
      /^NS=recipe CLAIM=files POD=app\nkubectl --kubeconfig \S+ -n \$NS get pvc \$CLAIM/,
    );
    await dialog.getByLabel("POD").fill("other");
    expect(await copyFirstBlock()).toMatch(/^NS=recipe CLAIM=files POD=other\n/);
    expect(await accessibilityViolations(page)).toEqual([]);
  });

  it("hides only kube-system among all namespaces", async () => {
    await served.cluster.apply([namespace("kube-prometheus"), workload("Deployment", "kube-prometheus/grafana")]);
    const page = await served.open();
    await showView(page, "Workloads");
    await objectIn(page, "Deployment/kube-prometheus/grafana").waitFor();
    expect(await page.locator('main [data-choose*="/kube-system/"]').count()).toBe(0);
  });

  it("finds and marks a pod by its exact name, and keeps the search after a reload", async () => {
    const set = workload("StatefulSet", "payments/db", {}, { replicas: 15, podManagementPolicy: "Parallel" });
    // The label stands for a revision's hash that happens to begin like an ordinal.
    Object.assign(set.spec.template.metadata.labels, { release: "db-7c9f" });
    const page = await openNamespace("payments", [set]);
    await waitForText(page.locator(".box"), "15/15");
    const names = () => page.locator(".map .pod-name").allInnerTexts();
    const { status } = await served.cluster.get("pod/db-0", { namespace: "payments" });
    const queries = {
      "db-7": "db-7",
      "payments/db-1": "db-1",
      "payments db-3": "db-3",
      [`${status?.podIP}`]: "db-0",
      "pod/db-7": "db-7",
    };
    for (const [query, name] of Object.entries(queries)) {
      await page.getByRole("searchbox").fill(query);
      await expect.poll(names, { timeout: 30_000 }).toEqual([name]);
      await page.locator(".slot-tile.found").waitFor();
    }
    await page.reload();
    await expect.poll(names).toEqual(["db-7"]);
  });

  it("finds each kind by its label and its state, and counts what a filter leaves", async () => {
    const labelled = (apiVersion: string, kind: string, spec: object) => ({
      apiVersion,
      kind,
      metadata: { name: "blue", namespace: "teams", labels: { team: "blue" } },
      spec,
    });
    const defaultBackend = { service: { name: "blue", port: { number: 80 } } };
    const page = await openNamespace("teams", [
      labelled("apps/v1", "Deployment", workload("Deployment", "teams/blue", {}, { replicas: 3 }).spec),
      labelled("v1", "Service", { selector: { app: "other" }, ports: [{ port: 80 }] }),
      labelled("v1", "PersistentVolumeClaim", CLAIM_SPEC),
      labelled("networking.k8s.io/v1", "Ingress", { ingressClassName: "ngnix", defaultBackend }),
      labelled("networking.k8s.io/v1", "NetworkPolicy", { podSelector: { matchLabels: { app: "other" } } }),
    ]);
    const search = page.getByRole("searchbox");
    await waitForText(page.locator(".box"), "3/3");
    await page.locator(".map .refused").first().waitFor({ state: "attached" });
    await search.fill("team=blue");
    for (const kind of ["NetworkPolicy", "Deployment", "Service", "PersistentVolumeClaim", "Ingress"])
      await objectIn(page, `${kind}/teams/blue`).waitFor();
    await search.fill("not ready");
    await waitForText(page.locator(".nothing"), "Nothing in this view");
    await search.fill("ready");
    await expect.poll(() => page.locator(".map .pod-name").count()).toBe(3);
    await search.fill(await page.locator(".map .pod-name").first().innerText());
    await waitForText(page.locator(".box"), "1 of 3 shown");

    await served.cluster.patch("node/node-0", { metadata: { labels: { rack: "b" } }, spec: { unschedulable: true } });
    await showView(page, "Nodes");
    await search.fill("rack=b");
    await waitForText(page.locator(".machine"), /0 of 3 shown.*takes no new pods/);
    await served.cluster.patch("node/node-0", { spec: { unschedulable: false } });
  });

  it("decodes a Secret's values, and marks the Events of a deleted namesake", async () => {
    const metadata = { name: "login", namespace: "panels" };
    const involvedObject = { kind: "Secret", ...metadata, uid: "of-an-earlier-secret" };
    const page = await openNamespace("panels", [
      { apiVersion: "v1", kind: "Secret", metadata, stringData: { password: "open sesame" } },
      { apiVersion: "v1", kind: "Event", metadata, involvedObject, message: "rotated" },
    ]);
    await page.getByRole("searchbox").fill("secret");
    await objectIn(page, "Secret/panels/login").click();
    await waitForText(page.locator(".details .events"), "(an earlier object of this name) rotated");
    await page.locator(".yaml").waitFor();
    expect(await page.locator(".details").innerText()).not.toContain("open sesame");
    await page.getByRole("button", { name: "Show values" }).click();
    await waitForText(page.locator(".secret-values"), /password\s*open sesame/);
  });

  it.each([LAPTOP, { width: 1050, height: 800 }, SMALL_PHONE])(
    "keeps every column on the screen beside long names, at $width pixels",
    async (viewport) => {
      const long = (start: string, length: number): string => start.padEnd(length, "abcdefghij");
      const [claimName, storageClassName] = [long("claim", 90), long("class", 60)];
      const volume = (name: string, spec: object = {}) => ({
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name },
        spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Mi" }, hostPath: { path: `/${name}` }, ...spec },
      });
      const service = {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: long("service", 63), namespace: "long" },
        spec: { selector: { app: long("app", 63) }, ports: [{ port: 80 }] },
      };
      const objects = [
        service,
        volume(long("volume", 90), { storageClassName }),
        volume(long("spare", 90), { storageClassName: "spare" }),
        claim("long", claimName, { storageClassName }),
        claim("long", "small"),
        pod(long("pod", 120), mounting(claimName), "long"),
        pod("writer", mounting("small", "head -c 3145728 /dev/zero > /data/file; sleep infinity"), "long"),
      ];
      const page = await openNamespace("long", objects, viewport);
      await showView(page, "Volumes");
      await waitForText(page.getByRole("row"), /small.*Reclaim policy: Delete.*300 %.*size not enforced/s);
      await waitForText(page.getByRole("row"), /claimabc.*not measured.*node's disk/s);
      for (const view of VIEWS) {
        await showView(page, view);
        await expect.poll(() => page.evaluate(OFF_SCREEN), { message: view, timeout: 30_000 }).toEqual([]);
        expect(await page.evaluate("document.documentElement.scrollWidth"), view).toBe(viewport.width);
      }
    },
  );

  it("shows a new page the Events of an old pod, with their namespace, among over a thousand newer ones", async () => {
    const event = (name: string, about: string, lastTimestamp: string) => ({
      apiVersion: "v1",
      kind: "Event",
      metadata: { name, namespace: "busy" },
      involvedObject: { kind: "Pod", namespace: "busy", name: about },
      message: `about ${about}`,
      lastTimestamp,
    });
    const newer = Array.from({ length: 1001 }, (_, i) => event(`newer-${i}`, "noisy", "2030-01-02T00:00:00Z"));
    const objects = [namespace("busy"), pod("elder", { containers: [{ name: "app", image: "nginx" }] }, "busy")];
    await served.cluster.apply([...objects, event("older", "elder", "2030-01-01T00:00:00Z"), ...newer]);
    await served.interrupt()();
    const page = await served.open();
    await showView(page, "Events");
    await page.getByRole("searchbox").fill("about elder");
    await waitForText(page.locator(".view .events li"), /elder busy.*about elder/);
    await objectIn(page, "Pod/busy/elder").click();
    await waitForText(page.locator(".details .events"), "about elder");
    await served.cluster.delete("namespace/busy");
  });

  it("shows a Service's whole card and its pods at 320 pixels", async () => {
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "payments", namespace: "narrow" },
      spec: { selector: { app: "payments-database" }, ports: [{ port: 80 }] },
    };
    const set = workload("StatefulSet", "narrow/payments-database", {}, { replicas: 3 });
    const page = await openNamespace("narrow", [service, set], { width: 320, height: 568 });
    await waitForText(page.locator(".box"), "3/3");
    await waitForText(page.locator(".routing-rows"), /→ payments-database-0.*2/);
    for (const key of ["Service/narrow/payments", "Pod/narrow/payments-database-2"]) {
      const { x = -1, width = 0 } = (await objectIn(page, key).boundingBox()) ?? {};
      expect([x >= 0, x + width <= 320], key).toEqual([true, true]);
    }
    const { x = 320, width = 0 } = (await page.getByRole("tab", { name: "Events" }).boundingBox()) ?? {};
    expect(x + width).toBeLessThanOrEqual(320);
  });

  it("closes only the dialog above a phone's panel with Back", async () => {
    const page = await openNamespace(
      "dialog",
      [pod("web", { containers: [{ name: "app", image: "nginx" }] }, "dialog")],
      SMALL_PHONE,
    );
    served.browser.allowErrors(/status of 400.*\/log\?/);
    await objectIn(page, "Pod/dialog/web").click();
    await page.getByRole("button", { name: "Enlarge" }).click();
    await page.getByRole("dialog").waitFor();
    await page.evaluate("history.back()");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    expect(await page.locator(".details").count()).toBe(1);
    await page.evaluate("history.back()");
    await page.locator(".details").waitFor({ state: "detached" });
  });

  it("closes a phone's panel with Back, and leaves the web UI with the next", async () => {
    const page = await openNamespace("phone", [workload("Deployment", "phone/web")], SMALL_PHONE);
    const { href } = new URL(page.url());
    await objectIn(page, "Deployment/phone/web").click();
    await page.locator(".details").waitFor();
    await page.goBack();
    await page.locator(".details").waitFor({ state: "detached" });
    expect(page.url()).toBe(href);

    await objectIn(page, "Deployment/phone/web").click();
    await page.getByRole("button", { name: "Close" }).click();
    await page.evaluate("history.back()");
    await page.waitForURL("about:blank");
  });
});
