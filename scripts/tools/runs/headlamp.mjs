import { readFileSync } from "node:fs";
import path from "node:path";
import { chromium } from "playwright-core";
import { assertMatch, freePort, TIMEOUT_MS, until } from "../harness.mjs";
import { deployment, EXAMPLE, TICKER } from "../objects.mjs";

/** Pages, and a text that each must show. */
const PAGES = {
  "": /96 units/,
  nodes: /node-2/,
  "nodes/node-0": /Ephemeral Storage/i,
  workloads: /ticker/,
  pods: /web-2/,
  "statefulsets/default/web": /web-1/,
  services: /nginx/,
  "storage/persistentvolumeclaims": /data-web-0/,
  "storage/classes": /gp2/,
  roles: /cluster-admin/,
  map: /^default$/,
};
const OFFLINE_FLAGS = [
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--disable-quic",
  "--disable-gpu",
];

export default {
  title: "Headlamp",
  does: "Opens the overview, the map and nine list and detail views in Chromium. Follows logs, opens a terminal and scales a Deployment. No request fails, except for kinds that are not installed.",
  needs: ["headlamp-server", "headlamp/index.html", "chromium", "charts/headlamp"],
  version: (harness) => /^appVersion: (.*)/m.exec(readFileSync(harness.given("charts/headlamp/Chart.yaml"), "utf8"))[1],

  async prepare(harness) {
    await harness.run(`kubectl apply -f ${EXAMPLE}`);
    await harness.apply(deployment("ticker", 1, TICKER));
    await harness.run("kubectl rollout status statefulset/web");
    const port = await freePort();
    // the server changes index.html
    await harness.run(`cp -rL ${harness.given("headlamp")} page`);
    harness.background(
      "headlamp",
      `headlamp-server -listen-addr 127.0.0.1 -port ${port} -html-static-dir page -kubeconfig ${harness.env.KUBECONFIG}`,
    );
    await until(() => fetch(`http://127.0.0.1:${port}/config`));
    const browser = await chromium.launch({
      executablePath: (await harness.run("which chromium")).trim(),
      args: OFFLINE_FLAGS,
    });
    harness.atEnd(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    page.setDefaultTimeout(TIMEOUT_MS);
    const failed = [];
    page.on("response", (response) => {
      // `me` is Headlamp's own path, for logins with OpenID Connect
      const isOptional =
        (response.status() === 404 && response.url().includes("/apis/")) || response.url().endsWith("/me");
      if (response.status() >= 400 && response.url().includes("/clusters/") && !isOptional)
        failed.push(`${response.status()} ${response.url()}`);
    });
    const context = (await harness.run("kubectl config current-context")).trim();
    const base = `http://127.0.0.1:${port}/c/${context}/`;
    await page.goto(base);
    return { page, failed, base };
  },

  async round(harness, round, { page, failed, base }) {
    const picture = (name) =>
      page.screenshot({
        path: harness.file(`${name.replaceAll(path.posix.sep, "-") || "overview"}.png`),
        animations: "disabled",
      });
    const open = async (route, text) => {
      // as a link does, without loading the page again
      await page.evaluate((url) => {
        history.pushState({}, "", url);
        dispatchEvent(new PopStateEvent("popstate", { state: {} }));
      }, base + route);
      await page
        .locator("main")
        .getByText(text)
        .filter({ visible: true })
        .first()
        .waitFor()
        .finally(() => picture(route));
    };
    for (const [route, text] of Object.entries(PAGES)) await open(route, text);

    await open("deployments/default/ticker", /Strategy Type/);
    const replicas = 1 + (round % 2);
    await page.getByRole("button", { name: "Scale" }).click();
    await page.getByRole("spinbutton").fill(String(replicas));
    await page.getByRole("button", { name: "Apply" }).click();
    await harness.shows("kubectl get deployment ticker", new RegExp(` ${replicas}/${replicas} `));

    const terminalShows = async (name, text) => {
      await page
        .locator(".xterm-rows")
        .getByText(text)
        .first()
        .waitFor()
        .finally(() => picture(name));
    };
    await open("pods/default/web-0", /Node/);
    await page.getByRole("button", { name: "Terminal / Exec" }).click();
    await terminalShows("terminal", /[#$]/);
    await page.locator(".xterm").click();
    await page.keyboard.type("echo $HOSTNAME-$((6 * 7))\n");
    await terminalShows("terminal", /web-0-42/);
    await page.getByRole("button", { name: "Close" }).last().click();
    const ticker = await harness.run(
      "kubectl get pods -l app=ticker --sort-by=.metadata.creationTimestamp -o jsonpath={.items[0].metadata.name}",
    );
    await open(`pods/default/${ticker}`, /busybox/);
    await page.getByRole("button", { name: "Show Logs" }).click();
    await terminalShows("log", /tick \d+/);
    await page.getByRole("button", { name: "Close" }).last().click();
    assertMatch(failed.join("\n"), /^$/);
  },
};
