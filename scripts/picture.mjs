// Takes docs/page.png, the screenshot of the web UI in the README. It needs Chromium, and the program that `npm run
// build` makes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const WIDTH = 1240;
const OFFLINE_FLAGS = [
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--disable-quic",
  "--disable-gpu",
];

const args = [
  "dist/cli/main.js",
  "up",
  "--memory",
  "--port",
  "0",
  "--dns-port",
  "0",
  "--page-port",
  "0",
  "--publish-ingress",
  "0",
  "--end-with-parent",
  "--from",
  "scripts/picture",
];
const cluster = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
let url;
for await (const line of createInterface({ input: cluster.stdout })) {
  url = /web UI\s+(http:\S+)/.exec(line)?.[1];
  if (url) break;
}
const browser = await chromium.launch({
  executablePath: process.env.MOCKUBE_CHROMIUM ?? "/usr/bin/chromium",
  args: OFFLINE_FLAGS,
});
try {
  const page = await browser.newPage({
    viewport: { width: WIDTH, height: 720 },
    deviceScaleFactor: 1.5,
    reducedMotion: "reduce",
    locale: "en",
  });
  await page.goto(url);
  await page.getByRole("combobox", { name: "Namespace" }).selectOption("shop");
  // the failing pod appears last
  await page.locator(".map .tile.ready").nth(6).waitFor();
  await page.locator(".map .dns-name").nth(2).waitFor();
  await page.locator(".map .broken", { hasText: "ImagePullBackOff" }).waitFor();
  const { y, height } = await page.locator(".map").boundingBox();
  await page.setViewportSize({ width: WIDTH, height: Math.ceil(y + height + 24) });
  await page.screenshot({ path: "docs/page.png" });
} finally {
  await browser.close();
  cluster.kill();
  await once(cluster, "exit");
}
