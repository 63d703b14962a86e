/** MOCKUBE_SEED=7 replays that seed of the random test. MOCKUBE_LONG=20 runs 20 seeds. */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { createCommandSlots } from "../../../labs/sandbox/command-slots.js";
import type { Board, ResultsFile } from "../../../ui/protocol/class.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { mockube } from "../../cli/mockube.js";
import { longRunCount } from "../../support/long.js";
import { writeLabFiles } from "../course/own-labs.js";
import { describeSandboxed, SANDBOX } from "../laptop/sandbox.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "grades-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const CHECKS = [
  { get: "pod/web", holds: "object.status.containerStatuses[0].ready" },
  { run: "test -e answer" },
  { script: "a.sh" },
];
const PAGES = "/usr/share/nginx/html";
const POD_FILES_CHECK = {
  run: `kubectl exec web -- sh -c 'cd ${PAGES}; grep -qx hi index.html && ! test -e 50x.html'`,
};
/** The commands that solve the tasks after the first. */
const ANSWERS = [
  "touch answer",
  "touch /opt/answer",
  `kubectl exec web -- sh -c 'cd ${PAGES}; echo hi >index.html; rm -f 50x.html'`,
];
/** Each set of solved tasks has its own sum of points. */
const writeExam = (parent: string, checks: readonly object[] = CHECKS): string =>
  writeLabFiles(
    path.join(parent, "quiz"),
    {
      exam: { pass: 50 },
      steps: checks.map((check, i) => ({ points: 2 ** i, checks: [{ name: "done", ...check }], solution: "true" })),
    },
    { "scripts/a.sh": "test -e /opt/answer" },
  );
const at = (link: string) => createPageApi(link.split("/#")[1], link.split("/#")[0]);
const apiOf = (state: string, id: string) => connect(path.join(state, "learners", id, "kubeconfig"));

async function rowsOf(boardLink: string): Promise<string[][]> {
  const { csv } = await at(boardLink).request<ResultsFile>("/board/results?detailed=true");
  return csv
    .replaceAll('"', "")
    .split("\r\n")
    .slice(1, -1)
    .map((row) => row.split(","));
}

async function startPod(state: string, id: string): Promise<void> {
  const api = await apiOf(state, id);
  const containers = [{ name: "web", image: "nginx", readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 } }];
  await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "web" }, spec: { containers } });
  await requireSuccess(api.request("POST", "/mockube/wait?object=pod/web&for=ready&within=60s"));
}

/** Runs a command in a new terminal, and returns the screen. */
async function type(link: string, command: string): Promise<string> {
  const [origin, token] = link.split("/#");
  const socket = new WebSocket(`${origin.replace("http", "ws")}/terminal`, ["mockube", token]);
  let screen = "";
  await once(
    socket.on("message", (text) => (screen += text)),
    "open",
  );
  socket.send(JSON.stringify({ keys: `${command}; echo end-$((6 * 7))\r` }));
  await expect.poll(() => screen).toContain("end-42");
  socket.close();
  return screen;
}

function useClass() {
  const state = mkdtempSync(path.join(folder, "state-"));
  let opened: LabClass | undefined;
  onTestFinished(() => opened?.stop());
  async function restart(settings: Partial<Parameters<typeof openClass>[0]>): Promise<LabClass> {
    await opened?.stop();
    opened = undefined;
    const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
    opened = await openClass({ folder: state, address, port: 0, language: "en", pace: "instant", ...settings });
    return opened;
  }
  return { state, restart };
}

