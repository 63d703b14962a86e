import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { createLimiter } from "../../client/helpers/limiter.js";
import { requireSuccess } from "../../client/remote/cluster-api.js";
import type { Finding } from "../../diagnosis/findings/finding.js";
import { type Lab, readLab } from "../../labs/definition/format.js";
import { allChecksPass } from "../../labs/engine/check.js";
import type { LabSession } from "../../labs/engine/session.js";
import { beginStep, waitForStep } from "../../labs/engine/steps.js";
import { findUnsupported } from "../../labs/laptop/unsupported.js";
import { playLab } from "../../labs/play/index.js";
import { withLabFixture } from "../../labs/play/stage.js";
import { prefixesOf, testSolution } from "../../labs/play/step.js";
import { hasTool } from "../support/tools.js";
import { builtInLabs } from "./built-in.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "play-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const NO_FINDINGS = { problems: [], warnings: [] };

/** Creates a lab with one step and one check. `prints` is written without quotes. */
async function labWith(run: string, prints: string, step: object): Promise<Lab> {
  const lab = mkdtempSync(path.join(folder, "lab-"));
  const steps = [{ checks: [{ name: "answer", run, prints: "PRINTS" }], solution: "true", ...step }];
  const definition = JSON.stringify({ level: "beginner", minutes: 1, steps });
  writeFileSync(path.join(lab, "lab.yaml"), definition.replace('"PRINTS"', prints));
  writeFileSync(path.join(lab, "en.md"), "# A\n## One\n### Missing: answer\nno\n");
  return { ...(await readLab(lab)), name: "own" };
}

describe("mockube lab test", () => {
  it.each(["1.10", "007", "1e3", "True", "null"])("reads `prints: %s` as text", async (text) => {
    expect((await labWith("true", text, {})).steps[0].checks[0].prints).toBe(text);
  });
  it("shows the expected output, and does not let one answer's files help the next", async () => {
    const lab = await labWith("cat version", "1.10", { also: ["echo 1.10 > version"], solution: "touch version" });
    expect((await playLab(lab, { timeoutMs: 0 })).problems).toEqual([
      'own, step 1: the check "answer" fails after the solution\n  Expected: 1.10\n  Found: (no output)',
    ]);
  });
  it("warns of a solution that does not work from a half-finished step", async () => {
    const lab = await labWith("cat a/b", "ok", { solution: "mkdir a && echo ok > a/b", partial: ["mkdir a"] });
    expect(await playLab(lab, { timeoutMs: 0 })).toEqual({
      problems: [],
      warnings: ['own, step 1: the solution fails the check "answer" if the learner has already run: mkdir a'],
    });
  });
  it("warns of a wrong answer after which the step passes, but the next cannot be solved", async () => {
    // After `mkdir a`, the first step itself does not pass, so the learner can restart it.
    const first = await labWith("cat a", "ok", {
      solution: "echo ok > a",
      wrong: ["mkdir a", "mkdir b", "touch c", "true"],
    });
    const second = await labWith("cat b", "ok", { before: "mkdir c", solution: "echo ok > b" });
    expect(await playLab({ ...first, steps: [...first.steps, ...second.steps] }, { timeoutMs: 0 })).toEqual({
      problems: [],
      warnings: [
        'own, step 1: the next step cannot be solved (the check "answer" fails) if the learner has first run: mkdir b',
        "own, step 1: the next step cannot be solved (its setup fails) if the learner has first run: touch c",
      ],
    });
  });
  it("goes on to the next step after each alternative solution", async () => {
    const also = ["echo ok | tee a", "echo ok > a; mkdir b", "echo ok | tee a c"];
    const first = await labWith("cat a", "ok", { solution: "echo ok > a", also });
    const second = await labWith("cat b", "ok", { before: "mkdir c", solution: "echo ok > b" });
    expect(await playLab({ ...first, steps: [...first.steps, ...second.steps] }, { timeoutMs: 0 })).toEqual({
      problems: [expect.stringMatching(/step 1: the next step cannot begin .*: echo ok \| tee a c\n.*File exists/)],
      warnings: [
        `own, step 1: the next step cannot be solved (the check "answer" fails) if the learner has first run: ${also[1]}`,
      ],
    });
  });
  it("interrupts a solution only between whole commands", () => {
    const [first, second] = ["cat <<E\nx\nE", "a |\n  b"];
    expect(prefixesOf(`${first}\n${second}\nc\n`)).toEqual([first, `${first}\n${second}`, `${first}\n${second}\nc`]);
  });
  it("warns of a check that reads a file, where a class has no terminals", async () => {
    const lab = await labWith("cat a", "ok", { solution: "echo ok > a" });
    expect(await playLab(lab, { timeoutMs: 0, classConditions: {} })).toEqual({
      problems: [],
      warnings: [expect.stringMatching(/without terminals.*the check "answer" fails/)],
    });
  });
});

