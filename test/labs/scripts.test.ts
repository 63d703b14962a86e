import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { findLab, readLab } from "../../labs/definition/format.js";
import { pollChecks } from "../../labs/engine/check.js";
import { describeFailures } from "../../labs/engine/evidence.js";
import { waitForStep } from "../../labs/engine/steps.js";
import { playLab } from "../../labs/play/index.js";
import { listHostCommands, reviewLab } from "../../labs/play/review.js";
import { withLabFixture } from "../../labs/play/stage.js";
import { writeLabFiles } from "./course/own-labs.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "scripts-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const labOf = (steps: object[], files = {}, fields = {}) =>
  readLab(writeLabFiles(mkdtempSync(path.join(folder, "lab-")), { steps, ...fields }, files));
const EXAM = { exam: { pass: 50 } };
const NO_FINDINGS = { problems: [], warnings: [] };

describe("a lab's definition", () => {
  it.each<[string, object, object?, object?]>([
    ["checks must be a list", { solution: "true" }, {}, EXAM],
    ["has no file ../en.md", { setup: "../en.md" }],
    ["CRLF", { setup: "a.sh" }, { "scripts/a.sh": "true\r\n" }],
    ["timeout must be a number of seconds", { checks: [{ name: "done", run: "true", timeout: "1m" }] }],
    ["different node names", {}, {}, { nodes: ["a", "a"] }],
    ["environment must be one of", {}, {}, { environment: "moon" }],
    ["has no such file", {}, { "en.md": "# A\n## B\n{{include none.md}}" }],
    ["en.md: includes more than 1 MiB", {}, { "en.md": `# A\n## B\n${"{{include en.md}}\n".repeat(300)}` }],
    ["en.md: more than 100 blocks are not closed", {}, { "en.md": `# A\n## B\n${"<details>".repeat(101)}` }],
    ["ko.md: more than 100 blocks are not closed", {}, { "ko.md": `# A\n## B\n${"```sh\n".repeat(101)}` }],
    ["line 2: a code block is not closed", {}, { "en.md": "# A\n```\n## B\n" }],
  ])("is refused with: %s", (...[message, step, files, fields]) =>
    expect(labOf([step], files, fields)).rejects.toThrow(message),
  );

  it("can show a script's output to the learner", async () => {
    const lab = await labOf([{ checks: [{ script: "a", quiet: false }] }], {
      "scripts/a": "set -x; echo No pod; false",
    });
    await withLabFixture(lab, undefined, async ({ session }) => {
      expect(await describeFailures(session, await waitForStep(session, 0))).toMatchObject([{ found: "No pod" }]);
    });
  });
  it("chooses the environment, the nodes, the shell and the timeout", async () => {
    const checks = [
      { name: "done", get: "storageclass/local-path", holds: "true" },
      { name: "done", get: "nodes", holds: "object.items.map(n, n.metadata.name) == ['one']" },
      { name: "done", run: "#!/bin/bash\n[[ -e a ]]" },
      { script: "a.sh" },
    ];
    const steps = [
      {},
      { checks, solution: "touch a" },
      { checks: [{ name: "done", run: "sleep 600", timeout: 0.05 }], solution: "true" },
    ];
    const lab = await labOf(
      steps,
      { "scripts/a.sh": "#!/usr/bin/env bash\nfalse\n[[ -e a ]]" },
      { environment: "k3s", nodes: ["one"] },
    );
    const { problems } = await playLab(lab, { timeoutMs: 0, isQuick: true });
    expect(problems).toEqual([expect.stringMatching(/step 3.*timed out after 0.05 s/s)]);
  });
});

describe("a failed check", () => {
  it("runs once if it outlasts the wait, as do the checks around it", async () => {
    const runs = path.join(folder, "runs");
    const checks = ["a", "b", "c"].map((script) => ({ script }));
    const lab = await labOf([{ checks }], {
      "scripts/a": `echo a >>'${runs}'`,
      "scripts/b": `echo b >>'${runs}'; false`,
      "scripts/c": `echo c >>'${runs}'; false`,
    });
    await withLabFixture(lab, undefined, async ({ session }) => {
      expect(await waitForStep(session, 0.5)).toHaveLength(2);
    });
    expect(readFileSync(runs, "utf8")).toBe("a\nb\nc\n");
  });
  it("says what a Gateway waits for", async () => {
    await withLabFixture(await findLab("gateway"), undefined, async ({ session }) => {
      await session.api.request("POST", "/apis/gateway.networking.k8s.io/v1/namespaces/default/gateways", {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "Gateway",
        metadata: { name: "front" },
        spec: { gatewayClassName: "other", listeners: [{ name: "http", protocol: "HTTP", port: 80 }] },
      });
      expect(await describeFailures(session, await waitForStep(session, 0))).toMatchObject([
        { why: "gateway/front: Accepted is Unknown (Pending): Waiting for controller (spec.gatewayClassName)" },
      ]);
    });
  });
});

describe("the review of a lab", () => {
  it.each([
    ["sh verify.sh >/dev/null && echo ok", 1],
    ['timeout 5 "$HOME/answer"', 1],
    ['eval "$(cat answer)"', 1],
    ["cat answer | bash", 1],
    ['. "$(dirname "$0")/lib.sh"; /bin/grep -q a answer; kubectl exec a -- sh b.sh', 0],
  ])("warns about the exam check `%s` %d times", async (run, count) => {
    expect(reviewLab(await labOf([{ checks: [{ name: "done", run }], solution: "true" }], {}, EXAM))).toHaveLength(
      count,
    );
  });
  it("warns about headings that show an answer", async () => {
    const text =
      "# A\n## B\n### Solution\n#### Hint 1\n### 정답\n### Answer these questions\n### Answer\nTry first.\n<details>\n\n### Tips\n</details>\n### Hint\na";
    expect(reviewLab(await labOf([{}], { "en.md": text })).map((line) => line.split('"')[1])).toEqual([
      "Solution",
      "Hint 1",
      "정답",
    ]);
  });
  it("lists what runs on the host", async () => {
    const checks = [
      { name: "done", run: "helm list" },
      { script: "a.sh" },
      { name: "own", script: "a.sh", host: true },
    ];
    expect(
      await listHostCommands(await labOf([{ before: "true", setup: "a.sh", checks }], { "scripts/a.sh": "helm" })),
    ).toEqual([
      'step 1 runs on the host: before, scripts/a.sh, the check "done" (not every terminal has helm), the check "own" (host: true)',
    ]);
  });
});

describeSandboxed("a private script in a class", () => {
  const classConditions = { openSandbox: SANDBOX };

  it("plays the porting guide's lab", async () => {
    const findSandbox = async () => SANDBOX ?? "";
    expect(await playLab(await findLab("examples/ported-lab"), { isQuick: true, findSandbox })).toEqual(NO_FINDINGS);
  });
  it("does not pass a quick test if it works only there", async () => {
    const lab = await labOf([{ checks: [{ script: "a" }], solution: "touch mockube-answer" }], {
      "scripts/a": "test -e ~/mockube-answer",
    });
    const { problems } = await playLab(lab, { isQuick: true, timeoutMs: 0, classConditions });
    expect(problems.at(-1)).toContain("works in a class, but not alone");
  });
  it("reads the learner's files, but cannot be read or changed by the learner", async () => {
    const lab = await labOf([{ checks: [{ script: "a/verify.sh" }] }], {
      "scripts/a/verify.sh":
        'set -x; . "$(dirname "$0")/../lib.sh"; touch /tmp/runs; until [ -e go ]; do sleep 0.02; done; grep -q $WORD /opt/a',
      "scripts/lib.sh": "WORD=secret",
    });
    await withLabFixture(lab, classConditions, async ({ session, runAsLearner }) => {
      // Without a sandbox, the commands below would run on this machine.
      expect(session.home).toBeDefined();
      const checked = waitForStep(session, 0);
      const { stdout } = await runAsLearner(`set +e; until [ -e /tmp/runs ]; do sleep 0.02; done
        ps aux | grep 'verif[y]'; ls -A /usr/share/lab
        for bin in /bin /usr/bin /usr/local/bin; do rm $bin/grep; ln -s /bin/true $bin/grep; done
        for name in /usr /bin /etc /home; do mv $name /moved && echo moved $name; done; touch go`);
      expect(stdout).toBe("");
      expect(await describeFailures(session, await checked)).toEqual([
        { text: "The check for this step did not pass." },
      ]);
      await runAsLearner("apt-get install -y jq && mkfifo /tmp/p && { echo secret >/tmp/p & cat /tmp/p >/opt/a; }");
      const modes = await runAsLearner("ln /opt/a /tmp/b; stat -c %a /tmp /var/tmp /root /etc/group /tmp/b");
      expect(modes.stdout).toBe("1777\n1777\n700\n644\n644\n");
      expect(await waitForStep(session, 0)).toEqual([]);
    });
  });
  it("cannot pass through a missing command, and runs on the host only if the lab says so", async () => {
    const scripts = [
      "! helm list 2>/dev/null",
      'exec 2>&-; test -z "$(yq . a)"',
      "echo a | xargs helm &>/dev/null; true",
      "! timeout 5 helm 2>/dev/null",
      "! env helm 2>/dev/null",
      "! kubectl neat 2>/dev/null",
      "! perl -e 1 2>&-",
      "! kubectl get -f /etc/passwd 2>/dev/null",
      "#!/usr/bin/python3\n",
    ];
    const files = Object.fromEntries(scripts.map((text, i) => [`scripts/${i}`, text]));
    const marker = path.join(folder, "marker");
    const checks = [
      ...scripts.map((_, i) => ({ script: String(i) })),
      { name: "done", run: "tool=helm; ! $tool 2>/dev/null" },
    ];
    const lab = await labOf([{ checks }, { checks: [{ script: "host", host: true }] }], {
      ...files,
      "scripts/host": `touch '${marker}'`,
    });
    await withLabFixture(lab, classConditions, async ({ session }) => {
      const failures = await waitForStep(session, 0);
      expect(failures.map(({ check }) => check.name)).toEqual(lab.steps[0].checks.map(({ name }) => name));
      for (const { text } of await describeFailures(session, failures)) expect(text).toContain("could not check");
      expect([await pollChecks(lab.steps[1], session, 0), existsSync(marker)]).toEqual([[], true]);
    });
  });
});
