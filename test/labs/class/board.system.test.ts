import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { connect } from "../../../client/remote/cluster-api.js";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import type { Board, ResultsFile } from "../../../ui/protocol/class.js";
import type { Course, LabRun } from "../../../ui/protocol/course.js";
import { tokenForRun } from "../../../ui/protocol/course-tokens.js";
import type { ExamSummary, LabCourse } from "../../../ui/protocol/lab.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { buildOnce } from "../../cli/mockube.js";
import { accessibilityViolations, ENDED_RUN, useChromium } from "../../support/chromium.js";
import { describeSandboxed, SANDBOX } from "../laptop/sandbox.js";

/** The lab does not start for a learner while there is a file `learners/ID.blocked`. */
const STEPS = `level: beginner
minutes: 10
steps:
- before: test ! -e "$(dirname "$PWD").blocked"
  checks: [{name: map, get: configmap/first, holds: "true"}]
  solution: kubectl create configmap first
- checks: [{name: map, get: configmap/second, holds: "true"}]
  solution: kubectl create configmap second
`;
const STEP_WORDS = "\n\nCreate it.\n\n### Hint\none\n\n### Hint\ntwo\n\n### Missing: map\nno map\n";

let folder: string;
let state: string;
let opened: LabClass;

function writeLab(name: string, definition: string): void {
  mkdirSync(path.join(folder, name, "files"), { recursive: true });
  writeFileSync(path.join(folder, name, "lab.yaml"), definition);
  writeFileSync(path.join(folder, name, "en.md"), `# Maps\n\n## One${STEP_WORDS}\n## Two${STEP_WORDS}`);
  writeFileSync(path.join(folder, name, "files/map.yaml"), "kind: ConfigMap\n");
}
beforeAll(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "board-"));
  writeLab("maps", STEPS);
  writeLab("quiz", `exam: {pass: 50}\n${STEPS}`);
});
afterEach(() => opened?.stop());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

type Settings = Partial<Parameters<typeof openClass>[0]>;
async function resume(settings: Settings = {}): Promise<void> {
  const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
  opened = await openClass({ folder: state, address, port: 0, language: "en", pace: "instant", ...settings });
}
function open(lab: string, names: readonly string[], settings: Settings = {}): Promise<void> {
  state = mkdtempSync(path.join(folder, "state-"));
  return resume({ names, lab: path.join(folder, lab), ...settings });
}
async function restart(settings?: Settings): Promise<void> {
  await opened.stop();
  await resume(settings);
}

const at = (link: string): PageApi => createPageApi(link.split("/#")[1], link.split("/#")[0]);
const pageOf = (index: number): PageApi => at(opened.learners[index].link);
const board = (): Promise<Board> => at(opened.boardLink).request("/board");
const start = (lab: string, round: number): Promise<Board> =>
  at(opened.boardLink).request(`/board/start?${new URLSearchParams({ lab, round: String(round) })}`, {});
const results = async (): Promise<string[]> =>
  (await at(opened.boardLink).request<ResultsFile>("/board/results")).csv
    .replaceAll('"', "")
    .split("\r\n")
    .slice(1, -1);
const learnerFile = (...names: string[]): string => path.join(state, "learners", ...names);

async function createMap(id: string, name = "first"): Promise<number> {
  const api = await connect(learnerFile(id, "kubeconfig"));
  return (await api.request("POST", "/api/v1/namespaces/default/configmaps", { metadata: { name } })).code;
}
/** Makes the folder look as the releases before rounds wrote it. */
function dropNewFields(id: string): void {
  for (const file of [path.join(state, "class.json"), learnerFile(id, "notes.json")]) {
    const {
      round: _,
      help: _help,
      earlier: _earlier,
      exam: _exam,
      sitting: _sitting,
      ...old
    } = JSON.parse(readFileSync(file, "utf8"));
    writeFileSync(file, JSON.stringify({ ...old, lab: typeof old.lab === "string" ? old.lab : undefined }));
  }
}