describe("where a check runs in a class", () => {
  it.each(["kubectl get ns | grep -cFf answer", "./answer.sh", "f() { cat a; }; f", "kubectl exec a -- python3 -V"])(
    "is the sandbox for `%s`",
    async (script) => expect(await findUnsupported(script, path.join(folder, "none"))).toBeUndefined(),
  );
  it.each(["false && echo $(helm list 2> /dev/null)", "kubectl get ns | python3 -V", "mockube status"])(
    "is the host for `%s`",
    async (script) => expect(await findUnsupported(script, path.join(folder, "none"))).toBeDefined(),
  );
});

describeSandboxed("a check in a class", () => {
  const classConditions = { openSandbox: SANDBOX };
  const options = { timeoutMs: 0, isQuick: true, classConditions };

  it("compares a file with the cluster, whatever the learner does to the kubeconfig", async () => {
    const lab = await labWith("kubectl get service kubernetes -o name | grep -cFf answer", "1", {
      before: "mkdir given; echo service/kubernetes > given/name",
    });
    await withLabFixture(lab, classConditions, async ({ session, runAsLearner }) => {
      await beginStep(session, 0);
      expect(await waitForStep(session, 0)).toHaveLength(1);
      await runAsLearner("cp given/name answer; rm -r .kube");
      expect(await waitForStep(session, 0)).toEqual([]);
    });
  });
  it("can use a program of the host, but not on the learner's files", async () => {
    const copy = "node -e 'process.stdin.pipe(process.stdout)'";
    const ofCluster = await labWith(`kubectl get cm a -o name | ${copy}`, "configmap/a", {
      solution: "kubectl create cm a",
    });
    expect(await playLab(ofCluster, options)).toEqual(NO_FINDINGS);
    const ofFile = await labWith(`${copy} < a`, "ok", { solution: "echo ok > a" });
    expect((await playLab(ofFile, options)).problems).toEqual([
      expect.stringMatching(/in a class: the check "answer" fails.*the terminal has no node/s),
    ]);
  });
  it("keeps a learner's scripts, symlinks and endless files in the sandbox", async () => {
    const [secret, marker] = [path.join(folder, "secret"), path.join(folder, "marker")];
    writeFileSync(secret, "hidden");
    const lab = await labWith("sh script # kubectl", "hidden", { before: "echo new > given" });
    await withLabFixture(lab, classConditions, async ({ session, runAsLearner }) => {
      await runAsLearner(
        `ln -s '${secret}' given; ln -s '${secret}' link; echo "touch '${marker}'; cat link" > script`,
      );
      await beginStep(session, 0);
      expect(await waitForStep(session, 0)).toMatchObject([{ output: "" }]);
      await runAsLearner("echo cat /dev/zero > script");
      expect((await waitForStep(session, 0))[0].error).toContain("printed too much");
    });
    expect([existsSync(marker), readFileSync(secret, "utf8")]).toEqual([false, "hidden"]);
  });
});

/** Services that a lab leaves without pods. */
const UNUSED_NGINX = { "UnmatchedSelector Service/nginx": /app=nginx/ };
const UNUSED_FRIEND = { "UnmatchedSelector Service/friend": /app=friend/ };
/** The lesson has a liveness probe restart this container. */
const HEALED_PRINTER = {
  "Restarted Deployment/printer": /failed its livenessProbe/,
};
/** The lesson's Job succeeds at its second attempt. */
const RETRIED_MAIL = { "Restarted Job/mail": /exited with code 1/ };
/** Faults that one step of a lab reveals, and the next one fixes. */
const LOOPBACK_CART = { "NotReady Deployment/cart-green": /only on localhost:5678/ };
const SHOP_AT_QUOTA = { "NotReady Deployment/shop": /exceeded quota: team/ };
const NODE_OFF = { "InjectedFault Node/node-0": /node-0 is powered off/ };
const KUBELET_STOPPED = { "InjectedFault Node/node-0": /is stopped; deleted but still running: pod\/redis-0/ };
const lostNodeOf = (name: string) => ({
  ...NODE_OFF,
  [`NotReady StatefulSet/${name}`]: new RegExp(
    `node-0 is not Ready: .*powered off.*${name}-0 is still being deleted`,
    "s",
  ),
  [`DeletionHeldUp StatefulSet/${name}`]: /node-0 is not responding/,
  [`InjectedFault StatefulSet/${name}`]: /node-0 is powered off/,
});
const LOST_NODE = lostNodeOf("redis");
const LOST_PRIMARY = {
  ...LOST_NODE,
  "Refused StatefulSet/redis": /redis-0/,
};

