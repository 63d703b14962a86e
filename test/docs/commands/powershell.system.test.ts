import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { buildOnce, mockube } from "../../cli/mockube.js";
import { ROOT, read } from "../../repository/files.js";
import { canRunPowerShell, createPowerShell } from "../../support/powershell.js";
import { normal, stepsOf } from "./markdown.js";

const SELECT_CLUSTER = '$env:KUBECONFIG = "$HOME/.mockube/kubeconfig"';

/** What a page tells users of PowerShell to write instead, and a part of the output if that differs from the page's. */
const FORMS: readonly { posix: RegExp; form: string; output?: string }[] = [
  { posix: /^export KUBECONFIG=.*/, form: SELECT_CLUSTER },
  { posix: /^dig .*/, form: "mockube dns query web-0.nginx", output: "IN A IP" },
  {
    posix: /^until .*/,
    form: "while (-not (mockube why statefulset/web | Select-String 'cannot pull the image')) { Start-Sleep 1 }",
    output: "",
  },
  { posix: /2>\/dev\/null/, form: "2>$null" },
  { posix: /^curl/, form: "curl.exe" },
  { posix: /\bgrep\b/, form: "Select-String" },
  { posix: /(?<=^mockube exec .*)--(?= )/, form: "'--'" },
];

function powerShellSteps(page: string): { command: string; lastLine: string }[] {
  return stepsOf(page).map(({ command, output }) => {
    // The tour in bash checks the watch, which only has to wait for the pods here.
    if (command.includes("--watch")) return { command: "kubectl rollout status statefulset/web", lastLine: "complete" };
    // kubectl prints nothing for a pod that is already gone.
    const step = { command, lastLine: command.includes("--for=delete") ? "" : normal(output.at(-1) ?? "") };
    for (const { posix, form, output } of FORMS) {
      if (!posix.test(step.command)) continue;
      expect(page).toContain(form);
      step.command = step.command.replace(posix, () => form);
      step.lastLine = output ?? step.lastLine;
    }
    expect(step.command, "Windows PowerShell 5.1 has no && or ||").not.toMatch(/&&|\|\|/);
    return step;
  });
}

describe.skipIf(!canRunPowerShell)("in PowerShell", () => {
  const main = (): string => path.join(buildOnce(), "../dist/cli/main.js");

  it.each(["README.md", "docs/getting-started.md"])("follows %s", async (document) => {
    const { home, run } = createPowerShell(main());
    const steps = powerShellSteps(read(document));
    // The README's shell has its cluster already.
    if (document !== "README.md") expect(read(document)).toContain(SELECT_CLUSTER);
    const cluster = mockube("up --environment local --pace instant --port 0 --dns-port 0".split(" "), {
      env: { HOME: home },
    });
    try {
      await cluster.shows(/export KUBECONFIG=/);
      const lines = steps.flatMap(({ command }) => [command, "'END OF STEP'"]);
      const outputs = (await run([SELECT_CLUSTER, ...lines], { mode: "Legacy", cwd: ROOT })).split("END OF STEP");
      for (const [i, { command, lastLine }] of steps.entries())
        expect(outputs[i].split("\n").map(normal).join("\n"), command).toContain(lastLine);
    } finally {
      cluster.kill("SIGINT");
      await cluster.ended;
    }
  });

  it("follows docs/testing.md", async () => {
    const { home, run } = createPowerShell(main());
    const page = read("docs/testing.md");
    mkdirSync(path.join(home, "node_modules"));
    symlinkSync(ROOT, path.join(home, "node_modules/mockube"));
    const [{ command, lastLine }] = powerShellSteps(page);
    expect(await run([/Copy-Item [^`]+/.exec(page)![0], command], { mode: "Legacy" })).toContain(lastLine);
    expect(existsSync(path.join(home, "examples/statefulset/web.yaml"))).toBe(true);
  });
});
