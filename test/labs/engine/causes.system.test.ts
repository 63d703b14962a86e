import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import type { Board, ResultsFile } from "../../../ui/protocol/class.js";
import type { CheckResult, LabCourse } from "../../../ui/protocol/lab.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";

const STEPS = `level: beginner
minutes: 10
steps:
- troubleshoot: true
  checks: [{name: pod, get: pod/web, holds: has(object.metadata.labels)}]
  solution: "true"
- troubleshoot: true
  before: test ! -e "$(dirname "$PWD").blocked"
  checks: [{name: pod, get: pod/web, holds: "true"}]
  solution: "true"
- checks: [{name: pod, get: pod/web, holds: "true"}]
  solution: "true"
`;
const STEP_TEXT = "## Step\n### Hint\none\n### Missing: pod\nRun `mockube lab reset`.\n";
const POD = "/api/v1/namespaces/default/pods";
const PROGRESS = "/api/v1/namespaces/kube-system/configmaps/mockube-lab";

let folder: string;
let opened: LabClass;
let learner: PageApi;
let teacher: PageApi;
let board: PageApi;
let api: ClusterApi;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "causes-"));
});
afterEach(async () => {
  await opened.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Opens a class, in which ana has a pod that fits no node. */
async function open(definition: string): Promise<void> {
  const lab = path.join(folder, "lab");
  mkdirSync(lab);
  writeFileSync(path.join(lab, "lab.yaml"), definition);
  writeFileSync(path.join(lab, "en.md"), `# Faults\n${STEP_TEXT.repeat(3)}`);
  const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
  opened = await openClass({
    folder: path.join(folder, "state"),
    address,
    port: 0,
    language: "en",
    pace: "instant",
    names: ["ana"],
    lab,
  });
  const at = (link: string): PageApi => createPageApi(link.split("/#")[1], link.split("/#")[0]);
  [learner, teacher, board] = [opened.learners[0].link, `${opened.boardLink}/ana`, opened.boardLink].map(at);
  api = await connect(path.join(folder, "state/learners/ana/kubeconfig"));
  const spec = { nodeSelector: { disk: "none" }, containers: [{ name: "web", image: "nginx" }] };
  await requireSuccess(api.request("POST", POD, { metadata: { name: "web" }, spec }));
}
const patch = (route: string, body: object) =>
  requireSuccess(api.request("PATCH", route, body, "application/merge-patch+json"));
const solve = () => patch(`${POD}/web`, { metadata: { labels: { a: "b" } } });
const causesOn = async (page: PageApi) => (await page.request<LabCourse>("/lab")).causes;
const hintsUsed = async () => (await board.request<Board>("/board")).learners[0].hints;

describe("a step about finding a fault", () => {
  it("hides causes until they are revealed, which counts as one hint", async () => {
    await open(STEPS);
    // Earlier releases did not store this field.
    await patch(PROGRESS, { data: { causes: null } });
    expect(await causesOn(learner)).toBe("hidden");
    expect((await learner.request<CheckResult>("/lab/check", {})).missing).toEqual([
      { text: 'Press "Restart this step".' },
    ]);

    for (let i = 0; i < 2; i++) await learner.request("/lab/reveal", {});
    await learner.request("/lab/hint", {});
    expect(await learner.request("/lab")).toMatchObject({
      causes: "hiddenNext",
      hints: ["one"],
      checked: { missing: [{ why: expect.stringContaining("not scheduled") }] },
    });
    expect((await board.request<ResultsFile>("/board/results")).csv).toContain(",0,3,2,0,");

    await learner.request("/lab/reset", {});
    expect(await causesOn(learner)).toBe("hidden");
    await learner.request("/lab/reveal", {});
    expect(await hintsUsed()).toBe(2);
  });

  it("hides causes from the moment that its setup starts, and not in the step after it", async () => {
    await open(STEPS);
    await learner.request("/lab/reveal", {});
    await solve();
    const blocker = path.join(folder, "state/learners/ana.blocked");
    writeFileSync(blocker, "");
    await expect(learner.request("/lab/next", {})).rejects.toThrow("could not be prepared");
    expect(await causesOn(learner)).toBe("hidden");
    rmSync(blocker);
    expect(await learner.request("/lab/next", {})).toMatchObject({ step: 1, causes: "hidden" });
    await learner.request("/lab/next", {});
    expect(await causesOn(learner)).toBeUndefined();
    await learner.request("/lab/reveal", {});
    expect(await hintsUsed()).toBe(1);
  });

  it("reveals causes to a visiting teacher alone, and counts no hint", async () => {
    await open(STEPS);
    await teacher.request("/lab/reveal", {});
    expect([await causesOn(teacher), await causesOn(learner), await hintsUsed()]).toEqual([undefined, "hidden", 0]);
    await teacher.request("/lab/reset", {});
    expect(await causesOn(teacher)).toBe("hidden");
  });
});

it("refuses to reveal causes until an exam has ended", async () => {
  await open(`exam: {pass: 50}\n${STEPS.replaceAll("troubleshoot: true", "points: 1")}`);
  await patch(PROGRESS, { data: { causes: "shown" } });
  for (const page of [learner, teacher]) {
    await expect(page.request("/lab/reveal", {})).rejects.toThrow('this is an exam: press "Finish the exam" to end it');
    expect(await causesOn(page)).toBe("hidden");
  }
  await learner.request("/lab/finish", {});
  expect(await causesOn(learner)).toBeUndefined();
});
