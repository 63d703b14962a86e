import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { openClass } from "../../labs/class/class.js";
import { readCatalog } from "../../labs/definition/catalog.js";
import { readLab, textsInLanguage } from "../../labs/definition/format.js";
import { imagesOf, readImage } from "../../labs/definition/images.js";
import { openLab } from "../../labs/engine/start.js";
import { importCourse, importOneScenario } from "../../labs/import/course.js";
import { importScenario } from "../../labs/import/index.js";
import { importPhrasesFor } from "../../labs/import/phrases.js";
import { formatNotes } from "../../labs/import/report.js";
import { playLab } from "../../labs/play/index.js";
import type { OpenSandbox } from "../../labs/sandbox/types.js";
import { CHROMIUM } from "../../scripts/bench/browser.js";
import { useChromium } from "../support/chromium.js";
import { press, SMALL_LAPTOP, shown, type } from "../ui/server/lab-page/page.js";
import { writeLabFiles } from "./course/own-labs.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

const TAINT = "kubectl taint node controlplane node-role.kubernetes.io/control-plane:NoSchedule";

function writeScenario(index: object, files: Record<string, string> = {}) {
  const root = mkdtempSync(path.join(os.tmpdir(), "import-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const [source, lab] = [`${root}/scenario`, `${root}/lab`];
  for (const [name, text] of Object.entries({ "index.json": `\uFEFF${JSON.stringify(index)}`, ...files })) {
    mkdirSync(path.dirname(path.join(source, name)), { recursive: true });
    writeFileSync(path.join(source, name), text);
  }
  const run = async (language = "en"): Promise<string[]> =>
    formatNotes(await importScenario(source, lab, importPhrasesFor(language))).map((note) =>
      note.replace(`${lab}/scripts/`, ""),
    );
  return { source, lab, run };
}

describe("importing a scenario", () => {
  it("lists downloads and missing commands by file and line", async () => {
    const script = `BASE=https://files.vendor.io
      greet() { echo "docker https://vendor.io"; } # ssh node01
      kubectl apply -f $BASE/app.yaml
      name=$(greet | timeout 5 yq .name)
      curl http://web.shop:80; command -v podman; k get pods
      apt-get install -y jq cowsay`;
    const text = "Run `ssh node01`{{exec}}\n```\nweb Running\n```\n```\nls\nwget vendor.io/a\n```{{exec}}";
    const details = { steps: [{ text: "a.md", background: "b.sh", verify: "c" }] };
    expect(
      await writeScenario({ details }, { "a.md": text, "b.sh": script, c: "#!/usr/bin/env python3" }).run(),
    ).toEqual([
      "a.md:1: the terminal has no ssh",
      "a.md:7: downloads vendor.io/a",
      "b.sh:3: downloads https://files.vendor.io/app.yaml",
      "b.sh:4: the terminal has no yq",
      "b.sh:6: downloads cowsay",
      "c:1: the terminal has no python3",
    ]);
  });
  it("lists a manifest that a task gives only as a URL", async () => {
    const text = "Read `https://vendor.io/docs` and `http://web.shop/a.yaml`.\nInstall `https://vendor.io/a.yaml`.";
    const scenario = writeScenario({ details: { steps: [{ text: "a.md" }] } }, { "a.md": text });
    expect(await scenario.run()).toEqual(["a.md:2: downloads https://vendor.io/a.yaml"]);
  });
  it.each([
    ["echo 127.0.0.1 tea.shop.io >>/etc/hosts", "http://tea.shop.io/menu"],
    ["k create ingress tea --rule='tea.shop.io/*=tea:80'", "tea.shop.io:30080"],
    ["k apply -f - <<E\n  - host: tea.shop.io\nE", "https://tea.shop.io"],
    ["k apply -f - <<E\n  hostnames:\n  - a.io\n  - '*.shop.io'\nE", "http://tea.shop.io"],
    ["k -n shop expose pod tea", "https://tea.shop"],
  ])("tells a download from a request to the cluster after %j", async (setup, url) => {
    const { run } = writeScenario(
      { details: { steps: [{ background: "a.sh", verify: "b.sh" }] } },
      { "a.sh": setup, "b.sh": `curl ${url}\ncurl https://vendor.io/list >>/etc/hosts` },
    );
    expect(await run()).toEqual(["b.sh:2: downloads https://vendor.io/list"]);
  });
  it("finds commands in unmarked code, also beside a placeholder", async () => {
    const text = "Not `docker`, but `crictl ps`.\n```\nkubectl logs <pod>\nssh node01\n```";
    expect(await writeScenario({ details: { intro: { text: "a.md" } } }, { "a.md": text }).run()).toEqual([
      "a.md:1: the terminal has no crictl",
      "a.md:4: the terminal has no ssh",
    ]);
  });
  it("lists the commands that use a node's files", async () => {
    const script = "# /etc/cni\ncat >/etc/kubernetes/manifests/a.yaml <<E\n  path: /var/lib/etcd\nE";
    expect(await writeScenario({ details: { intro: { background: "a.sh" } } }, { "a.sh": script }).run()).toEqual([
      "a.sh:2: the terminal lacks a node's files in /etc/kubernetes",
    ]);
  });
  it.each([
    { nodes: "2nodes", setup: "", text: "", isTainted: false },
    { nodes: "2nodes", setup: "", text: `${TAINT}-`, isTainted: true },
    { nodes: "2nodes", setup: TAINT, text: `${TAINT}-`, isTainted: false },
    { nodes: "2nodes", setup: `# ${TAINT}-`, text: "", isTainted: false },
    { nodes: "1node", setup: `${TAINT}-`, text: "", isTainted: true },
    { nodes: "1node", setup: `${TAINT}- || true`, text: "", isTainted: false },
    { nodes: "1node", setup: "", text: `${TAINT}-`, isTainted: false },
  ])("taints the control plane only for a scenario that needs it: %j", async ({ nodes, setup, text, isTainted }) => {
    const { lab, run } = writeScenario(
      {
        details: { steps: [{ background: "a.sh", text: "a.md" }] },
        backend: { imageid: `kubernetes-kubeadm-${nodes}` },
      },
      { "a.sh": setup, "a.md": text },
    );
    await run();
    expect(readFileSync(`${lab}/scripts/mockube-machine.sh`, "utf8").includes(TAINT)).toBe(isTainted);
  });
  it("reports the scenarios below it, even if it is broken itself", async () => {
    const { source, lab } = writeScenario({}, { "tea/green/index.json": "{}", "assets/index.json": "[]" });
    const run = () => importOneScenario(source, lab, importPhrasesFor("en"));
    expect((await run()).leftOut).toEqual([
      { folder: `${source}/tea/green`, reason: expect.stringContaining(`move ${source}/index.json away`) },
    ]);
    writeFileSync(`${source}/index.json`, "{");
    await expect(run()).rejects.toThrow(/is not valid.*tea\/green/s);
  });
  it("lists an asset that a script uses, but index.json does not copy", async () => {
    const details = { intro: { background: "a.sh" }, assets: { host01: [{ file: "db.yaml", target: "~/assets" }] } };
    const script = "kubectl apply -f assets/db.yaml\nkubectl apply -f ./assets/web.yaml";
    const { run } = writeScenario({ details }, { "a.sh": script, "assets/db.yaml": "", "assets/web.yaml": "" });
    expect(await run()).toEqual([expect.stringMatching(/^a.sh:2: .* copy it to files\/assets\/web.yaml/)]);
  });
  it("lists each image that is only a placeholder once", async () => {
    const text =
      "k run a --image=nginx\nk run b --image=memcached:1.6\n- image: memcached:1.6\n- image: 'prom/prometheus'\n  image: app-$TAG";
    expect(await writeScenario({ details: { steps: [{ text: "a.md" }] } }, { "a.md": text }).run()).toEqual([
      expect.stringContaining("a.md:2: the image memcached:1.6 is only a placeholder"),
      expect.stringContaining("a.md:4: the image prom/prometheus is only a placeholder"),
    ]);
  });
  it("keeps the images of its text", async () => {
    const text = '![a](./a.png) ![b](../assets/b%20c.png "B") ![d](<assets/d (1).png>) ![e](https://vendor.io/a.png)';
    const images = { "one/a.png": "a", "assets/b c.png": "b", "assets/d (1).png": "d" };
    const { lab: folder, run } = writeScenario(
      { details: { steps: [{ text: "one/text.md" }] } },
      { "one/text.md": text, "a.png": "another", ...images },
    );
    await run();
    const lab = await readLab(folder);
    expect(await Promise.all(imagesOf(lab).map((name) => readImage(lab, name)))).toEqual(
      Object.values(images).map((content) => `data:image/png;base64,${btoa(content)}`),
    );
  });
  it("takes nothing from outside the folder", async () => {
    const details = { intro: { text: "../secret" }, assets: { host01: [{ file: "../../secret" }] } };
    const { source, lab, run } = writeScenario({ details }, { "../secret": "secret" });
    for (const [name, target] of Object.entries({ link: "../secret", up: "..", loop: "." }))
      symlinkSync(target, path.join(source, name));
    expect((await run()).map((note) => note.split(":")[0])).toEqual(["index.json", "index.json", "link", "loop", "up"]);
    expect(readdirSync(`${lab}/scripts`).sort()).toEqual(["index.json", "mockube-machine.sh"]);
  });
  it("overwrites nothing", async () => {
    const { lab, run } = writeScenario({ details: {} }, { "../lab/en.md": "mine" });
    await expect(run("ko")).rejects.toThrow("이미 있습니다");
    expect(readFileSync(`${lab}/en.md`, "utf8")).toBe("mine");
  });
  it("keeps titles from changing the lab's structure", async () => {
    const details = { steps: [{ title: "a\n## b <!--" }, {}] };
    const { lab, run } = writeScenario({ description: "## c", details });
    await run();
    expect(textsInLanguage(await readLab(lab), "en").steps.map(({ title }) => title)).toEqual([
      "a ## b \\<!--",
      "Step 2",
    ]);
  });
  it.each([
    ["{", 0, "index.json is not valid"],
    ['{"details": {"steps": [7]}}', 0, "details.steps[0] is missing or has the wrong type"],
    ['{"details": {"intro": {"text": "big"}}}', 2, "includes more than 1 MiB"],
    ['{"details": {}}', 33, "limited to 32 MiB"],
  ])("refuses %s with a file of %i MiB, and leaves no lab", async (index, mib, message) => {
    const { source, lab, run } = writeScenario({}, { "index.json": index, big: "" });
    truncateSync(`${source}/big`, mib * 2 ** 20);
    await expect(run()).rejects.toThrow(message);
    expect(existsSync(lab)).toBe(false);
  });
  it.each([
    [{ controlPlanePods: true }, "controlPlanePods needs `nodes`"],
    [{ metrics: false }, "metrics can only be true"],
    [{ nodeNetwork: true }, "nodeNetwork needs `sandbox: true`"],
    [{ nodes: ["a"], nodeCapacity: { cpu: "many" } }, "nodeCapacity must map resources to quantities"],
    [{ nodeMonitorGraceSeconds: "3s" }, "nodeMonitorGraceSeconds must be a positive whole number"],
    [{ sandbox: true, dialect: "other" }, "dialect must be killercoda"],
  ])("rejects a lab that was edited to have %j", async (fields, message) => {
    await expect(readLab(writeLabFiles(writeScenario({}).lab, { ...fields, steps: [{}] }))).rejects.toThrow(message);
  });
});

describe("importing a repository", () => {
  const structure = (...paths: string[]): string => JSON.stringify({ items: paths.map((path) => ({ path })) });
  function writeRepository(scenarios: readonly string[], files: Record<string, string>) {
    const indexes = Object.fromEntries(scenarios.map((name) => [`${name}/index.json`, "{}"]));
    const { source, lab: course } = writeScenario({}, { ...indexes, ...files });
    rmSync(`${source}/index.json`);
    return { source, course, run: () => importCourse(source, course, importPhrasesFor("en")) };
  }

  it("follows structure.json through groups, repeats and cycles", async () => {
    const { source, course, run } = writeRepository(["pods", "draft", "a/10", "a/9", "a/quiz", "b/quiz"], {
      "structure.json": structure("pods", "b", "a"),
      "b/structure.json": JSON.stringify({
        items: [{ path: "quiz", title: "Quiz B" }, { path: "../pods" }, { path: ".." }],
      }),
    });
    expect((await run()).leftOut).toEqual([{ folder: `${source}/draft`, reason: "not listed in structure.json" }]);
    const { labs } = await readCatalog([course]);
    expect(labs.map(({ name }) => name)).toEqual(["pods", "b-quiz", "9", "10", "a-quiz"]);
    expect(textsInLanguage(labs[1], "en").title).toBe("Quiz B");
    await expect(run()).rejects.toThrow("already exists");
  });
  it("lists the scenarios that are broken, missing or outside, and imports the rest", async () => {
    const { source, course, run } = writeRepository(["pods", "../outside"], {
      "structure.json": structure("gone", "../outside", "link", "broken", "pods"),
      "broken/index.json": "{",
    });
    symlinkSync("../outside", `${source}/link`);
    expect((await run()).leftOut.map(({ folder }) => path.basename(folder))).toEqual([
      "gone",
      "outside",
      "link",
      "broken",
    ]);
    expect(readdirSync(course)).toEqual(["pods"]);
  });
  it.each([
    ["README.md", "", "has no index.json"],
    ["a/structure.json", '{"items": [7]}', "a/structure.json is not valid: items[0].path"],
    ["a/index.json", "{", "index.json is not valid"],
  ])("refuses a repository with only %s, and leaves no folder", async (name, text, message) => {
    const { course, run } = writeRepository([], { [name]: text });
    await expect(run()).rejects.toThrow(message);
    expect(existsSync(course)).toBe(false);
  });
});

describeSandboxed("an imported scenario", () => {
  it("gives the cause of a silent solution's failure, and of a setup that waits for a failed script", async () => {
    const { lab: folder, run } = writeScenario(
      { details: { steps: [{}, { background: "setup.sh", foreground: "wait.sh" }] } },
      // Endless output gets a script killed, as the time limit does.
      { "setup.sh": "cat lost.yaml && touch done", "wait.sh": "until [ -f done ]; do printf %60000s; done" },
    );
    await run();
    const lab = await readLab(folder);
    const steps = [{ ...lab.steps[0], solution: "exit 3" }, lab.steps[1]];
    const { problems } = await playLab({ ...lab, steps }, { findSandbox: async () => SANDBOX as OpenSandbox });
    expect(problems).toEqual([
      expect.stringContaining("the solution fails: exit code 3"),
      expect.stringMatching(
        /could not be prepared.*lost.yaml: No such file.*wait.sh did not finish.*Last command, on line 1: /s,
      ),
    ]);
  });
  it("gets its nodes, storage, metrics, control plane, assets and scripts, also after a reset", async () => {
    const host01 = [
      { file: "**/*.txt", target: "~/" },
      { file: "deploy", target: "/usr/bin", chmod: "+x" },
    ];
    const details = {
      intro: { foreground: "wait.sh", background: "setup.sh" },
      steps: [{ verify: "verify.sh" }],
      assets: { host01 },
    };
    const { lab: folder, run } = writeScenario(
      { details, backend: { imageid: "kubernetes-kubeadm-2nodes" } },
      {
        "assets/my app/a.txt": "a",
        "assets/deploy": "#!/bin/bash\nk run web --image=nginx --port=80 --expose",
        "setup.sh": "deploy\r\ntouch /tmp/done\r\nfalse\r\n",
        "wait.sh": `set -e; test -f /tmp/done; ${TAINT}-
          k label nodes --all topology.kubernetes.io/zone=east`,
        "verify.sh": `set -e; curl -f node01; cat ~/'my app/a.txt'; [ $(hostname) = controlplane ]
          [ "$(kubectl get storageclass --no-headers | cut -d' ' -f1,2)" = 'local-path (default)' ]
          kubectl top nodes; kubectl -n kube-system get pod etcd-controlplane | grep Running
          kubectl --context kubernetes-admin@kubernetes get node node01 -o yaml | grep 'memory: 2Gi'`,
      },
    );
    expect(await run()).toEqual([]);
    const lab = await readLab(folder);
    const solution = "kubectl create ingress web --rule='/*=web:80'";
    const steps = [{ ...lab.steps[0], solution }];
    expect(await playLab({ ...lab, steps }, { findSandbox: async () => SANDBOX as OpenSandbox })).toEqual({
      problems: [],
      warnings: [expect.stringContaining("scripts/setup.sh exited with code 1")],
    });
  });
});

describe.runIf(CHROMIUM && SANDBOX)("an imported scenario in a browser", () => {
  const browser = useChromium();

  /** Imports a scenario, and opens it in a class of one. */
  async function openInClass(details: object, files: Record<string, string>) {
    const { lab, run } = writeScenario({ details }, files);
    await run();
    const opened = await openClass({
      folder: `${lab}-class`,
      lab,
      names: ["Ana"],
      address: { bindAddress: "127.0.0.1", host: "127.0.0.1" },
      port: 0,
      language: "en",
      pace: "instant",
      openSandbox: SANDBOX,
    });
    onTestFinished(() => opened.stop());
    async function open(url: string) {
      const page = await browser.newPage({ viewport: SMALL_LAPTOP, locale: "en" });
      onTestFinished(() => page.close());
      await page.goto(url);
      return page;
    }
    return { page: await open(opened.learners[0].link), openBoard: () => open(opened.boardLink) };
  }

  it("tells the learner of a failed setup, in that step only", async () => {
    const { page } = await openInClass({ steps: [{ background: "a.sh" }, {}] }, { "a.sh": "cat lost.yaml" });
    await page.getByText("setup reported an error").click();
    await shown(page, "scripts/a.sh exited with code 1. cat: lost.yaml: No such file");
    await press(page, "Next step");
    await page.getByRole("button", { name: "Finish the lab" }).waitFor();
    await page.reload();
    await shown(page, "Step 2 of 2");
    expect(await page.getByText("setup reported an error").count()).toBe(0);
  });
  it("shows a failed script's output only on the board, and is finished at its last check", async () => {
    const { page, openBoard } = await openInClass(
      { steps: [{ verify: "a.sh" }], finish: { text: "end.md" } },
      { "a.sh": "printf '\\033[31mThe kettle is cold.'; cat tea", "end.md": "Enjoy it." },
    );
    await press(page, "Check");
    await page.locator(".undone").waitFor();
    expect(await page.content()).not.toContain("kettle");
    const board = await openBoard();
    expect(await board.locator(".printed").textContent()).toBe(
      "cat: tea: No such file or directory\nThe kettle is cold.",
    );

    await type(page, "touch tea");
    await press(page, "Check");
    await board.locator("tr.finished").waitFor();
    await press(page, "Next step");
    await shown(page, "Enjoy it.");
    await shown(page, "All steps are done.");
    expect(await page.getByRole("button", { name: "Finish the lab" }).count()).toBe(0);
  });
  it("opens with the first task and its namespace on screen", async () => {
    const { page } = await openInClass(
      { intro: { text: "intro.md", background: "a.sh" }, steps: [{ text: "task.md" }] },
      {
        "intro.md": "Welcome.\n\n".repeat(50),
        "task.md": "Feed the pod in the `zoo` namespace.",
        "a.sh": "for n in a b c d zoo; do k create namespace $n; k -n $n create deployment web --image=nginx; done",
      },
    );
    for (const part of [page.getByText("Feed the pod"), page.getByRole("heading", { name: "zoo" })]) {
      const isOnScreen = () =>
        part.evaluate((element) => {
          const { x, y, height } = element.getBoundingClientRect();
          return element.contains(element.ownerDocument.elementFromPoint(x + 5, y + height / 2));
        });
      await expect.poll(isOnScreen).toBe(true);
    }
    await page.getByText("Introduction").click();
    await shown(page, "Welcome.");
  });
  it("offers to run only marked code, and shows the whole map with its namespace", async () => {
    const { lab, run } = writeScenario(
      { details: { steps: [{ text: "text.md", background: "setup.sh" }] } },
      {
        "text.md": "```\ndate\n```{{exec}}\n```\nMonday\n```",
        "setup.sh": `k create namespace harbour; k -n harbour create ingress ferry --rule='/*=ferry:80'
          k -n harbour create deployment ferry-to-the-island --image=nginx
          k -n harbour expose deployment ferry-to-the-island --name=ferry --port=80`,
      },
    );
    await run();
    const findSandbox = async () => SANDBOX as OpenSandbox;
    const running = await openLab(lab, {
      state: `${lab}-state`,
      language: "en",
      executable: "",
      pagePort: 0,
      findSandbox,
    });
    onTestFinished(() => running.stop());
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, locale: "en" });
    await page.goto(running.pageUrl);
    await expect.poll(() => page.locator(".lab .use").allTextContents()).toEqual(["Run", "Copy"]);
    await page.locator(".map").getByRole("heading", { name: "harbour" }).waitFor();
    await page.locator(".map .pod-name").click();
    await page.locator(".details").waitFor();
    await expect
      .poll(() => page.locator(".band").evaluate((band) => band.scrollWidth - band.clientWidth))
      .toBeLessThan(2);
    await page.close();
  });
});