/**
 * What `mockube check` reports when a step begins, and when it is solved: each finding, with a pattern for its
 * message or fix that agrees with the lesson. At any other moment, it reports nothing, not even a note.
 */
const FINDINGS: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  "first-service 3": { "MisspeltSelector Service/cart": /app=cart/ },
  "settings 4": { "NotReady Deployment/db": /^Secret login does not exist/ },
  "jobs 1": { "NotReady Deployment/report": /restartPolicy Always starts it again/ },
  "jobs 3": { "Failed Job/mail": /reached the specified backoff limit/ },
  "jobs 3 solved": RETRIED_MAIL,
  "jobs 4": RETRIED_MAIL,
  "jobs 4 solved": RETRIED_MAIL,
  "names 1": { "NoPodDNSNames StatefulSet/web": /Service nginx does not exist/ },
  "names 3": { "NotReady Deployment/client": /^the lookup of web-0.nginx failed/ },
  "names 5": { "NotReady StatefulSet/db": /publishNotReadyAddresses/ },
  "probes-and-resources 2 solved": HEALED_PRINTER,
  "probes-and-resources 3": {
    "NotReady Deployment/catalog": /was killed, because it failed its livenessProbe/,
    ...HEALED_PRINTER,
  },
  "probes-and-resources 3 solved": HEALED_PRINTER,
  "probes-and-resources 4": {
    "NotReady Deployment/report": /request memory=512Gi excludes all nodes/,
    ...HEALED_PRINTER,
  },
  "probes-and-resources 4 solved": HEALED_PRINTER,
  "probes-and-resources 5": {
    "NotReady Deployment/album": /OOMKilled\), at its memory limit of 100Mi/,
    ...HEALED_PRINTER,
  },
  "probes-and-resources 5 solved": HEALED_PRINTER,
  "statefulset 5": { ...lostNodeOf("worker"), ...UNUSED_NGINX },
  "statefulset 5 solved": { ...NODE_OFF, ...UNUSED_NGINX },
  "volumes 1": {
    "NotReady Pod/writer": /"fast" not found/,
    "UnboundClaim PersistentVolumeClaim/diary": /"fast" not found/,
  },
  "rollouts 3": { "NotReady StatefulSet/web": /rollout undo.*then delete the pod/ },
  "debug-statefulset 1": { "NotReady StatefulSet/shop": /create serviceaccount seller/ },
  "debug-statefulset 2": { "NotReady StatefulSet/queue": /does not listen on port 6380, only on 6379/ },
  "debug-statefulset 3": {
    "NotReady StatefulSet/store": /"ssd" not found/,
    "UnboundClaim PersistentVolumeClaim/data-store-0": /"ssd" not found/,
  },
  "debug-statefulset 4": { "NotReady StatefulSet/worker": /other pods from the same template are ready/ },
  "debug-statefulset 5": { "TemplateNotRun StatefulSet/web": /OnDelete/ },
  "storage-classes 5": { "NotReady Deployment/gallery": /Multi-Attach/ },
  "storage-classes 5 solved": { "ErasedClaim Deployment/gallery": /was deleted and created again/ },
  "rescue 1": {
    "NotReady StatefulSet/db": /data-db-0 is full.*kubectl patch pvc/s,
    "FullClaim PersistentVolumeClaim/data-db-0": /is full.*kubectl patch pvc/s,
  },
  "rescue 2": { "StrandedClaim StatefulSet/db": /data-db-0/ },
  "rescue 2 solved": { "StrandedClaim StatefulSet/db": /data-db-0/ },
  "rescue 3": { "DeletionHeldUp StatefulSet/db": /db-0/ },
  "rescue 4": { "DeletionHeldUp StatefulSet/db": /data-db-0/ },
  "failover 1 solved": LOST_PRIMARY,
  "failover 2": LOST_PRIMARY,
  "failover 2 solved": LOST_PRIMARY,
  "failover 3 solved": KUBELET_STOPPED,
  "failover 4": KUBELET_STOPPED,
  "failover 5 solved": LOST_NODE,
  "failover 6": LOST_NODE,
  "failover 6 solved": NODE_OFF,
  "mysql 4": { "Refused StatefulSet/mysql": /no NetworkPolicy allows ingress from app=mysql/ },
  "mysql 5": { "StaleSecret StatefulSet/mysql": /stored data, .* may keep the old one/ },
  // The lesson does not restart the pods, so they keep the old value in their environment.
  "mysql 5 solved": { "StaleSecret StatefulSet/mysql": /still has the old value/ },
  "sidecars 3": { "NotReady Job/export": /has completed, but proxy is still running/ },
  "releases 3": { "NotReady Deployment/shop": /cannot pull the image nginx:1.82.*rollout undo/s },
  "releases 4": LOOPBACK_CART,
  "releases 4 solved": LOOPBACK_CART,
  "releases 5": LOOPBACK_CART,
  "quotas 3": { "NotReady Deployment/report": /must specify requests.cpu/ },
  "quotas 4 solved": SHOP_AT_QUOTA,
  "quotas 5": SHOP_AT_QUOTA,
  "security 5": { "NotReady Deployment/stats": /violate the Pod Security level restricted/ },
  "failures 1": { "NotReady Deployment/shop": /cannot pull the image ngnix/ },
  "failures 2": { "NotReady Deployment/db": /exited with code 1/ },
  "failures 3": { "NotReady Deployment/big": /request cpu=500 excludes all nodes/ },
  "failures 4": { "ClosedTargetPort Service/web": /set targetPort to 80/ },
  "failures 5": { "NotReady Deployment/settings": /^ConfigMap colors does not exist/ },
  "failures 6": { "NotReady Deployment/careful": /fails its readinessProbe .* 404/ },
  "failures 7": {
    "NotReady Deployment/many": /exceeded quota: few/,
    "QuotaExceeded ResourceQuota/few": /limited to 4/,
  },
  "failures 8": { "NotReady Deployment/late": /is cordoned/ },
  "failures 9": { "DeletionHeldUp ConfigMap/stuck": /finalizer example.com\/cleanup/ },
  "failures 11": { "NotReady Job/report": /exited with code 1/ },
  "failures 12": { "UnmatchedSelector NetworkPolicy/guard": /role=friend/ },
  "failures 13": { "NotReady Deployment/typo": /executable file not found/ },
  "failures 14": {
    "NotReady Pod/patient": /there is no such Service/,
    "UnknownServiceName Pod/patient": /has no Service friend/,
  },
  "failures 14 solved": UNUSED_FRIEND,
  "failures 15": { "BudgetBlocksDrain PodDisruptionBudget/lonely": /1 of 1 pods must stay/, ...UNUSED_FRIEND },
  "failures 15 solved": UNUSED_FRIEND,
  "gateway 4": { "DanglingReference HTTPRoute/blog": /NotAllowedByListeners/ },
  "gateway 5": { "DanglingReference HTTPRoute/stock": /RefNotPermitted/ },
  "exam 4": { "NotReady Deployment/api": /rollout undo/ },
};

