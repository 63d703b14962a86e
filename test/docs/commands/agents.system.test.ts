import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildOnce } from "../../cli/mockube.js";
import { read } from "../../repository/files.js";
import { hasTool } from "../../support/tools.js";
import { marked } from "./markdown.js";
import { shell } from "./tour.js";

it.skipIf(!hasTool("kubectl"))("lets an agent tell a placeholder from a real result", async () => {
  const instructions = marked(read("docs/clusters.md"), "markdown") ?? "";
  const [start, select, check, why, remove] = [...instructions.matchAll(/`(?:npx )?((?:mockube|export) .*?)`/g)].map(
    ([, command]) => command,
  );
  const [, words] = /"(.*?)"/.exec(instructions) ?? [];
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-agent-"));
  const env = { ...process.env, HOME: home, KUBECONFIG: undefined, PATH: `${buildOnce()}:${process.env.PATH}` };
  const run = async (command: string) => (await shell(`${select}; ${command}`, env)).join("\n");
  onTestFinished(async () => {
    await run(remove);
    rmSync(home, { recursive: true, force: true });
  });

  expect(await run(start)).toContain("mockube is ready");
  await run("kubectl create deployment web --image=nginx");
  expect(await run(check)).toMatch(/^passed: .* 0 notes$/);

  await run("kubectl create deployment shop --image=example.com/shop:1");
  expect(await run(check)).toContain(words);
  expect(await run(why)).toContain(words);

  await run("kubectl expose deployment shop --port=80");
  await run("kubectl create job smoke --image=busybox -- wget -qO- http://shop/healthz");
  expect(
    await run(`kubectl wait --for=jsonpath={.status.failed} job/smoke --timeout=50s && ${check} --timeout 0`),
  ).toMatch(/error: job\/smoke: .*placeholder/);
  expect(await run(remove)).toContain("deleted the cluster");
});
