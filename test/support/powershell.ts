/** Runs PowerShell scripts with only the programs that a user of Windows has. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { removeTree } from "../../host/files/remove-tree.js";
import { powerShellQuote } from "../../host/processes/windows-quote.js";
import { findProgram } from "../../scripts/bench/program.js";
import { hasTool } from "./tools.js";

export const canRunPowerShell =
  process.platform !== "win32" && hasTool("pwsh") && hasTool("kubectl") && hasTool("curl");

/** How arguments reach a program: `Legacy` as in Windows PowerShell 5.1, and `Standard` as since 7.3. */
export const ARGUMENT_MODES = ["Legacy", "Standard"] as const;

interface PowerShellOptions {
  readonly mode: (typeof ARGUMENT_MODES)[number];
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** Creates a home folder that lasts until the end of the test. `main` is the file that the command `mockube` runs. */
export function createPowerShell(main: string) {
  const home = mkdtempSync(path.join(os.tmpdir(), "김 민수-"));
  onTestFinished(() => removeTree(home));
  const bin = path.join(home, "bin");
  mkdirSync(bin);
  symlinkSync(findProgram("kubectl")!, path.join(bin, "kubectl"));
  symlinkSync(findProgram("curl")!, path.join(bin, "curl.exe"));
  // npm installs a command as a script, whose arguments PowerShell parses differently from a program's arguments.
  writeFileSync(
    path.join(bin, "mockube.ps1"),
    `& ${[process.execPath, main].map(powerShellQuote).join(" ")} $args; exit $LASTEXITCODE`,
  );

  async function run(lines: readonly string[], { mode, cwd = home, env }: PowerShellOptions): Promise<string> {
    const settings = [
      "$ErrorActionPreference = 'Stop'",
      `$PSNativeCommandArgumentPassing = '${mode}'`,
      `$env:PATH = ${powerShellQuote(bin)}`,
    ];
    const script = path.join(home, "script.ps1");
    writeFileSync(script, [...settings, ...lines, "exit $LASTEXITCODE"].join("\n"));
    const { stdout } = await promisify(execFile)("pwsh", ["-NoProfile", "-NonInteractive", "-File", script], {
      cwd,
      env: {
        ...process.env,
        HOME: home,
        KUBECONFIG: path.join(home, "missing"),
        NO_COLOR: "1",
        POWERSHELL_TELEMETRY_OPTOUT: "1",
        POWERSHELL_UPDATECHECK: "Off",
        ...env,
      },
    });
    return stdout;
  }
  return { home, run };
}
