import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import WebSocket from "ws";
import { connect } from "../../../client/remote/cluster-api.js";
import { type OpenCourse, openCourse } from "../../../labs/course/index.js";
import { openLab } from "../../../labs/engine/start.js";
import { suggestLab } from "../../../ui/course/suggestion.js";
import type { Course, LabRun, ListedLab } from "../../../ui/protocol/course.js";
import { tokenForRun } from "../../../ui/protocol/course-tokens.js";
import type { LabCourse } from "../../../ui/protocol/lab.js";
import { SOCKET_PROTOCOL } from "../../../ui/protocol/terminal.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { builtInLabs } from "../built-in.js";

const OPTIONS = { language: "en", executable: "mockube" };
let home: string;
let opened: OpenCourse;

beforeEach(async () => {
  home = mkdtempSync(path.join(os.tmpdir(), "course-"));
  vi.stubEnv("HOME", home);
  vi.stubEnv("SHELL", "sh");
  opened = await openCourse({ ...OPTIONS, port: 0 });
});
afterEach(async () => {
  await opened.stop();
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true, force: true });
});

const token = (): string => new URL(opened.url).hash.slice(1);
const page = (withToken = token()): PageApi => createPageApi(withToken, new URL(opened.url).origin);
const start = (lab: string, query = ""): Promise<LabRun> =>
  page().request(`/course/start?lab=${encodeURIComponent(lab)}${query}`, {});
const list = (query = ""): Promise<Course> => page().request(`/course${query}`);
const listed = async (id: string): Promise<ListedLab | undefined> => (await list()).labs.find((lab) => lab.id === id);
const labFile = (...names: string[]): string => path.join(home, ".mockube/labs", ...names);

async function passFirstStep(): Promise<void> {
  const api = await connect(labFile("first-pod/kubeconfig"));
  const pod = { metadata: { name: "web" }, spec: { containers: [{ name: "web", image: "nginx" }] } };
  await api.request("POST", "/api/v1/namespaces/default/pods", pod);
  await expect.poll(() => page().request("/lab/check", {})).toMatchObject({ missing: [] });
}