describe("a class that did not finish starting", () => {
  it("repeats a half-finished setup in an empty cluster", async () => {
    const blocker = path.join(folder, "setup.blocked");
    writeLab("setup", STEPS.replace(/before: .*/, `before: kubectl create configmap once; test ! -e '${blocker}'`));
    writeFileSync(blocker, "");
    await expect(open("setup", ["ana"])).rejects.toThrow("could not be prepared");
    rmSync(blocker);
    await resume({ names: ["ana"], lab: path.join(folder, "setup") });
    expect(await results()).toEqual(["ana,setup,not started,0,2,0,0,,,"]);
  });
  it("can start with another lab, which finds nothing of the first", async () => {
    await open("quiz", ["ana"]);
    await createMap("ana");
    rmSync(path.join(state, "class.json"));
    await restart({ names: ["ana"], lab: path.join(folder, "maps") });
    expect(await createMap("ana")).toBe(201);
    expect(await results()).toEqual(["ana,quiz,finished,,2,0,0,1,2,yes", "ana,maps,not started,0,2,0,0,,,"]);
  });
});

describe("the teacher's board", () => {
  it("counts a passed check at once, and keeps it after a reset and a restart", async () => {
    await open("maps", ["ana"]);
    await createMap("ana");
    await pageOf(0).request("/lab/check", {});
    expect(await results()).toEqual(["ana,maps,unfinished,1,2,0,0,,,"]);
    await pageOf(0).request("/lab/next", {});
    await createMap("ana", "second");
    await pageOf(0).request("/lab/check", {});
    expect(await results()).toEqual(["ana,maps,finished,2,2,0,0,,,"]);
    await pageOf(0).request("/lab/reset", {});
    await restart();
    expect(await results()).toEqual(["ana,maps,finished,2,2,0,0,,,"]);
    expect((await board()).learners).toMatchObject([{ passedSteps: 2 }]);
    expect(await pageOf(0).request("/lab")).toMatchObject({
      passedSteps: 2,
      recap: [{ title: "One" }, { title: "Two" }],
    });
  });
  it("counts a check that passed under an earlier release", async () => {
    await open("maps", ["ana"]);
    await opened.stop();
    const file = learnerFile("ana", "notes.json");
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), missing: [] }));
    await resume();
    expect(await results()).toEqual(["ana,maps,unfinished,1,2,0,0,,,"]);
    expect(await pageOf(0).request("/lab")).toMatchObject({ passedSteps: 1 });
  });
  it("counts each hint and solution once, across resets and restarts, but not those that the teacher opens", async () => {
    await open("maps", ["ana"]);
    for (let i = 0; i < 3; i++) await pageOf(0).request("/lab/hint", {});
    await pageOf(0).request("/lab/solution");
    await at(opened.boardLink).request("/board/reset?learner=ana", {});
    await pageOf(0).request("/lab/hint", {});
    await pageOf(0).request("/lab/solution");
    expect((await board()).learners).toMatchObject([{ hints: 2, solutions: 1 }]);
    await createMap("ana");
    await pageOf(0).request("/lab/next", {});
    await pageOf(0).request("/lab/hint", {});
    await at(`${opened.boardLink}/ana`).request("/lab/hint", {});
    await at(`${opened.boardLink}/ana`).request("/lab/solution");
    await restart();
    expect((await board()).learners).toMatchObject([{ step: 1, hints: 3, solutions: 1 }]);
  });

  it("shows the hints that the teacher opens only to the teacher, until the step restarts", async () => {
    await open("maps", ["ana"]);
    const teacher = at(`${opened.boardLink}/ana`);
    const hints = () =>
      Promise.all([teacher, pageOf(0)].map(async (page) => (await page.request<LabCourse>("/lab")).hints));
    await pageOf(0).request("/lab/hint", {});
    await teacher.request("/lab/hint", {});
    expect(await hints()).toEqual([["one", "two"], ["one"]]);
    await teacher.request("/lab/reset", {});
    expect(await hints()).toEqual([undefined, undefined]);
  });

  it("starts the next lab for everyone, including absent learners, and keeps links and results", async () => {
    await open("maps", ["ana", "ben", "eve"]);
    await Promise.all(["ana", "eve"].map((id) => createMap(id)));
    await Promise.all([0, 2].map((index) => pageOf(index).request("/lab/next", {})));
    await restart({ names: ["ana", "ben"] });
    const { kubeconfig } = opened.learners[0];
    const started = await start("first-pod", 0);
    expect(started).toMatchObject({
      lab: "first-pod",
      round: 1,
      learners: [{ step: 0, hasOpenedPage: false }, { step: 0 }],
    });
    expect(await pageOf(1).request<LabCourse>("/lab")).toMatchObject({ title: started.title, step: 0 });
    expect(await createMap("ana")).toBe(201);
    await expect(start("first-pod", 0)).rejects.toThrow("another lab was started in the meantime");

    await restart({ names: ["ana", "ben", "eve", "new"] });
    expect(opened.lab.name).toBe("first-pod");
    expect(opened.learners[0].kubeconfig).toBe(kubeconfig);
    expect([await createMap("ana"), await createMap("eve")]).toEqual([409, 201]);
    const { steps } = started;
    expect(await results()).toEqual([
      "ana,maps,unfinished,1,2,0,0,,,",
      `ana,first-pod,not started,0,${steps},0,0,,,`,
      "ben,maps,not started,0,2,0,0,,,",
      `ben,first-pod,unfinished,0,${steps},0,0,,,`,
      "eve,maps,unfinished,1,2,0,0,,,",
      `eve,first-pod,not started,0,${steps},0,0,,,`,
      `new,first-pod,not started,0,${steps},0,0,,,`,
    ]);
  });

  it("reports the learners for whom the lab did not start, and retries only them", async () => {
    await open("maps", ["ana", "ben"]);
    writeFileSync(learnerFile("ben.blocked"), "");
    const { learners } = await start(path.join(folder, "maps"), 0);
    expect(learners.map(({ error }) => error)).toEqual([undefined, expect.stringContaining("could not be prepared")]);
    expect(await pageOf(1).request("/run")).toEqual({ error: learners[1].error });
    await createMap("ana");
    rmSync(learnerFile("ben.blocked"));
    await at(opened.boardLink).request("/board/retry", {});
    expect(await pageOf(1).request<LabCourse>("/lab")).toMatchObject({ step: 0 });
    expect(await createMap("ana")).toBe(409);
    expect(await results()).toHaveLength(4);
  });

  it("lets only the teacher start a lab or download results, and starts only the labs that it offers", async () => {
    await open("maps", ["ana"]);
    for (const page of [pageOf(0), createPageApi("", opened.url.slice(0, -1))])
      for (const [route, body] of [["results"], ["start?lab=first-pod&round=0", {}], ["retry", {}]] as const)
        await expect(page.request(`/board/${route}`, body)).rejects.toThrow("there is nothing here");
    await expect(start(path.join(folder, "quiz"), 0)).rejects.toThrow("there is no such lab");
    expect(await board()).toMatchObject({ round: 0 });
  });

  it("keeps exam scores, also from an earlier release, and scores unfinished exams before the next lab", async () => {
    await open("quiz", ["ana", "ben", "eve"]);
    await createMap("ana");
    await pageOf(0).request("/lab/finish", {});
    await pageOf(0).request("/lab/solution");
    const finished = { exam: { points: 1, all: 2, passed: true }, solutions: 0 };
    expect((await board()).learners[0]).toMatchObject(finished);
    await opened.stop();
    dropNewFields("ana");
    await resume();
    expect((await board()).learners[0]).toMatchObject(finished);
    expect(await createMap("ana")).toBe(409);
    await pageOf(1).request("/lab");
    await start("first-pod", 0);
    expect((await results()).filter((row) => row.includes("quiz"))).toEqual([
      "ana,quiz,finished,,2,0,0,1,2,yes",
      "ben,quiz,finished,,2,0,0,0,2,no",
      "eve,quiz,not started,,2,0,0,,,",
    ]);
  });
});

