import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { read } from "../repository/files.js";
import { hasTool } from "../support/tools.js";
import { buildOnce } from "./mockube.js";

it.skipIf(!hasTool("kubectl"))("rescues a frozen cluster with the commands of the troubleshooting page", async () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-rescue-"));
  const env = {
    ...process.env,
    HOME: home,
    PATH: buildOnce() + path.delimiter + process.env.PATH,
    KUBECONFIG: path.join(home, ".mockube/clusters/stuck/kubeconfig"),
  };
  const run = async (script: string): Promise<string> => {
    const named = script.replace(/mockube (up|down)/g, "$& --name stuck");
    return (await promisify(execFile)("sh", ["-ec", named], { cwd: home, env })).stdout;
  };
  onTestFinished(async () => {
    await run("mockube down --force || true");
    rmSync(home, { recursive: true });
  });
  const [trigger, frozen] = ["trigger", "frozen"].map((name) => path.join(home, name));
  writeFileSync(
    path.join(home, "freeze.mjs"),
    `import { existsSync, writeFileSync } from "node:fs";
    export default async function () {
      while (!existsSync(${JSON.stringify(trigger)})) await new Promise((resolve) => setTimeout(resolve, 20));
      writeFileSync(${JSON.stringify(frozen)}, "");
      for (;;);
    }`,
  );
  await run(`mockube up --detach --no-page --pace instant --program freeze=freeze.mjs
    kubectl create job bystander --image busybox -- sleep 9999
    kubectl create job culprit --image freeze
    kubectl wait job --all --for jsonpath={.status.ready}=1`);
  writeFileSync(trigger, "");
  await expect.poll(() => existsSync(frozen)).toBe(true);
  rmSync(frozen);

  const [, recipe] = /## Rescue a frozen cluster.*?```sh\n(.*?)```/s.exec(read("docs/troubleshooting.md")) ?? [];
  await run(`${recipe}mockube up --detach`);
  await expect.poll(() => run("kubectl get pods --no-headers")).toMatch(/^bystander-\S+ +1\/1 +Running.*\n$/);
  expect(existsSync(frozen)).toBe(false);
});
