import path from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { connect } from "../../../client/remote/cluster-api.js";
import type { LabClass } from "../../../labs/class/class.js";
import { runHostScript } from "../../../labs/commands/run.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import type { Board } from "../../../ui/protocol/class.js";
import type { LabCourse } from "../../../ui/protocol/lab.js";
import { buildOnce } from "../../cli/mockube.js";
import { accessibilityViolations, ENDED_RUN, useChromium } from "../../support/chromium.js";
import { hasTool } from "../../support/tools.js";
import { writeLabFiles } from "../course/own-labs.js";
import { SANDBOX } from "../laptop/sandbox.js";
import { pageAt, readResults, useClassFolder } from "./open.js";

const MIB = 2 ** 20;
const STEP = { checks: [{ name: "done", get: "namespace/default", holds: "true" }], solution: "true" };
const REFUSED = /status of 409/;

const writer = (script: string): string => `kubectl apply -f - <<'END'
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers: [{ name: main, image: busybox, command: [sh, -c, '${script}'], volumeMounts: [{ name: data, mountPath: /data }] }]
END`;

/** Starts a class of one learner, with a lab of three steps that pass at once. */
async function open(
  definition: object = {},
  settings: Parameters<ReturnType<typeof useClassFolder>["restart"]>[0] = {},
) {
  const { folder, restart } = useClassFolder();
  const lab = writeLabFiles(path.join(folder, "lab"), { steps: [STEP, STEP, STEP], ...definition });
  const opened: LabClass = await restart({ names: ["ana"], lab, diskLimit: 16 * MIB, ...settings });
  const kubeconfig = path.join(folder, "learners/ana/kubeconfig");
  const env = { ...process.env, KUBECONFIG: kubeconfig, KUBECACHEDIR: path.join(folder, "cache") };
  return {
    opened,
    restart,
    api: await connect(kubeconfig),
    board: pageAt(opened.boardLink),
    learner: pageAt(opened.learners[0].link),
    sh: (script: string) => runHostScript(script, { folder, env }),
  };
}

describe("a reset", () => {
  it("is refused on the learner's page once another step has begun", async () => {
    const { learner } = await open();
    await learner.request("/lab/next", {});
    await expect(learner.request("/lab/reset?step=0", {})).rejects.toThrow("nothing was reset");
  });

  it("is refused on the board once the learner is at the same step of another lab", async () => {
    const { board } = await open();
    const [{ run }] = (await board.request<Board>("/board")).learners;
    await board.request("/board/start?lab=first-pod&round=0", {});
    await expect(board.request(`/board/reset?learner=ana&step=0&run=${run}`, {})).rejects.toThrow("no longer");
  });

  it.runIf(hasTool("kubectl"))(
    "does not wait for a pod that loops on a full budget, even in the snapshot",
    async () => {
      const filled = Promise.withResolvers<void>();
      const { board, learner, api, sh } = await open({}, { onDiskLimit: () => filled.resolve() });
      expect(await sh(writer("while true; do i=$((i+1)); echo x > /data/$i; done"))).toMatchObject({ exitCode: 0 });
      await filled.promise;
      await learner.request("/lab/next", {});
      await api.request("POST", "/api/v1/namespaces", { metadata: { name: "later" } });
      await board.request("/board/reset?learner=ana&step=1", {});
      expect((await api.request("GET", "/api/v1/namespaces/later")).code).toBe(404);
    },
  );

  it.runIf(hasTool("kubectl"))("does not wait for the grace period of an exam task's pods", async () => {
    const steps = [{ ...STEP, namespace: "one" }];
    const { board, api, sh } = await open({ exam: { pass: 50 }, steps }, { pace: "brisk" });
    const spec = `{"spec":{"terminationGracePeriodSeconds":3600}}`;
    const script = "trap 'sleep 3600' TERM; while true; do sleep 1; done";
    const { exitCode } = await sh(`kubectl run slow -n one --image=busybox --overrides='${spec}' -- sh -c "${script}"
kubectl wait --for=condition=Ready -n one pod/slow`);
    expect(exitCode).toBe(0);
    await board.request("/board/reset?learner=ana&step=0", {});
    expect((await api.request("GET", "/api/v1/namespaces/one/pods/slow")).code).toBe(404);
  });
});