const teach = (route: string): Promise<Board> => at(opened.boardLink).request(`/board/${route}`, {});
const clocks = async () => (await board()).learners.map(({ clock }) => clock);
const finish = (index = 0): Promise<ExamSummary> => pageOf(index).request("/lab/finish", {});

async function editProgress(id: string, data: Record<string, string>): Promise<void> {
  const api = await connect(learnerFile(id, "kubeconfig"));
  const route = "/api/v1/namespaces/kube-system/configmaps/mockube-lab";
  expect((await api.request("PATCH", route, { data }, "application/merge-patch+json")).code).toBe(200);
}
/** Restarts the class with some fields of each learner's notes replaced. */
async function restartWithNotes(changes: Record<string, object>, settings?: Settings): Promise<void> {
  await opened.stop();
  for (const [id, change] of Object.entries(changes)) {
    const file = learnerFile(id, "notes.json");
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), ...change }));
  }
  await resume(settings);
}

describe("the command that started a class", () => {
  it("resumes the lab to which the board has moved on", async () => {
    await open("maps", ["ana"]);
    await start("first-pod", 0);
    await createMap("ana");
    await restart();
    await restart({ names: ["ana"], lab: path.join(folder, "maps") });
    expect(opened.problems).toEqual([["the class has moved on from maps, and resumes with first-pod"]]);
    expect(await createMap("ana")).toBe(409);
    await expect(restart({ lab: path.join(folder, "quiz") })).rejects.toThrow("Leave out --lab to resume");
  });
  it("does not withhold an exam again that the teacher has released, unless it restarts the exam", async () => {
    await open("quiz", ["ana"], { withhold: true });
    await at(opened.boardLink).request("/board/withhold?exam=false", {});
    await restart({ withhold: true });
    expect(await board()).toMatchObject({ isExamWithheld: false, areSolutionsWithheld: true });
    expect(opened.problems.flat()).toEqual([expect.stringContaining("stays released")]);
    await restart({ withhold: true, again: true });
    expect(await board()).toMatchObject({ isExamWithheld: true });
  });
});

