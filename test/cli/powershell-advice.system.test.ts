import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { DEFAULT_STATE_FOLDER } from "../../cli/flags/common.js";
import { helpForHost } from "../../cli/help/host-examples.js";
import { formatPatch, kubectl, kubectlCreate, kubectlPatch, localCommand } from "../../client/explanations/commands.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { startCluster } from "../../cluster/index.js";
import { ARGUMENT_MODES, canRunPowerShell, createPowerShell } from "../support/powershell.js";

/** Returns the commands that `format` gives on Windows, without their backticks or prompts. */
function onWindows(format: () => readonly string[]): string[] {
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
  try {
    return format().map((text) => text.replace(/^`|`$|^ +\$ /g, ""));
  } finally {
    platform.mockRestore();
  }
}

describe.skipIf(!canRunPowerShell).each(ARGUMENT_MODES)("advice in PowerShell, with %s arguments", (mode) => {
  async function printArguments(lines: readonly string[]): Promise<string[]> {
    const { home, run } = createPowerShell("./print.cjs");
    writeFileSync(path.join(home, "print.cjs"), 'console.log(process.argv.slice(2).join("\\n"))');
    return (await run(lines, { mode })).trimEnd().split("\n");
  }

  it("passes every word unchanged", async () => {
    const words = [
      ...["--", "-n", "-a.b", "-a:b", "--a=b.c:d", "a=b,c=d", "1.30", "007", "1kb", "@a", "#a", "a;b", "{a}", "(a)"],
      ...["C:\\Users\\김 민수", "O'Neil", "$HOME's", "a`b", "\u201ca\u201d", "a&b|c"],
    ];
    expect(await printArguments(onWindows(() => [localCommand("mockube", ...words)]))).toEqual(words);
  });

  it("runs the examples of the help", async () => {
    const help = "  $ mockube a,b && mockube -- c\n  $ export KUBECONFIG=$(mockube kubeconfig --path)";
    const lines = onWindows(() => helpForHost(help).split("\n"));
    expect(await printArguments([...lines, "$env:KUBECONFIG"])).toEqual([
      "a,b",
      "--",
      "c",
      path.join(DEFAULT_STATE_FOLDER, "kubeconfig"),
    ]);
  });

  it("creates and patches objects", async () => {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const object = { kind: "ConfigMap", namespace: "default", name: "app" };
    const data = { "a.conf": "it's: #1", on: "no", port: "80", empty: "" };
    const translate = translatorFor({ caller: "cli", kubeconfig: () => cluster.kubeconfigFile });
    const lines = onWindows(() =>
      [
        kubectlCreate({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "app" }, data: { old: "x" } }),
        kubectlPatch(object, { data: { ...data, old: null } }),
        kubectl("patch", object, "--type=json", "-p", formatPatch([{ op: "add", path: "/immutable", value: true }])),
      ].map(translate),
    );
    await createPowerShell("").run(lines, { mode });
    expect(await cluster.get("configmap/app")).toEqual(expect.objectContaining({ data, immutable: true }));
  });
});