describe("the course", () => {
  it("lists the labs in order, in the requested language, and starts no cluster", async () => {
    const { labs, run } = await list();
    expect(labs.map(({ id }) => id)).toEqual((await builtInLabs()).map(({ name }) => name));
    expect(labs[0]).toMatchObject({ title: "Your first pod", level: "beginner", minutes: 15, status: "notStarted" });
    expect((await list("?language=ko")).labs[0].title).toMatch(/파드/);
    expect(run.id).toBeUndefined();
  });

  it("needs its token, which only the user can read", async () => {
    for (const wrong of ["", "course.", `${token()}x`, tokenForRun(token(), "")]) {
      await expect(page(wrong).request("/course")).rejects.toMatchObject({ code: 401 });
      await expect(page(wrong).request("/course/start?lab=first-pod", {})).rejects.toMatchObject({ code: 401 });
    }
    expect(statSync(labFile("course-token")).mode & 0o077).toBe(0);
  });

  it("starts only listed labs, never a path", async () => {
    const [{ folder }] = await builtInLabs();
    for (const lab of [folder, "./first-pod", "../lessons/first-pod", "nothing"])
      await expect(start(lab)).rejects.toThrow("there is no such lab");
  });

  it("stops the last lab's cluster and shells, and refuses its page", async () => {
    const first = tokenForRun(token(), (await start("first-pod")).id as string);
    const cluster = await connect(labFile("first-pod/kubeconfig"));
    const terminal = new WebSocket(`${new URL(opened.url).origin}/terminal`, [
      SOCKET_PROTOCOL,
      encodeURIComponent(first),
    ]);
    await new Promise((resolve) => terminal.once("message", resolve));
    const closed = new Promise((resolve) => terminal.once("close", resolve));

    await start("first-deployment");
    await closed;
    await expect(cluster.request("GET", "/version")).rejects.toThrow("cannot connect");
    for (const route of ["/lab", "/film", "/api/v1/pods"])
      await expect(page(first).request(route)).rejects.toMatchObject({ code: 401 });
    expect(await page().request("/lab")).toMatchObject({ name: "first-deployment", startedBy: "page" });
    expect((await list()).labs.filter(({ isCurrent }) => isCurrent)).toHaveLength(1);
  });

  it("starts only one of two labs that are requested together", async () => {
    const results = await Promise.allSettled([start("first-pod"), start("first-deployment")]);
    const running = (await list()).labs.filter(({ isCurrent }) => isCurrent);
    expect(results.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
    expect(running).toHaveLength(1);
  });

  it("keeps the link and the progress across a restart, and discards them only on request", async () => {
    const { id } = await start("first-pod");
    await passFirstStep();
    writeFileSync(labFile("first-pod/files/mine.yaml"), "");
    const link = token();
    await opened.stop();
    opened = await openCourse({ ...OPTIONS, port: 0 });

    expect(token()).toBe(link);
    expect(await listed("first-pod")).toMatchObject({ status: "started", stepsDone: 1, isCurrent: false });
    expect((await start("first-pod")).id).toBe(id);
    expect((await page().request<LabCourse>("/lab")).passedSteps).toBe(1);

    expect((await start("first-pod", "&again=true")).id).not.toBe(id);
    await expect.poll(() => listed("first-pod")).toMatchObject({ stepsDone: 0, isCurrent: true });
    expect(existsSync(labFile("first-pod/files/mine.yaml"))).toBe(false);
  });

  it.each([
    ["is missing, as in 1.0.0", undefined],
    ["is damaged", "{"],
    ["holds no object", "null"],
  ])("offers to resume a lab whose progress file %s", async (_, text) => {
    mkdirSync(labFile("yaml/files"), { recursive: true });
    if (text) writeFileSync(labFile("yaml/progress.json"), text);
    const lab = await listed("yaml");
    expect(lab).toMatchObject({ status: "started", canResume: true });
    expect(lab?.stepsDone).toBeUndefined();
  });

  it("names the other course that runs a lab", async () => {
    await start("first-pod");
    const second = await openCourse({ ...OPTIONS, port: 0 });
    onTestFinished(second.stop);
    const secondPage = createPageApi(token(), new URL(second.url).origin);
    for (const query of ["", "&again=true"]) {
      const { error } = await secondPage.request<LabRun>(`/course/start?lab=first-pod${query}`, {});
      expect(error).toContain(`another \`mockube course\`: go on at ${new URL(opened.url).origin}`);
    }
  });

  it("still shows a passed check after a restart, but not after a reset or a failure", async () => {
    const restart = async () => {
      await opened.stop();
      opened = await openCourse({ ...OPTIONS, port: 0 });
      expect(suggestLab((await list()).labs)?.id).toBe("first-pod");
      await start("first-pod");
      return (await page().request<LabCourse>("/lab")).checked;
    };
    await start("first-pod");
    await passFirstStep();
    expect(await restart()).toMatchObject({ missing: [] });
    await page().request("/lab/reset", {});
    expect(await restart()).toBeUndefined();

    await passFirstStep();
    const api = await connect(labFile("first-pod/kubeconfig"));
    await api.request("DELETE", "/api/v1/namespaces/default/pods/web?gracePeriodSeconds=0");
    await page().request("/lab/check", {});
    expect(await restart()).toBeUndefined();
  });

  it("suggests the lab that was open last", async () => {
    await start("first-pod");
    await start("first-deployment");
    await opened.stop();
    opened = await openCourse({ ...OPTIONS, port: 0 });
    expect(suggestLab((await list()).labs)?.id).toBe("first-deployment");
  });

  it("says that the learner's context has another namespace, until a reset takes it back", async () => {
    await start("first-pod");
    const kubeconfig = labFile("first-pod/kubeconfig");
    writeFileSync(
      kubeconfig,
      readFileSync(kubeconfig, "utf8").replace(/^( +)user: \S+-admin$/m, "$&\n$1namespace: shop"),
    );
    expect((await connect(kubeconfig)).namespace).toBe("shop");
    expect((await page().request<LabCourse>("/lab")).otherNamespace).toContain("the namespace `shop`");
    expect((await page().request<LabCourse>("/lab/reset", {})).otherNamespace).toBeUndefined();
    expect((await connect(kubeconfig)).namespace).toBe("default");
  });

  it("reports a lab that runs in a terminal, without discarding it, and then starts another", async () => {
    const elsewhere = await openLab("first-pod", { ...OPTIONS, pagePort: 0 });
    try {
      writeFileSync(labFile("first-pod/files/mine.yaml"), "");
      expect((await start("first-pod")).error).toContain("this lab is already running");
      expect((await start("first-pod", "&again=true")).error).toContain("this lab is already running");
      expect(existsSync(labFile("first-pod/files/mine.yaml"))).toBe(true);
      expect(await start("first-deployment")).toEqual({ id: expect.any(String), isStarting: false });
    } finally {
      await elsewhere.stop();
    }
  });
});