describe("an exam in a class", () => {
  it("warns about a learner's lost store and credentials", async () => {
    await open("quiz", ["ana", "ben"]);
    await opened.stop();
    const files = ["store.db", "credentials.json"].map((name) => learnerFile("ana", name));
    for (const file of files) writeFileSync(file, "");
    await resume();
    expect(opened.problems).toEqual(files.map((file) => [expect.stringContaining(`${file} was missing or empty`)]));
  });

  it("names damaged notes instead of restarting the clock, and starts the other learners", async () => {
    await open("quiz", ["ana", "ben"]);
    await restartWithNotes({ ana: { hasCome: true, sitting: { usedMs: 300_000 } } });
    const file = learnerFile("ana", "notes.json");
    const intact = readFileSync(file, "utf8");
    for (const damaged of ["", "{}", intact.slice(0, -9)]) {
      await opened.stop();
      writeFileSync(file, damaged);
      await resume();
      expect(opened.failed.map(({ error }) => error.message)).toEqual([expect.stringContaining(`${file} is damaged`)]);
      expect([opened.learners.length, readFileSync(file, "utf8")]).toEqual([1, damaged]);
    }
    writeFileSync(file, `\ufeff${intact}`);
    await restart();
    expect(await clocks()).toMatchObject([{ minutesLeft: 5 }, { state: "unopened" }]);
  });

  it("starts a learner's clock when that learner opens it, and lets only the teacher extend it", async () => {
    await open("quiz", ["ana", "ben"]);
    await at(`${opened.boardLink}/ana`).request("/lab");
    await pageOf(0).request("/course");
    await editProgress("ben", { started: "1", finished: "2", score: ";", hints: "2" });
    const lab = await pageOf(1).request<LabCourse>("/lab");
    expect([lab.exam, lab.hints]).toMatchObject([{ minutesLeft: 10, finished: false }, undefined]);
    await expect(pageOf(1).request("/lab/solution")).rejects.toThrow("this is an exam");
    await expect(pageOf(1).request("/board/time?learner=ben&minutes=5", {})).rejects.toMatchObject({ code: 404 });
    await expect(teach("time?learner=ben&minutes=-5")).rejects.toThrow("must be a whole number");
    await teach("time?learner=ben&minutes=15");
    await restart();
    expect(await clocks()).toMatchObject([
      { state: "unopened", minutesLeft: 10 },
      { state: "running", addedMinutes: 15 },
    ]);

    expect(await finish(1)).toMatchObject({ points: 0, minutes: 25 });
    await createMap("ben");
    await editProgress("ben", { score: ";" });
    expect(await finish(1)).toMatchObject({ points: 0, steps: [{ points: 0 }, { isNotBegun: true }] });
    await expect(teach("time?learner=ben&minutes=5")).rejects.toThrow("this exam has ended");
  });

  it("refuses work from the limit until it is scored, and repeats scoring that a stop interrupted", async () => {
    const [began, mayEnd] = [path.join(folder, "began"), path.join(folder, "may-end")];
    const waiting = `{name: map, run: "touch '${began}'; until [ -e '${mayEnd}' ]; do sleep 0.1; done; echo 1", prints: 1}`;
    writeLab("slow", `exam: {pass: 50}\n${STEPS.replace("checks: [", `checks: [${waiting}, `)}`);
    await open("slow", ["ana", "ben"]);
    await createMap("ana");
    const atLimit = { hasCome: true, sitting: { usedMs: 599_999 } };
    await restartWithNotes({ ana: atLimit, ben: atLimit });
    await expect.poll(clocks).toMatchObject([{ state: "scoring" }, { state: "scoring" }]);
    expect(await createMap("ben")).toBe(403);
    await expect(pageOf(1).request("/lab/next", {})).rejects.toThrow("is being scored");
    await expect.poll(() => existsSync(began)).toBe(true);

    const stopping = opened.stop();
    await expect.poll(() => fetch(opened.url).catch(() => "closed")).toBe("closed");
    writeFileSync(mayEnd, "");
    await stopping;
    await resume();
    expect(await results()).toEqual(["ana,slow,finished,,2,0,0,1,2,yes", "ben,slow,finished,,2,0,0,0,2,no"]);
    expect(await createMap("ben")).toBe(201);
    expect(await finish(1)).toMatchObject({ points: 0, took: 10, isTimeUp: true });
  });

  it("is not set up while it is withheld, and keeps its solutions until they are released", async () => {
    await open("quiz", ["ana", "ben"]);
    await pageOf(0).request("/lab");
    await createMap("ben");
    await teach("withhold?exam=true&solutions=true");
    await teach("time?learner=ben&minutes=5");
    await restart();
    const waiting = await pageOf(1).request<LabCourse>("/lab");
    expect([waiting.exam, waiting.now]).toMatchObject([{ isWithheld: true, tasks: [] }, undefined]);
    for (const route of ["/kit", "/lab/files", "/lab/solution"])
      await expect(pageOf(1).request(route)).rejects.toMatchObject({ code: 404 });
    expect(existsSync(learnerFile("ben", "files"))).toBe(false);
    expect(await clocks()).toMatchObject([{ state: "running" }, { state: "withheld" }]);

    await teach("withhold?exam=false");
    expect((await clocks())[1]).toMatchObject({ state: "unopened", minutesLeft: 15 });
    expect((await finish()).steps[0].missing).toEqual([]);
    await at(`${opened.boardLink}/ana`).request("/lab/check", {});
    for (const [route, body] of [["solution"], ["hint", {}], ["check", {}]] as const)
      await expect(pageOf(0).request(`/lab/${route}`, body)).rejects.toThrow("has not released the solutions");
    expect(JSON.stringify(await pageOf(0).request("/lab"))).not.toMatch(/"hints"|"checked"/);
    await teach("withhold?solutions=false");
    expect((await finish()).steps[0].missing).toEqual(["no map"]);
    expect(await results()).toEqual([
      "ana,quiz,finished,,2,0,0,0,2,no",
      "ben,quiz,finished,,2,0,0,1,2,yes",
      "ben,quiz,not started,,2,0,0,,,",
    ]);
  });

  it("serves the images of its hints only with its solutions", async () => {
    writeLab("pictures", `exam: {pass: 50}\n${STEPS}`);
    const words = STEP_WORDS.replace("Create it.", "![](task.svg)").replace("one", "![](hint.svg)");
    writeFileSync(path.join(folder, "pictures/en.md"), `# Maps\n\n## One${words}\n## Two${words}`);
    for (const name of ["task.svg", "hint.svg"]) writeFileSync(path.join(folder, "pictures", name), "<svg/>");
    await open("pictures", ["ana"]);
    const image = (name: string) => pageOf(0).request(`/lab/image?name=${name}.svg`);
    await expect(image("task")).resolves.toHaveProperty("url");
    await expect(image("hint")).rejects.toThrow("no task shows this image");
    await finish();
    await expect(image("hint")).resolves.toHaveProperty("url");
    await teach("withhold?solutions=true");
    await expect(image("hint")).rejects.toThrow("no task shows this image");
  });

  it("can be restarted for one learner from the teacher's view, which scores the running attempt", async () => {
    await open("quiz", ["ana"]);
    await expect(teach("retake?learner=ana")).rejects.toThrow("has not begun");
    await pageOf(0).request("/lab");
    await createMap("ana");
    await at(`${opened.boardLink}/ana`).request(`/course/start?again&lab=${path.join(folder, "quiz")}`, {});
    expect(await results()).toEqual(["ana,quiz,finished,,2,0,0,1,2,yes", "ana,quiz,not started,,2,0,0,,,"]);
    expect(await createMap("ana")).toBe(201);
  });

  it("keeps the results of release 1.1.0, and gives its unfinished exams their whole time", async () => {
    await open("quiz", ["ana", "ben"]);
    await editProgress("ana", { started: "60000", finished: "780000", score: ";-" });
    await editProgress("ben", { started: "60000" });
    await createMap("ben");
    const old = { hasCome: true, sitting: undefined };
    await restartWithNotes({ ana: { ...old, exam: { points: 1, all: 2, passed: false } }, ben: old });
    expect(await finish()).toMatchObject({ points: 1, passed: false, took: 12, steps: [{ points: 1 }, { points: 0 }] });
    expect((await clocks())[1]).toMatchObject({ state: "running", minutesLeft: 10 });
    await finish(1);
    expect(await results()).toEqual(["ana,quiz,finished,,2,0,0,1,2,no", "ben,quiz,finished,,2,0,0,1,2,yes"]);
  });
});

describeSandboxed("an exam in a class with terminals", () => {
  it("lets its checks write to the locked cluster", async () => {
    const check = "{name: map, run: kubectl create configmap probe -o name, prints: configmap/probe}";
    writeLab("probe", `exam: {pass: 50}\n${STEPS.replace(/checks: .*/, `checks: [${check}]`)}`);
    await open("probe", ["ana"], { openSandbox: SANDBOX });
    expect(await finish()).toMatchObject({ points: 1 });
  });
});

describe("learners who go on at their own pace", () => {
  const setPace = (own: boolean): Promise<Board> => at(opened.boardLink).request(`/board/pace?own=${own}`, {});
  const move = (lab: string, query = "", index = 0): Promise<LabRun> =>
    pageOf(index).request(`/course/start?lab=${encodeURIComponent(lab)}${query}`, {});
  const lesson = (index = 0): Promise<LabCourse> => pageOf(index).request("/lab");
  async function finishMaps(): Promise<void> {
    await createMap("ana");
    await pageOf(0).request("/lab/next", {});
    await createMap("ana", "second");
    await pageOf(0).request("/lab/check", {});
  }

  it("cannot start a lab or change that setting unless the teacher allows it", async () => {
    await open("maps", ["ana"]);
    await finishMaps();
    expect((await board()).isSelfPaced).toBe(false);
    expect(await lesson()).not.toHaveProperty("next");
    await expect(move("first-pod")).rejects.toThrow("your teacher starts the labs");
    await expect(move(path.join(folder, "maps"), "&again=true")).rejects.toThrow("your teacher starts the labs");
    await expect(pageOf(0).request("/board/pace?own=true", {})).rejects.toMatchObject({ code: 404 });

    await setPace(true);
    expect(await lesson()).toMatchObject({ startedBy: "classPage", next: { name: "first-pod" } });
    await expect(move(path.join(folder, "quiz"))).rejects.toThrow("there is no such lab");
    await setPace(false);
    await expect(move("first-pod")).rejects.toThrow("your teacher starts the labs");
  });

  it("are followed by the board and the CSV, also after a restart, until the teacher starts a lab", async () => {
    await open("maps", ["ana", "ben"]);
    await setPace(true);
    await finishMaps();
    const { id } = await pageOf(0).request<LabRun>("/run");
    await move("first-pod");
    const [origin, token] = opened.learners[0].link.split("/#");
    await expect(createPageApi(tokenForRun(token, id as string), origin).request("/lab")).rejects.toMatchObject({
      code: 401,
    });
    expect(await createMap("ana")).toBe(201);
    await lesson();

    await restart();
    expect([(await lesson(0)).name, (await lesson(1)).name]).toEqual(["first-pod", "maps"]);
    expect(await createMap("ana")).toBe(409);
    const { learners, isSelfPaced } = await board();
    expect(isSelfPaced).toBe(true);
    expect(learners[0]).toMatchObject({ ownLab: { title: "Your first pod" }, step: 0 });
    expect(learners[1]).toMatchObject({ stepTitle: "One" });
    expect(learners[1]).not.toHaveProperty("ownLab");
    expect((await results()).map((row) => row.split(",").slice(0, 4).join())).toEqual([
      "ana,maps,finished,2",
      "ana,first-pod,unfinished,0",
      "ben,maps,unfinished,0",
    ]);
    expect((await pageOf(0).request<Course>("/course")).labs.slice(0, 3)).toMatchObject([
      { status: "finished", canResume: false },
      { status: "started", isCurrent: true },
      { status: "notStarted" },
    ]);

    await start(path.join(folder, "maps"), 0);
    await restart();
    expect((await lesson()).name).toBe("maps");
  });

  it("cannot restart an exam, nor leave it before it ends", async () => {
    const quiz = path.join(folder, "quiz");
    await open("quiz", ["ana"]);
    await setPace(true);
    await expect(move(quiz, "&again=true")).rejects.toThrow("finish the exam first");
    await expect(move("first-pod")).rejects.toThrow("finish the exam first");
    await pageOf(0).request("/lab/finish", {});
    await expect(move(quiz, "&again=true")).rejects.toThrow("only your teacher can restart an exam");
    await move("first-pod");
    await restart();
    await expect(move(quiz)).rejects.toThrow("only your teacher can restart an exam");
    expect((await pageOf(0).request<Course>("/course")).labs[0]).toMatchObject({
      status: "notPassed",
      canStart: false,
    });
  });

  it("end up in the teacher's lab if both start one at the same time", async () => {
    await open("maps", ["ana"]);
    await setPace(true);
    await Promise.allSettled([move("first-pod"), start("first-deployment", 0)]);
    expect((await lesson()).name).toBe("first-deployment");
    expect((await board()).learners[0].error).toBeUndefined();
  });

  it("keep the result of the last lab if the chosen one fails, and get it after the teacher's retry", async () => {
    await open("maps", ["ana"]);
    await setPace(true);
    await finishMaps();
    writeFileSync(learnerFile("ana.blocked"), "");
    expect((await move(path.join(folder, "maps"), "&again=true")).error).toContain("could not be prepared");
    rmSync(learnerFile("ana.blocked"));
    await at(opened.boardLink).request("/board/retry", {});
    expect(await lesson()).toMatchObject({ name: "maps", step: 0 });
    expect((await results()).map((row) => row.split(",")[2])).toEqual(["finished", "unfinished"]);
  });

  it("keep their work if the choice cannot be saved", async () => {
    await open("maps", ["ana"]);
    await setPace(true);
    await createMap("ana");
    await lesson();
    // a folder in the place of the temporary file makes each write of the notes fail
    const obstacle = learnerFile("ana", `notes.json.${process.pid}`);
    await vi.waitFor(() => mkdirSync(obstacle));
    await expect(move("first-pod")).rejects.toThrow();
    rmSync(obstacle, { recursive: true });
    await pageOf(0).request("/lab/hint", {});
    await restart();
    expect((await lesson()).name).toBe("maps");
    expect(await createMap("ana")).toBe(409);
  });
});

describe.runIf(CHROMIUM)("the teacher's board in Chromium", () => {
  const browser = useChromium();
  beforeAll(() => void buildOnce());

  it("scrolls a learner's map to the step's object when it appears", async () => {
    writeLab("crowd", STEPS.replace("configmap/first", "pod/last -n zone-9"));
    await open("crowd", ["ana"]);
    const api = await connect(learnerFile("ana", "kubeconfig"));
    const page = await browser.newPage({ viewport: { width: 1100, height: 600 } });
    await page.goto(opened.learners[0].link);
    for (let zone = 0; zone < 10; zone++) {
      const pod = { metadata: { name: "last" }, spec: { containers: [{ name: "web", image: "nginx" }] } };
      await api.request("POST", "/api/v1/namespaces", { metadata: { name: `zone-${zone}` } });
      // The pod is refused until the namespace has its service account.
      await expect
        .poll(async () => (await api.request("POST", `/api/v1/namespaces/zone-${zone}/pods`, pod)).code)
        .toBe(201);
    }
    await expect.poll(() => page.evaluate("document.querySelector('main').scrollTop")).toBeGreaterThan(0);
    await page.close();
  });
  it("shows help used, moves an open page to the next lab, and downloads the results", async () => {
    await open("maps", ["김민수", "=007"], { openSandbox: SANDBOX });
    const [teacher, learner] = [await browser.newPage(), await browser.newPage()];
    await Promise.all([teacher.goto(opened.boardLink), learner.goto(opened.learners[0].link)]);
    for (const name of ["Hint", "Solution"]) {
      await learner.getByRole("button", { name, exact: true }).click();
      await teacher.getByRole("row", { name: new RegExp(`김민수.*1 ${name}`, "i") }).waitFor();
    }
    const oldFile = path.join(state, "homes/김민수/map.yaml");
    if (SANDBOX) await expect.poll(() => existsSync(oldFile)).toBe(true);
    expect(await accessibilityViolations(teacher)).toEqual([]);

    if (SANDBOX) {
      await learner.locator(".xterm-helper-textarea").pressSequentially("nano\n");
      await learner.locator(".xterm-rows", { hasText: "Write Out" }).waitFor();
    }
    browser.allowErrors(ENDED_RUN);
    await teacher.getByLabel("Next lab").selectOption("first-pod");
    await teacher.getByRole("button", { name: "Start for everyone" }).click();
    await teacher.getByRole("dialog", { name: /1 learner is still working/ }).waitFor();
    expect(await accessibilityViolations(teacher)).toEqual([]);
    // The focus starts on Cancel.
    await teacher.keyboard.press("Enter");
    expect(await board()).toMatchObject({ round: 0, isStarting: false });
    await teacher.getByRole("button", { name: "Start for everyone" }).click();
    await teacher.getByRole("button", { name: "OK" }).click();
    await expect.poll(board, { timeout: 60_000 }).toMatchObject({ round: 1, isStarting: false });
    const { title } = await board();
    await learner.getByText(title).first().waitFor();
    expect(existsSync(oldFile)).toBe(false);
    if (SANDBOX) {
      // the old shell has ended with its editor, and the page has a new one
      await learner.locator(".xterm-rows", { hasText: /~\$\s*$/ }).waitFor();
      await learner.locator(".xterm-helper-textarea").pressSequentially("kubectl get namespace default -o name\n");
      await learner.locator(".xterm-rows", { hasText: "namespace/default" }).waitFor();
    }
    expect(await teacher.getByLabel("Next lab").inputValue()).not.toBe("first-pod");

    const [download] = await Promise.all([
      teacher.waitForEvent("download"),
      teacher.getByRole("button", { name: "Download results (CSV)" }).click(),
    ]);
    const csv = readFileSync(await download.path(), "utf8");
    expect(download.suggestedFilename()).toBe("results.csv");
    expect(csv).toMatch(/^\ufeff"Name",.*\r\n"김민수","maps","unfinished",0,2,1,1,,,\r\n.*\r\n"'=007","maps",/);
    await Promise.all([teacher.close(), learner.close()]);
  }, 120_000);
});