describe.runIf(CHROMIUM && hasTool("kubectl"))("a class in Chromium", () => {
  const browser = useChromium();
  beforeAll(() => void buildOnce());

  async function visit(link: string): Promise<Page> {
    const page = await browser.newPage();
    await page.goto(link);
    return page;
  }

  it("names its task, and is refused if the learner has opened another before the teacher confirms", async () => {
    const steps = ["one", "two", "three"].map((namespace) => ({ ...STEP, namespace }));
    const { opened, learner, api } = await open({ exam: { pass: 50 }, steps });
    const teacher = await visit(opened.boardLink);
    await teacher.getByRole("button", { name: "Reset the step for ana" }).click();
    await teacher.getByRole("dialog", { name: /to the start of step 1, ".+"/ }).waitFor();

    await learner.request("/lab/step?number=3", {});
    await api.request("POST", "/api/v1/namespaces/three/configmaps", { metadata: { name: "answer" } });
    browser.allowErrors(REFUSED);
    await teacher.getByRole("button", { name: "OK" }).click();
    await teacher.getByText("no longer at that step, so nothing was changed").waitFor();
    expect((await api.request("GET", "/api/v1/namespaces/three/configmaps/answer")).code).toBe(200);
    await teacher.close();
  });

  it("shows on every board that it is running", async () => {
    // The task's setup runs again at a reset, and then waits for the test.
    const before = "until ! kubectl get namespace hold; do sleep 0.1; done";
    const { opened, sh } = await open({ exam: { pass: 50 }, steps: [{ ...STEP, namespace: "one", before }] });
    await sh("kubectl create namespace hold");
    const teachers = [await visit(opened.boardLink), await visit(opened.boardLink)];
    await teachers[0].getByRole("button", { name: "Reset the step for ana" }).click();
    await teachers[0].getByRole("button", { name: "OK" }).click();
    for (const teacher of teachers) await teacher.getByRole("button", { name: "ana: Resetting…" }).waitFor();
    await sh("kubectl delete namespace hold");
    for (const teacher of teachers) {
      await teacher.getByRole("button", { name: "Reset the step for ana" }).waitFor();
      await teacher.close();
    }
  });

  it("shows the teacher an exam's task without starting the exam or moving the learner", async () => {
    const steps = ["one", "two", "three"].map((namespace) => ({ ...STEP, namespace }));
    const { opened, learner, api } = await open({ exam: { pass: 50 }, steps });
    const teacher = await visit(`${opened.boardLink}/ana`);
    const showsTask = (number: number) => teacher.getByRole("heading", { name: `Task ${number}` }).waitFor();
    await teacher.getByRole("button", { name: "Next task" }).click();
    await showsTask(2);
    await teacher.getByRole("button", { name: "3: Task 3" }).click();
    await showsTask(3);
    await teacher.reload();
    await showsTask(3);
    expect((await readResults(opened))[0]).toContain("not started");
    expect((await api.request("GET", "/api/v1/namespaces/three")).code).toBe(404);
    expect(await learner.request<LabCourse>("/lab")).toMatchObject({ step: 0 });
    await expect(pageAt(`${opened.boardLink}/ana`).request("/lab/reset?step=2", {})).rejects.toThrow(
      "nothing was reset",
    );

    await learner.request("/lab/step?number=2", {});
    await showsTask(2);
    await teacher.close();
  });

  it("counts a learner as finished who has gone on to another lab", async () => {
    const { opened, board, learner } = await open({ steps: [STEP] });
    await board.request("/board/pace?own=true", {});
    await learner.request("/lab/check", {});
    await learner.request("/course/start?lab=first-pod", {});
    const teacher = await visit(opened.boardLink);
    expect(await teacher.locator(".summary:not(:empty)").textContent()).toContain("1 done");
    await teacher.close();
  });

  it("names a full budget on the board and in a failed setup, although the learner's page is closed", async () => {
    const before = "kubectl exec writer -- sh -c 'echo x > /data/given'";
    const { board, learner, sh } = await open({ steps: [STEP, { ...STEP, before }] });
    await sh(`${writer("sleep 3600")}
kubectl wait --for=condition=Ready pod/writer
kubectl exec writer -- sh -c 'head -c 15m /dev/zero > /data/junk; while echo x > /data/f$((i+=1)); do :; done'`);
    const cause = /pvc\/data -n default: \d+ MiB/;
    await expect.poll(async () => (await board.request<Board>("/board")).learners[0].fullStorage?.[0]).toMatch(cause);
    expect((await board.request<Board>("/board")).learners[0].fullStorage?.[0]).toContain("A reset frees only");
    await expect(learner.request("/lab/next", {})).rejects.toThrow(cause);
  });

  it("leaves a learner who filled the budget in an earlier step with its cause and a way out", async () => {
    const { opened, board, learner, sh } = await open();
    await sh(`${writer("sleep 3600")}
kubectl wait --for=condition=Ready pod/writer
kubectl exec writer -- sh -c 'mkdir /data/junk; cd /data/junk; while echo x > f$((i+=1)); do :; done'`);
    await learner.request("/lab/next", {});
    await board.request("/board/reset?learner=ana&step=1", {});
    const save = "kubectl wait --for=condition=Ready pod/writer; kubectl exec writer -- sh -c 'echo x > /data/dump'";
    expect((await sh(save)).stderr).toContain("No space left on device");

    const [page, teacher] = [await visit(opened.learners[0].link), await visit(opened.boardLink)];
    const cause = /pvc\/data -n default: \d+ MiB in \d+ files, mostly junk/;
    const notice = page.getByRole("note").filter({ hasText: cause });
    await notice.getByText("kubectl exec POD -- rm -r PATH").waitFor();
    await teacher.getByRole("row", { name: cause }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);

    expect(await sh(`kubectl exec writer -- rm -r /data/junk; ${save}`)).toMatchObject({ exitCode: 0 });
    await notice.waitFor({ state: "detached" });
    await Promise.all([page.close(), teacher.close()]);
  });

  it.runIf(SANDBOX)("names the file that fills the terminal's home, also in `mockube why`", async () => {
    const { opened, learner } = await open({}, { openSandbox: SANDBOX });
    const page = await visit(opened.learners[0].link);
    const type = (line: string) => page.locator(".xterm-helper-textarea").pressSequentially(`${line}\n`);
    await type("cat /dev/zero > big");
    await page.getByRole("note").getByText("ana: 100 MiB").waitFor();
    await type("mockube why namespace/default");
    await page.locator(".xterm-rows", { hasText: "mostly big" }).waitFor();
    await type("rm big");
    await expect.poll(async () => (await learner.request<LabCourse>("/lab")).fullStorage).toEqual([]);
    await page.close();
  });

  it("explains why solutions stay withheld, and sends a removed learner to the teacher", async () => {
    const { opened, restart } = await open({ exam: { pass: 50 } }, { withhold: true });
    const teacher = await visit(opened.boardLink);
    await teacher.getByLabel("Withhold exam solutions").uncheck();
    await teacher.getByText('until you also clear "Withhold exams"').waitFor();
    await teacher.close();

    const { url } = await restart({ names: ["ben"] });
    browser.allowErrors(ENDED_RUN);
    const page = await visit(url + new URL(opened.learners[0].link).hash);
    await page.getByText("Ask your teacher").waitFor();
    await page.close();
  });
});
