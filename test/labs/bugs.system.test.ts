import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { connect } from "../../client/remote/cluster-api.js";
import type { Board } from "../../ui/protocol/class.js";
import type { LabRun } from "../../ui/protocol/course.js";
import { createPageApi } from "../../ui/requests/api.js";
import { servePage } from "../../ui/server/index.js";
import { mockube } from "../cli/mockube.js";
import { writeLab } from "./course/own-labs.js";
import { describeSandboxed } from "./laptop/sandbox.js";

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const at = (link: string) => createPageApi(link.split("#")[1], new URL(link).origin);

function start(args: string[]) {
  const home = mkdtempSync(path.join(os.tmpdir(), "bugs-"));
  const lab = writeLab(home, "maps");
  const NODE_OPTIONS = `--require ${JSON.stringify(path.join(import.meta.dirname, "plant-bugs.cjs"))}`;
  const env = { HOME: home, XDG_STATE_HOME: undefined, NODE_OPTIONS };
  const process = mockube([...args, "--port=0", "--language=en", "--labs", lab], { cwd: home, env });
  const stop = () => {
    process.kill("SIGTERM");
    return process.ended;
  };
  onTestFinished(async () => {
    await stop();
    rmSync(home, { recursive: true, force: true });
  });
  return { home, lab, process, stop };
}

async function startClass() {
  const started = start(["class", "--names=ana,ben", "--pace=instant", "--state=class"]);
  const [, boardLink] = await started.process.shows(/board +(http\S+)/);
  const links = readFileSync(path.join(started.home, "class/links.txt"), "utf8").match(/http\S+#\S+/g) as string[];
  const ana = await connect(path.join(started.home, "class/kubeconfigs/ana"));
  const rows = async () => (await at(boardLink).request<Board>("/board")).learners;
  const plant = (place: string) => ana.request("POST", `/version?bug=${place}`).catch(() => {});
  const waitForRestart = (restarts: number) =>
    expect.poll(async () => (await rows())[0]).toMatchObject({ restarts, stepTitle: "One" });
  return { ...started, boardLink, links, ana, rows, plant, waitForRestart };
}

async function openTerminal(link: string) {
  const socket = new WebSocket(`ws://${new URL(link).host}/terminal`, ["mockube", link.split("#")[1]]);
  let screen = "";
  socket.on("message", (text) => (screen += text));
  const closed = once(socket, "close");
  await once(socket, "open");
  const shows = (text: string) => expect.poll(() => screen).toContain(text);
  return { closed, shows, type: (line: string) => socket.send(JSON.stringify({ keys: `${line}\r` })) };
}

describe("an uncaught error in a class", () => {
  it("restarts only its cluster, three times, and then waits for the teacher", async () => {
    const { ana, rows, plant, waitForRestart, boardLink, links, stop } = await startClass();
    await ana.request("POST", CONFIG_MAPS, { metadata: { name: "one" } });
    for (const [i, place] of ["timer", "promise", "listener"].entries()) {
      await plant(place);
      await waitForRestart(i + 1);
      expect((await ana.request("GET", `${CONFIG_MAPS}/one`)).code).toBe(200);
    }

    await plant("timer");
    const error = "the cluster has stopped because of a bug in mockube: TypeError: planted in a timer";
    await expect.poll(async () => (await rows())[0]).toMatchObject({ restarts: 3, error });
    expect(await at(links[0]).request("/run")).toEqual({ error });
    expect((await rows())[1]).not.toHaveProperty("restarts");

    await at(boardLink).request("/board/retry", {});
    expect(await at(links[0]).request("/lab/check", {})).toMatchObject({ missing: [] });
    const { code, stderr } = await stop();
    expect(code).toBe(0);
    expect(stderr.match(/a bug in mockube has stopped the cluster of ana, which resumes/g)).toHaveLength(3);
    expect(stderr).toMatch(/stays stopped after 3 restarts\n.*planted in a timer\n +at .*plant-bugs/);
  });

  it("ends the process if it belongs to no cluster", async () => {
    const { boardLink, links, process } = await startClass();
    // The connection has served a learner before, who must not get the blame.
    await at(links[0]).request("/lab");
    await at(boardLink)
      .request("/board?bug=timer")
      .catch(() => {});
    expect(await process.ended).toMatchObject({ code: 1, stderr: expect.stringContaining("planted in a timer") });
  });
});

describeSandboxed("an uncaught error in a class with terminals", () => {
  it("keeps the other learners' shells, and the files of its own learner", async () => {
    const { links, plant, waitForRestart } = await startClass();
    const [ana, ben] = await Promise.all(links.map(openTerminal));
    ana.type("echo kept-$((6 * 7)) | tee answer");
    ben.type("x=shell; echo set-$x");
    await Promise.all([ana.shows("kept-42"), ben.shows("set-shell")]);

    await plant("timer");
    await ana.closed;
    await waitForRestart(1);
    ben.type("kubectl create configmap same-$x");
    await ben.shows("configmap/same-shell created");
    const next = await openTerminal(links[0]);
    next.type("kubectl create configmap $(cat answer)");
    await next.shows("configmap/kept-42 created");
  });
});

describe("an uncaught error in a course", () => {
  it("resumes the lab with its work, also if it was started afresh", async () => {
    const { home, lab, process, stop } = start(["course", "--no-open"]);
    const page = at((await process.shows(/http\S+#\S+/))[0]);
    const { id } = await page.request<LabRun>(`/course/start?again&lab=${encodeURIComponent(lab)}`, {});
    const kubeconfig = path.join(home, ".mockube/labs/maps/kubeconfig");
    const before = readFileSync(kubeconfig, "utf8");
    const api = await connect(kubeconfig);
    await api.request("POST", CONFIG_MAPS, { metadata: { name: "one" } });
    await api.request("POST", "/version?bug=timer").catch(() => {});

    await expect.poll(() => readFileSync(kubeconfig, "utf8")).not.toBe(before);
    await expect.poll(() => page.request("/run")).toMatchObject({ id });
    expect(await page.request("/lab/check", {})).toMatchObject({ missing: [] });
    expect(await stop()).toMatchObject({ code: 0, stderr: expect.stringContaining("stopped the cluster of maps") });
  });
});

describe("a terminal that cannot start", () => {
  it("shows the reason, while the page goes on", async () => {
    const terminals = () => {
      throw new Error("forkpty(3) failed.");
    };
    const page = await servePage({ port: 0 }, "token", () => ({ routes: {}, terminals }));
    onTestFinished(page.close);
    for (const _ of [1, 2]) {
      const terminal = await openTerminal(page.url);
      await terminal.shows("The terminal could not start: forkpty(3) failed.");
      await terminal.closed;
    }
  });
});