/** Returns the message and the fix of each finding, after as much time as a learner would need to look. */
async function adviceAfterAWhile({ api }: LabSession): Promise<Record<string, string>> {
  await requireSuccess(api.request("POST", "/mockube/clock/advance?by=30s"));
  const findings: Finding[] = (await requireSuccess(api.request("POST", "/mockube/check?within=0s"))).findings;
  return Object.fromEntries(
    findings.map(({ code, object, message, fix }) => [`${code} ${object.kind}/${object.name}`, `${message}\n${fix}`]),
  );
}

const builtIn = await builtInLabs();

describe.runIf(hasTool("kubectl"))("mockube check in a built-in lab", () => {
  const schedule = createLimiter(2);
  it.concurrent.for(builtIn)("reports only what each step is about: $name", { timeout: 900_000 }, (lab, { expect }) =>
    schedule(() =>
      withLabFixture(lab, undefined, async (stage) => {
        let { session } = stage;
        async function expectFindings(moment: string): Promise<void> {
          const expected = Object.entries(FINDINGS[moment] ?? {}).map(([name, fix]) => [
            name,
            expect.stringMatching(fix),
          ]);
          // A crashing container is ready for a moment after each restart, so look again after a mismatch.
          await expect
            .poll(() => adviceAfterAWhile(session), { message: moment, interval: 1000 })
            .toEqual(Object.fromEntries(expected));
        }
        for (const [i, step] of lab.steps.entries()) {
          session = await beginStep(session, i);
          await expectFindings(`${lab.name} ${i + 1}`);
          expect(await allChecksPass(step, session), `step ${i + 1} passes by itself`).toBe(false);
          expect(await testSolution({ ...stage, session, step, timeoutMs: 60_000 })).toEqual([]);
          await expectFindings(`${lab.name} ${i + 1} solved`);
        }
      }),
    ),
  );
});