describe("an exam in a stopped class", () => {
  it("is kept while it cannot be scored, and is scored when a learner returns to the list", async () => {
    const { state, restart } = useClass();
    const both = { names: ["ana", "ana"], studentIds: ["007", "008"] };
    const { learners } = await restart({ ...both, lab: writeExam(path.join(state, "old")) });
    await at(learners[0].link).request("/lab");
    for (const { id } of learners) await startPod(state, id);

    renameSync(path.join(state, "old"), path.join(state, "moved"));
    const other = { names: ["ana"], studentIds: ["007"], labs: [writeExam(state, [{ run: "false" }])] };
    await expect(restart(other)).rejects.toThrow("is not the lab that was begun");
    await expect(restart({ ...other, again: true })).rejects.toThrow("its work was kept");
    const { boardLink } = await restart({ ...both, labs: [path.join(state, "moved")], lab: "first-pod", again: true });
    const rows = (await rowsOf(boardLink)).map((row) => row.join().replace(/'[\d-]+T[\d:]+Z/g, "TIME"));
    expect(rows.filter((row) => row.includes("quiz"))).toEqual([
      "'007,ana,quiz,finished,,3,0,0,1,7,no,TIME,TIME,1,0,0",
      "'008,ana,quiz,finished,,3,0,0,1,7,no,,TIME,1,0,0",
    ]);
  });
});

describe("a step that the teacher skips", () => {
  it("is solved for the next step, and does not count, also after a restart", async () => {
    const { state, restart } = useClass();
    const checks = [{ name: "done", run: "test -e answer" }];
    const steps = [
      { checks, solution: "touch answer" },
      { checks },
      { checks: [{ name: "done", run: "false" }], solution: "echo broken >&2; false" },
    ];
    const lab = writeLabFiles(path.join(state, "walk"), { steps });
    const first = await restart({ names: ["ana"], lab, openSandbox: SANDBOX });
    const skip = (step: number) => at(first.boardLink).request(`/board/skip?learner=ana&step=${step}`, {});

    const clicks = await Promise.allSettled([skip(0), skip(0)]);
    expect(clicks.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
    expect(await at(first.learners[0].link).request("/lab/next", {})).toMatchObject({ step: 2, skippedSteps: [0] });
    await expect(skip(2)).rejects.toThrow(/was skipped, but .*: broken/);
    await expect(skip(3)).rejects.toThrow("no longer at that step");

    const { boardLink } = await restart({});
    expect((await at(boardLink).request<Board>("/board")).learners).toMatchObject([{ step: 3, skippedSteps: [0, 2] }]);
    const exam = await restart({ lab: writeExam(state), again: true });
    expect((await rowsOf(exam.boardLink))[0].slice(1, 6)).toEqual(["ana", "walk", "unfinished", "1", "3"]);
    await expect(at(exam.boardLink).request("/board/skip?learner=ana&step=0", {})).rejects.toThrow("in any order");
  });
});

describeSandboxed("an exam with terminals", () => {
  it("names no cause to a learner who has finished, until its solutions are released", async () => {
    const { state, restart } = useClass();
    const lab = writeExam(state, [{ run: "mockube why service/kubernetes" }]);
    const {
      boardLink,
      url,
      learners: [{ link }],
    } = await restart({ names: ["ana"], lab, withhold: true, openSandbox: SANDBOX });
    const { learners } = await at(boardLink).request<Board>("/board/withhold?exam=false", {});
    expect(await at(link).request("/lab/finish", {})).toMatchObject({ points: 1 });

    const why = "/mockube/why?object=service/kubernetes";
    const api = await apiOf(state, "ana");
    for (const route of [why, "/mockube/check", "/mockube/diagnose", "/mockube/wait?object=pod/a&for=ready&within=1ms"])
      expect((await api.request("POST", route)).body.message).toContain("causes are hidden");
    await expect(at(link).request(`${why}&language=ko`)).rejects.toThrow("원인을");
    await expect(at(link).request("/mockube/problems")).rejects.toThrow("causes are hidden");
    expect(await type(link, "mockube why service/kubernetes")).toContain("causes are hidden");
    expect(await at(link).request("/lab")).toMatchObject({ causes: "hidden" });
    expect(await at(new URL(learners[0].page, url).href).request(why)).toHaveProperty("reasons");

    await at(boardLink).request("/board/withhold?solutions=false", {});
    expect(await at(link).request(why)).toHaveProperty("reasons");
    expect(await at(link).request("/lab")).not.toHaveProperty("causes");
  });

  it("is scored while all of a learner's kubectl slots are taken", () => {
    const slots = createCommandSlots(8)();
    for (let i = 0; i < 8; i++) slots.take();
    expect(() => slots.take()).toThrow("already have 8");
    expect(() => slots.take(true)).not.toThrow();
  });
  it("tells the teacher and the learner about a task that could not be checked", async () => {
    const { state, restart } = useClass();
    const lab = writeExam(state, [{ run: "tool=helm; ! $tool 2>/dev/null" }]);
    const { boardLink, learners } = await restart({ names: ["ana"], lab, openSandbox: SANDBOX });
    const steps = [{ points: 0, missing: [expect.stringContaining("could not check")] }];
    expect(await at(learners[0].link).request("/lab/finish", {})).toMatchObject({ steps });
    expect((await at(boardLink).request<Board>("/board")).learners[0].clock?.problem).toMatch(
      /could not be checked.*: 1/,
    );
    expect((await rowsOf(boardLink))[0].at(-1)).toBe("not checked");
  });

  const seeds = Array.from({ length: longRunCount(20) || 1 }, (_, i) => Number(process.env.MOCKUBE_SEED ?? 1) + i);
  it.each(seeds)(
    "loses no points to stops, crashes and the teacher's actions, with seed %d",
    { timeout: 600_000 },
    async (seed) => {
      let draws = 0;
      const below = (limit: number): number =>
        createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % limit;
      const state = mkdtempSync(path.join(folder, "state-"));
      const lab = writeExam(state, [...CHECKS, POD_FILES_CHECK]);
      /** The expected points of each attempt that the learner has begun. */
      const learners = ["ana", "ben"].map((id) => ({ id, link: "", attempts: [] as number[], phase: "new" }));
      let running: ReturnType<typeof mockube> | undefined;
      let boardLink = "";
      async function stop(signal: NodeJS.Signals): Promise<void> {
        running?.kill(signal);
        await running?.ended;
      }
      onTestFinished(() => stop("SIGKILL"));

      async function restart(signal: NodeJS.Signals, ...flags: string[]): Promise<void> {
        await stop(signal);
        const links = path.join(state, "links.txt");
        writeFileSync(links, "");
        running = mockube([
          "class",
          "--names=ana,ben",
          "--port=0",
          "--pace=instant",
          "--language=en",
          "--labs",
          lab,
          "--state",
          state,
          ...flags,
        ]);
        await expect.poll(() => readFileSync(links, "utf8")).toContain("ben");
        for (const [i, [link]] of [...readFileSync(links, "utf8").matchAll(/http\S+/g)].entries())
          learners[i].link = link;
        const { port, token } = JSON.parse(readFileSync(path.join(state, "class.json"), "utf8"));
        boardLink = `http://127.0.0.1:${port}/#${token}`;
      }
      async function post(action: string): Promise<void> {
        const { round } = await at(boardLink).request<Board>("/board");
        const query = new URLSearchParams({ lab, round: String(round), learner: "ana" });
        await at(boardLink).request(`/board/${action}?${query}`, {});
      }
      async function work(learner: (typeof learners)[number], task = below(ANSWERS.length + 1)): Promise<void> {
        // The last task needs the pod of the first.
        if (task === ANSWERS.length) await work(learner, 0);
        const { id, link, attempts, phase } = learner;
        if (phase === "new") attempts.push(0);
        await at(link).request(`/lab/step?number=${task + 1}`, {});
        await (task === 0 ? startPod(state, id) : type(link, ANSWERS[task - 1]));
        if (phase === "over") return;
        attempts[attempts.length - 1] |= 2 ** task;
        learner.phase = "running";
      }
      const enter =
        (phase: string, affected = learners) =>
        () => {
          for (const learner of affected) learner.phase = phase;
        };

      const events = [
        () => restart("SIGINT"),
        () => restart("SIGKILL"),
        () => restart(below(2) ? "SIGKILL" : "SIGINT", "--again").then(enter("new")),
        () => post("start").then(enter("new")),
        () => post("retake").then(enter("new", learners.slice(0, 1))),
        () => post("end").then(enter("over")),
        // The class crashes in the middle of a switch.
        async () => {
          const switched = post("start").catch(() => {});
          for (let polls = below(20); polls > 0; polls--) await at(boardLink).request("/board");
          await Promise.all([restart("SIGKILL", "--again").then(enter("new")), switched]);
        },
      ];
      await restart("SIGINT");
      while (events.length > 0) {
        for (const learner of [...learners, ...learners]) await work(learner);
        await events.splice(below(events.length), 1)[0]();
      }
      await post("end");
      const rows = (await rowsOf(boardLink)).filter((row) => row[3] !== "not started");
      expect(rows.map((row) => `${row[1]} ${row[8]}`)).toEqual(
        learners.flatMap(({ id, attempts }) => attempts.map((points) => `${id} ${points}`)),
      );
    },
  );
});
